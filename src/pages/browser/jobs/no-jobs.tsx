/** Shown instead of an empty list of jobs. */

import type { JSX } from "preact";
import type { RunState } from "../../../history/run-record.ts";
import { changeQuery } from "../address.ts";
import { ShellCommand } from "../parts/sentences.tsx";
import { STATE_WORDS } from "../words/run-words.tsx";

const EXAMPLE = "sheaf run word-count.ts notes/ -o counts";

export function NoJobs({
  isCluster,
  query,
}: {
  readonly isCluster: boolean;
  readonly query: URLSearchParams;
}): JSX.Element {
  const words = query.get("q") ?? "";
  const state = query.get("state") ?? "";
  if (words === "" && state === "") {
    return (
      <div class="empty">
        <p>
          No job has run here yet. <code>sheaf init my-job</code> creates a first job. This counts
          the words of some notes:
        </p>
        <ShellCommand text={isCluster ? `${EXAMPLE} --masters HOST:PORT` : EXAMPLE} />
      </div>
    );
  }
  return (
    <div class="empty">
      <p>
        {Object.hasOwn(STATE_WORDS, state)
          ? `No job that is ${STATE_WORDS[state as RunState]}`
          : "No job"}
        {words !== "" && (
          <>
            {" matches “"}
            <b>{words}</b>”
          </>
        )}
        .
      </p>
      <button type="button" onClick={() => changeQuery({ q: "", state: "", page: "" })}>
        Show all jobs
      </button>
    </div>
  );
}

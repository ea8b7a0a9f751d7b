/** Shows how to cancel a job: a command to copy and, if the pages may cancel jobs, a button. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { SentRun } from "../../api.ts";
import { ShellCommand } from "../parts/sentences.tsx";
import type { PageSource } from "../source/page-source.ts";

type Stage = "idle" | "asking" | "sent";

export function StopJob({
  run,
  mayCancel,
  source,
}: {
  readonly run: SentRun["run"];
  readonly mayCancel: boolean;
  readonly source: PageSource;
}): JSX.Element | null {
  const [stage, setStage] = useState<Stage>("idle");
  const [refusal, setRefusal] = useState("");
  if (run.endedMs !== undefined || run.isLocal) return null;
  const cancel = (): void => {
    setStage("sent");
    source.cancel(run.id).catch((thrown: unknown) => {
      setRefusal(thrown instanceof Error ? thrown.message : String(thrown));
      setStage("idle");
    });
  };
  return (
    <div class="stop">
      <p class="dim">To cancel it:</p>
      <ShellCommand text={`sheaf cancel ${run.id}`} />
      {mayCancel && (
        <p>
          {stage === "idle" && (
            <button type="button" onClick={() => setStage("asking")}>
              Cancel this job
            </button>
          )}
          {stage === "asking" && (
            <>
              Its work so far will be lost.{" "}
              <button type="button" onClick={cancel}>
                Cancel {run.name}
              </button>{" "}
              <button type="button" onClick={() => setStage("idle")}>
                Let it run
              </button>
            </>
          )}
          {stage === "sent" && "It is being cancelled."}
          {refusal !== "" && <span class="bad"> {refusal}</span>}
        </p>
      )}
    </div>
  );
}

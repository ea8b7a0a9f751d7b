/** The top of a job's page: its name, its state, its times, and the durations of its last runs. */

import type { JSX } from "preact";
import { durationInWords } from "../../../base/wording/duration.ts";
import { counted } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import type { SentRun } from "../../api.ts";
import type { Now } from "../parts/clock.tsx";
import { Icon } from "../parts/icon.tsx";
import { LastRuns, runsUntil, usualMs } from "../parts/last-runs.tsx";
import { StateWords, Took } from "../words/run-words.tsx";
import { clockSeconds, day } from "../words/times.ts";

export function Title({
  sent,
  now,
  isReport,
}: {
  readonly sent: SentRun;
  readonly now: Now;
  readonly isReport: boolean;
}): JSX.Element {
  const { run, past, nowMs } = sent;
  const { submittedMs, endedMs, state } = run;
  const runs = runsUntil(run, past, now);
  const usual = usualMs(runs);
  const until = endedMs === undefined ? "" : ` – ${clockSeconds(endedMs)}`;
  return (
    <>
      <div class="title">
        <h1>{run.name}</h1>
        <span class="state">
          <Icon kind={state} />
          <span>{state === "waiting" ? "waiting" : <StateWords run={run} />}</span>
        </span>
        {runs.length > 1 && (
          <span class="runs">
            <span class="dim small">last 20 runs</span>
            <LastRuns runs={runs} height={24} />
          </span>
        )}
      </div>
      <div class="facts">
        <span>
          {endedMs === undefined && "since "}
          <b>{`${day(submittedMs, nowMs)}, ${clockSeconds(submittedMs)}${until}`}</b>
        </span>
        {state !== "waiting" && (
          <span>
            {endedMs === undefined ? "so far " : "took "}
            <b>
              <Took run={run} now={now} />
              {usual !== undefined && ` (usually ${durationInWords(usual)})`}
            </b>
          </span>
        )}
        {run.sums.inputBytes > 0 && (
          <span>
            read <b>{`${sizeInWords(run.sums.inputBytes)}${filesInWords(run.files)}`}</b>
          </span>
        )}
        {!isReport && (
          <span>
            id <b class="mono">{run.id}</b>
          </span>
        )}
      </div>
    </>
  );
}

function filesInWords(files: number): string {
  return files === 0 ? "" : ` in ${counted(files, "file")}`;
}

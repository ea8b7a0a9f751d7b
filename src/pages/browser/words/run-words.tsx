/** The state of a run in a few words. Problems are coloured. */

import type { JSX } from "preact";
import { durationInWords } from "../../../base/wording/duration.ts";
import { counted } from "../../../base/wording/numbers.ts";
import type { RunState, RunSummary } from "../../../history/run-record.ts";
import { type Now, Ticking } from "../parts/clock.tsx";

export const STATE_WORDS: Readonly<Record<RunState, string>> = {
  running: "running",
  waiting: "waiting",
  succeeded: "done",
  failed: "failed",
  cancelled: "cancelled",
};

/** Shows texts such as `running, 3 tasks failing` or `done, slow: one key`. */
export function StateWords({ run }: { readonly run: RunSummary }): JSX.Element {
  const { state, failingTasks = 0, silentMs, waits, remark, skippedRecords } = run;
  if (state === "waiting") return <>waits{waits === undefined ? "" : ` ${waits}`}</>;
  if (state === "failed") return <span class="bad">failed</span>;
  const words = STATE_WORDS[state];
  if (state === "running" && silentMs !== undefined)
    return withTrouble(words, "warn", `no record for ${durationInWords(silentMs)}`);
  if (state === "running" && failingTasks > 0)
    return withTrouble(words, "bad", `${counted(failingTasks, "task")} failing`);
  if (state === "cancelled") return <>{words}</>;
  if (remark !== undefined) return withTrouble(words, "warn", remark);
  if (skippedRecords > 0) return <>{`${words}, ${counted(skippedRecords, "record")} skipped`}</>;
  return <>{words}</>;
}

function withTrouble(words: string, colour: "warn" | "bad", trouble: string): JSX.Element {
  return (
    <>
      {words}, <span class={colour}>{trouble}</span>
    </>
  );
}

/** How long the run took, or has taken so far; empty while it waits. */
export function Took({ run, now }: { readonly run: RunSummary; readonly now: Now }) {
  const { state, submittedMs, endedMs } = run;
  if (state === "waiting") return null;
  if (endedMs !== undefined) return <>{durationInWords(Math.max(0, endedMs - submittedMs))}</>;
  return <Ticking words={() => durationInWords(Math.max(0, now() - submittedMs))} />;
}

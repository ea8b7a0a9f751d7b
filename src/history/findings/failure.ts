/**
 * Rule `failure`: why a run failed, in the user's own code or because of something else. While a
 * job runs, rule `failing` reports that tasks fail and will run again.
 */

import type { Failure } from "../../api/results/failure.ts";
import { counted } from "../../base/wording/numbers.ts";
import type { Finding, RichText } from "../finding.ts";
import type { FailureGroup, RunRecord } from "../run-record.ts";

export function findFailure(run: RunRecord): Finding | undefined {
  if (run.state !== "failed") return undefined;
  const last = run.steps.flatMap(({ failures }) => failures).find(hasEndedTheRun);
  const common = { rule: "failure", costMs: Infinity, remark: "failed" };
  if (last === undefined) {
    const message = run.error?.message ?? "The run failed.";
    return { ...common, sentences: [[{ strong: firstLine(message) }]] };
  }
  const { failure } = last;
  return {
    ...common,
    sentences: [headline(last, run), frequency(last, run), adviceFor(failure)].filter(
      (words) => words.length > 0,
    ),
  };
}

export function findFailing(run: RunRecord): Finding | undefined {
  if (run.state !== "running" || (run.failingTasks ?? 0) === 0) return undefined;
  const failures = run.steps.flatMap((step) => (step.state === "running" ? step.failures : []));
  const [largest] = failures.sort((a, b) => b.count - a.count);
  if (largest === undefined) return undefined;
  const tasks = counted(run.failingTasks!, "task");
  return {
    rule: "failing",
    costMs: 0,
    remark: `${tasks} failing`,
    sentences: [
      [{ strong: `${tasks} failed and will run again.` }],
      ["The error: ", { code: firstLine(largest.failure.message) }],
    ],
  };
}

function hasEndedTheRun({ attempts }: FailureGroup): boolean {
  return attempts.some(({ retry }) => !retry);
}

/** `map threw at jobs/sessions.ts:31.` */
function headline({ failure, attempts }: FailureGroup, { steps }: RunRecord): RichText {
  const line = /\(?([^\s()]+:\d+):\d+\)?/.exec(failure.stack)?.[1];
  if (failure.code !== "USER_CODE" || line === undefined) {
    return [{ strong: firstLine(failure.message) }];
  }
  // The functions of a dataset run in either phase.
  const who = steps[0]?.description ? { strong: "A function" } : { code: attempts.at(-1)!.phase };
  return [who, { strong: " threw at " }, { code: line }, { strong: "." }];
}

function frequency({ failure, attempts, count }: FailureGroup, { steps }: RunRecord): RichText {
  if (failure.record === undefined) return [];
  const tasks = new Set(attempts.map(({ phase, task }) => `${phase} ${task}`)).size;
  const what = attempts.at(-1)!.phase === "map" || steps[0]?.description ? "record" : "key";
  return tasks === 1
    ? [`One ${what} causes it, in ${counted(count, "attempt")} of one task.`]
    : [`It failed ${counted(count, "time")}, in ${counted(tasks, "task")}.`];
}

function adviceFor({ record }: Failure): RichText {
  if (record === undefined) return [];
  return [
    "Run it with ",
    { code: "--skip-bad-records 1" },
    " to leave the record out and keep it in ",
    { code: "_bad/" },
    ".",
  ];
}

function firstLine(message: string): string {
  return message.split("\n", 1)[0]!;
}

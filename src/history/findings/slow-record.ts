/**
 * Rule `slow-record`: one record took a long time, or is still being processed. A function that
 * never returns looks like a slow record until its task times out.
 */

import type { RecordOrigin } from "../../api/results/failure.ts";
import { cut } from "../../base/wording/cut.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import type { Finding, RichText } from "../finding.ts";
import type { StepFacts } from "./step-facts.ts";

const EXCERPT_CHARS_MAX = 60;

export function findSlowRecord({ run, step }: StepFacts): Finding | undefined {
  const slowest = step.slowestRecord;
  if (slowest === undefined) return undefined;
  const { phase, task, elapsedMs, record } = slowest;
  // The step may go on after its slowest record has ended.
  const isRunning = step.state === "running" && (run.silentMs ?? 0) >= elapsedMs;
  const what = phase === "map" ? "record" : "key";
  const doer = step.description
    ? "the functions of the step do"
    : `the job's ${phase} function does`;
  const took = durationInWords(elapsedMs);
  const title = isRunning
    ? `${phase} ${task} has worked on one ${what} for ${took}.`
    : `One ${what} took ${took}, in ${phase} ${task}.`;
  return {
    rule: "slow-record",
    costMs: elapsedMs,
    remark: isRunning ? `no record for ${took}` : `slow: one ${what}`,
    sentences: [
      [{ strong: title.charAt(0).toUpperCase() + title.slice(1) }],
      whereIs(record),
      isRunning
        ? [
            "If it never ends, the task fails at ",
            { code: "--task-timeout" },
            "; with ",
            { code: "--skip-bad-records 1" },
            ` the ${what} is then left out.`,
          ]
        : [`Look at what ${doer} with it.`],
      step.description && record === undefined
        ? ["The time may also be that of one batch, or of opening a ", { code: "resource()" }, "."]
        : [],
    ].filter((words) => words.length > 0),
  };
}

/** The offset counts bytes, rows or records, depending on the input format. */
function whereIs(record: RecordOrigin | undefined): RichText {
  if (record === undefined) return [];
  const { file, offset, excerpt } = record;
  const shown = { code: cut(excerpt, EXCERPT_CHARS_MAX) };
  if (file === "") return excerpt === "" ? [] : ["It is ", shown, "."];
  const place = ["It is in ", { code: file }, ` at offset ${withCommas(offset)}`];
  return excerpt === "" ? [...place, "."] : [...place, ": ", shown, "."];
}

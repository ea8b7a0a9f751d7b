/**
 * Rules `hot-key` and `skewed-partition`: one partition has many times as many records as the
 * others, so its reduce task keeps running while the other slots are idle.
 */

import type { StepDescription } from "../../api/results/report.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { counted, median } from "../../base/wording/numbers.ts";
import { endMsOf } from "../attempt-table.ts";
import type { Finding, RichText } from "../finding.ts";
import type { HotKey } from "../run-record.ts";
import { percentInWords, type StepFacts, timesInWords, workStartMs } from "./step-facts.ts";

/** A partition is skewed if it has at least this many times the records of the median partition. */
const SKEW_RATIO_MIN = 4;
/** A key is the cause if it has at least this share of the records of its partition. */
export const KEY_SHARE_MIN = 0.5;

export function findSkew(facts: StepFacts): Finding | undefined {
  const { step, slots, reduces, runMs, sharedUntilMs } = facts;
  const { records } = step.partitions;
  if (reduces.length < 2 || slots < 2) return undefined;
  const [last, next] = [...reduces].sort((a, b) => endMsOf(b) - endMsOf(a));
  const own = records[last!.task] ?? 0;
  const usual = median(records);
  if (own < SKEW_RATIO_MIN * Math.max(1, usual)) return undefined;
  const aloneMs = endMsOf(last!) - Math.max(endMsOf(next!), workStartMs(last!), sharedUntilMs);
  if (aloneMs <= 0) return undefined;
  // One record of a partition may be a list or a chunk, whose rows the keys and the counter count.
  const sent = records.reduce((sum, count) => sum + count, 0);
  const all = Math.max(sent, step.counters.REDUCE_INPUT_RECORDS);
  const key = step.keys.find(
    (it) => it.partition === last!.task && it.records / all >= (KEY_SHARE_MIN * own) / sent,
  );
  const idle = slots - 1 === 1 ? "the other slot was idle" : `${slots - 1} slots were idle`;
  const took = `${durationInWords(aloneMs)} of the ${durationInWords(runMs)}`;
  const common = { costMs: aloneMs * (1 - 1 / slots) };
  if (key === undefined) {
    const ratio = timesInWords(own / Math.max(1, usual));
    return {
      ...common,
      rule: "skewed-partition",
      remark: "slow: one partition",
      sentences: [
        [{ strong: `One partition took ${took}.` }],
        [
          `Partition ${last!.task} has ${ratio} times the records of the median: its reduce task ` +
            `worked alone, while ${idle}.`,
        ],
        [
          "More partitions (",
          { code: "-R" },
          step.description === undefined && facts.run.command[1] !== "stream"
            ? ") or another partitioner spread its keys."
            : ") spread its keys.",
        ],
      ],
    };
  }
  return {
    ...common,
    rule: "hot-key",
    remark: "slow: one key",
    sentences: [
      [{ strong: `One key took ${took}.` }],
      [
        ...nameOf(key),
        ` has ${percentInWords(key.records / all)} of all records: reduce ` +
          `${key.partition} worked on them alone, while ${idle}.`,
      ],
      adviceForHotKey(facts),
    ],
  };
}

function nameOf({ key, records }: HotKey): RichText {
  if (key === undefined) return [`A key with ${counted(records, "record")}`];
  return key === "" ? ["The empty key"] : [{ code: key }];
}

export function adviceForHotKey({ step, run }: StepFacts): RichText {
  if (step.description !== undefined) return adviceForDataset(step.description);
  if (step.counters.COMBINE_INPUT_RECORDS > 0) {
    return ["Make the key longer, for example by the hour, and combine the results afterwards."];
  }
  const how =
    run.command[1] === "stream"
      ? [{ code: "--combiner CMD" }]
      : [{ code: "combine" }, " to the job"];
  return [
    "If its values can be added up or combined, add ",
    ...how,
    ": then each map sends one value of the key.",
  ];
}

function adviceForDataset({ name, calls }: StepDescription): RichText {
  if (/^(asOf|range)Join$/.test(name.method)) {
    return [
      { code: name.method },
      " divides its work only by the key parts that must be equal. If both sides share another " +
        "field, begin both keys with it.",
    ];
  }
  if (name.join !== undefined) {
    return ["If the key is a placeholder, ", { code: "filter" }, " it out before the join."];
  }
  if (calls.some(({ method }) => method === "aggregate" || method === "count")) {
    return ["Group by more fields first, for example by the hour, and then combine those groups."];
  }
  return [
    "For counts or sums of a group, use ",
    { code: "aggregate" },
    ", and for its first records ",
    { code: "sortBy().take()" },
    ": both do most of their work in all slots. Otherwise add a field to the key.",
  ];
}

/** Rule `opaque-function`: a function that the optimizer cannot analyze took most of a step's time. */

import { durationInWords } from "../../base/wording/duration.ts";
import type { Finding } from "../finding.ts";
import { operatorRows } from "../operator-rows.ts";
import { percentInWords, type StepFacts } from "./step-facts.ts";

const SHARE_MIN = 0.5;

export function findOpaqueFunction({ step }: StepFacts): Finding | undefined {
  const found = operatorRows(step).find((it) => it.opaque !== undefined && it.share >= SHARE_MIN);
  if (found === undefined) return undefined;
  const { name, place, opaque, share, ms } = found;
  const costMs = Math.min(ms, share * step.elapsedMs);
  return {
    rule: "opaque-function",
    costMs,
    remark: "slow: an opaque function",
    sentences: [
      [
        { strong: "The function at " },
        { code: `${place} ${name}`.trim() },
        { strong: ` took ${percentInWords(share)} of its step,` },
        ` about ${durationInWords(costMs)}.`,
      ],
      [`It is opaque to the optimizer: ${opaque}.`],
      opaque!.endsWith("which may change")
        ? [
            "If that is a table, read it as a dataset, and pass it with ",
            { code: "using({ table: dataset.asMap(key) })" },
            ".",
          ]
        : ["Filters never move past it, so write those that do not need its result before it."],
    ],
  };
}

/**
 * Rule `multiplying-join`: a join of a dataset gave many times as many records as it got. That
 * happens if a key has many records on both sides, and usually the key is not the intended one. The
 * result may then be wrong, so the finding is shown even if the run was quick.
 */

import { counted, withCommas } from "../../base/wording/numbers.ts";
import type { Finding, RichText } from "../finding.ts";
import type { StepRecord } from "../run-record.ts";
import { stepName } from "../step-graph.ts";
import { timesInWords } from "./step-facts.ts";

/** A join of one to many gives at most as many records as both its sides have. */
const RATIO_MIN = 20;
const RECORDS_MIN = 100_000;
const SURPLUS_MIN = 1_000_000;
const KEYS_SHOWN_MAX = 3;

export function findMultiplyingJoin(step: StepRecord): Finding | undefined {
  const { description, counters, elapsedMs } = step;
  // Records of earlier versions lack these counters, and have no description.
  if (description === undefined || counters.JOIN_OUTPUT_RECORDS < RECORDS_MIN) return undefined;
  const { JOIN_INPUT_RECORDS: input, JOIN_OUTPUT_RECORDS: output, MAP_INPUT_RECORDS } = counters;
  // What one join of a step passes to the next is in both counters. Unless a call makes more
  // records of one, all that the joins got beyond the step's input is of that kind.
  const mayAdd = description.calls.some(({ method }) => /^(flatMap|mapBatches)$/.test(method));
  const joins = description.calls.filter(({ join }) => join !== undefined);
  const passed = mayAdd || joins.length < 2 ? 0 : Math.max(0, input - MAP_INPUT_RECORDS);
  const sides = description.inputs.map((it) => (it.kind === "side" ? it.records : 0));
  const got = sides.reduce((sum, records) => sum + records, input - passed);
  const gave = output - passed;
  const isManifold = gave >= RECORDS_MIN && gave >= RATIO_MIN * got;
  if (!isManifold && !isOfFewKeys(step, got, gave)) return undefined;
  const places = [...new Set(joins.map(({ place }) => place).filter((place) => place !== ""))];
  return {
    rule: "multiplying-join",
    costMs: elapsedMs * (1 - got / gave),
    remark: "a join multiplies records",
    sentences: [
      [
        { strong: joins.length > 1 ? "The joins at " : "The join at " },
        { code: places.join(", ") || stepName(step) },
        { strong: ` made ${withCommas(gave)} records of ${withCommas(got)},` },
        ` ${timesInWords(gave / Math.max(1, got))} times as many.`,
      ],
      [
        "A key that has many records on both sides gives every pair of them",
        ...(joins.some(({ join }) => join === "shuffle") ? hotKeys(step) : []),
        ".",
      ],
      [
        joins.every(({ method }) => method === "rangeJoin")
          ? "If that is not intended, look for ranges that overlap."
          : "If that is not intended, join by more fields, filter out placeholder keys, or first " +
            "reduce one side to one record for each key.",
      ],
    ],
  };
}

/** A placeholder among many good keys: the largest keys may have made most of the surplus. */
function isOfFewKeys({ keys }: StepRecord, got: number, gave: number): boolean {
  const surplus = gave - got;
  // A key gives the most pairs if each side has half of its records.
  const pairsMax = keys.reduce((sum, { records }) => sum + (records / 2) ** 2, 0);
  return surplus >= Math.max(SURPLUS_MIN, got) && pairsMax >= surplus / 2;
}

function hotKeys({ keys }: StepRecord): RichText {
  // A key with a tenth of the records gives a hundredth of the pairs.
  const least = (keys[0]?.records ?? 0) / 10;
  const named = keys
    .filter(({ key, records }) => key !== undefined && records >= least)
    .slice(0, KEYS_SHOWN_MAX);
  return named.flatMap(({ key, records }, index) => [
    index === 0 ? ": " : ", ",
    key === "" ? "the empty key" : { code: key! },
    ` has ${counted(records, "record")}`,
  ]);
}

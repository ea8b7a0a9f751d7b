/** Rule `few-tasks`: a phase had fewer tasks than there are slots, so some slots were idle. */

import { counted } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import type { Finding, RichText } from "../finding.ts";
import { type StepFacts, spanMs } from "./step-facts.ts";

/** The smallest `--split-size` that is suggested. Smaller splits cost more time than they save. */
const SPLIT_BYTES_MIN = 1024 * 1024;

export function findFewTasks(facts: StepFacts): Finding | undefined {
  const { step, maps, reduces } = facts;
  const found = [
    findIn(facts, "map", step.maps, spanMs(maps)),
    findIn(facts, "reduce", step.reduces, spanMs(reduces)),
  ].filter((finding) => finding !== undefined);
  return found.sort((a, b) => b.costMs - a.costMs)[0];
}

function findIn(
  { step, slots }: StepFacts,
  phase: "map" | "reduce",
  tasks: number,
  phaseMs: number,
): Finding | undefined {
  if (tasks === 0 || tasks >= slots) return undefined;
  const advice: RichText =
    phase === "reduce"
      ? ["With ", { code: `-R ${slots}` }, " there is work for all of them."]
      : adviceForMaps(step.counters.MAP_INPUT_BYTES, slots);
  return {
    rule: "few-tasks",
    costMs: phaseMs * (1 - tasks / slots),
    remark: `slow: ${counted(tasks, phase)}`,
    sentences: [
      [{ strong: `The ${phase} phase used ${tasks} of ${counted(slots, "slot")}.` }],
      [`It had ${counted(tasks, "task")}, and a task runs in one slot.`],
      advice,
    ],
  };
}

function adviceForMaps(inputBytes: number, slots: number): RichText {
  const splitBytes = Math.floor(inputBytes / slots / SPLIT_BYTES_MIN) * SPLIT_BYTES_MIN;
  if (splitBytes < SPLIT_BYTES_MIN) {
    return [
      "If single records take long, ",
      { code: "concurrency" },
      " helps if they wait for I/O.",
    ];
  }
  const size = sizeInWords(splitBytes).replace(" ", "");
  return [
    "With ",
    { code: `--split-size ${size}` },
    " there is work for all of them, if the files can be cut: gzip files cannot.",
  ];
}

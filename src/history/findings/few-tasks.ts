/** Rule `few-tasks`: a phase had fewer tasks than there are slots, so some slots were idle. */

import { counted } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import type { Finding, RichText } from "../finding.ts";
import { adviceForHotKey, KEY_SHARE_MIN } from "./skew.ts";
import { readsFiles, type StepFacts, spanMs } from "./step-facts.ts";

/** The smallest `--split-size` that is suggested. Smaller splits cost more time than they save. */
const SPLIT_BYTES_MIN = 1024 * 1024;
/** A phase of a dataset that is shorter than this has enough tasks, however often it repeats. */
const PLANNED_MS_MAX = 2000;

export function findFewTasks(facts: StepFacts): Finding | undefined {
  const { step, maps, reduces, sharedUntilMs } = facts;
  const found = [
    findIn(facts, "map", step.maps, spanMs(maps, sharedUntilMs)),
    findIn(facts, "reduce", step.reduces, spanMs(reduces, sharedUntilMs)),
  ].filter((finding) => finding !== undefined);
  return found.sort((a, b) => b.costMs - a.costMs)[0];
}

function findIn(
  facts: StepFacts,
  phase: "map" | "reduce",
  tasks: number,
  phaseMs: number,
): Finding | undefined {
  const { slots } = facts;
  if (tasks === 0 || tasks >= slots) return undefined;
  if (facts.step.description !== undefined && isAsPlanned(facts, phase, phaseMs)) return undefined;
  return {
    rule: "few-tasks",
    costMs: phaseMs * (1 - tasks / slots),
    remark: `slow: ${counted(tasks, phase)}`,
    sentences: [
      [{ strong: `The ${phase} phase used ${tasks} of ${counted(slots, "slot")}.` }],
      ...(phase === "reduce"
        ? wordsForReduces(facts)
        : [tasksInWords(tasks), adviceForMaps(facts)]),
    ],
  };
}

/**
 * The planner of a dataset gives few tasks to a small step on purpose, and to one that calls a
 * server. One task must see all records of a global aggregate or of a `take`.
 */
function isAsPlanned({ step }: StepFacts, phase: "map" | "reduce", phaseMs: number): boolean {
  const methods = step.description!.calls.map(({ method }) => method);
  if (phaseMs < PLANNED_MS_MAX || methods.includes("mapAsync")) return true;
  if (phase === "map" || step.reduces > 1) return false;
  const { method } = step.description!.name;
  return method === "sortBy" ? methods.includes("take") : /^(aggregate|count|take)$/.test(method);
}

function tasksInWords(tasks: number): RichText {
  return [`It had ${counted(tasks, "task")}, and a task runs in one slot.`];
}

/** More partitions help only if there are keys for them. */
function wordsForReduces(facts: StepFacts): RichText[] {
  const { step, slots } = facts;
  const { REDUCE_INPUT_GROUPS: keys, REDUCE_INPUT_RECORDS: records } = step.counters;
  const isOneKey = keys === 1 || (step.keys[0]?.records ?? 0) > KEY_SHARE_MIN * records;
  const isKnown = step.state === "succeeded" && keys > 0;
  if (isKnown && (isOneKey || keys <= step.reduces)) {
    const had =
      keys <= step.reduces ? `It had ${counted(keys, "key")}` : "One key has most records";
    return [[`${had}, and a key is reduced in one slot.`], adviceForHotKey(facts)];
  }
  const condition = isKnown ? "" : ", if the job has that many keys";
  const advice = ["With ", { code: `-R ${slots}` }, ` there is work for all of them${condition}.`];
  return [tasksInWords(step.reduces), advice];
}

/** The size of splits that gives each slot a map task; undefined if each has one, or none helps. */
export function splitBytesForAll(facts: StepFacts): number | undefined {
  const { step, slots } = facts;
  if (step.maps >= slots || !readsFiles(facts)) return undefined;
  const units = Math.floor(step.counters.MAP_INPUT_BYTES / slots / SPLIT_BYTES_MIN);
  return units === 0 ? undefined : units * SPLIT_BYTES_MIN;
}

function adviceForMaps(facts: StepFacts): RichText {
  if (facts.step.description !== undefined) {
    const flag = `--map-tasks ${facts.slots}`;
    return readsFiles(facts)
      ? [
          "With ",
          { code: flag },
          " there is work for all of them, if the files can be split: gzip files cannot.",
        ]
      : [
          "With ",
          { code: `${flag} -R ${facts.slots}` },
          " the step before it leaves work for all of them.",
        ];
  }
  if (!readsFiles(facts)) {
    const flag = { code: `-R ${facts.slots}` };
    return [
      "It has a map for each partition of the step before it: ",
      flag,
      " makes more of them.",
    ];
  }
  const splitBytes = splitBytesForAll(facts);
  if (splitBytes === undefined && facts.run.command[1] === "stream") {
    return ["If single lines take long, ", { code: `--map-tasks ${facts.slots}` }, " helps."];
  }
  if (splitBytes === undefined) {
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
    " there is work for all of them, if the files can be split: gzip files cannot.",
  ];
}

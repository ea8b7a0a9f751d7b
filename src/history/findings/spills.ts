/**
 * Rule `spills`: the memory of a slot was too small for the output of its maps, so records were
 * written to disk and read again to merge them.
 */

import { counted } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import type { Finding } from "../finding.ts";
import { splitBytesForAll } from "./few-tasks.ts";
import { readsFiles, type StepFacts } from "./step-facts.ts";

/**
 * How fast a slot writes and merges spilled records, in bytes per second. It was measured by
 * comparing a sort that spills with the same sort with enough memory.
 */
const REWRITE_BYTES_PER_S = 240e6;
const MIB = 1024 * 1024;
/** The suggested memory is a multiple of this. */
const STEP_BYTES = 64 * MIB;
/** If splits are at least this share of the memory, the memory may have limited their size. */
const SPLIT_SHARE_MIN = 1 / 4;
/** If more memory than this were needed, the finding suggests smaller splits. */
const MEMORY_BYTES_MAX = 1536 * MIB;

export function findSpills(facts: StepFacts): Finding | undefined {
  const { run, step, maps, slots } = facts;
  const spills = maps.reduce((sum, map) => sum + map.spills, 0);
  if (spills === 0) return undefined;
  const { counters } = step;
  const shuffled =
    (step.description === undefined && counters.COMBINE_OUTPUT_RECORDS) ||
    counters.MAP_OUTPUT_RECORDS;
  const rewritten = Math.max(0, counters.SPILLED_RECORDS - shuffled);
  const rewrittenBytes =
    (rewritten / Math.max(1, shuffled)) * counters.MAP_OUTPUT_MATERIALIZED_BYTES;
  const most = maps.reduce((sum, map) => Math.max(sum, map.spills), 0);
  const wanted = Math.ceil(((most + 1) * run.memoryBytes) / STEP_BYTES) * STEP_BYTES;
  const size = (bytes: number): string => sizeInWords(bytes).replace(" ", "");
  // The default size of splits depends on the memory. With more memory they would grow, and maps
  // would spill again, so the advice also sets `--split-size`.
  const splitBytes = counters.MAP_INPUT_BYTES / maps.length;
  const mayGrow =
    step.description === undefined &&
    readsFiles(facts) &&
    splitBytes >= SPLIT_SHARE_MIN * run.memoryBytes;
  // If slots were idle, the rule `few-tasks` advises a size too, and both must agree.
  const forAll = splitBytesForAll(facts);
  const advised = forAll === undefined ? `${Math.ceil(splitBytes / MIB)}MB` : size(forAll);
  const split = mayGrow ? ` --split-size ${advised}` : "";
  const smaller = step.description
    ? ["With ", { code: `--map-tasks ${maps.length * (most + 1)}` }]
    : readsFiles(facts)
      ? ["With a smaller ", { code: "--split-size" }]
      : ["With a larger ", { code: "-R" }];
  return {
    rule: "spills",
    costMs: ((rewrittenBytes / REWRITE_BYTES_PER_S) * 1000) / Math.max(1, slots),
    remark: "slow: little memory",
    sentences: [
      [{ strong: "The map tasks did not fit in slot memory." }],
      [
        `They filled their ${sizeInWords(run.memoryBytes)} ${counted(spills, "time")}, and ` +
          `${sizeInWords(rewrittenBytes)} were written and read once more to merge them.`,
      ],
      wanted <= MEMORY_BYTES_MAX
        ? [
            "With ",
            { code: `--memory ${size(wanted)}${split}` },
            " the output of a task fits in memory.",
          ]
        : [...smaller, " a task has less output, which then fits in memory."],
    ],
  };
}

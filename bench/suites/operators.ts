/**
 * The CPU time of each operator for a row of its input, with reading and without the start. The
 * start is the CPU time of the same query on tiny tables.
 */

import { readFileSync } from "node:fs";
import path from "node:path";
import { bytesInOrder } from "../measure/answers.ts";
import { countText, median } from "../report/figures.ts";
import type { Contender, Probe } from "../suite.ts";
import { contendersOf, USUAL_BYTES } from "./datasets.ts";
import { runOnce } from "./run-once.ts";
import { NO_CONTENDERS, type Setting, type SuiteMaker } from "./setting.ts";
import { hasTpch, LINE_ITEMS, queriesIn, tpchTables } from "./untuned.ts";

interface OperatorCase {
  /** The name of its program and of its SQL in `operators/`. */
  readonly id: string;
  readonly name: string;
  /** The rows of the other table, for each row of lineitem. */
  readonly otherRows?: number;
  /** A multiple of the suite's scale. */
  readonly times?: number;
}

const OPERATORS: readonly OperatorCase[] = [
  { id: "filter", name: "scan and filter" },
  { id: "lookup", name: "join with part", otherRows: 1 / 30 },
  { id: "join", name: "join with orders", otherRows: 1 / 4 },
  // From scale 2 on, the orders are too many for a broadcast.
  { id: "join", name: "join with orders, twice the scale", otherRows: 1 / 4, times: 2 },
  { id: "few-groups", name: "7 groups" },
  { id: "many-groups", name: "a group for every 4 rows" },
  { id: "distinct", name: "distinct" },
  { id: "sort", name: "sort, with writing" },
  { id: "top", name: "top 100" },
];
const TINY_SCALE = 0.001;

export const operators: SuiteMaker = {
  make(setting) {
    const scale = setting.sizeBytes / USUAL_BYTES;
    const input =
      `TPC-H at scale ${scale}, with ${countText(LINE_ITEMS * scale)} rows of lineitem. ` +
      "The figures are CPU time for each input row, with reading and without the start";
    const suite = { ...NO_CONTENDERS, title: "Operators", input, inputPaths: [] };
    if (!hasTpch(setting)) return suite;
    return {
      ...suite,
      inputPaths: [tpchTables(setting, scale), tpchTables(setting, 2 * scale)],
      probes: OPERATORS.map((each) => probeOf(each, scale * (each.times ?? 1), setting)),
    };
  },
};

function probeOf(
  { id, name, otherRows = 0 }: OperatorCase,
  scale: number,
  setting: Setting,
): Probe {
  const query = queriesIn("operators/queries.sql", setting).find((each) => each.id === id)!;
  const on = (size: number) => contendersOf(query, tpchTables(setting, size), setting, "operators");
  const tinyScale = Math.min(TINY_SCALE, scale / 2);
  const [large, tiny] = [on(scale), on(tinyScale)];
  const rows = LINE_ITEMS * (scale - tinyScale) * (1 + otherRows);
  const answerOf = id === "sort" ? bytesInOrder : large[0]!.task!.answer;
  return {
    name,
    tool: setting.tools.sheaf,
    async run(scratch) {
      const times: number[][] = [[], []];
      for (let round = 0; round < setting.rounds; round++) {
        const answers = new Set<string>();
        for (const [index, contender] of large.entries()) {
          const { cpuS: startS = Number.NaN } = await runOnce(tiny[index]!, scratch, answerOf);
          const { cpuS = Number.NaN, answer } = await runOnce(contender, scratch, answerOf);
          times[index]!.push((1e9 * (cpuS - startS)) / rows);
          answers.add(answer);
        }
        if (answers.size > 1) throw new Error("DuckDB has another answer.");
      }
      const [ours, peer] = times.map((each) => countText(median(each)));
      const strategy = otherRows > 0 ? ` (${await strategyOf(large[0]!, scratch)})` : "";
      return `Sheaf ${ours} ns${strategy}, DuckDB ${peer} ns`;
    },
  };
}

/** How Sheaf runs the join, as the events of one more run say. */
async function strategyOf(sheaf: Contender, scratch: string): Promise<string | undefined> {
  const stdoutFile = path.join(scratch, "events.ndjson");
  const command: Contender["command"] = (run) => {
    const plain = sheaf.command(run);
    return { ...plain, argv: [...plain.argv, "--json"], stdoutFile };
  };
  await runOnce({ ...sheaf, command }, scratch, String);
  return [...readFileSync(stdoutFile, "utf8").matchAll(/"join":"(\w+)"/g)].at(-1)?.[1];
}

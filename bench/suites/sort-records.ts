/**
 * Sorts records of 100 bytes by their keys of 10 bytes, in memory and with a small memory budget.
 */

import { bytesInOrder } from "../measure/answers.ts";
import { SQL_PLAIN, sqlLines } from "../peers/duckdb.ts";
import { gnuSort } from "../peers/gnu-sort.ts";
import { countText } from "../report/figures.ts";
import type { Suite } from "../suite.ts";
import type { Setting, SuiteMaker } from "./setting.ts";

export const sortRecords: SuiteMaker = {
  make({ sizeBytes, slots, data, tools }: Setting): Suite {
    const input = data.records(sizeBytes);
    const job = "sort-records";
    const tightMb = 64 * slots;
    return {
      title: "Sort of records",
      input: `${countText(sizeBytes / 100)} records of 100 bytes with keys of 10`,
      inputPaths: [input],
      contenders: [
        tools.sheaf.contender({
          id: "ample",
          label: `Sheaf, ${slots} slots, --memory 2GB a slot`,
          job,
          input,
          flags: ["--memory", "2GB"],
        }),
        tools.sheaf.contender({
          id: "tight",
          label: `Sheaf, ${slots} slots, --memory 64MB a slot`,
          job,
          input,
          flags: ["--memory", "64MB"],
        }),
        gnuSort({ id: "sort", tool: tools.sort, slots, buffer: "50%", input }),
        gnuSort({ id: "sort-tight", tool: tools.sort, slots, buffer: `${tightMb}M`, input }),
        tools.duckdb.contender({
          id: "duckdb",
          label: `DuckDB, ${slots} threads`,
          sql: (output) => [
            `COPY (SELECT line FROM ${sqlLines(input)} ORDER BY line) TO ${output} ${SQL_PLAIN}`,
          ],
        }),
        tools.spark.contender({ id: "spark", job: "sort-lines", args: [input] }),
      ],
      answer: bytesInOrder,
      comparisons: [
        { name: "sort of records", ours: "ample", peer: "sort" },
        { name: "sort of records, 64 MB a slot", ours: "tight", peer: "sort-tight" },
        { name: "sort of records", ours: "ample", peer: "spark" },
        { name: "sort of records, 64 MB a slot", ours: "tight", peer: "spark" },
        { name: "sort of records", ours: "ample", peer: "duckdb" },
      ],
    };
  },
};

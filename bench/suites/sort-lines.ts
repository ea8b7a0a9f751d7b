/** Sorts lines of text by their bytes. */

import { bytesInOrder } from "../measure/answers.ts";
import { SQL_PLAIN, sqlLines } from "../peers/duckdb.ts";
import { gnuSort } from "../peers/gnu-sort.ts";
import { sizeText } from "../report/figures.ts";
import type { Suite } from "../suite.ts";
import type { Setting, SuiteMaker } from "./setting.ts";

export const sortLines: SuiteMaker = {
  make({ sizeBytes, slots, data, tools }: Setting): Suite {
    const input = data.lines(sizeBytes);
    return {
      title: "Sort of lines",
      input: `${sizeText(sizeBytes)} of text in lines of 40 to 120 bytes`,
      inputPaths: [input],
      contenders: [
        tools.sheaf.contender({
          id: "sheaf",
          label: `Sheaf, ${slots} slots, --memory 2GB a slot`,
          job: "sort-lines",
          input,
          flags: ["--memory", "2GB"],
        }),
        gnuSort({ id: "sort", tool: tools.sort, slots, buffer: "50%", input }),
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
        { name: "sort of lines", ours: "sheaf", peer: "sort" },
        { name: "sort of lines", ours: "sheaf", peer: "spark" },
        { name: "sort of lines", ours: "sheaf", peer: "duckdb" },
      ],
    };
  },
};

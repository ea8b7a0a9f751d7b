/** Word count: the job of the README, other ways to write the job, and a run with one slot. */

import { linesInAnyOrder } from "../measure/answers.ts";
import { SQL_PLAIN, sqlLines, sqlText } from "../peers/duckdb.ts";
import { shellContender } from "../peers/shell.ts";
import { sizeText } from "../report/figures.ts";
import type { Suite } from "../suite.ts";
import { ONE_BY_ONE, type Setting, type SuiteMaker } from "./setting.ts";

const COUNT = `exec mawk '
  { for (i = 1; i <= NF; i++) count[$i]++ }
  END { for (word in count) print word "\\t" count[word] }
' "$1"`;

export const wordCount: SuiteMaker = {
  make({ sizeBytes, slots, data, tools }: Setting): Suite {
    const input = data.words(sizeBytes);
    const { sheaf } = tools;
    return {
      title: "Word count",
      input: `${sizeText(sizeBytes)} of text in words of a vocabulary of 120,000 (Zipf)`,
      inputPaths: [input],
      contenders: [
        sheaf.contender({
          id: "strings",
          label: `Sheaf, the job of the README, ${slots} slots`,
          job: "../../examples/word-count",
          input,
        }),
        sheaf.contender({
          id: "one-by-one",
          label: `Sheaf, words emitted one by one, ${slots} slots`,
          job: "word-count-one-by-one",
          input,
        }),
        sheaf.contender({
          id: "split",
          label: `Sheaf, line.split(" "), ${slots} slots`,
          job: "word-count-split",
          input,
        }),
        sheaf.contender({
          id: "match",
          label: `Sheaf, line.match(), ${slots} slots`,
          job: "word-count-match",
          input,
        }),
        sheaf.contender({
          id: "bytes",
          label: `Sheaf, bytes, ${slots} slots`,
          job: "word-count-bytes",
          input,
        }),
        sheaf.contender({
          id: "one-slot",
          label: "Sheaf, words emitted one by one, 1 slot",
          job: "word-count-one-by-one",
          input,
          slots: 1,
        }),
        shellContender({
          id: "mawk",
          label: "mawk, 1 thread",
          tool: tools.mawk,
          script: COUNT,
          args: [input],
        }),
        tools.duckdb.contender({
          id: "duckdb",
          label: `DuckDB, ${slots} threads`,
          // The fastest query that we know for DuckDB. Other ways take at least twice the CPU time:
          // a regular expression, a lateral join, UNPIVOT, `histogram`, or an intermediate table.
          sql: (output) => [
            "SET preserve_insertion_order = false",
            `COPY (SELECT word, count(*) FROM (
               SELECT unnest(string_split(line, ' ')) AS word FROM ${sqlLines(input)}
             ) GROUP BY word) TO ${output} ${SQL_PLAIN}`,
          ],
        }),
        tools.clickhouse.contender(
          `SELECT arrayJoin(splitByChar(' ', line)) AS word, count()
           FROM file(${sqlText(input)}, LineAsString) GROUP BY word`,
        ),
        tools.polars.contender(
          input,
          `pl.scan_csv(path, has_header=False, separator="\\x01", quote_char=None,
                       schema={"line": pl.String})
           .select(pl.col("line").str.split(" ").explode()).group_by("line").len()`,
        ),
        tools.spark.contender({ id: "spark", job: "word-count", args: [input] }),
      ],
      answer: linesInAnyOrder,
      comparisons: [
        { name: "word count", ours: "strings", peer: "mawk" },
        { name: "word count", ours: "strings", peer: "duckdb" },
        { name: "word count", ours: "strings", peer: "clickhouse" },
        { name: "word count", ours: "strings", peer: "polars" },
        { name: ONE_BY_ONE, ours: "one-by-one", peer: "duckdb" },
        { name: 'word count, line.split(" ")', ours: "split", peer: "duckdb" },
        { name: "word count, line.match()", ours: "match", peer: "duckdb" },
        { name: "word count, bytes", ours: "bytes", peer: "duckdb" },
        { name: `${ONE_BY_ONE}, one slot`, ours: "one-slot", peer: "mawk" },
        { name: "word count", ours: "strings", peer: "spark" },
        { name: "word count, bytes", ours: "bytes", peer: "spark" },
        { name: `${ONE_BY_ONE}, one slot`, ours: "one-slot", peer: "spark" },
        {
          name: `${ONE_BY_ONE}, ${slots} slots against one`,
          ours: "one-by-one",
          peer: "one-slot",
          isSpeedUp: true,
        },
      ],
    };
  },
};

/** A sum by key over the log of a web server, whose lines a regular expression parses. */

import { linesInAnyOrder } from "../measure/answers.ts";
import { SQL_PLAIN, sqlLines, sqlText } from "../peers/duckdb.ts";
import { sizeText } from "../report/figures.ts";
import type { Suite } from "../suite.ts";
import type { Setting, SuiteMaker } from "./setting.ts";

/** The pattern of `jobs/log-sum.ts`, without backslashes, which each peer would quote differently. */
const PATTERN = sqlText('"GET ([^ ]+) [^"]*" [0-9]+ ([0-9]+)');

export const logByRegex: SuiteMaker = {
  make({ sizeBytes, slots, data, tools }: Setting): Suite {
    const input = data.accessLog(sizeBytes);
    const ratio = { name: "sum from a log", ours: "sheaf" };
    return {
      title: "Sum by key from a log",
      input: `${sizeText(sizeBytes)} of requests in Apache's combined format`,
      inputPaths: [input],
      contenders: [
        tools.sheaf.contender({
          id: "sheaf",
          label: `Sheaf, ${slots} slots`,
          job: "log-sum",
          input,
        }),
        tools.duckdb.contender({
          id: "duckdb",
          label: `DuckDB, ${slots} threads`,
          sql: (output) => [
            "SET preserve_insertion_order = false",
            `COPY (SELECT found.url, sum(found.bytes::BIGINT)::BIGINT FROM (
               SELECT regexp_extract(line, ${PATTERN}, ['url', 'bytes']) AS found
               FROM ${sqlLines(input)}
             ) GROUP BY found.url) TO ${output} ${SQL_PLAIN}`,
          ],
        }),
        tools.clickhouse.contender(
          `WITH extractGroups(line, ${PATTERN}) AS found
           SELECT found[1] AS url, sum(toInt64(found[2]))
           FROM file(${sqlText(input)}, LineAsString) GROUP BY url`,
        ),
        tools.polars.contender(
          input,
          `pl.scan_csv(path, has_header=False, separator="\\x01", quote_char=None,
                       schema={"line": pl.String})
           .select(pl.col("line").str.extract_groups(${PATTERN})).unnest("line")
           .group_by("1").agg(pl.col("2").cast(pl.Int64).sum())`,
        ),
      ],
      answer: linesInAnyOrder,
      comparisons: ["duckdb", "clickhouse", "polars"].map((peer) => ({ ...ratio, peer })),
    };
  },
};

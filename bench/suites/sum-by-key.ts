/** A sum by key over records with many columns, of which two are needed: CSV, NDJSON, Parquet. */

import { linesInAnyOrder } from "../measure/answers.ts";
import { SQL_PLAIN, sqlText } from "../peers/duckdb.ts";
import { sizeText } from "../report/figures.ts";
import type { Comparison, Contender, Suite } from "../suite.ts";
import type { Setting, SuiteMaker } from "./setting.ts";

export const csvSum: SuiteMaker = {
  make(setting: Setting): Suite {
    const input = setting.data.requests(setting.sizeBytes);
    const { csvParse } = setting.tools;
    return sumByKey(setting, {
      format: "CSV",
      records: `${sizeText(setting.sizeBytes)} of requests with 9 columns`,
      input,
      job: "csv-sum",
      clickhouseFormat: "CSVWithNames",
      polarsFrame: "pl.scan_csv(path)",
      table: `read_csv(${sqlText(input)})`,
      peers: [csvParse.contender({ id: "csv-parse", input, key: "url", value: "bytes" })],
      comparisons: [{ name: "sum from CSV", ours: "sheaf", peer: "csv-parse" }],
    });
  },
};

export const ndjsonSum: SuiteMaker = {
  make(setting: Setting): Suite {
    const input = setting.data.events(setting.sizeBytes);
    const label = `Sheaf, JSON.parse of each line, ${setting.slots} slots`;
    return sumByKey(setting, {
      format: "NDJSON",
      records: `${sizeText(setting.sizeBytes)} of requests with 11 properties`,
      input,
      job: "ndjson-sum",
      clickhouseFormat: "JSONEachRow",
      polarsFrame: 'pl.scan_ndjson(path, schema={"url": pl.String, "bytes": pl.Int64})',
      table: `read_json(${sqlText(input)},
               format = 'newline_delimited', columns = {url: 'VARCHAR', bytes: 'BIGINT'})`,
      peers: [setting.tools.sheaf.contender({ id: "parse", label, job: "json-parse-sum", input })],
      comparisons: [{ name: "sum with JSON.parse", ours: "parse", peer: "duckdb" }],
    });
  },
};

/** About the size of a row as CSV, so that the table in Parquet has as many rows. */
const ROW_BYTES = 100;

export const parquetSum: SuiteMaker = {
  make(setting: Setting): Suite {
    const rows = Math.round(setting.sizeBytes / ROW_BYTES);
    const input = setting.data.requestTable(rows);
    return sumByKey(setting, {
      format: "Parquet",
      records: `${rows.toLocaleString("en-US")} requests with 9 columns`,
      input,
      job: "parquet-sum",
      clickhouseFormat: "Parquet",
      polarsFrame: "pl.scan_parquet(path)",
      table: `read_parquet(${sqlText(input)})`,
      peers: [],
      comparisons: [],
    });
  },
};

interface SumByKey {
  readonly format: string;
  /** How many records there are, and how many columns they have, in words. */
  readonly records: string;
  readonly input: string;
  readonly job: string;
  /** The input as a table of DuckDB. */
  readonly table: string;
  readonly clickhouseFormat: string;
  /** The input as a lazy frame of polars. */
  readonly polarsFrame: string;
  /** Contenders that only read this format. */
  readonly peers: readonly Contender[];
  readonly comparisons: readonly Comparison[];
}

function sumByKey({ slots, tools }: Setting, sum: SumByKey): Suite {
  const { format, records, input, job, table, clickhouseFormat, polarsFrame, peers } = sum;
  const name = `sum from ${format}`;
  return {
    title: `Sum by key from ${format}`,
    input: `${records}, of which 2 are needed`,
    inputPaths: [input],
    contenders: [
      tools.sheaf.contender({ id: "sheaf", label: `Sheaf, ${slots} slots`, job, input }),
      tools.duckdb.contender({
        id: "duckdb",
        label: `DuckDB, ${slots} threads`,
        sql: (output) => [
          "SET preserve_insertion_order = false",
          `COPY (SELECT url, sum(bytes)::BIGINT FROM ${table} GROUP BY url)
           TO ${output} ${SQL_PLAIN}`,
        ],
      }),
      tools.clickhouse.contender(
        `SELECT url, sum(bytes)
         FROM file(${sqlText(input)}, ${clickhouseFormat}, 'url String, bytes Int64') GROUP BY url`,
      ),
      tools.polars.contender(input, `${polarsFrame}.group_by("url").agg(pl.col("bytes").sum())`),
      ...peers,
    ],
    answer: linesInAnyOrder,
    comparisons: [
      ...sum.comparisons,
      ...["duckdb", "clickhouse", "polars"].map((peer) => ({ name, ours: "sheaf", peer })),
    ],
  };
}

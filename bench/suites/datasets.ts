/** Queries of public benchmarks as datasets, against the faster of DuckDB and polars. */

import { linesInAnyOrder, parquetRows, tableRows } from "../measure/answers.ts";
import { sizeText } from "../report/figures.ts";
import type { Contender, RunFolder, Suite } from "../suite.ts";
import { DATASET_CASES, type DatasetCase } from "./dataset-cases.ts";
import type { Setting, SuiteMaker } from "./setting.ts";

/** The rows of `DATASET_CASES` are those for this `--size`. */
export const USUAL_BYTES = 500_000_000;

/** How DuckDB writes each format, and how it is compared. The order of rows never counts. */
const FORMATS = {
  tsv: { copy: "FORMAT csv, DELIMITER '\t'", answer: tableRows("\t") },
  csv: { copy: "FORMAT csv", answer: tableRows(",") },
  ndjson: { copy: "FORMAT json", answer: linesInAnyOrder },
  parquet: { copy: "FORMAT parquet", answer: parquetRows },
};

export const datasets: SuiteMaker = {
  make(setting: Setting): Suite {
    const { sizeBytes, data, tools, isPresent } = setting;
    const scale = sizeBytes / USUAL_BYTES;
    const hasTpch = isPresent(tools.tpchgen);
    const cases = DATASET_CASES.filter((each) => each.data[0] !== "tpch" || hasTpch);
    const folders = cases.map(({ data: [tables, usualRows] }) => {
      const rows = Math.round(usualRows * scale);
      return tables === "tpch"
        ? data.folder(`tpch-tables-${rows}`, (folder) => tools.tpchgen.write(folder, rows))
        : data.publicTables(tables, rows);
    });
    const input = data.words(sizeBytes);
    const counts = (id: string, label: string) =>
      tools.sheaf.contender({ id, label, job: `word-count-${id}`, input });
    return {
      title: "Datasets",
      input:
        `the tables that [README.md](README.md#datasets) lists, at scale ${scale}; ` +
        `${sizeText(sizeBytes)} of text for word count`,
      inputPaths: [...new Set(folders), input],
      contenders: [
        ...cases.flatMap((each, at) => contendersOf(each, folders[at]!, setting)),
        counts("dataset", "Sheaf, word count as a dataset"),
        counts("one-by-one", "Sheaf, a job that emits the words one by one"),
      ],
      answer: linesInAnyOrder,
      comparisons: [{ name: "word count as a dataset", ours: "dataset", peer: "one-by-one" }],
    };
  },
};

/** `programs` is the folder of the dataset. polars has queries only for those of this suite. */
export function contendersOf(
  { id, name, format: stated, select, before = [] }: Omit<DatasetCase, "data">,
  cwd: string,
  { tools: { sheaf, duckdb, polars } }: Setting,
  programs = "datasets",
): Contender[] {
  const format = stated ?? "tsv";
  const { copy, answer } = FORMATS[format];
  const task = { name, answer };
  // The two conversions keep the order of their rows, as Sheaf and polars do.
  const keepsOrder = format === "ndjson" || format === "parquet";
  const sql = (output: string) => [
    `SET preserve_insertion_order = ${keepsOrder}`,
    ...before,
    `COPY (${select}) TO ${output} (${copy})`,
  ];
  return [
    sheaf.contender({ id: "sheaf", label: "Sheaf", job: `../${programs}/${id}` }),
    duckdb.contender({ id: "duckdb", label: "DuckDB", sql }),
    ...(programs === "datasets" ? [polars.query(id)] : []),
  ].map((each) => ({ ...inFolder(each, cwd, format), id: `${id} ${each.id}`, task }));
}

/** The contender that runs in this folder, and whose output has this extension. */
export function inFolder(contender: Contender, cwd: string, extension: string): Contender {
  const named = (run: RunFolder) => ({ ...run, output: `${run.output}.${extension}` });
  return {
    ...contender,
    command: (run) => ({ ...contender.command(named(run)), cwd }),
    output: (run) => contender.output(named(run)),
  };
}

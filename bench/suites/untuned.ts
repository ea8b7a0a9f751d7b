/**
 * Queries as people write them, against DuckDB. A file of SQL has each query below a comment with
 * its name, and the dataset of that name lies beside it.
 */

import { readFileSync } from "node:fs";
import path from "node:path";
import type { Suite } from "../suite.ts";
import { contendersOf, USUAL_BYTES } from "./datasets.ts";
import { NO_CONTENDERS, type Setting, type SuiteMaker } from "./setting.ts";

/** At the default size. */
export const LINE_ITEMS = 6e6;
const ROWS = { rides: 10e6, builds: 4e6 };

export const TPCH_QUERIES = "tpch/queries.sql";

export const tpch: SuiteMaker = {
  make(setting) {
    const { sizeBytes, tools, isPresent } = setting;
    const scale = sizeBytes / USUAL_BYTES;
    const named = { title: `TPC-H at scale ${scale}`, input: "the eight tables, as Parquet" };
    if (!isPresent(tools.tpchgen)) return { ...named, ...NO_CONTENDERS, inputPaths: [] };
    const cwd = tpchTables(setting, scale);
    const suite = queriesOf(TPCH_QUERIES, cwd, setting);
    const spark = tools.spark
      .session(cwd, queriesIn(TPCH_QUERIES, setting))
      .map((each, index) => ({ ...each, task: suite.contenders[2 * index]!.task! }));
    return { ...named, ...suite, contenders: [...suite.contenders, ...spark] };
  },
};

export function hasTpch({ isPresent, tools }: Setting): boolean {
  return isPresent(tools.tpchgen) && isPresent(tools.duckdb);
}

/** The folder with the tables. */
export function tpchTables({ data, tools }: Setting, scale: number): string {
  const rows = Math.round(LINE_ITEMS * scale);
  return data.folder(`tpch-tables-${rows}`, (folder) => tools.tpchgen.write(folder, rows));
}

export const everyday = onTables("Everyday queries", "rides", "queries.sql");
export const windows = onTables("Windows and as-of joins", "rides", "windows.sql");
export const temporal = onTables("Dates with Temporal", "rides", "temporal.sql");
export const nested = onTables("Nested data", "builds", "queries.sql");

/** `name` is that of the largest table, and of the folder with the queries. */
function onTables(title: string, name: keyof typeof ROWS, file: string): SuiteMaker {
  return {
    make(setting) {
      const { sizeBytes, data, tools, isPresent } = setting;
      const rows = Math.round((ROWS[name] * sizeBytes) / USUAL_BYTES);
      const input = `${rows.toLocaleString("en")} ${name}, and [smaller tables](${name}/tables.sql)`;
      if (!isPresent(tools.duckdb)) return { title, input, ...NO_CONTENDERS, inputPaths: [] };
      const sql = [`SET VARIABLE rows = ${rows}`, read(`${name}/tables.sql`, setting)];
      const cwd = data.folder(`${name}-${rows}`, (folder) => tools.duckdb.run(folder, sql));
      return { title, input, ...queriesOf(`${name}/${file}`, cwd, setting) };
    },
  };
}

function read(file: string, { root }: Setting): string {
  return readFileSync(path.join(root, "bench", file), "utf8");
}

export function queriesIn(file: string, setting: Setting) {
  const queries = [...read(file, setting).matchAll(/^-- (\S+)\n((?:.+\n)+)/gm)];
  return queries.map(([, id = "", select = ""]) => ({ id, name: id, select }));
}

function queriesOf(file: string, cwd: string, setting: Setting): Omit<Suite, "title" | "input"> {
  const contenders = queriesIn(file, setting).flatMap((query) =>
    contendersOf(query, cwd, setting, path.dirname(file)),
  );
  return { ...NO_CONTENDERS, inputPaths: [cwd], contenders };
}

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
const LINE_ITEMS = 6e6;
const RIDES = 10e6;

export const tpch: SuiteMaker = {
  make(setting) {
    const { sizeBytes, data, tools, isPresent } = setting;
    const scale = sizeBytes / USUAL_BYTES;
    const named = { title: `TPC-H at scale ${scale}`, input: "the eight tables, as Parquet" };
    if (!isPresent(tools.tpchgen)) return { ...named, ...NO_CONTENDERS, inputPaths: [] };
    const rows = Math.round(LINE_ITEMS * scale);
    const cwd = data.folder(`tpch-tables-${rows}`, (folder) => tools.tpchgen.write(folder, rows));
    return { ...named, ...queriesOf("tpch/queries.sql", cwd, setting) };
  },
};

export const everyday = onRides("Everyday queries", "rides/queries.sql");
export const windows = onRides("Windows and as-of joins", "rides/windows.sql");

function onRides(title: string, file: string): SuiteMaker {
  return {
    make(setting) {
      const { sizeBytes, data, tools, isPresent } = setting;
      const rows = Math.round((RIDES * sizeBytes) / USUAL_BYTES);
      const input = `${rows.toLocaleString("en")} rides, and [smaller tables](rides/tables.sql)`;
      if (!isPresent(tools.duckdb)) return { title, input, ...NO_CONTENDERS, inputPaths: [] };
      const sql = [`SET VARIABLE rows = ${rows}`, read("rides/tables.sql", setting)];
      const cwd = data.folder(`rides-${rows}`, (folder) => tools.duckdb.run(folder, sql));
      return { title, input, ...queriesOf(file, cwd, setting) };
    },
  };
}

function read(file: string, { root }: Setting): string {
  return readFileSync(path.join(root, "bench", file), "utf8");
}

function queriesOf(file: string, cwd: string, setting: Setting): Omit<Suite, "title" | "input"> {
  const queries = [...read(file, setting).matchAll(/^-- (\S+)\n((?:.+\n)+)/gm)];
  const contenders = queries.flatMap(([, id = "", select = ""]) =>
    contendersOf({ id, name: id, select }, cwd, setting, path.dirname(file)),
  );
  return { ...NO_CONTENDERS, inputPaths: [cwd], contenders };
}

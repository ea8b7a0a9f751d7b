/**
 * `parquetOutput()`: a Parquet file with typed columns. The code that writes it is loaded by the
 * first attempt that needs it.
 */

import { checkArity } from "../../../api/arity.ts";
import { checkNames, optionInvalid } from "../../../api/format-options.ts";
import { type BuiltinOutput, builtinOutput, type OutputFormat } from "../../../api/output.ts";
import { compiled } from "../../../base/compiled.ts";
import { SheafError } from "../../../base/error.ts";
import { show } from "../../../base/wording/show.ts";
import { typeAdvice, typeNamed } from "../../../types/type-names.ts";
import type { Row } from "../../rows/make-row.ts";
import { type Cell, checkColumns, fieldsOf, type TableFormat } from "../../rows/table.ts";
import { kindsOfCodec, type ParquetCells, type ParquetOutputKind } from "./column-kinds.ts";

const NAME = "parquetOutput()";

/** The columns of `parquetOutput({ columns, row })`, with their types. */
export type ParquetOutputColumns = Readonly<Record<string, ParquetOutputKind>>;

/** Writes rows that a function of the job returns. */
export interface ParquetRows<K, V, Columns extends ParquetOutputColumns> {
  readonly columns: Columns;
  /** Returns the value of each column. `null` and `undefined` are written as null. */
  readonly row: (
    key: K,
    value: V,
  ) => { readonly [Name in keyof Columns]: ParquetCells[Columns[Name]] | null | undefined };
}

/**
 * Writes Parquet files, which DuckDB, pandas, Spark and others read. `columns` names the fields of
 * the key and then those of the value, and their codecs give the types: `int()` and `bigint()` are
 * 64-bit integers, `date()` is a time in UTC, and lists and objects are JSON.
 *
 * For custom columns, `columns` gives the type of each, and `row` returns the values. Memory holds
 * one row group of at most 100,000 rows or 16 MB.
 *
 * @throws SheafError `JOB_INVALID` for invalid options.
 * @example
 * ```ts
 * import { defineJob, int, parquetOutput, string, sum, text, tuple, words } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: tuple(string(), string()), value: int() },
 *   map({ path }, line, emit) {
 *     for (const word of words(line)) emit([path, word], 1);
 *   },
 *   combine: sum,
 *   reduce: sum,
 *   output: parquetOutput({ columns: ["file", "word", "count"] }),
 * });
 * ```
 */
export function parquetOutput<K, V, const Columns extends ParquetOutputColumns>(
  options: ParquetRows<K, V, Columns>,
): BuiltinOutput<K, V>;
/** Writes the fields of the key and the value as they are. */
export function parquetOutput<const Names extends readonly string[]>(options: {
  readonly columns: Names;
  readonly row?: undefined;
}): TableFormat<Names, Cell | Uint8Array>;
export function parquetOutput(
  options:
    | ParquetRows<unknown, unknown, ParquetOutputColumns>
    | { readonly columns: readonly string[]; readonly row?: undefined },
): OutputFormat<unknown, unknown> {
  checkArity("parquetOutput()", arguments, 1);
  checkNames(NAME, options ?? {}, ["columns", "row"]);
  const { columns, row } = options ?? {};
  const kinds = row === undefined ? undefined : checkKinds(columns);
  const names = checkColumns(NAME, kinds === undefined ? columns : Object.keys(kinds));
  if (row !== undefined && typeof row !== "function") {
    throw optionInvalid(
      NAME,
      '"row" must be a function of (key, value) that returns the values of a row.',
    );
  }
  let library: typeof import("./parquet-part.ts") | undefined;
  return builtinOutput({
    name: NAME,
    compression: "none",
    isFile: true,
    ending: "parquet",
    async load() {
      library ??= await import("./parquet-part.ts");
    },
    async *join(parts) {
      const { joinParquet } = await import("./join-parquet.ts");
      yield* joinParquet(parts);
    },
    formatter({ key, value }) {
      const all = kinds ?? kindsOfFields(names, key.name, value.name);
      const part = new library!.ParquetPart(names.map((name) => ({ name, kind: all[name]! })));
      const cellsOf = cellsReader(names);
      return {
        write(bytes, keyReader, valueReader) {
          const k = key.readLast(keyReader);
          const v = value.readLast(valueReader);
          part.write(bytes, row === undefined ? fieldsOf(k, v) : cellsOf(checkRow(row(k, v))));
        },
        finish: (bytes) => part.finish(bytes),
      };
    },
  });
}

/** Returns the function that gives the cells of a row, in the order of the names. */
function cellsReader(names: readonly string[]): (row: Row) => unknown[] {
  // Getters of the row's class count as columns. Its methods, and `__proto__`, do not.
  const isInherited = (row: Row, name: string) =>
    (typeof row[name] === "function" || name === "__proto__") && !Object.hasOwn(row, name);
  const keys = names.map((name) => JSON.stringify(name));
  const cells = keys.map((key) => {
    const isUsual = `typeof (cell = row[${key}]) !== "function" && ${key !== '"__proto__"'}`;
    return `(${isUsual}) || !isInherited(row, ${key}) ? cell : undefined`;
  });
  const make = compiled<(test: typeof isInherited) => (row: Row) => unknown[]>(
    ["isInherited"],
    `return (row) => { let cell; return [${cells}]; };`,
  );
  return (
    make?.(isInherited) ??
    ((row) => names.map((name) => (isInherited(row, name) ? undefined : row[name])))
  );
}

function checkRow(row: unknown): Row {
  if (typeof row === "object" && row !== null && !Array.isArray(row)) return row as Row;
  throw new SheafError(
    "VALUE_INVALID",
    `${NAME}: "row" returned ${show(row)}; it must return an object with a value for each column.`,
  );
}

function kindsOfFields(names: readonly string[], key: string, value: string): ParquetOutputColumns {
  const kinds = [...kindsOfCodec(key), ...kindsOfCodec(value)];
  if (kinds.length !== names.length) {
    throw optionInvalid(
      NAME,
      `there are ${names.length} names (${names.join(", ")}), and the key ${key} and the value ` +
        `${value} have ${kinds.length} fields together.`,
    );
  }
  return Object.fromEntries(names.map((name, index) => [name, kinds[index]!]));
}

function checkKinds(columns: unknown): ParquetOutputColumns {
  const isObject = typeof columns === "object" && columns !== null && !Array.isArray(columns);
  const entries = isObject ? Object.entries(columns) : [];
  const wrong = entries.find(([, kind]) => typeof kind !== "string" || !typeNamed(kind));
  if (wrong === undefined && isObject) return columns as ParquetOutputColumns;
  const found = wrong === undefined ? show(columns) : `${wrong[0]}: ${show(wrong[1])}`;
  throw optionInvalid(
    NAME,
    `with "row", columns says what each column holds, such as { customer: "string" }, not ` +
      `${found}. ${typeAdvice(wrong?.[1])}.`,
  );
}

/** What a run of a dataset writes: one output, or several with names. */

import { jobInvalid } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { parseColumnType, typeAdvice } from "../../types/type-names.ts";
import { checkArity } from "../arity.ts";
import { CSV_STYLE, csvDialect } from "../csv-style.ts";
import { rememberDefinition } from "../defined-in.ts";
import { checkNames, flag, oneOf } from "../format-options.ts";
import type { OutputFormat } from "../output.ts";
import { checkFields, nodeOf, wrongArgument } from "./arguments.ts";
import type { AnyDataset } from "./dataset.ts";
import type { DatasetNode, OutputNode, Written } from "./nodes.ts";
import type { Output, WriteOptions } from "./write-options.ts";

const FORMATS = [
  "csv",
  "tsv",
  "ndjson",
  "json",
  "parquet",
  "text",
  "xlsx",
  "arrow",
  "arrows",
] as const;

/** Checks the argument of `write`. @throws SheafError `JOB_INVALID`. */
export function writtenOf(given: unknown): Written {
  const { sink, formatter, name } = (given ?? {}) as Partial<OutputFormat<unknown, unknown>>;
  if (sink !== undefined) return { sink };
  const wanted = 'options such as { format: "csv" }, or a sinkOutput()';
  if (formatter !== undefined) throw jobInvalid(`write() takes ${wanted}, not ${name}.`);
  if (typeof given !== "object" || given === null) throw wrongArgument("write()", wanted, given);
  checkNames("write()", given, ["format", "partitionBy", "replace", "columns", ...CSV_STYLE]);
  const options = given as WriteOptions<Record<string, string>>;
  oneOf("write()", "format", options.format ?? "", FORMATS);
  const { partitionBy = [] } = options;
  if (!Array.isArray(partitionBy)) {
    throw wrongArgument("partitionBy", 'a list of fields, such as ["day"]', partitionBy);
  }
  if (partitionBy.length > 0) checkFields("partitionBy", partitionBy);
  if (new Set(partitionBy).size < partitionBy.length) {
    throw wrongArgument("partitionBy", "each field once", partitionBy);
  }
  const hidden = partitionBy.find((name: string) => /^(?:[_.]|$)/.test(name));
  if (hidden !== undefined) {
    throw jobInvalid(
      `partitionBy cannot take ${show(hidden)}: readers skip a folder whose name begins with ` +
        '"_", "." or "=". Give the field another name with map().',
    );
  }
  oneOf("write()", "replace", options.replace ?? "partitions", ["partitions"]);
  if (options.replace !== undefined && partitionBy.length === 0) {
    throw jobInvalid('write() takes replace: "partitions" only with partitionBy, such as ["day"].');
  }
  checkFormatOptions(options);
  return { ...options };
}

function checkFormatOptions(options: WriteOptions<Record<string, string>>): void {
  const { format, columns } = options;
  const isCsv = format === "csv" || format === "tsv";
  const isTyped = /^(parquet|arrows?)$/.test(format);
  const other = isTyped ? ["columns"] : format === "xlsx" ? [] : ["gzip"];
  const own: readonly string[] = isCsv ? CSV_STYLE : other;
  for (const name of ["columns", ...CSV_STYLE] as const) {
    if (options[name] === undefined || own.includes(name)) continue;
    const advice =
      name === "columns"
        ? " It declares Parquet and Arrow column types; select() picks fields."
        : "";
    throw jobInvalid(`write() cannot take "${name}" with the format "${format}".${advice}`);
  }
  csvDialect("write()", options);
  flag("write()", "gzip", options.gzip);
  if (columns === undefined) return;
  if (typeof columns !== "object" || columns === null || Array.isArray(columns)) {
    throw wrongArgument("columns", 'types by field, such as { price: "float" }', columns);
  }
  for (const [name, type] of Object.entries(columns)) checkType(name, type);
}

function checkType(name: string, type: unknown): void {
  const inner = typeof type === "object" && type !== null ? Object.values(type) : [];
  if (Array.isArray(type) ? inner.length === 1 : inner.length > 0) {
    for (const each of inner) checkType(name, each);
  } else if (typeof type !== "string" || parseColumnType(type) === undefined) {
    throw jobInvalid(
      `write() cannot write the column ${show(name)} as ${show(type)}. ` +
        `${typeAdvice(type)}, a list as ["int"], and an object as { x: "int" }.`,
    );
  }
}

/** A name that is the same folder in every store, and that no reader takes for a hidden one. */
const OUTPUT_NAME = /^[\p{L}\p{N}][\p{L}\p{N}_.-]{0,99}$/u;

/**
 * Several outputs of one run. Each gets a folder of its name inside the run's output, and all
 * appear at once. What they have in common is computed once.
 *
 * @throws SheafError `JOB_INVALID` for a name that cannot be that of a folder.
 * @example
 * ```ts
 * import { from, outputs, text } from "sheaf";
 *
 * const lines = from(text()).map((line) => ({ line, isError: line.includes("ERROR") }));
 *
 * export default outputs({
 *   errors: lines.filter(({ isError }) => isError).write({ format: "csv" }),
 *   counts: lines.groupBy("isError").count(),
 * });
 * ```
 */
export function outputs(named: Readonly<Record<string, Output | AnyDataset>>): Output {
  checkArity("outputs()", arguments, 1);
  const isObject = typeof named === "object" && named !== null && !Array.isArray(named);
  const entries = isObject && typeof named.kind !== "string" ? Object.entries(named) : [];
  if (entries.length === 0) {
    throw wrongArgument("outputs()", "datasets by name, such as { good, rejected }", named);
  }
  const nodes = new Map<string, OutputNode | DatasetNode>();
  const folders = new Set<string>();
  for (const [name, given] of entries) {
    if (!OUTPUT_NAME.test(name) || name.endsWith(".") || folders.has(name.toLowerCase())) {
      throw jobInvalid(
        `outputs() cannot make a folder ${show(name)}. A name has up to 100 letters, digits, "_", ` +
          '"-" and ".", begins with a letter or a digit, and differs from the others in more ' +
          "than case.",
      );
    }
    folders.add(name.toLowerCase());
    nodes.set(name, outputNodeOf("outputs()", given));
  }
  const output = { kind: "output", node: { kind: "outputs", named: nodes } } as const;
  rememberDefinition(output, outputs);
  return Object.freeze(output);
}

/** The node of an output or of a dataset. */
export function outputNodeOf(call: string, given: unknown): OutputNode | DatasetNode {
  const { kind, node } = (given ?? {}) as { kind?: unknown; node?: OutputNode };
  if (kind === "output" && node !== undefined) return node;
  return nodeOf(call, given, "a dataset or an output");
}

/**
 * Warnings about missing values that a function overlooks: a column that some files lack is no
 * property of their records, even if they have it in another spelling, and a nested field is null
 * instead of undefined.
 */

import type { Site } from "../../../../api/dataset/nodes.ts";
import { show } from "../../../../base/wording/show.ts";
import { areDistinct, looseName } from "../../../../formats/rows/columns.ts";
import { memberOf } from "../../../../types/data-type.ts";
import type { Expression } from "../../../query/expressions/expression.ts";
import {
  equalityOperandsOf,
  field,
  isCallOf,
  isConstant,
  nodesOf,
  strictOperandsOf,
} from "../../../query/expressions/walk.ts";
import { inputsOf, type PlanNode } from "../../../query/logical/plan.ts";
import { isUndeclared } from "./column-warnings.ts";
import { functionsAt, scannedPath, showPath, valuesAt, warningsOfInputs } from "./field-reads.ts";
import type { Reading } from "./type-warnings.ts";

/** Only a spread passes on a field of this name. */
const NO_NAME = "\0";

export function missingWarnings(
  nodes: readonly PlanNode[],
  reading: Reading,
): Promise<[Site, string][]> {
  const all = nodes
    .flatMap((node) =>
      inputsOf(node).flatMap((_, port) => reading.properties.evaluatedBy(node, port)),
    )
    .flatMap(nodesOf);
  const covered = namesTestedForNull(all);
  const read = new Set(all.flatMap((e) => (e.kind === "field" ? e.name : [])));
  return warningsOfInputs(nodes, async (node, port) => [
    ...listedWarnings(node, port, reading),
    ...(await spellingWarnings(node, port, reading, read)),
    ...(await nestedNullWarnings(node, port, reading, covered)),
  ]);
}

/** For a function that lists the fields of a record, which has only the columns of its own file. */
function listedWarnings(node: PlanNode, port: number, { properties, samples }: Reading): string[] {
  const input = inputsOf(node)[port]!;
  const listed = properties
    .evaluatedBy(node, port)
    .flatMap(nodesOf)
    .flatMap((e) => (isCallOf(e, "Object.keys", "Object.values", "Object.entries") ? e.args : []));
  return listed.flatMap((record) => {
    const absent = samples.tables.flatMap((table) => {
      const { schema } = table;
      const isFrom = (name: string) => {
        const [scan] = scannedPath(input, field(record, name), properties) ?? [];
        return scan && samples.tableOf(scan) === table && isUndeclared(table, name);
      };
      const fields = schema.kind === "struct" ? schema.fields : [];
      // A literal that names the field has it in each record.
      if (!isFrom(NO_NAME)) return [];
      return fields.find(({ name, mayBeAbsent }) => mayBeAbsent && isFrom(name))?.name ?? [];
    });
    return absent.map(
      (name) =>
        `Some files have no column ${show(name)}, so Object.keys() and its kin do not list it for ` +
        "their records. To get it as a missing value, declare it with a nullable type, and others: true.",
    );
  });
}

/** For a column that other files spell in a way that the program never reads. */
async function spellingWarnings(
  node: PlanNode,
  port: number,
  { properties, samples }: Reading,
  read: ReadonlySet<string>,
): Promise<string[]> {
  if (samples.tables.every(({ files }) => files.length < 2)) return [];
  const warnings: string[] = [];
  for (const value of properties.evaluatedBy(node, port).flatMap(nodesOf)) {
    const [scan, [name] = []] = scannedPath(inputsOf(node)[port]!, value, properties) ?? [];
    const table = scan && samples.tableOf(scan);
    if (!table || name === undefined || !isUndeclared(table, name)) continue;
    const partial = await samples.partialColumnsOf(table);
    const isAlike = (it: string) => looseName(it) === looseName(name) && !areDistinct(it, name);
    const other = partial.includes(name) && partial.find((it) => !read.has(it) && isAlike(it));
    if (other)
      warnings.push(
        `Some files spell the column ${show(name)} as ${show(other)}, so it is missing in their ` +
          "records. Declare it in columns, which finds both spellings.",
      );
  }
  return warnings;
}

/** For `=== undefined`, and so for a default in a pattern, on a field within a stored column. */
async function nestedNullWarnings(
  node: PlanNode,
  port: number,
  { properties, samples }: Reading,
  covered: ReadonlySet<string>,
) {
  const all = functionsAt(node, port, properties).flatMap(nodesOf).map(strictOperandsOf);
  const compared = all.filter((both) => both.some((it) => isConstant(it, undefined))).flat();
  const warnings: string[] = [];
  for (const value of compared) {
    const [scan, path = []] = scannedPath(inputsOf(node)[port]!, value, properties) ?? [];
    const table = scan && samples.tableOf(scan);
    if (!table || path.length < 2 || covered.has(path.at(-1)!)) continue;
    if (!/^(struct|list)$/.test(memberOf(table.schema, path[0]!).kind)) continue;
    if (valuesAt((await samples.valuesOf(table, path[0]!)) ?? [], path.slice(1)).includes(null))
      warnings.push(
        `A missing ${showPath(path)} is null, since it is nested. So === undefined does not find ` +
          "it, and a default in a pattern does not replace it. Use == null or ??.",
      );
  }
  return warnings;
}

/** The fields that any function compares with null, or gives a default with `??`. */
function namesTestedForNull(all: readonly Expression[]): Set<string> {
  const tested = all.flatMap((e) => {
    if (e.kind === "operator" && e.name === "??") return e.args.slice(0, 1);
    return equalityOperandsOf(e).some((it) => isConstant(it, null)) ? equalityOperandsOf(e) : [];
  });
  return new Set(tested.flatMap((e) => (e.kind === "field" ? e.name : [])));
}

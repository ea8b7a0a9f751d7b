/**
 * Warnings about missing values that a function overlooks: a column that some files lack is no
 * property of their records, and a nested field is null instead of undefined.
 */

import type { Site } from "../../../../api/dataset/nodes.ts";
import { show } from "../../../../base/wording/show.ts";
import { memberOf } from "../../../../types/data-type.ts";
import {
  equalityOperandsOf,
  field,
  isCallOf,
  isConstant,
  nodesOf,
  pathOf,
  strictOperandsOf,
} from "../../../query/expressions/walk.ts";
import { inputsOf, type PlanNode } from "../../../query/logical/plan.ts";
import { isUndeclared } from "./column-warnings.ts";
import { functionsAt, scannedPath, showPath, valuesAt, warningsOfInputs } from "./field-reads.ts";
import type { Reading } from "./type-warnings.ts";

export function missingWarnings(
  nodes: readonly PlanNode[],
  reading: Reading,
): Promise<[Site, string][]> {
  return warningsOfInputs(nodes, async (node, port) => [
    ...listedWarnings(node, port, reading),
    ...(await nestedNullWarnings(node, port, reading)),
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
      return fields.find(({ name, mayBeAbsent }) => mayBeAbsent && isFrom(name))?.name ?? [];
    });
    return absent.map(
      (name) =>
        `Some files have no column ${show(name)}, so Object.keys() and its kin do not list it for ` +
        "their records. To get it as a missing value, declare it with a nullable type, and others: true.",
    );
  });
}

/** For `=== undefined`, and so for a default in a pattern, on a field within a stored column. */
async function nestedNullWarnings(node: PlanNode, port: number, { properties, samples }: Reading) {
  const all = functionsAt(node, port, properties).flatMap(nodesOf);
  const comparedWith = (value: unknown, operandsOf: typeof strictOperandsOf) =>
    all.flatMap((e) => (operandsOf(e).some((it) => isConstant(it, value)) ? operandsOf(e) : []));
  const covered = new Set(comparedWith(null, equalityOperandsOf).map((it) => String(pathOf(it))));
  const warnings: string[] = [];
  for (const value of comparedWith(undefined, strictOperandsOf)) {
    const [scan, path = []] = scannedPath(inputsOf(node)[port]!, value, properties) ?? [];
    const table = scan && samples.tableOf(scan);
    if (!table || path.length < 2 || covered.has(String(pathOf(value)))) continue;
    if (!/^(struct|list)$/.test(memberOf(table.schema, path[0]!).kind)) continue;
    if (valuesAt((await samples.valuesOf(table, path[0]!)) ?? [], path.slice(1)).includes(null))
      warnings.push(
        `A missing ${showPath(path)} is null, since it is nested. So === undefined does not find ` +
          "it, and a default in a pattern does not replace it. Use == null or ??.",
      );
  }
  return warnings;
}

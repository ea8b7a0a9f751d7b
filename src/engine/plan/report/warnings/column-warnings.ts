/**
 * Warnings about the values of columns that a program has not declared. Those of CSV and of
 * partition folders are strings, whatever they spell, and files may disagree on a type.
 */

import type { Site } from "../../../../api/dataset/nodes.ts";
import { otherFieldsOf } from "../../../../api/scan.ts";
import { show } from "../../../../base/wording/show.ts";
import { partitionTexts } from "../../../../formats/rows/partition-values.ts";
import { memberOf, someType } from "../../../../types/data-type.ts";
import { type Expression, resultOf } from "../../../query/expressions/expression.ts";
import type { Path } from "../../../query/expressions/uses.ts";
import { nodesOf, pathOf } from "../../../query/expressions/walk.ts";
import { inputsOf, orderKeysOf, type PlanNode } from "../../../query/logical/plan.ts";
import type { Properties } from "../../../query/logical/properties.ts";
import type { Table } from "../../dataset/optimize-plan.ts";
import { functionsAt, scannedPath, showPath, valuesAt } from "./field-reads.ts";
import type { Samples } from "./samples.ts";

/** With a leading zero, it is a code. */
const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?$/;

/** What goes wrong if these texts are used in one way, and the type that mends it. */
const MISTAKES = {
  order(texts: readonly string[]) {
    const sorted = texts.toSorted();
    const at = sorted.findIndex((it, i) => Number(it) > Number(sorted[i + 1]));
    if (at < 0 || !texts.every((it) => NUMBER.test(it))) return undefined;
    return [`${show(sorted[at])} is less than ${show(sorted[at + 1])}`, "number"];
  },
  sum(texts: readonly string[]) {
    if (texts.length === 0 || !texts.every((it) => NUMBER.test(it))) return undefined;
    return [`${show(texts[0])} + 1 is ${show(`${texts[0]}1`)}`, "number"];
  },
  test(texts: readonly string[]) {
    const no = texts.find((it) => /^(false|0)$/i.test(it));
    if (no === undefined || !texts.every((it) => /^(true|false|[01])$/i.test(it))) return undefined;
    return [`${show(no)} counts as true`, "boolean"];
  },
};

type Use = keyof typeof MISTAKES;

export async function columnWarnings(
  nodes: readonly PlanNode[],
  properties: Properties,
  samples: Samples,
): Promise<[Site, string][]> {
  const warnings = new Map<string, Site>();
  if (!nodes.some((it) => it.kind === "files" && mayMislead(samples.tableOf(it)))) return [];
  for (const node of nodes.toReversed())
    for (const [port, input] of inputsOf(node).entries())
      for (const [value, use] of usesAt(node, port, properties)) {
        const [scan, path] = scannedPath(input, value, properties) ?? [];
        const table = scan && samples.tableOf(scan);
        if (!table || !path || !isUndeclared(table, path[0]!)) continue;
        const message = use
          ? await textWarning(table, path, use, samples)
          : await mixedWarning(table, path, samples);
        if (message) warnings.set(message, node.site);
      }
  return Array.from(warnings, ([message, site]) => [site, message]);
}

/** Whether it has cells of text, or files that may disagree. */
function mayMislead({ source, files, schema }: Table): boolean {
  const hasTexts =
    otherFieldsOf(source.format) === "texts" || files.some((it) => partitionTexts(it).size > 0);
  return hasTexts || (files.length > 1 && someType(schema, ({ kind }) => kind === "unknown"));
}

/** The values that a node reads, and once more those with a use that strings do not suit. */
function usesAt(node: PlanNode, port: number, properties: Properties): [Expression, Use?][] {
  const input = inputsOf(node)[port]!;
  const [all, roots] = [properties.evaluatedBy(node, port), functionsAt(node, port, properties)];
  const operators = roots.flatMap(nodesOf).filter((e) => e.kind === "operator");
  const conditions = operators.flatMap(({ name, args }) =>
    /^(!|\?:|&&)$/.test(name) ? args[0]! : [],
  );
  const tested = [...conditions, ...(node.kind === "filter" ? roots : [])].flatMap(operandsOf);
  const isNumber = (e: Expression) => e.kind === "constant" && typeof e.value === "number";
  const added = operators.flatMap(({ name, args }) =>
    name === "+" && args.some(isNumber) ? args : [],
  );
  const ordered = port === 0 ? orderKeysOf(node).map((by) => properties.picked(by, input)) : [];
  const as =
    (use: Use) =>
    (e: Expression): [Expression, Use] => [e, use];
  const read = all
    .flatMap(nodesOf)
    .flatMap((e): [Expression][] => (pathOf(e)?.length ? [[e]] : []));
  return [...read, ...ordered.map(as("order")), ...added.map(as("sum")), ...tested.map(as("test"))];
}

function operandsOf(condition: Expression): Expression[] {
  const e = resultOf(condition);
  return e.kind === "operator" && /^(&&|\|\|)$/.test(e.name) ? e.args.flatMap(operandsOf) : [e];
}

function isUndeclared({ source: { format } }: Table, name: string): boolean {
  const { guarantee } = format;
  return typeof guarantee === "object" && !!guarantee.others && !(name in guarantee.columns);
}

async function textWarning(table: Table, [name, inner]: Path, use: Use, samples: Samples) {
  const isCell = otherFieldsOf(table.source.format) === "texts";
  const type = memberOf(table.schema, name!);
  // A table's log may state the type, by which its values are then sorted.
  const isPlain = type.kind === "string" && !(use === "order" && type.storedAs);
  const isFolder = isPlain && table.files.some((it) => partitionTexts(it).has(name!));
  if (inner !== undefined || !(isCell || isFolder)) return undefined;
  const texts = ((await samples.valuesOf(table, name!)) ?? []).map(String);
  const [mistake, wanted] = MISTAKES[use](texts.filter((it) => it !== "")) ?? [];
  return (
    mistake &&
    `The column ${show(name)} is read as text, so ${mistake}. ` +
      `Declare it in ${table.source.format.name.replace("()", "({ columns })")}: as "${wanted}", or as "string" to keep the text.`
  );
}

async function mixedWarning(table: Table, path: Path, samples: Samples) {
  const { source, files, schema } = table;
  const isUnknown = path.reduce(memberOf, schema).kind === "unknown";
  const owner = path.slice(0, -1).reduce(memberOf, schema);
  const isThere = owner.kind === "struct" && owner.fields.some(({ name }) => name === path.at(-1));
  if (otherFieldsOf(source.format) !== "stored" || files.length < 2 || !isUnknown || !isThere)
    return undefined;
  const values = valuesAt((await samples.valuesOf(table, path[0]!)) ?? [], path.slice(1));
  const kindOf = (it: unknown) => (typeof it === "bigint" ? "number" : typeof it);
  const [first, ...others] = values.filter((it) => it !== null);
  const other = others.find((it) => kindOf(it) !== kindOf(first));
  if (other === undefined) return undefined;
  const advice =
    path.length === 1 ? 'Declare its type in columns, such as "string".' : "Convert it in map().";
  return `The files store ${showPath(path)} with different types, as in ${show(first, 40)} and ${show(other, 40)}, which are never equal. ${advice}`;
}

/**
 * Warnings about the values of columns that a program has not declared. Those of CSV and of
 * partition folders are strings, whatever they spell, and files may disagree on a type.
 */

import type { Site } from "../../../../api/dataset/nodes.ts";
import { otherFieldsOf } from "../../../../api/scan.ts";
import { show } from "../../../../base/wording/show.ts";
import { partitionTexts } from "../../../../formats/rows/partition-values.ts";
import { type DataType, memberOf, someType } from "../../../../types/data-type.ts";
import { type Expression, resultOf } from "../../../query/expressions/expression.ts";
import type { Path } from "../../../query/expressions/uses.ts";
import { childrenOf, has, nodesOf, pathOf } from "../../../query/expressions/walk.ts";
import { inputsOf, orderKeysOf, type PlanNode } from "../../../query/logical/plan.ts";
import type { Properties } from "../../../query/logical/properties.ts";
import type { Table } from "../../dataset/optimize-plan.ts";
import {
  functionsAt,
  scannedPath,
  showPath,
  typeAt,
  unconvertedFields,
  valuesAt,
  warningsOfInputs,
} from "./field-reads.ts";
import type { Samples } from "./samples.ts";
import type { Reading } from "./type-warnings.ts";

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
type Used = [value: Expression, use?: Use];

export function columnWarnings(
  nodes: readonly PlanNode[],
  { properties, likely, samples }: Reading,
): Promise<[Site, string][]> {
  const tables = nodes.flatMap((it) => (it.kind === "files" ? samples.tableOf(it) : []));
  const [hasTexts, hasMixed] = [tables.some(hasTextCells), tables.some(mayBeMixed)];
  return warningsOfInputs(nodes, async (node, port, input) => {
    const isText = ([e]: Used) => typeAt(likely.typeOf(input), pathOf(e) ?? []).kind === "string";
    const texts = hasTexts ? textUsesAt(node, port, properties).filter(isText) : [];
    const fields = hasMixed ? properties.evaluatedBy(node, port).flatMap(unconvertedFields) : [];
    const messages: (string | undefined)[] = [];
    for (const [value, use] of [...texts, ...fields.map((e): Used => [e])]) {
      const [scan, path] = scannedPath(input, value, properties) ?? [];
      const table = scan && samples.tableOf(scan);
      if (!table || !path || !isUndeclared(table, path[0]!)) continue;
      messages.push(
        await (use ? textWarning(table, path, use, samples) : mixedWarning(table, path, samples)),
      );
    }
    return messages;
  });
}

function hasTextCells({ source, files }: Table): boolean {
  return (
    otherFieldsOf(source.format) === "texts" || files.some((it) => partitionTexts(it).size > 0)
  );
}

function mayBeMixed({ source, files, schema }: Table): boolean {
  return (
    otherFieldsOf(source.format) === "stored" && files.length > 1 && someType(schema, mayDiffer)
  );
}

/** Each file reads its unannotated bytes as strings if they are text. */
function mayDiffer({ kind }: DataType): boolean {
  return kind === "unknown" || kind === "bytes";
}

/** The values that a node uses in a way that does not suit strings. */
function textUsesAt(node: PlanNode, port: number, properties: Properties): Used[] {
  const [input, roots] = [inputsOf(node)[port]!, functionsAt(node, port, properties)];
  const isNumber = (e: Expression) => e.kind === "constant" && typeof e.value === "number";
  const added = roots
    .flatMap(nodesOf)
    .flatMap((e) =>
      e.kind === "operator" && e.name === "+" && e.args.some(isNumber) ? e.args : [],
    );
  const ordered = port === 0 ? orderKeysOf(node).map((by) => properties.picked(by, input)) : [];
  const tested = roots.flatMap((it) => onlyTested(it, node.kind === "filter"));
  return [
    ...ordered.map((e): Used => [e, "order"]),
    ...added.map((e): Used => [e, "sum"]),
    ...tested.map((e): Used => [e, "test"]),
  ];
}

/** A function that also reads the value, or that throws, tests whether the cell is empty. */
function onlyTested(root: Expression, isCondition: boolean): Expression[] {
  if (has(root, "throw")) return [];
  const conditions = isCondition ? [root] : [];
  const read: Expression[] = [];
  for (const e of nodesOf(root)) {
    const name = e.kind === "operator" ? e.name : "";
    if (/^(!|\?:|&&)$/.test(name)) conditions.push(childrenOf(e)[0]!);
    if (e.kind !== "sequence" && !/^(!|&&|\|\|)$/.test(name))
      read.push(...childrenOf(e).slice(Number(name === "?:")));
  }
  const paths = new Set(read.map((it) => String(pathOf(it))));
  return conditions.flatMap(operandsOf).filter((it) => !paths.has(String(pathOf(it))));
}

function operandsOf(condition: Expression): Expression[] {
  const e = resultOf(condition);
  return e.kind === "operator" && /^(&&|\|\|)$/.test(e.name) ? e.args.flatMap(operandsOf) : [e];
}

export function isUndeclared({ source: { format } }: Table, name: string): boolean {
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
  const { schema } = table;
  const owner = path.slice(0, -1).reduce(memberOf, schema);
  const isThere = owner.kind === "struct" && owner.fields.some(({ name }) => name === path.at(-1));
  if (!mayBeMixed(table) || !mayDiffer(path.reduce(memberOf, schema)) || !isThere) return undefined;
  const values = valuesAt((await samples.valuesOf(table, path[0]!)) ?? [], path.slice(1));
  const kindOf = (it: unknown) => (typeof it === "bigint" ? "number" : typeof it);
  const [first, ...others] = values.filter((it) => it !== null);
  const other = others.find((it) => kindOf(it) !== kindOf(first));
  if (other === undefined) return undefined;
  const advice =
    path.length === 1 ? 'Declare its type in columns, such as "string".' : "Convert it in map().";
  return `The files store ${showPath(path)} with different types, as in ${show(first, 40)} and ${show(other, 40)}, which are never equal. ${advice}`;
}

/**
 * Warnings about columns that a program has not declared, so that TypeScript cannot check them: a
 * table lacks one or a field of it, or its numbers are strings, of which "10" comes before "9".
 */

import type { Site } from "../../../api/dataset/nodes.ts";
import { otherFieldsOf } from "../../../api/scan.ts";
import { show } from "../../../base/wording/show.ts";
import { memberOf } from "../../../types/data-type.ts";
import { effectsOf } from "../../query/expressions/effects.ts";
import type { Expression } from "../../query/expressions/expression.ts";
import type { Path } from "../../query/expressions/uses.ts";
import { field, has, nodesOf, pathOf, transform } from "../../query/expressions/walk.ts";
import { inputsOf, orderKeysOf, type PlanNode, pickersOf } from "../../query/logical/plan.ts";
import type { Properties } from "../../query/logical/properties.ts";
import { routesOf } from "../../query/logical/routes.ts";
import { fieldAdvice } from "../../query/physical/schema/field-names.ts";
import type { Table } from "../dataset/optimize-plan.ts";
import { tableStatistics } from "../dataset/table-statistics.ts";
import { coveredBy } from "./null-warnings.ts";

/** With a leading zero, it is a code. */
const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?$/;

/** Each column takes a sample of its table. */
const SAMPLES_MAX = 8;

interface Column {
  readonly table: Table;
  /** Its name, and those of a field in it. "0" is any item of a list. */
  readonly path: Path;
  /** Of the first call that reads it. */
  readonly site: Site;
}

export async function columnWarnings(
  nodes: readonly PlanNode[],
  properties: Properties,
  tables: ReadonlyMap<Site, Table>,
): Promise<[Site, string][]> {
  const [lacking, ordered] = [new Map<string, Column>(), new Map<string, Column>()];
  const columnOf = (node: PlanNode, port: number, value: Expression): Column | undefined => {
    const [scan, path] = undeclaredColumn(inputsOf(node)[port]!, value, properties) ?? [];
    return scan && { table: tables.get(scan)!, path: path!, site: node.site };
  };
  for (const node of nodes.toReversed()) {
    for (const port of inputsOf(node).keys())
      for (const value of functionsAt(node, port, properties).flatMap(requiredFields)) {
        const it = columnOf(node, port, value);
        if (it && namesBeside(it)?.includes(it.path.at(-1)!) === false)
          lacking.set(String(it.path), it);
      }
    for (const by of orderKeysOf(node)) {
      const it = columnOf(node, 0, properties.picked(by, inputsOf(node)[0]!));
      if (it?.path.length === 1 && otherFieldsOf(it.table.source.format) === "texts")
        ordered.set(it.path[0]!, it);
    }
  }
  const warnings: [Site, string][] = [];
  for (const column of [...lacking.values(), ...ordered.values()].slice(0, SAMPLES_MAX)) {
    const { table, path, site } = column;
    const wanted = new Map([[path[0]!, "values"] as const]);
    const { sample } = await tableStatistics(table.source.format, table.files, wanted);
    const cells = valuesAt(sample, path).filter((it) => it !== null) as string[];
    const message =
      lacking.get(String(path)) === column
        ? lackWarning(column, cells)
        : orderWarning(column, cells);
    if (message) warnings.push([site, message]);
  }
  return warnings;
}

/** Later files may have it. */
function lackWarning(column: Column, cells: readonly string[]): string | undefined {
  if (cells.length > 0) return undefined;
  const { table, path } = column;
  const file = table.files.find(({ sizeBytes }) => sizeBytes > 0)?.name;
  const what = `${path.length === 1 ? "column" : "field"} ${showPath(path)}`;
  const advice = fieldAdvice(path.at(-1)!, namesBeside(column)!);
  return `The file ${show(file)} has no ${what}, so it is undefined. ${advice}`;
}

export function showPath(path: Path): string {
  return show(path.join(".").replace(/\.0(?=\.|$)/g, "[]"));
}

export function valuesAt(sample: readonly unknown[], path: Path): unknown[] {
  const inner = (value: unknown, name: string) => {
    if (typeof value !== "object" || value === null) return [];
    return name === "0" && Array.isArray(value) ? value : [Reflect.get(value, name)];
  };
  const found = path.reduce((all, name) => all.flatMap((it) => inner(it, name)), sample);
  return found.filter((it) => it !== undefined);
}

function orderWarning({ path }: Column, cells: readonly string[]): string | undefined {
  const pair = misorderedIn(cells);
  if (pair === undefined) return undefined;
  return (
    `The column ${showPath(path)} is read as text, so ${show(pair[0])} is less than ${show(pair[1])}. ` +
    'Declare it in csv({ columns }): as "number" to compare numbers, or as "string".'
  );
}

/** The fields of the table or the struct that should have it. */
function namesBeside({ table, path }: Column): string[] | undefined {
  const owner = path.slice(0, -1).reduce(memberOf, table.schema);
  if (owner.kind !== "struct" || path.at(-1)! in Object.prototype) return undefined;
  return owner.fields.map(({ name }) => name);
}

/** A task itself warns of a field that is given by its name. */
export function functionsAt(node: PlanNode, port: number, properties: Properties): Expression[] {
  const pickers = pickersOf(node, port);
  return properties.evaluatedBy(node, port).filter((_, at) => typeof pickers[at] === "function");
}

/** Whether opaque code in it may add or replace fields before it reads them. */
export function mayChangeFields(root: Expression): boolean {
  return has(root, "opaque") && effectsOf(root).changes;
}

/** The fields that it reads without a default. The first item of a list stands for all. */
export function requiredFields(given: Expression): Expression[] {
  if (mayChangeFields(given)) return [];
  const root = transform(given, (e) =>
    e.kind === "variable" && e.name === "item" ? field(e.args[0]!, "0") : e,
  );
  const optional = new Set([...coveredBy(root), ...nodesOf(root).flatMap(optionalPaths)]);
  return nodesOf(root).filter((e) => pathOf(e)?.length && !optional.has(String(pathOf(e))));
}

/** The path `a` of `r.a ?? b`, `r.a || b`, `"a" in r` and `r.a ? f(r.a) : b`. */
function optionalPaths(e: Expression): string[] {
  if (e.kind !== "operator") return [];
  const [first, second] = e.args;
  const paths = e.args.map((it) => String(pathOf(it)));
  if (e.name === "??" || e.name === "||") return paths;
  if (e.name === "in" && first?.kind === "constant")
    return [String(pathOf(second!)?.concat(String(first.value)))];
  const guarded = e.name === "?:" ? nodesOf(second!) : [];
  return guarded.map((it) => String(pathOf(it))).filter((path) => path === paths[0]);
}

/** The scan whose records have a value of this node's, and its path there. */
export function scannedPath(
  node: PlanNode,
  value: Expression,
  properties: Properties,
): [scan: Extract<PlanNode, { kind: "files" }>, path: Path] | undefined {
  const path = pathOf(value);
  if (!path?.length) return undefined;
  if (node.kind === "files") return node.withKeys ? undefined : [node, path];
  const mayFollow = inputsOf(node).length > 0 && properties.isReadOnly(node);
  const [route, other] = mayFollow ? routesOf(node, value, properties) : [];
  return route && !other ? scannedPath(route.input, route.expression, properties) : undefined;
}

function undeclaredColumn(
  node: PlanNode,
  value: Expression,
  properties: Properties,
): [scan: Site, path: Path] | undefined {
  const [scan, path = []] = scannedPath(node, value, properties) ?? [];
  const guarantee = scan?.format.guarantee;
  if (typeof guarantee !== "object") return undefined;
  // A struct is declared as "json", which says nothing about its fields.
  const isUndeclared = path.length > 1 || (guarantee.others && !(path[0]! in guarantee.columns));
  return isUndeclared ? [scan!.site, path] : undefined;
}

/** If all are numbers or empty: two whose order as texts is not theirs. */
function misorderedIn(cells: readonly string[]): readonly [string, string] | undefined {
  const texts = cells.filter((it) => it !== "").sort();
  const at = texts.findIndex((it, i) => Number(it) > Number(texts[i + 1]));
  return at >= 0 && texts.every((it) => NUMBER.test(it)) ? [texts[at]!, texts[at + 1]!] : undefined;
}

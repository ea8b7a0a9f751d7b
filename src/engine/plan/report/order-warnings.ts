/**
 * Warns if a program orders by a column of CSV that it has not declared, and that has numbers. They
 * are strings then, and "10" comes before "9".
 */

import type { Site } from "../../../api/dataset/nodes.ts";
import { show } from "../../../base/wording/show.ts";
import type { Expression } from "../../query/expressions/expression.ts";
import { pathOf } from "../../query/expressions/walk.ts";
import { type NodeOf, orderKeysOf, type PlanNode } from "../../query/logical/plan.ts";
import type { Properties } from "../../query/logical/properties.ts";
import { routesOf } from "../../query/logical/routes.ts";
import type { Table } from "../dataset/optimize-plan.ts";
import { tableStatistics } from "../dataset/table-statistics.ts";

/** With a leading zero, it is a code. */
const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?$/;

export async function orderWarnings(
  nodes: readonly PlanNode[],
  properties: Properties,
  tables: ReadonlyMap<Site, Table>,
): Promise<[Site, string][]> {
  const ordered = nodes.flatMap((node) =>
    orderKeysOf(node).flatMap((by) => {
      const { parent, site } = node as NodeOf<"sort">;
      const column = undeclaredColumn(parent, properties.picked(by, parent), properties);
      return column ? { ...column, site } : [];
    }),
  );
  const warnings: [Site, string][] = [];
  for (const scan of new Set(ordered.map((it) => it.scan))) {
    const { source, files } = tables.get(scan)!;
    const sites = new Map(ordered.filter((it) => it.scan === scan).map((it) => [it.name, it.site]));
    const uses = new Map(Array.from(sites.keys(), (name) => [name, "values"] as const));
    const { sample } = await tableStatistics(source.format, files, uses);
    for (const [name, site] of sites) {
      const pair = misorderedIn(sample.map((it) => (it as Record<string, string>)[name] ?? ""));
      if (pair === undefined) continue;
      const message =
        `The column ${show(name)} is read as text, so ${show(pair[0])} is less than ${show(pair[1])}. ` +
        'Declare it in csv({ columns }): as "number" to compare numbers, or as "string".';
      warnings.push([site, message]);
    }
  }
  return warnings;
}

function undeclaredColumn(
  node: PlanNode,
  value: Expression,
  properties: Properties,
): { scan: Site; name: string } | undefined {
  const [name, inner] = pathOf(value) ?? [];
  if (node.kind !== "files") {
    const [route] = pathOf(value) ? routesOf(node, value, properties) : [];
    return route && undeclaredColumn(route.input, route.expression, properties);
  }
  const { guarantee } = node.format;
  if (typeof guarantee !== "object" || guarantee.others !== "texts" || node.withKeys) return;
  const isUndeclared = name !== undefined && !inner && !Object.hasOwn(guarantee.columns, name);
  return isUndeclared ? { scan: node.site, name } : undefined;
}

/** If all are numbers or empty: two whose order as texts is not theirs. */
function misorderedIn(cells: readonly string[]): readonly [string, string] | undefined {
  const texts = cells.filter((it) => it !== "").sort();
  const at = texts.findIndex((it, i) => Number(it) > Number(texts[i + 1]));
  return at >= 0 && texts.every((it) => NUMBER.test(it)) ? [texts[at]!, texts[at + 1]!] : undefined;
}

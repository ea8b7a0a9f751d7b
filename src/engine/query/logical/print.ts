/** Prints a logical plan as a tree, with its outputs at the top, for `explain` and for tests. */

import type { Picker, SortOrder } from "../../../api/dataset/nodes.ts";
import { type Expression, INPUT } from "../expressions/expression.ts";
import { print } from "../expressions/print.ts";
import { field, pathOf, transform } from "../expressions/walk.ts";
import { inputsOf, isPivoted, type LogicalPlan, nodesOf, type PlanNode } from "./plan.ts";
import type { Properties } from "./properties.ts";
import { routesOf } from "./routes.ts";

export interface PlanLine {
  readonly text: string;
  /** Undefined for a heading, and for a reference to a node that is printed above. */
  readonly node?: PlanNode;
}

/** A node with several readers is printed once, with a number by which the others name it. */
export function printPlan(plan: LogicalPlan, properties: Properties): PlanLine[] {
  const read = [...plan.outputs.map(({ of }) => of), ...nodesOf(plan).flatMap(inputsOf)];
  const numbers = new Map<PlanNode, string>();
  const lines: PlanLine[] = [];
  const add = (node: PlanNode, first: string, rest: string): void => {
    if (numbers.has(node)) return void lines.push({ text: first + numbers.get(node) });
    if (read.indexOf(node) < read.lastIndexOf(node)) numbers.set(node, `#${numbers.size + 1}`);
    const words = [numbers.get(node), ...wordsOf(node, properties)];
    lines.push({ text: first + words.filter(Boolean).join(" "), node });
    const inputs = inputsOf(node);
    for (const [port, input] of inputs.entries()) {
      if (inputs.length === 1) add(input, rest, rest);
      else if (port < inputs.length - 1) add(input, `${rest}├ `, `${rest}│ `);
      else add(input, `${rest}└ `, `${rest}  `);
    }
  };
  for (const { name, of } of plan.outputs) {
    if (name !== "") lines.push({ text: `output ${name}` });
    add(of, name && "└ ", name && "  ");
  }
  return lines;
}

function wordsOf(node: PlanNode, properties: Properties): (string | undefined)[] {
  const shown = (it: Expression, port = 0) =>
    print(withTableNames(it, inputsOf(node)[port]!, properties));
  const evaluated = (port = 0) => properties.evaluatedBy(node, port).map((it) => shown(it, port));
  switch (node.kind) {
    case "files":
      return ["scan", node.name ?? node.paths[0]];
    case "records":
      return ["array"];
    case "before":
      return ["previous round"];
    case "select":
      return ["select", node.names.join(", ")];
    case "take":
    case "sample":
      return [node.kind, String(node.count)];
    case "sort":
      return ["sortBy", ordered(evaluated(), node.orders)];
    case "join":
      return [
        node.isRuntimeFilter ? "runtime filter" : node.how,
        `on ${evaluated()} ${node.high ? "between" : "="} ${evaluated(1).join(" and ")}`,
      ];
    case "window":
    case "aggregate": {
      const text = (by: Picker | undefined) =>
        by ? shown(properties.picked(by, node.parent)) : "";
      const measures = node.measures
        .map(
          ({ kind, frame, by, key, end }) =>
            `${frame || end ? `${frame ?? end} ` : ""}${kind}(${(key === undefined ? [by] : [by, key]).map(text).join(", ")})`,
        )
        .join(", ");
      const by = node.key && `by ${[node.key.by].flat().map(text).join(", ")}`;
      if (isPivoted(node))
        return ["pivot to", node.measures.map(({ name }) => name).join(", "), by];
      if ("sortsGroups" in node) return [node.kind, measures, by, "(sorts each group)"];
      return [node.kind, measures, by, "limit" in node ? `(top ${node.limit})` : undefined];
    }
    case "filter":
      if (node.method === "pivot") return ["check the pivot's values of", node.field];
      return [node.method || node.kind, evaluated().join(", ")];
    case "groups": {
      const [keys, name] = [evaluated(), node.method === "distinct" ? "first" : node.method];
      const orders = keys.splice(keys.length - node.orders.length);
      const sorted = orders.length > 0 ? `sorted by ${ordered(orders, node.orders)}` : undefined;
      return [name, "in groups by", keys.join(", "), sorted];
    }
    default:
      return [node.kind === "map" ? "map" : node.method || node.kind, evaluated().join(", ")];
  }
}

function ordered(keys: readonly string[], orders: readonly SortOrder[]): string {
  return keys.map((it, at) => (orders[at]!.isDescending ? `${it} descending` : it)).join(", ");
}

/** Names the items of nested pairs by their tables: `orders.id` in place of `[0][1].id`. */
function withTableNames(root: Expression, input: PlanNode, properties: Properties): Expression {
  return transform(root, (it, original) => {
    if (it.kind !== "field" || !pathOf(original)?.every((name) => /^[01]$/.test(name))) return it;
    let [node, value] = [input, original];
    while (node.kind !== "files") {
      const [route] = pathOf(value) ? routesOf(node, value, properties) : [];
      if (route === undefined) break;
      [node, value] = [route.input, route.expression];
    }
    const path = node.kind === "files" ? (node.name ?? node.paths[0] ?? "input") : node.method;
    const name = /([^/\\.*]+)[^/\\]*$/.exec(path)?.[1] ?? path;
    return value.kind === "input" && node.kind !== "join" ? field(INPUT, name) : it;
  });
}

/**
 * Sends an optimized plan to the slots as JSON. Each slot has the plan as written, so whatever the
 * rules have kept travels as its path in that plan, and each new function as its expression.
 */

import { hashBytes } from "../../../base/bytes/hash.ts";
import { functionOf } from "../expressions/compile.ts";
import type { LiftContext } from "../expressions/lift.ts";
import {
  checkStructures,
  decodeExpression,
  encodeExpression,
  fixedStructureOf,
} from "../expressions/serialize.ts";
import { functionsOf, inputsOf, type LogicalPlan, nodesOf, type PlanNode } from "./plan.ts";
import type { Properties } from "./properties.ts";

/** A primitive, or the index of an earlier entry. */
type Value = string | number | boolean | null | readonly [entry: number];

type Entry =
  | { readonly path: readonly string[] }
  | { readonly expression: unknown }
  | { readonly number: string }
  | { readonly kind: "array" | "map" | "object"; readonly items: readonly [string, Value][] };

export interface EncodedPlan {
  /** The last is the array of the outputs' nodes. */
  readonly entries: readonly Entry[];
  /** The indices of the functions that rules have replaced by expressions. */
  readonly inlined: readonly number[];
  /** The index and the `fixedStructureOf` of each function that rules rely on. Old replays lack it. */
  readonly structures?: readonly (readonly [number, number])[];
  /** Of the written plan and those functions. A replay may have other code. */
  readonly hash: number;
}

function hashOf(nodes: readonly PlanNode[], inlined: readonly number[]): number {
  const functions = functionsOf(nodes);
  const links = nodes.map((node) => [node.kind, inputsOf(node).map((it) => nodes.indexOf(it))]);
  const bytes = Buffer.from(String([links, inlined.map((index) => functions[index])]));
  return hashBytes(bytes, 0, bytes.length);
}

/** Rules keep the values of these fields whole. */
const ATOMS = new Set(["site", "format", "records", "before"]);

function entriesOf(value: object): [string, unknown][] {
  return value instanceof Map ? [...value] : Object.entries(value);
}

export function encodePlan(
  optimized: LogicalPlan,
  written: LogicalPlan,
  properties: Properties,
): EncodedPlan {
  const nodes = nodesOf(written);
  const functions = functionsOf(nodes);
  const paths = new Map<unknown, string[]>();
  const list = (value: unknown, path: string[]): void => {
    if (Object(value) !== value || paths.has(value)) return;
    paths.set(value, path);
    if (typeof value === "function" || ATOMS.has(path[1]!) || path.length > 3) return;
    for (const [name, inner] of entriesOf(value as object)) list(inner, [...path, name]);
  };
  list(nodes, []);

  const entries: Entry[] = [];
  const indices = new Map<unknown, number>();
  const entryOf = (value: unknown): Entry => {
    if (paths.has(value)) return { path: paths.get(value)! };
    if (typeof value === "number") return { number: String(value) };
    if (typeof value === "function")
      return { expression: encodeExpression(properties.generated.get(value)!, functions) };
    const kind = Array.isArray(value) ? "array" : value instanceof Map ? "map" : "object";
    return { kind, items: entriesOf(value as object).map(([name, it]) => [name, encode(it)]) };
  };
  const encode = (value: unknown): Value => {
    const isJson = typeof value === "number" ? Number.isFinite(value) : Object(value) !== value;
    if (isJson) return (value ?? null) as Value;
    if (!indices.has(value)) indices.set(value, entries.push(entryOf(value)) - 1);
    return [indices.get(value)!];
  };
  encode(optimized.outputs.map(({ of }) => of));
  const kept = new Set(functionsOf(nodesOf(optimized)));
  const inlined = functions.flatMap((f, index) => (kept.has(f) ? [] : index));
  const structures = functions.flatMap((f, index) => {
    const isReliedOn = !kept.has(f) || properties.traced.has(f);
    const structure = isReliedOn ? fixedStructureOf(properties.lifted(f)) : undefined;
    return structure === undefined ? [] : [[index, structure] as const];
  });
  return { entries, inlined, structures, hash: hashOf(nodes, inlined) };
}

/** Undefined if it was made from another program. */
export async function decodePlan(
  { entries, inlined, structures = [], hash }: EncodedPlan,
  written: LogicalPlan,
  context: LiftContext,
): Promise<LogicalPlan | undefined> {
  const [nodes, values] = [nodesOf(written), [] as unknown[]];
  if (hashOf(nodes, inlined) !== hash) return undefined;
  const functions = functionsOf(nodes);
  await checkStructures(structures, functions, context);
  const decode = (value: Value) => (Array.isArray(value) ? values[value[0]] : (value ?? undefined));
  const member = (of: unknown, name: string): unknown =>
    of instanceof Map ? of.get(name) : Reflect.get(of as object, name);
  for (const entry of entries) {
    if ("path" in entry) values.push(entry.path.reduce(member, nodes));
    else if ("number" in entry) values.push(Number(entry.number));
    else if ("expression" in entry)
      values.push(functionOf(await decodeExpression(entry.expression, functions, context)));
    else {
      const items = new Map(entry.items.map(([name, value]) => [name, decode(value)]));
      if (entry.kind === "array") values.push([...items.values()]);
      else values.push(entry.kind === "map" ? items : Object.fromEntries(items));
    }
  }
  const roots = values.at(-1) as PlanNode[];
  return {
    ...written,
    outputs: written.outputs.map((it, index) => ({ ...it, of: roots[index]! })),
  };
}

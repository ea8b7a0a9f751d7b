/**
 * Expressions as JSON, for the plan that goes to slots. A constant of a user's function may be
 * large or secret, or differ between threads. So its place in that function travels, and each
 * thread takes its own value.
 */

import { isDeepStrictEqual } from "node:util";
import { deserialize, serialize } from "node:v8";
import { crc32 } from "node:zlib";
import { jobInvalid } from "../../../base/error.ts";
import { constant, type Expression, INPUT, type Source } from "./expression.ts";
import { type LiftContext, liftAll, type Origin, originOf } from "./lift.ts";
import { childrenOf, has, labelOf, nodesOf, withChildren } from "./walk.ts";

type EncodedNode =
  | { readonly node: Expression; readonly children: readonly number[] }
  | Place
  | { readonly bytes: string };

/** A constant of the function `f`. */
interface Place {
  readonly f: number;
  /** Of the texts of the inlined functions. */
  readonly code: number;
  /** It finds a varying constant, whatever the expression around it is in another thread. */
  readonly source?: Source;
  readonly index: number;
  readonly shape: number;
  /** A small constant that is not varying. It serves where the shape is another. */
  readonly value?: string;
}

const VALUE_CHARS_MAX = 4096;

/** Each node comes after its children. */
export type EncodedExpression = readonly EncodedNode[];

/** `functions` are the program's, in an order that all threads share. */
export function encodeExpression(
  root: Expression,
  functions: readonly object[],
): EncodedExpression {
  const nodes = nodesOf(root);
  return nodes.map((e) => {
    if (e.kind === "constant") {
      const origin = originOf(e);
      const f = origin ? functions.indexOf(origin.f) : -1;
      if (origin && f >= 0) {
        const [index, shape] = [origin.nodes.indexOf(e), shapeOf(origin.nodes)];
        const value = e.source || origin.isSealed ? undefined : smallBytesOf(e.value);
        const own = e.source ? { source: e.source } : value && { value };
        return { f, code: codeOf(origin), index, shape, ...own };
      }
      if (!survivesJson(e.value)) return { bytes: serialize(e.value).toString("base64") };
    }
    const children = childrenOf(e).map((it) => nodes.indexOf(it));
    return {
      node: withChildren(
        e,
        children.map(() => INPUT),
      ),
      children,
    };
  });
}

/** @throws SheafError `JOB_INVALID` if a function computes something else in this thread. */
export async function decodeExpression(
  json: unknown,
  functions: readonly object[],
  context: LiftContext,
): Promise<Expression> {
  const encoded = json as EncodedExpression;
  const lifted = await liftAll(encoded.some((it) => "f" in it) ? functions : [], context);
  const nodes: Expression[] = [];
  for (const it of encoded) {
    if ("node" in it)
      nodes.push(
        withChildren(
          it.node,
          it.children.map((at) => nodes[at]!),
        ),
      );
    else if ("bytes" in it) nodes.push(constantIn(it.bytes));
    else nodes.push(constantAt(it, originOf(lifted.get(functions[it.f]!) ?? INPUT), context));
  }
  return nodes.at(-1)!;
}

/** A hash of an exact expression with captured values, if none of them should vary. */
export function fixedStructureOf(e: Expression): number | undefined {
  const origin = originOf(e);
  if (origin === undefined || origin.hasVarying || origin.isSealed || has(e, "opaque"))
    return undefined;
  return [...origin.captures.values()].some(({ size }) => size > 0) ? structureOf(e) : undefined;
}

/**
 * Guards against a constant that varies although `syntax/varying.ts` sees no reason for that.
 *
 * @throws SheafError `JOB_INVALID` if a function has another structure in this thread.
 */
export async function checkStructures(
  structures: readonly (readonly [f: number, structure: number])[],
  functions: readonly object[],
  context: LiftContext,
): Promise<void> {
  if (context.mayBeEdited || structures.length === 0) return;
  // All, as the planner did: where an analysis gives up depends on what it has seen before.
  const lifted = await liftAll(functions, context);
  for (const [f, structure] of structures)
    if (structureOf(lifted.get(functions[f]!)!) !== structure) throw jobInvalid(DIFFERS);
}

function constantAt(place: Place, origin: Origin | undefined, context: LiftContext): Expression {
  const { source, value } = place;
  const isSameCode = origin !== undefined && codeOf(origin) === place.code;
  if (!isSameCode && !context.mayBeEdited) throw jobInvalid(DIFFERS);
  const variables = [...(origin?.captures.values() ?? [])];
  if (source) {
    const [f, name, ...fields] = source;
    if (!variables[f]?.has(name)) throw jobInvalid(DIFFERS);
    const member = (of: unknown, field: string) => Reflect.get(Object(of), field);
    return { kind: "constant", value: fields.reduce(member, variables[f].get(name)), source };
  }
  if (origin && shapeOf(origin.nodes) === place.shape) return origin.nodes[place.index]!;
  // A varying object is a constant in one thread, and may be opaque in another.
  if (value === undefined || !(context.mayBeEdited || origin!.hasVarying))
    throw jobInvalid(DIFFERS);
  return constantIn(value);
}

const DIFFERS =
  "A function of the job does not have the same code in every thread. The functions that it " +
  "calls may depend on params, but not on the time, on chance or on the machine. To run it as " +
  "it is, pass --no-optimize.";

function constantIn(base64: string): Expression {
  return constant(valueIn(base64));
}

function valueIn(base64: string): unknown {
  return deserialize(Buffer.from(base64, "base64"));
}

function smallBytesOf(value: unknown): string | undefined {
  try {
    const bytes = serialize(value).toString("base64");
    // A decimal would come back as a plain object.
    const fits = bytes.length <= VALUE_CHARS_MAX && isDeepStrictEqual(valueIn(bytes), value);
    return fits ? bytes : undefined;
  } catch {
    // It has a symbol.
    return undefined;
  }
}

function codeOf({ captures }: Origin): number {
  return crc32([...captures.keys()].map((f) => Function.prototype.toString.call(f)).join());
}

function survivesJson(value: unknown): boolean {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  return value === null || /^(undefined|string|boolean)$/.test(typeof value);
}

function shapeOf(nodes: readonly Expression[]): number {
  return crc32(nodes.map(labelOf).join());
}

/** As `shapeOf`, and also of the edges. */
function structureOf(root: Expression): number {
  const indices = new Map(nodesOf(root).map((e, index) => [e, index]));
  const edges = nodesOf(root).map((e) => childrenOf(e).map((it) => indices.get(it)));
  return crc32(JSON.stringify(edges), shapeOf(nodesOf(root)));
}

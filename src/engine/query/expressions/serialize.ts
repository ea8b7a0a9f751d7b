/**
 * Expressions as JSON, for the plan that goes to slots. A constant of a user's function may be
 * large or secret, or differ between threads. So only its place in that function travels, and each
 * thread takes its own value.
 */

import { deserialize, serialize } from "node:v8";
import { crc32 } from "node:zlib";
import { jobInvalid } from "../../../base/error.ts";
import { constant, type Expression, INPUT } from "./expression.ts";
import { type LiftContext, liftAll, ownerOf } from "./lift.ts";
import { childrenOf, labelOf, nodesOf, withChildren } from "./walk.ts";

type EncodedNode =
  | { readonly node: Expression; readonly children: readonly number[] }
  | { readonly f: number; readonly index: number; readonly shape: number }
  | { readonly bytes: string };

/** Each node comes after its children. */
export type EncodedExpression = readonly EncodedNode[];

/** `functions` are the program's, in an order that all threads share. */
export function encodeExpression(
  root: Expression,
  functions: readonly object[],
): EncodedExpression {
  const nodes = nodesOf(root);
  return nodes.map((e) => {
    const owner = ownerOf(e);
    const f = owner ? functions.indexOf(owner.f) : -1;
    if (owner && f >= 0) return { f, index: owner.nodes.indexOf(e), shape: shapeOf(owner.nodes) };
    if (e.kind === "constant" && !survivesJson(e.value))
      return { bytes: serialize(e.value).toString("base64") };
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
    else if ("bytes" in it) nodes.push(constant(deserialize(Buffer.from(it.bytes, "base64"))));
    else {
      const own = nodesOf(lifted.get(functions[it.f]!) ?? INPUT);
      if (shapeOf(own) !== it.shape) throw jobInvalid(DIFFERS);
      nodes.push(own[it.index]!);
    }
  }
  return nodes.at(-1)!;
}

const DIFFERS =
  "A function of the job does not take the same branches in every thread. The constants that it " +
  "tests may depend on params, but not on the time, on chance or on the machine. To run it as " +
  "it is, pass --no-optimize.";

function survivesJson(value: unknown): boolean {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  return value === null || /^(undefined|string|boolean)$/.test(typeof value);
}

function shapeOf(nodes: readonly Expression[]): number {
  return crc32(nodes.map(labelOf).join());
}

/**
 * Finds the records for which the block of a `try` gives `JSON.parse` a text that plainly is no
 * JSON. A speculative expression gives them to the handler, as in `caught.ts`.
 *
 * What always holds: the block fails for such a record, at that call or before, and has changed
 * nothing that the handler or later code could see.
 */

import type { Node, TryStatement } from "@babel/types";
import { childrenOf as nodesIn } from "../../../../base/syntax.ts";
import { call, type Expression, sequence } from "../expression.ts";
import { SELECTS } from "../standard.ts";
import { childrenOf, has, isCallOf, nodesOf } from "../walk.ts";
import { type Caught, triedBlocks, writtenIn } from "./caught.ts";
import {
  type Frame,
  Inexact,
  isExpression,
  type Machine,
  Unreadable,
  type Value,
} from "./machine.ts";
import type { Name } from "./parsed.ts";

/** The text is computed for the test, and again for the call. */
const CHEAP = /^(slice|substring|indexOf|lastIndexOf|trim)$/;

/** `run` evaluates a statement alone. Undefined unless the handler compiles too. */
export function caughtJsonIn(
  machine: Machine,
  frame: Frame,
  { block, handler }: TryStatement,
  run: (statement: Node) => Value,
): Caught | undefined {
  const before = frame.locals;
  const tried = (statement: Node, error?: Name) => {
    frame.locals = new Map(before);
    if (error) frame.locals.set(error.local!.id, machine.build.opaque("", []));
    const [steps, value] = machine.build.apart(() => machine.settle(run(statement)));
    const changed = [...before].filter(([id, it]) => frame.locals.get(id) !== it).map(([id]) => id);
    const values = changed.map((id) => frame.locals.get(id)!);
    const isExact =
      values.every(isExpression) && !has(sequence([...steps, ...values], value), "opaque");
    return isExact ? { e: sequence(steps, value), changed } : undefined;
  };
  /** `target` is a local that the statement assigns last. */
  const textIn = (statement: Node, target?: number): Expression | undefined => {
    const count = triedBlocks.get(machine);
    const { e, changed = [] } = tried(statement) ?? {};
    // What an inner block throws is not for this handler.
    if (e === undefined || triedBlocks.get(machine) !== count || nodesOf(e).some(mayBailOut))
      return undefined;
    const written = [...changed, ...writtenIn(statement).filter((id) => before.has(id))];
    return written.every((id) => id === target) ? parsedIn(e) : undefined;
  };
  try {
    return machine.build.attempt(() => {
      const target = block.body[0] && assignedBy(block.body[0]);
      const text = target === undefined ? textIn(block) : textIn(block.body[0]!, target);
      const earlier = new Set([...before.values()].filter(isExpression).flatMap(nodesOf));
      const isCheap = (e: Expression) =>
        earlier.has(e) || (e.kind === "call" ? CHEAP.test(e.name) : e.kind !== "loop");
      if (!text || !nodesOf(text).every(isCheap)) return undefined;
      const error = handler!.param?.type === "Identifier" ? (handler!.param as Name) : undefined;
      return tried(handler!.body, error) && { test: call("isNoJson", text), assigned: [] };
    });
  } catch (error) {
    // The block may still compile without its handler.
    if (error instanceof Inexact || error instanceof Unreadable) return undefined;
    throw error;
  } finally {
    frame.locals = before;
  }
}

/** The test leaves out what precedes the call, so that may only fail as the function does. */
function mayBailOut(e: Expression): boolean {
  if (e.kind === "call") return /^(require|withEntry)/.test(e.name);
  return e.kind === "throw" || e.kind === "count" || (e.kind === "check" && e.name === "array");
}

/** The local in `name = value;`, if that has no other assignment. */
function assignedBy(statement: Node): number | undefined {
  const e = statement.type === "ExpressionStatement" ? statement.expression : undefined;
  const assigns = (node: Node): boolean =>
    /^(Assignment|Update)Expression$/.test(node.type) || nodesIn(node).some(assigns);
  const isPlain = e?.type === "AssignmentExpression" && e.operator === "=" && !assigns(e.right);
  return isPlain ? (e.left as Name).local?.id : undefined;
}

/** The text of a call of `JSON.parse` that is evaluated whenever `root` is, unless that fails. */
function parsedIn(root: Expression): Expression | undefined {
  const reached = new Set([root]);
  for (const e of reached) {
    if (isCallOf(e, "JSON.parse") && e.args.length === 1) return e.args[0];
    if (/^(loop|variable|orTrue)$/.test(e.kind)) continue;
    const selects = e.kind === "operator" && SELECTS.test(e.name);
    for (const it of childrenOf(e).slice(0, selects ? 1 : undefined)) reached.add(it);
  }
  return undefined;
}

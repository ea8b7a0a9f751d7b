/**
 * Follows the setters of a date that only one local variable refers to (`syntax/set-dates.ts`). The
 * variable gets a changed copy, which nothing can tell from the changed date.
 */

import type { Node } from "@babel/types";
import { childrenOf } from "../../../../base/syntax.ts";
import { call, constant, type Expression, operator } from "../expression.ts";
import { DATE_SETTERS } from "../standard.ts";
import { allSourcesOf, isCallOf } from "../walk.ts";
import { type Frame, Inexact, isExpression, type Machine, type Value } from "./machine.ts";
import { type Name, receiverOf } from "./parsed.ts";

/** The result of the setter. Undefined if it must run as written. */
export function setInPlace(
  machine: Machine,
  name: string,
  values: readonly Value[],
  maker: Node,
  frame: Frame,
): Expression | undefined {
  const { build } = machine;
  const local = receiverOf(maker);
  if (!local?.isSetInPlace || !frame.isExact) return undefined;
  const date = frame.locals.get(local.id);
  if (date === undefined || !isNewDate(date)) return undefined;
  const args = values.map((it) => machine.settle(it));
  const time = build.step(build.make(call("timeAfter", date, constant(name), ...args)));
  frame.locals.set(local.id, build.step(build.make(call("new Date", time), maker)));
  return time;
}

function isNewDate(e: Value): e is Expression {
  if (e.kind === "operator") return e.name === "?:" && e.args.slice(1).every(isNewDate);
  return e.kind === "call" && e.name === "new Date";
}

/** @throws Inexact if the result of a call may refer to a date that is set later. */
export function checkReturned(nodes: readonly Node[], frame: Frame, result: Value): void {
  for (const { local } of nodes as readonly Name[]) {
    const date = local?.isLent && frame.isExact ? frame.locals.get(local.id) : undefined;
    if (date && (!isExpression(result) || allSourcesOf(result).has(date as Expression)))
      throw new Inexact("keeps a date that it changes");
  }
}

/** Whether a call gets a date that is set later. A generator would read it after that. */
export function lendsDate(node: Node): boolean {
  return node.type === "CallExpression" && node.arguments.some((it) => (it as Name).local?.isLent);
}

/** The dates that a loop sets. Between its turns, their variables hold only their times. */
export interface LoopDates {
  close(): void;
  open(): void;
  /** Opens them after the last turn. */
  finish(): void;
}

export function datesSetIn({ build }: Machine, frame: Frame, loop: Node): LoopDates {
  const setters = new Map<number, Node>();
  for (const node of nodesIn(loop)) {
    const local = receiverOf(node);
    const date = local?.isSetInPlace && isSetter(node) && frame.locals.get(local.id);
    if (local && date && isNewDate(date)) setters.set(local.id, node);
  }
  const held = (id: number) => frame.locals.get(id) as Expression;
  const timeOf = (date: Expression): Expression =>
    date.kind === "operator"
      ? operator("?:", date.args[0]!, ...date.args.slice(1).map(timeOf))
      : build.make(call("getTime", date));
  const open = () => {
    for (const [id, setter] of setters)
      frame.locals.set(id, build.make(call("new Date", held(id)), setter));
  };
  return {
    close() {
      for (const id of setters.keys()) frame.locals.set(id, build.step(timeOf(held(id))));
    },
    open,
    finish() {
      open();
      // A step makes one object for all branches, but may cost a second run of the loop.
      const outside = setters.size > 0 ? nodesIn(frame.parsed.root, loop) : [];
      for (const id of setters.keys()) {
        const mentions = outside.filter((it) => (it as Name).local?.id === id);
        const calls = outside.filter((it) => receiverOf(it)?.id === id && isSetter(it));
        if (mentions.length > 1 + calls.length) build.step(held(id));
      }
    },
  };
}

function nodesIn(root: Node, except?: Node): Node[] {
  const nodes = [root];
  for (const node of nodes) if (node !== except) nodes.push(...childrenOf(node));
  return nodes;
}

function isSetter(call: Node): boolean {
  const { property } = (call as { callee: { property?: Name } }).callee;
  return DATE_SETTERS.test(property?.name ?? "");
}

/** For the arguments of `new Date`. See `quick/wall-clocks.ts`. */
export function withWallTime(args: readonly Expression[]): readonly Expression[] {
  const [date, ...given] = args[0] && isCallOf(args[0], "toLocaleString") ? args[0].args : [];
  const [locale, options] = given.map((it) => it.kind === "constant" && !it.source && it.value);
  const [[name, zone] = [], other] = Object.entries(options ?? {});
  const isIdiom = locale === "en-US" && name === "timeZone" && typeof zone === "string" && !other;
  return isIdiom && args.length === 1 ? [call("wallTime", date!, constant(zone))] : args;
}

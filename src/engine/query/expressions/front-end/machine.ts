/**
 * The state of symbolic evaluation, and what its parts ask of each other. A call is evaluated
 * *exactly* if it can be. If it has a `try`, or a loop with an opaque part, it is only
 * *surveyed*: each statement is visited once, to find the fields that it reads and its effects.
 *
 * A *speculative* expression is for compiled loops alone. Where it has a value, the function has
 * that value and no effect. Where it fails, the function may not, and must be called.
 */

import type { Function as FunctionNode, Node } from "@babel/types";
import { type Expression, type ForeignKind, type Source, UNDEFINED } from "../expression.ts";
import type { Path } from "../uses.ts";
import { has } from "../walk.ts";
import type { Builder } from "./builder.ts";
import type { Captured } from "./captured.ts";
import type { ParsedFunction } from "./parsed.ts";

/** What syntax evaluates to. Only an expression can be part of another. */
export type Value =
  Expression | Captured | Closure | Standard | ListDraft | Instance | Choice | Selection;

export interface Closure {
  readonly kind: "closure";
  readonly node: FunctionNode;
  readonly frame: Frame;
}

/** A global such as "Math", or a member such as "Math.abs". */
export interface Standard {
  readonly kind: "standard";
  readonly name: string;
}

/** See `list-drafts.ts`. */
export interface ListDraft {
  readonly kind: "draft";
  readonly segments: readonly Expression[];
  readonly maker?: Node;
  /** Set if it stands for the `Set` of these items. */
  readonly isSet?: boolean;
}

/** See `instances.ts`. */
export interface Instance {
  readonly kind: "instance";
  readonly of: Captured;
  readonly fields: Map<string, Value>;
  readonly maker: Node;
}

/** See `choices.ts`. */
export interface Choice {
  readonly kind: "choice";
  readonly test: Expression;
  readonly yes: Value;
  readonly no: Value;
}

/** See `selections.ts`. */
export interface Selection {
  readonly kind: "selection";
  readonly items: readonly { readonly test: Expression; readonly value: Value }[];
  readonly maker: Node;
}

export function isExpression(value: Value): value is Expression {
  return !/^(captured|closure|standard|draft|instance|choice|selection)$/.test(value.kind);
}

/** The variables of one call. */
export interface Frame {
  locals: Map<number, Value>;
  /** That of the function around it, within `f`. */
  readonly outer: Frame | undefined;
  readonly f: object;
  readonly parsed: ParsedFunction;
  readonly isExact: boolean;
  /** The value of `this`, if it is known. */
  readonly self?: Value | undefined;
}

/** For a branch that assigns no variable. */
export function noLocals(): Frame {
  return { locals: new Map() } as Frame;
}

/** The names of the object at a path of the record, if they are known. */
export type FieldsAt = (path: Path) => readonly string[] | undefined;

/** What is known about real functions. */
export interface Program {
  readonly fieldsAt?: FieldsAt;
  /** Set if no captured value changes, whatever `ParsedFunction.fixed` says. */
  readonly isSealed?: boolean;
  readonly isSpeculative?: boolean;
  /** Set if only this thread uses the expression, so that no constant is varying. */
  readonly isLocal?: boolean | undefined;
  /** See `foreign-calls.ts`. */
  readonly keepsCalls?: boolean;
  /**
   * Takes plain data that may change, or the name of a variable of the environment. True if the
   * expression will bail out once that has changed.
   */
  readonly guard?: ((value: object | string) => boolean) | undefined;
  parsed(f: object): ParsedFunction | undefined;
  /** The present value of a name that the function does not declare; undefined if unknown. */
  lookUp(
    frame: Frame,
    name: string,
  ): { readonly value: unknown; readonly source?: Source } | "global" | undefined;
}

/** The call must be surveyed. The message continues "it ...". */
export class Inexact extends Error {}
/** Nothing can be said about the function. */
export class Unreadable extends Error {}

export const DISPOSES = "has a using declaration";

/** See `foreign-calls.ts`. */
export interface Foreign {
  /** Notes that it is evaluated here, before any later call. */
  ordered<V extends Value>(value: V): V;
  /**
   * What `follow` gives if that is exact, and otherwise a foreign call. The operands of a method
   * begin with its receiver and its key, and `lookUp` adds a step before its arguments.
   */
  call(
    kind: ForeignKind,
    operands: readonly Value[],
    follow: () => Value,
    lookUp?: (step: Expression) => void,
  ): Value;
}

export interface Machine {
  readonly build: Builder;
  readonly isSpeculative: boolean;
  readonly isLocal: boolean;
  /** Set while the code that is being evaluated may make foreign calls. */
  readonly foreign: Foreign | undefined;
  /** Whether this local of the code that is being evaluated is the lifted function's parameter. */
  isRecord(id: number): boolean;
  value(node: Node, frame: Frame): Value;
  expression(node: Node, frame: Frame): Expression;
  /** A function, or an object that may change, becomes opaque. */
  settle(value: Value): Expression;
  member(of: Value, key: Expression): Value;
  /** An object as a literal with all its names, if they are known. Otherwise `e` itself. */
  spelt(e: Expression): Expression;
  /** The elements of a short array whose length is known. */
  itemsOf(value: Value): Value[] | undefined;
  /** The same for a spread or a loop, which also take a set or a map. `maker` makes its pairs. */
  iterated(value: Value, maker: Node): Value[] | undefined;
  /** `maker` is the call, for a function that makes an object. */
  invoke(callee: Value, args: readonly Value[], maker: Node, self?: Value): Value;
  /** Runs the constructor of a class. False if its code is not followed. */
  construct(instance: Instance, args: readonly Value[]): boolean;
  /** `test ? yes() : no()`. Variables that a branch assigns become conditional too. */
  branch(test: Value, frame: Frame, yes: () => Value, no: () => Value): Value;
  logical(name: string, left: Value, frame: Frame, right: () => Value): Value;
}

/** Stands for what a speculative expression leaves to the function. */
export const BAILOUT: Expression = { kind: "throw", args: [UNDEFINED] };

/** Loops and callbacks over constants are unrolled up to this length. */
export const UNROLLED_MAX = 64;
/** The same once the fields of a record are known, which a list may name. */
export const UNROLLED_FIELDS_MAX = 256;

/** The reason of an opaque call, whose first argument is the callee. */
export const UNKNOWN_CALL = "calls a function that is not known";
/** The reason of an inner function that other code may call at any time. */
export const CALLBACK = "passes on a function";
export const LOOP = "has a loop that is not followed";
export const LAZY = "is async or a generator";

/** Whether it is a standard function that ignores all arguments but the first. */
export function isUnary(f: Value): boolean {
  return f.kind === "standard" && /^(Boolean|Number|String)$/.test(f.name);
}

/** A resource may have methods of these names. No function that uses one is compiled. */
export function isOwnList({ isSpeculative }: Machine, list: Expression): boolean {
  return !has(list, "opaque") && (isSpeculative || !has(list, "scope"));
}

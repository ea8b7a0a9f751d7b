/**
 * What a user's function computes, as an immutable tree with JavaScript's exact semantics. Helpers
 * are inlined and locals are substituted, so subtrees may be shared. A shared node is evaluated
 * once. If several parts would fail, the tree does not say which of them fails first.
 */

import type { Effects } from "./uses.ts";

export type Expression =
  /** The function's arguments: its record, and the object with `count` and the sides. */
  | { readonly kind: "input" }
  | { readonly kind: "scope" }
  /**
   * With `source` it is *varying*: it may have another value in another thread, and may be a
   * secret. So its value decides nothing about a plan, and is never shown.
   */
  | { readonly kind: "constant"; readonly value: unknown; readonly source?: Source }
  /** `of[name]`, or `of?.[name]` if it is optional. The items of an array are "0", "1", ... */
  | {
      readonly kind: "field";
      readonly of: Expression;
      readonly name: string;
      readonly isOptional?: boolean;
      /** Set if its null may be read as undefined, in the layout that it is bound to. */
      readonly ignoresNull?: boolean;
    }
  | { readonly kind: "object"; readonly parts: readonly Property[] }
  | { readonly kind: "array"; readonly args: readonly Expression[] }
  /** An operator as JavaScript spells it: "&&", "===", "!", "?:", and "[]" for `a[b]`. */
  | {
      readonly kind: "operator";
      readonly name: string;
      readonly args: readonly Expression[];
      /** Set for a "[]" whose key is a number or missing, in the layout that it is bound to. */
      readonly hasIndex?: boolean;
    }
  /** A standard function or method. A method's receiver is its first argument. */
  | { readonly kind: "call"; readonly name: string; readonly args: readonly Expression[] }
  /** Evaluates all `args`, and has the value of the last. */
  | { readonly kind: "sequence"; readonly args: readonly Expression[] }
  /** A guard of destructuring. It fails if its argument is missing, or is not an array. */
  | {
      readonly kind: "check";
      readonly name: "present" | "array";
      readonly args: readonly Expression[];
    }
  /**
   * A method of a list with its callback, or a statement; see `loops.ts`. The body of a "for" gives
   * a list of its next states, and its value is the last such list. A "collect" concatenates the
   * lists that its body gives; if it has states, such a list follows them.
   */
  | { readonly kind: "loop"; readonly name: LoopName; readonly args: readonly Expression[] }
  /** It is known by its identity. An item has its list as its argument. */
  | { readonly kind: "variable"; readonly name: VariableName; readonly args: readonly Expression[] }
  /** A call of the scope's `count`. */
  | { readonly kind: "count"; readonly args: readonly Expression[] }
  | { readonly kind: "throw"; readonly args: readonly Expression[] }
  /** Its argument, or true where that fails. */
  | { readonly kind: "orTrue"; readonly args: readonly Expression[] }
  /** Code that must run as written. It gets nothing of the record but `args`. */
  | {
      readonly kind: "opaque";
      readonly reason: string;
      readonly args: readonly Expression[];
      /** Without them, it may do anything. */
      readonly effects?: Effects;
      /** Set if it is its only argument: a new object that opaque code may change. */
      readonly isAlias?: boolean;
      /** Set if a generator yields its only argument. */
      readonly isYield?: boolean;
      /** Set if it is a generator that yields the items of its only argument, which is exact. */
      readonly isGenerator?: boolean;
      /** Set for a call that generated code can make; see `front-end/foreign-calls.ts`. */
      readonly foreign?: ForeignKind;
      /** Set if it stands for this object or function, of which nothing is known. */
      readonly reference?: { readonly value: unknown };
    };

/**
 * The arguments of a foreign call begin with its callee, and for a method its receiver. They end
 * with the *survey*, which is not evaluated: it shows what the callee does with the others.
 */
export type ForeignKind = "call" | "method" | "new";

type ListMethod = "some" | "every" | "find" | "findIndex" | "filter" | "map" | "flatMap" | "reduce";
type LoopName = ListMethod | "for" | "collect";
/** A loop whose index is named after a method gets its items and their keys from that method. */
type IndexName = "index" | "forEach" | "entries";
/** A "for" ends early when its "exit" is not 0. */
type StateName = "state" | "number" | "exit";
type VariableName = "item" | IndexName | StateName;

export type ExpressionOf<Kind extends Expression["kind"]> = Extract<Expression, { kind: Kind }>;

/** Which of the inlined functions has captured it, the variable, and the fields of that. */
export type Source = readonly [f: number, variable: string, ...fields: string[]];

/** A property of an object literal, or without a name a spread, which omits `except`. */
export interface Property {
  readonly name?: string;
  readonly value: Expression;
  readonly except?: readonly string[];
}

export const INPUT: Expression = { kind: "input" };
export const SCOPE: Expression = { kind: "scope" };
export const UNDEFINED: Expression = constant(undefined);

export function constant(value: unknown): Expression {
  return { kind: "constant", value };
}

export function operator(name: string, ...args: Expression[]): Expression {
  return { kind: "operator", name, args };
}

export function call(name: string, ...args: Expression[]): Expression {
  return { kind: "call", name, args };
}

/** The reason of an opaque assignment. Its arguments are the object, the key and the value. */
export const CHANGES_OBJECT = "changes an object";
/** That of `{ [key]: value }`. Its arguments are the key and the value. */
export const COMPUTED_NAME = "has a computed property name";
/** That of `new`. */
export const MAKES_INSTANCE = "makes an instance of a class";

/** The reason of an opaque call of a method. Its arguments begin with the receiver. */
export function callOf(method: string): string {
  return `calls .${method}()`;
}

export function sequence(steps: readonly Expression[], value: Expression): Expression {
  const args = [...steps, ...(value.kind === "sequence" ? value.args : [value])];
  return steps.length === 0 ? value : { kind: "sequence", args };
}

/** The value of a sequence, or else `e` itself. */
export function resultOf(e: Expression): Expression {
  return e.kind === "sequence" ? resultOf(e.args.at(-1)!) : e;
}

export function stepsOf(e: Expression): Expression[] {
  return e.kind === "sequence" ? [...e.args.slice(0, -1), ...stepsOf(e.args.at(-1)!)] : [];
}

/** The list of what a generator yields, if that is exact. */
export function yieldedBy(e: Expression): Expression | undefined {
  return e.kind === "opaque" && e.isGenerator ? e.args[0] : undefined;
}

export function isObject(value: unknown): value is object {
  return typeof value === "function" || (typeof value === "object" && value !== null);
}

/**
 * What a user's function computes, as an immutable tree with JavaScript's exact semantics. Helpers
 * are inlined and locals are substituted, so subtrees may be shared.
 */

export type Expression =
  /** The function's arguments: its record, and the object with `count` and the sides. */
  | { readonly kind: "input" }
  | { readonly kind: "scope" }
  | { readonly kind: "constant"; readonly value: unknown }
  /** `of[name]`, or `of?.[name]` if it is optional. The items of an array are "0", "1", ... */
  | {
      readonly kind: "field";
      readonly of: Expression;
      readonly name: string;
      readonly isOptional?: boolean;
    }
  | { readonly kind: "object"; readonly parts: readonly Property[] }
  | { readonly kind: "array"; readonly args: readonly Expression[] }
  /** An operator as JavaScript spells it: "&&", "===", "!", "?:". */
  | { readonly kind: "operator"; readonly name: string; readonly args: readonly Expression[] }
  /** A standard function or method. A method's receiver is its first argument. */
  | { readonly kind: "call"; readonly name: string; readonly args: readonly Expression[] }
  /** Code that must run as written. It gets nothing of the record but `args`. */
  | { readonly kind: "opaque"; readonly reason: string; readonly args: readonly Expression[] };

/** A property of an object literal, or without a name a spread, which omits `except`. */
export interface Property {
  readonly name?: string;
  readonly value: Expression;
  readonly except?: readonly string[];
}

export const INPUT: Expression = { kind: "input" };

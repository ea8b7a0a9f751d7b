/**
 * How the methods of a dataset pick a value from a record: by a field's name, or with a function.
 * The planner can see a name, and so can leave out the other columns. A function can do anything.
 */

import type { Decimal } from "../../types/decimal.ts";

/** One value that records can be grouped, joined and sorted by. */
export type KeyPart = string | number | bigint | Decimal | boolean | Date | null | undefined;

/** What records can be joined and sorted by: one value, or a list of them. */
export type Key = KeyPart | readonly KeyPart[];

/** The names of those fields of T that hold a V. */
export type FieldOf<T, V> = T extends readonly unknown[] | KeyPart
  ? never
  : { [Name in keyof T & string]-?: T[Name] extends V ? Name : never }[keyof T & string];

/** A field's name, or a function of the record. Both give a V. */
export type By<T, V> = FieldOf<T, V> | ((record: T) => V);

/** The type of the value that B picks from a T. */
export type ValueOf<T, B> = B extends (record: never) => infer V ? V : T[B & keyof T];

/** What to sort by: ascending, or as `{ descending: "revenue" }`. */
export type Order<T> = By<T, Key> | { readonly descending: By<T, Key> };

/** The same type, which an editor shows as one object. */
export type Flat<T> = { [Name in keyof T]: T[Name] } & {};

export type Missing = null | undefined;

/** What a predicate returns. It counts as in an `if`, where a promise would always be true. */
export type Condition = boolean | string | number | bigint | Missing | NoPromise;
type NoPromise = object & { readonly then?: never };

/** Both sides of a join must have keys of one type. */
export type SameKey<T, B> = ValueOf<T, B> extends infer V ? Widen<V> | Missing : never;

type Widen<V> = V extends string
  ? string
  : V extends number | bigint | Decimal
    ? number | bigint | Decimal
    : V extends readonly (infer Part)[]
      ? readonly (Widen<Part> | Missing)[]
      : V;

/**
 * What is proven about the JavaScript value of an expression. A logical type does not tell that: a
 * reader may give a decimal as a number, a string or a `Decimal`.
 */

export type ValueType = { readonly isNullable?: boolean } & (
  | { readonly kind: "number" | "bigint" | "string" | "boolean" | "date" }
  /** A plain object with exactly these properties, and others of any type if it is open. */
  | {
      readonly kind: "object";
      readonly fields: ReadonlyMap<string, ValueType>;
      readonly isOpen?: boolean;
    }
  | { readonly kind: "tuple"; readonly items: readonly ValueType[] }
  /** Whatever a reader or a decoder makes. It has no getters and no methods of the user's. */
  | { readonly kind: "data" }
  | { readonly kind: "any" }
);

export const ANY: ValueType = { kind: "any", isNullable: true };
export const DATA: ValueType = { kind: "data", isNullable: true };

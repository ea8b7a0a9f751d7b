/**
 * Chooses the kernels that convert many stored numbers, decimals or times at once to doubles.
 *
 * What always holds: the result is that of the conversion in `value-types.ts`. If a value needs
 * more than a double, or is unfit, the rule refuses all, and they are converted one by one.
 */

import type { ParquetKernel } from "../../../kernels/page-memory.ts";
import { EXACT_DIGITS, EXACT_POWERS } from "../../../types/decimal.ts";
import { type TypeName, typeNamed } from "../../../types/type-names.ts";
import { declaredType } from "../../rows/columns.ts";
import { plainKindOf } from "../../rows/exact-columns.ts";
import type { SchemaNode } from "../parquet-schema.ts";
import { DATE_DAYS_MAX, DAY_MS } from "./times.ts";

/** Converts `count` values from the address `at` to the address `to`; 0 if it refuses one. */
type Fill = (kernel: ParquetKernel, at: number, to: number, count: number) => number;

/** The result of a `Fill` that has converted all values, and found NaN among them. */
export const HAS_NAN = 2;

export interface NumberRule {
  readonly kind: "number" | "date";
  readonly fill: Fill;
  /** Set if the numbers are the digits of a `Decimal` with this scale. */
  readonly scale?: number;
  /** Set if the numbers must still pass `exactColumn` with this type. */
  readonly exact?: TypeName;
}

/** The rule for a leaf that a job reads as `kind`; undefined if there is none. */
export function numberRuleOf(leaf: SchemaNode, kind: TypeName | undefined): NumberRule | undefined {
  const [{ meaning }, declared] = [leaf.type!, kind && declaredType(kind)];
  if (meaning?.name === "decimal" && declared?.kind === "decimal") {
    const [digits, { precision, scale }] = [digitsOf(leaf), declared];
    if (digits === undefined || scale !== meaning.scale || scale >= EXACT_POWERS.length) return;
    const most = 10 ** Math.min(precision, EXACT_DIGITS) - 1;
    return { kind: "number", fill: scaled(digits, most, 1, 1), scale };
  }
  const name = meaning?.name;
  const isDate = name === "day" || name === "time";
  const kinds = isDate ? ["date"] : ["number", "float", "int"];
  const plain = isDate ? "date" : "number";
  const isExact = kind !== undefined && !typeNamed(kind).isGeneral && declared?.kind !== "decimal";
  if (isExact) {
    const fill = plainKindOf(kind) === plain ? fillOf(leaf, undefined) : undefined;
    return fill && { kind: plain, fill, exact: kind };
  }
  const fill = kind === undefined || kinds.includes(kind) ? fillOf(leaf, kind) : undefined;
  return fill && { kind: plain, fill };
}

function wholesOf({ element: { type } }: SchemaNode, isSigned: boolean): Fill | undefined {
  if (type === "INT32") return (kernel, ...range) => kernel.fromInt32(...range, isSigned);
  if (type === "INT64") return (kernel, ...range) => kernel.fromInt64(...range, isSigned);
  return undefined;
}

/** The unscaled values of decimals. */
function digitsOf(leaf: SchemaNode): Fill | undefined {
  const { type, type_length: width = 0 } = leaf.element;
  if (type !== "FIXED_LEN_BYTE_ARRAY" || width <= 0) return wholesOf(leaf, true);
  return (kernel, ...range) => kernel.fromBigEndian(...range, width);
}

function fillOf(leaf: SchemaNode, kind: TypeName | undefined): Fill | undefined {
  const [{ meaning }, { type }] = [leaf.type!, leaf.element];
  switch (meaning?.name) {
    case undefined:
      return undefined;
    case "signed":
    case "unsigned":
      return wholesOf(leaf, meaning.name === "signed");
    case "float":
      return (kernel, ...range) =>
        kernel.fromFloat(...range, type === "FLOAT" ? 4 : 8, kind === "int");
    case "decimal": {
      const { scale } = meaning;
      const power = EXACT_POWERS[scale];
      if (power === undefined || (kind === "int" && scale > 0)) return undefined;
      const digits = digitsOf(leaf);
      // A division of two exact numbers is rounded as the decimal's text is.
      const short = digits && scaled(digits, 10 ** EXACT_DIGITS - 1, 1, power);
      const { type_length: width = 0 } = leaf.element;
      if (!short || type !== "FIXED_LEN_BYTE_ARRAY" || width < 8 || width > 16) return short;
      return (kernel, ...range) =>
        short(kernel, ...range) || kernel.fromPadded(...range, width, scale);
    }
    case "day":
      return type === "INT32"
        ? scaled(wholesOf(leaf, true)!, DATE_DAYS_MAX, Number(DAY_MS), 1)
        : undefined;
    case "time": {
      // The kind "date" gives the millisecond in which a time lies.
      const mayRound = kind === "date";
      if (type === "INT96") return (kernel, ...range) => kernel.fromInt96(...range, mayRound);
      if (type !== "INT64") return undefined;
      return (kernel, ...range) => kernel.fromTicks(...range, meaning.perMs, mayRound);
    }
  }
}

function scaled(fill: Fill, most: number, factor: number, divisor: number): Fill {
  return (kernel, at, to, count) =>
    fill(kernel, at, to, count) && kernel.scale(to, count, most, factor, divisor);
}

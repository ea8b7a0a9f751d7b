/**
 * A choice such as `test ? amount : 0` has no one scale. It is stored as a column of decimals, in
 * which a missing value stands for the constant.
 */

import { type Column, columnOfDecimals, type NumberColumn } from "../../../../../api/batch.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { Decimal, decimalOf } from "../../../../../types/decimal.ts";
import type { Expression } from "../../../expressions/expression.ts";
import { isSame } from "../../../expressions/walk.ts";
import type { ResultWriter } from "./result-writer.ts";

export interface DefaultDecimals {
  readonly scale: number;
  /** The outcomes that give `value`. */
  readonly defaults: readonly Expression[];
  readonly value: 0 | Decimal | null | undefined;
}

/** Undefined unless its other outcomes are decimals of one scale. All rows share the default. */
export function defaultDecimalsOf(
  writer: ResultWriter,
  e: Expression,
): DefaultDecimals | undefined {
  const all = writer.outcomes(e);
  const first = all.find(defaultOf);
  if (first === undefined || writer.scaleOf(e, true) !== undefined) return undefined;
  const [defaults, { value }] = [all.filter((it) => isSame(it, first)), defaultOf(first)!];
  const others = all.filter((it) => !defaults.includes(it));
  const [scale, ...more] = new Set(others.map((it) => writer.scaleOf(it, true)));
  if (scale === undefined || more.length > 0 || (value && value.scale > scale)) return undefined;
  return { scale, defaults, value };
}

function defaultOf(e: Expression): Pick<DefaultDecimals, "value"> | undefined {
  const given =
    e.kind === "call" && e.name === "decimalFrom" && e.args.length === 1 ? e.args[0]! : e;
  if (given.kind !== "constant") return undefined;
  const value = given === e ? given.value : (decimalOf(given.value) ?? Number.NaN);
  if (value === undefined || value === null) return { value };
  if (Object.is(value, 0)) return { value: 0 };
  return value instanceof Decimal && value.unscaled === 0n ? { value } : undefined;
}

/** `result` names a `ResultDecimals`, and `out` its numbers. */
export function storeWithDefault(
  writer: ResultWriter,
  e: Expression,
  result: string,
  out: string,
): void {
  const { defaults, value } = defaultDecimalsOf(writer, e)!;
  writer.choose(e, (it) => {
    const digits = defaults.includes(it)
      ? "NaN"
      : writer.storedDigits(it, result, value === undefined);
    writer.line(`${out}[${writer.place}] = ${digits};`);
  });
}

export function columnWithDefault(
  unscaled: NumberColumn,
  { scale, value }: DefaultDecimals,
): Column {
  const given = columnOfDecimals(unscaled, scale);
  const column = {
    kind: "values",
    at: (row: number) => given.at(row) ?? value,
    isData: true,
  } as const;
  noteFastPath("decimals or default", 1);
  if (value === undefined) return given;
  return value === null
    ? { ...column, nonNull: given }
    : { ...column, orZero: { unscaled, scale, zero: value } };
}

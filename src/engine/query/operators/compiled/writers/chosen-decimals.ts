/**
 * Stores decimals that have no one scale, as `amount.times(RATES[currency])` and
 * `test ? amount : 0` do, or that are chosen beside a missing value.
 */

import type { Expression } from "../../../expressions/expression.ts";
import { isMissing } from "../../../expressions/walk.ts";
import type { ResultWriter } from "./result-writer.ts";

export interface ChosenDecimals {
  /** That of the digits. */
  readonly scale: number;
  /** False if all values have it. */
  readonly isMixed: boolean;
}

/** Undefined unless each outcome is a decimal, the number 0, or missing. */
export function chosenDecimalsOf(writer: ResultWriter, e: Expression): ChosenDecimals | undefined {
  const given = writer.outcomes(e).filter((it) => !isMissing(it));
  const scales = given.filter((it) => !isZero(it)).map((it) => writer.greatestScaleOf(it));
  if (scales.length === 0 || !scales.every((it) => it !== undefined)) return undefined;
  const scale = Math.max(...scales);
  return { scale, isMixed: given.some((it) => writer.scaleOf(it, true) !== scale) };
}

function isZero(e: Expression): boolean {
  return e.kind === "constant" && Object.is(e.value, 0);
}

/** `result` names a `ResultDecimals`, and `out` its numbers. `scales` is set if they are mixed. */
export function storeDecimals(
  writer: ResultWriter,
  e: Expression,
  { result, out, scales }: { result: string; out: string; scales: string | undefined },
): void {
  const { scale } = chosenDecimalsOf(writer, e)!;
  writer.choose(e, (it) => {
    const digits = isMissing(it)
      ? "NaN"
      : isZero(it)
        ? "0"
        : writer.storedDigits(it, result, scale);
    writer.line(`${out}[${writer.place}] = ${digits};`);
    if (scales && !isMissing(it))
      writer.line(`${scales}[${writer.place}] = ${isZero(it) ? -1 : writer.ownScale(it)};`);
  });
}

/** The forms in which the loop of a map stores a computed value (`map-plan.ts`). */

import {
  type Column,
  columnOfDecimals,
  columnOfFlags,
  columnOfMixedDecimals,
  type NumberColumn,
} from "../../../../../api/batch.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import type { Expression } from "../../../expressions/expression.ts";
import type { Loop } from "../../../expressions/loops.ts";
import { DATA, type ValueType } from "../../../expressions/value-type.ts";
import { has } from "../../../expressions/walk.ts";
import { withNullsAt } from "../../batches/columns.ts";
import type { Buffers } from "../../batches/gathered.ts";
import { chosenDecimalsOf, storeDecimals } from "./chosen-decimals.ts";
import { isLookup } from "./memos.ts";
import type { ResultWriter } from "./result-writer.ts";

export const ENCODINGS = [
  "flags",
  "times",
  "texts",
  "parts",
  "dictionary",
  "labels",
  "decimals",
  // The same, if the numbers among the operands have decimal places.
  "fractions",
  "dates",
  "any",
  "integers",
] as const;
export type Encoding = (typeof ENCODINGS)[number];

/** It stays the same if an earlier value gets another encoding, with further integers. */
export function valueIndexOf(encodings: readonly Encoding[], at: number): number {
  return encodings.slice(0, at).filter((it) => it !== "integers").length;
}

/** `misses` is how many encodings could not hold its values. */
export function encodingOf(
  writer: ResultWriter,
  e: Expression,
  type: ValueType,
  { misses, mayCopy }: { misses: number; mayCopy: boolean },
): Encoding {
  if (type.kind === "boolean" && !type.isNullable) return "flags";
  if (type.kind === "date" && writer.isTime(e)) return "times";
  if (writer.givesParts(e)) return "parts";
  const areDecimals = () =>
    (mayCopy || writer.scaleOf(e) !== undefined) && chosenDecimalsOf(writer, e) !== undefined;
  if (misses === 0 && areDecimals()) return "decimals";
  if (misses === 1 && writer.withFractions(areDecimals)) return "fractions";
  // What is looked up in a side mostly is one of a few strings.
  const mayBeLabel = type.kind === DATA.kind && (has(e, "scope") || isLookup(e));
  if (mayBeLabel && misses === 0) return "dictionary";
  if (type.kind !== "string") return mayCopy || isNewDate(e) ? "dates" : "any";
  const isBuilt = writer.isBuilt(e);
  const tried: Encoding[] = isBuilt ? ["texts"] : [];
  if (writer.labelsOf(e)) tried.unshift("labels");
  else if (!isBuilt || writer.mayRepeat(e)) tried.unshift("dictionary");
  return tried[misses] ?? "any";
}

/** What the columns of the result are made of. */
export interface Made {
  readonly rows: Int32Array;
  readonly buffers: Buffers;
  /** A flattened column of the input; for an item's, at the rows that the loop has stored. */
  copy(index: number, rows?: number): Column;
  computed(at: number): Column;
  integers(at: number): Int32Array;
}

export type Assemble = (made: Made) => Column;
interface Target {
  readonly encoding: Encoding;
  /** The index of the result. */
  readonly at: number;
  /** Returns the index of a further one. */
  readonly addIntegers: () => number;
}

/** Writes the code that stores the value. */
export function stored(writer: ResultWriter, e: Expression, target: Target): Assemble {
  const { encoding, at, addIntegers } = target;
  const write = (): Assemble => {
    if (encoding === "decimals") return storedDecimals(writer, e, target);
    if (encoding === "fractions")
      return writer.withFractions(() => storedDecimals(writer, e, target));
    store(writer, e, encoding, at);
    return (made) => made.computed(at);
  };
  if (!/^(times|texts|decimals|fractions)$/.test(encoding) || !writer.choosesNull(e))
    return write();
  const nulls = addIntegers();
  const values = writer.markingNulls(`out${nulls}`, write);
  return (made) => withNullsAt(values(made), columnOfFlags(made.integers(nulls)), made.rows);
}

function storedDecimals(
  writer: ResultWriter,
  e: Expression,
  { at, addIntegers }: Target,
): Assemble {
  const { scale, isMixed } = chosenDecimalsOf(writer, e)!;
  const own = isMixed ? addIntegers() : undefined;
  storeDecimals(writer, e, {
    result: `result${at}`,
    out: `out${at}`,
    scales: isMixed ? `out${own}` : undefined,
  });
  return (made) => {
    const unscaled = made.computed(at) as NumberColumn;
    if (own === undefined) return columnOfDecimals(unscaled, scale);
    noteFastPath("mixed decimals", made.rows.length);
    return columnOfMixedDecimals({ unscaled, scale, scales: made.integers(own) });
  };
}

function store(writer: ResultWriter, e: Expression, encoding: Encoding, at: number): void {
  const [result, out, { place }] = [`result${at}`, `out${at}`, writer];
  if (encoding === "times") return writer.storeTime(e, out);
  if (encoding === "texts") return writer.storeText(e, result, out);
  if (encoding === "parts") return writer.storeParts(e as Loop, result, out);
  if (encoding === "labels") return writer.storeLabels(e, result, out);
  if (encoding === "dictionary") return writer.storeCode(e, result, out);
  const value = writer.value(e);
  if (encoding === "flags") writer.line(`${out}[${place}] = ${value} & 1;`);
  else {
    writer.line(
      `if (typeof ${value} === "number" && ${value} === ${value}) ${out}[${place}] = ${value};`,
    );
    writer.line(`else ${result}.keep(${place}, ${value});`);
  }
}

export function isNewDate(e: Expression): boolean {
  return e.kind === "call" && e.name === "new Date";
}

/** The forms in which the loop of a map stores a computed value (`map-plan.ts`). */

import type { Expression } from "../../../expressions/expression.ts";
import { DATA, type ValueType } from "../../../expressions/value-type.ts";
import { has } from "../../../expressions/walk.ts";
import { defaultDecimalsOf, storeWithDefault } from "./default-decimals.ts";
import { isLookup } from "./memos.ts";
import type { ResultWriter } from "./result-writer.ts";

export const ENCODINGS = [
  "flags",
  "times",
  "texts",
  "dictionary",
  "labels",
  "decimals",
  "default decimals",
  "dates",
  "any",
  "integers",
] as const;
export type Encoding = (typeof ENCODINGS)[number];

/** `misses` is how many encodings could not hold its values. */
export function encodingOf(
  writer: ResultWriter,
  e: Expression,
  type: ValueType,
  { misses, mayCopy }: { misses: number; mayCopy: boolean },
): Encoding {
  if (type.kind === "boolean" && !type.isNullable) return "flags";
  if (type.kind === "date" && writer.isTime(e)) return "times";
  if (writer.scaleOf(e, mayCopy) !== undefined && misses === 0) return "decimals";
  if (mayCopy && misses === 0 && defaultDecimalsOf(writer, e)) return "default decimals";
  // What is looked up in a side mostly is one of a few strings.
  const mayBeLabel = type.kind === DATA.kind && (has(e, "scope") || isLookup(e));
  if (mayBeLabel && misses === 0) return "dictionary";
  if (type.kind !== "string") return mayCopy || isNewDate(e) ? "dates" : "any";
  const isBuilt = writer.isBuilt(e);
  const tried: Encoding[] = isBuilt ? ["texts"] : [];
  if (!isBuilt || writer.isSubstring(e)) tried.unshift("dictionary");
  if (writer.labelsOf(e)) tried.unshift("labels");
  return tried[misses] ?? "any";
}

/** Writes the code that stores the value as the result with this index. */
export function store(writer: ResultWriter, e: Expression, encoding: Encoding, at: number): void {
  const [result, out, { place }] = [`result${at}`, `out${at}`, writer];
  if (encoding === "times") return writer.storeTime(e, out);
  if (encoding === "texts") return writer.storeText(e, result, out);
  if (encoding === "labels") return writer.storeLabels(e, result, out);
  if (encoding === "dictionary") return writer.storeCode(e, result, out);
  if (encoding === "default decimals") return storeWithDefault(writer, e, result, out);
  if (encoding === "decimals")
    return void writer.line(`${out}[${place}] = ${writer.storedDigits(e, result)};`);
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

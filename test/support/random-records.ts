/** Random records in columns of every form, for the functions of random-source.ts. */

import {
  type Column,
  columnOfDecimals,
  columnOfFlags,
  rowRange,
  valueAt,
} from "../../src/api/batch.ts";
import { columnOf, innerOf, listOf } from "../../src/engine/query/operators/batches/columns.ts";

export const ROWS = rowRange(0, 10);
const TEXTS = [undefined, "", "a", "a", "ab", "é", "aé😀", "😀b", "-0", "2", "1.50", "constructor"];
// It sorts after an emoji in JavaScript, and before one in UTF-8.
TEXTS.push("2020-03-01T10:00:00.5+01:00", "2020-03-01 10:00", "\uff21", " Az@[`{\t", "\u00a0ßİ ");
const TIMES = [0, -1, 1583020800000, 1583020800000.5, 1583060400123, 4096 * 86_400_000];
export const TIME_ZONE = "America/St_Johns";
// Around a change of that zone's clocks, and from before its offset was whole minutes.
TIMES.push(1583645399999, 1583645400000, 1583630000000, -3e12);

export function randomRecords(next: () => number): Column {
  const some = <T>(all: readonly T[]) =>
    Array.from(ROWS, () => all[Math.floor(next() * all.length)]!);
  const numbers = (kind: "number" | "date", mayLack: boolean): Column => {
    const all = kind === "date" ? TIMES : [0, -0, 1, 2, 2.5, -3, Infinity];
    return { kind, mayLack, values: Float64Array.from(some(mayLack ? [...all, NaN] : all)) };
  };
  const texts = (isCoded: boolean): Column => {
    const entries = isCoded ? TEXTS : some(TEXTS);
    const codes = isCoded ? Int32Array.from(some([...TEXTS.keys()])) : undefined;
    const places = entries.flatMap((it, at) => [
      Buffer.byteLength(entries.slice(0, at).join("")),
      it === undefined ? -1 : Buffer.byteLength(it),
    ]);
    return {
      kind: "text",
      bytes: Buffer.from(entries.join("")),
      places: Int32Array.from(places),
      codes,
      at: (row) => entries[codes?.[row] ?? row],
    };
  };
  const record = (fields: Record<string, Column>, present?: Int32Array) =>
    columnOf({ names: Object.keys(fields), columns: Object.values(fields), present });
  /** As JSON has them: some are null, and they lack fields and have others. */
  const mayBePartial = (whole: Column): Column => {
    if (next() < 0.6) return whole;
    const areAll = next() < 0.5;
    const at = (row: number) => {
      const value = valueAt(whole, row);
      if (value === undefined) return row % 2 ? null : undefined;
      const fields = Object.entries(value as object).filter(([, it]) => it !== undefined);
      return Object.fromEntries(areAll ? fields.toReversed() : [["x", row], ...fields]);
    };
    const all = Array.from(ROWS, (row) => Object.keys(at(row) ?? {}).filter((it) => it !== "x"));
    const some = { ...innerOf(whole)!, areAll, shapes: () => ({ all, codes: ROWS }) };
    return { kind: "values", at: Object.assign(at, { some }) };
  };
  const lists = (column: Column, mayLack: boolean): Column => {
    const lengths = some(mayLack ? [-1, 0, 1, 3] : [0, 1, 2, 4]);
    const places = Int32Array.from(some([0, 1, 3, 6]).flatMap((it, row) => [it, lengths[row]!]));
    const missing = next() < 0.3 ? null : undefined;
    const at = (row: number) =>
      lengths[row]! < 0
        ? missing
        : Array.from({ length: lengths[row]! }, (_, i) => valueAt(column, places[2 * row]! + i));
    return {
      kind: "values",
      at,
      isData: true,
      items: { places, mayLack, mayBeNull: missing === null, column },
    };
  };
  const withNulls = (nonNull: Column): Column => {
    const at = (row: number) => valueAt(nonNull, row) ?? (row % 3 ? null : undefined);
    return { kind: "values", at, isPrimitive: nonNull.kind !== "date", isData: true, nonNull };
  };
  const others = some([null, undefined, NaN, true, false, 1, "a", 1n]);
  const all = record({
    ...{ n: numbers("number", false), m: numbers("number", true), s: texts(false), c: texts(true) },
    ...{ d: numbers("date", false), e: numbers("date", true) },
    paid: columnOfDecimals(
      {
        kind: "number",
        mayLack: true,
        values: Float64Array.from(some([0, -5, 250, 1e14 + 1, NaN])),
      },
      2,
    ),
    rate: columnOfDecimals(
      { kind: "number", mayLack: false, values: Float64Array.from(some([0, 5, -15, 1005])) },
      3,
    ),
    nn: withNulls(numbers("number", true)),
    dn: withNulls(numbers("date", true)),
    sn: withNulls(texts(next() < 0.5)),
    big: { kind: "bigint", values: BigInt64Array.from(some([0n, 2n, 2n ** 62n])) },
    is: columnOfFlags(Int32Array.from(some([0, 1, 2]))),
    v: { kind: "values", at: (row) => others[row], isPrimitive: true },
    o: mayBePartial(
      record(
        {
          ...{ n: numbers("number", false), c: texts(next() < 0.5), d: numbers("date", false) },
          ...{ nn: withNulls(numbers("number", true)), sn: withNulls(texts(true)) },
        },
        Int32Array.from(some([0, 0, -1])),
      ),
    ),
    ns: lists(numbers("number", false), false),
    ts: lists(texts(next() < 0.5), true),
    os: lists(
      mayBePartial(
        record(
          { n: numbers("number", true), c: texts(next() < 0.5), d: numbers("date", false) },
          next() < 0.3 ? Int32Array.from(some([0, 0, 0, -1])) : undefined,
        ),
      ),
      next() < 0.3,
    ),
    pair: columnOf(listOf([numbers("number", false), texts(false)])),
  });
  return next() < 0.5 ? all : mayBePartial(all);
}

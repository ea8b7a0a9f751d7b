/** How the model of datasets compares values, and what its measures give. */

import { ExactSum } from "../api/aggregates/exact-sum.ts";
import type { MeasureNode, Picker, SortOrder } from "../api/dataset/nodes.ts";
import { compareUtf8 } from "../base/bytes/compare-utf8.ts";
import { nanosOf } from "../base/fine-date.ts";
import { interpolate, numberOf } from "../engine/query/aggregates/aggregate.ts";
import { lostInProduct } from "../engine/query/aggregates/exact/sums.ts";
import { type Exact, isExact, plus, totalOf } from "../engine/query/aggregates/exact/totals.ts";
import { Decimal, decimalOf } from "../types/decimal.ts";

export function picker(by: Picker): (record: unknown) => unknown {
  return typeof by === "string"
    ? (record) => (record as Record<string, unknown> | undefined)?.[by]
    : (record) => by(record);
}

export function isMissing(value: unknown): value is null | undefined {
  return value === null || value === undefined;
}

/** Values of different types sort in this order. */
function rankOf(value: unknown): number {
  if (typeof value === "number" || isExact(value)) return Number.isNaN(value) ? 1 : 0;
  if (typeof value === "string") return 2;
  if (typeof value === "boolean") return 3;
  return value instanceof Date ? 4 : isMissing(value) ? 6 : 5;
}

/** As `compare`, but -0 is less than 0, and a number less than an equal bigint or decimal. */
function compareSigned(a: unknown, b: unknown): number {
  return a === 0 && b === 0
    ? Math.sign(1 / a) - Math.sign(1 / b)
    : compare(a, b) || Number(isExact(a)) - Number(isExact(b));
}

function compare(a: unknown, b: unknown): number {
  if (rankOf(a) !== rankOf(b) || isMissing(a)) return rankOf(a) - rankOf(b);
  if (typeof a === "string") return compareUtf8(a, b as string);
  if (a instanceof Date)
    return compare(a.getTime(), (b as Date).getTime()) || nanosOf(a) - nanosOf(b as Date);
  if (Array.isArray(a) && Array.isArray(b)) {
    return (
      a
        .slice(0, b.length)
        .map((part, index) => compare(part, b[index]))
        .find(Boolean) ?? a.length - b.length
    );
  }
  const [one, other] = a instanceof Decimal || b instanceof Decimal ? [a, b].map(exactOf) : [];
  if (one && other) return one.compare(other);
  // Any decimal lies between the infinities.
  const [x, y] = [one ? 0 : (a as number), other ? 0 : (b as number)];
  return Number(x > y) - Number(x < y);
}

function exactOf(value: unknown): Decimal | undefined {
  return decimalOf(Number.isInteger(value) ? BigInt(value as number) : value);
}

/** The end of a list comes after any value, and before a missing one. */
function compareDescending(a: unknown, b: unknown): number {
  if (isMissing(a) || isMissing(b)) return compare(a, b);
  if (!Array.isArray(a) || !Array.isArray(b)) return compare(b, a);
  const shared = Math.min(a.length, b.length);
  const orders = a.slice(0, shared).map((part, index) => compareDescending(part, b[index]));
  return (
    orders.find(Boolean) ?? (a.length - b.length) * (isMissing(a[shared] ?? b[shared]) ? 1 : -1)
  );
}

/** Stable, with missing values last in both directions. */
export function sorted(records: readonly unknown[], orders: readonly SortOrder[]): unknown[] {
  const rows = records.map((record) => ({
    record,
    keys: orders.map(({ by }) => picker(by)(record)),
  }));
  rows.sort((a, b) => {
    for (const [index, { isDescending }] of orders.entries()) {
      const [x, y] = [a.keys[index], b.keys[index]];
      const order = isDescending ? compareDescending(x, y) : compare(x, y);
      if (order !== 0) return order;
    }
    return 0;
  });
  return rows.map(({ record }) => record);
}

/** A text that is the same for equal keys. */
export function identityOf(key: unknown): string {
  if (isMissing(key)) return "missing";
  if (typeof key === "string") return JSON.stringify(key);
  const exact = exactOf(key)?.toString();
  if (exact !== undefined) return exact.includes(".") ? exact.replace(/\.?0*$/, "") : exact;
  if (typeof key !== "object") return `${typeof key} ${String(key)}`;
  if (key instanceof Date) return `date ${key.getTime()} ${nanosOf(key)}`;
  if (Symbol.iterator in key) return `[${[...(key as Iterable<unknown>)].map(identityOf)}]`;
  const fields = Object.entries(key).filter(([, value]) => !isMissing(value));
  return `{${fields.map(([name, value]) => `${identityOf(name)}:${identityOf(value)}`).sort()}}`;
}

export function grouped(
  records: readonly unknown[],
  keyOf: (record: unknown) => unknown,
): Map<string, unknown[]> {
  const groups = new Map<string, unknown[]>();
  for (const record of records) {
    const key = identityOf(keyOf(record));
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(record);
  }
  return groups;
}

function summed(numbers: readonly number[]): ExactSum {
  const sum = new ExactSum();
  for (const number of numbers) sum.add(number);
  return sum;
}

const exactSum = (numbers: readonly number[]): number => summed(numbers).total;

/** `n * Σx² - (Σx)²` is rounded only once. A rounded mean would distort large values. */
function deviationOf(numbers: readonly number[]): number {
  const product = (a: number, b: number) => [a * b, lostInProduct(a * b, a, b)];
  const [n, parts] = [numbers.length, [] as number[]];
  summed(numbers).eachPart((part) => parts.push(part));
  const squares = numbers.flatMap((it) => product(it, it)).flatMap((it) => product(n, it));
  const squared = parts.flatMap((a) => parts.flatMap((b) => product(-a, b)));
  return Math.sqrt(Math.max(0, exactSum([...squares, ...squared])) / n / (n - 1));
}

export function measured(measure: MeasureNode, records: readonly unknown[]): unknown {
  const all = records.map(picker(measure.by ?? (() => true)));
  const present = all.filter((value) => !isMissing(value));
  const numbers = (values = present) => values.map((value) => numberOf(value, measure)!);
  switch (measure.kind) {
    case "count":
      return all.filter(Boolean).length;
    case "countDistinct":
      return new Set(present.map(identityOf)).size;
    case "sum": {
      if (measure.isNullable && present.length === 0) return undefined;
      const exact = present
        .filter(isExact)
        .reduce<Exact | undefined>((a, b) => plus(a, b), undefined);
      const others = numbers(present.filter((value) => !isExact(value)));
      return exact === undefined ? exactSum(others) : totalOf(others, exact, {}, () => {});
    }
    case "average":
      return present.length > 0 ? exactSum(numbers()) / present.length : undefined;
    case "standardDeviation":
      return present.length < 2 ? undefined : deviationOf(numbers());
    case "quantile": {
      // 0 and -0 are one value.
      const values = numbers()
        .map((value) => value + 0)
        .sort(compare);
      const at = measure.share! * (values.length - 1);
      const [low, high] = [values[Math.floor(at)], values[Math.ceil(at)]];
      return low === undefined ? undefined : interpolate(low, high!, at % 1);
    }
    case "min":
      return present.sort(compareSigned)[0];
    case "max":
      return present.sort(compareSigned).at(-1);
    case "first":
      return all[0];
    case "last":
      return all.at(-1);
    case "list":
      return all;
    case "minBy":
    case "maxBy": {
      const [keys, sign] = [records.map(picker(measure.key!)), measure.kind === "minBy" ? 1 : -1];
      const rows = [...keys.keys()].filter((row) => !isMissing(keys[row]));
      return all[rows.sort((a, b) => sign * compare(keys[a], keys[b]))[0] ?? -1];
    }
    case "fold": {
      // Two halves are merged, so that a test also covers `merge`. A frame never calls it.
      const [fold, half] = [measure.fold!, measure.frame === undefined ? all.length >> 1 : 0];
      const stateOf = (values: unknown[]) => values.reduce((a, b) => fold.add(a, b), fold.start());
      const state =
        half === 0
          ? stateOf(all)
          : fold.merge(stateOf(all.slice(0, half)), stateOf(all.slice(half)));
      return fold.finish ? fold.finish(state) : state;
    }
  }
}

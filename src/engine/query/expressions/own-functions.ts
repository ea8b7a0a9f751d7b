/** The functions that expressions call besides the standard ones. `standard.ts` has their types. */

import type { Column } from "../../../api/batch.ts";
import { dayIn, monthIn, weekIn } from "../../../api/calendar.ts";
import { Decimal } from "../../../types/decimal.ts";
import type { Expression } from "./expression.ts";
import { BINARY } from "./operations.ts";
import { formatted, formattedParts } from "./quick/locales.ts";
import { matching } from "./quick/matching.ts";
import { isNoJson } from "./quick/parsers.ts";
import { allMatches } from "./quick/parts.ts";
import { distinctItems } from "./quick/sets.ts";
import { quickSorted, quickSortedBy } from "./quick/sorts.ts";
import { parsedQuery, queryParameter, urlParameter, urlPart } from "./quick/urls.ts";
import { wallTime } from "./quick/wall-clocks.ts";
import { TEMPORAL_FUNCTIONS } from "./temporal-members.ts";

/** What a setter would return, without changing the date. */
function timeAfter(date: Date, setter: "setTime", ...args: [number]): number {
  return new Date(date.getTime())[setter](...args);
}

/** See `compiled/rewrites/table-cells.ts`. */
const remembered = (memo: { of(cell: unknown): unknown }, cell: unknown) => memo.of(cell);

/** The values of a `for` loop's counter. */
function range(first: number, bound: number, test: string, step: number): number[] {
  const all: number[] = [];
  for (let i = first; BINARY[test]!(i, bound); i += step) all.push(i);
  return all;
}

/** The list of a loop that only its exit ends. */
function turns(): Iterable<number> {
  return { [Symbol.iterator]: () => ({ next: () => ({ value: 0 }) }) };
}

/** `++value` or `--value`; with 0, the result of `value++`. */
function stepped(given: number, amount: number): number {
  let value = given;
  return amount > 0 ? ++value : amount < 0 ? --value : value++;
}

function isDate(value: unknown): boolean {
  return value instanceof Date;
}

/** Only a speculative expression has it, so no plan moves it. */
const now = () => Date.now();

const spread = (items: Iterable<unknown>) => [...items];

/** What `[first, ...rest]` gives, and the methods that change a list which nothing else has. */
const rest = (items: Iterable<unknown>, first: number) => [...items].slice(first);
const reversed = (list: readonly unknown[]) => list.slice().reverse();

/** Only a compiled loop can show that nothing else refers to a record. */
function requireColumns(): never {
  throw new TypeError("The record is an object.");
}

/** Stands for a frozen object. A map with it is compiled only if no later function has effects. */
const requireUnchanged = () => true;

/** A record with one more key and value. See `compiled/rewrites/keyed-records.ts`. */
function withEntry(): never {
  throw new TypeError("The record is needed whole.");
}

/** Takes a `Snapshot`. A compiled loop asks it once for each batch. */
function requireCurrent(snapshot: { isCurrent(): boolean }): void {
  if (!snapshot.isCurrent()) throw new TypeError("A captured value has changed.");
}

/** What a rewrite has a loop call. See `compiled/temporal/`. */
export interface Helper {
  readonly f: (...args: never[]) => unknown;
  /** Stands for `f` if its only argument is a text column. */
  readonly ofBytes?: (bytes: Uint8Array, start: number, length: number) => unknown;
  /** Has its results if its only argument is such a column. */
  readonly ofMoments?: "times" | "nanos";
  /** Makes the column of its results from those of its arguments. */
  readonly columnOf?: (...operands: Column[]) => Column;
  /** Set if its only argument is a date, of which only this period counts; 0 for its time. */
  readonly periodMs?: number;
}

/** That of a call of "numberBy", "textBy" or "valueBy", which is its first argument. */
export function helperOf(e: Expression): Helper | undefined {
  const [first] = e.kind === "call" && /^(number|text|value)By$/.test(e.name) ? e.args : [];
  return first?.kind === "constant" ? (first.value as Helper) : undefined;
}

const helped = ({ f }: Helper, ...args: never[]) => f(...args);

/** These, and the exports of Sheaf that functions call for each record. */
export const OWN_FUNCTIONS: ReadonlyMap<string, unknown> = new Map(
  Object.entries({
    timeAfter,
    range,
    turns,
    stepped,
    spread,
    rest,
    sorted: quickSorted,
    sortedBy: quickSortedBy,
    reversed,
    matching,
    remembered,
    allMatches,
    distinctItems,
    requireColumns,
    requireCurrent,
    requireUnchanged,
    withEntry,
    decimalFrom: Decimal.from,
    formatted,
    formattedParts,
    isDate,
    isNoJson,
    now,
    wallTime,
    urlPart,
    urlParameter,
    parsedQuery,
    queryParameter,
    dayIn,
    weekIn,
    monthIn,
    numberBy: helped,
    textBy: helped,
    valueBy: helped,
    ...TEMPORAL_FUNCTIONS,
  }),
);

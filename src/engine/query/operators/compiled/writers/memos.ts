/**
 * An expression of one dictionary column is evaluated once per entry, and one of a date's day, hour
 * or minute once for each. Results are computed when a row first asks for them, so an unused entry
 * cannot fail.
 */

import type { TextColumn } from "../../../../../api/batch.ts";
import { interned } from "../../../../../base/compiled.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { dateAt } from "../../../../../base/fine-date.ts";
import { DAY_MS } from "../../../../../types/times.ts";
import { functionOf } from "../../../expressions/compile.ts";
import {
  type Expression,
  type ExpressionOf,
  INPUT,
  isObject,
} from "../../../expressions/expression.ts";
import { isOpen, type Loop } from "../../../expressions/loops.ts";
import { helperOf } from "../../../expressions/own-functions.ts";
import { periodOfFormat } from "../../../expressions/quick/locales.ts";
import { SELECTS } from "../../../expressions/standard.ts";
import { isPrimitive } from "../../../expressions/value-type.ts";
import {
  childrenOf,
  has,
  isSame,
  nodesOf,
  pathOf,
  readsClock,
  transform,
} from "../../../expressions/walk.ts";
import { type Slot, slotOf } from "../layout.ts";
import type { KeptStrings } from "../runtime/kept-strings.ts";
import { MATCHES } from "../runtime/text-functions.ts";
import { clockOf, isDateOfValue, LOCAL_ZONE, zoneOfGetter } from "../runtime/time-functions.ts";
import type { Bound } from "./cell-writer.ts";

/**
 * The one column or new date that an expression reads, and what of a value decides the result: its
 * entry, or its period of so many milliseconds, or with 0 its exact time.
 */
export interface Dependency {
  readonly path: Expression;
  readonly key: "entry" | number;
  /** Whose clocks show the period, if not those of UTC. */
  readonly zone?: string | undefined;
}

/** So many periods are remembered, each in the place that its number gives: as days, a lifetime. */
export const PERIODS = 32_768;
/** An exact time is one place after its day for each tick, so the hours of a year lie apart. */
export const TICK_MS: number = Math.ceil(DAY_MS / (PERIODS / 2));
const KEPT_CHARS_MAX = 256;
/** Entries share the first results. */
const SHARED_STRINGS_MAX = 1024;

/** For each node that is worth a memo. */
export function dependenciesOf(root: Expression, input: Slot): Map<Expression, Dependency> {
  const found = new Map<Expression, Dependency>();
  const ofChild = (parent: Expression, path: Expression): Dependency | undefined => {
    const slot = slotOf(input, path);
    const needsString = parent.kind === "call" && !Object.hasOwn(MATCHES, parent.name);
    if (slot?.dictionary === "small" || (slot?.dictionary?.endsWith("joined") && needsString))
      return { path, key: "entry" };
    const isDate = slot?.kind === "date" || (isDateOfValue(path) && !has(path, "count"));
    // Only this method shows the nanoseconds, which a memo does not know.
    if (slot?.isLong && parent.kind === "call" && parent.name === "toJSON") return undefined;
    return found.get(path) ?? (isDate ? periodOfCall(parent, path) : undefined);
  };
  for (const e of nodesOf(root)) {
    if (e.kind === "variable") continue;
    const all = (e.kind === "loop" ? inputsOf(e, found) : childrenOf(e))
      .filter((it) => !isFixed(it))
      .map((it) => ofChild(e, it));
    const [first] = all;
    if (!first || e.kind === "count" || !all.every((it) => it && isSame(it.path, first.path)))
      continue;
    // A missing owner of the column fails before the memo is asked.
    if (e.kind === "orTrue" && pathOf(first.path)?.length !== 1) continue;
    // The periods of different zones do not nest.
    if (all.some((it) => it!.zone !== first.zone)) continue;
    const key =
      first.key === "entry"
        ? first.key
        : periodOfText(e, first.path) || Math.min(...all.map((it) => it!.key as number));
    found.set(e, { ...first, key });
  }
  return found;
}

/**
 * No memo holds a list or a match, so these are made for each row, even of a dictionary. It leaves
 * out those of which only a remembered value is taken, or the truth.
 */
export function objectsOfRows(
  { e: root, inference }: Bound,
  dependencies: ReadonlyMap<Expression, Dependency>,
): Set<Expression> {
  const isObject = (e: Expression) => !isPrimitive(inference.types.get(e)!);
  const reached = new Set([root]);
  for (const e of reached) {
    if (dependencies.has(e) && !isObject(e)) continue;
    const children = childrenOf(e);
    const isChoice = e.kind === "operator" && e.name === "?:";
    const tested = e.kind === "sequence" ? children.length - 1 : Number(isChoice);
    for (const [at, it] of children.entries())
      if (at >= tested || dependencies.get(it)?.key !== "entry") reached.add(it);
  }
  return new Set([...reached].filter((e) => dependencies.has(e) && isObject(e)));
}

/** Whether it is a constant, or a literal of such, as in `text?.split(",") ?? []`. */
function isFixed(e: Expression): boolean {
  return e.kind === "constant" || (/^(array|object)$/.test(e.kind) && childrenOf(e).every(isFixed));
}

/**
 * Whether it is such as `NAMES[code] ?? "other"`: all its values are constants, or parts of such.
 */
export function isLookup(e: Expression): boolean {
  if (e.kind === "field") return isLookup(e.of);
  if (e.kind !== "operator" && e.kind !== "call") return e.kind === "constant";
  if (/^(\[]|get)$/.test(e.name))
    return e.args[0]!.kind === "constant" && isObject(e.args[0]!.value);
  return SELECTS.test(e.name) && e.args.slice(e.name === "?:" ? 1 : 0).every(isLookup);
}

/** What a loop reads besides its own variables; the loop itself if no column decides it. */
function inputsOf(e: Loop, found: ReadonlyMap<Expression, Dependency>): readonly Expression[] {
  if (isOpen(e) || has(e, "count", "scope") || readsClock(e)) return [e];
  const inputs = new Set<Expression>([e]);
  const isInput = (it: Expression) => pathOf(it) !== undefined || (found.has(it) && !isOpen(it));
  for (const it of inputs) if (!isInput(it)) for (const child of childrenOf(it)) inputs.add(child);
  return [...inputs].filter(isInput);
}

function periodOfCall(e: Expression, path: Expression): Dependency | undefined {
  if (e.kind !== "call") return undefined;
  const [{ name }, [first]] = [e, e.args];
  const key = helperOf(e)?.periodMs;
  if (key !== undefined) return { path, key };
  if (
    /^(day|week|month)In$/.test(name) &&
    first?.kind === "constant" &&
    typeof first.value === "string"
  )
    return { path, key: DAY_MS, zone: first.value };
  const formatter =
    name.startsWith("formatted") && first?.kind === "constant" ? first.value : undefined;
  if (formatter instanceof Intl.DateTimeFormat) {
    const options = formatter.resolvedOptions() as Intl.DateTimeFormatOptions;
    const key = periodOfFormat("toLocaleString", options);
    // The zone of the process may have no name, as with `TZ=JST-9`.
    return { path, key, zone: key > 0 ? (options.timeZone ?? LOCAL_ZONE) : undefined };
  }
  if (first !== path || !/^(get|to)[A-Z]/.test(name) || name.startsWith("getTime") || clockOf(name))
    return undefined;
  if (name.startsWith("toLocale") && e.args.slice(1).every((it) => it.kind === "constant")) {
    const options = (e.args[2] as ExpressionOf<"constant"> | undefined)?.value;
    const { timeZone = zoneOfGetter(name) } = Object(options) as { timeZone?: unknown };
    const key = typeof timeZone === "string" ? periodOfFormat(name, Object(options)) : 0;
    if (key > 0) return { path, key, zone: timeZone as string };
  }
  const isOfDay = /^(get(UTC)?(FullYear|Month|Date|Day)|toDateString)$/.test(name);
  return isOfDay ? { path, key: DAY_MS, zone: zoneOfGetter(name) } : { path, key: 0 };
}

/** The period that so many characters of `date.toISOString()` tell apart. */
const TEXT_PERIODS = [
  [11, DAY_MS],
  [14, 3_600_000],
  [17, 60_000],
] as const;

/** That of a part of this text; 0 if `e` is no such part. */
function periodOfText(e: Expression, date: Expression): number {
  const cut = e.kind === "field" && e.name === "0" ? e.of : e;
  const [text, ...rest] = cut.kind === "call" ? cut.args : [];
  if (
    cut.kind !== "call" ||
    text?.kind !== "call" ||
    text.name !== "toISOString" ||
    text.args[0] !== date
  )
    return 0;
  const values = rest.map((it) => (it.kind === "constant" ? it.value : undefined));
  if (cut !== e)
    return cut.name === "split" && values.length === 1 && values[0] === "T" ? DAY_MS : 0;
  if (!/^(slice|substring)$/.test(cut.name) || values.length !== 2) return 0;
  const isWithin = (chars: number) =>
    values.every((it) => typeof it === "number" && it >= 0 && it <= chars);
  return TEXT_PERIODS.find(([chars]) => isWithin(chars))?.[1] ?? 0;
}

/** `e` as a function of the value at its only path. */
function ofValue(e: Expression, { path }: Dependency): (value: unknown) => unknown {
  return functionOf(transform(e, (it, original) => (isSame(original, path) ? INPUT : it)));
}

function isSmall(result: unknown): boolean {
  return typeof result !== "string" || result.length <= KEPT_CHARS_MAX;
}

/** Only the strings for the latest dictionary count, since the others are mostly garbage. */
export class EntryMemo {
  readonly compute: (text: unknown) => unknown;
  readonly #isBoolean: boolean;
  readonly #kept: KeptStrings;
  readonly #strings = new Map<string, string>();
  readonly #tables = new WeakMap<Int32Array, Uint8Array | unknown[]>();

  constructor(e: Expression, dependency: Dependency, isBoolean: boolean, kept: KeptStrings) {
    this.compute = ofValue(e, dependency);
    this.#isBoolean = isBoolean;
    this.#kept = kept;
  }

  /** By code: 1 for false and 2 for true, or the result. It is 0 or this memo until it is known. */
  tableOf({ places }: TextColumn): Uint8Array | unknown[] {
    if (!this.#tables.has(places)) {
      const entries = places.length / 2;
      const table = this.#isBoolean ? new Uint8Array(entries) : new Array(entries).fill(this);
      this.#tables.set(places, table);
      this.#kept.release();
    }
    return this.#tables.get(places)!;
  }

  fill(table: unknown[], column: TextColumn, row: number): unknown {
    noteFastPath("entry results", 1);
    const [text, code] = [column.at(row), column.codes![row]!];
    const value = this.compute(text);
    let result = this.#isBoolean ? Number(value) + 1 : value;
    if (!isSmall(result)) return result;
    if (typeof result === "string") {
      const strings = this.#strings;
      if (strings.size < SHARED_STRINGS_MAX && !strings.has(result))
        strings.set(interned(result), interned(result));
      // A slice keeps its source in memory, and beyond ASCII a character may take two bytes.
      const chars = Math.max(result.length, text?.length ?? 0);
      const isAscii = text?.length === column.places[2 * code + 1];
      if (!strings.has(result) && !this.#kept.take(isAscii ? chars : 2 * chars)) return result;
      result = strings.get(result) ?? result;
    }
    table[code] = result;
    return result;
  }
}

export class PeriodMemo {
  readonly keys: Float64Array = new Float64Array(PERIODS).fill(Number.NaN);
  /** Booleans are 0 and 1, which a loop can use without a branch. */
  readonly results: Uint8Array | unknown[];
  readonly #compute: (date: unknown) => unknown;
  /** What NaN stands for. */
  readonly #none: Date | undefined;
  /** After many, results are rarely used again, and not worth interning. */
  #fills = 0;

  constructor(e: Expression, dependency: Dependency, isBoolean: boolean) {
    this.results = isBoolean ? new Uint8Array(PERIODS) : new Array(PERIODS).fill(undefined);
    this.#compute = ofValue(e, dependency);
    this.#none = isDateOfValue(dependency.path) ? new Date(Number.NaN) : undefined;
  }

  fill(place: number, key: number, time: number): unknown {
    const result = this.#compute(Number.isNaN(time) ? this.#none : dateAt(time));
    if (!isSmall(result)) return result;
    this.keys[place] = key;
    this.results[place] =
      typeof result === "string" && this.#fills++ < PERIODS ? interned(result) : result;
    return this.results[place];
  }
}

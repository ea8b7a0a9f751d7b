/**
 * An expression of one dictionary column is evaluated once per entry, and one of a date's day once
 * per day. Results are computed when a row first asks for them, so an unused entry cannot fail.
 */

import type { TextColumn } from "../../../../api/batch.ts";
import { dateAt } from "../../../../base/fine-date.ts";
import { functionOf } from "../../expressions/compile.ts";
import { type Expression, INPUT } from "../../expressions/expression.ts";
import { childrenOf, isSame, nodesOf, transform } from "../../expressions/walk.ts";
import { type Slot, slotOf } from "./layout.ts";

/** The one column that an expression reads, and how much of a value decides the result. */
export interface Dependency {
  readonly path: Expression;
  readonly key: "entry" | "day" | "time";
}

export const DAY_MS = 86_400_000;
/** So many days are remembered, each in the place that its number gives. */
export const DAYS = 4096;
/** The methods of a date that are plain arithmetic: the unit in milliseconds, and its range. */
export const CLOCK: Readonly<Record<string, readonly [number, number]>> = {
  getUTCHours: [3_600_000, 24],
  getUTCMinutes: [60_000, 60],
  getUTCSeconds: [1000, 60],
};
const KEPT_CHARS_MAX = 256;

/** For each node that is worth a memo. */
export function dependenciesOf(root: Expression, input: Slot): Map<Expression, Dependency> {
  const found = new Map<Expression, Dependency>();
  const ofChild = (parent: Expression, path: Expression): Dependency | undefined => {
    const slot = slotOf(input, path);
    if (slot?.dictionary === "small") return { path, key: "entry" };
    if (slot?.kind !== "date") return found.get(path);
    const name = parent.kind === "call" && parent.args[0] === path ? parent.name : "";
    if (!/^(get|to)[A-Z]/.test(name) || name === "getTime" || name in CLOCK) return undefined;
    return { path, key: /^getUTC(FullYear|Month|Date|Day)$/.test(name) ? "day" : "time" };
  };
  for (const e of nodesOf(root)) {
    const all = childrenOf(e)
      .filter(({ kind }) => kind !== "constant")
      .map((it) => ofChild(e, it));
    const [first] = all;
    if (!first || e.kind === "count" || !all.every((it) => it && isSame(it.path, first.path)))
      continue;
    // A missing owner of the column fails before the memo is asked.
    if (e.kind === "orTrue" && first.path.kind === "field" && first.path.of.kind !== "input")
      continue;
    const key =
      isDayText(e, first.path) && first.key === "time"
        ? "day"
        : all.some((it) => it!.key === "time")
          ? "time"
          : first.key;
    found.set(e, { path: first.path, key });
  }
  return found;
}

/** Whether it is a part of `date.toISOString()` that ends before the "T". */
function isDayText(e: Expression, date: Expression): boolean {
  const cut = e.kind === "field" && e.name === "0" ? e.of : e;
  const [text, ...rest] = cut.kind === "call" ? cut.args : [];
  if (
    cut.kind !== "call" ||
    text?.kind !== "call" ||
    text.name !== "toISOString" ||
    text.args[0] !== date
  )
    return false;
  const values = rest.map((it) => (it.kind === "constant" ? it.value : undefined));
  if (cut !== e) return cut.name === "split" && values.length === 1 && values[0] === "T";
  return (
    /^(slice|substring)$/.test(cut.name) &&
    values.length === 2 &&
    values.every((it) => typeof it === "number" && it >= 0 && it <= 10)
  );
}

/** `e` as a function of the value at its only path. */
function ofValue(e: Expression, { path }: Dependency): (value: unknown) => unknown {
  return functionOf(transform(e, (it, original) => (isSame(original, path) ? INPUT : it)));
}

function isSmall(result: unknown): boolean {
  return typeof result !== "string" || result.length <= KEPT_CHARS_MAX;
}

export class EntryMemo {
  readonly compute: (text: unknown) => unknown;
  readonly #isBoolean: boolean;
  readonly #tables = new WeakMap<Int32Array, Uint8Array | unknown[]>();

  constructor(e: Expression, dependency: Dependency, isBoolean: boolean) {
    this.compute = ofValue(e, dependency);
    this.#isBoolean = isBoolean;
  }

  /** By code: 1 for false and 2 for true, or the result. It is 0 or this memo until it is known. */
  tableOf({ places }: TextColumn): Uint8Array | unknown[] {
    const entries = places.length / 2;
    if (!this.#tables.has(places))
      this.#tables.set(
        places,
        this.#isBoolean ? new Uint8Array(entries) : new Array(entries).fill(this),
      );
    return this.#tables.get(places)!;
  }

  fill(table: unknown[], column: TextColumn, row: number): unknown {
    const value = this.compute(column.at(row));
    const result = this.#isBoolean ? Number(value) + 1 : value;
    if (isSmall(result)) table[column.codes![row]!] = result;
    return result;
  }
}

export class DayMemo {
  readonly keys: Float64Array = new Float64Array(DAYS).fill(Number.NaN);
  readonly results: unknown[] = new Array(DAYS).fill(undefined);
  readonly #compute: (date: unknown) => unknown;

  constructor(e: Expression, dependency: Dependency) {
    this.#compute = ofValue(e, dependency);
  }

  fill(place: number, key: number, time: number): unknown {
    const result = this.#compute(Number.isNaN(time) ? undefined : dateAt(time));
    if (!isSmall(result)) return result;
    this.keys[place] = key;
    this.results[place] = result;
    return result;
  }
}

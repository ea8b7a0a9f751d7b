/**
 * If the names of all properties of some lines are known, the lines can be a batch of just their
 * columns, although no job has named these. That pays if many records are needed whole.
 */

import type { LookedAt } from "../../api/batch.ts";
import { areDense } from "../rows/record-shapes.ts";
import { encodedNames, NAMES_MAX } from "./json-cells.ts";
import { JsonColumns } from "./json-columns.ts";

const DEPTH_MAX = 3;
/** To make a record costs about as much as the columns of so many lines. */
const LINES_PER_RECORD = 10;
const TRIES_MAX = 3;

/** Collects the names in objects, and in those that they hold. */
export class SeenNames {
  /** Undefined once the kernel cannot look for them, or they seem to be data. */
  #inner: Map<string, SeenNames> | undefined = new Map();
  #largest = 0;
  #all: LookedAt | undefined;

  /** Returns whether `all` has changed. */
  note(value: unknown, depth: number = DEPTH_MAX): boolean {
    const inner = this.#inner;
    if (!inner || depth === 0 || typeof value !== "object" || !value || Array.isArray(value))
      return false;
    const known = inner.size;
    let [count, hasChanged] = [0, false];
    for (const name in value) {
      if (count++ === NAMES_MAX) break;
      if (!inner.has(name)) inner.set(name, new SeenNames());
      if (inner.get(name)!.note(Reflect.get(value, name), depth - 1)) hasChanged = true;
    }
    this.#largest = Math.max(this.#largest, count);
    if (inner.size === known && !hasChanged) return false;
    const names = [...inner.keys()];
    const mayBeColumns = !names.some((it) => it in {}) && encodedNames(names, () => false);
    if (!mayBeColumns || !areDense(names.length, this.#largest)) this.#inner = undefined;
    this.#all = undefined;
    return true;
  }

  /** In the order in which they came. It is the same map until one is added. */
  get all(): LookedAt | undefined {
    if (this.#inner?.size)
      this.#all ??= new Map(Array.from(this.#inner, ([name, it]) => [name, it.all ?? "whole"]));
    return this.#all;
  }
}

const finders = new WeakMap<LookedAt, NameFinder>();

/** Chooses the names for each piece of a table, from what has become of the one before. */
export class NameFinder {
  names: LookedAt | undefined;
  readonly #lookedAt: LookedAt;
  readonly #seen = new SeenNames();
  #hasNews = false;
  #records = 0;
  #wasMissed = false;
  /** How many pieces were made whole although they had no new name. */
  #misses = 0;

  /** That of the thread's earlier files, since a small one ends before its names are known. */
  static of(lookedAt: LookedAt): NameFinder {
    const last = finders.get(lookedAt);
    if (!last || last.#misses >= TRIES_MAX) finders.set(lookedAt, new NameFinder(lookedAt));
    return finders.get(lookedAt)!;
  }

  private constructor(lookedAt: LookedAt) {
    this.#lookedAt = lookedAt;
  }

  /** For each record that has been made whole. */
  noteRecord(record: unknown): void {
    this.#records++;
    if (this.#misses < TRIES_MAX && this.#seen.note(record)) this.#hasNews = true;
  }

  /** After a piece of so many lines. It may change `names`. */
  revise(lines: number): void {
    const [before, records] = [this.names, this.#records];
    const isMissed = before ? 2 * records > lines : LINES_PER_RECORD * records > lines;
    this.#records = 0;
    if (lines === 0) return;
    // The first piece may be made whole only to check its names.
    const wasMissed = this.#wasMissed || before !== undefined;
    this.#wasMissed = isMissed;
    if (!isMissed || !wasMissed) return;
    const seen = this.#seen.all;
    if (this.#hasNews) this.names = seen && together(seen, this.#lookedAt);
    else if (++this.#misses === TRIES_MAX) this.names = undefined;
    this.#hasNews = false;
  }
}

/** Columns that take any value. Without names, the kernel only validates lines. */
export function anyColumns(names: LookedAt | undefined): JsonColumns {
  if (!names?.size) return new JsonColumns({ any: "json?" }, []);
  const any = [...names.keys()].map((column) => [column, { column, type: "json?" }]);
  return new JsonColumns(Object.fromEntries(any));
}

/** Further names come last. Undefined if there are too many. */
function together(one: LookedAt, other: LookedAt): LookedAt | undefined {
  const all = new Map(one);
  for (const [name, inner] of other) {
    const own = one.get(name);
    const areMaps = typeof own === "object" && typeof inner === "object";
    const both = areMaps ? together(own, inner) : inner === "whole" ? own : inner;
    all.set(name, both ?? inner);
  }
  return all.size <= NAMES_MAX ? all : undefined;
}

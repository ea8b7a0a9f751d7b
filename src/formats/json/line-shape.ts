/**
 * Lines that all have the same properties in the same order, their *shape*, can be a batch of just
 * their columns, although no job has named these. That pays if many records are needed whole.
 */

import type { LookedAt } from "../../api/batch.ts";
import { encodedNames, NAMES_MAX } from "./json-cells.ts";
import { JsonColumns } from "./json-columns.ts";

const DEPTH_MAX = 3;
/** To make a record costs about as much as the columns of so many lines. */
const LINES_PER_RECORD = 10;
const TRIES_MAX = 3;

/** Chooses the shape for each piece of a split, from what has become of the one before. */
export class ShapeFinder {
  shape: LookedAt | undefined;
  readonly #lookedAt: LookedAt;
  #seen: LookedAt | undefined;
  #records = 0;
  #tries = 0;

  constructor(lookedAt: LookedAt) {
    this.#lookedAt = lookedAt;
  }

  /** For each record that has been made whole. */
  noteRecord(record: unknown): void {
    if (this.#records++ === 0 && this.#tries < TRIES_MAX) this.#seen = shapeOf(record);
  }

  /** After a piece of so many lines. Returns whether the shape has changed. */
  revise(lines: number): boolean {
    const [before, records] = [this.shape, this.#records];
    const isMissed = before ? 2 * records > lines : LINES_PER_RECORD * records > lines;
    if (isMissed && lines > 0) {
      const shape = this.#tries++ < TRIES_MAX ? this.#seen : undefined;
      const hasAll = shape && [...this.#lookedAt.keys()].every((it) => shape.has(it));
      this.shape = hasAll ? together(shape, this.#lookedAt) : undefined;
    }
    this.#records = 0;
    return this.shape !== before;
  }
}

/** Undefined unless it is an object whose names the kernel can look for. */
export function shapeOf(value: unknown, depth: number = DEPTH_MAX): LookedAt | undefined {
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  const names = isObject && depth > 0 ? Object.keys(value) : [];
  const mayBeColumns = !names.some((it) => it in {}) && encodedNames(names, () => false);
  if (names.length === 0 || !mayBeColumns) return undefined;
  const inner = (name: string) => shapeOf(Reflect.get(value as object, name), depth - 1);
  return new Map(names.map((name) => [name, inner(name) ?? "whole"]));
}

/** Columns that take any value. Without names, the kernel only validates lines. */
export function anyColumns(names: LookedAt | undefined): JsonColumns {
  if (!names?.size) return new JsonColumns({ any: "json?" }, []);
  const any = [...names.keys()].map((column) => [column, { column, type: "json?" }]);
  return new JsonColumns(Object.fromEntries(any));
}

/** `one` itself, unless `other` has more. Further names come last. */
export function together(
  one: LookedAt | undefined,
  other: LookedAt | undefined,
): LookedAt | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  let all = one;
  for (const [name, inner] of other) {
    const own = one.get(name);
    const areMaps = typeof own === "object" && typeof inner === "object";
    const both = areMaps ? together(own, inner)! : inner === "whole" ? (own ?? inner) : inner;
    if (both !== own && all.size < NAMES_MAX) all = new Map(all).set(name, both);
  }
  return all;
}

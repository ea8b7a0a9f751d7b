/** The state of the aggregates that keep one of their values. */

import type { MeasureNode, Site } from "../../../api/dataset/nodes.ts";
import { grown } from "../../../base/bytes/key-table.ts";
import type { Accumulator, AggregateContext, StateReader, StateWriter } from "./aggregate.ts";
import { BestValues } from "./values/best-values.ts";

/** Stands for no value, where `undefined` can be one. */
export const NONE: unique symbol = Symbol("none");

/** Whether a later value replaces the one so far, which may be `NONE`. */
export type Replaces = (old: unknown, value: unknown) => boolean;

export class Chosen implements Accumulator {
  readonly best: BestValues;
  #values: unknown[] = [];
  #valuesBytes = 0;
  #sizes = new Int32Array(16);
  readonly #site: Site;
  readonly #copier: AggregateContext["copier"];
  readonly #replaces: Replaces;

  /** `sign` is -1 if it keeps the least or the first value, and 1 for the greatest or the last. */
  constructor(
    { site, end }: MeasureNode,
    { copier }: AggregateContext,
    sign: number,
    replaces: Replaces,
  ) {
    this.best = new BestValues(sign, end === "last");
    this.#site = site;
    this.#copier = copier;
    this.#replaces = replaces;
  }

  get extraBytes(): number {
    return this.#valuesBytes + this.best.sizeBytes;
  }

  check(value: unknown): void {
    this.#replaces(NONE, value);
    this.#copier.check(value, this.#site);
  }

  start(group: number): void {
    if (group === 0) this.#valuesBytes = 0;
    if (group === 0 && this.best.sizeBytes > 0) this.best.clear();
    if (group === 0 && this.#values.length > 1) this.#values = [];
    if (group === this.#sizes.length) this.#sizes = grown(this.#sizes, group + 1);
    this.#sizes[group] = 0;
    this.#values[group] = NONE;
  }

  add(group: number, value: unknown): void {
    if (!this.#replaces(this.#values[group], value)) return;
    if (value === this.#values[group] && typeof value === "string") return;
    // A copy, because a string may be a slice that keeps a whole block of the input in memory.
    const isSmall = typeof value === "number" || typeof value === "boolean";
    this.#values[group] = isSmall ? value : this.#copier.copy(value, this.#site);
    if (isSmall) return;
    const { sizeBytes } = this.#copier;
    this.#valuesBytes += 2 * (sizeBytes - this.#sizes[group]!);
    this.#sizes[group] = sizeBytes;
  }

  write(group: number, to: StateWriter): void {
    if (this.best.write(group, to.bytes)) return;
    const value = this.#values[group];
    to.bytes.writeByte(value === NONE ? 0 : 1);
    if (value !== NONE) to.value(value, this.#site);
  }

  merge(from: StateReader): void {
    if (from.bytes.bytes[from.bytes.position++] === 0) return;
    const value = from.value();
    if (this.#replaces(this.#values[0], value)) this.#values[0] = value;
  }

  finishAll(): boolean {
    return true;
  }

  finish(): unknown {
    return this.#values[0] === NONE ? undefined : this.#values[0];
  }
}

/** The state of the aggregates that keep one of their values. */

import type { TextColumn } from "../../../api/batch.ts";
import type { MeasureNode, Site } from "../../../api/dataset/nodes.ts";
import { grown } from "../../../base/bytes/key-table.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import type {
  Accumulator,
  AggregateContext,
  EncodedValues,
  StateReader,
  StateWriter,
} from "./aggregate.ts";
import { BestTexts } from "./values/best-texts.ts";
/** Stands for no value, where `undefined` can be one. */
export const NONE: unique symbol = Symbol("none");

/** Whether a later value replaces the one so far, which may be `NONE`. */
type Replaces = (old: unknown, value: unknown) => boolean;

export class Chosen implements Accumulator {
  extraBytes = 0;
  protected values: unknown[] = [];
  #sizes = new Int32Array(16);
  readonly #site: Site;
  readonly #copier: AggregateContext["copier"];
  readonly #replaces: Replaces;

  constructor({ site }: MeasureNode, { copier }: AggregateContext, replaces: Replaces) {
    this.#site = site;
    this.#copier = copier;
    this.#replaces = replaces;
  }

  check(value: unknown): void {
    this.#replaces(NONE, value);
    this.#copier.check(value, this.#site);
  }

  start(group: number): void {
    if (group === 0) this.extraBytes = 0;
    if (group === 0 && this.values.length > 1) this.values = [];
    if (group === this.#sizes.length) this.#sizes = grown(this.#sizes, group + 1);
    this.#sizes[group] = 0;
    this.values[group] = NONE;
  }

  add(group: number, value: unknown): void {
    if (!this.#replaces(this.values[group], value)) return;
    if (value === this.values[group] && typeof value === "string") return;
    // A copy, because a string may be a slice that keeps a whole block of the input in memory.
    const isSmall = typeof value === "number" || typeof value === "boolean";
    this.values[group] = isSmall ? value : this.#copier.copy(value, this.#site);
    if (isSmall) return;
    const { sizeBytes } = this.#copier;
    this.extraBytes += 2 * (sizeBytes - this.#sizes[group]!);
    this.#sizes[group] = sizeBytes;
  }

  write(group: number, to: StateWriter): void {
    const value = this.values[group];
    to.bytes.writeByte(value === NONE ? 0 : 1);
    if (value !== NONE) to.value(value, this.#site);
  }

  merge(from: StateReader): void {
    if (from.bytes.bytes[from.bytes.position++] === 0) return;
    const value = from.value();
    if (this.#replaces(this.values[0], value)) this.values[0] = value;
  }

  finishAll(): boolean {
    return true;
  }

  finish(): unknown {
    return this.values[0] === NONE ? undefined : this.values[0];
  }
}

/** Keeps the value with the least (-1) or the greatest (1) key. */
export class ChosenByKey extends Chosen {
  protected readonly sign: number;
  readonly #texts: BestTexts;

  constructor(measure: MeasureNode, context: AggregateContext, sign: number, replaces: Replaces) {
    super(measure, context, replaces);
    this.sign = sign;
    this.#texts = new BestTexts(sign);
  }

  override start(group: number): void {
    super.start(group);
    if (group === 0 && this.#texts.sizeBytes > 0) this.#texts.clear();
  }

  addByTexts(groups: Int32Array, values: EncodedValues, texts: TextColumn, rows: Int32Array): void {
    this.#texts.addAll(groups, this.values.length, values, texts, rows);
    this.extraBytes = this.#texts.sizeBytes;
    noteFastPath("best texts", rows.length);
  }

  override write(group: number, to: StateWriter): void {
    if (!this.#texts.write(group, to.bytes)) super.write(group, to);
  }
}

/** The state of `sum`, `average` and `standardDeviation`: a count, and an exact sum. */

import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import {
  type Accumulator,
  numberOf,
  type StateReader,
  type StateWriter,
  type SumTyping,
} from "../aggregate.ts";
import { Sums } from "./sums.ts";
/** The size of a sum that two doubles cannot hold. */
export const REST_BYTES = 200;

export abstract class Moments implements Accumulator {
  protected readonly measure: MeasureNode & SumTyping;
  protected counts: Float64Array = new Float64Array(16);
  protected readonly sums: Sums = new Sums();

  constructor(measure: MeasureNode & SumTyping) {
    this.measure = measure;
  }

  get extraBytes(): number {
    return REST_BYTES * this.sums.rests.size;
  }

  check(value: unknown): void {
    numberOf(value, this.measure);
  }

  start(group: number): void {
    if (group === this.counts.length) this.counts = grown(this.counts, group + 1);
    this.counts[group] = 0;
    this.sums.start(2 * group);
  }

  add(group: number, value: unknown): void {
    const number = numberOf(value, this.measure);
    if (number === undefined) return;
    this.counts[group]!++;
    this.sums.add(2 * group, number);
  }

  remove(value: unknown): boolean {
    const number = numberOf(value, this.measure);
    if (number === undefined) return true;
    this.counts[0]!--;
    this.sums.add(0, -number);
    return Number.isFinite(number * number);
  }

  write(group: number, to: StateWriter): void {
    to.number(this.counts[group]!);
    this.sums.write(2 * group, to);
  }

  merge(from: StateReader): void {
    this.counts[0]! += from.number();
    this.sums.merge(from);
  }

  abstract finish(): unknown;
}

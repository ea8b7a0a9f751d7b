/** `count`: of all rows, or of those that meet a condition. */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { errorAt } from "../../../api/defined-in.ts";
import { grown } from "../../../base/bytes/key-table.ts";
import { SheafError } from "../../../base/error.ts";
import { INT64 } from "../../../types/data-type.ts";
import type { Accumulator, AggregateFunction, StateReader, StateWriter } from "./aggregate.ts";
export const count: AggregateFunction = {
  takes: "conditions",
  kernel: "count",
  resultType: () => INT64,
  accumulator: (measure) => new Count(measure),
};

class Count implements Accumulator {
  readonly extraBytes = 0;
  readonly #measure: MeasureNode;
  #counts = new Float64Array(16);

  constructor(measure: MeasureNode) {
    this.#measure = measure;
  }

  check(value: unknown): void {
    if (!(value instanceof Promise)) return;
    value.catch(() => undefined);
    const message =
      "The function of of.count() returned a promise. Wait for it in a mapAsync() before.";
    throw errorAt(this.#measure.site, new SheafError("VALUE_INVALID", message));
  }

  start(group: number): void {
    if (group === this.#counts.length) this.#counts = grown(this.#counts, group + 1);
    this.#counts[group] = 0;
  }

  add(group: number, value: unknown): void {
    this.check(value);
    if (value || this.#measure.by === undefined) this.#counts[group]!++;
  }

  remove(value: unknown): boolean {
    if (value || this.#measure.by === undefined) this.#counts[0]!--;
    return true;
  }

  write(group: number, to: StateWriter): void {
    to.number(this.#counts[group]!);
  }

  merge(from: StateReader): void {
    this.#counts[0]! += from.number();
  }

  finishAll(): boolean {
    return true;
  }

  finish(): number {
    return this.#counts[0]!;
  }
}

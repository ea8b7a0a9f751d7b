/** `list`. The state of a group is `[how many values][these, as records]`. */

import type { Site } from "../../../api/dataset/nodes.ts";
import { errorAt } from "../../../api/defined-in.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { SheafError } from "../../../base/error.ts";
import { LIST_BYTES_MAX } from "../../../base/limits.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import type {
  Accumulator,
  AggregateContext,
  AggregateFunction,
  StateReader,
  StateWriter,
} from "./aggregate.ts";
import { GroupedValues } from "./values/grouped-values.ts";

export const list: AggregateFunction = {
  takes: "values",
  isOrderSensitive: true,
  holdsValues: true,
  resultType: (item) => ({ kind: "list", item }),
  accumulator: ({ site }, context) => new List(site, context),
};

export class List implements Accumulator {
  hasMore = false;
  readonly #site: Site;
  readonly #context: AggregateContext;
  /** In a map task: the values, and where each begins and ends. */
  readonly #encoded = new ByteWriter();
  readonly #places = new GroupedValues();
  #merged: unknown[] = [];
  #mergedBytes = 0;

  constructor(site: Site, context: AggregateContext) {
    this.#site = site;
    this.#context = context;
  }

  get extraBytes(): number {
    return this.#encoded.position + this.#places.sizeBytes;
  }

  check(value: unknown): void {
    const start = this.#encoded.position;
    this.#context.writeValue(this.#encoded, value);
    this.#encoded.position = start;
  }

  start(group: number): void {
    if (group > 0) return;
    this.#places.clear();
    this.#merged = [];
    this.#encoded.position = this.#mergedBytes = 0;
  }

  add(group: number, value: unknown): void {
    const start = this.#encoded.position;
    this.#context.writeValue(this.#encoded, value);
    this.#places.add(group, start, this.#encoded.position);
  }

  write(group: number, to: StateWriter): void {
    this.#places.open(group);
    this.#writePiece(to, 0);
  }

  writeMore(to: StateWriter): void {
    this.#writePiece(to, 1);
  }

  /** A value that exceeds a piece gets a record of its own. */
  #writePiece(to: StateWriter, valuesMin: number): void {
    const places = this.#places;
    const { words, at } = places;
    let end = at;
    for (let left = this.#context.pieceBytes; end < places.end; end++) {
      left -= words[2 * end + 1]! - words[2 * end]!;
      if (left < 0 && end - at >= valuesMin) break;
    }
    to.number(end - at);
    for (let i = at; i < end; i++)
      to.bytes.writeBytes(this.#encoded.bytes, words[2 * i]!, words[2 * i + 1]!);
    places.at = end;
    this.hasMore = end < places.end;
  }

  merge(from: StateReader): void {
    for (let left = from.number(); left > 0; left--) {
      const start = from.bytes.position;
      this.#merged.push(from.value());
      // An array holds eight bytes for each value.
      this.#mergedBytes += Math.max(8, from.bytes.position - start);
    }
    if (this.#mergedBytes <= LIST_BYTES_MAX) return;
    const message =
      `of.list() cannot hold the values of one group: they take more than ${sizeInWords(LIST_BYTES_MAX)}. ` +
      "Use groupBy().flatMap((key, records) => ...), which reads a group of any size.";
    throw errorAt(this.#site, new SheafError("RECORD_TOO_LARGE", message));
  }

  finish(): unknown[] {
    return this.#merged;
  }
}

/**
 * Combines numeric values in an array, for keys that an input reader has interned and given an
 * index (`api/words/known-field.ts`). So such a key is encoded and looked up only once, in
 * `flush`. This changes the order in which values are combined, so it is used only for the sum,
 * minimum and maximum of integers.
 */

import type { KnownField } from "../../../api/words/known-field.ts";

/** `add` refuses texts with a higher index, and longer texts. */
const TEXTS_MAX = 64 * 1024;
const TEXT_CHARS_MAX = 1024;

/** Receives a key's result: `amount` is the combination of `count` values. */
export interface FieldSink {
  collectTextAlone(key: string, amount: number, count: number): void;
}

export class FieldNumbers {
  readonly #fold: "sum" | "min" | "max";
  readonly #sink: FieldSink;
  #texts: readonly unknown[] = [];
  /** Two numbers for each text: the count of its values, and their combined result. */
  #results = new Float64Array(0);

  constructor(fold: "sum" | "min" | "max", sink: FieldSink) {
    this.#fold = fold;
    this.#sink = sink;
  }

  /** Combines an amount with the earlier amounts of this text; false if the text is refused. */
  add({ texts, number }: KnownField, amount: number): boolean {
    if (texts !== this.#texts) this.#switchTexts(texts);
    if (number >= TEXTS_MAX) return false;
    const results = this.#results;
    const count = results[2 * number]!;
    if (count === 0 && (texts[number] as string).length > TEXT_CHARS_MAX) return false;
    const before = results[2 * number + 1]!;
    results[2 * number] = count + 1;
    if (this.#fold === "sum") results[2 * number + 1] = before + amount;
    else if (count === 0 || (this.#fold === "min" ? amount < before : amount > before)) {
      results[2 * number + 1] = amount;
    }
    return true;
  }

  /** Passes all results to the sink, and clears them. */
  flush(): void {
    const results = this.#results;
    const end = Math.min(this.#texts.length, TEXTS_MAX);
    for (let number = 0; number < end; number++) {
      // `trunc` makes V8 treat the count as an integer. Otherwise the sink's counters would become
      // doubles.
      const count = Math.trunc(results[2 * number]!);
      if (count === 0) continue;
      this.#sink.collectTextAlone(this.#texts[number] as string, results[2 * number + 1]!, count);
    }
    results.fill(0, 0, 2 * end);
  }

  #switchTexts(texts: readonly unknown[]): void {
    this.flush();
    this.#texts = texts;
    const length = 2 * Math.min(texts.length, TEXTS_MAX);
    if (this.#results.length < length) this.#results = new Float64Array(length);
  }
}

/**
 * Collects computed texts as a dictionary column, for as long as few of them differ. Groups and
 * later expressions then work on codes.
 */

import { BATCH_ROWS_MAX, type TextColumn } from "../../../../api/batch.ts";
import { isWellFormed } from "../../../../api/codec/wtf8.ts";

const ENTRIES_MAX = 4096;
const PLACES = 4096;
const CHARS_MAX = 64;

export class ResultDictionary {
  readonly codes: Int32Array = new Int32Array(BATCH_ROWS_MAX);
  /** Set once a value did not fit. */
  isFull = false;
  readonly #byText = new Map<unknown, number>();
  readonly #lastTexts: unknown[] = new Array(PLACES).fill("");
  readonly #lastCodes = new Int32Array(PLACES).fill(-1);
  #column: TextColumn | undefined;

  /** Throws if the value does not fit. */
  codeOf(text: unknown): number {
    return this.#byText.get(text) ?? this.#add(text);
  }

  /** The same without hashing, for a text that mostly follows from `key`. */
  codeBy(key: number, text: unknown): number {
    const place = key & (PLACES - 1);
    if (this.#lastTexts[place] !== text || this.#lastCodes[place]! < 0) {
      this.#lastCodes[place] = this.codeOf(text);
      this.#lastTexts[place] = text;
    }
    return this.#lastCodes[place]!;
  }

  #add(text: unknown): number {
    const { size } = this.#byText;
    const fits =
      text === undefined ||
      (typeof text === "string" && text.length <= CHARS_MAX && isWellFormed.call(text));
    this.isFull = !fits || size === ENTRIES_MAX;
    if (this.isFull) throw new RangeError("The dictionary is full.");
    // A slice would keep its whole text in memory.
    this.#byText.set(text && Buffer.from(text as string).toString(), size);
    // A dictionary that was handed on never changes.
    this.#column = undefined;
    return size;
  }

  take(): TextColumn {
    this.#column ??= this.#encode();
    return { ...this.#column };
  }

  #encode(): TextColumn {
    const [texts, { codes }] = [[...this.#byText.keys()] as (string | undefined)[], this];
    const places = new Int32Array(2 * texts.length);
    let start = 0;
    for (const [code, text] of texts.entries()) {
      const length = text === undefined ? -1 : Buffer.byteLength(text);
      places[2 * code] = start;
      places[2 * code + 1] = length;
      start += Math.max(0, length);
    }
    return {
      kind: "text",
      bytes: Buffer.from(texts.join("")),
      places,
      codes,
      at: (row) => texts[codes[row]!],
    };
  }
}

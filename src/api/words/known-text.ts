/**
 * Remembers where the bytes of the current line and of the last word are. So `words` need not
 * encode the line again, and `emit` need not encode the word again.
 *
 * What always holds: `bytes[start, end)` of a remembered text is the UTF-8 encoding of its `value`.
 * So these bytes are right for any string that equals `value`.
 */

import type { ByteView } from "../../base/bytes/byte-view.ts";
import { wordFinder } from "../../kernels/word-finder.ts";

/** A text and its bytes. */
export interface KnownText {
  readonly value: string | ByteView | undefined;
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
}

/** A word that was looked up in the combiner's hash table (`kernels/table-places.ts`). */
export interface KnownWord extends KnownText {
  /** The index of the word's running total; 0 if the table lacks the word. */
  readonly totalIndex: number;
  /** `totalIndex` is valid only while the table has this version. */
  readonly tableVersion: number;
}

const NOTHING: KnownWord = {
  value: undefined,
  bytes: Buffer.alloc(0),
  start: 0,
  end: 0,
  totalIndex: 0,
  tableVersion: 0,
};

/** The line that was read last, if it is ASCII. */
export let lastLine: KnownText = NOTHING;
/** The last word that `words` returned from ASCII text. */
export let lastWord: KnownWord = NOTHING;

/**
 * Sets `lastLine` to `reader`. The reader must update its own fields with each line, until
 * `forgetTexts` is called.
 */
export function noteLine(reader: KnownText): void {
  lastLine = reader;
}

/** Sets `lastWord` to an iterator, which must update its own fields with each word. */
export function noteWord(words: KnownWord): void {
  lastWord = words;
}

/** Must be called when the bytes of the last word are not known any more. */
export function forgetWord(): void {
  lastWord = NOTHING;
}

/** Must be called before the input block is overwritten, and when the next line is not ASCII. */
export function forgetTexts(): void {
  lastLine = NOTHING;
  lastWord = NOTHING;
  wordFinder()?.forget();
}

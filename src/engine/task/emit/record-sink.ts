/** The destination of `emit`: the map output collector, a buffer before it, or a key sample. */

import type { KnownField } from "../../../api/words/known-field.ts";
import type { KnownWord } from "../../../api/words/known-text.ts";
import type { WordFinder } from "../../../kernels/word-finder.ts";

/** Receives encoded records. */
export interface RecordSink {
  collect(
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
    valueBytes: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void;
  collectNumber(keyBytes: Buffer, keyStart: number, keyEnd: number, amount: number): void;
  /**
   * As `collectNumber`, for a word that was already looked up in the combiner's hash table. False
   * if the word has no valid index there. A sink has either all of the optional members, or none.
   */
  collectKnown?(word: KnownWord, amount: number): boolean;
  /** As `collectNumber`, for a key that the reader has interned; false if the sink refuses it. */
  collectField?(field: KnownField, amount: number): boolean;
  /** As `collectNumber`, for a string key that is not encoded; false if the sink refuses it. */
  collectText?(key: string, amount: number): boolean;
  /** Whether numbers may be added later, and in a different order than they were emitted. */
  readonly takesAnyOrder?: boolean;
  /**
   * As `collectNumber`, for each word in `finder.found` from index `first` up to the offset `end`
   * of the text.
   */
  collectFound?(finder: WordFinder, first: number, end: number, amount: number): void;
}

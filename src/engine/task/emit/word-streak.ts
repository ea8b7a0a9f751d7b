/**
 * A *streak* is a sequence of words that a job emits in the order in which `words` found them, all
 * with the same numeric value. `emit` only records how far the streak goes, which costs a few
 * comparisons per word. When the streak ends, a WebAssembly kernel adds the value to the running
 * totals of all its words at once.
 *
 * What always holds: a streak is flushed before the `EmitGate` closes, and before the `WordFinder`
 * overwrites the streak's words.
 */

import { FoundWords } from "../../../api/words/found-words.ts";
import { lastWord } from "../../../api/words/known-text.ts";
import { FOUND_FIELDS } from "../../../kernels/table-places.ts";
import { type WordFinder, wordFinder } from "../../../kernels/word-finder.ts";
import type { EmitGate } from "./emit-gate.ts";
import type { RecordSink } from "./record-sink.ts";

/** For fewer words, calling the kernel costs more time than it saves. */
const WORDS_MIN = 8;
/** The number of streaks after which `isSlow` judges their average length. */
const TRIAL_STREAKS = 64;
/** `isSlow` allows this many more other keys than words. */
const TRIAL_KEYS = 4096;

/** The current word of the iterator that the job reads. */
type CurrentWord = Pick<FoundWords, "value" | "index">;
const NO_WORDS: CurrentWord = { value: undefined, index: -1 };

export class WordStreak {
  readonly #sink: RecordSink;
  readonly #gate: EmitGate;
  /** The last word may belong to another attempt in this thread. */
  readonly #ownFinder = wordFinder();
  #words = NO_WORDS;
  /** The finder that holds the words of the streak; undefined if no streak is open. */
  #finder: WordFinder | undefined;
  /** The index of the streak's first word, and of the word that would follow the last one. */
  #first = 0;
  #next = 0;
  #amount = 0;
  #streaks = 0;
  #streakWords = 0;
  #otherKeys = 0;

  /** The sink must have `collectFound`, and take numbers in any order. */
  constructor(sink: RecordSink, gate: EmitGate) {
    this.#sink = sink;
    this.#gate = gate;
    gate.beforeClose = () => this.flush();
  }

  /**
   * Whether streaks are so short that emitting single words is faster. That happens if the job
   * skips many words, if its lines have few words, or if its keys do not come from `words`.
   */
  get isSlow(): boolean {
    if (this.#otherKeys > TRIAL_KEYS + this.#streakWords) return true;
    return this.#streaks >= TRIAL_STREAKS && this.#streakWords < this.#streaks * WORDS_MIN;
  }

  /** Extends the streak if the key is the next word, and has the same value as the others. */
  continueWith(key: unknown, value: unknown): boolean {
    const words = this.#words;
    if (words.index !== this.#next || value !== this.#amount || key !== words.value) return false;
    this.#next += FOUND_FIELDS;
    return true;
  }

  /** If the key is `lastWord`, extends the streak with it or begins a new streak. */
  beginWith(key: unknown, amount: number): boolean {
    const words = lastWord;
    if (!(words instanceof FoundWords) || typeof key !== "string" || key !== words.value) {
      this.#otherKeys++;
      return false;
    }
    const { index, finder } = words;
    if (finder !== this.#ownFinder) return false;
    if (this.#finder === undefined || index !== this.#next || amount !== this.#amount) {
      const isShort = this.#next - this.#first < WORDS_MIN * FOUND_FIELDS;
      if (this.#finder !== undefined && isShort) return false;
      this.flush();
      this.#finder = finder;
      finder.beforeForget = () => this.flush();
      this.#first = index;
      this.#amount = amount;
    }
    this.#words = words;
    this.#next = index + FOUND_FIELDS;
    return true;
  }

  /** Ends the streak, and adds the value to its words' totals, unless `map` has failed. */
  flush(): void {
    const finder = this.#finder;
    if (finder === undefined) return;
    this.#finder = undefined;
    this.#words = NO_WORDS;
    finder.beforeForget = undefined;
    this.#streaks++;
    this.#streakWords += (this.#next - this.#first) / FOUND_FIELDS;
    if (!this.#gate.isOpen) return;
    const endOfLast = finder.found[this.#next - FOUND_FIELDS + 1]!;
    try {
      this.#sink.collectFound!(finder, this.#first, endOfLast, this.#amount);
    } catch (error) {
      this.#gate.note(error);
      throw error;
    }
  }
}

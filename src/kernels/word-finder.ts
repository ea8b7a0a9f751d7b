/**
 * Finds the words in a map task's input, many lines at a time, with a WebAssembly kernel. The
 * kernel also looks up each word in the combiner's hash table, and returns the index of the word's
 * running total. So `emit` can count a repeated word without another lookup.
 *
 *     scratch   [state of the table | class of bytes | copy of a text | found words | work]
 *     found     [start][end][index of the total]  for each word, then [END]
 */

import { WORDS_SCRATCH } from "./scratch.ts";
import { currentSlotMemory, PerMemory, type SlotMemory } from "./slot-memory.ts";
import { FOUND_FIELDS, STATE, STATE_BYTES, type TablePlaces, tablePlaces } from "./table-places.ts";

/** The words of a longer text are found in JavaScript. */
export const TEXT_BYTES_MAX: number = 16 * 1024;
/** While a job reads line after line, the words of the next lines are found as well. */
const AHEAD_BYTES = 4 * 1024;
const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;

const CLASS = WORDS_SCRATCH.offset + STATE_BYTES;
const TEXT = CLASS + 64;
const FOUND = TEXT + TEXT_BYTES_MAX + 64;
const FOUND_LENGTH = (TEXT_BYTES_MAX / 2) * FOUND_FIELDS + FOUND_FIELDS;
const WORK = FOUND + FOUND_LENGTH * 4;
/** Follows the last found word, and is greater than the end of any text. */
const END = 0x7fffffff;

/**
 * The bitmap of word bytes (the *class*) has a row for each low nibble; see `assembly/words.ts`.
 */
const ROWS = 16;

const encoder = new TextEncoder();

export class WordFinder {
  readonly found: Int32Array;
  /** The block of input. */
  readonly block: Buffer;
  /** The buffer that holds the found words: the input block, or the copy of a text. */
  buffer: Buffer;
  /** Incremented whenever the entries in `found` become invalid. */
  version = 0;
  /** The version that the hash table had when the found words were looked up. */
  tableVersion = 0;
  /**
   * Called before the found words are overwritten. `WordStreak` sets it, to count its words first.
   */
  beforeForget: (() => void) | undefined;
  readonly #places: TablePlaces;
  readonly #text: Buffer;
  readonly #class: Uint8Array;
  /** The part of the block whose words are in `found`. */
  #from = 0;
  #to = 0;
  /** The index of the next word in `found`, if the job reads in order. */
  #next = 0;
  /** The caller's table of word bytes, which `#class` currently holds as a bitmap. */
  #bytesInWords: Uint8Array | undefined;
  /** Whether line breaks end words, so that no word continues in the next line. */
  #endsAtLines = false;

  constructor(memory: SlotMemory, places: TablePlaces) {
    const { buffer } = memory;
    this.block = memory.block;
    this.#places = places;
    this.found = new Int32Array(buffer, FOUND, FOUND_LENGTH);
    this.#class = new Uint8Array(buffer, CLASS, ROWS + 1);
    this.#text = Buffer.from(buffer, TEXT, TEXT_BYTES_MAX);
    this.buffer = this.#text;
  }

  /**
   * Whether the indexes of the totals in `found` are valid: the table has not moved its entries.
   */
  get hasValidIndexes(): boolean {
    return this.tableVersion === this.#places.version;
  }

  /**
   * Adds `amount` to the totals of the found words, from index `first` up to the offset `end`.
   * Stops early at a word that is not in the table, and adds nothing if the indexes are stale.
   * Returns the index of the first word that was not added.
   */
  addFound(first: number, end: number, amount: number): number {
    if (!this.hasValidIndexes) return first;
    const next = (this.#places.kernel.addFound(STATE, FOUND + first * 4, end, amount) - FOUND) >> 2;
    // The words of the next line begin here.
    this.#next = next;
    return next;
  }

  /** The total length of the words that the last `addFound` has counted. */
  get addedBytes(): number {
    return this.#places.addedBytes;
  }

  /** Must be called before the bytes of the block change. */
  forget(): void {
    this.beforeForget?.();
    this.version++;
    this.#from = 0;
    this.#to = 0;
  }

  /**
   * Finds the words of block[start, end), which is at most `TEXT_BYTES_MAX` long. They are maximal
   * sequences of the bytes for which `bytesInWords` has a 1. Returns the index of the first word in
   * `found`, or -1 if the kernel cannot find the words. That happens if `isText` is set and the
   * text is not ASCII, because then Unicode rules define the words.
   */
  findInBlock(start: number, end: number, bytesInWords: Uint8Array, isText: boolean): number {
    const isKnown =
      start >= this.#from &&
      end <= this.#to &&
      bytesInWords === this.#bytesInWords &&
      this.hasValidIndexes &&
      this.#isWhole(start, end);
    if (!isKnown && !this.#findFrom(start, end, bytesInWords, isText)) return -1;
    const { found } = this;
    let next = this.#next > 0 && found[this.#next - FOUND_FIELDS]! < start ? this.#next : 0;
    while (found[next]! < start) next += FOUND_FIELDS;
    this.#next = next;
    return next;
  }

  /** As `findInBlock`, for a string; its words are found in a copy. */
  findInText(text: string, bytesInWords: Uint8Array): number {
    this.forget();
    const { written } = encoder.encodeInto(text, this.#text);
    if (
      written !== text.length ||
      this.#places.kernel.endOfAscii(TEXT, TEXT + written) < TEXT + written
    ) {
      return -1;
    }
    this.buffer = this.#text;
    this.#setClass(bytesInWords);
    this.#find(TEXT, TEXT, TEXT + written);
    return 0;
  }

  /** Whether no word can reach across the start or the end of block[start, end). */
  #isWhole(start: number, end: number): boolean {
    const { block } = this;
    const last = block[end];
    return (
      this.#endsAtLines &&
      (start === this.#from || block[start - 1] === NEWLINE) &&
      (last === NEWLINE || last === CARRIAGE_RETURN)
    );
  }

  /**
   * Finds the words of block[start, end), and of the following lines if the job reads in order.
   * Returns false if the kernel cannot find them.
   */
  #findFrom(start: number, end: number, bytesInWords: Uint8Array, isText: boolean): boolean {
    const { block } = this;
    const base = block.byteOffset;
    // A line break has one or two bytes.
    const isInOrder = this.#to > 0 && start >= this.#to && start - this.#to <= 2;
    const isSameClass = bytesInWords === this.#bytesInWords;
    this.forget();
    if (!isSameClass && !this.#setClass(bytesInWords)) return false;
    let to = end;
    if (isInOrder && isSameClass && this.#isWhole(start, end)) {
      to = Math.max(end, Math.min(block.length, start + AHEAD_BYTES));
    }
    if (isText) to = this.#places.kernel.endOfAscii(base + start, base + to) - base;
    if (to < end) return false;
    // Stop at the end of a line, so that no word is cut.
    if (to > end) to = Math.max(end, block.lastIndexOf(NEWLINE, to - 1));
    this.buffer = block;
    this.#from = start;
    this.#to = to;
    this.#next = 0;
    this.#find(base, base + start, base + to);
    return true;
  }

  #find(base: number, from: number, to: number): void {
    const words = this.#places.kernel.lookUpWords(STATE, from, to, base, CLASS, FOUND, WORK);
    this.found[words * FOUND_FIELDS] = END;
    this.tableVersion = this.#places.version;
  }

  /**
   * Sets the bytes that are part of words; false if only some non-ASCII bytes are, which the kernel
   * cannot handle.
   */
  #setClass(bytesInWords: Uint8Array): boolean {
    if (bytesInWords === this.#bytesInWords) return true;
    const others = bytesInWords[0x80]!;
    for (let byte = 0x81; byte < 256; byte++) if (bytesInWords[byte] !== others) return false;
    this.#bytesInWords = bytesInWords;
    this.#endsAtLines = bytesInWords[NEWLINE] === 0 && bytesInWords[CARRIAGE_RETURN] === 0;
    this.#class.fill(0);
    this.#class[ROWS] = others === 0 ? 0 : 0xff;
    for (let byte = 0; byte < 0x80; byte++) {
      if (bytesInWords[byte] !== 0) this.#class[byte & 0x0f]! |= 1 << (byte >> 4);
    }
    return true;
  }
}

const finders = new PerMemory((memory) => {
  const places = tablePlaces();
  return places && new WordFinder(memory, places);
});

/** That of the running attempt; undefined if there are no kernels. */
export function wordFinder(): WordFinder | undefined {
  return finders.of(currentSlotMemory());
}

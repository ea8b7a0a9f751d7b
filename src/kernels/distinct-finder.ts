/**
 * Finds the distinct words of ASCII text with a WebAssembly kernel, which searches a copy of the
 * text. It remembers where the bytes of each word are, so that `emit` need not encode the words.
 *
 *     scratch   [class of letters][value][text][words of one piece][distinct words][hash table]
 */

import { code } from "./generated/distinct-words.ts";
import { DISTINCT_SCRATCH } from "./scratch.ts";
import { currentSlotMemory, PerMemory, READ_BEYOND_BYTES, type SlotMemory } from "./slot-memory.ts";

interface DistinctKernel {
  findDistinct(
    from: number,
    to: number,
    text: number,
    table: number,
    mask: number,
    found: number,
    wordsMax: number,
    letters: number,
    edges: number,
  ): number;
}

/** The words of a longer text are found in JavaScript. */
const TEXT_BYTES_MAX = 4 * 1024 * 1024;
/** The size of a word's *edges*: its start address and its end address. */
const EDGES_BYTES = 8;
const PIECE_EDGES_BYTES = 64 * 1024;
const SLOT_BYTES = 16;
const SLOTS_MIN = 2 ** 10;
const SLOTS_MAX = 2 ** 18;
/** The table gets one slot per this many bytes of text. That is enough for most texts. */
const BYTES_PER_SLOT = 8;
const LOAD_MAX = 0.75;
const TEXTS_MAX = 2 ** 32;

/** The address of the byte class that holds the letters; see `assembly/words.ts`. */
const LETTERS = DISTINCT_SCRATCH.offset;
/** The address of an encoded value that is emitted with many words. */
export const QUEUED_VALUE: number = LETTERS + 64;
export const QUEUED_VALUE_BYTES_MAX = 4096;
const TEXT = QUEUED_VALUE + QUEUED_VALUE_BYTES_MAX;
const EDGES = TEXT + TEXT_BYTES_MAX + READ_BEYOND_BYTES;
const FOUND = EDGES + PIECE_EDGES_BYTES + READ_BEYOND_BYTES;
const TABLE = FOUND + SLOTS_MAX * LOAD_MAX * EDGES_BYTES + READ_BEYOND_BYTES;

/**
 * The words of the last text, as a queue, because a job usually emits them in this order.
 *
 * What always holds: `bytes[start, end)` is the encoding of `word`.
 */
class WordQueue {
  /** The next word; empty if there is none. */
  word = "";
  start = 0;
  end = 0;
  /** The kernels' scratch area in the slot's memory. */
  bytes: Buffer = Buffer.alloc(0);
  /** The value that is encoded at `QUEUED_VALUE` in `bytes`, and the end of its encoding. */
  value: string | undefined;
  valueEnd = 0;
  /** All words. The array is reused for the next text. */
  readonly words: string[] = [];
  #edges: Int32Array = new Int32Array(0);
  #count = 0;
  #index = 0;

  /** Starts with the first of `count` words. Their starts and ends in `bytes` are in `edges`. */
  begin(count: number, bytes: Buffer, edges: Int32Array): void {
    if (bytes !== this.bytes) this.value = undefined;
    this.bytes = bytes;
    this.#edges = edges;
    this.#count = count;
    this.#index = -1;
    this.advance();
  }

  /** Must be called before the bytes change. */
  clear(): void {
    this.word = "";
    this.#count = 0;
  }

  /** Moves to the next word. */
  advance(): void {
    const index = ++this.#index;
    if (index < this.#count) {
      this.word = this.words[index]!;
      this.start = this.#edges[2 * index]!;
      this.end = this.#edges[2 * index + 1]!;
    } else {
      this.clear();
    }
  }
}

/** The words of the last text that this thread has searched. */
export const wordQueue: WordQueue = new WordQueue();

/** Counts the texts that this thread has searched, across attempts. The count is the text's id. */
let texts = 0;

class DistinctFinder {
  readonly #kernel: DistinctKernel;
  /** The whole scratch area. It begins at address 0, so an address is an index into it. */
  readonly #bytes: Buffer;
  readonly #edges: Int32Array;

  constructor(memory: SlotMemory, kernel: DistinctKernel) {
    this.#kernel = kernel;
    this.#bytes = memory.scratch;
    this.#edges = new Int32Array(memory.buffer, FOUND, (TABLE - FOUND) / 4);
    for (const letter of Buffer.from("abcdefghijklmnopqrstuvwxyz")) {
      // Sets the bits for the letter in lower case and in upper case.
      this.#bytes[LETTERS + (letter & 0x0f)]! |= (1 << (letter >> 4)) | (1 << ((letter >> 4) - 2));
    }
  }

  /**
   * The distinct words of ASCII text, in order; undefined if the text is too long for the kernel,
   * or has too many distinct words.
   */
  find(text: string): string[] | undefined {
    wordQueue.clear();
    if (text.length > TEXT_BYTES_MAX) return undefined;
    if (++texts === TEXTS_MAX) this.#clear();
    this.#bytes.write(text, TEXT, "latin1");
    let slots = SLOTS_MIN;
    while (slots < SLOTS_MAX && slots * BYTES_PER_SLOT < text.length) slots *= 2;
    const to = TEXT + text.length;
    const wordsMax = slots * LOAD_MAX;
    const end = this.#kernel.findDistinct(
      TEXT,
      to,
      texts,
      TABLE,
      slots - 1,
      FOUND,
      wordsMax,
      LETTERS,
      EDGES,
    );
    if (end === 0) return undefined;
    return this.#stringsOf(text, (end - FOUND) / EDGES_BYTES);
  }

  /** Clears the table, so that texts can be numbered from 1 on again. */
  #clear(): void {
    this.#bytes.fill(0, TABLE, TABLE + SLOTS_MAX * SLOT_BYTES);
    texts = 1;
  }

  #stringsOf(text: string, count: number): string[] {
    const edges = this.#edges;
    const words = new Array<string>(count);
    // The queue has its own array, because the job may modify the returned array.
    const queued = wordQueue.words;
    for (let i = 0; i < count; i++) {
      const word = text.slice(edges[2 * i]! - TEXT, edges[2 * i + 1]! - TEXT);
      words[i] = word;
      queued[i] = word;
    }
    wordQueue.begin(count, this.#bytes, edges);
    return words;
  }
}

const finders = new PerMemory((memory) => {
  const kernel = memory.kernel<DistinctKernel>(code);
  return kernel && new DistinctFinder(memory, kernel);
});

/** That of the running attempt; undefined if there are no kernels. */
export function distinctFinder(): DistinctFinder | undefined {
  return finders.of(currentSlotMemory());
}

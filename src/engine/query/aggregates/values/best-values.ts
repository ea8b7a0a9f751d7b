/**
 * For each group of a map task: the value with the least or the greatest key, as a record has it.
 * Of a slice of rows, `choose` finds those that win, and only these are encoded for `keep`.
 * A text that is a key is the end of its value, which is that text, or a pair that has it last.
 * The encoded key of a list follows its value.
 */

import { BATCH_ROWS_MAX, type Column, longsOf, type TextColumn } from "../../../../api/batch.ts";
import { ByteWriter, compareBytes } from "../../../../base/bytes/bytes.ts";
import { ByteCopier } from "../../../../base/bytes/copy-bytes.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { lacksLong, wordsOf } from "../../../../base/longs.ts";
import { SLICE_ROWS } from "../../../../kernels/row-lists.ts";

/** Value `i` is bytes[starts[i], ends[i]). They ascend. */
export interface EncodedValues {
  readonly bytes: Buffer;
  readonly starts: Int32Array;
  readonly ends: Int32Array;
}

/**
 * The words of a group: where its value begins and ends, and where its room ends; the index of the
 * slice's row that wins so far, plus 1; its key, or for a text the length.
 */
const [START, END, LIMIT, WINNER, KEY, GROUP_WORDS] = [0, 1, 2, 3, 4, 6];
/** A value that is so much longer still takes the place of the one before. */
const ROOM_BYTES = 4;

export class BestValues {
  readonly #sign: number;
  /** Whether the last of equal keys wins, and not the first. */
  readonly #takesLast: boolean;
  readonly #data = new ByteWriter();
  #words: Int32Array = new Int32Array(0);
  #doubles: Float64Array = new Float64Array(0);
  #groups = 0;
  #hasEncodedKeys = false;

  constructor(sign: number, takesLast: boolean) {
    this.#takesLast = takesLast;
    this.#sign = sign;
  }

  get sizeBytes(): number {
    return this.#data.position + 4 * GROUP_WORDS * this.#groups;
  }

  clear(): void {
    this.#words.fill(0, 0, GROUP_WORDS * this.#groups);
    this.#data.position = this.#groups = 0;
  }

  /**
   * Lists the rows that win in `chosen`, keeps only their `groups`, which are below `count`, and
   * returns how many these are. Without keys, the first or the last row wins.
   */
  choose(
    groups: Int32Array,
    count: number,
    given: Column | EncodedValues | undefined,
    rows: Int32Array,
    chosen: Int32Array,
  ): number {
    const keys = given && "starts" in given ? asTexts(given, rows) : given;
    this.#hasEncodedKeys = keys !== given;
    this.#groups = count;
    if (GROUP_WORDS * count > this.#words.length) {
      this.#words = grown(this.#words, GROUP_WORDS * count);
      this.#doubles = new Float64Array(this.#words.buffer, 0, this.#words.length >> 1);
    }
    const [words, longs] = [this.#words, keys && longsOf(keys)];
    readAhead(groups, rows.length, words, keys?.kind === "text" ? this.#data.bytes : undefined);
    if (longs) this.#byLongs(groups, wordsOf(longs.values), rows, keys!.kind !== "bigint");
    else if (keys?.kind === "text") this.#byTexts(groups, keys, rows);
    else if (keys?.kind === "number" || keys?.kind === "date")
      this.#byNumbers(groups, keys.values, rows);
    else this.#byOrder(groups, rows.length);
    noteFastPath("best values", rows.length);
    return listWinners(words, groups, rows, chosen);
  }

  #byOrder(groups: Int32Array, count: number): void {
    const [words, isLast] = [this.#words, this.#sign > 0];
    for (let i = 0; i < count; i++) {
      const at = GROUP_WORDS * groups[i]!;
      if (isLast || isEmpty(words, at)) words[at + WINNER] = i + 1;
    }
  }

  #byNumbers(groups: Int32Array, keys: Float64Array, rows: Int32Array): void {
    const [words, doubles, sign] = [this.#words, this.#doubles, this.#sign];
    const takesLast = this.#takesLast;
    for (let i = 0; i < rows.length; i++) {
      const at = GROUP_WORDS * groups[i]!;
      const key = sign * keys[rows[i]!]!;
      const best = doubles[(at + KEY) >> 1]!;
      const wins = key > best || (takesLast && key === best);
      if (isEmpty(words, at) ? Number.isNaN(key) : !wins) continue;
      doubles[(at + KEY) >> 1] = key;
      words[at + WINNER] = i + 1;
    }
  }

  #byLongs(groups: Int32Array, keys: Int32Array, rows: Int32Array, mayLack: boolean): void {
    const [words, sign, leadMin] = [this.#words, this.#sign, Number(!this.#takesLast)];
    for (let i = 0; i < rows.length; i++) {
      if (mayLack && lacksLong(keys, rows[i]!)) continue;
      const at = GROUP_WORDS * groups[i]!;
      const low = keys[2 * rows[i]!]!;
      const high = keys[2 * rows[i]! + 1]!;
      const order = high - words[at + KEY + 1]! || (low >>> 0) - (words[at + KEY]! >>> 0);
      if (sign * order < leadMin && !isEmpty(words, at)) continue;
      words[at + KEY] = low;
      words[at + KEY + 1] = high;
      words[at + WINNER] = i + 1;
    }
  }

  /** The second word of the key says where the text of the slice's winner begins. */
  #byTexts(groups: Int32Array, { bytes, places, codes }: TextColumn, rows: Int32Array): void {
    const [words, kept, sign] = [this.#words, this.#data.bytes, this.#sign];
    const leadMin = Number(!this.#takesLast);
    for (let i = 0; i < rows.length; i++) {
      const place = 2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!);
      const at = GROUP_WORDS * groups[i]!;
      const start = places[place]!;
      const length = places[place + 1]!;
      if (length < 0) continue;
      if (!isEmpty(words, at)) {
        const isKept = words[at + WINNER] === 0;
        const from = isKept ? words[at + END]! - words[at + KEY]! : words[at + KEY + 1]!;
        const to = from + words[at + KEY]!;
        const order = compareBytes(bytes, start, start + length, isKept ? kept : bytes, from, to);
        if (sign * order < leadMin) continue;
      }
      words[at + KEY] = length;
      words[at + KEY + 1] = start;
      words[at + WINNER] = i + 1;
    }
  }

  /** Takes the values of the rows that `choose` has listed. */
  keep(groups: Int32Array, { bytes, starts, ends }: EncodedValues): void {
    const [words, data] = [this.#words, this.#data];
    data.reserve(ends.at(-1)! - starts[0]! + ROOM_BYTES * starts.length);
    const copier = new ByteCopier(data.bytes);
    readAhead(groups, starts.length, words, data.bytes);
    for (let i = 0; i < starts.length; i++) {
      const at = GROUP_WORDS * groups[i]!;
      const start = starts[i]!;
      const end = ends[i]!;
      if (words[at + START]! + end - start > words[at + LIMIT]!) {
        words[at + START] = data.position;
        data.position += end - start + ROOM_BYTES;
        words[at + LIMIT] = data.position;
      }
      words[at + END] = copier.copy(bytes, start, end, words[at + START]!);
    }
  }

  /** Writes the state of `Chosen`. False if the group has no value. */
  write(group: number, to: ByteWriter): boolean {
    const at = GROUP_WORDS * group;
    if (group >= this.#groups || this.#words[at + END] === 0) return false;
    const keyBytes = this.#hasEncodedKeys ? this.#words[at + KEY]! : 0;
    to.writeByte(1);
    to.writeBytes(this.#data.bytes, this.#words[at + START]!, this.#words[at + END]! - keyBytes);
    return true;
  }
}

let keyPlaces: Int32Array | undefined;

/** The keys of these rows. Only their bytes are read. */
function asTexts({ bytes, starts, ends }: EncodedValues, rows: Int32Array): TextColumn {
  keyPlaces ??= new Int32Array(2 * BATCH_ROWS_MAX);
  const places = keyPlaces;
  for (let i = 0; i < rows.length; i++) {
    places[2 * rows[i]!] = starts[i]!;
    places[2 * rows[i]! + 1] = ends[i]! - starts[i]!;
  }
  return { kind: "text", bytes, places, at: () => undefined };
}

const touched = new Int32Array(SLICE_ROWS);

/** Brings the groups, and their values, into the processor's caches, so that the misses overlap. */
function readAhead(groups: Int32Array, count: number, words: Int32Array, data?: Uint8Array): void {
  for (let i = 0; i < count; i++) touched[i] = words[GROUP_WORDS * groups[i]! + START]!;
  if (data) for (let i = 0; i < count; i++) touched[i] = data[touched[i]!]!;
}

function isEmpty(words: Int32Array, at: number): boolean {
  return (words[at + END]! | words[at + WINNER]!) === 0;
}

function listWinners(
  words: Int32Array,
  groups: Int32Array,
  rows: Int32Array,
  chosen: Int32Array,
): number {
  let found = 0;
  for (let i = 0; i < rows.length; i++) {
    const at = GROUP_WORDS * groups[i]! + WINNER;
    if (words[at] !== i + 1) continue;
    words[at] = 0;
    groups[found] = groups[i]!;
    chosen[found++] = rows[i]!;
  }
  return found;
}

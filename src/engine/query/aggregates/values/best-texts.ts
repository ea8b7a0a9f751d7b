/**
 * For each group of a map task: the value with the least or the greatest text, as a record has it.
 * That text is the end of the value, which is the text itself, or a pair that has it as its key.
 */

import type { TextColumn } from "../../../../api/batch.ts";
import { ByteWriter, compareBytes } from "../../../../base/bytes/bytes.ts";
import { ByteCopier } from "../../../../base/bytes/copy-bytes.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import { SLICE_ROWS } from "../../../../kernels/row-lists.ts";
import type { EncodedValues } from "../aggregate.ts";

const [START, END, TEXT, LIMIT, PLACE_WORDS] = [0, 1, 2, 3, 4];

export class BestTexts {
  readonly #sign: number;
  readonly #data = new ByteWriter();
  /** By group: where its value begins and ends, where its text begins, and where its room ends. */
  #places = new Int32Array(0);
  #groups = 0;

  constructor(sign: number) {
    this.#sign = sign;
  }

  get sizeBytes(): number {
    return this.#data.position + 4 * PLACE_WORDS * this.#groups;
  }

  clear(): void {
    this.#places.fill(0, 0, PLACE_WORDS * this.#groups);
    this.#data.position = this.#groups = 0;
  }

  /** `groups` are below `count`. Of equal texts, the first stays. */
  addAll(
    groups: Int32Array,
    count: number,
    { bytes, starts, ends }: EncodedValues,
    { places: given, codes }: TextColumn,
    rows: Int32Array,
  ): void {
    this.#groups = count;
    this.#places = grown(this.#places, PLACE_WORDS * count);
    const [places, data, sign] = [this.#places, this.#data, this.#sign];
    data.reserve(ends.at(-1)! - starts[0]! + ROOM_BYTES * rows.length);
    const copier = new ByteCopier(data.bytes);
    readAhead(groups, rows.length, places, data.bytes);
    for (let i = 0; i < rows.length; i++) {
      const length = given[2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!) + 1]!;
      const [at, start, end] = [PLACE_WORDS * groups[i]!, starts[i]!, ends[i]!];
      const known = places[at + END]!;
      if (length < 0) continue;
      if (known > 0) {
        const order = compareBytes(bytes, end - length, end, data.bytes, places[at + TEXT]!, known);
        if (sign * order <= 0) continue;
      }
      if (places[at + START]! + end - start > places[at + LIMIT]!) {
        places[at + START] = data.position;
        data.position += end - start + ROOM_BYTES;
        places[at + LIMIT] = data.position;
      }
      places[at + END] = copier.copy(bytes, start, end, places[at + START]!);
      places[at + TEXT] = places[at + END]! - length;
    }
  }

  /** Writes the state of `Chosen`. False if the group has no value. */
  write(group: number, to: ByteWriter): boolean {
    const at = PLACE_WORDS * group;
    if (group >= this.#groups || this.#places[at + END] === 0) return false;
    to.writeByte(1);
    to.writeBytes(this.#data.bytes, this.#places[at + START]!, this.#places[at + END]!);
    return true;
  }
}

/** A value that is so much longer still takes the place of the one before. */
const ROOM_BYTES = 4;

const touched = new Int32Array(SLICE_ROWS);

/** Brings the groups' values into the processor's caches, so that the misses overlap. */
function readAhead(groups: Int32Array, count: number, places: Int32Array, data: Uint8Array): void {
  for (let i = 0; i < count; i++) touched[i] = places[PLACE_WORDS * groups[i]! + TEXT]!;
  for (let i = 0; i < count; i++) touched[i] = data[touched[i]!]!;
}

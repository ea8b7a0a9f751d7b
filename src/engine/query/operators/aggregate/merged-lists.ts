/** Merges the states of `list` for many groups. Their values become one column, and no arrays. */

import { BATCH_ROWS_MAX, type Column, rowRange } from "../../../../api/batch.ts";
import { ByteReader } from "../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { columnOfLists } from "../../../../formats/rows/list-items.ts";
import { ColumnDecoder } from "../batches/column-decoder.ts";
import { type RecordDecoder, readNumber } from "../encoding/record-decoder.ts";

export class MergedLists {
  /** How many groups the latest call has merged: the first ones, whose values fit a batch. */
  count = 0;
  #itemCount = 0;
  readonly #items = new ColumnDecoder(BATCH_ROWS_MAX, 1);

  /** `starts` has the first record of each group, and then the end. Their `cursors` move on. */
  merge(bytes: Buffer, cursors: Int32Array, starts: Int32Array, decoder: RecordDecoder): Column {
    const places = new Int32Array(2 * starts.length);
    this.#findItems(new ByteReader(bytes), cursors, starts, decoder, places);
    noteFastPath("merged lists", this.count);
    this.#items.begin(bytes, rowRange(0, this.#itemCount));
    return columnOfLists({ places, mayLack: false, column: this.#items.read(decoder, false) });
  }

  #findItems(
    reader: ByteReader,
    cursors: Int32Array,
    starts: Int32Array,
    decoder: RecordDecoder,
    places: Int32Array,
  ): void {
    const items = this.#items.cursors;
    this.count = this.#itemCount = 0;
    for (let group = 0, item = 0; group < starts.length - 1; this.count = ++group) {
      for (let record = starts[group]!; record < starts[group + 1]!; record++) {
        reader.position = cursors[record]!;
        const end = item + readNumber(reader);
        if (end > items.length) return;
        for (; item < end; item++) {
          items[item] = reader.position;
          decoder.skip(reader);
        }
        cursors[record] = reader.position;
      }
      places[2 * group] = this.#itemCount;
      places[2 * group + 1] = item - this.#itemCount;
      this.#itemCount = item;
    }
  }
}

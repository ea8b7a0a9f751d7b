/**
 * Counts the input bytes that a map attempt has processed. The bytes that were read are a poor
 * measure: a reader reads megabytes at once, and a slow map may need an hour to process them. So
 * the position of the current record is used, if it is a byte offset in the file. Compressed files,
 * Parquet and the output of another step have none, so there the bytes that were read are used.
 */

import { mayBeCut, type RecordReader, type Split } from "../../../api/input.ts";

export class DoneBytes {
  readonly #reader: RecordReader<unknown, unknown>;
  /**
   * For each uncompressed file, by index: the number that turns a file offset into a split offset.
   */
  readonly #before = new Map<number, number>();
  #isOver = false;

  constructor(reader: RecordReader<unknown, unknown>, split: Split) {
    this.#reader = reader;
    let bytes = 0;
    for (const { file, start, end, run } of split.segments) {
      const isPlain = run === undefined && mayBeCut(file);
      if (isPlain) this.#before.set(file.index, bytes - start);
      bytes += end - start;
    }
  }

  /** The last record has been processed. */
  finish(): void {
    this.#isOver = true;
  }

  get count(): number {
    const { bytesRead, position, countsRows } = this.#reader;
    const before = this.#before.get(position.fileIndex);
    if (this.#isOver || countsRows || before === undefined) return bytesRead;
    // Before the first record, the reader has no position.
    return Math.min(bytesRead, Math.max(0, before + position.offset));
  }
}

/**
 * A record reader for formats whose code is loaded on first use. The format yields the rows of each
 * segment in blocks.
 */

import { type Batch, type BatchReader, type Fields, rowRange } from "../../api/batch.ts";
import type { Position, RecordReader, Segment, Split } from "../../api/input.ts";
import { jsonText } from "../../api/json/json-text.ts";
import { MovingPosition } from "../../api/moving-position.ts";
import { INPUT_WARNINGS_MAX } from "../../base/limits.ts";
import { excerptOf } from "../../files/encodings/decode-text.ts";

export interface RowBlock {
  readonly length: number;
  /** How many bytes of the segment have been read. */
  readonly bytesRead: number;
  offsetAt(index: number): number;
  /** Throws for a bad record. */
  recordAt(index: number): unknown;
  /** What messages and `_bad/` show of a row. It never throws. */
  storedAt(index: number): unknown;
  /** The same records, which fit in a batch; undefined if one may be bad. */
  columns?(): Fields | undefined;
}

type Blocks = AsyncGenerator<RowBlock, void>;
type ReadSegment = (segment: Segment, warn: (message: string) => void) => Promise<Blocks>;

export class LazyReader implements RecordReader<Position, unknown>, BatchReader {
  readonly batches: BatchReader | undefined;
  readonly key = new MovingPosition();
  readonly position = this.key;
  readonly warnings: string[] = [];
  readonly countsRows = true;
  value: unknown;
  bytesRead = 0;
  readonly #blocks: Blocks;
  #block: RowBlock | undefined;
  /** Those of the block, once they were asked for. */
  #columns: Fields | "none" | undefined;
  #next = 0;
  /** The row of the current record; -1 if there is none. */
  #current = -1;

  constructor({ segments }: Split, read: ReadSegment, { hasColumns = false } = {}) {
    this.batches = hasColumns ? this : undefined;
    this.#blocks = this.#blocksOf(segments, read);
  }

  next(): boolean {
    const block = this.#block;
    if (block === undefined || this.#next === block.length) return false;
    this.showRow(this.#next++);
    return true;
  }

  nextBatch(rowsMax: number): Batch | undefined {
    const [block, first] = [this.#block, this.#next];
    const end = Math.min(block?.length ?? 0, first + rowsMax);
    if (first >= end) return undefined;
    this.#columns ??= block!.columns!() ?? "none";
    if (this.#columns === "none") return undefined;
    this.#next = end;
    this.moveTo(end - 1);
    return { ...this.#columns, rows: rowRange(first, end) };
  }

  moveTo(row: number): void {
    this.#current = row;
    this.key.at = this.#block!.offsetAt(row);
  }

  showRow(row: number): void {
    this.moveTo(row);
    this.value = this.#block!.recordAt(row);
  }

  async fill(): Promise<boolean> {
    if (this.#next < (this.#block?.length ?? 0)) return true;
    // The rows of the last block can be collected while the next one is read.
    this.#block = undefined;
    this.#block = (await this.#blocks.next()).value ?? undefined;
    this.#columns = undefined;
    this.#next = 0;
    this.#current = -1;
    return this.#block !== undefined;
  }

  excerpt(charsMax: number): string {
    return excerptOf(this.#stored(), charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    const json = Buffer.from(this.#stored());
    return json.length > bytesMax ? undefined : json;
  }

  close(): void {
    this.#block = undefined;
    this.#blocks.return().catch(() => undefined);
  }

  #stored(): string {
    return this.#block && this.#current >= 0 ? jsonText(this.#block.storedAt(this.#current)) : "";
  }

  async *#blocksOf(segments: readonly Segment[], read: ReadSegment): Blocks {
    const warn = (message: string) => {
      if (this.warnings.length < INPUT_WARNINGS_MAX) this.warnings.push(message);
    };
    for (const segment of segments) {
      const [before, length] = [this.bytesRead, segment.end - segment.start];
      if (segment.file.sizeBytes === 0) continue;
      this.key.moveToBlock(segment.file, 0);
      for await (const block of await read(segment, warn)) {
        this.bytesRead = Math.max(this.bytesRead, before + Math.min(length, block.bytesRead));
        yield block;
      }
      this.bytesRead = before + length;
    }
  }
}

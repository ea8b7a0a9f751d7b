/**
 * A record reader for formats whose code is loaded on first use. The format yields the rows of each
 * segment in blocks.
 */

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
}

type Blocks = AsyncGenerator<RowBlock, void>;
type ReadSegment = (segment: Segment, warn: (message: string) => void) => Promise<Blocks>;

export class LazyReader implements RecordReader<Position, unknown> {
  readonly key = new MovingPosition();
  readonly position = this.key;
  readonly warnings: string[] = [];
  value: unknown;
  bytesRead = 0;
  readonly #blocks: Blocks;
  #block: RowBlock | undefined;
  #next = 0;

  constructor({ segments }: Split, read: ReadSegment) {
    this.#blocks = this.#blocksOf(segments, read);
  }

  next(): boolean {
    const block = this.#block;
    if (block === undefined || this.#next === block.length) return false;
    this.key.at = block.offsetAt(this.#next);
    this.value = block.recordAt(this.#next++);
    return true;
  }

  async fill(): Promise<boolean> {
    if (this.#next < (this.#block?.length ?? 0)) return true;
    // The rows of the last block can be collected while the next one is read.
    this.#block = undefined;
    this.#block = (await this.#blocks.next()).value ?? undefined;
    this.#next = 0;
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
    return this.#block && this.#next > 0 ? jsonText(this.#block.storedAt(this.#next - 1)) : "";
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

/**
 * Finds the lines of a block, with their keys and values. A kernel does it for the usual key, which
 * ends at the first of one byte. It needs the block in the slot's memory, and from there other
 * kernels can copy the records, too.
 */

import type { PartWriter } from "../../files/commit/part/part-writer.ts";
import { code } from "../../kernels/generated/keyed-lines.ts";
import {
  LINE_ENDS_SCRATCH,
  LINE_PARTITIONS_SCRATCH,
  LINES_SCRATCH,
  type Scratch,
} from "../../kernels/scratch.ts";
import { memoryOf, type SlotMemory } from "../../kernels/slot-memory.ts";
import type { RecordBuffer } from "../shuffle/collect/record-buffer.ts";
import { asLatin1, LF } from "./lines.ts";
import type { LineKey } from "./stream-job.ts";

interface LinesKernel {
  readonly written: { readonly value: number };
  readonly areKeyed: { readonly value: number };
  writeLines(
    ends: number,
    last: number,
    from: number,
    separator: number,
    out: number,
    full: number,
  ): number;
  findEnds(from: number, to: number, separator: number, ends: number): number;
  partition(ends: number, last: number, from: number, count: number, out: number): void;
  countLines(from: number, to: number): number;
  hash(from: number, to: number, seed: number): number;
}

export function countLines(lines: Buffer): number {
  const kernel = memoryOf(lines)?.kernel<LinesKernel>(code);
  if (kernel) return kernel.countLines(lines.byteOffset, lines.byteOffset + lines.length);
  let count = 0;
  for (let at = lines.indexOf(LF); at !== -1; at = lines.indexOf(LF, at + 1)) count++;
  return count;
}

export class KeyedLines {
  /** The block, or the memory that has a copy of it. All positions are indexes in it. */
  bytes: Buffer = Buffer.alloc(0);
  /** Where the first line starts. */
  start = 0;
  /**
   * For each line, the end of its key and the index of its LF. The two are equal if it has too few
   * separators.
   */
  ends: Int32Array = new Int32Array(0);
  readonly separatorBytes: number;
  readonly #separator: string;
  readonly #fields: number;
  readonly #memory: SlotMemory | undefined;
  /** Set if `bytes` is the slot's memory. */
  #kernel: LinesKernel | undefined;

  constructor({ separator, fields }: LineKey, memory: SlotMemory | undefined) {
    this.#separator = asLatin1(separator);
    this.separatorBytes = this.#separator.length;
    this.#fields = fields;
    this.#memory = fields === 1 && this.separatorBytes === 1 ? memory : undefined;
  }

  /** A scratch area, if a kernel finds the lines. It needs no copy of a block that is there. */
  roomIn({ offset, bytes }: Scratch): Buffer | undefined {
    return this.#memory?.kernel(code) && this.#memory.scratch.subarray(offset, offset + bytes);
  }

  /** Each line of the block ends with LF. */
  find(block: Buffer): void {
    const memory = block.length <= LINES_SCRATCH.bytes ? this.#memory : undefined;
    const kernel = memory?.kernel<LinesKernel>(code);
    this.#kernel = kernel;
    this.bytes = kernel ? memory!.scratch : block;
    this.start = 0;
    if (kernel === undefined) {
      this.ends = Int32Array.from(this.#endsIn(block.toString("latin1")));
      return;
    }
    const isThere =
      memoryOf(block) === memory && block.byteOffset + block.length <= this.bytes.length;
    this.start = isThere ? block.byteOffset : LINES_SCRATCH.offset;
    const [{ start }, { offset }] = [this, LINE_ENDS_SCRATCH];
    if (!isThere) this.bytes.set(block, start);
    const count = kernel.findEnds(
      start,
      start + block.length,
      this.#separator.charCodeAt(0),
      offset,
    );
    this.ends = new Int32Array(this.bytes.buffer, offset, 2 * count);
  }

  /** Whether it is known that each of the lines has a separator after its key. */
  get areKeyed(): boolean {
    return Boolean(this.#kernel?.areKeyed.value);
  }

  /**
   * Adds the lines that were found, each in the partition of its key's hash. Returns false if no
   * kernel can do it, or if they may not fit.
   */
  addTo(buffer: RecordBuffer, partitions: number): boolean {
    const [kernel, { ends, start }, { offset }] = [this.#kernel, this, LINE_PARTITIONS_SCRATCH];
    if (kernel === undefined || ends.length === 0) return false;
    const last = ends.byteOffset + ends.byteLength;
    if (partitions > 1) kernel.partition(ends.byteOffset, last, start, partitions, offset);
    return buffer.addLines(ends, start, offset);
  }

  /**
   * Writes the lines that were found, with the separator after each key. Returns false if no kernel
   * can do it. The part's room must be from `roomIn`.
   */
  writeTo(part: PartWriter, separator: number): boolean {
    const [kernel, { ends }, { writer, givenRoom: room }] = [this.#kernel, this, part];
    if (kernel === undefined || writer.bytes !== room) return false;
    const last = ends.byteOffset + ends.byteLength;
    const full = room.byteOffset + part.blockBytes;
    for (let at = ends.byteOffset; at < last; part.flushIfLarge()) {
      const from = at === ends.byteOffset ? this.start : ends[(at - ends.byteOffset) / 4 - 1]! + 1;
      at = kernel.writeLines(at, last, from, separator, room.byteOffset + writer.position, full);
      writer.position = kernel.written.value - room.byteOffset;
    }
    return true;
  }

  /** Java's hash of bytes[start, end), which are signed there. */
  hash(start: number, end: number, seed: number): number {
    if (this.#kernel !== undefined) return this.#kernel.hash(start, end, seed);
    const { bytes } = this;
    let sum = seed;
    for (let at = start; at < end; at++)
      sum = (Math.imul(sum, 31) + ((bytes[at]! << 24) >> 24)) | 0;
    return sum;
  }

  #endsIn(text: string): number[] {
    const ends: number[] = [];
    // The next separator is remembered, so that lines without one are searched once.
    let found = -1;
    for (let start = 0; start < text.length;) {
      const end = text.indexOf("\n", start);
      let from = start;
      for (let left = this.#fields; left > 0 && from <= end; left--) {
        if (found < from) found = text.indexOf(this.#separator, from);
        if (found === -1) found = text.length;
        from = found + this.separatorBytes;
      }
      ends.push(from <= end ? found : end, end);
      start = end + 1;
    }
    return ends;
  }
}

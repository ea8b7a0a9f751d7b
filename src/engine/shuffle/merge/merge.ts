/**
 * Merges sorted sources into one. The merge is stable: records with equal keys come in the order of
 * their sources, such as map tasks or spills, and keep their order within a source.
 *
 * It merges the records in memory with the spills, and it is the fallback for `batched-merge.ts`.
 */

import { compareBytes } from "../../../base/bytes/bytes.ts";
import type { RecordSource } from "../record-source.ts";

const EMPTY = Buffer.alloc(0);

/** One source with the records of all sources, in order. Closing it closes them. */
export function mergeSources(sources: readonly RecordSource[]): RecordSource {
  return sources.length === 1 ? sources[0]! : new MergedSource(sources);
}

class MergedSource implements RecordSource {
  readonly #sources: readonly RecordSource[];
  /** A binary heap of the sources that have a record, as indexes, with the smallest key first. */
  #heap: number[] | undefined;
  sameKey = false;
  staysValid = false;
  keyBytes: Buffer = EMPTY;
  keyStart = 0;
  keyEnd = 0;
  valueBytes: Buffer = EMPTY;
  valueStart = 0;
  valueEnd = 0;

  constructor(sources: readonly RecordSource[]) {
    this.#sources = sources;
  }

  next(): boolean {
    if (this.#heap === undefined) this.#heap = this.#begin();
    else if (this.#heap.length > 0) this.#advance(this.#heap);
    if (this.#heap.length === 0) return false;
    const source = this.#sources[this.#heap[0]!]!;
    this.staysValid = source.staysValid;
    this.keyBytes = source.keyBytes;
    this.keyStart = source.keyStart;
    this.keyEnd = source.keyEnd;
    this.valueBytes = source.valueBytes;
    this.valueStart = source.valueStart;
    this.valueEnd = source.valueEnd;
    return true;
  }

  close(): void {
    for (const source of this.#sources) source.close();
  }

  /** Moves every source to its first record. A sorted list is a heap. */
  #begin(): number[] {
    const indexes = [...this.#sources.keys()].filter((index) => this.#sources[index]!.next());
    return indexes.sort((a, b) => this.#compare(a, b));
  }

  /** Moves the source of the current record to its next one, and restores the heap. */
  #advance(heap: number[]): void {
    const source = this.#sources[heap[0]!]!;
    const hasNext = source.next();
    // This was the first source with its key, so another record with that key comes next.
    this.sameKey = hasNext && source.sameKey;
    if (this.sameKey) return;
    const moved = hasNext ? heap[0]! : heap.pop()!;
    if (heap.length === 0) return;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && this.#compare(heap[child + 1]!, heap[child]!) < 0) child++;
      if (this.#compare(moved, heap[child]!) < 0) break;
      heap[at] = heap[child]!;
      at = child;
    }
    heap[at] = moved;
  }

  #compare(one: number, other: number): number {
    const a = this.#sources[one]!;
    const b = this.#sources[other]!;
    const order = compareBytes(a.keyBytes, a.keyStart, a.keyEnd, b.keyBytes, b.keyStart, b.keyEnd);
    return order || one - other;
  }
}

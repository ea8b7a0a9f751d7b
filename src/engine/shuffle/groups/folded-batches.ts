/**
 * Computes the sum, minimum or maximum of each key's values, which are encoded by the `int()`
 * codec. A WebAssembly kernel (`kernels/assembly/fold.ts`) does the work, and returns one record
 * for each key.
 */

import type { AnyCodec } from "../../../api/codec/codec.ts";
import { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
import { code } from "../../../kernels/generated/fold.ts";
import { FOLD_SCRATCH } from "../../../kernels/scratch.ts";
import { BATCH_RECORDS, type BatchedMerge } from "../merge/batched-merge.ts";
import { PLACE_WORDS, type RecordBatches } from "../record-batches.ts";
import type { RecordSource } from "../record-source.ts";

const OPERATIONS = { sum: 0, min: 1, max: 2 } as const;

interface FoldKernel {
  readonly key: { readonly value: number };
  readonly keyEnd: { readonly value: number };
  readonly folded: { readonly value: number };
  readonly badValue: { readonly value: number };
  readonly isInexact: { readonly value: number };
  open(scratch: number, batch: number, operation: number): void;
  fold(from: number, to: number): number;
  keepKey(to: number): void;
  finish(): number;
}

export class FoldedBatches implements RecordBatches {
  readonly #kernel: FoldKernel;
  readonly #merge: BatchedMerge;
  readonly #codec: AnyCodec;
  readonly bytes: Buffer;
  readonly places: Int32Array;
  readonly first: number = FOLD_SCRATCH.offset / 4;
  /**
   * The number of keys in the batch. Each has one record, so this is also the number of records.
   */
  keys = 0;
  #hasEnded = false;

  /** `codec` is `int()`, which encodes both the values and the results. */
  constructor(merge: BatchedMerge, operation: keyof typeof OPERATIONS, codec: AnyCodec) {
    this.#kernel = merge.memory.kernel<FoldKernel>(code)!;
    this.#kernel.open(FOLD_SCRATCH.offset, BATCH_RECORDS, OPERATIONS[operation]);
    this.#merge = merge;
    this.#codec = codec;
    this.bytes = merge.bytes;
    this.places = merge.places;
  }

  get records(): number {
    return this.#merge.records;
  }

  /**
   * Throws the codec's error for a value that is damaged, and for a result that is not a safe
   * integer. `key` is then the key that caused the error.
   */
  nextBatch(): number {
    const kernel = this.#kernel;
    this.keys = 0;
    while (this.keys === 0 && !this.#hasEnded) {
      this.#checkResult();
      kernel.keepKey(this.#merge.keyRoom);
      const count = this.#merge.nextBatch();
      const from = 4 * this.#merge.first;
      this.keys = count > 0 ? kernel.fold(from, from + 4 * PLACE_WORDS * count) : kernel.finish();
      this.#hasEnded = count === 0 && kernel.isInexact.value === 0;
    }
    return this.keys;
  }

  /** The key whose values are being folded. */
  get key(): Pick<RecordSource, "keyBytes" | "keyStart" | "keyEnd"> {
    const { key, keyEnd } = this.#kernel;
    return { keyBytes: this.bytes, keyStart: key.value, keyEnd: keyEnd.value };
  }

  #checkResult(): void {
    const { badValue, isInexact, folded } = this.#kernel;
    if (isInexact.value !== 0) this.#codec.writeLast(new ByteWriter(), folded.value);
    if (badValue.value === 0) return;
    const at = badValue.value / 4;
    this.#codec.readLast(new ByteReader(this.bytes, this.places[at + 2], this.places[at + 3]));
  }
}

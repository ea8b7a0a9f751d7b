/**
 * The reduce's end of a hash shuffle (`packs.ts`). It reads the merged packs, and gives their records
 * group by group, as the merge of a sorted shuffle would. So reducers are the same for both.
 */

import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { KIB } from "../../../../base/limits.ts";
import type { MergedRuns } from "../../../shuffle/merge/merge-runs.ts";
import { PLACE_WORDS } from "../../../shuffle/record-batches.ts";
import type { RecordSource } from "../../../shuffle/record-source.ts";
import type { GroupedBatches } from "../shuffle/whole-groups.ts";
import { ChainedRecords } from "./chained-records.ts";
import { COUNT_BYTES, headEndOf, LENGTHS_BYTES } from "./packs.ts";
import { type GroupingTask, SpillingGroups } from "./spilling-groups.ts";

/** Smaller buckets are grouped together, so that batches are full. */
const GROUPED_BYTES_MIN = 256 * KIB;
const NO_BYTES = Buffer.alloc(0);

export class HashedRecords implements RecordSource, GroupedBatches {
  sameKey = false;
  readonly staysValid = false;
  keyBytes: Buffer = NO_BYTES;
  keyStart = 0;
  keyEnd = 0;
  valueBytes: Buffer = NO_BYTES;
  valueStart = 0;
  valueEnd = 0;
  records = 0;
  readonly bytes: Buffer;
  readonly places: Int32Array;
  readonly #packs: RecordSource;
  /** Whether `#packs` is at a pack that is not grouped yet; undefined until the shapes have ended. */
  #hasPack: boolean | undefined;
  readonly #chained: ChainedRecords | undefined;
  readonly #spilling: SpillingGroups;
  #spilled: Iterator<unknown> | undefined;
  readonly #record = new ByteReader();
  readonly #written = new ByteWriter();
  /** Indexes in `places`: the record that `next` will read, and the end of the batch. */
  #next = 0;
  #end = 0;

  constructor({ records, batches }: MergedRuns, task: GroupingTask) {
    this.#packs = records;
    this.#chained = batches && new ChainedRecords(batches.memory);
    this.#spilling = new SpillingGroups(task);
    this.bytes = this.#chained?.bytes ?? NO_BYTES;
    this.places = this.#chained?.places ?? new Int32Array(0);
  }

  next(): boolean {
    while (this.#next === this.#end) {
      if (this.#hasPack === undefined && this.#nextShapes()) return true;
      if (this.#spilled?.next().done === false) return this.#show(this.#record);
      this.#spilled = undefined;
      if (this.#nextBatch()) break;
      if (!this.#hasPack) return false;
      this.#groupBuckets();
    }
    const [{ places }, at] = [this, this.#next];
    this.keyBytes = this.valueBytes = this.bytes;
    this.keyStart = places[at]!;
    this.keyEnd = this.valueStart = places[at + 1]!;
    this.valueEnd = places[at + 3]!;
    this.sameKey = places[at + 4] !== 0;
    this.#next = at + PLACE_WORDS;
    return true;
  }

  get unread(): readonly [current: number, end: number] {
    return [this.#next - PLACE_WORDS, this.#spilled ? this.#next - PLACE_WORDS : this.#end];
  }

  skipTo(place: number): void {
    this.#next = place;
    this.next();
  }

  close(): void {
    this.#spilling.close();
  }

  /** The shapes come first, and are not packed. */
  #nextShapes(): boolean {
    const hasRecord = this.#packs.next();
    const { keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd } = this.#packs;
    if (hasRecord && keyBytes[keyStart] === 0)
      Object.assign(this, { keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd });
    else this.#hasPack = hasRecord;
    return this.#hasPack === undefined;
  }

  #nextBatch(): boolean {
    const count = this.#chained?.list() ?? 0;
    this.#next = this.#chained?.first ?? 0;
    this.#end = this.#next + PLACE_WORDS * count;
    this.records += count;
    return count > 0;
  }

  #show({ bytes, position, end }: ByteReader): true {
    this.keyBytes = this.valueBytes = bytes;
    this.keyStart = position + 1;
    this.keyEnd = this.valueStart = this.keyStart + bytes[position]!;
    this.valueEnd = end;
    this.sameKey = false;
    return true;
  }

  /** Reads the next buckets. Once the kernel has no room for a pack, all of them spill. */
  #groupBuckets(): void {
    const packs = this.#packs;
    let chained = this.#chained;
    chained?.clear();
    for (let bytes = 0, bucket = -1; this.#hasPack; this.#hasPack = packs.next()) {
      const own = packs.keyBytes.readUInt16BE(packs.keyEnd - 3);
      if (own !== bucket && bytes >= GROUPED_BYTES_MIN) break;
      bucket = own;
      bytes += packs.valueEnd - packs.valueStart;
      if (chained?.add(packs)) continue;
      if (chained) this.#spillChained(chained);
      chained = undefined;
      this.#spillPack();
    }
    if (chained) chained.chain();
    else this.#spilled = this.#spilling.records(this.#record);
  }

  /** Grouping them first does not change the order of the groups, or that within one. */
  #spillChained(chained: ChainedRecords): void {
    const { bytes, places, first } = chained;
    chained.chain();
    for (let count = chained.list(); count > 0; count = chained.list()) {
      for (let at = first; at < first + PLACE_WORDS * count; at += PLACE_WORDS)
        this.#spill(bytes, places[at]!, places[at + 1]!, 0, 0, places[at + 2]!, places[at + 3]!);
    }
    chained.clear();
  }

  #spillPack(): void {
    const { valueBytes: bytes, valueStart: head, valueEnd } = this.#packs;
    const headEnd = headEndOf(this.#packs);
    for (let at = headEnd + COUNT_BYTES; at < valueEnd;) {
      const [keyEnd, value] = [at + 1 + bytes[at]!, at + LENGTHS_BYTES + bytes[at]!];
      const end = value + bytes.readUInt32LE(keyEnd);
      this.#spill(bytes, at + 1, keyEnd, head, headEnd, value, end);
      at = end;
    }
  }

  #spill(
    bytes: Buffer,
    key: number,
    keyEnd: number,
    head: number,
    headEnd: number,
    value: number,
    valueEnd: number,
  ): void {
    const written = this.#written;
    written.position = 0;
    written.writeByte(keyEnd - key);
    written.writeBytes(bytes, key, keyEnd);
    written.writeBytes(bytes, head, headEnd);
    written.writeBytes(bytes, value, valueEnd);
    this.#spilling.add(written.bytes, 0, written.position);
  }
}

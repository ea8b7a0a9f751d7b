/**
 * The reduce's end of a dataset's shuffle: reads what `shuffle-writer.ts` has sent, group by group.
 */

import { readInt } from "../../../../api/codec/int.ts";
import { assert } from "../../../../base/assert.ts";
import { ByteReader } from "../../../../base/bytes/bytes.ts";
import { currentSlotMemory } from "../../../../kernels/slot-memory.ts";
import { GroupedSource } from "../../../shuffle/groups/group.ts";
import { PLACE_WORDS } from "../../../shuffle/record-batches.ts";
import type { RecordSource } from "../../../shuffle/record-source.ts";
import type { ProgressCells } from "../../../task/progress.ts";
import type { AskedPlaces } from "../encoding/asked-date.ts";
import { RecordDecoder, readNumber } from "../encoding/record-decoder.ts";
import type { ChunkReader } from "../vectors/chunks.ts";
import type { Vector } from "../vectors/vector.ts";
import { type GroupedBatches, WholeGroups } from "./whole-groups.ts";

/** A merge, or the records of a hash shuffle. `batches` are the same records. */
interface GroupedRecords {
  readonly records: RecordSource;
  readonly batches: GroupedBatches | undefined;
}

export class ShuffleGroups {
  /** The channel of the current group. */
  channel = -1;
  /** How many bytes of a key say so. */
  channelBytes = 0;
  /** At what the channel has written for the current record. */
  readonly value: ByteReader = new ByteReader();
  /** The map task that has sent the current record, unless `nextInMemory` has found it. */
  task = 0;
  /** The keys and values as they are. */
  readonly source: GroupedSource;
  /** The number of groups so far. */
  groups = 0;
  readonly #progress: ProgressCells;
  /** By map task. Many share one; see `decodersFor`. */
  readonly decoders: RecordDecoder[] = [];
  #decoder: RecordDecoder | undefined;
  #shapeRecords = 0;
  readonly merge: GroupedBatches | undefined;
  readonly #whole: WholeGroups | undefined;
  /** After `nextInMemory`: the current one of the whole groups or -1, and its unread records. */
  #group = -1;
  #record = 0;
  #end = 0;

  constructor({ records, batches }: GroupedRecords, progress: ProgressCells) {
    this.merge = batches;
    this.#whole = batches && new WholeGroups(batches, currentSlotMemory()!, this.decoders);
    this.source = new GroupedSource(records, (bytes, start, end) => start + bytes[end - 1]!);
    this.#progress = progress;
  }

  /** The number of records so far. */
  get records(): number {
    return this.source.records - this.#shapeRecords;
  }

  /** Moves before the first record of the next group; false if there is none. */
  nextGroup(): boolean {
    const { source, value } = this;
    assert(this.#group < 0, "the groups in memory are read to their end");
    if (!source.nextGroup()) return false;
    if (source.keyBytes[0] === 0) {
      this.#readShapes();
      if (!source.nextGroup()) return false;
    }
    value.reset(source.keyBytes, 0, source.keyEnd);
    this.channel = readInt(value, "channel");
    this.channelBytes = value.position;
    this.groups++;
    return true;
  }

  /** Ends the current group. Returns the channel of the next one; -1 if there is none. */
  endGroup(): number {
    const { source, value } = this;
    if (!source.endGroup()) return -1;
    value.reset(source.recordKeyBytes, source.recordKeyStart, source.recordKeyEnd);
    return readInt(value, "channel");
  }

  /** As `nextGroup`, but it stays before a group of another channel. */
  nextInChannel(): boolean {
    if (this.endGroup() !== this.channel) return false;
    this.groups++;
    return this.source.nextGroup();
  }

  /**
   * As `nextInChannel`, for a reducer that reads all values and no key. A kernel finds the groups
   * that are in memory, so the source stays before them meanwhile. Call it until it returns false.
   */
  nextInMemory(): boolean {
    const whole = this.#whole;
    if (whole === undefined) return this.nextInChannel();
    if (this.#group >= 0 && ++this.#group === whole.count) {
      this.merge!.skipTo(this.merge!.unread[0] + this.#end * PLACE_WORDS);
      this.#group = -1;
    }
    if (this.#group < 0) {
      if (this.endGroup() !== this.channel) return false;
      if (this.wholeGroups(Number.POSITIVE_INFINITY)!.count === 0) return this.nextInChannel();
      this.value.reset(whole.bytes, 0, whole.bytes.length);
      this.#group = this.#record = 0;
    }
    this.#end = whole.starts[this.#group + 1]!;
    this.groups++;
    return true;
  }

  /** Changes when the merge has other records in memory. */
  get merged(): number {
    return this.merge?.records ?? 0;
  }

  /** After `endGroup`: the next groups, up to one with more than `recordsMax` records. */
  wholeGroups(recordsMax: number): WholeGroups | undefined {
    this.#whole?.find(recordsMax, this.value.position - this.source.recordKeyStart);
    return this.#whole;
  }

  /** Within a group: its next records. */
  restOfGroup(): WholeGroups | undefined {
    this.#whole?.findRest();
    return this.#whole;
  }

  /** Moves past records that one of these two has given, and that end so many groups. */
  skip(records: number, groups: number): void {
    this.merge!.skipTo(this.merge!.unread[0] + records * PLACE_WORDS);
    this.source.records += records;
    this.groups += groups;
  }

  /** Before the first group: what each map task has noted for writers, if they all have. */
  readSummaries(): unknown[][] {
    return this.source.nextGroup() ? this.#readShapes() : [];
  }

  #readShapes(): unknown[][] {
    const summaries: unknown[][] = [];
    const { source, value } = this;
    const byTask = new Map<number, string>();
    for (; source.next(); this.#shapeRecords++) {
      value.reset(source.valueBytes, source.valueStart, source.valueEnd);
      const task = readNumber(value);
      const text = value.bytes.toString("utf8", value.position, value.end);
      const [shapes, noted] = text.split("\n") as [string, string?];
      if (noted !== undefined) summaries.push(JSON.parse(noted));
      byTask.set(task, shapes);
    }
    const decoders = decodersFor(byTask.values());
    for (const [task, shapes] of byTask) this.decoders[task] = decoders.get(shapes)!;
    return summaries;
  }

  /** Moves to the next record of the group; false after the last. */
  next(): boolean {
    const { source } = this;
    if (this.#group >= 0) {
      if (this.#record === this.#end) return false;
      source.records++;
      this.#decoder = this.#whole!.decoderAt(this.#record);
      this.value.position = this.#whole!.values[this.#record++]!;
      return true;
    }
    if (!source.next()) return false;
    this.reset(source.valueBytes, source.valueStart, source.valueEnd);
    return true;
  }

  /** Makes a value the current one. It may be a copy of an earlier one. */
  reset(bytes: Buffer, start: number, end: number): void {
    this.#progress.showAlive();
    this.value.reset(bytes, start, end);
    this.task = readNumber(this.value);
    this.#decoder = this.decoders[this.task];
  }

  /** Decodes the next thing in the current value. */
  read(): unknown {
    return this.#decoder!.read(this.value);
  }

  /** The same, with `RecordDecoder.readAsked`. */
  readAsked(places: AskedPlaces | undefined): unknown {
    return this.#decoder!.readAsked(this.value, places);
  }

  /** Moves past it. */
  skipValue(): void {
    this.#decoder!.skip(this.value);
  }

  /** Decodes the current value, which is a column chunk, and counts its rows as records. */
  readChunk(reader: ChunkReader): Vector {
    const chunk = reader.read(this.value.bytes, this.value.position);
    this.source.records += chunk.length - 1;
    return chunk;
  }

  /** Where the order within the group begins in `source.recordKeyBytes`. */
  get orderStart(): number {
    const { recordKeyBytes, recordKeyStart, recordKeyEnd } = this.source;
    return recordKeyStart + recordKeyBytes[recordKeyEnd - 1]!;
  }
}

/**
 * By the JSON of a task's shapes. A list that begins a longer one gets the decoder of that, since
 * groups are reduced in batches only if their records have one decoder.
 */
function decodersFor(lists: Iterable<string>): Map<string, RecordDecoder> {
  const decoders = new Map<string, RecordDecoder>();
  // Without its last bracket, a list sorts just before those that begin with it.
  const starts = Array.from(new Set(lists), (it) => it.slice(0, -1)).sort();
  let decoder: RecordDecoder | undefined;
  for (let at = starts.length - 1; at >= 0; at--) {
    const list = `${starts[at]}]`;
    if (!starts[at + 1]?.startsWith(starts[at]!)) decoder = new RecordDecoder(JSON.parse(list));
    decoders.set(list, decoder!);
  }
  return decoders;
}

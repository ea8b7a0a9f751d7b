/**
 * Sends the entries of a partial aggregate's hash table (`group-states.ts`) as records. A kernel
 * writes them, a slice at a time. JavaScript stages the states that the table does not hold whole,
 * and sends the few entries that the kernel cannot write.
 */

import { ByteViews } from "../../../../base/bytes/byte-views.ts";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { copyBytes } from "../../../../base/bytes/copy-bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { code } from "../../../../kernels/generated/measures.ts";
import { ENTRY_HEAD_BYTES, type GroupTable } from "../../../../kernels/group-table.ts";
import {
  CONSTANTS,
  LIST,
  RESTS,
  SLICE_ROWS,
  SLOTS,
  SLOTS_BYTES,
  STAGED,
  STAGED_BYTES,
} from "../../../../kernels/row-lists.ts";
import type { Accumulator, StateWriter } from "../../aggregates/aggregate.ts";
import { PIECE_BYTES } from "../../aggregates/values/grouped-values.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import type { RowBytes } from "../batches/row-bytes.ts";
import { objectKeyOf } from "../encoding/keys.ts";
import { RecordDecoder } from "../encoding/record-decoder.ts";
import { SHAPES } from "../encoding/record-format.ts";
import { writeKeyValue } from "../groups/groups.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { type StateRest, sendGroup, stateWriterOf } from "./accumulators.ts";
import { WRITTEN_STEP } from "./state-layout.ts";

export interface SentMeasure {
  /** Undefined if the kernel cannot write its state. */
  readonly steps: readonly number[] | undefined;
  /** How many it has in an entry. */
  readonly doubles: number;
  readonly write: (entry: number, to: StateWriter) => void;
  /** Has what `write` leaves out. */
  readonly rest: StateRest | undefined;
}

export interface TableParts {
  readonly operator: OperatorOf<"aggregate">;
  readonly writer: ChannelWriter;
  readonly rows: RowBytes;
  readonly table: GroupTable;
  readonly accumulators: readonly (Accumulator | undefined)[];
}

interface Functions {
  writeRecords(...numbers: number[]): number;
  readonly stopped: { readonly value: number };
}

const HEADS = CONSTANTS;
const PLAN = CONSTANTS + 32;
const OBJECT = CONSTANTS + 8192;
const OBJECT_FIELDS_MAX = 64;
/** Where the staged states of each entry begin, and where the last ones end. */
const STAGED_STARTS = RESTS;

export class StateSender {
  readonly #parts: TableParts;
  readonly #decoder: RecordDecoder;
  readonly #reader = new ByteReader();
  readonly #sent: StateWriter;
  readonly #staged: StateWriter;

  constructor(parts: TableParts) {
    const { encoder } = parts.writer;
    this.#parts = parts;
    this.#decoder = new RecordDecoder(encoder.shapes);
    this.#sent = stateWriterOf(parts.writer);
    this.#staged = stateWriterOf({ value: new ByteWriter(), encoder });
  }

  /** In the order of the entries. It overwrites the lists and the slots. */
  sendAll(measures: readonly SentMeasure[]): void {
    const { operator, writer, rows, table } = this.#parts;
    const { keyHead, valueHead } = writer;
    const functions = rows.memory.kernel<Functions>(code)!;
    const steps = measures.flatMap((it) => it.steps ?? WRITTEN_STEP - it.doubles);
    rows.bytes.set(keyHead, HEADS);
    rows.bytes.set(valueHead, HEADS + 16);
    rows.words.set([...steps, 0], PLAN / 4);
    const layout = [table.statesBytes, PLAN, HEADS, keyHead.length, valueHead.length];
    // The kernel does not know the size of logged values before it writes them.
    const room = [SLOTS, SLOTS + SLOTS_BYTES - PIECE_BYTES, LIST.starts, SLICE_ROWS];
    const object = operator.grouping?.names === undefined ? this.#placeObject() : 0;
    const staged = measures.filter((it) => it.steps === undefined);
    for (let entry = table.first; entry < table.end;) {
      const end = object === undefined ? entry : staged[0] ? this.#stage(entry, staged) : table.end;
      if (end === entry) entry = this.#sendOne(entry, measures);
      for (let done = 0; entry < end;) {
        const starts = staged[0] ? STAGED_STARTS + 4 * done : 0;
        const count = functions.writeRecords(entry, end, ...layout, ...room, object!, starts);
        if (count > 0) writer.sendRows(rows, count);
        entry = count > 0 ? functions.stopped.value : this.#sendOne(entry, measures);
        done += count || 1;
      }
    }
  }

  /** Stages the states of a slice, and returns its end. It stops before an entry that is large. */
  #stage(first: number, measures: readonly SentMeasure[]): number {
    const { rows, table, accumulators } = this.#parts;
    const [to, starts] = [this.#staged.bytes, rows.words.subarray(STAGED_STARTS / 4)];
    let [entry, count] = [first, 0];
    to.position = 0;
    starts[0] = STAGED;
    for (; entry < table.end && count < SLICE_ROWS; entry = (this.#keyEnd(entry) + 7) & -8) {
      for (let i = 0; i < measures.length; i++) {
        const start = to.position;
        to.reserve(4);
        to.position += 4;
        measures[i]!.write(entry, this.#staged);
        views.of(to.bytes).setInt32(start, to.position - start - 4, true);
      }
      if (to.position > STAGED_BYTES || accumulators.some(hasMore)) break;
      starts[++count] = STAGED + to.position;
    }
    copyBytes(to.bytes, 0, starts[count]! - STAGED, rows.bytes, STAGED);
    return entry;
  }

  /** Tells the kernel how to write keys that are objects of the first one's shape, if it can. */
  #placeObject(): number | undefined {
    const [{ operator, table }, { bytes }] = [this.#parts, this.#parts.rows];
    if (operator.grouping === undefined) return undefined;
    const key = this.#keyStart(table.first);
    const names = this.#decoder.shapes[bytes.readUInt16BE(key) - (SHAPES << 8)];
    if (names === undefined || names.length > OBJECT_FIELDS_MAX) return undefined;
    const { expected } = operator.grouping;
    const { before, sorted, after } = expected
      ? { before: [0], sorted: [...expected], after: [] }
      : objectKeyOf(names);
    const areAll = sorted.length === names.length && sorted.every((it) => names.includes(it));
    if (!areAll || after.length > 255) return undefined;
    if (expected) noteFastPath("record keys", table.count);
    const head = [bytes[key]!, bytes[key + 1]!, names.length, before[0]!, after.length];
    bytes.set([...head, ...sorted.map((name) => names.indexOf(name)), ...after], OBJECT);
    return OBJECT;
  }

  /** Returns the next entry. */
  #sendOne(entry: number, measures: readonly SentMeasure[]): number {
    const { writer, rows } = this.#parts;
    writer.begin();
    this.writeKey(writer.key, entry);
    writer.endGroup();
    writer.value.writeBytes(rows.bytes, this.#keyStart(entry), this.#keyEnd(entry));
    for (const { write } of measures) write(entry, this.#sent);
    sendGroup(
      writer,
      measures.map(({ rest }) => rest),
      this.#sent,
    );
    return (this.#keyEnd(entry) + 7) & -8;
  }

  /** Appends an entry's key as the shuffle has it. */
  writeKey(to: ByteWriter, entry: number): void {
    const [{ rows, operator }, reader] = [this.#parts, this.#reader];
    reader.reset(rows.bytes, this.#keyStart(entry), this.#keyEnd(entry));
    while (reader.position < reader.end)
      writeKeyValue(to, this.#decoder.read(reader), operator.grouping!);
  }

  #keyStart(entry: number): number {
    return entry + ENTRY_HEAD_BYTES + this.#parts.table.statesBytes;
  }

  #keyEnd(entry: number): number {
    return this.#keyStart(entry) + this.#parts.rows.words[(entry >> 2) + 1]!;
  }
}

const views = new ByteViews();

function hasMore(accumulator: Accumulator | undefined): boolean {
  return accumulator?.hasMore === true;
}

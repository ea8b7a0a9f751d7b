/**
 * The hash table of a partial aggregate. Kernels fold columns into its states, and write them as
 * accumulators do. A group's key in the table is its values as a record has them. What kernels
 * cannot fold, such as the least string, goes to the accumulators; the last state of an entry is
 * then its number there, plus 1.
 */

import { ExactSum } from "../../../../api/aggregates/exact-sum.ts";
import { type Column, valueAt } from "../../../../api/batch.ts";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { KeyTable } from "../../../../base/bytes/key-table.ts";
import { dateAt } from "../../../../base/fine-date.ts";
import { code as choices } from "../../../../kernels/generated/choices.ts";
import { code } from "../../../../kernels/generated/measures.ts";
import { ENTRY_HEAD_BYTES, GroupTable } from "../../../../kernels/group-table.ts";
import {
  CONSTANTS,
  LIST,
  RESTS,
  SLICE_ROWS,
  SLOTS,
  SLOTS_BYTES,
} from "../../../../kernels/row-lists.ts";
import type { Accumulator, Kernel, StateWriter } from "../../aggregates/aggregate.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { KeyCodes } from "../batches/key-codes.ts";
import type { RowBytes } from "../batches/row-bytes.ts";
import { objectKeyOf, writeKey } from "../encoding/keys.ts";
import { RecordDecoder } from "../encoding/record-decoder.ts";
import { SHAPES } from "../encoding/record-format.ts";
import type { FlowTask } from "../flow-task.ts";
import { tableBytesOf } from "../shuffle/channel.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { accumulatorsOf, STATES, stateWriterOf } from "./accumulators.ts";
import {
  accumulates,
  exactOf,
  initialOf,
  STEP,
  STEPS,
  stepsOf,
  type TableStates,
  writeSteps,
} from "./state-layout.ts";

type Functions = Record<Kernel | "encoded" | "writeRecords", (...numbers: number[]) => number> & {
  readonly stopped: { readonly value: number };
};

const { COUNT, CHOSEN, CHOSEN_DATE, SUM, DISTINCT } = STEP;
/** About the size of an accumulator's state for one group. */
const STATE_BYTES = 32;
const MEASURES_MAX = 256;
/** Sums that doubles cannot hold take about 200 bytes each. */
const RESTS_MAX = 20_000;
const HEADS = CONSTANTS;
const PLAN = CONSTANTS + 32;
const OBJECT = CONSTANTS + 4096;

/** What a measure's states hold, if not plain numbers: digits with this scale, or encoded values. */
export type StateForm = number | "encoded" | undefined;

export class GroupStates {
  readonly table: GroupTable;
  readonly codes: KeyCodes;
  readonly #task: FlowTask;
  readonly #operator: OperatorOf<"aggregate">;
  readonly #writer: ChannelWriter;
  readonly #states: StateWriter;
  readonly #decoder: RecordDecoder;
  readonly #rows: RowBytes;
  readonly #functions: Functions;
  readonly #doubles: Float64Array;
  /** Where the states of each measure begin in an entry. */
  readonly #offsets: number[] = [];
  /** By the address of a sum: what its doubles cannot hold. */
  readonly #rests = new Map<number, ExactSum>();
  readonly #accumulators: readonly (Accumulator | undefined)[];
  /** For each `min` and `max`: what its state in the table is, once that has got a value. */
  readonly #kinds: ("number" | "date" | undefined)[] = [];
  readonly #memory: TableStates;
  #forms: readonly StateForm[] = [];
  /** They write the states that are digits. */
  #ofDigits: readonly Accumulator[] | undefined;
  /** How many groups the accumulators have, and the group of each row of a slice. */
  #folded = 0;
  readonly #groups = new Int32Array(SLICE_ROWS);
  /**
   * Keys such as `null` and `undefined` are one group with two entries, whose records may take
   * turns. If their order matters, the first entry gets all values. These are the keys of the
   * shuffle, the first entry's number for each, and that number for each entry.
   */
  readonly #shared: { keys: KeyTable; firsts: number[]; numbers: number[] } | undefined;

  private constructor(
    task: FlowTask,
    operator: OperatorOf<"aggregate">,
    writer: ChannelWriter,
    [rows, table]: readonly [RowBytes, GroupTable],
  ) {
    this.table = table;
    this.codes = new KeyCodes(table, rows);
    this.#task = task;
    this.#operator = operator;
    this.#writer = writer;
    this.#states = stateWriterOf(writer);
    this.#decoder = new RecordDecoder(writer.encoder.shapes);
    this.#rows = rows;
    this.#functions = rows.memory.kernel<Functions>(code)!;
    this.#doubles = new Float64Array(rows.memory.buffer);
    this.#memory = { bytes: rows.bytes, doubles: this.#doubles, rests: this.#rests };
    this.#accumulators = accumulatorsOf(task, operator).map((accumulator, index) =>
      accumulates(operator.measures[index]!.kind) ? accumulator : undefined,
    );
    // Entries are sent in the order of their first records, which is enough for `first`.
    const others = operator.measures.filter(({ kind }) => kind !== "first" && accumulates(kind));
    if (others.some(({ kind }) => AGGREGATES[kind].isOrderSensitive))
      this.#shared = { keys: new KeyTable(), firsts: [], numbers: [] };
    let offset = ENTRY_HEAD_BYTES;
    for (const { kind } of operator.measures) {
      this.#offsets.push(offset);
      offset += 8 * stepsOf(kind).flatMap(initialOf).length;
    }
  }

  /** The first of `shares` tables of the channel. Undefined if it has no room. */
  static of(
    task: FlowTask,
    operator: OperatorOf<"aggregate">,
    writer: ChannelWriter,
    rows: RowBytes,
    shares: number,
  ): GroupStates | undefined {
    const { measures } = operator;
    if (measures.length > MEASURES_MAX) return undefined;
    const initial = measures.flatMap(({ kind }) => stepsOf(kind).flatMap(initialOf));
    if (measures.some(({ kind }) => accumulates(kind))) initial.push(0);
    const table = GroupTable.of(
      rows.memory,
      [writer.channel, task.work.shuffles.length, 0, shares],
      initial,
    );
    return table && new GroupStates(task, operator, writer, [rows, table]);
  }

  /** Whether the state of a `min` or a `max` in the table takes such values. */
  takes(measure: number, kind: "number" | "date"): boolean {
    this.#kinds[measure] ??= kind;
    return this.#kinds[measure] === kind;
  }

  /**
   * Sends the states if the next rows might not fit, or have other `forms`, by measure.
   * It overwrites the lists and the slots.
   */
  makeRoom(forms: readonly StateForm[] = []): void {
    const hasOtherForms = this.#offsets.some((_, at) => forms[at] !== this.#forms[at]);
    let bytes = this.#shared && this.#folded > 0 ? this.#shared.keys.sizeBytes : 0;
    for (const accumulator of this.#folded > 0 ? this.#accumulators : [])
      if (accumulator !== undefined) bytes += accumulator.extraBytes + this.#folded * STATE_BYTES;
    const isFull = this.#rests.size > RESTS_MAX || bytes > tableBytesOf(this.#task);
    if (this.table.isFull() || this.table.isStale || isFull || hasOtherForms) this.send();
    this.#forms = forms;
  }

  /**
   * Folds the rows that were just looked up. `columns` has the address of each measure's
   * numbers: 0 to count all rows, and undefined for none. `others` has the columns for the
   * accumulators.
   */
  fold(
    rows: number,
    count: number,
    columns: readonly (number | undefined)[],
    others: readonly (Column | undefined)[],
  ): void {
    const functions = this.#functions;
    this.table.noteHits(count);
    if (others.some(Boolean)) this.#foldPlainly(rows, count, others);
    for (const [index, { kind }] of this.#operator.measures.entries()) {
      const [offset, values] = [this.#offsets[index]!, columns[index]];
      if (values === undefined) continue;
      const kernel = AGGREGATES[kind].kernel!;
      if (STEPS[kernel].length === 1) {
        functions[kernel](count, LIST.entries, offset, rows, values);
        continue;
      }
      this.#addRests(functions.sum(count, LIST.entries, offset, rows, values, RESTS));
      if (kernel !== "squares") continue;
      const squares = offset + 8 * (COUNT + SUM);
      this.#addRests(functions.squares(count, LIST.entries, squares, rows, values, RESTS));
    }
  }

  /** Adds numbers to the sets of the rows that were just looked up. Returns the rows left over. */
  addDistinct(measure: number, rows: number, count: number, values: number): Int32Array {
    const places = [LIST.entries, this.#offsets[measure]!, rows, values, DISTINCT, LIST.chosen];
    const left = this.#choices.distinct(count, ...places);
    return this.#rows.words.subarray(LIST.chosen >> 2, (LIST.chosen >> 2) + left);
  }

  /** Chooses among the values that the lists have for the rows that were just looked up. */
  choose(measure: number, rows: number, count: number, keys: number): void {
    const sign = AGGREGATES[this.#operator.measures[measure]!.kind].chooses!;
    const places = [LIST.entries, this.#offsets[measure]!, rows, keys];
    this.#choices.encoded(count, ...places, sign, LIST.starts, LIST.ends);
  }

  get #choices(): Functions {
    return this.#rows.memory.kernel<Functions>(choices)!;
  }

  #foldPlainly(first: number, count: number, columns: readonly (Column | undefined)[]): void {
    const [{ words }, doubles, groups] = [this.#rows, this.#doubles, this.#groups];
    const offset = ENTRY_HEAD_BYTES + this.table.statesBytes - 8;
    for (let i = 0; i < count; i++) {
      const entry = words[(LIST.entries >> 2) + i]!;
      const at = (entry + offset) >> 3;
      doubles[at] ||= this.#startGroup(entry);
      groups[i] = this.#shared?.numbers[doubles[at]! - 1] ?? doubles[at]! - 1;
    }
    const rows = words.subarray(first >> 2, (first >> 2) + count);
    for (const [index, column] of columns.entries()) {
      const accumulator = this.#accumulators[index];
      if (column === undefined || accumulator!.addColumn?.(groups, column, rows)) continue;
      for (let i = 0; i < count; i++) accumulator!.add(groups[i]!, valueAt(column, rows[i]!));
    }
  }

  #startGroup(entry: number): number {
    const shared = this.#shared;
    for (const accumulator of this.#accumulators) accumulator?.start(this.#folded);
    if (shared !== undefined) {
      sharedKey.position = 0;
      this.#writeKey(sharedKey, entry);
      const { count } = shared.keys;
      const key = shared.keys.add(sharedKey.bytes, sharedKey.position);
      if (key === count) shared.firsts[key] = this.#folded;
      shared.numbers[this.#folded] = shared.firsts[key]!;
    }
    return ++this.#folded;
  }

  /** Appends an entry's key as the shuffle has it. Returns where it is in the entry. */
  #writeKey(to: ByteWriter, entry: number): readonly [start: number, end: number] {
    const { bytes, words } = this.#rows;
    const start = entry + ENTRY_HEAD_BYTES + this.table.statesBytes;
    const end = start + words[entry / 4 + 1]!;
    for (reader.reset(bytes, start, end); reader.position < end; )
      writeKey(to, this.#decoder.read(reader), this.#operator.site);
    return [start, end];
  }

  #addRests(end: number): void {
    for (let at = RESTS / 8; at < end / 8; at += 2) {
      const sum = this.#doubles[at]!;
      if (!this.#rests.has(sum)) this.#rests.set(sum, new ExactSum());
      this.#rests.get(sum)!.add(this.#doubles[at + 1]!);
    }
  }

  /** Sends all states, in the order of their groups' first records, and empties the table. */
  send(): void {
    const [{ table }, rows, writer] = [this, this.#rows, this.#writer];
    const { keyHead, valueHead } = writer;
    const counters = this.#task.context.task;
    counters.COMBINE_INPUT_RECORDS += table.keys;
    counters.COMBINE_OUTPUT_RECORDS += table.count;
    rows.bytes.set(keyHead, HEADS);
    rows.bytes.set(valueHead, HEADS + 16);
    const steps = this.#operator.measures.flatMap(({ kind }, index) =>
      this.#kinds[index] === "date" ? [CHOSEN_DATE] : stepsOf(kind),
    );
    rows.words.set([...steps, 0], PLAN / 4);
    const layout = [table.statesBytes, PLAN, HEADS, keyHead.length, valueHead.length];
    const room = [SLOTS, SLOTS + SLOTS_BYTES, LIST.starts, SLICE_ROWS];
    const object = this.#operator.grouping?.names === undefined ? this.#placeObject() : 0;
    const hasDigits = this.#forms.some((form) => typeof form === "number");
    const isPlain = object === undefined || hasDigits || this.#rests.size + this.#folded > 0;
    for (let entry = table.first; entry < table.end; ) {
      const count = isPlain
        ? 0
        : this.#functions.writeRecords(entry, table.end, ...layout, ...room, object);
      if (count > 0) writer.sendRows(rows, count);
      entry = count > 0 ? this.#functions.stopped.value : this.#sendPlainly(entry);
    }
    table.clear();
    this.#rests.clear();
    this.#shared?.keys.clear();
    this.#folded = 0;
  }

  /** Tells the kernel how to write keys that are objects of the first one's shape, if it can. */
  #placeObject(): number | undefined {
    const [{ table }, { bytes }] = [this, this.#rows];
    if (this.#operator.grouping === undefined || table.count === 0) return undefined;
    const key = table.first + ENTRY_HEAD_BYTES + table.statesBytes;
    const names = this.#decoder.shapes[bytes.readUInt16BE(key) - (SHAPES << 8)];
    const { before, sorted, after } = objectKeyOf(names ?? []);
    if (names === undefined || after.length > 255) return undefined;
    const head = [bytes[key]!, bytes[key + 1]!, names.length, before[0]!, after.length];
    bytes.set([...head, ...sorted.map((name) => names.indexOf(name)), ...after], OBJECT);
    return OBJECT;
  }

  /** Returns the next entry. */
  #sendPlainly(entry: number): number {
    const [writer, { bytes }] = [this.#writer, this.#rows];
    writer.begin();
    const [start, end] = this.#writeKey(writer.key, entry);
    writer.endGroup();
    writer.key.writeByte(STATES);
    writer.value.writeBytes(bytes, start, end);
    // A measure without steps has given each group a number.
    const group = this.#folded > 0 ? this.#doubles[start / 8 - 1]! - 1 : -1;
    for (const [index, { kind }] of this.#operator.measures.entries()) {
      const [at, accumulator] = [(entry + this.#offsets[index]!) / 8, this.#accumulators[index]];
      const [isDate, form, steps] = [
        this.#kinds[index] === "date",
        this.#forms[index],
        stepsOf(kind),
      ];
      if (typeof form === "number") {
        this.#writeExact(index, at, form);
        continue;
      }
      if (accumulator === undefined || group < 0 || form === "encoded") {
        writeSteps(writer.value, this.#memory, at, steps, isDate);
        continue;
      }
      const chosen = steps[0] === CHOSEN ? this.#doubles[at]! : Number.NaN;
      if (!Number.isNaN(chosen)) accumulator.add(group, isDate ? dateAt(chosen) : chosen);
      accumulator.write(group, this.#states);
    }
    writer.send();
    return (end + 7) & -8;
  }

  #writeExact(measure: number, at: number, scale: number): void {
    this.#ofDigits ??= accumulatorsOf(this.#task, this.#operator);
    const accumulator = this.#ofDigits[measure]!;
    accumulator.start(0);
    accumulator.add(0, exactOf(this.#memory, at, this.#operator.measures[measure]!.kind, scale));
    accumulator.write(0, this.#states);
  }
}

const [reader, sharedKey] = [new ByteReader(), new ByteWriter()];

/**
 * The batch form of `quantile`, `countDistinct` and `list` in a map task. A kernel holds the values
 * of one measure beside the table of groups (`assembly/value-log.ts`), and writes the states that
 * the measure's accumulator would. Between two sends, all values of a log are of one kind.
 */

import { type Column, longsOf, type TextColumn } from "../../../../api/batch.ts";
import type { MeasureKind } from "../../../../api/dataset/nodes.ts";
import { clearBytes } from "../../../../base/bytes/copy-bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { code as sending } from "../../../../kernels/generated/measures.ts";
import { code } from "../../../../kernels/generated/value-log.ts";
import { type GroupTable, shareOf } from "../../../../kernels/group-table.ts";
import { LIST, SLICE_ROWS, SLOTS, STAGED } from "../../../../kernels/row-lists.ts";
import type { MemoryArea } from "../../../../kernels/slot-memory.ts";
import type { StateWriter } from "../../aggregates/aggregate.ts";
import { hashedKey, KEY_MARK } from "../../aggregates/count-distinct.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import { heldValuesMax, PIECE_BYTES } from "../../aggregates/values/grouped-values.ts";
import { fieldsOf } from "../batches/columns.ts";
import { ROW_BYTES_MAX, type RowBytes } from "../batches/row-bytes.ts";
import { keyParts, valueParts } from "../batches/row-parts.ts";
import type { RecordEncoder } from "../encoding/record-encoder.ts";
import { LOG_KINDS, LOGGED_STEP, type LogKind, offsetsOf } from "./state-layout.ts";
import type { SentMeasure, TableParts } from "./state-sender.ts";

type Functions = Record<
  "addNumbers" | "addLongs" | "addItems" | "addTexts" | "findTexts" | "order",
  (...numbers: number[]) => number
>;

interface Pieces {
  writePiece(...numbers: number[]): number;
  readonly unwritten: { readonly value: number };
}

const [BYTES_END, LATEST] = [0, 1];
const HEAD_BYTES = 32 + 8 * 4096;
const [NOTE_BYTES, WORD_BYTES, SLOTS_BYTES_MIN] = [12, 8, 256];
/** The most that a row adds, unless it is an item. */
const ROW_BYTES = NOTE_BYTES + WORD_BYTES + 256;
const LOG_BYTES_MIN = HEAD_BYTES + 4 * ROW_BYTES_MAX;

/** The values of a batch, ready to be added slice by slice. */
export interface LoggedColumn {
  readonly kind: LogKind;
  readonly rowsMax: number;
  /** `entries` and `rows` are the addresses of lists. */
  add(entries: number, rows: number, count: number): void;
}

/** The second half of a table's room. Undefined if it needs no log, or that is too little. */
export function roomForLogs(
  operator: TableParts["operator"],
  room: MemoryArea,
): MemoryArea | undefined {
  const [half, { length }] = [shareOf(room, 1, 2), holdersOf(operator)];
  return length > 0 && half.end - half.start >= length * LOG_BYTES_MIN ? half : undefined;
}

/** By measure. */
export function logsOf(parts: TableParts, room: MemoryArea): (ValueLog | undefined)[] {
  const [holders, logs] = [holdersOf(parts.operator), [] as ValueLog[]];
  for (const [share, measure] of holders.entries())
    logs[measure] = new ValueLog(parts, measure, shareOf(room, share, holders.length));
  return logs;
}

function holdersOf({ measures }: TableParts["operator"]): number[] {
  return measures.flatMap(({ kind }, index) => (AGGREGATES[kind].holdsValues ? index : []));
}

export class ValueLog {
  readonly #rows: RowBytes;
  readonly #table: GroupTable;
  readonly #functions: Functions;
  readonly #head: Int32Array;
  readonly #start: number;
  readonly #end: number;
  /** Where an entry has the measure's state. */
  readonly #offset: number;
  readonly #pieceBytes: number;
  /** A slice adds at most the bytes of so many rows. */
  readonly #rowsMax: number;

  constructor({ rows, table, operator }: TableParts, measure: number, { start, end }: MemoryArea) {
    this.#rows = rows;
    this.#table = table;
    this.#functions = rows.memory.kernel<Functions>(code)!;
    this.#head = rows.words.subarray(start / 4);
    this.#start = start;
    this.#end = end - SLOTS_BYTES_MIN;
    this.#offset = offsetsOf(operator.measures)[measure]!;
    this.#pieceBytes = Math.floor(PIECE_BYTES / holdersOf(operator).length);
    this.#rowsMax = Math.min(SLICE_ROWS, Math.floor((end - start - HEAD_BYTES) / ROW_BYTES / 3));
    this.clear();
  }

  get #count(): number {
    return (this.#end - this.#head[LATEST]!) / NOTE_BYTES;
  }

  /** Whether it must be sent before the next slice. */
  get isFull(): boolean {
    const free = this.#head[LATEST]! - this.#head[BYTES_END]! - WORD_BYTES * this.#count;
    return free < ROW_BYTES * this.#rowsMax || this.#count >= heldValuesMax(this.#table.count);
  }

  clear(): void {
    clearBytes(this.#rows.bytes, this.#start, this.#start + HEAD_BYTES);
    this.#head[BYTES_END] = this.#start + HEAD_BYTES;
    this.#head[LATEST] = this.#end;
  }

  /** For the batch that `RowBytes` has entered. Undefined if the accumulator must take it. */
  of(measure: MeasureKind, column: Column, encoder: RecordEncoder): LoggedColumn | undefined {
    if (AGGREGATES[measure].takes === "values") return this.#ofItems(column, encoder);
    if (measure === "quantile")
      return column.kind === "number" ? this.#ofWords("doubles", column.values) : undefined;
    if (column.kind === "number" || column.kind === "date")
      return this.#ofWords(column.kind === "date" ? "times" : "numbers", column.values);
    const longs = longsOf(column);
    if (longs?.kind === "bigint")
      return this.#ofWords("longs", longs.values, column.kind !== "bigint");
    return column.kind === "text" ? this.#ofTexts(column) : this.#ofKeys(column);
  }

  #ofWords(
    kind: LogKind,
    all: Float64Array | BigInt64Array,
    mayLack = true,
  ): LoggedColumn | undefined {
    const values = this.#rows.placeRows(all);
    if (values === undefined) return undefined;
    const add = this.#functions[kind === "longs" ? "addLongs" : "addNumbers"];
    return {
      kind,
      rowsMax: this.#rowsMax,
      add: (entries, rows, count) =>
        add(this.#start, count, entries, this.#offset, rows, values, Number(mayLack)),
    };
  }

  #ofItems(column: Column, encoder: RecordEncoder): LoggedColumn | undefined {
    const items = this.#rows.plan(valueParts(column, this.#rows.given, encoder));
    if (items === undefined) return undefined;
    const add: LoggedColumn["add"] = (entries, rows, count) => {
      items.write(rows, count);
      this.#functions.addItems(this.#start, count, entries, this.#offset, LIST.starts, LIST.ends);
    };
    const fitting = (ROW_BYTES * this.#rowsMax) / (NOTE_BYTES + WORD_BYTES + items.stride);
    return { kind: "items", rowsMax: Math.min(items.rowsMax, Math.floor(fitting)), add };
  }

  #ofTexts(column: TextColumn): LoggedColumn | undefined {
    const place = this.#rows.placeTexts(column);
    const add: LoggedColumn["add"] = (entries, rows, count) => {
      this.#functions.findTexts(count, rows, LIST.starts, LIST.ends, ...(place as number[]));
      this.#addTexts(entries, count);
    };
    return place.includes(undefined) ? undefined : { kind: "texts", rowsMax: this.#rowsMax, add };
  }

  /** For lists and objects. */
  #ofKeys(column: Column): LoggedColumn | undefined {
    if (!fieldsOf(column)) return undefined;
    const keys = this.#rows.plan([Uint8Array.of(KEY_MARK), ...keyParts(column, this.#rows.given)]);
    const add: LoggedColumn["add"] = (entries, rows, count) => {
      keys!.write(rows, count);
      this.#addTexts(entries, count);
    };
    return keys && { kind: "texts", rowsMax: Math.min(keys.rowsMax, this.#rowsMax), add };
  }

  #addTexts(entries: number, count: number): void {
    const [{ bytes, words }, { starts, ends }] = [this.#rows, LIST];
    for (let at = 0; ;) {
      at = this.#functions.addTexts(this.#start, count, entries, this.#offset, starts, ends, at);
      if (at === count) return;
      const hash = hashedKey(bytes.subarray(words[starts / 4 + at], words[ends / 4 + at]));
      words[starts / 4 + at] = STAGED;
      words[ends / 4 + at] = STAGED + hash.copy(bytes, STAGED);
    }
  }

  /** No value may be added before the next `clear`. */
  orderByGroup(name: LogKind): SentMeasure {
    const [{ bytes, words, memory }, { first, end, statesBytes }] = [this.#rows, this.#table];
    const [kind, pieces] = [LOG_KINDS.indexOf(name), memory.kernel<Pieces>(sending)!];
    this.#functions.order(this.#start, this.#end, kind, first, end, this.#offset, statesBytes);
    noteFastPath(`logged ${name}`, this.#count);
    let [at, stop] = [0, 0];
    const writeMore = (to: StateWriter, room = PIECE_BYTES): void => {
      to.bytes.writeBytes(bytes, SLOTS, pieces.writePiece(kind, at, stop, room, SLOTS));
      at = pieces.unwritten.value;
      rest.hasMore = at < stop;
    };
    const rest = { hasMore: false, writeMore };
    const write = (entry: number, to: StateWriter): void => {
      at = words[(entry + this.#offset) / 4]!;
      stop = words[(entry + this.#offset) / 4 + 1]!;
      writeMore(to, this.#pieceBytes);
    };
    return { steps: [LOGGED_STEP + kind, this.#pieceBytes], doubles: 1, write, rest };
  }
}

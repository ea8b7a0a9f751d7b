/**
 * Sends the rows of a batch through a channel of the shuffle, as its sink would send each record.
 * Kernels write the bytes. A table may first drop the rows that cannot matter: those whose key was
 * sent before, or those that are not among the first of their group.
 */

import { GROUP_TOP_RECORDS_MAX, MIB } from "../../../../base/limits.ts";
import { code } from "../../../../kernels/generated/choices.ts";
import { code as codes } from "../../../../kernels/generated/codes.ts";
import { ENTRY_HEAD_BYTES, GroupTable, shareOf } from "../../../../kernels/group-table.ts";
import { LIST, SLICE_ROWS } from "../../../../kernels/row-lists.ts";
import { nearestOfLongs } from "../batches/columns.ts";
import { KeyCodes } from "../batches/key-codes.ts";
import { FORM, RowBytes, type RowPart } from "../batches/row-bytes.ts";
import type { FlowTask, Sink } from "../flow-task.ts";
import { Candidates } from "./candidates.ts";
import { groupsRoomOf } from "./channel.ts";
import type { ChannelWriter } from "./shuffle-writer.ts";

/** The parts of a record of the shuffle (`shuffle-writer.ts`). */
export interface SentParts {
  readonly group: readonly RowPart[];
  readonly order: readonly RowPart[];
  readonly value: readonly RowPart[];
}

/** Which rows are dropped. */
export type Dropping =
  | { readonly kind: "repeated" }
  /** All but `count` of a group, by the first order if that is a number or a date. */
  | { readonly kind: "beaten"; readonly count: number };

/** With so many bytes of large heaps, most groups of a task are too small to lose a record. */
const [HEAPS_BYTES_MAX, SMALL_HEAP_BYTES] = [2 * MIB, 128];
const GROUP_LENGTH = Uint8Array.of(0);

export class BatchedSends {
  readonly #rows: RowBytes;
  readonly #writer: ChannelWriter;
  readonly #dropping: Dropping | undefined;
  readonly #openTable: () => GroupTable | undefined;
  #table: GroupTable | undefined;
  #codes: KeyCodes | undefined;
  /** That of the values in the table. */
  #kind: Order["kind"] | undefined;
  #candidates: Candidates | undefined;

  private constructor(task: FlowTask, rows: RowBytes, writer: ChannelWriter, dropping?: Dropping) {
    const kept = dropping?.kind === "beaten" ? dropping.count : 0;
    this.#rows = rows;
    this.#writer = writer;
    this.#dropping =
      dropping?.kind === "beaten" && !(kept >= 1 && kept <= GROUP_TOP_RECORDS_MAX)
        ? undefined
        : dropping;
    this.#openTable = () => {
      // The table and the candidates have half of the channel's room each.
      const room = groupsRoomOf(task, writer, rows.memory);
      const own = shareOf(room, 0, kept > 0 ? 2 : 1);
      const table = GroupTable.of(own, new Array(kept).fill(-Infinity));
      if (table && kept > 0) this.#candidates = new Candidates(rows, writer, shareOf(room, 1, 2));
      return table;
    };
  }

  static of(task: FlowTask, writer: ChannelWriter, dropping?: Dropping): BatchedSends | undefined {
    const rows = RowBytes.current();
    return rows && new BatchedSends(task, rows, writer, dropping);
  }

  /** False if the rows must be sent as records. */
  send(sent: Int32Array, { group, order, value }: SentParts): boolean {
    this.#rows.enter(sent);
    const [rows, writer] = [this.#rows, this.#writer];
    const whole = rows.plan([
      ...[writer.keyHead, ...group, LIST.groupEnds, ...order, GROUP_LENGTH, LIST.keyEnds],
      ...[writer.valueHead, ...value],
    ]);
    if (whole === undefined) return false;
    const chooser = this.#chooser(group, order);
    if (chooser?.by === undefined) this.finish();
    rows.slices(Math.min(whole.rowsMax, chooser?.rowsMax ?? SLICE_ROWS), (first, all) => {
      if (chooser?.by) this.#candidates!.makeRoom();
      const count = chooser?.choose(first, all) ?? all;
      whole.write(chooser ? LIST.chosen : first, count);
      if (chooser?.by) this.#candidates!.hold(count, chooser.by.values, chooser.by.sign);
      else writer.sendRows(rows, count);
    });
    return true;
  }

  /** The sink of its channel, made to send single records after those that it holds back. */
  around(sink: Sink): Sink {
    if (this.#dropping?.kind !== "beaten") return sink;
    const push = (row: unknown): void => {
      this.finish();
      sink.push(row);
    };
    return { ...sink, push, finish: () => this.finish() };
  }

  /** Sends the records that it holds back. Call it before any later one goes to the channel. */
  finish(): void {
    this.#candidates?.send();
  }

  /** What lists the rows of a slice that may matter in `LIST.chosen`, and returns their number. */
  #chooser(group: readonly RowPart[], order: readonly RowPart[]) {
    const [rows, kind] = [this.#rows, this.#dropping?.kind];
    const by = kind === "beaten" ? numbersOf(order, rows) : undefined;
    if (kind !== "repeated" && by === undefined) return undefined;
    this.#table ??= this.#openTable();
    const table = this.#table;
    if (table === undefined || table.combinesLittle) return undefined;
    if (table.statesBytes > SMALL_HEAP_BYTES && table.end - table.first > HEAPS_BYTES_MAX)
      return undefined;
    this.#codes ??= new KeyCodes(table, rows);
    const keys = this.#codes.finder(group);
    if (keys === undefined) return undefined;
    const { listNew } = rows.memory.kernel<{ listNew(...numbers: number[]): number }>(codes)!;
    const choose = (first: number, count: number): number => {
      // Numbers sort before all dates, whatever their values are.
      if (table.isFull() || (by && by.kind !== (this.#kind ?? by.kind))) {
        this.finish();
        table.clear();
      }
      this.#kind = by?.kind;
      const { end } = table;
      keys.find(first, count);
      return by
        ? this.#best(first, count, by)
        : listNew(count, first, LIST.entries, end, LIST.chosen);
    };
    return { choose, by, rowsMax: keys.rowsMax };
  }

  #best(first: number, count: number, { values, sign }: Order): number {
    const { best } = this.#rows.memory.kernel<{ best(...numbers: number[]): number }>(code)!;
    const kept = this.#table!.statesBytes / 8;
    return best(count, LIST.entries, ENTRY_HEAD_BYTES, first, values, sign, kept, LIST.chosen);
  }
}

/** The address of an order's numbers, and the factor that makes the first ones the greatest. */
interface Order {
  readonly kind: "number" | "date";
  readonly values: number;
  readonly sign: number;
}

function numbersOf([part, next]: readonly RowPart[], rows: RowBytes): Order | undefined {
  if (typeof part !== "object" || !("column" in part)) return undefined;
  // Odd values, such as NaN, would rank as the missing ones that they replace.
  if (typeof next === "object" && "form" in next && next.form === FORM.undo) return undefined;
  // Rounding makes ties at worst, and a row that ties is kept.
  const column = nearestOfLongs(part.column, rows.given) ?? part.column;
  if (column.kind !== "number" && column.kind !== "date") return undefined;
  const values = rows.placeColumn(column.values);
  const sign = part.form === FORM.descending ? 1 : -1;
  return values === undefined ? undefined : { kind: column.kind, values, sign };
}

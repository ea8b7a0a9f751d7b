/**
 * Sends the rows of a batch through a channel of the shuffle, as its sink would send each record.
 * Kernels write the bytes. A table may first drop the rows that cannot matter: those whose key was
 * sent before, or those that are not among the first of their group.
 */

import { code } from "../../../../kernels/generated/choices.ts";
import { ENTRY_HEAD_BYTES, GroupTable } from "../../../../kernels/group-table.ts";
import { LIST } from "../../../../kernels/row-lists.ts";
import { BEST_MAX } from "../../physical/operators.ts";
import { KeyCodes } from "../batches/key-codes.ts";
import { FORM, RowBytes, type RowPart } from "../batches/row-bytes.ts";
import type { FlowTask } from "../flow-task.ts";
import type { ChannelWriter } from "./shuffle-writer.ts";

/** The parts of a record of the shuffle (`shuffle-writer.ts`). */
export interface SentParts {
  readonly group: readonly RowPart[];
  readonly order: readonly RowPart[];
  readonly value: readonly RowPart[];
}

/** Which rows are dropped. */
export type Dropping =
  | { readonly kind: "repeated"; readonly share: readonly [index: number, of: number] }
  /** All but `count` of a group, by the first order if that is a number or a date. */
  | { readonly kind: "beaten"; readonly count: number };

const GROUP_LENGTH = Uint8Array.of(0);

export class BatchedSends {
  readonly #rows: RowBytes;
  readonly #writer: ChannelWriter;
  readonly #dropping: Dropping | undefined;
  readonly #openTable: () => GroupTable | undefined;
  #table: GroupTable | undefined;
  #codes: KeyCodes | undefined;

  private constructor(task: FlowTask, rows: RowBytes, writer: ChannelWriter, dropping?: Dropping) {
    const kept = dropping?.kind === "beaten" ? dropping.count : 0;
    const share = dropping?.kind === "repeated" ? dropping.share : ([0, 1] as const);
    this.#rows = rows;
    this.#writer = writer;
    this.#dropping =
      dropping?.kind === "beaten" && !(kept >= 1 && kept <= BEST_MAX) ? undefined : dropping;
    this.#openTable = () =>
      GroupTable.of(
        rows.memory,
        [writer.channel, task.work.shuffles.length, ...share],
        new Array(kept).fill(Number.NaN),
      );
  }

  static of(task: FlowTask, writer: ChannelWriter, dropping?: Dropping): BatchedSends | undefined {
    const rows = RowBytes.current();
    return rows && new BatchedSends(task, rows, writer, dropping);
  }

  /** False if the rows must be sent as records. */
  send(rows: Int32Array, parts: SentParts): boolean {
    this.#rows.enter(rows);
    const send = this.plan(parts);
    send?.();
    return send !== undefined;
  }

  /** As `send`, for the rows that were entered. It sends when its result is called. */
  plan({ group, order, value }: SentParts): (() => void) | undefined {
    const [rows, writer] = [this.#rows, this.#writer];
    const whole = rows.plan([
      ...[writer.keyHead, ...group, LIST.groupEnds, ...order, GROUP_LENGTH, LIST.keyEnds],
      ...[writer.valueHead, ...value],
    ]);
    if (whole === undefined) return undefined;
    const choose = this.#chooser(group, order);
    return () =>
      rows.slices(whole.rowsMax, (first, all) => {
        const count = choose?.(first, all) ?? all;
        whole.write(choose ? LIST.chosen : first, count);
        writer.sendRows(rows, count);
      });
  }

  /** What lists the rows of a slice that may matter in `LIST.chosen`, and returns their number. */
  #chooser(
    group: readonly RowPart[],
    order: readonly RowPart[],
  ): ((first: number, count: number) => number) | undefined {
    const [rows, kind] = [this.#rows, this.#dropping?.kind];
    const by = kind === "beaten" ? numbersOf(order[0], rows) : undefined;
    if (kind !== "repeated" && by === undefined) return undefined;
    this.#table ??= this.#openTable();
    const table = this.#table;
    if (table === undefined || table.combinesLittle) return undefined;
    const keys = rows.plan(by === undefined ? [...group, ...order] : group);
    if (keys === undefined) return undefined;
    this.#codes ??= new KeyCodes(table, rows);
    const find = by && this.#codes.finder(group, keys);
    return (first, all) => {
      if (table.isFull()) table.clear();
      if (find !== undefined) {
        find(first, all);
        return this.#best(first, all, by!);
      }
      keys.write(first, all);
      const [count, { words }] = [table.lookUp(all), rows];
      for (let at = LIST.chosen >> 2, i = 0; i < count; i++, at++)
        words[at] = words[(first >> 2) + words[at]!]!;
      return count;
    };
  }

  #best(first: number, count: number, [values, sign]: readonly [number, number]): number {
    const { best } = this.#rows.memory.kernel<{ best(...numbers: number[]): number }>(code)!;
    const kept = this.#table!.statesBytes / 8;
    return best(count, LIST.entries, ENTRY_HEAD_BYTES, first, values, sign, kept, LIST.chosen);
  }
}

/** The address of an order's numbers, and the factor that makes the first ones the greatest. */
function numbersOf(
  part: RowPart | undefined,
  rows: RowBytes,
): readonly [number, number] | undefined {
  if (typeof part !== "object" || !("column" in part)) return undefined;
  if (part.column.kind !== "number" && part.column.kind !== "date") return undefined;
  const values = rows.placeRows(part.column.values);
  return values === undefined ? undefined : [values, part.form === FORM.descending ? 1 : -1];
}

/** Writes the code that reads the cells of a `row`, for `column-writer.ts`. */

import type { Column, NumberColumn, TextColumn, ValueColumn } from "../../../../api/batch.ts";
import { dateAt } from "../../../../base/fine-date.ts";
import { lacksLong, timeOfNanos, wordsOf } from "../../../../base/longs.ts";
import { CodeWriter } from "../../expressions/code-writer.ts";
import type { Expression } from "../../expressions/expression.ts";
import type { Inference } from "../../expressions/typing.ts";
import { ANY, type ValueType } from "../../expressions/value-type.ts";
import { innerOf } from "../batches/columns.ts";
import { type Slot, slotOf } from "./layout.ts";
import { isDateOfValue, timeOfValue, WallClock } from "./time-functions.ts";

/** An expression that is simplified and typed for a layout. */
export interface Bound {
  readonly e: Expression;
  readonly input: Slot;
  readonly inference: Inference;
}

export class CellWriter extends CodeWriter {
  /** By their names in the code: what a loop needs of the flattened columns of each batch. */
  readonly cells: Map<string, (columns: readonly Column[]) => unknown> = new Map();
  protected readonly bound: Bound;
  readonly #clocks = new Map<string, WallClock>();

  constructor(bound: Bound) {
    super();
    this.bound = bound;
  }

  protected slot(e: Expression): Slot | undefined {
    return slotOf(this.bound.input, e);
  }

  protected type(e: Expression): ValueType {
    return this.bound.inference.types.get(e) ?? ANY;
  }

  protected cell<Of extends Column>(
    e: Expression,
    part: string,
    get: (column: Of) => unknown,
  ): string {
    const { index } = this.slot(e)!;
    this.cells.set(`${part}${index}`, (columns) => get(columns[index] as Of));
    return `${part}${index}`;
  }

  protected column(e: Expression): string {
    return this.cell(e, "column", (it) => it);
  }

  protected require(e: Expression): string {
    const isMissing = this.isMissing(e);
    return isMissing === "false" ? "undefined" : this.line(`if (${isMissing}) throw row;`);
  }

  /** Whether the owner of a field is missing. Its column has no value in such a row. */
  protected isOrphan(e: Expression): string {
    if (e.kind !== "field") return "false";
    if (e.isOptional) return this.isMissing(e.of);
    this.require(e.of);
    return "false";
  }

  protected unlessOrphan(e: Expression, otherwise: string, code: string): string {
    const isOrphan = this.isOrphan(e);
    return this.shared(isOrphan === "false" ? code : `${isOrphan} ? ${otherwise} : ${code}`);
  }

  protected isMissing(e: Expression): string {
    const { kind, type, isLong } = this.slot(e)!;
    if (!type.isNullable) return this.isOrphan(e);
    if (kind === "record")
      return this.unlessOrphan(
        e,
        "true",
        `${this.cell(e, "present", (it) => innerOf(it)!.present)}[row] < 0`,
      );
    if (kind === "text") return this.shared(`${this.length(e)} < 0`);
    if (isLong) return this.unlessOrphan(e, "true", this.#ofWords(e, lacksLong));
    if (kind !== "number" && kind !== "date") return this.shared(`${this.value(e)} == null`);
    const number = this.number(e);
    return this.shared(`${number} !== ${number}`);
  }

  #ofWords(e: Expression, read: (words: Int32Array, row: number) => unknown): string {
    const words = this.cell<ValueColumn>(e, "words", (it) => wordsOf(it.longs!.values));
    return `${this.constant(read)}(${words}, row)`;
  }

  protected number(e: Expression): string {
    if (this.slot(e)!.isLong) return this.unlessOrphan(e, "NaN", this.#ofWords(e, timeOfNanos));
    return this.unlessOrphan(
      e,
      "NaN",
      `${this.cell<NumberColumn>(e, "values", (it) => it.values)}[row]`,
    );
  }

  protected code(e: Expression): string {
    return this.slot(e)!.dictionary
      ? `${this.cell<TextColumn>(e, "codes", (it) => it.codes)}[row]`
      : "row";
  }

  #place(e: Expression, offset: number): string {
    return `${this.cell<TextColumn>(e, "places", (it) => it.places)}[2 * ${this.code(e)} + ${offset}]`;
  }

  protected length(e: Expression): string {
    return this.unlessOrphan(e, "-1", this.#place(e, 1));
  }

  /** The first arguments of the functions in `text-functions.ts`. */
  protected bytes(
    e: Expression,
    all: string = this.cell<TextColumn>(e, "bytes", (it) => it.bytes),
  ): string {
    return `${all}, ${this.unlessOrphan(e, "0", this.#place(e, 0))}, ${this.length(e)}`;
  }

  protected load(e: Expression, { kind, isLong }: Slot): string {
    if (isLong || (kind !== "number" && kind !== "date" && kind !== "bigint"))
      return this.unlessOrphan(e, "undefined", `${this.column(e)}.at(row)`);
    const [isMissing, number] = [this.isMissing(e), this.number(e)];
    const value = kind === "date" ? `${this.constant(dateAt)}(${number})` : number;
    return this.shared(isMissing === "false" ? value : `${isMissing} ? undefined : ${value}`);
  }

  /** The value of a column's decimal as a number. Undefined for anything else. */
  protected decimal(e: Expression): string | undefined {
    const scale = this.slot(e)?.scale;
    if (scale === undefined) return undefined;
    const digits = this.cell<ValueColumn>(e, "digits", (it) => it.decimals!.unscaled.values);
    return this.unlessOrphan(e, "NaN", `${digits}[row] / 1e${scale}`);
  }

  /** Whether it is a column's date, or `new Date(value)`. */
  protected hasTime(e: Expression): boolean {
    return this.slot(e)?.kind === "date" || isDateOfValue(e);
  }

  /** That of such a date. NaN if it is missing or invalid. */
  protected time(e: Expression): string {
    if (!isDateOfValue(e)) return this.shared(`Math.floor(${this.number(e)})`);
    const [given] = e.args as [Expression];
    return this.hasTime(given)
      ? this.time(given)
      : this.shared(`${this.constant(timeOfValue)}(${this.value(given)})`);
  }

  protected wallTime(e: Expression, zone: string | undefined): string {
    if (zone === undefined) return this.time(e);
    if (!this.#clocks.has(zone)) this.#clocks.set(zone, new WallClock(zone));
    return this.shared(`${this.constant(this.#clocks.get(zone))}.at(${this.time(e)})`);
  }
}

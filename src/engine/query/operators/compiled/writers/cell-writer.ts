/** Writes the code that reads the cells of a `row`, for `column-writer.ts`. */

import {
  type Column,
  itemsOf,
  type NumberColumn,
  type TextColumn,
  type ValueColumn,
} from "../../../../../api/batch.ts";
import { dateAt } from "../../../../../base/fine-date.ts";
import { lacksLong, timeOfNanos, wordsOf } from "../../../../../base/longs.ts";
import { lacking } from "../../../../../formats/rows/record-shapes.ts";
import { CodeWriter } from "../../../expressions/code-writer.ts";
import type { Expression, ExpressionOf } from "../../../expressions/expression.ts";
import type { Snapshot } from "../../../expressions/front-end/snapshot.ts";
import { timeAt } from "../../../expressions/quick/parsers.ts";
import { SELECTS } from "../../../expressions/standard.ts";
import type { Inference } from "../../../expressions/typing.ts";
import {
  ANY,
  formOf,
  isPrimitive,
  mayBeNull,
  type ValueType,
} from "../../../expressions/value-type.ts";
import { childrenOf } from "../../../expressions/walk.ts";
import { knownFieldsOf, someOf } from "../../batches/columns.ts";
import { indexAt, isOfRow, ownerOf, type Slot, slotOf } from "../layout.ts";
import { DateSetter } from "../runtime/date-setter.ts";
import { isDateOfValue, LOCAL_ZONE, timeOfValue, WallClock } from "../runtime/time-functions.ts";
import { partsOfWholes } from "./identities.ts";

/** An expression that is simplified and typed for a layout. */
export interface Bound {
  readonly e: Expression;
  readonly input: Slot;
  readonly inference: Inference;
  /** Bails out, and lets later loops make strings of substrings. Undefined for these loops. */
  readonly stopCutting: (() => never) | undefined;
}

/** The code that tells a watcher which record a loop is at. */
export const BLAME = "ordinal[0] = base + row";

export class CellWriter extends CodeWriter {
  /** By their names in the code: what a loop needs of the flattened columns of each batch. */
  readonly cells: Map<string, (columns: readonly Column[]) => unknown> = new Map();
  /** Declarations of variables that keep their values from row to row, for some hundred rows. */
  readonly lasting: string[] = [];
  protected readonly bound: Bound;
  /** By the index of a slot: the variable with its object, once that is made. */
  readonly #objects = new Map<number, string>();
  readonly #partsOfWholes: ReadonlySet<Slot>;
  readonly #clocks = new Map<string, WallClock>();

  constructor(bound: Bound) {
    super();
    this.bound = bound;
    this.#partsOfWholes = partsOfWholes(bound.e, bound.input, bound.inference);
  }

  protected slot(e: Expression): Slot | undefined {
    return slotOf(this.bound.input, e);
  }

  /** Whether it is a column that tells if its values are arrays. */
  protected hasKnownForm(e: Expression): boolean {
    return this.slot(e) !== undefined && formOf(this.type(e)) !== "data";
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

  /** The row of a slot's value in its column. That of an orphan may be no row. */
  protected row(e: Expression): string {
    if (e.kind === "input") return "row";
    const [owner, index] = [ownerOf(e), this.indexOf(e)];
    if (index === undefined) return this.row(owner);
    return this.shared(`${this.start(owner)} + ${index < 0 ? this.length(owner) : 0} + ${index}`);
  }

  /** Set for an item of a list. */
  protected indexOf(e: Expression): number | undefined {
    if (e.kind !== "field") return indexAt(e);
    return this.slot(e.of)!.item && Number(e.name);
  }

  protected require(e: Expression): string {
    const isMissing = this.isMissing(e);
    const guard = `if (${isMissing}) ${this.escape ?? "throw row;"}`;
    return isMissing === "false" ? "undefined" : this.once(guard, () => this.line(guard));
  }

  /** Evaluates only those parts of `e` that may fail. */
  check(e: Expression): void {
    const { failing, causes } = this.bound.inference;
    if (!failing.has(e)) return;
    const [first, ...others] = childrenOf(e) as [Expression, ...Expression[]];
    const mayFailLater = others.some((it) => failing.has(it));
    if (causes.get(e) === "other" || (e.kind === "loop" && mayFailLater)) return this.step(e);
    if (e.kind === "operator" && SELECTS.test(e.name) && mayFailLater) {
      if (e.name !== "?:") return this.step(e);
      const test = this.truth(first);
      this.block(`if (${test})`, test, () => this.check(others[0]!));
      return this.block("else", `!${test}`, () => this.check(others[1]!));
    }
    if (!causes.has(e)) this.check(first);
    else if (this.slot(first)) this.require(first);
    else this.line(`if (${this.value(first)} == null) throw row;`);
    for (const it of others) this.check(it);
  }

  /** Whether the owner of a field is missing, or a list lacks an item. Then no column has it. */
  protected isOrphan(e: Expression): string {
    if (e.kind !== "field" && e.kind !== "call") return "false";
    const [owner, index] = [ownerOf(e), this.indexOf(e)];
    const isOptional = e.kind === "field" && e.isOptional;
    if (!isOptional) this.require(owner);
    if (index !== undefined)
      return this.shared(`${this.length(owner)} <= ${index < 0 ? ~index : index}`);
    return isOptional ? this.isMissing(owner) : "false";
  }

  protected unlessOrphan(e: Expression, otherwise: string, code: string): string {
    const isOrphan = this.isOrphan(e);
    return this.shared(isOrphan === "false" ? code : `${isOrphan} ? ${otherwise} : ${code}`);
  }

  protected isMissing(e: Expression): string {
    const { kind, type, isLong, item, scale, moment } = this.slot(e)!;
    if (!type.isNullable) return this.isOrphan(e);
    if (kind === "record")
      return this.unlessOrphan(
        e,
        "true",
        `${this.cell(e, "present", (it) => knownFieldsOf(it)!.present)}[${this.row(e)}] < 0`,
      );
    if (moment) {
      const time = this.ofMoments(e, "times");
      return this.unlessOrphan(e, "true", `${time} !== ${time} && ${this.at(e)} == null`);
    }
    if (kind === "text" || item) return this.shared(`${this.length(e)} < 0`);
    if (kind === "flag") return this.shared(`${this.flag(e)} === 2`);
    if (isLong) return this.unlessOrphan(e, "true", this.#ofWords(e, lacksLong));
    if (kind !== "number" && kind !== "date" && scale === undefined)
      return this.shared(`${this.value(e)} == null`);
    const number = this.number(e);
    return this.shared(`${number} !== ${number}`);
  }

  /** Whether a record is this one of null and undefined. It makes no record that is there. */
  protected isMissingAs(e: Expression, value: unknown): string {
    const isMissing = this.isMissing(e);
    if (!mayBeNull(this.slot(e)!.type)) return value === null ? "false" : isMissing;
    const own = `(${this.isOrphan(e)} ? undefined : ${this.at(e)})`;
    return this.shared(`${isMissing} && ${own} === ${value}`);
  }

  protected ofMoments(e: Expression, part: "times" | "nanos"): string {
    const all = this.cell<ValueColumn>(e, part, (it) => it.moments![part]);
    return this.unlessOrphan(e, "NaN", `${all}[${this.row(e)}]`);
  }

  #ofWords(e: Expression, read: (words: Int32Array, row: number) => unknown): string {
    const words = this.cell<ValueColumn>(e, "words", (it) => wordsOf(it.longs!.values));
    return `${this.constant(read)}(${words}, ${this.row(e)})`;
  }

  /** Of a decimal, its digits. */
  protected number(e: Expression): string {
    if (this.slot(e)!.isLong) return this.unlessOrphan(e, "NaN", this.#ofWords(e, timeOfNanos));
    return this.unlessOrphan(e, "NaN", `${this.cell(e, "values", numbersOf)}[${this.row(e)}]`);
  }

  /** The index in `FLAGS`. */
  protected flag(e: Expression): string {
    const flags = this.cell<ValueColumn>(e, "flags", (it) => it.flags);
    return this.unlessOrphan(e, "2", `${flags}[${this.row(e)}]`);
  }

  protected code(e: Expression): string {
    return this.slot(e)!.dictionary
      ? `${this.cell<TextColumn>(e, "codes", (it) => it.codes)}[${this.row(e)}]`
      : this.row(e);
  }

  protected places(e: Expression): string {
    return this.cell(e, "places", (it) => (itemsOf(it) ?? (it as TextColumn)).places);
  }

  #place(e: Expression, offset: number): string {
    return `${this.places(e)}[2 * ${this.code(e)} + ${offset}]`;
  }

  /** Of a text's bytes, or of a list's items. */
  protected start(e: Expression): string {
    return this.unlessOrphan(e, "0", this.#place(e, 0));
  }

  protected length(e: Expression): string {
    return this.unlessOrphan(e, "-1", this.#place(e, 1));
  }

  /** The first arguments of the functions in `text-functions.ts`. */
  protected bytes(
    e: Expression,
    all: string = this.cell<TextColumn>(e, "bytes", (it) => it.bytes),
  ): string {
    return `${all}, ${this.start(e)}, ${this.length(e)}`;
  }

  /** The code that asks the column for the value. */
  protected at(e: Expression): string {
    return `${this.column(e)}.at(${this.row(e)})`;
  }

  protected load(e: Expression, { index, kind, type, isLong }: Slot): string {
    if (kind === "flag")
      return this.shared(`${this.isMissing(e)} ? undefined : ${this.flag(e)} === 1`);
    const isObject = kind !== "primitives" && !isPrimitive(type);
    const isPart = !isOfRow(this.bound.input, e) || this.#partsOfWholes.has(this.slot(e)!);
    if (isObject && isPart) return this.#partOf(e);
    // A loop may ask again, and must get the same object.
    if (isObject && !this.#objects.has(index)) this.#objects.set(index, this.outerVariable());
    const kept = (code: string) => (isObject ? `(${this.#objects.get(index)} ??= ${code})` : code);
    if (isLong || (kind !== "number" && kind !== "date" && kind !== "bigint"))
      return this.unlessOrphan(e, "undefined", kept(this.at(e)));
    const [isMissing, number] = [this.isMissing(e), this.number(e)];
    const value = kind === "date" ? kept(`${this.constant(dateAt)}(${number})`) : number;
    return this.shared(isMissing === "false" ? value : `${isMissing} ? undefined : ${value}`);
  }

  /** It is taken from its list or record, in which other code may find the same object. */
  #partOf(e: Expression): string {
    const owner = ownerOf(e);
    const isField = e.kind === "field" && this.indexOf(e) === undefined;
    const key = isField ? JSON.stringify(e.name) : `${this.row(e)} - ${this.start(owner)}`;
    return this.unlessOrphan(e, "undefined", `${this.value(owner)}[${key}]`);
  }

  /** Whether a record has a field of a constant name. Undefined for anything else. */
  protected hasField(e: Expression, key: Expression, isOwn = false): string | undefined {
    const [slot, name] = [this.slot(e), key.kind === "constant" ? key.value : undefined];
    if (slot?.type.kind !== "object" || typeof name !== "string") return undefined;
    if (name in {} && (slot.type.isOpen || !isOwn)) return undefined;
    this.require(e);
    if (!slot.type.isOpen) return String(slot.fields.has(name));
    const lacks = this.cell(e, `${this.constant(Symbol(name))}lacks`, (it) => {
      const some = someOf(it)!;
      const shapes = some.areAll || some.names.includes(name) ? some.shapes() : undefined;
      return shapes && lacking(shapes.all, name);
    });
    const codes = this.cell(e, "shapes", (it) => someOf(it)!.shapes()?.codes);
    const asked = `${JSON.stringify(name)} in ${this.at(e)}`;
    return this.shared(`${lacks} ? ${lacks}[${codes}[${this.row(e)}]] === 0 : ${asked}`);
  }

  /** Whether it is a column's date, or `new Date(value)`. */
  protected hasTime(e: Expression): boolean {
    return this.slot(e)?.kind === "date" || isDateOfValue(e);
  }

  /** That of such a date. NaN if it is missing or invalid. */
  protected time(e: Expression): string {
    if (!isDateOfValue(e)) return this.shared(`Math.floor(${this.number(e)})`);
    const [given] = e.args as [Expression];
    if (this.hasTime(given)) return this.time(given);
    if (this.slot(given)?.kind === "text") return this.timeOfText(given);
    return this.shared(
      `${this.constant(timeOfValue)}(${this.value(given)}, ${this.clockOf(LOCAL_ZONE)})`,
    );
  }

  /** The clock is read once for each batch. */
  protected now(): string {
    this.cells.set("now", () => Date.now());
    return "now";
  }

  protected requireCurrent({ value }: ExpressionOf<"constant">): string {
    const name = `${this.constant(value)}current`;
    // The code is written for the present value, even if a change is undone before it runs.
    (value as Snapshot).isCurrent();
    this.cells.set(name, () => (value as Snapshot).isCurrent());
    return this.line(`if (!${name}) throw row;`);
  }

  /** For the arguments of `timeAfter`. Undefined if the date is an object. */
  protected timeAfter([date, setter, ...given]: readonly Expression[]): string | undefined {
    if (!this.hasTime(date!) || given.length > 4) return undefined;
    const name = (setter as ExpressionOf<"constant">).value as string;
    const args = [this.time(date!), ...given.map((it) => this.value(it))];
    if (name === "setTime" && given.length === 1)
      return this.shared(`${this.constant(timeOfValue)}(+${args[1]})`);
    return this.variable(`${this.constant(new DateSetter(name, given.length))}.after(${args})`);
  }

  /** `Date.parse` of a column's text. */
  protected timeOfText(e: Expression): string {
    const clock = this.clockOf(LOCAL_ZONE);
    const time = this.shared(`${this.constant(timeAt)}(${this.bytes(e)}, ${clock})`);
    const other = `${this.isMissing(e)} ? NaN : Date.parse(${this.at(e)})`;
    return this.shared(`${time} === ${time} ? ${time} : ${other}`);
  }

  protected dateOfText(e: Expression): string | undefined {
    // `new Date(null)` is valid.
    if (mayBeNull(this.type(e))) return undefined;
    return this.variable(`new Date(${this.timeOfText(e)})`);
  }

  protected wallTime(e: Expression, zone: string | undefined): string {
    if (zone === undefined || zone === "UTC") return this.time(e);
    return this.shared(`${this.clockOf(zone)}.at(${this.time(e)})`);
  }

  protected clockOf(zone: string): string {
    if (!this.#clocks.has(zone)) this.#clocks.set(zone, new WallClock(zone));
    return this.constant(this.#clocks.get(zone));
  }
}

function numbersOf(column: Column): Float64Array {
  return (column.kind === "values" ? column.decimals!.unscaled : (column as NumberColumn)).values;
}

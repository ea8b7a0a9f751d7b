/**
 * Writes the code that stores what a map computes. It follows conditions and defaults down to their
 * *outcomes*, each of which is stored in its own way. So a date is stored as its time.
 */

import { BATCH_ROWS_MAX } from "../../../../../api/batch.ts";
import {
  type Expression,
  type ExpressionOf,
  resultOf,
  stepsOf,
  UNDEFINED,
} from "../../../expressions/expression.ts";
import { isConstant, isMissing, nodesOf } from "../../../expressions/walk.ts";
import { HELD_BYTES_MAX } from "../../batches/batched-map.ts";
import { ColumnWriter } from "./column-writer.ts";
import { isBySite } from "./spelt-records.ts";

export class OutcomeWriter extends ColumnWriter {
  /** The row of the result that is being stored. */
  place = "row";

  /** Set while the outcome `null` is stored as `undefined`: the name of the flags that mark it. */
  protected nulls: string | undefined;
  /** The index in `sitesOf` of the record that is being stored. */
  #site = -1;

  /** Writes what gives each record of a "listed" expression the next place, for `store` to fill. */
  storeItems(whole: Expression, store: () => void): void {
    for (const step of stepsOf(whole)) this.step(step);
    const e = resultOf(whole);
    if (e.kind === "loop") this.fold(e, (list) => this.storeItems(list, store));
    else if (e.kind === "call") for (const list of e.args) this.storeItems(list, store);
    else if (e.kind === "operator") {
      const test = this.truth(e.args[0]!);
      this.block(`if (${test})`, test, () => this.storeItems(e.args[1]!, store));
      this.block("else", `!${test}`, () => this.storeItems(e.args[2]!, store));
    } else if (e.kind !== "array") this.step(e);
    else for (const record of e.args) this.#storeItem(record, store);
  }

  #storeItem(record: Expression, store: () => void): void {
    for (const step of stepsOf(record)) this.step(step);
    this.#site++;
    // A loop ends only between rows, so one with too many results goes to the user's function.
    const isFull = `passed.count === ${BATCH_ROWS_MAX} || held.bytes > ${4 * HELD_BYTES_MAX}`;
    this.line(`if (${isFull}) throw row;`);
    this.place = this.variable("passed.count++");
    this.line(`passed.rows[${this.place}] = row;`);
    store();
  }

  /** Stores the row of an item's value in its column. */
  storeRow(e: Expression, out: string): void {
    this.line(`${out}[${this.place}] = ${this.row(e)};`);
  }

  override step(e: Expression): void {
    super.step(isBySite(e) ? e.args[this.#site]! : e);
  }

  override check(e: Expression): void {
    if (isBySite(e)) this.check(e.args[this.#site]!);
    else super.check(e);
  }

  override value(e: Expression): string {
    if (isBySite(e)) return this.value(e.args[this.#site]!);
    // A merged literal has another value in each place.
    return this.#site >= 0 && nodesOf(e).some(isBySite) ? this.write(e) : super.value(e);
  }

  /** The values of which `e` gives one. */
  outcomes(whole: Expression): readonly Expression[] {
    const e = resultOf(whole);
    if (isBySite(e)) return e.args.flatMap((it) => this.outcomes(it));
    return this.#isChoice(e) ? e.args.slice(-2).flatMap((it) => this.outcomes(it)) : [e];
  }

  #isChoice(e: Expression): e is ExpressionOf<"operator"> & { name: "?:" | "??" | "||" } {
    if (e.kind !== "operator" || this.hasMemo(e)) return false;
    return e.name === "?:" || (/^(\?\?|\|\|)$/.test(e.name) && this.slot(e.args[0]!) !== undefined);
  }

  /** Calls `write` for each of these, in its branch. */
  choose(whole: Expression, write: (outcome: Expression) => void): void {
    for (const step of stepsOf(whole)) this.step(step);
    const e = resultOf(whole);
    if (isBySite(e)) return this.choose(e.args[this.#site]!, write);
    if (this.nulls && isConstant(e, null)) {
      this.line(`${this.nulls}[${this.place}] = 1;`);
      return write(UNDEFINED);
    }
    if (!this.#isChoice(e)) return write(e);
    const test =
      e.name === "??" ? this.shared(`!${this.isMissing(e.args[0]!)}`) : this.truth(e.args[0]!);
    this.block(`if (${test})`, test, () => this.choose(e.args.at(-2)!, write));
    this.block("else", `!${test}`, () => this.choose(e.args.at(-1)!, write));
  }

  choosesNull(e: Expression): boolean {
    return this.outcomes(e).some((it) => isConstant(it, null));
  }

  /** What `store` writes then stores `undefined` for null, and marks these rows in `out`. */
  markingNulls<T>(out: string, store: () => T): T {
    this.line(`${out}[${this.place}] = 0;`);
    this.nulls = out;
    const result = store();
    this.nulls = undefined;
    return result;
  }

  /** Whether `storeTime` takes this date. */
  isTime(e: Expression): boolean {
    return this.outcomes(e).every(
      (it) => (this.hasTime(it) && !this.slot(it)?.isLong) || isMissing(it),
    );
  }

  storeTime(whole: Expression, out: string): void {
    this.choose(whole, (e) => {
      const time = this.slot(e) ? this.number(e) : this.hasTime(e) ? this.time(e) : "NaN";
      // A column has no invalid dates.
      if (e.kind === "call") this.line(`if (${time} !== ${time}) throw row;`);
      this.line(`${out}[${this.place}] = ${time};`);
    });
  }
}

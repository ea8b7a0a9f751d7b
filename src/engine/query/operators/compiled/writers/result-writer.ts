/**
 * Writes the code that stores a map's computed date as its time, and its computed text as bytes. It
 * follows conditions, defaults and concatenations down to the columns, so no object is made.
 */

import { BATCH_ROWS_MAX, type TextColumn } from "../../../../../api/batch.ts";
import { viewOf } from "../../../../../base/bytes/byte-views.ts";
import {
  constant,
  type Expression,
  type ExpressionOf,
  operator,
  resultOf,
  stepsOf,
  UNDEFINED,
} from "../../../expressions/expression.ts";
import { isPrimitive } from "../../../expressions/value-type.ts";
import { childrenOf, isConstant, isMissing, nodesOf } from "../../../expressions/walk.ts";
import { HELD_BYTES_MAX } from "../../batches/batched-map.ts";
import { PARTS_MAX } from "../runtime/result-dictionary.ts";
import { ColumnWriter } from "./column-writer.ts";
import { isBySite } from "./spelt-records.ts";

/** A missing value stays missing, a template spells it out, `join` omits it, or a call fails. */
type Role = "result" | "part" | "item" | "receiver";

/** The truths of so many tests are the bits of one label. */
const TESTS_MAX = 12;

export class ResultWriter extends ColumnWriter {
  /** The row of the result that is being stored. */
  place = "row";

  /** Set while the outcome `null` is stored as `undefined`: the name of the flags that mark it. */
  #nulls: string | undefined;
  /** The index in `sitesOf` of the record that is being stored. */
  #site = -1;
  /** The outcomes that `storeCode` has written. */
  #codedOutcomes = 0;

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
    if (this.#nulls && isConstant(e, null)) {
      this.line(`${this.#nulls}[${this.place}] = 1;`);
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
  markingNulls(out: string, store: () => void): void {
    this.line(`${out}[${this.place}] = 0;`);
    this.#nulls = out;
    store();
    this.#nulls = undefined;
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

  /** Stores the code of a text in `dictionary`. Each outcome has places of its own there. */
  storeCode(whole: Expression, dictionary: string, out: string): void {
    this.choose(whole, (e) => {
      if (this.isCut(e)) {
        const bytes = this.bytes(e, this.textBytes(e));
        return this.line(`${out}[${this.place}] = ${dictionary}.codeOfBytes(${bytes});`);
      }
      const column = this.#dictionaryOf(e);
      if (column !== undefined) return this.#storeByEntry(e, column, dictionary, out);
      if (e !== whole && this.labelsOf(e)) return this.storeLabels(e, dictionary, out);
      const value = this.value(e);
      if (e.kind === "constant") {
        const known = this.newName();
        this.lasting.push(`let ${known} = -1;`);
        this.line(`if (${known} < 0) ${known} = ${dictionary}.codeOf(${value}) | 0;`);
        return this.line(`${out}[${this.place}] = ${known};`);
      }
      const isCoded = this.slot(e)?.dictionary === "small";
      const key = isCoded ? this.code(e) : (this.keyOf(e) ?? this.#indexOf(e));
      const code = key
        ? `codeBy(${key} + ${1021 * this.#codedOutcomes++}, ${value})`
        : `codeOf(${value})`;
      this.line(`${out}[${this.place}] = ${dictionary}.${code};`);
    });
  }

  /** The column with a dictionary whose entry alone decides `e`, if each row has one. */
  #dictionaryOf(e: Expression): Expression | undefined {
    const dependency = this.dependencies.get(e);
    const own = this.slot(e)?.dictionary === "small" ? e : undefined;
    const column = dependency?.key === "entry" ? dependency.path : own;
    return column && !nodesOf(e).some(isBySite) && this.isOrphan(column) === "false"
      ? column
      : undefined;
  }

  #storeByEntry(e: Expression, column: Expression, dictionary: string, out: string): void {
    const [table, outcome] = [this.newName(), this.constant({})];
    this.lasting.push(
      `const ${table} = ${dictionary}.codesByEntry(${this.places(column)}, ${outcome});`,
    );
    const noted = `${table}[${this.shared(this.code(column))}]`;
    this.block(`if (${noted} === 0)`, this.newName(), () =>
      this.line(`${noted} = ${dictionary}.codeOf(${this.value(e)}) + 1;`),
    );
    this.line(`${out}[${this.place}] = ${noted} - 1;`);
  }

  /** The number by which a constant is looked up, as in `NAMES[hour]`. */
  #indexOf(e: Expression): string | undefined {
    const [table, key] = "args" in e && "name" in e && /^(\[]|get)$/.test(e.name) ? e.args : [];
    if (e.kind === "field" || (e.kind === "operator" && /^(\?\?|\|\|)$/.test(e.name)))
      return this.#indexOf(childrenOf(e)[0]!);
    if (table?.kind !== "constant" || key === undefined) return undefined;
    return this.type(key).kind === "number" ? `(${this.numeric(key)} | 0)` : undefined;
  }

  /** Whether `storeText` spares a string for each row. */
  isBuilt(whole: Expression): boolean {
    return this.outcomes(whole).some((e) => {
      const slot = this.slot(e);
      if (slot) return slot.kind === "text" && slot.dictionary !== "small";
      return this.#isJoined(e) || this.#isJoinedList(e) || this.#isEdit(e);
    });
  }

  /** Whether it may be a part of a text. Mostly few of these differ. */
  isSubstring(whole: Expression): boolean {
    return this.outcomes(whole).some(
      (e) => this.isCut(e) || (e.kind === "call" && e.name === "slice"),
    );
  }

  #isJoined(e: Expression): boolean {
    if (e.kind !== "operator" || !/^[`+]$/.test(e.name) || this.hasMemo(e)) return false;
    return this.type(e).kind === "string" && e.args.every((it) => isPrimitive(this.type(it)));
  }

  #isJoinedList(e: Expression): boolean {
    const [list, separator, more] = e.kind === "call" && e.name === "join" ? e.args : [];
    if (list?.kind !== "array" || more || this.hasMemo(e)) return false;
    const isText = separator?.kind === "constant" && typeof separator.value === "string";
    return isText && list.args.every((it) => isPrimitive(this.type(it)));
  }

  #isEdit(e: Expression): boolean {
    if (e.kind !== "call" || !/^(to(Low|Upp)erCase|trim|slice)$/.test(e.name) || this.hasMemo(e))
      return false;
    const [text, ...rest] = e.args;
    const areIntegers = rest.every((it) => it.kind === "constant" && Number.isInteger(it.value));
    return areIntegers && this.type(text!).kind === "string" && this.isBuilt(text!);
  }

  /**
   * The variable parts of a text such as `${day}|${currency}` or `[day, currency].join()`, if each
   * probably has few values. Undefined for any other.
   */
  labelsOf(e: Expression): readonly Expression[] | undefined {
    const [text, otherwise] = e.kind === "operator" && e.name === "||" ? e.args : [e];
    const isText =
      (this.#isJoined(text!) || isSpeltList(text!)) && (!otherwise || isFixed(otherwise));
    if (!isText || this.hasMemo(e)) return undefined;
    const [values, tests] = [new Set<Expression>(), new Set<Expression>()];
    this.#addLeaves(text!, values, tests);
    const isLabel = (it: Expression) =>
      (this.hasMemo(it) && isPrimitive(this.type(it))) ||
      this.slot(it)?.dictionary === "small" ||
      /^(number|boolean)$/.test(this.type(it).kind);
    const bits = Array.from(tests, (it, at) => operator("<<", operator("!", it), constant(at)));
    const parts = [
      ...values,
      ...(bits.length > 0 ? [bits.reduce((a, b) => operator("|", a, b))] : []),
    ];
    const areFew = parts.length > 0 && parts.length <= PARTS_MAX && bits.length <= TESTS_MAX;
    return areFew && [...values].every(isLabel) ? parts : undefined;
  }

  /** `tests` choose between constants. */
  #addLeaves(e: Expression, values: Set<Expression>, tests: Set<Expression>): void {
    const isLiteral = e.kind === "array" || (e.kind === "object" && e.parts.every((it) => it.name));
    const isList = isSpeltList(e) || (e.kind === "call" && e.name === "concat");
    if (isFixed(e)) return;
    if (e.kind === "operator" && e.name === "?:" && e.args.slice(1).every(isFixed))
      tests.add(e.args[0]!);
    else if (!this.hasMemo(e) && (isLiteral || isList || this.#isJoined(e)))
      for (const it of childrenOf(e)) this.#addLeaves(it, values, tests);
    else values.add(e);
  }

  /** Makes a text that has `labelsOf` only when `dictionary` does not remember its parts. */
  storeLabels(e: Expression, dictionary: string, out: string): void {
    const labels = this.labelsOf(e)!;
    const values = labels.map((it) => this.value(it));
    const keys = labels.map(
      (it, at) => this.keyOf(it) ?? (this.slot(it)?.dictionary ? this.code(it) : values[at]),
    );
    const key = this.variable(
      keys.reduce((all, it) => `Math.imul(${all}, 8191) + (${it} | 0) | 0`, "0"),
    );
    const parts = Array.from({ length: PARTS_MAX }, (_, at) => values[at] ?? "undefined");
    parts.unshift(this.constant({}));
    const code = this.variable(`${dictionary}.codeOfParts(${key}, ${parts})`);
    this.block(`if (${code} < 0)`, `${code} < 0`, () =>
      this.line(`${code} = ${dictionary}.noteParts(${this.value(e)}, ${key}, ${parts});`),
    );
    this.line(`${out}[${this.place}] = ${code};`);
  }

  /** `texts` names a `ResultTexts`, and `out` its places. */
  storeText(e: Expression, texts: string, out: string): void {
    const [start, isMissing] = [this.variable(`${texts}.to.position`), this.variable("false")];
    this.#append(e, "result", { texts, isMissing });
    const length = this.variable(`${texts}.to.position - ${start}`);
    this.line(
      `${out}[2 * ${this.place}] = ${start}; ${out}[2 * ${this.place} + 1] = ${isMissing} ? -1 : ${length};`,
    );
    this.line(`held.bytes += ${length};`);
  }

  #append(whole: Expression, role: Role, names: Record<"texts" | "isMissing", string>): void {
    const [{ texts }, nulls] = [names, this.#nulls];
    const missing = { result: `${names.isMissing} = true;`, item: ";", receiver: "throw row;" };
    const unless = (isMissing: string) =>
      role === "part" ? "" : `if (${isMissing}) ${missing[role]} else`;
    this.choose(whole, (e) => {
      if (isConstant(e, "")) return;
      // Within a text, null is spelt out or fails.
      this.#nulls = undefined;
      if (this.#isJoined(e)) for (const part of childrenOf(e)) this.#append(part, "part", names);
      else if (e.kind === "call" && this.#isJoinedList(e))
        for (const [at, item] of childrenOf(e.args[0]!).entries()) {
          if (at > 0) this.#append(e.args[1]!, "part", names);
          this.#append(item, "item", names);
        }
      else if (e.kind === "call" && !this.isCut(e) && this.#isEdit(e)) {
        const start = this.variable(`${texts}.to.position`);
        this.#append(e.args[0]!, "receiver", names);
        this.line(
          `${texts}.edit(${start}, "${e.name}", ${e.args.slice(1).map((it) => this.value(it))});`,
        );
      } else if (this.slot(e)?.kind === "text") {
        const view = this.cell<TextColumn>(e, "view", (it) => viewOf(it.bytes));
        this.line(`${unless(this.isMissing(e))} ${texts}.addBytes(${this.bytes(e, view)});`);
      } else if (e.kind === "constant" && !e.source && isShortAscii(e.value)) {
        for (const byte of Buffer.from(e.value)) this.line(`${texts}.to.writeByte(${byte});`);
      } else {
        const value = this.value(e);
        if (/^(result|receiver)$/.test(role))
          this.line(`if (${value} === null) ${texts}.refuse();`);
        this.line(`${unless(`${value} == null`)} ${texts}.addValue(${value});`);
      }
      this.#nulls = nulls;
    });
  }
}

function isShortAscii(value: unknown): value is string {
  return typeof value === "string" && /^[ -~]{1,2}$/.test(value);
}

function isSpeltList(e: Expression): boolean {
  return e.kind === "call" && /^(join|JSON\.stringify)$/.test(e.name);
}

/** Whether it is a constant, or a list of such. */
function isFixed(e: Expression): boolean {
  return e.kind === "constant" || (e.kind === "array" && e.args.every(isFixed));
}

/**
 * The writer of a map's loop. It adds the code that stores a computed text as its code in a
 * dictionary (`batches/result-dictionary.ts`).
 */

import { constant, type Expression, operator } from "../../../expressions/expression.ts";
import type { Loop } from "../../../expressions/loops.ts";
import { isPrimitive } from "../../../expressions/value-type.ts";
import { childrenOf, has, nodesOf } from "../../../expressions/walk.ts";
import { NOTED_PERIODS, PARTS_MAX } from "../../batches/result-dictionary.ts";
import { resultItemOf } from "../substrings/find-cuts.ts";
import { isBySite } from "./spelt-records.ts";
import { filteredBy, TextWriter } from "./text-writer.ts";

/** The truths of so many tests are the bits of one label. */
const TESTS_MAX = 12;

export class ResultWriter extends TextWriter {
  /** The outcomes that `storeCode` has written. */
  #codedOutcomes = 0;

  /** Whether it is a list of substrings, as `text.split(",").map((it) => it.trim())` is. */
  givesParts(e: Expression): boolean {
    if (e.kind !== "loop" || !/^(map|filter)$/.test(e.name) || has(e, "count")) return false;
    return (
      this.isCut(resultItemOf(e)) &&
      this.isCut(e.args[0]!) &&
      this.slot(resultItemOf(e))!.kind === "text"
    );
  }

  /** `parts` names a `ResultParts`, and `out` its places. */
  storeParts(e: Loop, parts: string, out: string): void {
    const first = this.variable(`${parts}.count`);
    this.lasting.push(`${parts}.text = ${this.textBytes(resultItemOf(e))};`);
    this.eachPart(e, (range) => `${parts}.add(${range});`);
    this.line(`${out}[2 * ${this.place}] = ${first};`);
    this.line(`${out}[2 * ${this.place} + 1] = ${parts}.count - ${first};`);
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
      const period = this.dependencies.get(e)?.key;
      if (period && period !== "entry" && !nodesOf(e).some(isBySite))
        return this.#storeByPeriod(e, dictionary, out);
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

  #storeByPeriod(e: Expression, dictionary: string, out: string): void {
    const [table, period] = [this.newName(), this.keyOf(e)];
    this.lasting.push(`const ${table} = ${dictionary}.codesByPeriod(${this.constant({})});`);
    const at = this.shared(`(${period} & ${NOTED_PERIODS - 1}) << 1`);
    this.block(`if (${table}[${at}] !== ${period})`, this.newName(), () => {
      this.line(`${table}[${at} + 1] = ${dictionary}.codeOf(${this.value(e)});`);
      this.line(`${table}[${at}] = ${period};`);
    });
    this.line(`${out}[${this.place}] = ${table}[${at} + 1];`);
  }

  /** The number by which a constant is looked up, as in `NAMES[hour]`. */
  #indexOf(e: Expression): string | undefined {
    const [table, key] = "args" in e && "name" in e && /^(\[]|get)$/.test(e.name) ? e.args : [];
    if (e.kind === "field" || (e.kind === "operator" && /^(\?\?|\|\|)$/.test(e.name)))
      return this.#indexOf(childrenOf(e)[0]!);
    if (table?.kind !== "constant" || key === undefined) return undefined;
    return this.type(key).kind === "number" ? `(${this.numeric(key)} | 0)` : undefined;
  }

  /**
   * The variable parts of a text such as `${day}|${currency}` or `[day, currency].join()`, if each
   * probably has few values. Undefined for any other.
   */
  labelsOf(e: Expression): readonly Expression[] | undefined {
    const [text, otherwise] = e.kind === "operator" && e.name === "||" ? e.args : [e];
    const isText =
      (this.isJoined(text!) || isSpelling(text!)) && (!otherwise || isFixed(otherwise));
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
    const isList = isSpelling(e) || (e.kind === "call" && /^(concat|sorted)$/.test(e.name));
    if (isFixed(e)) return;
    if (e.kind === "operator" && e.name === "?:" && e.args.slice(1).every(isFixed))
      tests.add(e.args[0]!);
    else if (!this.hasMemo(e) && (isLiteral || isList || this.isJoined(e)))
      for (const it of childrenOf(e)) this.#addLeaves(it, values, tests);
    else if (filteredBy(e)) this.#addLeaves(filteredBy(e)!, values, tests);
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
}

/** Whether it spells out its arguments, so that few results stem from few of these. */
function isSpelling(e: Expression): boolean {
  return (
    e.kind === "call" &&
    /^(join|JSON\.stringify|String|toString|pad(Start|End)|to(Low|Upp)erCase)$/.test(e.name)
  );
}

/** Whether it is a constant, or a list of such. */
function isFixed(e: Expression): boolean {
  return e.kind === "constant" || (e.kind === "array" && e.args.every(isFixed));
}

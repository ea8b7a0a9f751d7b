/**
 * Writes expressions as code for one `row` of columns. No record is made, a date stays a number,
 * and a text stays bytes for as long as possible. Where the user's function would throw, this code
 * throws too, but any value.
 */

import { requiredTexts } from "../../../../../formats/text/lines/required-texts.ts";
import { DAY_MS } from "../../../../../types/times.ts";
import {
  call,
  constant,
  type Expression,
  type ExpressionOf,
  operator,
} from "../../../expressions/expression.ts";
import { helperOf } from "../../../expressions/own-functions.ts";
import { fixedNumber } from "../../../expressions/quick/fixed-string.ts";
import { quickInteger } from "../../../expressions/quick/parsers.ts";
import { keptValues } from "../../../expressions/tree.ts";
import { isPrimitive, mayBeNull } from "../../../expressions/value-type.ts";
import { childrenOf, isMissing, nodesOf, sharedObjects } from "../../../expressions/walk.ts";
import { isAbsent } from "../layout.ts";
import { isChosenRecord } from "../rewrites/chosen-records.ts";
import { splitOf, splitPart } from "../runtime/split-part.ts";
import {
  bytesOfConstant,
  compareTexts,
  decimalAt,
  MATCHES,
  searchFor,
} from "../runtime/text-functions.ts";
import { clockOf, zoneOfGetter } from "../runtime/time-functions.ts";
import { byteMatcher } from "../substrings/byte-matcher.ts";
import type { Bound } from "./cell-writer.ts";
import { ChoiceWriter } from "./choice-writer.ts";
import { isLookup } from "./memos.ts";

export class ColumnWriter extends ChoiceWriter {
  /** For each, `counts` has the number of calls, and the sum. */
  readonly counters: string[] = [];
  readonly #sharedObjects: ReadonlySet<Expression>;
  /** What a step must evaluate even if it cannot fail. */
  readonly #kept: ReadonlySet<Expression>;

  constructor(bound: Bound) {
    super(bound);
    this.#sharedObjects = sharedObjects(bound.e);
    this.#kept = keptValues(bound.e, bound.inference.types);
  }

  override step(e: Expression): void {
    if (this.slot(e)) this.isOrphan(e);
    else if (this.hasTime(e) && !this.#sharedObjects.has(e)) this.time(e);
    else if (isChosenRecord(e) && !nodesOf(e).some((it) => this.#kept.has(it))) this.check(e);
    else if ((e.kind === "array" || e.kind === "object") && !this.#sharedObjects.has(e))
      for (const each of childrenOf(e)) this.step(each);
    else if (this.isOnlyTested(e)) this.truth(e);
    else if (!this.stepDecimal(e)) this.value(e);
  }

  override truth(e: Expression): string {
    if (this.isOnlyTested(e)) return this.truthByMemo(e);
    if (this.testsColumns(e)) return this.truthOfLogical(e);
    const kind = this.slot(e)?.kind;
    if (kind === "text") return this.shared(`${this.length(e)} > 0`);
    if (kind === "number") return this.number(e);
    if (kind === "flag") return this.shared(`${this.flag(e)} === 1`);
    return kind === "record" ||
      kind === "date" ||
      this.slot(e)?.item ||
      this.slot(e)?.moment ||
      this.slot(e)?.scale !== undefined
      ? this.shared(`!${this.isMissing(e)}`)
      : this.value(e);
  }

  /** NaN stands for undefined, which arithmetic turns into NaN anyway. */
  protected override numeric(e: Expression): string {
    if (this.hasTime(e)) return this.time(e);
    if (this.choosesTime(e)) return this.chosenTime(e);
    if (this.slot(e)?.kind === "number") return this.number(e);
    if (isPrimitive(this.type(e))) return this.value(e);
    return this.decimal(e, () => super.numeric(e)) ?? super.numeric(e);
  }

  protected override write(e: Expression): string {
    const slot = this.slot(e);
    if (slot) return this.load(e, slot);
    if (isAbsent(this.bound.input, e)) {
      this.isOrphan(e);
      return "undefined";
    }
    const dependency = this.dependencies.get(e);
    if (dependency && (isPrimitive(this.type(e)) || isLookup(e)))
      return this.byMemo(e, this.type(e), dependency);
    return this.byCut(e, () => this.#computed(e)) ?? this.#computed(e);
  }

  #computed(e: Expression): string {
    if (e.kind === "check" && this.hasKnownForm(e.args[0]!)) return this.require(e.args[0]!);
    if (e.kind === "count") return this.#count(e);
    const rounded = roundedBy(e);
    if (rounded)
      return this.shared(`${this.constant(fixedNumber)}(${rounded.map((it) => this.value(it))})`);
    if (e.kind === "field")
      return this.#lengthOf(e) ?? this.#splitPart(e.of, e.name) ?? super.write(e);
    if (e.kind === "check" && this.#splitPart(e.args[0]!, "0")) return "undefined";
    if (e.kind === "operator") return this.ofMatch(e) ?? this.#operator(e) ?? super.write(e);
    return (e.kind === "call" && this.#call(e)) || super.write(e);
  }

  #count({ args: [name, given] }: ExpressionOf<"count">): string {
    const at = 2 * (this.counters.push((name as ExpressionOf<"constant">).value as string) - 1);
    const amount = given ? this.value(given) : "1";
    if (given) this.line(`if ((${amount} | 0) !== ${amount}) throw row;`);
    return this.line(`counts[${at}]++; counts[${at + 1}] += ${amount};`);
  }

  #splitPart(of: Expression, index: string): string | undefined {
    const split = /^\d$/.test(index) && !this.#sharedObjects.has(of) && splitOf(of);
    if (!split) return undefined;
    const [text, by] = split.map((it) => this.value(it));
    return this.shared(`${this.constant(splitPart)}(${text}, ${by}, ${index})`);
  }

  #operator({ name, args }: ExpressionOf<"operator">): string | undefined {
    if (name === "+" && args.length === 2 && args.every((it) => this.type(it).kind === "number"))
      return this.shared(args.map((it) => this.numeric(it)).join(" + "));
    if (name === "in") return this.hasField(args[1]!, args[0]!);
    if (name === "[]" && args[0]!.kind === "constant")
      return this.search(name, args[0]!.value, args[1]!);
    const first = this.slot(args[0]!);
    if (name === "+" && args.length === 1 && first?.kind === "text")
      return this.#ofText("Number", args[0]!, []);
    const isObject = first?.kind === "record" || first?.kind === "date" || first?.item;
    if (name === "&&" && isObject && !mayBeNull(first.type))
      return this.value(operator("?:", args[0]!, args[1]!, constant(undefined)));
    if (
      /^[<>]=?$/.test(name) &&
      args.every((it) => this.slot(it)?.kind === "text" || bytesOfConstant(it))
    ) {
      const both = args.map((it) => {
        const bytes = bytesOfConstant(it);
        return bytes ? `${this.constant(bytes)}, 0, ${bytes.length}` : this.bytes(it);
      });
      return this.shared(`${this.constant(compareTexts)}(${both}) ${name} 0`);
    }
    if (!/^[=!]==?$/.test(name)) return undefined;
    const [e, other] = (args[0]!.kind === "constant" ? args.toReversed() : args) as [
      Expression,
      Expression,
    ];
    const asksIfMissing = name.length === 2 && isMissing(other) && this.slot(e);
    const isEqual = asksIfMissing ? this.isMissing(e) : this.#equals(e, other);
    return isEqual && (name[0] === "=" ? isEqual : this.shared(`!${isEqual}`));
  }

  #equals(e: Expression, other: Expression): string | undefined {
    const kind = this.slot(e)?.kind;
    if (kind === "text" && this.slot(other)?.kind === "text") {
      const order = `${this.constant(compareTexts)}(${this.bytes(e)}, ${this.bytes(other)})`;
      return this.shared(`${this.length(e)} === ${this.length(other)} && !${order}`);
    }
    if (kind === "date" && this.slot(other)?.kind === "date") {
      // To compare two objects may take their whole records.
      const [isSame, areMissing] = [call("Object.is", e, other), operator("!", other)];
      return this.value(operator("?:", e, isSame, areMissing));
    }
    if (other.kind !== "constant" || !kind) return undefined;
    if (kind === "record" && isMissing(other)) return this.isMissingAs(e, other.value);
    if (mayBeNull(this.slot(e)!.type)) return undefined;
    if (other.value === undefined) return this.isMissing(e);
    if (kind === "number" && typeof other.value === "number")
      return this.shared(`${this.number(e)} === ${this.value(other)}`);
    return kind === "text" ? this.#match("===", e, other.value) : undefined;
  }

  #match(name: string, e: Expression, part: unknown): string | undefined {
    if (typeof part !== "string" || !part.isWellFormed()) return undefined;
    const bytes = new TextEncoder().encode(part);
    const fits = name === "===" ? `${this.length(e)} === ${bytes.length} && ` : "";
    return this.shared(`${fits}${this.constant(MATCHES[name]!(bytes))}(${this.bytes(e)})`);
  }

  /** Unless its bytes are matched, only a text with a literal of the pattern becomes a string. */
  #test(pattern: RegExp, e: Expression): string | undefined {
    if (this.slot(e)?.kind !== "text") return undefined;
    if (this.bound.stopCutting && byteMatcher(pattern)?.isAnchored) return this.matches(pattern, e);
    const texts = requiredTexts(pattern);
    const found = texts?.map((text) => this.#match("includes", e, text));
    if (found === undefined || found.includes(undefined)) return undefined;
    const test = (text: string) => `${this.constant(pattern)}.test(${text})`;
    const whole = `(${found.join(" || ")}) && ${test(this.at(e))}`;
    return this.shared(`${this.isMissing(e)} ? ${test("undefined")} : ${whole}`);
  }

  #call(whole: ExpressionOf<"call">): string | undefined {
    const [{ name, args }, asObjects] = [whole, () => super.write(whole)];
    const compared = this.comparison(whole, asObjects) ?? this.#helped(whole);
    if (compared) return compared;
    const [e, ...rest] = args;
    if (name === "Object.hasOwn" && e && rest.length === 1) return this.hasField(e, rest[0]!, true);
    if (e?.kind === "constant" && rest.length === 1) {
      const isTest = name === "test" && e.value instanceof RegExp && !e.value.sticky;
      return isTest ? this.#test(e.value, rest[0]!) : this.search(name, e.value, rest[0]!);
    }
    if (name === "Boolean" && e && rest.length === 0) return this.shared(`!!${this.truth(e)}`);
    if (name === "requireColumns" && this.slot(e!)?.type.kind === "object") return this.require(e!);
    if (name === "requireCurrent") return this.requireCurrent(e as ExpressionOf<"constant">);
    if (name === "now") return this.now();
    if (name === "isDate" && this.slot(e!)?.kind === "date") return this.truth(e!);
    if (name === "timeAfter") return this.timeAfter(args);
    const kind = e && this.slot(e)?.kind;
    const values = rest.flatMap((it) => (it.kind === "constant" ? [it.value] : []));
    if (!e || values.length < rest.length) return this.searchInText(name, args);
    if (kind === "text") return this.#ofText(name, e, values);
    const decimal =
      name === "Number"
        ? this.decimalOrDefault(e, asObjects)
        : name === "toNumber" && this.decimal(e, asObjects);
    if (decimal) return decimal;
    if (name === "getTimezoneOffset" && this.hasTime(e)) {
      if (kind) this.require(e);
      return this.shared(
        `Math.trunc((${this.time(e)} - ${this.wallTime(e, zoneOfGetter(name))}) / 60000)`,
      );
    }
    if (name === "getTime" && this.choosesTime(e) && !this.type(e).isNullable)
      return this.numeric(e);
    const clock = clockOf(name);
    if (!this.hasTime(e) || !(clock || name === "getTime" || name === "valueOf")) return undefined;
    if (kind) this.require(e);
    if (clock === undefined) return this.time(e);
    const [time, [unit, range]] = [this.wallTime(e, zoneOfGetter(name)), clock];
    const part = `((${time} - Math.floor(${time} / ${DAY_MS}) * ${DAY_MS}) / ${unit} | 0) % ${range}`;
    return this.shared(kind ? part : `${time} === ${time} ? ${part} : NaN`);
  }

  /** The call of a helper that can read the column of its argument. */
  #helped(e: Expression): string | undefined {
    const [{ ofBytes, ofMoments } = {}, [, of]] = [helperOf(e), childrenOf(e)];
    const slot = (ofBytes ?? ofMoments) && this.slot(of!);
    if (ofMoments && slot?.moment) return this.ofMoments(of!, ofMoments);
    if (!ofBytes || slot?.kind !== "text") return undefined;
    return this.shared(`${this.constant(ofBytes)}(${this.bytes(of!)})`);
  }

  /** That of a column's list or text. */
  #lengthOf({ of, name, isOptional }: ExpressionOf<"field">): string | undefined {
    const { kind, item } = this.slot(of) ?? {};
    if (name !== "length" || !(item || kind === "text")) return undefined;
    if (!isOptional) this.require(of);
    const length = this.length(of);
    const code = item ? length : `${this.textBytes(of)}.units(${this.start(of)}, ${length})`;
    return this.shared(`${this.isMissing(of)} ? undefined : ${code}`);
  }

  #ofText(name: string, e: Expression, values: readonly unknown[]): string | undefined {
    const [first] = values;
    if (name === "Date.parse") return this.timeOfText(e);
    if (name === "new Date" && values.length === 0) return this.dateOfText(e);
    if (/^(Number|parseFloat|parseInt)$/.test(name) && (first === undefined || first === 10)) {
      const number = this.shared(`${this.constant(decimalAt)}(${this.bytes(e)})`);
      const text = `${this.isMissing(e)} ? undefined : ${this.at(e)}`;
      const [own, parse] =
        name === "parseInt"
          ? [`Math.trunc(${number})`, this.constant(quickInteger)]
          : [number, name];
      return this.shared(`${number} === ${number} ? ${own} : ${parse}(${text}, ${first})`);
    }
    if (values.length !== 1 || !(name === "indexOf" || Object.hasOwn(MATCHES, name))) return;
    this.require(e);
    if (name !== "indexOf") return this.#match(name, e, first);
    const part = bytesOfConstant(constant(first));
    if (!part?.length || !this.bound.stopCutting) return undefined;
    const [text, start, search] = [
      this.textBytes(e),
      this.start(e),
      this.constant(searchFor(part)),
    ];
    const found = this.variable(`${search}(${text}.bytes, ${start}, ${start} + ${this.length(e)})`);
    return this.variable(`${found} < 0 ? -1 : ${text}.units(${start}, ${found} - ${start})`);
  }
}

/** The number and the digits of `Number(number.toFixed(digits))`, and of its other spellings. */
function roundedBy(e: Expression): readonly Expression[] | undefined {
  if (!("name" in e && "args" in e) || !/^(Number|parseFloat|\+)$/.test(e.name)) return undefined;
  const [text, other] = e.args;
  return text?.kind === "call" && text.name === "toFixed" && !other ? text.args : undefined;
}

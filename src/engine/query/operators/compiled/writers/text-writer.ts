/** Writes the code that stores a computed text as bytes, so that no string is made. */

import type { TextColumn } from "../../../../../api/batch.ts";
import { viewOf } from "../../../../../base/bytes/byte-views.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import type { Expression, ExpressionOf } from "../../../expressions/expression.ts";
import { partsOf } from "../../../expressions/loops.ts";
import { timeAt } from "../../../expressions/quick/parsers.ts";
import { isPrimitive } from "../../../expressions/value-type.ts";
import { childrenOf, chosenItemsOf, has, isConstant } from "../../../expressions/walk.ts";
import { Replacer } from "../runtime/replacer.ts";
import { ResultTexts } from "../runtime/result-texts.ts";
import { isDateOfValue, LOCAL_ZONE } from "../runtime/time-functions.ts";
import { OutcomeWriter } from "./outcome-writer.ts";

/** A missing value stays missing, a template spells it out, `join` omits it, or a call fails. */
type Role = "result" | "part" | "item" | "receiver";

type Names = Readonly<Record<"texts" | "isMissing", string>>;

/** After so many times in another spelling, the next few hundred are made as strings. */
const MISSED_TIMES_MAX = 8;

export class TextWriter extends OutcomeWriter {
  /** Whether `storeText` spares a string for each row. */
  isBuilt(whole: Expression): boolean {
    return this.outcomes(whole).some((e) => {
      const slot = this.slot(e);
      if (slot) return slot.kind === "text" && slot.dictionary !== "small";
      return (
        this.isJoined(e) ||
        this.#isJoinedList(e) ||
        this.#isEdit(e) ||
        this.#formatOf(e) !== undefined
      );
    });
  }

  /** Whether it may be a part of a text, or one formatted value. Often few of these differ. */
  mayRepeat(whole: Expression): boolean {
    return this.outcomes(whole).some(
      (e) =>
        this.isCut(e) ||
        (e.kind === "call" && /^(slice|replace(All)?)$/.test(e.name)) ||
        this.#formatOf(e) !== undefined,
    );
  }

  protected isJoined(e: Expression): boolean {
    if (e.kind !== "operator" || !/^[`+]$/.test(e.name) || this.hasMemo(e)) return false;
    const isSpelt = (it: Expression) =>
      isPrimitive(this.type(it)) || (e.name === "`" && this.scaleOf(it, true) !== undefined);
    return this.type(e).kind === "string" && e.args.every(isSpelt);
  }

  /** For a formatted time, number or decimal: what writes the call of `ResultTexts`. */
  #formatOf(e: Expression): (() => string) | undefined {
    if (e.kind !== "call" || this.#isRemembered(e)) return undefined;
    const [{ name }, [value, digits, more]] = [e, e.args];
    if (!value || more) return undefined;
    if (digits) {
      const isFixed = name === "toFixed" && this.type(value).kind === "number";
      return isFixed ? () => `addFixed(${this.numeric(value)}, ${this.value(digits)})` : undefined;
    }
    if (name === "toISOString" && this.hasTime(value))
      return () => `addIsoTime(${this.time(value)})`;
    return name === "String" || name === "toString" ? this.#decimalOf(value) : undefined;
  }

  #decimalOf(e: Expression): (() => string) | undefined {
    return this.scaleOf(e, true) === undefined
      ? undefined
      : () => `addDecimal(${this.digitsAndScale(e)})`;
  }

  /** A memo of exact times, or of a large table, is of no use once a dictionary is full. */
  #isRemembered(e: Expression): boolean {
    const { key, path } = this.dependencies.get(e) ?? {};
    return Boolean(key) && this.slot(path!)?.dictionary !== "large joined";
  }

  #isJoinedList(e: Expression): boolean {
    const [given, separator, more] = e.kind === "call" && e.name === "join" ? e.args : [];
    const items = given && chosenItemsOf(filteredBy(given) ?? given);
    if (items === undefined || more || this.hasMemo(e)) return false;
    const isText = separator?.kind === "constant" && typeof separator.value === "string";
    return isText && items.every((it) => isPrimitive(this.type(it)));
  }

  #isEdit(e: Expression): boolean {
    if (e.kind !== "call" || this.#isRemembered(e)) return false;
    const [[text], values] = [e.args, argumentsOf(e)];
    const isKnown = /^(to(Low|Upp)erCase|trim|slice)$/.test(e.name)
      ? values.every(Number.isInteger)
      : Replacer.takes(e.name, values);
    return isKnown && this.type(text!).kind === "string" && this.isBuilt(text!);
  }

  #appendEdited(e: ExpressionOf<"call">, role: Role, names: Names): void {
    const { texts } = names;
    const edit = (method: string, args: string): void => {
      const start = this.variable(`${texts}.to.position`);
      this.#append(e.args[0]!, "receiver", names);
      this.line(`${texts}.${method}(${start}, ${args});`);
    };
    if (e.name !== "replace" && e.name !== "replaceAll")
      return edit("edit", `"${e.name}", ${e.args.slice(1).map((it) => this.value(it))}`);
    const [pattern, by] = argumentsOf(e) as [string | RegExp, string];
    const replacer = this.constant(new Replacer(e.name, pattern, by));
    this.block(`if (${replacer}.pays)`, this.newName(), () => edit("replace", replacer));
    this.block("else", this.newName(), () =>
      this.line(role === "result" ? `${texts}.refuse();` : `${texts}.addValue(${this.value(e)});`),
    );
    noteFastPath("replaced bytes", 1);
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

  /** Such as that of `new Date(day + "T" + clock)`, which is read from bytes. */
  protected override time(e: Expression): string {
    const text = isDateOfValue(e) && !this.hasMemo(e) && !has(e, "count") ? e.args[0]! : undefined;
    const isBuilt = text && !this.isCut(text) && (this.isJoined(text) || this.#isEdit(text));
    if (!isBuilt || !this.bound.stopCutting) return super.time(e);
    return this.once(childrenOf(e), () => {
      const [texts, misses, time] = [
        this.constant(new ResultTexts()),
        this.newName(),
        this.variable("NaN"),
      ];
      this.lasting.push(`let ${misses} = 0;`);
      this.block(`if (${misses} < ${MISSED_TIMES_MAX})`, this.newName(), () => {
        const nulls = this.nulls;
        this.nulls = undefined;
        this.line(`${texts}.to.position = 0;`);
        this.#append(text, "part", { texts, isMissing: "" });
        this.nulls = nulls;
        const bytes = `${texts}.to.bytes, 0, ${texts}.to.position`;
        this.line(`${time} = ${this.constant(timeAt)}(${bytes}, ${this.clockOf(LOCAL_ZONE)});`);
      });
      this.block(`if (${time} !== ${time})`, this.newName(), () =>
        this.line(`${misses}++; ${time} = ${super.time(e)};`),
      );
      return time;
    });
  }

  #appendList(list: Expression, separator: Expression, names: Names): void {
    const all = filteredBy(list);
    const hasBegun = this.variable("false");
    this.#eachItem(all ?? list, (item) => {
      const append = () => {
        this.block(`if (${hasBegun})`, this.newName(), () =>
          this.#append(separator, "part", names),
        );
        this.#append(item, "item", names);
        this.line(`${hasBegun} = true;`);
      };
      if (all) this.block(`if (${this.truth(item)})`, this.newName(), append);
      else append();
    });
  }

  #eachItem(list: Expression, write: (item: Expression) => void): void {
    if (list.kind === "array") return list.args.forEach(write);
    const args = childrenOf(list);
    if (list.kind === "call") for (const it of args) this.#eachItem(it, write);
    else {
      const test = this.truth(args[0]!);
      this.block(`if (${test})`, test, () => this.#eachItem(args[1]!, write));
      this.block("else", `!${test}`, () => this.#eachItem(args[2]!, write));
    }
  }

  #append(whole: Expression, role: Role, names: Names): void {
    const [{ texts }, nulls] = [names, this.nulls];
    const missing = { result: `${names.isMissing} = true;`, item: ";", receiver: "throw row;" };
    const unless = (isMissing: string) =>
      role === "part" ? "" : `if (${isMissing}) ${missing[role]} else`;
    this.choose(whole, (e) => {
      if (isConstant(e, "")) return;
      // Within a text, null is spelt out or fails.
      this.nulls = undefined;
      const format = this.#formatOf(e) ?? (role === "part" ? this.#decimalOf(e) : undefined);
      if (format)
        this.block(`if (!${texts}.${format()})`, this.newName(), () =>
          this.line(`${texts}.addValue(${this.value(e)});`),
        );
      else if (this.isJoined(e))
        for (const part of childrenOf(e)) this.#append(part, "part", names);
      else if (e.kind === "call" && this.#isJoinedList(e))
        this.#appendList(e.args[0]!, e.args[1]!, names);
      else if (e.kind === "call" && !this.isCut(e) && this.#isEdit(e))
        this.#appendEdited(e, role, names);
      else if (this.slot(e)?.kind === "text") {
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
      this.nulls = nulls;
    });
  }
}

/** The literal of `[a, b].filter(Boolean)`. */
export function filteredBy(e: Expression): Expression | undefined {
  if (e.kind !== "loop" || e.name !== "filter") return undefined;
  const { list, item, body } = partsOf(e);
  const tested = body.kind === "call" && body.name === "Boolean" ? body.args[0] : body;
  return list.kind === "array" && tested === item ? list : undefined;
}

/** Those of a method, with `undefined` for any that is no constant. */
function argumentsOf({ args }: ExpressionOf<"call">): unknown[] {
  return args.slice(1).map((it) => (it.kind === "constant" ? it.value : undefined));
}

function isShortAscii(value: unknown): value is string {
  return typeof value === "string" && /^[ -~]{1,2}$/.test(value);
}

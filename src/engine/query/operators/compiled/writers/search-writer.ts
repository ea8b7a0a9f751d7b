/** Writes the code that looks for a value in a constant list, set, map or object, or a text. */

import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { constant, type Expression, operator } from "../../../expressions/expression.ts";
import { lookupOf } from "../../../expressions/quick/lookups.ts";
import { MATCHES_OF_TEXTS } from "../runtime/text-functions.ts";
import { DecimalWriter } from "./decimal-writer.ts";

/** A list of up to so many constants is searched by comparing with each. */
const COMPARED_MAX = 8;

export class SearchWriter extends DecimalWriter {
  /** `name` is that of a method, or "[]". Undefined if it is written as usual. */
  protected search(name: string, table: unknown, key: Expression): string | undefined {
    const isList = name === "includes" && Array.isArray(table);
    const all = isList ? new Set(table) : name === "has" && table instanceof Set && table;
    const kind = this.slot(key)?.kind;
    if (kind && all && all.size > 0 && all.size <= COMPARED_MAX && !all.has(Number.NaN)) {
      const tests = Array.from(all, (it) => this.value(operator("===", key, constant(it))));
      return this.shared(`(${tests.join(" | ")}) > 0`);
    }
    const lookup = all || kind === "text" ? lookupOf(name, table) : undefined;
    if (lookup && kind === "text")
      return this.shared(`${this.constant(lookup.ofBytes)}(${this.bytes(key)})`);
    return all && !lookup
      ? this.shared(`${this.constant(all)}.has(${this.value(key)})`)
      : undefined;
  }

  /** For `text.includes(part)` and its kin, if both are columns. */
  protected searchInText(name: string, args: readonly Expression[]): string | undefined {
    const areTexts = args.length === 2 && args.every((it) => this.slot(it)?.kind === "text");
    if (!areTexts || !Object.hasOwn(MATCHES_OF_TEXTS, name)) return undefined;
    const [text, part] = args as [Expression, Expression];
    this.require(text);
    noteFastPath("searched texts", 1);
    const found = `${this.constant(MATCHES_OF_TEXTS[name])}(${this.bytes(text)}, ${this.bytes(part)})`;
    const isMissing = this.isMissing(part);
    const asString = `${this.at(text)}.${name}(${this.isOrphan(part)} ? undefined : ${this.at(part)})`;
    return this.shared(`${isMissing} ? ${asString} : ${found}`);
  }
}

/** Writes the code that looks for a value in a constant list, set, map or object. */

import { constant, type Expression, operator } from "../../../expressions/expression.ts";
import { lookupOf } from "../../../expressions/quick/lookups.ts";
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
}

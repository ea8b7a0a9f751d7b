/** Writes the code that looks for a column's value in a constant list, set, map or object. */

import { call, constant, type Expression, operator } from "../../../expressions/expression.ts";
import { stringLookupOf } from "../../../expressions/quick/sets.ts";
import { lookupOfBytes } from "../runtime/text-functions.ts";
import { DecimalWriter } from "./decimal-writer.ts";

/** A list of up to so many constants is searched by comparing with each. */
const COMPARED_MAX = 8;

export class SearchWriter extends DecimalWriter {
  /** `name` is that of a method, or "[]". Undefined if it is written as usual. */
  protected search(name: string, table: unknown, key: Expression): string | undefined {
    if (name === "includes" && Array.isArray(table)) {
      const all = new Set(table);
      return this.search("has", all, key) ?? super.write(call("has", constant(all), key));
    }
    const kind = this.slot(key)?.kind;
    if (kind && name === "has" && isShort(table)) {
      const tests = Array.from(table, (it) => this.value(operator("===", key, constant(it))));
      return this.shared(`(${tests.join(" | ")}) > 0`);
    }
    const lookup = kind === "text" ? stringLookupOf(name, table) : undefined;
    return lookup && this.shared(`${this.constant(lookupOfBytes(lookup))}(${this.bytes(key)})`);
  }
}

function isShort(all: unknown): all is ReadonlySet<unknown> {
  return all instanceof Set && all.size > 0 && all.size <= COMPARED_MAX && !all.has(Number.NaN);
}

/**
 * Writes loops over lists whose items are a column, for `column-writer.ts`. Such a loop makes
 * neither the list nor its items.
 */

import { type Column, itemsOf, type TextColumn } from "../../../../../api/batch.ts";
import { UNFIT } from "../../../expressions/code-writer.ts";
import type { Expression, ExpressionOf, Property } from "../../../expressions/expression.ts";
import type { Turns } from "../../../expressions/loops.ts";
import {
  isEndless,
  type Loop,
  lengthOf,
  mayNotEnd,
  partsOf,
  rangeOf,
} from "../../../expressions/loops.ts";
import { quickFlat } from "../../../expressions/quick/parts.ts";
import { isCostlyCall } from "../../../expressions/standard.ts";
import { formOf, isPrimitive } from "../../../expressions/value-type.ts";
import { field, nodesOf } from "../../../expressions/walk.ts";
import { isIndexed, ownerOf, slotOf } from "../layout.ts";
import { isSide } from "../rewrites/indexed-searches.ts";
import { joining, slicing } from "../runtime/item-functions.ts";
import { CellWriter } from "./cell-writer.ts";

/** A longer loop goes to the user's function, where a watcher can name its record. */
const TURNS_MAX = 2 ** 20;
/** What each search gives if no item ends it. */
const NOT_FOUND: Readonly<Record<string, string>> = {
  find: "undefined",
  findIndex: "-1",
  some: "false",
  every: "true",
};

export class ItemWriter extends CellWriter {
  /** The variable with the row of each item, in the loop that is being written. */
  readonly #rows = new Map<Expression, string>();

  /** Whether the values of a record decide how many turns a loop has. */
  get mayTakeLong(): boolean {
    return mayNotEnd(this.bound.e);
  }

  /** Whether it may fail for a row for which the function goes on, as after a `catch`. */
  get mayBailOut(): boolean {
    return nodesOf(this.bound.e).some(
      (it) => it.kind === "throw" || (it.kind === "call" && isCostlyCall(it.name)),
    );
  }

  /** Each read of a column's text makes a string, and its `length` counts the characters. */
  protected override isCostly(e: Expression): boolean {
    const owner = e.kind === "field" && e.name === "length" ? e.of : e;
    if (/^(text|primitives)$/.test(this.slot(owner)?.kind ?? "")) return true;
    return (/^(call|loop)$/.test(e.kind) && isPrimitive(this.type(e))) || super.isCostly(e);
  }

  protected override row(e: Expression): string {
    if (e.kind === "variable") return this.#rows.get(e)!;
    if (isIndexed(e))
      return this.shared(`${this.start(e.args[0]!)} + (${this.value(e.args[1]!)} | 0)`);
    if (e.kind !== "loop") return super.row(e);
    return this.once(e.args, () => this.#search(e, true));
  }

  protected override isOrphan(e: Expression): string {
    if (!isIndexed(e))
      return e.kind === "loop" ? this.shared(`${this.row(e)} < 0`) : super.isOrphan(e);
    const [list, index] = [e.args[0]!, this.value(e.args[1]!)];
    this.require(list);
    return this.shared(`(${index} >>> 0) !== ${index} || ${index} >= ${this.length(list)}`);
  }

  protected override write(e: Expression): string {
    if (e.kind === "object")
      return super.write({ ...e, parts: e.parts.flatMap((it) => this.#spelt(it)) });
    const method = e.kind === "call" && this.#methodOf(e);
    if (!method) return super.write(e);
    const list = e.args[0]!;
    const call = this.cell(list, `${this.newName()}method`, (it) => method(itemsOf(it)!.column));
    this.require(list);
    return this.variable(`${call}(${this.start(list)}, ${this.length(list)})`);
  }

  /** The fields of an item in the place of its spread, for which its list would be made. */
  #spelt(part: Property): Property[] {
    const { name, value, except } = part;
    const type =
      name === undefined && value.kind === "variable" ? this.slot(value)?.type : undefined;
    if (type?.kind !== "object" || type.isOpen || type.isNullable) return [part];
    const names = [...type.fields.keys()].filter((it) => !except?.includes(it));
    return names.map((it) => ({ name: it, value: field(value, it) }));
  }

  /** For `slice` and `join` with constants: what makes the function for a column of items. */
  #methodOf({ name, args: [list, ...rest] }: ExpressionOf<"call">) {
    const item = list && slotOf(this.bound.input, list)?.item;
    if (!item || !rest.every((it) => it.kind === "constant")) return undefined;
    const values = rest.map((it) => it.value);
    // An object would not be the one that the list has.
    if (name === "slice" && isPrimitive(item.type) && values.every(Number.isInteger))
      return (items: Column) => slicing(items, ...(values as number[]));
    const areTexts = values.every((it) => typeof it === "string" && it.isWellFormed());
    if (name !== "join" || item.kind !== "text" || !areTexts) return undefined;
    return (items: Column) => joining(items as TextColumn, ...(values as string[]));
  }

  protected override loop(e: Loop): string {
    const [list, { item, body }] = [ownerOf(e), partsOf(e)];
    const isCounted =
      /^(map|filter|flatMap)$/.test(e.name) && lengthOf(partsOf(e).list) !== undefined;
    if (Object.hasOwn(NOT_FOUND, e.name) && isTable(partsOf(e).list)) return this.#searchTable(e);
    if (this.slot(list)?.item === undefined && !isCounted) return super.loop(e);
    if (/^(reduce|for|collect)$/.test(e.name)) return this.fold(e);
    if (e.name === "some") return this.variable(`${this.#search(e, true)} >= 0`);
    if (e.name === "every") return this.variable(`${this.#search(e, false)} < 0`);
    if (e.name === "findIndex" || e.name === "find") {
      const found = this.#search(e, true);
      const index = this.variable(`${found} < 0 ? -1 : ${found} - ${this.start(list)}`);
      return e.name === "find" ? this.variable(`${this.value(list)}?.[${index}]`) : index;
    }
    const turns = this.turns(e);
    const all = this.variable("[]");
    this.repeat(e, turns, () => {
      if (e.name === "filter") this.line(`if (!${this.truth(body)}) continue;`);
      this.line(`${all}.push(${this.value(e.name === "filter" ? item : body)});`);
    });
    return e.name === "flatMap" ? this.variable(`${this.constant(quickFlat)}(${all})`) : all;
  }

  /** The row of the first item for which the body has this truth, or -1. */
  #search(e: Loop, truth: boolean): string {
    const { item, body } = partsOf(e);
    const turns = this.turns(e);
    const found = this.variable("-1");
    this.repeat(e, turns, () => {
      const test = `${truth ? "" : "!"}${this.truth(body)}`;
      this.line(`if (${test}) { ${found} = ${this.row(item)}; break; }`);
    });
    return found;
  }

  /** A callback would keep the variables of the row on the heap. A hole or no array bails out. */
  #searchTable(e: Loop): string {
    const { list, item, index, body } = partsOf(e);
    this.line(`if (!Array.isArray(${this.value(list)})) throw ${this.constant(UNFIT)};`);
    const result = this.variable(NOT_FOUND[e.name]);
    this.repeat(e, this.#countedTurns(e), () => {
      const test = `${e.name === "every" ? "!" : ""}${this.truth(body)}`;
      const found = e.name.startsWith("find")
        ? this.value(e.name === "find" ? item : index)
        : e.name === "some";
      this.line(`if (${test}) { ${result} = ${found}; break; }`);
    });
    return result;
  }

  protected override turns(e: Loop): Turns {
    const [list, { list: given, item, index }] = [ownerOf(e), partsOf(e)];
    if (this.slot(list)?.item === undefined) {
      const isCounted = !rangeOf(given) && formOf(this.type(given)) === "array";
      return isCounted ? this.#countedTurns(e) : super.turns(e);
    }
    if (list === given) this.require(list);
    const [start, row] = [this.start(list), this.newName()];
    const end = this.shared(`${start} + ${this.length(list)}`);
    const enter = () => {
      this.#rows.set(item, row);
      this.once(index, () => `(${row} - ${start})`);
    };
    return { head: `for (let ${row} = ${start}; ${row} < ${end}; ${row}++)`, enter };
  }

  /** For a list that need not be made, or whose iterator is known. Odd ones fail. */
  #countedTurns(e: Loop): Turns {
    const { list, item, index } = partsOf(e);
    const length = lengthOf(list);
    const all = length || isEndless(list) ? undefined : this.value(list);
    const [at, most] = [this.newName(), length && this.shared(`Math.trunc(${this.value(length)})`)];
    if (most) this.line(`if (${most} > ${TURNS_MAX}) throw ${this.constant(UNFIT)};`);
    const goesOn = all ? `${at} < ${all}.length` : most ? `${at} < ${most}` : "";
    const enter = () => {
      const each = all ? this.variable(`${all}[${at}]`) : "undefined";
      const isOdd = all ? `${each} === undefined && !(${at} in ${all})` : `${at} > ${TURNS_MAX}`;
      this.line(`if (${isOdd}) throw ${this.constant(UNFIT)};`);
      this.once(item, () => each);
      this.once(index, () => at);
    };
    return { head: `for (let ${at} = 0; ${goesOn}; ${at}++)`, enter };
  }
}

function isTable(list: Expression): boolean {
  return list.kind === "constant" ? Array.isArray(list.value) : isSide(list);
}

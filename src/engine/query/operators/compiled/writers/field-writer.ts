/**
 * Writes `record[key]`, and `Object.keys`, `values` and `entries`, for a record whose fields are
 * columns. It serves records that are too wide to unroll, which V8 is slow to make and to list.
 */

import { noteFastPath } from "../../../../../base/fast-paths.ts";
import type { Expression } from "../../../expressions/expression.ts";
import { type Loop, partsOf, type Turns } from "../../../expressions/loops.ts";
import { childrenOf, isCallOf, nodesOf } from "../../../expressions/walk.ts";
import { knownFieldsOf } from "../../batches/columns.ts";
import { isOfRow } from "../layout.ts";
import { FieldNames, RecordCells } from "../runtime/record-cells.ts";
import { comparesObjects } from "./identities.ts";
import { ItemWriter } from "./item-writer.ts";

/** The code of a record's `FieldNames` and `RecordCells`. */
interface Listed {
  readonly names: string;
  readonly cells: string;
}

export class FieldWriter extends ItemWriter {
  /** A comparison could tell that a date from a column is not the one in the whole record. */
  #mayCompare: boolean | undefined;
  /** The code of the name and the value of each entry that is not made. */
  readonly #entries = new Map<Expression, readonly [name: string, value: string]>();

  protected override write(e: Expression): string {
    const [first, key] = childrenOf(e);
    const entry = first && this.#entries.get(first);
    if (entry && e.kind === "field") return this.shared(entry[Number(e.name)]!);
    if (e.kind === "check" && (entry || (listsFields(first!) && this.#listedBy(first!))))
      return "undefined";
    const isLookup = e.kind === "operator" && e.name === "[]";
    const { names, cells } = ((isLookup || listsFields(e)) && this.#listedBy(e)) || {};
    if (names === undefined) return super.write(e);
    if (isLookup) return this.shared(`${cells}.get(${names}, ${this.value(key!)}, row)`);
    if (isCallOf(e, "Object.keys")) return this.variable(`${names}.all.slice()`);
    const method = isCallOf(e, "Object.values") ? "values" : "entries";
    return this.variable(`${cells}.${method}(${names}, row)`);
  }

  protected override turns(e: Loop): Turns {
    const { list, item, index } = partsOf(e);
    const hasEntries = isCallOf(list, "Object.entries");
    const isListed = listsFields(list) && (!hasEntries || this.#isOnlyRead(item));
    const { names, cells } = (isListed && this.#listedBy(list)) || {};
    if (names === undefined) return super.turns(e);
    const at = this.newName();
    const [name, value] = [`${names}.all[${at}]`, `${cells}.at(${names}.indices[${at}], row)`];
    const enter = () => {
      if (hasEntries) this.#entries.set(item, [name, value]);
      const each = isCallOf(list, "Object.keys") ? name : value;
      this.once(item, () => (hasEntries ? "undefined" : this.variable(each)));
      this.once(index, () => at);
    };
    return { head: `for (let ${at} = 0; ${at} < ${names}.all.length; ${at}++)`, enter };
  }

  /** For the first operand of `e`: a record of the row, which must be there, or the rest of one. */
  #listedBy(e: Expression): Listed | undefined {
    const [of, { input, e: root, inference }] = [childrenOf(e)[0]!, this.bound];
    const [only, other] = of.kind === "object" ? of.parts : [];
    const isRest = only?.except !== undefined && only.name === undefined && !other;
    const record = isRest ? only.value : of;
    const slot = this.slot(record);
    if (slot?.type.kind !== "object" || slot.type.isOpen || !isOfRow(input, record)) return;
    this.#mayCompare ??= comparesObjects(root, inference);
    if (this.#mayCompare) return undefined;
    this.require(record);
    noteFastPath("record cells", 1);
    return {
      names: this.constant(new FieldNames([...slot.fields.keys()], isRest ? only.except : [])),
      cells: this.cell(record, "cells", (it) => new RecordCells(knownFieldsOf(it)!)),
    };
  }

  /** Whether the code needs only the name and the value of this entry. */
  #isOnlyRead(entry: Expression): boolean {
    const reads = (user: Expression, at: number) => {
      if (user.kind === "field") return /^[01]$/.test(user.name);
      if (user.kind === "sequence") return at < user.args.length - 1;
      return user.kind === "check" || (user.kind === "loop" && at === 1);
    };
    return nodesOf(this.bound.e).every((user) =>
      childrenOf(user).every((it, at) => it !== entry || reads(user, at)),
    );
  }
}

function listsFields(e: Expression): boolean {
  return isCallOf(e, "Object.keys", "Object.values", "Object.entries") && e.args.length === 1;
}

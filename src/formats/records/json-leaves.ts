/** Lists the columns within nested records, and the JSON that stands around their values. */

import type { Column, Fields, SomeFields } from "../../api/batch.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { allFieldsOf, asKeys, codesIn, commonOrder, lacking } from "../rows/record-shapes.ts";
import type { LineCell } from "./batch-lines.ts";

export class JsonLeaves {
  readonly cells: LineCell[] = [];
  /** That before each cell, and that after the last. */
  readonly texts: string[] = [""];
  readonly #rows: Int32Array;

  constructor(rows: Int32Array) {
    this.#rows = rows;
  }

  add(column: Column): void {
    if (allFieldsOf(column)?.present || !this.addRecords(column)) this.addCell(column);
  }

  /** For records that all rows have. False if it has added nothing. */
  addRecords(column: Column): boolean {
    if (column.kind !== "values") return false;
    const { inner, at } = column;
    if (inner === undefined)
      return !at.json && at.some?.areAll === true && this.#addShapes(at.some);
    this.addFields(inner);
    return true;
  }

  addFields({ names, columns, isList }: Fields): void {
    const byName = new Map(names.map((name, at) => [name, columns[at]!]));
    this.#write(isList ? "[" : "{");
    for (const [index, name] of asKeys(names).entries()) {
      this.#write(`${index === 0 ? "" : ","}${isList ? "" : `${JSON.stringify(name)}:`}`);
      this.add(byName.get(name)!);
    }
    this.#write(isList ? "]" : "}");
  }

  /** False unless all records begin with the same field, and agree on the order of the others. */
  #addShapes(some: SomeFields): boolean {
    const shapes = some.shapes();
    const own = shapes ? codesIn(shapes, this.#rows).map((code) => shapes.all[code]!) : [];
    const order = commonOrder(own);
    if (!shapes || !order?.length || own.some(([first]) => first !== order[0])) return false;
    for (const [index, name] of order.entries()) {
      const column = some.columns[some.names.indexOf(name)]!;
      const mayLack = own.some((shape) => !shape.includes(name));
      if (mayLack)
        this.addCell({ kind: "skip", codes: shapes.codes, lacks: lacking(shapes.all, name) });
      this.#write(`${index === 0 ? "{" : ","}${JSON.stringify(name)}:`);
      if (mayLack) this.addCell(column);
      else this.add(column);
    }
    this.#write("}");
    noteFastPath("written shapes", this.#rows.length);
    return true;
  }

  addCell(cell: LineCell): void {
    this.cells.push(cell);
    this.texts.push("");
  }

  #write(text: string): void {
    this.texts.push(this.texts.pop() + text);
  }
}

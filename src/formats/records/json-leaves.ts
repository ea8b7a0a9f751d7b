/** Lists the columns within nested records, and the JSON that stands around their values. */

import type { Column, Fields, SomeFields } from "../../api/batch.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { asKeys, codesIn, commonOrder, lacking, wholeShapes } from "../rows/record-shapes.ts";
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
    const { inner, at } = column.kind === "values" ? column : { inner: undefined, at: undefined };
    if (inner !== undefined && inner.present === undefined) this.addFields(inner);
    else if (at?.json || !at?.some || !this.#addShapes(at.some)) this.#addCell(column);
  }

  addFields({ names, columns, isList }: Fields): void {
    this.#write(isList ? "[" : "{");
    for (const [index, name] of asKeys(names).entries()) {
      this.#write(`${index === 0 ? "" : ","}${isList ? "" : `${JSON.stringify(name)}:`}`);
      this.add(columns[names.lastIndexOf(name)]!);
    }
    this.#write(isList ? "]" : "}");
  }

  /** False unless all records begin with the same field, and agree on the order of the others. */
  #addShapes(some: SomeFields): boolean {
    const shapes = wholeShapes(some);
    const own = shapes ? codesIn(shapes, this.#rows).map((code) => shapes.all[code]!) : [];
    const order = commonOrder(own);
    if (!shapes || !order?.length || own.some(([first]) => first !== order[0])) return false;
    for (const [index, name] of order.entries()) {
      const column = some.columns[some.names.indexOf(name)]!;
      const mayLack = own.some((shape) => !shape.includes(name));
      if (mayLack)
        this.#addCell({ kind: "skip", codes: shapes.codes, lacks: lacking(shapes.all, name) });
      this.#write(`${index === 0 ? "{" : ","}${JSON.stringify(name)}:`);
      if (mayLack) this.#addCell(column);
      else this.add(column);
    }
    this.#write("}");
    noteFastPath("written shapes", this.#rows.length);
    return true;
  }

  #addCell(cell: LineCell): void {
    this.cells.push(cell);
    this.texts.push("");
  }

  #write(text: string): void {
    this.texts.push(this.texts.pop() + text);
  }
}

/** Lists the columns within nested records, and the JSON that stands around their values. */

import type { Column, Fields, Shape, SomeFields } from "../../api/batch.ts";
import { noteFastPath } from "../../base/fast-paths.ts";
import { allFieldsOf, asKeys, codesIn, commonOrder } from "../rows/record-shapes.ts";
import type { LineCell } from "./batch-lines.ts";

/** Each place costs each row a test. */
const PLACES_PER_NAME_MAX = 4;
/** The kernel writes the text before a skip without checking for room. */
const SKIP_BYTES_MAX = 32;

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

  /** False if the records have their fields in too many orders, or follow too long a text. */
  #addShapes(some: SomeFields): boolean {
    const shapes = some.shapes();
    const own = shapes ? codesIn(shapes, this.#rows) : [];
    const places = shapes && placesOf(shapes.all, own);
    if (!shapes || !places?.length) return false;
    const beginsWithSkip = places[0]!.codes.size < own.length;
    if (beginsWithSkip && Buffer.byteLength(this.texts.at(-1)!) > SKIP_BYTES_MAX) return false;
    this.#write("{");
    for (const { name, isFirst, codes } of places) {
      const column = some.columns[some.names.indexOf(name)]!;
      const mayLack = codes.size < own.length;
      if (mayLack) {
        const lacks = Uint8Array.from(shapes.all, (_, code) => Number(!codes.has(code)));
        this.addCell({ kind: "skip", codes: shapes.codes, lacks });
      }
      this.#write(`${isFirst ? "" : ","}${JSON.stringify(name)}:`);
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

/** A place in the line, and the shapes that have this field there. */
interface Place {
  readonly name: string;
  readonly isFirst: boolean;
  readonly codes: Set<number>;
}

/** Each of these shapes has its fields in the order of the places, so a name may have several. */
function placesOf(all: readonly Shape[], codes: readonly number[]): Place[] | undefined {
  const shapes = codes.map((code) => all[code]!);
  const placesMax = PLACES_PER_NAME_MAX * new Set(shapes.flat()).size;
  const placeOf = (name: string, isFirst = false): Place => ({ name, isFirst, codes: new Set() });
  const places = (commonOrder(shapes) ?? []).map((name) => placeOf(name));
  for (const code of codes) {
    let next = 0;
    for (const [index, name] of all[code]!.entries()) {
      const isFirst = index === 0;
      const fits = (at: number) => places[at]!.name === name && places[at]!.isFirst === isFirst;
      let at = next;
      while (at < places.length && !fits(at)) at++;
      if (at === places.length) {
        at = next;
        if (places.length === placesMax) return undefined;
        places.splice(at, 0, placeOf(name, isFirst));
      }
      places[at]!.codes.add(code);
      next = at + 1;
    }
  }
  return places.filter((it) => it.codes.size > 0);
}

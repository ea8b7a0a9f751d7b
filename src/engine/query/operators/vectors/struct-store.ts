/**
 * The store of records or tuples, with a vector for each field. Records may have several shapes
 * (`formats/rows/record-shapes.ts`); a chunk then has a byte for each, the code of its shape.
 */

import {
  BATCH_ROWS_MAX,
  type Column,
  type Fields,
  NO_COLUMN,
  type Shape,
} from "../../../../api/batch.ts";
import type { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { sharedCopy } from "../../../../base/bytes/cross-thread.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { type MakeRow, rowMaker } from "../../../../formats/rows/make-row.ts";
import {
  allFieldsOf,
  asKeys,
  codesIn,
  FIRST_SHAPES,
  mayShareColumns,
  ShapeTable,
} from "../../../../formats/rows/record-shapes.ts";
import { blanked, canBlank } from "../batches/blanked.ts";
import {
  columnNamed,
  columnOf,
  columnOfShapes,
  innerOf,
  someOf,
  sortedFields,
} from "../batches/columns.ts";
import { gatherInts } from "../batches/gather.ts";
import { fieldsOfArray } from "../encoding/record-format.ts";
import {
  type FieldVector,
  type Layout,
  readArray,
  type Store,
  type StructLayout,
  scatterInts,
  writeArray,
} from "./store.ts";

interface SharedStruct {
  readonly present: Int32Array | undefined;
  readonly codes: Int32Array | undefined;
  readonly fields: readonly unknown[];
}

export function isRecord(value: unknown): value is Record<string, unknown> {
  return (
    typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype
  );
}

export class StructStore<Field extends FieldVector = FieldVector> implements Store {
  readonly fields: Field[];
  #names: readonly string[];
  readonly isList: boolean;
  readonly #newField: (name: string, index: number) => Field;
  readonly #fieldsMax: number;
  /** -1 for each value that is `undefined`, once there is one. */
  #present: Int32Array | undefined;
  /** Once there are two shapes. The first has the code 0. */
  #table: ShapeTable | undefined;
  #codes: Int32Array | undefined;
  readonly #gathered: Int32Array[] = [];
  #make: MakeRow | undefined;

  constructor(
    { names, isList, variants }: Omit<StructLayout, "of">,
    newField: (name: string, index: number) => Field,
    fieldsMax: number = names.length,
  ) {
    this.#names = names;
    this.isList = isList;
    this.#newField = newField;
    this.#fieldsMax = fieldsMax;
    this.fields = names.map(newField);
    this.#table = variants && new ShapeTable();
    for (const indices of variants ?? []) this.#table!.add(indices.map((it) => names[it]!));
  }

  get layout(): Layout {
    const names = this.#names;
    const variants = this.#table?.all.map((shape) => shape.map((name) => names.indexOf(name)));
    return { names, isList: this.isList, of: this.fields.map((it) => it.layout), variants };
  }

  add(value: unknown, length: number): boolean {
    const fields = this.fields;
    this.#reserve(length + 1);
    if (value === undefined) {
      this.#present ??= new Int32Array(length + 1);
      this.#present[length] = -1;
      for (const field of fields) field.add(undefined);
    } else if (this.isList) {
      if (!Array.isArray(value) || value.length !== fields.length || fieldsOfArray(value))
        return false;
      for (let i = 0; i < fields.length; i++) fields[i]!.add(value[i]);
    } else if (!isRecord(value)) return false;
    else if (this.#table === undefined && hasNames(value, this.#names)) {
      let count = 0;
      for (const name in value) fields[count++]!.add(value[name]);
    } else {
      const shape = Object.keys(value);
      const known = this.#table?.find(shape) ?? -1;
      const code = known >= 0 ? known : this.#admit([shape], length, length + 1)?.[0];
      if (code === undefined) return false;
      this.#codes![length] = code;
      for (let i = 0; i < fields.length; i++) fields[i]!.add(value[this.#names[i]!]);
    }
    return true;
  }

  /** As `add`, if the row has a record with its fields. It makes no record. */
  addFrom(column: Column, row: number, length: number): boolean {
    const inner = innerOf(column);
    if (inner === undefined || !this.#hasShapeOf(inner)) return false;
    if (inner.present && inner.present[row]! < 0) return false;
    this.#reserve(length + 1);
    for (let i = 0; i < this.fields.length; i++) this.fields[i]!.addFrom(inner.columns[i]!, row);
    return true;
  }

  #hasShapeOf({ names, isList = false }: Fields): boolean {
    if (this.#table || isList !== this.isList || names.length !== this.#names.length) return false;
    for (let i = 0; i < names.length; i++) if (names[i] !== this.#names[i]) return false;
    return true;
  }

  #reserve(length: number): void {
    this.#present &&= grown(this.#present, length);
    this.#codes &&= grown(this.#codes, length);
  }

  /** The codes of these shapes, for values up to `end`. Undefined if one is refused. */
  #admit(shapes: readonly Shape[], length: number, end: number): number[] | undefined {
    const table = this.#table ?? new ShapeTable();
    if (table.all.length === 0) table.add(this.#names);
    const added = new ShapeTable();
    for (const shape of shapes) if (table.find(shape) < 0) added.add(shape);
    if (added.all.length === 0) return shapes.map((shape) => table.find(shape));
    const all = [...table.all, ...added.all];
    const names = new Set(all.flat());
    if (names.size > this.#fieldsMax || !mayShareColumns(all)) return undefined;
    this.#table = table;
    this.#codes ??= new Int32Array(end);
    this.#names = [...names];
    for (let index = this.fields.length; index < names.size; index++) {
      const field = this.#newField(this.#names[index]!, index);
      for (let i = 0; i < length; i++) field.add(undefined);
      this.fields.push(field);
    }
    return shapes.map((shape) => table.add(shape));
  }

  append(column: Column, rows: Int32Array, length: number): boolean {
    const [inner, given] = [innerOf(column), allFieldsOf(column)];
    if (given === undefined || !given.isList === this.isList) return false;
    this.#reserve(length + rows.length);
    const { present } = given;
    const isUsual = inner !== undefined && this.#hasShapeOf(inner);
    if (!isUsual && (this.isList || !this.#appendShapes(column, rows, length))) return false;
    let columns = isUsual
      ? given.columns
      : this.#names.map((name) => columnNamed(given, name) ?? NO_COLUMN);
    let gaps = given.areBlank ? undefined : present;
    if (gaps && columns.every(canBlank)) {
      columns = columns.map((it) => blanked(it, present!, rows));
      gaps = undefined;
    }
    if (present && !gaps) this.#noteMissing(present, rows, length);
    for (let start = 0; start < rows.length;) {
      let end = gaps ? start : rows.length;
      while (end < rows.length && gaps![rows[end]!]! >= 0) end++;
      if (end === start) this.add(undefined, length + end++);
      else {
        const run = rows.subarray(start, end);
        for (let i = 0; i < columns.length; i++) this.fields[i]!.append(columns[i]!, run);
      }
      start = end;
    }
    this.#reserve(length + rows.length);
    return true;
  }

  #noteMissing(present: Int32Array, rows: Int32Array, length: number): void {
    for (let i = 0; i < rows.length; i++) {
      if (present[rows[i]!]! >= 0) continue;
      this.#present ??= new Int32Array(length + rows.length);
      this.#present[length + i] = -1;
    }
  }

  /** Notes the shapes of these rows. False if it has noted none. */
  #appendShapes(column: Column, rows: Int32Array, length: number): boolean {
    const some = someOf(column);
    const { names, present } = innerOf(column) ?? some!;
    for (let i = 0; some && present && column.kind === "values" && i < rows.length; i++)
      if (present[rows[i]!]! < 0 && column.at(rows[i]!) === null) return false;
    const given = some ? some.shapes()! : { all: [asKeys(names)], codes: FIRST_SHAPES };
    const found = codesIn(given, rows, present);
    const shapes = found.map((code) => given.all[code]!);
    const own = this.#admit(shapes, length, length + rows.length);
    if (own === undefined) return false;
    const [codes, recoded] = [this.#codes, new Int32Array(given.all.length)];
    for (const [at, code] of found.entries()) recoded[code] = own[at]!;
    for (let i = 0; codes && i < rows.length; i++)
      codes[length + i] = present && present[rows[i]!]! < 0 ? 0 : recoded[given.codes[rows[i]!]!]!;
    if (codes) noteFastPath("stored shapes", rows.length);
    return true;
  }

  at(index: number): unknown {
    if (this.#present?.[index] === -1) return undefined;
    const values = this.fields.map((field) => field.at(index));
    if (this.isList) return values;
    const shape = this.#table?.all[this.#codes![index]!];
    if (shape) return Object.fromEntries(shape.map((it) => [it, values[this.#names.indexOf(it)]]));
    this.#make ??= rowMaker(this.#names);
    return this.#make(values);
  }

  slice(start: number, end: number): Column {
    const columns = this.fields.map((field) => field.slice(start, end));
    return this.#columnOf(columns, (all) => all.subarray(start, end));
  }

  gather(indices: Int32Array, rows: Int32Array): Column {
    const columns = this.fields.map((field) => field.gather(indices, rows));
    return this.#columnOf(columns, (all, at) => {
      this.#gathered[at] ??= new Int32Array(BATCH_ROWS_MAX);
      gatherInts(all, indices, rows, this.#gathered[at]);
      return this.#gathered[at];
    });
  }

  #columnOf(columns: readonly Column[], part: (all: Int32Array, at: number) => Int32Array): Column {
    const present = this.#present && part(this.#present, 0);
    const fields = {
      names: this.#names,
      columns,
      isList: this.isList,
      present,
      areBlank: !!present,
    };
    if (this.#table === undefined) return columnOf(fields);
    const shapes = { all: this.#table.all, codes: part(this.#codes!, 1) };
    return columnOfShapes(sortedFields(fields), shapes);
  }

  scatter(targets: Int32Array): void {
    for (const all of [this.#present, this.#codes]) if (all) scatterInts(all, targets);
    for (const field of this.fields) field.scatter(targets);
  }

  share(length: number): SharedStruct {
    const [present, codes] = [this.#present, this.#codes].map(
      (all) => all && sharedCopy(all.subarray(0, length)),
    );
    return { present, codes, fields: this.fields.map((field) => field.share()) };
  }

  adopt({ present, codes, fields }: SharedStruct, length: number): void {
    [this.#present, this.#codes] = [present, codes];
    for (const [index, field] of this.fields.entries()) field.adopt(fields[index], length);
  }

  encode(start: number, end: number, to: ByteWriter): void {
    to.writeByte(this.#present ? 1 : 0);
    if (this.#present) writeArray(to, this.#present.subarray(start), 4 * (end - start));
    if (this.#codes) writeArray(to, new Uint8Array(this.#codes.subarray(start, end)), end - start);
    for (const field of this.fields) field.encode(start, end, to);
  }

  decode(from: ByteReader, count: number): void {
    this.#present = from.bytes[from.position++] === 1 ? new Int32Array(count) : undefined;
    if (this.#present) readArray(from, this.#present, 4 * count);
    if (this.#table) {
      this.#codes = new Int32Array(from.bytes.subarray(from.position, from.position + count));
      from.position += count;
    }
    for (const field of this.fields) field.decode(from, count);
  }
}

function hasNames(record: object, names: readonly string[]): boolean {
  let count = 0;
  for (const name in record) if (name !== names[count++]) return false;
  return count === names.length;
}

/**
 * Encodes records by their shapes (`record-format.ts`).
 *
 * What always holds: a decoder with the same shapes gives an equal record. A value for which that
 * cannot be promised is refused.
 */

import type { Shape } from "../../../../api/batch.ts";
import { writeWtf8 } from "../../../../api/codec/wtf8.ts";
import type { Site } from "../../../../api/dataset/nodes.ts";
import type { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { bytesOf, copyBytes } from "../../../../base/bytes/copy-bytes.ts";
import { compiled } from "../../../../base/compiled.ts";
import { FineDate, restNanos, timeValue } from "../../../../base/fine-date.ts";
import { RECORD_DEPTH_MAX } from "../../../../base/limits.ts";
import { asKeys } from "../../../../formats/rows/record-shapes.ts";
import { Decimal } from "../../../../types/decimal.ts";
import { isOfDate } from "../frozen-values.ts";
import {
  BYTE_ARRAYS,
  fieldsOfArray,
  isPlainObject,
  SHAPES,
  SMALL_NUMBERS,
  TAG,
  Unfit,
  unfitRecord,
} from "./record-format.ts";

/**
 * Objects that serve as dictionaries have ever new shapes. Once the names take this many
 * characters, such objects carry their names.
 */
const NAMES_CHARS_MAX = 32 * 1024;
/** Each name counts as this many more characters, which keeps the numbers of shapes small. */
const NAME_CHARS_ADDED = 4;
/** A text of up to this many characters has at most 255 bytes. */
export const SHORT_TEXT_CHARS_MAX = 85;

/** A shape may get a generated function after this many records without one. */
const PLAIN_WRITES_MAX = 256;
const KNOWN_SHAPES_MAX = 3;

/** False if the record has another shape; then nothing is written. */
type WriteShape = (
  writer: ByteWriter,
  record: object,
  other: (writer: ByteWriter, value: unknown) => void,
  text: typeof writeText,
  number: typeof writeNumber,
) => boolean;

/** A node of the tree of shapes: the names on the way to it. */
class Names {
  readonly parent: Names | undefined;
  readonly name: string;
  /** The child that was used last, which is nearly always the next one. */
  latest: Names | undefined;
  children: Map<string, Names> | undefined;
  /** -1 until an object has exactly these names. */
  number = -1;

  constructor(parent: Names | undefined, name: string) {
    this.parent = parent;
    this.name = name;
  }
}

export class RecordEncoder {
  /** The shapes so far, by their numbers. */
  readonly shapes: Shape[] = [];
  readonly #root = new Names(undefined, "");
  #chars = 0;
  /** Generated functions for the first shapes that many records have. */
  readonly #known: WriteShape[] = [];
  #plainWrites = 0;
  readonly #writeValue = (writer: ByteWriter, value: unknown): void =>
    this.#write(writer, value, 1);

  /** Appends a record. @throws SheafError `VALUE_INVALID`, at the line `site`. */
  write(writer: ByteWriter, record: unknown, site: Site): void {
    const start = writer.position;
    if (this.writeKnown(writer, record, site)) return;
    try {
      this.#write(writer, record, 0);
    } catch (error) {
      throw error instanceof Unfit ? unfitRecord(record, site) : error;
    }
    if (++this.#plainWrites % PLAIN_WRITES_MAX === 0) this.#generate(writer.bytes, start);
  }

  /** As `write`, if the record is a plain object of a frequent shape. Otherwise false. */
  writeKnown(writer: ByteWriter, record: unknown, site: Site): boolean {
    if (typeof record !== "object" || record === null) return false;
    const known = this.#known;
    try {
      for (let i = 0; i < known.length; i++)
        if (known[i]!(writer, record, this.#writeValue, writeText, writeNumber)) return true;
    } catch (error) {
      throw error instanceof Unfit ? unfitRecord(record, site) : error;
    }
    return false;
  }

  /** Makes the function for the shape of the record that begins here, if it has one. */
  #generate(bytes: Uint8Array, start: number): void {
    const [tag, low] = [bytes[start]!, bytes[start + 1]!];
    const names = tag < SHAPES ? undefined : this.shapes[((tag - SHAPES) << 8) | low];
    if (!names?.length || this.#known.length === KNOWN_SHAPES_MAX) return;
    const keys = names.map((name) => JSON.stringify(name));
    const cases = keys.map((key, i) => `case ${i}: if (name !== ${key}) return false; break;`);
    const fields = keys.map(
      (key, i) => `${i === 0 ? "" : `value = record[${key}];`}
      if (typeof value === "string") text(writer, value);
      else if (typeof value === "number") number(writer, value);
      else other(writer, value);`,
    );
    // After a field was read, V8 knows the prototype without a call.
    const code = `if (Array.isArray(record) || ArrayBuffer.isView(record)) return false;
      let count = 0;
      for (const name in record) switch (count++) { ${cases.join(" ")} default: return false; }
      if (count !== ${names.length}) return false;
      let value = record[${keys[0]}];
      if (Object.getPrototypeOf(record) !== Object.prototype) return false;
      writer.writeByte(${tag});
      writer.writeByte(${low});
      ${fields.join("\n")}
      return true;`;
    const write = compiled<WriteShape>(["writer", "record", "other", "text", "number"], code);
    if (write !== undefined && !this.#known.includes(write)) this.#known.push(write);
  }

  #write(writer: ByteWriter, value: unknown, depth: number): void {
    if (typeof value === "number") writeNumber(writer, value);
    else if (typeof value === "string") writeText(writer, value);
    else if (typeof value === "object") this.#writeObject(writer, value, depth + 1);
    else if (value === undefined) writer.writeByte(TAG.undefined);
    else if (typeof value === "boolean") writer.writeByte(value ? TAG.true : TAG.false);
    else if (typeof value === "bigint") writeBigint(writer, value);
    else throw new Unfit();
  }

  #writeObject(writer: ByteWriter, value: object | null, depth: number): void {
    if (value === null) return writer.writeByte(TAG.null);
    if (depth > RECORD_DEPTH_MAX) throw new Unfit();
    if (Array.isArray(value)) {
      const fields = fieldsOfArray(value);
      if (fields !== undefined) {
        writer.writeByte(TAG.arrayWithFields);
        this.#writeFields(writer, fields, depth);
      }
      writer.writeByte(TAG.array);
      writeNumber(writer, value.length);
      for (let i = 0; i < value.length; i++) this.#write(writer, value[i], depth);
      return;
    }
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === Object.prototype) return this.#writeFields(writer, value, depth);
    if (isOfDate(prototype)) {
      writer.writeByte(TAG.date);
      return writeNumber(writer, (value as Date).getTime());
    }
    if (value instanceof FineDate) {
      const hasRest = restNanos(value) !== 0;
      writer.writeByte(hasRest ? TAG.fineDate : TAG.date);
      if (!hasRest) return writeNumber(writer, timeValue(value));
      writeNumber(writer, value.getTime());
      return writeNumber(writer, value.nanos);
    }
    if (value instanceof Decimal) {
      writer.writeByte(TAG.decimal);
      writeBigint(writer, value.unscaled);
      return writeNumber(writer, value.scale);
    }
    if (prototype === Map.prototype || prototype === Set.prototype) {
      const isMap = value instanceof Map;
      writer.writeByte(isMap ? TAG.map : TAG.set);
      writeNumber(writer, (value as Set<unknown>).size);
      for (const [key, each] of (value as Set<unknown>).entries()) {
        if (isMap) this.#write(writer, key, depth);
        this.#write(writer, each, depth);
      }
      return;
    }
    if (ArrayBuffer.isView(value)) return writeBytes(writer, value, prototype);
    if (!isPlainObject(value)) throw new Unfit();
    if (prototype === null) writer.writeByte(TAG.bare);
    this.#writeFields(writer, value, depth);
  }

  /** The two bytes of the shape are filled in last, so that one pass over the fields is enough. */
  #writeFields(writer: ByteWriter, value: object, depth: number): void {
    writer.reserve(2);
    const start = writer.position;
    writer.position += 2;
    let names: Names | undefined = this.#root;
    for (const name in value) {
      if (names !== undefined) {
        const { latest }: Names = names;
        names = latest?.name === name ? latest : this.#childOf(names, name);
      }
      this.#write(writer, (value as Record<string, unknown>)[name], depth);
    }
    const number =
      names === undefined ? -1 : names.number >= 0 ? names.number : this.#numberOf(names);
    writer.bytes[start] = number === -1 ? TAG.object : SHAPES | (number >> 8);
    writer.bytes[start + 1] = number;
    if (number !== -1) return;
    writer.writeByte(TAG.end);
    for (const name in value) writeText(writer, name);
  }

  /** The number of the shape of an object with these fields; -1 if there is no room for it. */
  numberOfNames(fields: readonly string[]): number {
    let names: Names | undefined = this.#root;
    for (const name of asKeys(fields)) names &&= this.#childOf(names, name);
    return names === undefined ? -1 : names.number >= 0 ? names.number : this.#numberOf(names);
  }

  /** Undefined if there is no room for another name. */
  #childOf(names: Names, name: string): Names | undefined {
    let child = names.children?.get(name);
    if (child === undefined) {
      if (!this.#takeRoom([name])) return undefined;
      child = new Names(names, name);
      names.children ??= new Map();
      names.children.set(name, child);
    }
    names.latest = child;
    return child;
  }

  #numberOf(names: Names): number {
    const shape: string[] = [];
    for (let at = names; at.parent !== undefined; at = at.parent) shape.push(at.name);
    if (this.#takeRoom(shape)) names.number = this.shapes.push(shape.reverse()) - 1;
    return names.number;
  }

  #takeRoom(names: readonly string[]): boolean {
    const chars = names.reduce((sum, name) => sum + name.length + NAME_CHARS_ADDED, this.#chars);
    if (chars > NAMES_CHARS_MAX) return false;
    this.#chars = chars;
    return true;
  }
}

/** Appends a number with its tag. */
export function writeNumber(writer: ByteWriter, value: number): void {
  writer.reserve(9);
  const { bytes, position } = writer;
  if ((value | 0) !== value || Object.is(value, -0)) {
    bytes[position] = TAG.double;
    writer.position = bytes.writeDoubleLE(value, position + 1);
  } else if (value >= 0 && value < SHAPES - SMALL_NUMBERS) {
    bytes[position] = SMALL_NUMBERS + value;
    writer.position = position + 1;
  } else {
    const isShort = value >>> 16 === 0;
    bytes[position] = isShort ? TAG.uint16 : TAG.int32;
    bytes[position + 1] = value;
    bytes[position + 2] = value >> 8;
    bytes[position + 3] = value >> 16;
    bytes[position + 4] = value >> 24;
    writer.position = position + (isShort ? 3 : 5);
  }
}

function writeText(writer: ByteWriter, text: string): void {
  const isShort = text.length <= SHORT_TEXT_CHARS_MAX;
  writer.reserve(5);
  const tag = writer.position;
  const start = tag + (isShort ? 2 : 5);
  writer.position = start;
  writeWtf8(writer, text);
  const { bytes, position } = writer;
  if (position - start === text.length || text.isWellFormed())
    bytes[tag] = isShort ? TAG.shortText : TAG.text;
  else bytes[tag] = isShort ? TAG.shortIllFormed : TAG.illFormed;
  if (isShort) bytes[tag + 1] = position - start;
  else bytes.writeUInt32LE(position - start, tag + 1);
}

/** `writeBigInt64LE` would make several bigints for each. */
const long = new BigInt64Array(1);
const longBytes = new Uint8Array(long.buffer);

function writeBigint(writer: ByteWriter, value: bigint): void {
  const fits = BigInt.asIntN(64, value) === value;
  writer.writeByte(fits ? TAG.int64 : TAG.bigint);
  if (!fits) return writeText(writer, value.toString());
  writer.reserve(8);
  long[0] = value;
  for (let i = 0; i < 8; i++) writer.bytes[writer.position++] = longBytes[i]!;
}

function writeBytes(writer: ByteWriter, view: ArrayBufferView, prototype: unknown): void {
  const kind = BYTE_ARRAYS.findIndex((each) => each.prototype === prototype);
  if (kind === -1) throw new Unfit();
  // Asking a small array for its buffer moves its bytes out of the heap, which takes 300 ns.
  const bytes = view instanceof Uint8Array ? view : bytesOf(view);
  writer.writeByte(TAG.bytes);
  writer.writeByte(kind);
  writeNumber(writer, bytes.length);
  writer.reserve(bytes.length);
  writer.position = copyBytes(bytes, 0, bytes.length, writer.bytes, writer.position);
}

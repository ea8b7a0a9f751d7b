/**
 * `tuple(...codecs)`: a fixed number of fields, each with its own codec. The fields are written one
 * after another, in their inner forms (`codec.ts`). There is one exception: if the tuple is written
 * in its last form, so is its last field.
 *
 * What always holds: no inner form is a prefix of another one, so the first field that differs
 * decides the order of two tuples.
 */

import { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { compiled } from "../../base/compiled.ts";
import type { AnyCodec, AnyKeyCodec, Codec, Decoded, Encodable, KeyCodec } from "./codec.ts";
import { expectEnd, refused } from "./codec-error.ts";
import { checkParts, isOrdered, keyCodecsOf, nameOf, skipInner } from "./composite.ts";

const TAB = 0x09;

class TupleCodec implements Codec<unknown[], readonly unknown[]> {
  readonly name: string;
  readonly fields: readonly AnyCodec[];
  /** The index of the last field; -1 for a tuple without fields. */
  readonly #lastIndex: number;
  /** Holds a field in its last form while it is converted to text. */
  readonly #field = new ByteWriter(64);
  readonly #fieldReader = new ByteReader();

  constructor(fields: readonly AnyCodec[], name = nameOf("tuple", fields)) {
    this.name = name;
    this.fields = fields;
    this.#lastIndex = fields.length - 1;
    if (fields.length > 0) Object.assign(this, this.#unrolled());
  }

  write(writer: ByteWriter, value: readonly unknown[]): void {
    this.#check(value);
    const fields = this.fields;
    for (let i = 0; i < fields.length; i++) fields[i]!.write(writer, value[i]);
  }

  read(reader: ByteReader): unknown[] {
    const value: unknown[] = [];
    for (const field of this.fields) value.push(field.read(reader));
    return value;
  }

  skip(reader: ByteReader): void {
    for (const field of this.fields) skipInner(field, reader);
  }

  writeLast(writer: ByteWriter, value: readonly unknown[]): void {
    this.#check(value);
    const fields = this.fields;
    const lastIndex = this.#lastIndex;
    for (let i = 0; i < lastIndex; i++) fields[i]!.write(writer, value[i]);
    if (lastIndex >= 0) fields[lastIndex]!.writeLast(writer, value[lastIndex]);
  }

  readLast(reader: ByteReader): unknown[] {
    const fields = this.fields;
    const lastIndex = this.#lastIndex;
    const value: unknown[] = [];
    for (let i = 0; i < lastIndex; i++) value.push(fields[i]!.read(reader));
    if (lastIndex >= 0) value.push(fields[lastIndex]!.readLast(reader));
    else expectEnd(reader, this.name);
    return value;
  }

  writeText(writer: ByteWriter, reader: ByteReader): void {
    const fields = this.fields;
    const lastIndex = this.#lastIndex;
    for (let i = 0; i < lastIndex; i++) {
      this.#writeField(fields[i]!, writer, reader);
      writer.writeByte(TAB);
    }
    if (lastIndex >= 0) fields[lastIndex]!.writeText(writer, reader);
    else expectEnd(reader, this.name);
  }

  #writeField(field: AnyCodec, writer: ByteWriter, reader: ByteReader): void {
    if (field.writeInnerText !== undefined) return field.writeInnerText(writer, reader);
    this.#field.position = 0;
    field.writeLast(this.#field, field.read(reader));
    this.#fieldReader.reset(this.#field.bytes, 0, this.#field.position);
    field.writeText(writer, this.#fieldReader);
  }

  /**
   * The methods above without their loops; undefined if Node forbids generated code. Each kind of
   * tuple has code of its own, so V8 inlines the codecs of the fields, and keeps numbers unboxed.
   */
  #unrolled(): object | undefined {
    const { fields } = this;
    const each = (code: (field: string, last: string, index: number) => string, by = ";") =>
      fields.map((_, i) => code(`f${i}`, i === this.#lastIndex ? "Last" : "", i)).join(by);
    const check = `if (!Array.isArray(v) || v.length !== ${fields.length}) check(v);`;
    const text = (f: string, last: string, i: number): string => {
      if (last !== "") return `${f}.writeText(w, r)`;
      const call = fields[i]!.writeInnerText ? `${f}.writeInnerText(` : `writeField(${f}, `;
      return `${call}w, r); w.writeByte(${TAB})`;
    };
    return compiled<(...given: unknown[]) => object>(
      ["check", "writeField", ...fields.map((_, i) => `f${i}`)],
      `return { /* ${this.name.replace(/\W/g, " ")} */ ${[
        `write(w, v) { ${check} ${each((f, _, i) => `${f}.write(w, v[${i}])`)} }`,
        `writeLast(w, v) { ${check} ${each((f, last, i) => `${f}.write${last}(w, v[${i}])`)} }`,
        `read(r) { return [${each((f) => `${f}.read(r)`, ",")}]; }`,
        `readLast(r) { return [${each((f, last) => `${f}.read${last}(r)`, ",")}]; }`,
        `writeText(w, r) { ${each(text)} }`,
      ]} };`,
    )?.(this.#check.bind(this), this.#writeField.bind(this), ...fields);
  }

  #check(value: readonly unknown[]): void {
    if (!Array.isArray(value) || value.length !== this.fields.length) {
      throw refused(this.name, value, `Emit an array of ${this.fields.length}.`);
    }
  }
}

/** A tuple of key codecs; also the base class of the `grouped()` codec. */
export class TupleKeyCodec extends TupleCodec implements KeyCodec<unknown[], readonly unknown[]> {
  readonly ordered = true;
  readonly asKey: AnyKeyCodec | undefined;

  constructor(fields: readonly AnyCodec[], name?: string) {
    super(fields, name);
    const keyCodecs = keyCodecsOf(fields);
    this.asKey = keyCodecs && this.withFields(keyCodecs);
  }

  /** A codec of the same kind with other fields. */
  protected withFields(fields: readonly AnyKeyCodec[]): AnyKeyCodec {
    return new TupleKeyCodec(fields);
  }
}

/** The types of the values that a tuple of these codecs decodes. */
export type DecodedFields<Fields extends readonly AnyCodec[]> = {
  -readonly [Index in keyof Fields]: Decoded<Fields[Index]>;
};

/** The types of the values that `emit` accepts for a tuple of these codecs. */
export type EncodableFields<Fields extends readonly AnyCodec[]> = {
  readonly [Index in keyof Fields]: Encodable<Fields[Index]>;
};

/**
 * An array with a fixed number of fields, each with its own codec: `tuple(string(), int())` encodes
 * `[string, number]`. It is a key codec if all its fields are; keys sort by the first field, then
 * by the second, and so on.
 *
 * Text outputs contain the fields with tabs between them.
 *
 * @throws SheafError `VALUE_INVALID` when a value is not an array with this number of fields, or a
 *   codec rejects its field.
 * @example
 * ```ts
 * import { defineJob, int, string, sum, text, tuple } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: tuple(string(), int()), value: int() },
 *   map: (position, line, emit) => emit([position.path, line.length], 1),
 *   reduce: sum,
 * });
 * ```
 */
export function tuple<Fields extends readonly AnyKeyCodec[]>(
  ...fields: Fields
): KeyCodec<DecodedFields<Fields>, EncodableFields<Fields>>;
export function tuple<Fields extends readonly AnyCodec[]>(
  ...fields: Fields
): Codec<DecodedFields<Fields>, EncodableFields<Fields>>;
export function tuple(...fields: AnyCodec[]): AnyCodec {
  checkParts("tuple", fields);
  return fields.every(isOrdered) ? new TupleKeyCodec(fields) : new TupleCodec(fields);
}

/**
 * Reads Thrift's compact protocol, in which Parquet has its footer and the headers of its pages:
 * https://github.com/apache/thrift/blob/master/doc/specs/thrift-compact-protocol.md
 * It makes no object for what its caller skips, which is most of a footer.
 */

import { kernelOf } from "../../../kernels/page-memory.ts";

/** The result of `ThriftCursor.numbers`. A missing field is undefined or NaN. */
export type Fields = ArrayLike<number | undefined>;
/** The kernel gives the fields with lower ids. */
export const KERNEL_FIELDS = 16;

const [TRUE, FALSE, BYTE, I64, DOUBLE, BINARY, LIST, SET, STRUCT] = [1, 2, 3, 6, 7, 8, 9, 10, 12];
/** A list of this many elements or more has its size in a varint. */
const LONG_LIST = 15;
const DEPTH_MAX = 64;

export class ThriftCursor {
  at: number;
  readonly #bytes: Buffer;
  readonly #room: Float64Array | undefined;
  /** The type of the current field. */
  #type = STRUCT;

  /** With room for `KERNEL_FIELDS` numbers beside the bytes, a kernel reads structures. */
  constructor(bytes: Buffer, at = 0, room?: Float64Array) {
    this.#room = room;
    this.#bytes = bytes;
    this.at = at;
  }

  /**
   * Moves to the field after the one with the id `last`, which is 0 at the beginning of a
   * structure. Returns its id, or 0 at the end. The caller must then read or skip its value.
   */
  field(last: number): number {
    const byte = this.#byte();
    this.#type = byte & 0x0f;
    if (this.#type === 0) return 0;
    return byte >> 4 === 0 ? this.#zigzag() : last + (byte >> 4);
  }

  /** An integer of any width. Beyond 2^53 it is rounded. */
  int(): number {
    if (this.#type <= BYTE || this.#type > I64) throw wrongType();
    return this.#zigzag();
  }

  boolean(): boolean {
    return this.#type === TRUE;
  }

  /** A view of the bytes. */
  binary(): Buffer {
    if (this.#type !== BINARY) throw wrongType();
    const length = this.#varint();
    this.#pass(length);
    return this.#bytes.subarray(this.at - length, this.at);
  }

  /** Begins a list, and returns its size. */
  list(): number {
    if (this.#type !== LIST && this.#type !== SET) throw wrongType();
    const byte = this.#byte();
    this.#type = byte & 0x0f;
    return byte >> 4 === LONG_LIST ? this.#varint() : byte >> 4;
  }

  /** Reads a list. */
  items<T>(read: () => T): T[] {
    const items: T[] = [];
    for (let left = this.list(); left > 0; left--) items.push(read());
    return items;
  }

  listedBoolean(): boolean {
    return this.#byte() === TRUE;
  }

  /**
   * The fields of a structure by their ids: integers and booleans, the lengths of binaries, and
   * where inner structures begin. They are valid until the next call.
   */
  numbers(): Fields {
    const [bytes, room] = [this.#bytes, this.#room];
    const kernel = room && kernelOf(bytes, room);
    const end = kernel?.structNumbers(bytes.byteOffset, this.at, bytes.length, room!.byteOffset);
    // If the structure is damaged, the code below says how.
    if (!end) return this.#numbers();
    this.at = end;
    return room!;
  }

  #numbers(): Fields {
    const numbers: (number | undefined)[] = [];
    for (let id = this.field(0); id !== 0; id = this.field(id)) {
      if (this.#type === STRUCT) numbers[id] = this.at;
      if (this.#type === BINARY) numbers[id] = this.binary().length;
      else if (this.#type > I64 || this.#type === BYTE) this.skip();
      else numbers[id] = this.#type < BYTE ? Number(this.boolean()) : this.int();
    }
    return numbers;
  }

  skip(): void {
    this.#pass(endOf(this.#bytes, this.at, this.#type, 0) - this.at);
  }

  #zigzag(): number {
    const folded = this.#varint();
    return folded % 2 === 0 ? folded / 2 : -(folded + 1) / 2;
  }

  #varint(): number {
    let number = 0;
    for (let weight = 1; ; weight *= 0x80) {
      const byte = this.#byte();
      number += (byte & 0x7f) * weight;
      if (byte < 0x80) return number;
    }
  }

  #byte(): number {
    if (this.at >= this.#bytes.length) throw endsEarly();
    return this.#bytes[this.at++]!;
  }

  #pass(count: number): void {
    this.at += count;
    if (!(this.at <= this.#bytes.length)) throw endsEarly();
  }
}

/** The end of a value. A footer is parsed before V8 has optimized anything, so calls are few. */
function endOf(bytes: Buffer, start: number, type: number, depth: number): number {
  let at = start;
  if (depth > DEPTH_MAX) throw wrongType();
  if (type === STRUCT) {
    for (let head = bytes[at++]!; (head & 15) !== 0; head = bytes[at++]!) {
      const inner = head & 15;
      if (head < 16) while (bytes[at++]! >= 0x80);
      if (inner > BYTE && inner <= I64) while (bytes[at++]! >= 0x80);
      else if (inner === BINARY && bytes[at]! < 0x80) at += 1 + bytes[at]!;
      else if (inner > FALSE) at = endOf(bytes, at, inner, depth + 1);
    }
    return at;
  }
  if (type <= BYTE || type === DOUBLE) return at + (type === DOUBLE ? 8 : type === BYTE ? 1 : 0);
  if (type > SET) throw wrongType();
  const head = type >= LIST ? bytes[at++]! : LONG_LIST << 4;
  let size = head >> 4;
  if (size === LONG_LIST) {
    size = bytes[at]! & 0x7f;
    for (let weight = 0x80; bytes[at++]! >= 0x80; weight *= 0x80)
      size += (bytes[at]! & 0x7f) * weight;
  }
  if (type < LIST) return type === BINARY ? at + size : at;
  // In a list, a boolean takes a byte.
  const inner = Math.max(BYTE, head & 15);
  for (; size > 0 && at <= bytes.length; size--) at = endOf(bytes, at, inner, depth + 1);
  return at;
}

function endsEarly(): Error {
  return new Error("its metadata ends too early");
}

function wrongType(): Error {
  return new Error("its metadata has a value of a wrong type");
}

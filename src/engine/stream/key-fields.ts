/**
 * Partitions and orders keys as Hadoop's HashPartitioner, KeyFieldBasedPartitioner and
 * KeyFieldBasedComparator do, so that a part has the lines that it has there. The shuffle compares
 * bytes, so an order becomes bytes that stand before the key.
 */

import type { ByteWriter } from "../../base/bytes/bytes.ts";
import type { KeyedLines } from "./keyed-lines.ts";
import { asLatin1 } from "./lines.ts";
import type { KeyRange, StreamJob } from "./stream-job.ts";

const NUMBER = /^(-?)0*(\d*)(?:\.(\d*))?/;
/** The first byte of a range. A key that lacks the range comes first. */
const [MISSING, NEGATIVE, ZERO, POSITIVE, TEXT] = [0, 1, 2, 3, 4];

export class KeyFields {
  readonly #job: StreamJob;
  readonly #separator: string;

  constructor(job: StreamJob) {
    this.#job = job;
    this.#separator = asLatin1(job.fieldSeparator);
  }

  partitionOf(lines: KeyedLines, start: number, end: number, partitions: number): number {
    const { partitionBy } = this.#job;
    if (partitionBy.length === 0) return (lines.hash(start, end, 1) & 0x7fffffff) % partitions;
    const key = lines.bytes.toString("latin1", start, end);
    let sum = 0;
    for (const range of partitionBy) {
      const from = this.#startOf(key, range);
      if (from !== -1) sum = lines.hash(start + from, start + this.#endOf(key, range), sum);
    }
    return (sum & 0x7fffffff) % partitions;
  }

  /** Appends bytes that sort as the key does in the job's order. None is the prefix of another. */
  writeOrder(writer: ByteWriter, bytes: Buffer, start: number, end: number): void {
    const key = bytes.toString("latin1", start, end);
    for (const range of this.#job.order) {
      const { position } = writer;
      const from = this.#startOf(key, range);
      if (from === -1) writer.writeByte(MISSING);
      else
        (range.isNumeric ? writeNumber : writeText)(
          writer,
          key.slice(from, this.#endOf(key, range)),
        );
      if (range.isReverse) invert(writer, position);
    }
  }

  /** -1 if the key ends before the range. */
  #startOf(key: string, { firstField, firstChar }: KeyRange): number {
    const field = this.#fieldAt(key, firstField);
    return field === -1 || field + firstChar > key.length ? -1 : field + firstChar - 1;
  }

  #endOf(key: string, { lastField, lastChar }: KeyRange): number {
    const field = lastField === 0 ? -1 : this.#fieldAt(key, lastField);
    if (field === -1) return key.length;
    if (lastChar > 0) return Math.min(key.length, field + lastChar);
    const end = key.indexOf(this.#separator, field);
    return end === -1 ? key.length : end;
  }

  #fieldAt(key: string, field: number): number {
    let at = 0;
    for (let before = 1; before < field; before++) {
      const found = key.indexOf(this.#separator, at);
      if (found === -1) return -1;
      at = found + this.#separator.length;
    }
    return at;
  }
}

/** The text, with 0 1 for a zero byte, and 0 0 at its end. */
function writeText(writer: ByteWriter, text: string): void {
  writer.writeByte(TEXT);
  for (let at = 0; at < text.length; at++) {
    const byte = text.charCodeAt(at);
    writer.writeByte(byte);
    if (byte === 0) writer.writeByte(1);
  }
  writer.writeByte(0);
  writer.writeByte(0);
}

/** The decimal number at the start of the text, with all its digits; 0 if there is none. */
function writeNumber(writer: ByteWriter, text: string): void {
  const [, sign, whole = "", fraction = ""] = NUMBER.exec(text)!;
  let digits = fraction.length;
  while (fraction[digits - 1] === "0") digits--;
  const isZero = whole === "" && digits === 0;
  writer.writeByte(isZero ? ZERO : sign === "" ? POSITIVE : NEGATIVE);
  if (isZero) return;
  const { position } = writer;
  writer.reserve(4);
  writer.position = writer.bytes.writeUInt32BE(whole.length, position);
  writer.writeText(whole + fraction.slice(0, digits));
  writer.writeByte(0);
  if (sign !== "") invert(writer, position);
}

function invert({ bytes, position }: ByteWriter, start: number): void {
  for (let at = start; at < position; at++) bytes[at] = ~bytes[at]!;
}

/**
 * Encodes the keys of datasets, so that equal keys have equal bytes, and the bytes sort as the keys
 * do. No key is the beginning of another, so several can follow each other. Keys are never decoded.
 *
 *     numbers, bigints and decimals < NaN < texts (UTF-8) < false < true < dates < lists < missing
 *
 * Keys compare by value: 0 and -0 are one key, as are 1 and 1n, and `null` and `undefined`. A
 * decimal equals the number that prints as it does.
 */

import { bigint } from "../../../../api/codec/bigint.ts";
import { endRun } from "../../../../api/codec/escaped.ts";
import { float } from "../../../../api/codec/float.ts";
import { writeInt } from "../../../../api/codec/int.ts";
import { writeWtf8 } from "../../../../api/codec/wtf8.ts";
import type { Site } from "../../../../api/dataset/nodes.ts";
import { errorAt } from "../../../../api/defined-in.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { SheafError } from "../../../../base/error.ts";
import { restNanos, timeValue } from "../../../../base/fine-date.ts";
import { RECORD_DEPTH_MAX } from "../../../../base/limits.ts";
import { show } from "../../../../base/wording/show.ts";
import { isTemporal, TEMPORAL_ADVICE } from "../../../../base/wording/temporal.ts";
import { Decimal, powerOfTen, shortNumber } from "../../../../types/decimal.ts";
import { isPlainObject, Unfit, unfitRecord } from "./record-format.ts";

/** The first byte of a key. A usual number has `zero` plus or minus the count of its bytes. */
const FIRST = {
  end: 0x01,
  other: 0x02,
  lowest: 0x10,
  zero: 0x18,
  highest: 0x20,
  nan: 0x21,
  text: 0x30,
  false: 0x40,
  true: 0x41,
  date: 0x50,
  list: 0x60,
  object: 0x61,
  map: 0x62,
  set: 0x63,
  bytes: 0x64,
  missing: 0xff,
} as const;
/** No key begins with this byte, in either direction. */
export const NO_KEY_BYTE = 0xfe;

/** Below this size, a number is written as four times its floor, plus one of these. */
const USUAL_MAX = 2 ** 50;
/** `ABOVE` is for a value between this number and the next double. More digits follow. */
const [WHOLE, ABOVE, FRACTION] = [0, 1, 2];
/** Below this size, a bigint differs from its nearest double by a safe integer. */
const NEAR_MAX = 2 ** 100;
const DOUBLES = float();

/** Appends any record as a key. @throws SheafError `VALUE_INVALID`, at the line `site`. */
export function writeKey(writer: ByteWriter, key: unknown, site: Site): void {
  if (writePart(writer, key)) return;
  try {
    writeAny(writer, key, 0);
  } catch (error) {
    throw error instanceof Unfit ? unfitRecord(key, site) : error;
  }
}

/**
 * As `writeKey`, but shorter for an object with no other fields than these: only their values, in
 * this order. Such keys are comparable only with others for the same names.
 */
export function writeRecordKey(
  writer: ByteWriter,
  key: unknown,
  names: ReadonlySet<string>,
  site: Site,
): void {
  if (!hasOnly(key, names)) {
    writer.writeByte(FIRST.other);
    return writeKey(writer, key, site);
  }
  try {
    for (const name of names) writeAny(writer, Object.hasOwn(key, name) ? key[name] : undefined, 1);
  } catch (error) {
    throw error instanceof Unfit ? unfitRecord(key, site) : error;
  }
}

function hasOnly(value: unknown, names: ReadonlySet<string>): value is Record<string, unknown> {
  if (typeof value !== "object" || value === null || !isPlainObject(value)) return false;
  for (const name in value) if (!names.has(name) && Reflect.get(value, name) != null) return false;
  return true;
}

/**
 * Appends a key that has an order: one value or a list of them. Returns whether it is whole, which
 * means that neither it nor a part of it is missing.
 */
export function writeOrderedKey(writer: ByteWriter, key: unknown, site: Site): boolean {
  if (writePart(writer, key)) return key !== undefined && key !== null;
  if (!Array.isArray(key)) throw noOrder(key, site);
  let isWhole = true;
  writer.writeByte(FIRST.list);
  for (const part of key) {
    if (!writePart(writer, part)) throw noOrder(key, site);
    if (part === undefined || part === null) isWhole = false;
  }
  writer.writeByte(FIRST.end);
  return isWhole;
}

/** As `writeOrderedKey`, in either direction. A missing key or part comes last in both. */
export function writeSortKey(
  writer: ByteWriter,
  key: unknown,
  isDescending: boolean,
  site: Site,
): void {
  if (!isDescending) writeOrderedKey(writer, key, site);
  else if (Array.isArray(key)) {
    writer.writeByte(FIRST.list ^ 0xff);
    for (const part of key) if (!writeInverted(writer, part)) throw noOrder(key, site);
    writer.writeByte(FIRST.end ^ 0xff);
  } else if (!writeInverted(writer, key)) throw noOrder(key, site);
}

/** As `writePart`, for a descending order. */
function writeInverted(writer: ByteWriter, part: unknown): boolean {
  const start = writer.position;
  if (!writePart(writer, part)) return false;
  const { bytes, position } = writer;
  if (bytes[start] !== FIRST.missing) for (let i = start; i < position; i++) bytes[i]! ^= 0xff;
  return true;
}

function noOrder(key: unknown, site: Site): SheafError {
  const advice = [key].flat().some(isTemporal)
    ? TEMPORAL_ADVICE
    : "A key is a string, a number, a bigint, a boolean, a date, or an array of these.";
  const message = `Cannot sort or join by ${show(key)}. ${advice}`;
  return errorAt(site, new SheafError("VALUE_INVALID", message));
}

/** False if the value is made of others, or is no key. Then nothing is written. */
function writePart(writer: ByteWriter, part: unknown): boolean {
  if (typeof part === "string") writeText(writer, part);
  else if (typeof part === "number") writeNumber(writer, part);
  else if (part === undefined || part === null) writer.writeByte(FIRST.missing);
  else if (typeof part === "boolean") writer.writeByte(part ? FIRST.true : FIRST.false);
  else if (typeof part === "bigint") writeBigint(writer, part);
  else if (part instanceof Date) {
    writer.writeByte(FIRST.date);
    const nanos = restNanos(part);
    writeNumber(writer, timeValue(part), nanos === 0 ? WHOLE : ABOVE);
    if (nanos !== 0) writeInt(writer, nanos);
  } else if (part instanceof Decimal) writeDecimal(writer, part);
  else return false;
  return true;
}

function writeText(writer: ByteWriter, text: string): void {
  writer.writeByte(FIRST.text);
  const start = writer.position;
  writeWtf8(writer, text);
  endRun(writer, start);
}

function writeNumber(writer: ByteWriter, value: number, mark = WHOLE): void {
  if (Math.abs(value) < USUAL_MAX) {
    const floor = Math.floor(value);
    writeWhole(writer, floor * 4 + (floor === value ? mark : FRACTION));
    if (floor !== value) writeFraction(writer, value, mark);
  } else if (Number.isNaN(value)) {
    writer.writeByte(FIRST.nan);
  } else {
    writeLarge(writer, value, 0, mark);
  }
}

const double = new DataView(new ArrayBuffer(8));

/** The bits of a double without its sign, which the floor has shown, and then the mark. */
function writeFraction(writer: ByteWriter, value: number, mark: number): void {
  double.setFloat64(0, value);
  const invert = value < 0 ? -1 : 0;
  const high = double.getInt32(0) ^ invert;
  const low = double.getInt32(4) ^ invert;
  writer.reserve(8);
  writer.bytes.writeInt32BE((high << 1) | (low >>> 31), writer.position);
  writer.position = writer.bytes.writeInt32BE((low << 1) | mark, writer.position + 4);
}

function writeBigint(writer: ByteWriter, value: bigint, mark = WHOLE): void {
  const near = Number(value);
  if (Math.abs(near) < USUAL_MAX) return writeWhole(writer, near * 4 + mark);
  const difference = Number.isFinite(near) ? Number(value - BigInt(near)) : -near;
  if (Math.abs(near) < NEAR_MAX || difference === 0)
    return writeLarge(writer, near, difference, mark);
  writeLarge(writer, near, Math.sign(difference), WHOLE);
  bigint().write(writer, value);
  writer.writeByte(mark);
}

/** A decimal that equals no number has the key below it, and then the digits of its fraction. */
function writeDecimal(writer: ByteWriter, value: Decimal): void {
  const short = shortNumber(value);
  if (short !== undefined) return writeNumber(writer, short);
  const one = powerOfTen(value.scale);
  const fraction = ((value.unscaled % one) + one) % one;
  const floor = (value.unscaled - fraction) / one;
  if (fraction === 0n) return writeBigint(writer, floor);
  const near = value.toNumber();
  const order = Math.abs(near) > 2 ** 52 ? undefined : value.compare(Decimal.from(near));
  if (order === 0) return writeNumber(writer, near);
  if (order === undefined) writeBigint(writer, floor, ABOVE);
  else writeNumber(writer, order > 0 ? near : doubleBelow(near), ABOVE);
  writeText(
    writer,
    String(one + fraction)
      .slice(1)
      .replace(/0+$/, ""),
  );
}

function doubleBelow(value: number): number {
  double.setFloat64(0, value);
  double.setBigInt64(0, double.getBigInt64(0) + (value > 0 ? -1n : 1n));
  return double.getFloat64(0);
}

function writeLarge(writer: ByteWriter, near: number, difference: number, kind: number): void {
  writer.writeByte(near < 0 ? FIRST.lowest : FIRST.highest);
  DOUBLES.write(writer, near);
  writeInt(writer, difference);
  writer.writeByte(kind);
}

/**
 * As few bytes as it needs, the most significant first. Those of a negative number are inverted.
 */
function writeWhole(writer: ByteWriter, value: number): void {
  const isNegative = value < 0;
  const magnitude = isNegative ? -1 - value : value;
  const high = Math.floor(magnitude / 2 ** 32);
  const low = magnitude >>> 0;
  const size = high > 0 ? 8 - (Math.clz32(high) >> 3) : 4 - (Math.clz32(low | 1) >> 3);
  const invert = isNegative ? 0xff : 0;
  writer.reserve(8);
  const { bytes } = writer;
  let { position } = writer;
  bytes[position++] = isNegative ? FIRST.zero - size : FIRST.zero + size;
  for (let i = size - 1; i >= 0; i--) {
    bytes[position++] = (i >= 4 ? high >>> (8 * i - 32) : low >>> (8 * i)) ^ invert;
  }
  writer.position = position;
}

function writeAny(writer: ByteWriter, value: unknown, depth: number): void {
  if (writePart(writer, value)) return;
  if (typeof value !== "object" || depth >= RECORD_DEPTH_MAX) throw new Unfit();
  if (isPlainObject(value!)) return writeObject(writer, value!, depth + 1);
  if (Array.isArray(value) || value instanceof Set || value instanceof Map) {
    writer.writeByte(
      Array.isArray(value) ? FIRST.list : value instanceof Set ? FIRST.set : FIRST.map,
    );
    for (const each of value) writeAny(writer, each, depth + 1);
    return writer.writeByte(FIRST.end);
  }
  if (!ArrayBuffer.isView(value)) throw new Unfit();
  writer.writeByte(FIRST.bytes);
  const start = writer.position;
  writer.writeBytes(
    new Uint8Array(value.buffer, value.byteOffset, value.byteLength),
    0,
    value.byteLength,
  );
  endRun(writer, start);
}

/** The names of an object's fields, in their order, and what follows from them. */
interface KeyShape {
  readonly names: readonly string[];
  readonly sorted: readonly string[];
  /** For each of `names`, its index in `sorted`. */
  readonly ranks: readonly number[];
  /** The encoded `sorted`. */
  readonly bytes: Uint8Array;
}

/** Nearly always, the next object has the names of the one before. */
let latest = keyShapeOf([]);

/**
 * The values, then the names. The order of the fields does not matter, and a field with a missing
 * value is the same as none.
 */
function writeObject(writer: ByteWriter, value: object, depth: number): void {
  const shape = latest;
  const values = new Array<unknown>(shape.names.length);
  let count = 0;
  for (const name in value) {
    if (shape.names[count] !== name) {
      count = -1;
      break;
    }
    values[shape.ranks[count++]!] = (value as Record<string, unknown>)[name];
  }
  if (count !== shape.names.length) {
    const names: string[] = [];
    for (const name in value) names.push(name);
    latest = keyShapeOf(names);
    return writeObject(writer, value, depth);
  }
  writer.writeByte(FIRST.object);
  let isWhole = true;
  for (const each of values) {
    if (each === undefined || each === null) isWhole = false;
    else writeAny(writer, each, depth);
  }
  writer.writeByte(FIRST.end);
  if (isWhole) return writer.writeBytes(shape.bytes, 0, shape.bytes.length);
  for (const [rank, name] of shape.sorted.entries()) {
    if (values[rank] !== undefined && values[rank] !== null) writeText(writer, name);
  }
}

function keyShapeOf(names: readonly string[]): KeyShape {
  const sorted = [...names].sort();
  const rankOf = new Map(sorted.map((name, rank) => [name, rank]));
  const writer = new ByteWriter();
  for (const name of sorted) writeText(writer, name);
  return { names, sorted, ranks: names.map((name) => rankOf.get(name)!), bytes: writer.written() };
}

/** How an object with these fields, none of them missing, is written: its values stand between. */
export function objectKeyOf(names: readonly string[]): {
  readonly before: Uint8Array;
  readonly sorted: readonly string[];
  readonly after: Uint8Array;
} {
  const { sorted, bytes } = keyShapeOf(names);
  return { before: Uint8Array.of(FIRST.object), sorted, after: Uint8Array.of(FIRST.end, ...bytes) };
}

/** What stands around the values of a list. */
export const LIST_KEY: Readonly<Record<"before" | "after", Uint8Array>> = {
  before: Uint8Array.of(FIRST.list),
  after: Uint8Array.of(FIRST.end),
};

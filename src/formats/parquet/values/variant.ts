/**
 * Decodes a VARIANT, which holds any value in a binary form, and perhaps parts of it in columns of
 * their own: see VariantEncoding.md and VariantShredding.md in apache/parquet-format. Its numbers
 * and times come as they do within a structure.
 */

import { decimalText, usualDecimal } from "./numbers.ts";
import { bytesOf, uuidOf } from "./texts.ts";
import { DAY_MS, TICKS_PER_MS, usualTime } from "./times.ts";
import { textType } from "./value-types.ts";

/** A value in the binary form, or in a column of its type, or an object with fields in both. */
interface Shredded {
  readonly value?: Uint8Array | null;
  readonly typed_value?: unknown;
}

/** The fields of a group that is marked as VARIANT. */
export interface StoredVariant extends Shredded {
  readonly metadata: Uint8Array;
}

export function variantOf(stored: StoredVariant): unknown {
  const metadata = bufferOf(stored.metadata);
  if ((metadata[0]! & 15) !== 1) throw new Error("a variant has an unknown version");
  const width = (metadata[0]! >> 6) + 1;
  const numberAt = (index: number): number => metadata.readUIntLE(1 + index * width, width);
  const nameOf = (id: number): string => {
    const start = 1 + (numberAt(0) + 2) * width;
    return metadata.toString("utf8", start + numberAt(id + 1), start + numberAt(id + 2));
  };
  return joined(stored, nameOf) ?? null;
}

/** Undefined for a field that its object does not have. */
function joined(stored: Shredded | undefined, nameOf: (id: number) => string): unknown {
  const { value, typed_value: typed } = stored ?? {};
  const rest = value ? decode(bufferOf(value), nameOf) : undefined;
  if (typed === undefined || typed === null) return rest;
  if (Array.isArray(typed)) return typed.map((item) => joined(item, nameOf) ?? null);
  if (Object.getPrototypeOf(typed) !== Object.prototype) return typed;
  const fields = Object.entries(typed).map(([name, field]) => [name, joined(field, nameOf)]);
  const present = fields.filter(([, field]) => field !== undefined);
  return { ...(rest as object), ...Object.fromEntries(present) };
}

function decode(bytes: Buffer, nameOf: (id: number) => string): unknown {
  const basicType = bytes.readUInt8() & 3;
  const header = bytes[0]! >> 2;
  if (basicType === 0) return primitive(header, bytes.subarray(1));
  if (basicType === 1) return textOf(bytes.subarray(1, 1 + header));
  const isObject = basicType === 2;
  const countBytes = header & (isObject ? 16 : 4) ? 4 : 1;
  const idBytes = isObject ? ((header >> 2) & 3) + 1 : 0;
  const offsetBytes = (header & 3) + 1;
  const count = bytes.readUIntLE(1, countBytes);
  const ids = 1 + countBytes;
  const offsets = ids + count * idBytes;
  const start = offsets + (count + 1) * offsetBytes;
  if (start > bytes.length) throw new Error("a variant ends before its values");
  const items = Array.from({ length: count }, (_, index) => {
    const offset = bytes.readUIntLE(offsets + index * offsetBytes, offsetBytes);
    return decode(bytes.subarray(start + offset), nameOf);
  });
  if (!isObject) return items;
  const nameAt = (index: number) => nameOf(bytes.readUIntLE(ids + index * idBytes, idBytes));
  return Object.fromEntries(items.map((item, index) => [nameAt(index), item]));
}

/** The decoder of each primitive type, by its number. */
const PRIMITIVES: readonly ((bytes: Buffer) => unknown)[] = [
  () => null,
  () => true,
  () => false,
  (bytes) => bytes.readInt8(),
  (bytes) => bytes.readInt16LE(),
  (bytes) => bytes.readInt32LE(),
  (bytes) => bytes.readBigInt64LE(),
  (bytes) => bytes.readDoubleLE(),
  (bytes) => decimal(bytes, 4),
  (bytes) => decimal(bytes, 8),
  (bytes) => decimal(bytes, 16),
  (bytes) => time(BigInt(bytes.readInt32LE()) * DAY_MS, "MILLIS"),
  (bytes) => time(bytes.readBigInt64LE(), "MICROS"),
  (bytes) => time(bytes.readBigInt64LE(), "MICROS"),
  (bytes) => bytes.readFloatLE(),
  (bytes) => bytesOf(bytes.subarray(4, 4 + bytes.readUInt32LE())),
  (bytes) => textOf(bytes.subarray(4, 4 + bytes.readUInt32LE())),
  (bytes) => bytes.readBigInt64LE(),
  (bytes) => time(bytes.readBigInt64LE(), "NANOS"),
  (bytes) => time(bytes.readBigInt64LE(), "NANOS"),
  (bytes) => uuidOf(bytes.subarray(0, 16)),
];

function primitive(type: number, bytes: Buffer): unknown {
  const decodeType = PRIMITIVES[type];
  if (decodeType === undefined) throw new Error(`a variant has the unknown type ${type}`);
  return decodeType(bytes);
}

/** The scale, and then the digits as a little-endian integer. */
function decimal(bytes: Buffer, width: number): unknown {
  return usualDecimal(decimalText(Buffer.from(bytes.subarray(1, 1 + width)).reverse(), bytes[0]!));
}

function time(ticks: bigint, unit: keyof typeof TICKS_PER_MS): unknown {
  return usualTime(ticks, { perMs: TICKS_PER_MS[unit], infinity: undefined });
}

function textOf(bytes: Buffer): unknown {
  return textType.usual(bytes as never);
}

function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}

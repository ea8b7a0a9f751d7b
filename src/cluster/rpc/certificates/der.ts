/**
 * Encodes values as DER, the encoding of certificates (ITU-T X.690). It covers only what our
 * certificates need, and does not decode. Each function returns the bytes of one value.
 */

/** A value with its tag. The tag's class, form and number are one byte. */
function tagged(tag: number, ...contents: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(contents);
  return Buffer.concat([Buffer.of(tag), lengthOf(content.length), content]);
}

/**
 * A length below 128 is one byte. Otherwise the first byte counts the bytes of the length that
 * follow.
 */
function lengthOf(length: number): Buffer {
  if (length < 0x80) return Buffer.of(length);
  const bytes = bytesOf(BigInt(length));
  return Buffer.from([0x80 | bytes.length, ...bytes]);
}

/** Big-endian, without leading zeros. */
function bytesOf(number: bigint): Buffer {
  const digits = number.toString(16);
  return Buffer.from(digits.padStart(digits.length + (digits.length % 2), "0"), "hex");
}

export const sequence = (...items: readonly Uint8Array[]): Buffer => tagged(0x30, ...items);

export const set = (...items: readonly Uint8Array[]): Buffer => tagged(0x31, ...items);

export const boolean = (value: boolean): Buffer => tagged(0x01, Buffer.of(value ? 0xff : 0));

/** A whole number of 0 or more. */
export function integer(number: bigint): Buffer {
  const bytes = bytesOf(number);
  // The first bit is the sign, so a leading zero byte keeps the number positive.
  return bytes[0]! < 0x80 ? tagged(0x02, bytes) : tagged(0x02, Buffer.of(0), bytes);
}

export const octets = (bytes: Uint8Array): Buffer => tagged(0x04, bytes);

/** A bit string; `unused` is the number of unused bits in the last byte. */
export function bits(bytes: Uint8Array, unused = 0): Buffer {
  return tagged(0x03, Buffer.of(unused), bytes);
}

export const utf8 = (text: string): Buffer => tagged(0x0c, Buffer.from(text));

/** An object identifier from its dotted form. */
export function objectId(dotted: string): Buffer {
  const [first = 0, second = 0, ...rest] = dotted.split(".").map(Number);
  const bytes = [first * 40 + second, ...rest].flatMap((arc) => {
    const groups = [arc & 0x7f];
    for (let left = arc >>> 7; left > 0; left >>>= 7) groups.unshift((left & 0x7f) | 0x80);
    return groups;
  });
  return tagged(0x06, Buffer.from(bytes));
}

/** A time in seconds. RFC 5280 requires a two-digit year until 2049, and four digits after. */
export function time(date: Date): Buffer {
  const digits = date.toISOString().replace(/\.\d+|[-:T]/g, "");
  const isShort = date.getUTCFullYear() < 2050;
  return isShort ? tagged(0x17, Buffer.from(digits.slice(2))) : tagged(0x18, Buffer.from(digits));
}

/** A context-specific value `[number]` that contains other values. */
export function explicit(number: number, ...items: readonly Uint8Array[]): Buffer {
  return tagged(0xa0 | number, ...items);
}

/** A context-specific value `[number]` that contains plain bytes. */
export function implicit(number: number, bytes: Uint8Array): Buffer {
  return tagged(0x80 | number, bytes);
}

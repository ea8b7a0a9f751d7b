/** The digits of decimals as big-endian integers in two's complement, of any number of bytes. */

/** An integer of up to 32 bytes is converted here, 64 bits at a time. */
const ROOM_BYTES = 32;
const room = new Uint8Array(ROOM_BYTES);
const words = new DataView(room.buffer);

/** Copies an integer to the room, and extends its sign to this size. */
function widen(bytes: Uint8Array, start: number, end: number, size: number): void {
  const sign = end > start && bytes[start]! >= 0x80 ? 0xff : 0;
  for (let at = 0, from = end - size; at < size; at++, from++)
    room[at] = from < start ? sign : bytes[from]!;
}

/** The integer in bytes[start, end). */
export function readBigEndian(bytes: Uint8Array, start: number, end: number): bigint {
  if (end - start > ROOM_BYTES) {
    const low = BigInt.asUintN(8 * ROOM_BYTES, readBigEndian(bytes, end - ROOM_BYTES, end));
    return (readBigEndian(bytes, start, end - ROOM_BYTES) << BigInt(8 * ROOM_BYTES)) | low;
  }
  const size = Math.max(8, (end - start + 7) & -8);
  widen(bytes, start, end, size);
  let whole = words.getBigInt64(0);
  for (let at = 8; at < size; at += 8) whole = (whole << 64n) | words.getBigUint64(at);
  return whole;
}

/** Fills to[start, end) with an integer that fits. */
export function writeBigEndian(whole: bigint, to: Uint8Array, start: number, end: number): void {
  for (let rest = whole, last = end; last > start; last -= 8) {
    words.setBigInt64(0, rest);
    for (let at = Math.max(start, last - 8); at < last; at++) to[at] = room[at - last + 8]!;
    if (last - 8 > start) rest >>= 64n;
  }
}

/** Whether integers of this width have at most so many digits. It refuses those near the limit. */
export function haveDigits(bytes: Uint8Array, width: number, digits: number): boolean {
  const end = 0.999 * 10 ** digits;
  for (let start = 0; start < bytes.length; start += width) {
    let near = (bytes[start]! << 24) >> 24;
    for (let at = start + 1; at < start + width; at++) near = 256 * near + bytes[at]!;
    if (Math.abs(near) >= end) return false;
  }
  return true;
}

/** Three doubles that add up to an integer of up to 16 bytes. They go to `to[0][row]` and so on. */
export function splitBigEndian(
  bytes: Uint8Array,
  start: number,
  end: number,
  to: readonly Float64Array[],
  row: number,
): void {
  widen(bytes, start, end, 16);
  to[0]![row] = (words.getInt32(0) * 2 ** 16 + words.getUint16(4)) * 2 ** 80;
  to[1]![row] = (words.getUint16(6) * 2 ** 32 + words.getUint32(8)) * 2 ** 32;
  to[2]![row] = words.getUint32(12);
}

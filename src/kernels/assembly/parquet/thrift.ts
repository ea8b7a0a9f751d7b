/**
 * Reads a structure in Thrift's compact protocol, as `ThriftCursor.numbers` does. A footer has two
 * for each column of each row group, and each thread reads it before V8 has optimized anything.
 */

const TRUE: u32 = 1;
const BYTE: u32 = 3;
const I64: u32 = 6;
const DOUBLE: u32 = 7;
const BINARY: u32 = 8;
const SET: u32 = 10;
const STRUCT: u32 = 12;
const LONG_LIST: u32 = 15;
const DEPTH_MAX: u32 = 64;
const FIELDS: u32 = 16;

/** The place of the next byte, and the end of all. `at` is beyond `limit` after any failure. */
let at: usize = 0;
let limit: usize = 0;

function varint(): u64 {
  let number: u64 = 0;
  for (let shift: u64 = 0; at < limit && shift < 56; shift += 7) {
    const byte = load<u8>(at++) as u64;
    number |= (byte & 0x7f) << shift;
    if (byte < 0x80) return number;
  }
  at = limit + 1;
  return 0;
}

function pass(bytes: u64): void {
  at = bytes > ((limit - min(at, limit)) as u64) ? limit + 1 : at + (bytes as usize);
}

function skip(type: u32, depth: u32): void {
  if (depth > DEPTH_MAX || type === 0 || type === SET + 1 || type > STRUCT) at = limit + 1;
  else if (type <= BYTE || type === DOUBLE) pass(type === DOUBLE ? 8 : u64(type === BYTE));
  else if (type <= I64) while (at <= limit && load<u8>(at++) >= 0x80) {}
  else if (type === BINARY) pass(varint());
  else if (type === STRUCT) {
    while (at <= limit) {
      const head = load<u8>(at++) as u32;
      if ((head & 15) === 0) break;
      if (head < 16) varint();
      skip(head & 15, depth + 1);
    }
  } else {
    const head = load<u8>(at++) as u32;
    // In a list, a boolean takes a byte.
    for (let left = head >> 4 === LONG_LIST ? varint() : head >> 4; left > 0 && at <= limit; left--)
      skip(max(BYTE, head & 15), depth + 1);
  }
}

/**
 * Writes a double for each of the first ids to `to`, or NaN. Offsets count from `origin`. Returns
 * the offset after the structure; 0 if it is damaged or unusual.
 */
export function structNumbers(origin: usize, start: usize, end: usize, to: usize): usize {
  at = origin + start;
  limit = origin + end;
  for (let id: u32 = 0; id < FIELDS; id++) store<f64>(to + 8 * id, NaN);
  for (let id: u32 = 0; at < limit;) {
    const head = load<u8>(at++) as u32;
    const type = head & 15;
    if (type === 0) return at - origin;
    if (head < 16) return 0;
    id += head >> 4;
    let number: f64 = type === STRUCT ? ((at - origin) as f64) : NaN;
    if (type < BYTE) number = type === TRUE ? 1 : 0;
    else if (type > BYTE && type <= I64) {
      const folded = varint();
      if (folded >> 53 !== 0) return 0;
      number = (((folded >> 1) as i64) ^ -((folded & 1) as i64)) as f64;
    } else if (type === BINARY) {
      const length = varint();
      number = length as f64;
      pass(length);
    } else skip(type, 0);
    if (id < FIELDS) store<f64>(to + 8 * id, number);
  }
  return 0;
}

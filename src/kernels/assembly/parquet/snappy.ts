/**
 * Snappy: https://github.com/google/snappy/blob/main/format_description.txt
 * After the size of the content come elements, each with its kind in the lowest two bits:
 *
 *     0  literal   [length - 1 (6 bits), or 59 + the number of bytes that hold it | bytes]
 *     1  copy      [length - 4 (3 bits), distance (11 bits)]
 *     2  copy      [length - 1 (6 bits), distance (16 bits)]
 *     3  copy      [length - 1 (6 bits), distance (32 bits)]
 *
 * Five tables at the start of the memory say what an element's first byte, its *tag*, means:
 *
 *     steps, lengths      the bytes that it takes of the input, and gives                   u8
 *     masks, upper bits   the bits of its distance after the tag, and those within it       u32
 *     least distances     from this distance on, one load of 16 bytes has all that it gives u32
 */

import { copyBytes } from "../parts/copy-bytes";

/** A longer literal has its length in bytes of its own. */
const SHORT_LITERAL_MAX: u32 = 60;

/** The tables begin after the bytes that stand for "none". */
const STEPS: usize = 128;
const LENGTHS: usize = STEPS + 256;
const MASKS: usize = LENGTHS + 256;
const UPPER_BITS: usize = MASKS + 1024;
const LEAST_DISTANCES: usize = UPPER_BITS + 1024;

/** `takeWords` pays if it takes so many bytes each time. Otherwise it rests for some input. */
const STREAK_BYTES = 24;
const CREDIT_MAX = 512;
const REST_BYTES: usize = 8192;

/** Where the next element goes. Each function that takes some returns the address of the next. */
let output: usize = 0;

function fillTables(): void {
  for (let tag: u32 = 0; tag < 256; tag++) {
    const kind = tag & 3;
    const length = kind === 1 ? ((tag >> 2) & 7) + 4 : (tag >> 2) + 1;
    const isShort = kind !== 3 && length <= 16;
    store<u8>(tag, 1 + (kind === 0 ? length : kind === 3 ? 4 : kind), STEPS);
    store<u8>(tag, length, LENGTHS);
    store<u32>(4 * tag, (1 << (8 * kind)) - 1, MASKS);
    store<u32>(4 * tag, kind === 1 ? (tag >> 5) << 8 : 0, UPPER_BITS);
    store<u32>(4 * tag, !isShort ? u32.MAX_VALUE : kind === 0 ? 0 : length, LEAST_DISTANCES);
  }
}

/** For the kinds 0 to 2. `next` has the bytes after the tag. A literal has the distance 0. */
function distanceOf(tag: u32, next: u32): u32 {
  return (next & load<u32>(4 * tag, MASKS)) | load<u32>(4 * tag, UPPER_BITS);
}

/** Decompresses [at, end) to [start, limit). False if the data is damaged, or has another size. */
export function uncompress(at: usize, end: usize, start: usize, limit: usize): bool {
  if (load<u8>(STEPS) === 0) fillTables();
  while (at < end && load<u8>(at++) >= 0x80) {}
  output = start;
  let credit = CREDIT_MAX;
  while (at < end) {
    const before = output;
    at = takeWords(at, end, start, limit);
    credit = min(credit + <i32>(output - before) - STREAK_BYTES, CREDIT_MAX);
    at = takeAny(at, min(end, at + (credit < 0 ? REST_BYTES : 1)), end, start, limit);
    if (credit < 0) credit = CREDIT_MAX >> 2;
  }
  return output === limit && at === end;
}

/**
 * Takes 8-byte values that are a literal of 1 to 4 bytes and a copy, as most 64-bit numbers are.
 * One load has both elements, and a later copy need not wait for two stores.
 */
export function takeWords(at: usize, end: usize, start: usize, limit: usize): usize {
  let to = output;
  while (at < end) {
    const both = load<u64>(at);
    if ((<u32>both & 0xf3) !== 0) break;
    const bits = 2 * (<u32>both & 0xc) + 8;
    const copy = <u32>((both >> 8) >> bits);
    const tag = copy & 0xff;
    const distance = inline.always(distanceOf(tag, copy >> 8));
    if (8 * <u32>load<u8>(tag, LENGTHS) + bits !== 64) break;
    if (distance < load<u32>(4 * tag, LEAST_DISTANCES)) break;
    if (<i32>((distance - 8) | (to - start - distance) | (limit - 8 - to)) < 0) break;
    const literal = both >> 8;
    store<u64>(to, literal ^ ((literal ^ load<u64>(to - distance)) & (u64.MAX_VALUE << bits)));
    to += 8;
    at += (bits >> 3) + 2 + (copy & 3);
  }
  output = to;
  return at;
}

const DAMAGED: usize = usize.MAX_VALUE;

/** Takes the elements that begin before `stop`. */
export function takeAny(at: usize, stop: usize, end: usize, start: usize, limit: usize): usize {
  let to = output;
  while (at < stop) {
    const tag: u32 = load<u8>(at);
    const next = load<u32>(at, 1);
    let distance = inline.always(distanceOf(tag, next));
    let length: u32 = load<u8>(tag, LENGTHS);
    let step: u32 = load<u8>(tag, STEPS);
    if (distance >= load<u32>(4 * tag, LEAST_DISTANCES)) {
      // Short literals and copies take the same steps, since their order cannot be predicted.
      if (distance > to - start) return DAMAGED;
      v128.store(to, v128.load(select<usize>(to - distance, at + 1, distance)));
    } else if ((tag & 3) === 0) {
      const bytes = max(length, SHORT_LITERAL_MAX) - SHORT_LITERAL_MAX;
      if (bytes > 0) length = (next & (u32.MAX_VALUE >> (32 - 8 * bytes))) + 1;
      at += 1 + bytes;
      if (at > end || length - 1 >= end - at || length > limit - to) return DAMAGED;
      inline.always(copyBytes(at, length, to));
      step = length;
    } else {
      if ((tag & 3) === 3) distance = next;
      if (distance - 1 >= to - start) return DAMAGED;
      repeat(to - distance, length, to);
    }
    at += step;
    // No element writes more than 64 bytes before this check.
    to += length;
    if (to > limit) return DAMAGED;
  }
  output = to;
  return at;
}

/** Copies at most 64 bytes. They may overlap their copy, and are then repeated. */
function repeat(from: usize, length: u32, to: usize): void {
  const distance = to - from;
  if (distance >= 16) {
    v128.store(to, v128.load(from));
    for (let i: u32 = 16; i < length; i += 16) v128.store(to + i, v128.load(from + i));
  } else if (distance >= 8) {
    for (let i: u32 = 0; i < length; i += 8) store<u64>(to + i, load<u64>(from + i));
  } else {
    for (let i: u32 = 0; i < length; i++) store<u8>(to + i, load<u8>(from + i));
  }
}

const HASH_BITS: u32 = 14;
/** No copy begins this close to the end of a block. */
const END_BYTES: u32 = 16;

/**
 * Appends the elements for a block of at most 64 KiB at `to`, and returns their end. `table` has
 * 32 KiB, for the last offset at which each hash of four bytes was seen. `write/snappy.ts` of the
 * format has the same steps in JavaScript.
 */
export function compress(start: usize, size: u32, to: usize, table: usize): usize {
  memory.fill(table, 0, 2 << HASH_BITS);
  let pending: u32 = 0;
  // The longer no copy is found, the more bytes are passed over.
  for (let at: u32 = 1, misses: u32 = 32; at + END_BYTES < size;) {
    const word = load<u32>(start + at);
    const slot = table + 2 * ((word * 0x1e35a7bd) >> (32 - HASH_BITS));
    const seen: u32 = load<u16>(slot);
    store<u16>(slot, at);
    if (load<u32>(start + seen) !== word) {
      at += misses++ >> 5;
      continue;
    }
    to = writeLiteral(start + pending, at - pending, to);
    const length = min(commonBytes(start + seen, start + at), size - at);
    const distance = at - seen;
    const isNear = length < 12 && distance < 2048;
    const near = 1 | ((length - 4) << 2) | ((distance >> 8) << 5);
    store<u32>(to, select<u32>(near, 2 | ((length - 1) << 2), isNear) | (distance << 8));
    to += isNear ? 2 : 3;
    at += length;
    pending = at;
    misses = 32;
  }
  return writeLiteral(start + pending, size - pending, to);
}

/** How many bytes are equal, up to 64. */
function commonBytes(a: usize, b: usize): u32 {
  for (let i: u32 = 0; i < 64; i += 16) {
    const different = i8x16.bitmask(i8x16.ne(v128.load(a + i), v128.load(b + i)));
    if (different !== 0) return i + ctz(different);
  }
  return 64;
}

function writeLiteral(from: usize, length: u32, to: usize): usize {
  if (length === 0) return to;
  if (length > SHORT_LITERAL_MAX) {
    store<u32>(to, (61 << 2) | ((length - 1) << 8));
    return copyBytes(from, length, to + 3);
  }
  store<u8>(to, (length - 1) << 2);
  return copyBytes(from, length, to + 1);
}

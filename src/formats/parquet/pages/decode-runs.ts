/**
 * Decodes the levels of a page, and its indices into the dictionary. Both use Parquet's hybrid of
 * run-length encoding and bit packing:
 * https://parquet.apache.org/docs/file-format/data-pages/encodings/
 */

import { kernelOf } from "../../../kernels/page-memory.ts";

/** The widest number that fits in a four-byte read at any bit offset. */
const NARROW_BITS_MAX = 25;

/**
 * Fills `numbers`, each of which is stored in `bits` bits. Throws if the bytes end too early, or if
 * a number is above `most`. A second pass for that check would take half as long as the decoding.
 */
export function decodeRuns(
  bytes: Uint8Array,
  bits: number,
  most: number,
  numbers: Int32Array,
): Int32Array {
  if (bits > 32) throw new Error(`a page has numbers of ${bits} bits`);
  const count = numbers.length;
  if (most < 0) throw outOfRange();
  // A width of 0 means that the dictionary has one value.
  if (bits === 0) return numbers.fill(0);
  const kernel = bits > NARROW_BITS_MAX ? undefined : kernelOf(bytes, numbers);
  const start = bytes.byteOffset;
  // If the page is damaged, the code below says how.
  if (kernel?.decodeRuns(start, start + bytes.length, bits, most, numbers.byteOffset, count)) {
    return numbers;
  }
  // Numbers are read four bytes at a time, except near the end.
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const safeEnd = bits > NARROW_BITS_MAX ? -1 : bytes.length - 4;
  const mask = (2 ** bits - 1) | 0;
  let at = 0;
  let done = 0;
  while (done < count) {
    let header = 0;
    for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
      if (at >= bytes.length || shift > 28) throw endsEarly();
      byte = bytes[at++]!;
      header += (byte & 0x7f) * 2 ** shift;
    }
    const length = Math.floor(header / 2);
    if (header % 2 === 0) {
      let number = 0;
      for (let shift = 0; shift < bits; shift += 8) number |= (bytes[at++] ?? 0) << shift;
      if (at > bytes.length) throw endsEarly();
      if (length > 0 && (number < 0 || number > most)) throw outOfRange();
      const end = Math.min(count, done + length);
      numbers.fill(number, done, end);
      done = end;
      continue;
    }
    const end = Math.min(count, done + 8 * length);
    if (at + Math.ceil(((end - done) * bits) / 8) > bytes.length) throw endsEarly();
    let bit = 0;
    for (; done < end; done++, bit += bits) {
      const from = at + (bit >>> 3);
      const shift = bit & 7;
      const word =
        from <= safeEnd ? view.getInt32(from, true) >> shift : wordAt(bytes, from, shift);
      const number = word & mask;
      if (number < 0 || number > most) throw outOfRange();
      numbers[done] = number;
    }
    at += length * bits;
  }
  return numbers;
}

/** The error for a page that has fewer bytes than its values need. */
export function endsEarly(): Error {
  return new Error("a page ends before its rows");
}

function outOfRange(): Error {
  return new Error("a level is too high, or a value is not in the dictionary");
}

/** The 32 bits that begin `shift` bits into a byte. Bytes past the end count as zeros. */
function wordAt(bytes: Uint8Array, from: number, shift: number): number {
  let word = 0;
  for (let i = 4; i >= 0; i--) word = word * 256 + (bytes[from + i] ?? 0);
  return (word / 2 ** shift) | 0;
}

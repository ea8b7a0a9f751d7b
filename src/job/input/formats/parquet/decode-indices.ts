/**
 * Decodes the indices of a dictionary-encoded page. They use Parquet's hybrid of run-length
 * encoding and bit packing: https://parquet.apache.org/docs/file-format/data-pages/encodings/
 */

/** The widest index that fits in a four-byte read at any bit offset. */
const BITS_MAX = 25;

/**
 * Fills `indices` from a page, whose first byte is the bit width of an index. Returns `indices`, or
 * undefined if the width is too large. Throws if the page ends too early.
 */
export function decodeIndices(bytes: Uint8Array, indices: Int32Array): Int32Array | undefined {
  const bits = bytes[0] ?? 0;
  if (bits > BITS_MAX) return undefined;
  const count = indices.length;
  // A width of 0 means that the dictionary has one value.
  if (bits === 0) return indices.fill(0);
  // Indices are read four bytes at a time. Near the end of the page, `lastWord` does that.
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const safeEnd = bytes.length - 4;
  const mask = (1 << bits) - 1;
  let at = 1;
  let done = 0;
  while (done < count) {
    let header = 0;
    for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
      if (at >= bytes.length) throw endsEarly();
      byte = bytes[at++]!;
      header += (byte & 0x7f) * 2 ** shift;
    }
    const length = Math.floor(header / 2);
    if (header % 2 === 0) {
      let index = 0;
      for (let shift = 0; shift < bits; shift += 8) index |= (bytes[at++] ?? 0) << shift;
      const end = Math.min(count, done + length);
      indices.fill(index, done, end);
      done = end;
      continue;
    }
    const end = Math.min(count, done + 8 * length);
    if (at + Math.ceil(((end - done) * bits) / 8) > bytes.length) throw endsEarly();
    let bit = 0;
    for (; done < end; done++, bit += bits) {
      const from = at + (bit >>> 3);
      const word = from <= safeEnd ? view.getInt32(from, true) : lastWord(bytes, from);
      indices[done] = (word >>> (bit & 7)) & mask;
    }
    at += length * bits;
  }
  return indices;
}

function endsEarly(): Error {
  return new Error("a page ends before its rows");
}

/** Reads four bytes at `from`. Bytes past the end count as zeros. */
function lastWord(bytes: Uint8Array, from: number): number {
  let word = 0;
  for (let i = 0; i < 4; i++) word |= (bytes[from + i] ?? 0) << (8 * i);
  return word;
}

/**
 * Copies the bytes of a record, because its block will be overwritten.
 */

/** A copy of the bytes [start, end) of a block; undefined if there are more than `bytesMax`. */
export function contentOf(
  block: Buffer,
  start: number,
  end: number,
  bytesMax: number,
): Uint8Array | undefined {
  return end - start > bytesMax ? undefined : new Uint8Array(block.subarray(start, end));
}

/**
 * The hash of an encoded key: FNV-1a over the bytes, then the 32-bit finalizer of MurmurHash3,
 * because the low bits of FNV alone are not random enough. It decides partitions, so its values
 * must never change.
 */

export const FNV_OFFSET_BASIS = 0x811c9dc5 | 0;
export const FNV_PRIME = 0x01000193;

/** Spreads every input bit over all 32 output bits (MurmurHash3 `fmix32`, public domain). */
export function mixHash(hash: number): number {
  let h = hash;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/** The hash of bytes[start, end), as a signed 32-bit integer. */
export function hashBytes(bytes: Uint8Array, start: number, end: number): number {
  let hash = FNV_OFFSET_BASIS;
  for (let i = start; i < end; i++) hash = Math.imul(hash ^ bytes[i]!, FNV_PRIME);
  return mixHash(hash);
}

/** The hash of two 32-bit words. */
export function hashWords(low: number, high: number): number {
  return mixHash(Math.imul(high, 0x9e3779b1) ^ low);
}

/**
 * A quicker hash of the bytes [start, end), for tables and joins. It is independent of `hashBytes`,
 * whose low bits all keys of a partition may share.
 */
export function hashView(view: DataView, start: number, end: number): number {
  let hash = end - start;
  if (hash < 4) {
    for (let at = start; at < end; at++) hash = (hash << 8) | view.getUint8(at);
    return mixHash(hash);
  }
  for (let at = start; at + 4 < end; at += 4) {
    hash = Math.imul(hash ^ view.getInt32(at, true), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return mixHash(hash ^ view.getInt32(end - 4, true));
}

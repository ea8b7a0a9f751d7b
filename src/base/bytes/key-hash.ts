/**
 * Fast hashes of keys for tables in memory. Partitioning does not use them (see `hash.ts`), so they
 * may change. A short key is hashed as two 32-bit words, which a slot of the table can hold. A
 * longer key is hashed four bytes at a time.
 */

/** Keys up to this length fit into two words. */
export const SHORT_KEY_BYTES_MAX = 7;
/** The second word of a short key also contains the length plus one, from this bit on. */
export const LENGTH_SHIFT = 24;

const MULTIPLIER = 0x9e3779b1;
const MIXER = 0x85ebca6b;

/**
 * The hash of a short key. `low` has its first four bytes, `high` the other three and its length.
 */
export function hashOfShort(low: number, high: number): number {
  const hash = Math.imul(Math.imul(low, MULTIPLIER) ^ high, MIXER);
  return hash ^ (hash >>> 15);
}

/**
 * The hash of a longer key. The last word is its last four bytes, which may overlap the word
 * before.
 */
export function hashOfLong(view: DataView, start: number, end: number): number {
  const last = end - 4;
  let hash = end - start;
  for (let at = start; at < last; at += 4) {
    hash = Math.imul(hash ^ view.getInt32(at, true), MULTIPLIER);
    hash = (hash << 13) | (hash >>> 19);
  }
  hash = Math.imul(hash ^ view.getInt32(last, true), MULTIPLIER);
  hash = Math.imul(hash ^ (hash >>> 16), MIXER);
  return hash ^ (hash >>> 15);
}

const digest = new Uint8Array(32);

/** The SHA-256 that stands for a long key. It is valid until the next call. */
export function longKeyHash(key: Uint8Array): Uint8Array {
  // Few keys are so long, and to load this module takes each thread 5 ms.
  const text = process.getBuiltinModule("node:crypto").hash("sha256", key, "binary");
  // Node makes a string in half the time of a buffer.
  for (let at = 0; at < digest.length; at++) digest[at] = text.charCodeAt(at);
  return digest;
}

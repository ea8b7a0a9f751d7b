/**
 * Skew: one key has so many records that several partitions must share them. A sample finds such
 * keys, and marks the boundaries that name them (`sort-ranges.ts`, `join/hot-keys.ts`).
 *
 * What always holds: the partition of such a record follows from its split and its position in it.
 * So the splits of a step with a sample do not depend on the slots, and a map task with marked
 * boundaries is never divided.
 */

/** The last byte of such a boundary. That of a key of the shuffle is a small length. */
export const SKEW_MARK = 0xff;

export function isMarked(boundary: Uint8Array): boolean {
  return boundary.at(-1) === SKEW_MARK;
}

/** Only for the boundaries of a dataset's step. */
export function isSkewed(boundaries: readonly Uint8Array[] | undefined): boolean {
  return boundaries?.some(isMarked) === true;
}

/** A key is hot from half of a partition's share on. */
export function isHot(weight: number, total: number, partitions: number): boolean {
  return 2 * weight * partitions >= total;
}

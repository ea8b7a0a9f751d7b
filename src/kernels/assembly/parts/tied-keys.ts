/**
 * The entries of `sort.ts` whose windows are equal need their keys, two or three at a time. Where
 * that is frequent, the keys of a whole range are read ahead, so that their cache misses overlap.
 */

const ENTRY_BYTES: usize = 16;
const RANGE_BYTES_MAX: usize = 1024 * ENTRY_BYTES;

/** The latest range of entries, and the size of those in it that were tied. */
let first: usize = 0;
let rangeBytes: usize = 0;
let tiedBytes: usize = 0;

export function noteTie(bytes: usize): void {
  tiedBytes += bytes;
}

/** Called before [from, to) is sorted. What it reads goes to `spare`. */
export function readTiesAhead(from: usize, to: usize, spare: usize): void {
  if (to - from > RANGE_BYTES_MAX || from - first < rangeBytes) return;
  let all: u32 = 0;
  if (tiedBytes * 4 > rangeBytes)
    for (let at = from; at < to; at += ENTRY_BYTES)
      all ^= load<u32>(load<u32>(at, 8) - 8) ^ load<u32>(load<u32>(at, 8), 40);
  store<u32>(spare, all);
  first = from;
  rangeBytes = to - from;
  tiedBytes = 0;
}

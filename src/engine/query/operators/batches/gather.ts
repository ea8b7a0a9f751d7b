/**
 * The loops that set `to[row]` to `from[indices[row]]` for some rows. Each takes one type of array,
 * and all operators share it, since V8 compiles a loop anew in each thread.
 */

export function gatherInts(
  from: Int32Array,
  indices: Int32Array,
  rows: Int32Array,
  to: Int32Array,
): void {
  for (let i = 0; i < rows.length; i++) to[rows[i]!] = from[indices[rows[i]!]!]!;
}

export function gatherDoubles(
  from: Float64Array,
  indices: Int32Array,
  rows: Int32Array,
  to: Float64Array,
): void {
  for (let i = 0; i < rows.length; i++) to[rows[i]!] = from[indices[rows[i]!]!]!;
}

export function gatherWidened(
  from: Int32Array,
  indices: Int32Array,
  rows: Int32Array,
  to: Float64Array,
): void {
  for (let i = 0; i < rows.length; i++) to[rows[i]!] = from[indices[rows[i]!]!]!;
}

/** For the places of texts. */
export function gatherPlaces(
  from: Int32Array,
  indices: Int32Array,
  rows: Int32Array,
  to: Int32Array,
): void {
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    to[2 * row] = from[2 * indices[row]!]!;
    to[2 * row + 1] = from[2 * indices[row]! + 1]!;
  }
}

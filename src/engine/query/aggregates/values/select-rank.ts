/** Finds an order statistic without sorting, for `quantile` and for top-k. */

/** So many are sorted by insertion, which spares a view and a call into V8. */
const FEW_VALUES = 8;

/**
 * The value of this rank among the first `count`. It reorders them, so that no smaller one follows
 * that rank (Hoare's selection).
 */
export function selectRank(values: Float64Array, count: number, rank: number): number {
  let [low, end] = [0, count];
  for (let rounds = 0; end - low > FEW_VALUES && rounds < 64; rounds++) {
    // The ends and the middle would be bad pivots in the sorted runs that top-k appends.
    const a = values[placeOf(0.236_068, rounds, low, end)]!;
    const b = values[placeOf(0.414_214, rounds, low, end)]!;
    const c = values[placeOf(0.732_051, rounds, low, end)]!;
    const pivot = Math.max(Math.min(a, b), Math.min(Math.max(a, b), c));
    const border = moveLessFirst(values, low, end, pivot);
    if (rank < border) end = border;
    else if (border > low) low = border;
    else {
      low = moveEqualFirst(values, low, end, pivot);
      if (rank < low) return pivot;
    }
  }
  if (end - low > FEW_VALUES) return values.subarray(low, end).sort()[rank - low]!;
  for (let i = low + 1; i < end; i++) {
    const value = values[i]!;
    let to = i;
    for (; to > low && values[to - 1]! > value; to--) values[to] = values[to - 1]!;
    values[to] = value;
  }
  return values[rank]!;
}

/** A place in the range that differs from round to round. */
function placeOf(step: number, round: number, low: number, end: number): number {
  const share = step * (round + 1);
  return low + Math.floor((share - Math.floor(share)) * (end - low));
}

/** Returns where the others begin. A branch here would be mispredicted half of the time. */
function moveLessFirst(values: Float64Array, low: number, end: number, pivot: number): number {
  let border = low;
  for (let i = low; i < end; i++) {
    const value = values[i]!;
    values[i] = values[border]!;
    values[border] = value;
    border += +(value < pivot);
  }
  return border;
}

function moveEqualFirst(values: Float64Array, low: number, end: number, pivot: number): number {
  let border = low;
  for (let i = low; i < end; i++) {
    if (values[i] !== pivot) continue;
    values[i] = values[border]!;
    values[border++] = pivot;
  }
  return border;
}

/**
 * A set of numbers as sorted distinct values with their counts, which `quantile()` reads. With a
 * precision of fewer than 52 bits, numbers with the same leading bits share one count, and the
 * smallest of them represents them all.
 *
 * New numbers become sorted lists, and lists of similar length are merged, as in a merge sort. What
 * always holds: the merged list depends on the numbers alone, not on their order or grouping.
 */

/** This many numbers are buffered before they are sorted into a list. */
const PENDING_MAX = 4096;

/** Sorted by value; NaN is kept apart. */
interface Counts {
  readonly values: Float64Array;
  readonly counts: Float64Array;
  readonly length: number;
}

const double = new Float64Array(1);
const words = new Uint32Array(double.buffer);
double[0] = -1;
const HIGH = words[1] === 0 ? 0 : 1;
const LOW = 1 - HIGH;

export class ValueCounts {
  hasNan = false;
  readonly #highMask: number;
  readonly #lowMask: number;
  readonly #pending = new Float64Array(PENDING_MAX);
  #pendingCount = 0;
  /** Each list is at least twice as long as the next one. */
  #lists: Counts[] = [];
  /** The total length of all lists. */
  #listed = 0;

  /**
   * Two numbers count as one if the first `bits` bits of their fractions agree. With 52 bits, only
   * equal numbers do.
   */
  constructor(bits: number) {
    this.#highMask = bits >= 20 ? 0xffff_ffff : (0xffff_ffff << (20 - bits)) >>> 0;
    this.#lowMask = bits >= 52 ? 0xffff_ffff : bits <= 20 ? 0 : (0xffff_ffff << (52 - bits)) >>> 0;
  }

  clear(): void {
    this.hasNan = false;
    this.#pendingCount = 0;
    this.#lists = [];
    this.#listed = 0;
  }

  add(value: number): void {
    if (Number.isNaN(value)) {
      this.hasNan = true;
      return;
    }
    if (this.#pendingCount === PENDING_MAX) this.#flush();
    // Adding 0 changes -0 to 0, and no other number.
    this.#pending[this.#pendingCount++] = value + 0;
  }

  /** How many values it holds, some of which may still be equal. */
  get size(): number {
    return this.#pendingCount + this.#listed;
  }

  /** Adds values that are sorted, each with its count. */
  addSorted(values: Float64Array, counts: Float64Array, length: number): void {
    this.#push(this.#compacted({ values, counts, length }));
  }

  /** All values and their counts. */
  finish(): Counts {
    this.#flush();
    while (this.#lists.length > 1) this.#mergeLast();
    return (
      this.#lists[0] ?? { values: new Float64Array(0), counts: new Float64Array(0), length: 0 }
    );
  }

  #flush(): void {
    const length = this.#pendingCount;
    if (length === 0) return;
    this.#pendingCount = 0;
    const values = this.#pending.slice(0, length).sort();
    this.#push(this.#compacted({ values, counts: new Float64Array(length).fill(1), length }));
  }

  #push(list: Counts): void {
    const lists = this.#lists;
    lists.push(list);
    this.#listed += list.length;
    while (lists.length > 1 && lists.at(-2)!.length < 2 * lists.at(-1)!.length) this.#mergeLast();
  }

  #mergeLast(): void {
    const b = this.#lists.pop()!;
    const a = this.#lists.pop()!;
    const values = new Float64Array(a.length + b.length);
    const counts = new Float64Array(a.length + b.length);
    let length = 0;
    for (let i = 0, j = 0; i < a.length || j < b.length; length++) {
      const takesA = j === b.length || (i < a.length && a.values[i]! <= b.values[j]!);
      values[length] = takesA ? a.values[i]! : b.values[j]!;
      counts[length] = takesA ? a.counts[i++]! : b.counts[j++]!;
    }
    const merged = this.#compacted({ values, counts, length });
    this.#lists.push(merged);
    this.#listed -= a.length + b.length - merged.length;
  }

  /** Merges list entries that are equal at this precision. Overwrites the arrays. */
  #compacted({ values, counts, length }: Counts): Counts {
    let last = -1;
    let lastCut = Number.NaN;
    for (let i = 0; i < length; i++) {
      const value = values[i]!;
      const cut = this.#cut(value);
      if (cut === lastCut) {
        counts[last]! += counts[i]!;
        continue;
      }
      last++;
      lastCut = cut;
      values[last] = value;
      counts[last] = counts[i]!;
    }
    const kept = last + 1;
    if (kept > length / 2) return { values, counts, length: kept };
    return { values: values.slice(0, kept), counts: counts.slice(0, kept), length: kept };
  }

  /** Clears the bits of a number that are beyond the precision. */
  #cut(value: number): number {
    if (this.#lowMask === 0xffff_ffff) return value;
    double[0] = value;
    words[HIGH]! &= this.#highMask;
    words[LOW]! &= this.#lowMask;
    return double[0]!;
  }
}

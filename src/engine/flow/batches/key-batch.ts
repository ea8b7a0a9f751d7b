/**
 * The keys of a batch of records, as 32-bit words. Words are hashed and compared four bytes at a
 * time, and give the values back. Each value of a key begins with its kind:
 *
 *     text       [length << 4 | kind][its code units: four in a word, or two if one is above 255]
 *     integer    [kind][its 32 bits]
 *     number, date, bigint    [kind][64 bits]
 *     boolean    [value << 4 | kind]
 */

/** So many records have their look-ups in flight together, and their columns fit the L1 cache. */
export const BATCH_ROWS = 512;
/** The result for a value that is never in a batch, nor is any value that equals it. */
export const NEVER = -1;
/** The result for a value that is not in a batch, although an equal one may be. */
export const UNLIKE = -2;

const [NARROW, WIDE, INTEGER, NUMBER, DATE, BIGINT, BOOLEAN] = [0, 1, 2, 3, 4, 5, 6];
/** A batch ends when its keys have this many words. One more key has at most as many. */
const BATCH_WORDS = 16 * 1024;
const TEXT_CHARS_MAX = 1024;
/** So a key has fewer than `BATCH_WORDS`. */
export const KEY_VALUES_MAX = 24;

const double = new Float64Array(1);
const long = new BigInt64Array(double.buffer);
const halves = new Int32Array(double.buffer);

export class KeyBatch {
  rows = 0;
  readonly words: Int32Array = new Int32Array(2 * BATCH_WORDS);
  /** Where each key begins, and where the last one ends. */
  readonly starts: Int32Array = new Int32Array(BATCH_ROWS + 1);
  /** The fields of keys that are objects, as the first one has them. */
  names: readonly string[] | undefined;

  /** Ends the key of a row at this word. Returns whether the batch is full. */
  endRow(end: number): boolean {
    this.starts[++this.rows] = end;
    return this.rows === BATCH_ROWS || end > BATCH_WORDS;
  }

  /** Writes a value at a word. Returns the word after it, or `NEVER` or `UNLIKE`. */
  put(value: unknown, at: number): number {
    if (typeof value === "string") return this.#putText(value, at);
    if (typeof value !== "number" || (value | 0) !== value || Object.is(value, -0))
      return this.#putOther(value, at);
    this.words[at] = INTEGER;
    this.words[at + 1] = value;
    return at + 2;
  }

  #putText(text: string, start: number): number {
    const { words } = this;
    const { length } = text;
    if (length > TEXT_CHARS_MAX) return NEVER;
    let at = start + 1;
    let word = 0;
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit > 0xff) return this.#putWide(text, start);
      word |= unit << (8 * (i & 3));
      if ((i & 3) !== 3) continue;
      words[at++] = word;
      word = 0;
    }
    if ((length & 3) !== 0) words[at++] = word;
    words[start] = (length << 4) | NARROW;
    return at;
  }

  #putWide(text: string, start: number): number {
    let at = start;
    this.words[at++] = (text.length << 4) | WIDE;
    // Beyond the end, a code unit is NaN, which is shifted to 0.
    for (let i = 0; i < text.length; i += 2)
      this.words[at++] = text.charCodeAt(i) | (text.charCodeAt(i + 1) << 16);
    return at;
  }

  #putOther(value: unknown, at: number): number {
    const { words } = this;
    if (typeof value === "boolean") {
      words[at] = (Number(value) << 4) | BOOLEAN;
      return at + 1;
    }
    if (typeof value === "bigint") {
      if (BigInt.asIntN(64, value) !== value) return NEVER;
      long[0] = value;
    } else if (typeof value === "number") {
      if (value === 0) return UNLIKE;
      double[0] = value;
    } else if (value instanceof Date) {
      if (value.constructor !== Date) return UNLIKE;
      double[0] = value.getTime();
    } else {
      return NEVER;
    }
    if (typeof value !== "bigint" && Number.isNaN(double[0])) return NEVER;
    words[at] = typeof value === "bigint" ? BIGINT : typeof value === "number" ? NUMBER : DATE;
    words[at + 1] = halves[0]!;
    words[at + 2] = halves[1]!;
    return at + 3;
  }

  /** As `put`, for the object that the function of `groupBy` has returned. */
  putFields(key: unknown, start: number): number {
    if (typeof key !== "object" || key === null || Object.getPrototypeOf(key) !== Object.prototype)
      return UNLIKE;
    this.names ??= Object.keys(key);
    const { names } = this;
    if (names.length > KEY_VALUES_MAX) return UNLIKE;
    let at = start;
    let count = 0;
    for (const name in key) {
      if (names[count++] !== name) return UNLIKE;
      if (at >= 0) at = this.put((key as Record<string, unknown>)[name], at);
    }
    return count === names.length ? at : UNLIKE;
  }
}

/** The values of the key in words[start, end). `bytes` has the same memory as `words`. */
export function valuesOf(words: Int32Array, bytes: Buffer, start: number, end: number): unknown[] {
  const values: unknown[] = [];
  for (let at = start; at < end; ) {
    const head = words[at++]!;
    const kind = head & 15;
    if (kind === NARROW || kind === WIDE) {
      const size = (head >> 4) * (kind === WIDE ? 2 : 1);
      values.push(bytes.toString(kind === WIDE ? "utf16le" : "latin1", 4 * at, 4 * at + size));
      at += (size + 3) >> 2;
    } else if (kind === INTEGER || kind === BOOLEAN) {
      values.push(kind === INTEGER ? words[at++] : head >> 4 === 1);
    } else {
      halves[0] = words[at++]!;
      halves[1] = words[at++]!;
      values.push(kind === BIGINT ? long[0] : kind === DATE ? new Date(double[0]!) : double[0]);
    }
  }
  return values;
}

/**
 * Collects what a function gives for the rows of a batch, and makes the narrowest column of it. A
 * generated loop stores numbers itself, and calls `keep` for any other value.
 */

import {
  BATCH_ROWS_MAX,
  type Column,
  columnOfBigints,
  columnOfDecimals,
  columnOfFlags,
  columnOfLongs,
  columnOfNumbersOr,
  type TextColumn,
  valueAt,
} from "../../../../api/batch.ts";
import { writeWtf8 } from "../../../../api/codec/wtf8.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { copyDate } from "../../../../base/fine-date.ts";
import { NO_LONG, wordsOf } from "../../../../base/longs.ts";
import { Decimal } from "../../../../types/decimal.ts";
import {
  decimalsAmong,
  isLong,
  isNanos,
  putNanos,
  SLICED_CHARS_MIN,
  timeOf,
} from "./column-values.ts";
import { ResultDictionary } from "./result-dictionary.ts";

const [MISSING, NULL, TEXT, DATE, FLAG] = [1, 2, 4, 8, 16];
const [LONG, NANOS, DECIMAL, PRIMITIVE, OBJECT] = [32, 64, 128, 256, 512];

/** About the size of a small object, and of a value in a list. */
const VALUE_BYTES = 32;
const LABELS_MAX = 1024;

/** What the columns of one loop hold together. */
export interface HeldResults {
  /** A guess. It is infinite if they must go on at once. */
  bytes: number;
  /** Set once a function with effects has given an object, which it may change in its next call. */
  hasChangeable: boolean;
}

export class ResultColumn {
  /** NaN in the rows of other values. */
  readonly numbers: Float64Array = new Float64Array(BATCH_ROWS_MAX);
  readonly #others: unknown[] = [];
  readonly #held: HeldResults | undefined;
  readonly #hasEffects: boolean;
  readonly #mayCopy: boolean;
  /** The kinds of the other values as bits. */
  #kinds = 0;
  #wide: BigInt64Array | undefined;
  #flags: Int32Array | undefined;
  #labels: ResultDictionary | undefined;
  #bytes: ByteWriter | undefined;
  #places: Int32Array | undefined;

  /** With `mayCopy`, a date or a decimal may be replaced by a copy. */
  constructor(mayCopy: boolean, held?: HeldResults, hasEffects = false) {
    this.#mayCopy = mayCopy;
    this.#held = held;
    this.#hasEffects = hasEffects;
  }

  /** Lets go of the values of earlier batches. */
  clear(): void {
    this.#others.fill(undefined);
  }

  /** Forgets what a batch has kept before it failed. */
  begin(): void {
    this.#kinds = 0;
  }

  /** For any value. */
  put(row: number, value: unknown): void {
    if (typeof value === "number" && !Number.isNaN(value)) this.numbers[row] = value;
    else this.keep(row, value);
  }

  keep(row: number, value: unknown): void {
    this.numbers[row] = Number.NaN;
    while (this.#others.length < row) this.#others.push(undefined);
    this.#others[row] = value;
    if (typeof value === "string") {
      this.#kinds |= value.isWellFormed() ? TEXT : PRIMITIVE;
      if (this.#held) this.#held.bytes += value.length;
      // A slice would keep all that the function has read in memory. V8 copies a rope to cut it.
      if (this.#hasEffects && value.length >= SLICED_CHARS_MIN)
        this.#others[row] = ` ${value}`.slice(1);
    } else if (value === undefined) this.#kinds |= MISSING;
    else if (value === null) this.#kinds |= NULL;
    else if (typeof value === "boolean") this.#kinds |= FLAG;
    else if (isLong(value)) this.#kinds |= LONG;
    else if (typeof value === "number" || typeof value === "bigint") this.#kinds |= PRIMITIVE;
    else this.#keepObject(row, value as object);
  }

  #keepObject(row: number, value: object): void {
    let kind = OBJECT;
    if (this.#mayCopy && value instanceof Date)
      kind = !Number.isNaN(timeOf(value)) ? DATE : isNanos(value) ? NANOS : OBJECT;
    else if (this.#mayCopy && Object.getPrototypeOf(value) === Decimal.prototype) kind = DECIMAL;
    this.#kinds |= kind;
    const held = this.#held;
    if (held === undefined) return;
    if (!this.#hasEffects) held.bytes += VALUE_BYTES * (Array.isArray(value) ? value.length : 1);
    else if (kind === OBJECT) Object.assign(held, { bytes: Infinity, hasChangeable: true });
    else if (kind !== DECIMAL) this.#others[row] = copyDate(value as Date);
  }

  /** The column of these rows. It begins the next batch. */
  take(rows: Int32Array): Column {
    const [values, others, kinds] = [this.numbers, this.#others, this.#kinds];
    const hasNumbers = kinds > (MISSING | NULL) && hasNumber(values, rows);
    this.begin();
    const typed = hasNumbers ? undefined : this.#typed(rows, kinds);
    const isPrimitive = (kinds & (DATE | NANOS | DECIMAL | OBJECT)) === 0;
    if (hasNumbers && isPrimitive) return columnOfNumbersOr(values, (row) => others[row]);
    if (typed === undefined) {
      const at = hasNumbers
        ? (row: number) => (Number.isNaN(values[row]) ? others[row] : values[row])
        : (row: number) => others[row];
      // A decimal never changes, so it is as good as a new one.
      return { kind: "values", at, isPrimitive, isData: (kinds & ~(MISSING | NULL)) === DECIMAL };
    }
    if ((kinds & NULL) === 0) return typed;
    noteFastPath("computed nulls", rows.length);
    const at = (row: number) => valueAt(typed, row) ?? others[row];
    return { kind: "values", at, isPrimitive, isData: true, nonNull: typed };
  }

  /** It has `undefined` for null. Undefined unless the values have one type. */
  #typed(rows: Int32Array, all: number): Column | undefined {
    const [values, others] = [this.numbers, this.#others];
    const kinds = all & ~(MISSING | NULL);
    const mayLack = kinds !== all;
    if (kinds === 0) return { kind: "number", values, mayLack };
    if (kinds === TEXT) return this.#labelsOf(rows) ?? this.#texts(rows);
    if (kinds === FLAG) return this.#flagsOf(rows);
    if (kinds === DATE) {
      for (const row of rows) values[row] = timeOf(others[row]);
      return { kind: "date", values, mayLack };
    }
    if ((all & ~MISSING) === DECIMAL) return this.#decimals(rows);
    const mayBeLongs = (all & NULL) === 0 && (kinds === LONG || (kinds & ~DATE) === NANOS);
    return mayBeLongs ? this.#longs(rows, kinds === LONG, mayLack) : undefined;
  }

  #decimals(rows: Int32Array): Column | undefined {
    const found = decimalsAmong((row) => this.#others[row], rows, this.numbers);
    if (found) noteFastPath("computed decimals", rows.length);
    return found && columnOfDecimals(found.unscaled, found.scale);
  }

  #flagsOf(rows: Int32Array): Column {
    this.#flags ??= new Int32Array(BATCH_ROWS_MAX);
    const [flags, others] = [this.#flags, this.#others];
    for (let i = 0; i < rows.length; i++) {
      const value = others[rows[i]!];
      flags[rows[i]!] = value === true ? 1 : value === false ? 0 : 2;
    }
    return columnOfFlags(flags);
  }

  /** Undefined if a date is out of their range. */
  #longs(rows: Int32Array, areBigints: boolean, mayLack: boolean): Column | undefined {
    this.#wide ??= new BigInt64Array(BATCH_ROWS_MAX);
    const [values, words, others] = [this.#wide, wordsOf(this.#wide), this.#others];
    for (let i = 0; i < rows.length; i++) {
      if (areBigints) values[rows[i]!] = (others[rows[i]!] as bigint | undefined) ?? NO_LONG;
      else if (!putNanos(words, rows[i]!, others[rows[i]!])) return undefined;
    }
    return areBigints ? columnOfBigints(values, mayLack) : columnOfLongs("date", values);
  }

  /** Undefined once the texts have been too many or too long for a dictionary. */
  #labelsOf(rows: Int32Array): TextColumn | undefined {
    this.#labels ??= new ResultDictionary(LABELS_MAX);
    const [labels, texts] = [this.#labels, this.#others];
    if (labels.isFull) return undefined;
    try {
      for (let i = 0; i < rows.length; i++)
        labels.codes[rows[i]!] = labels.codeOf(texts[rows[i]!] ?? undefined);
    } catch {
      return undefined;
    }
    return labels.texts();
  }

  /** The texts become bytes only if a kernel wants them. */
  #texts(rows: Int32Array): TextColumn {
    const texts = this.#others as (string | null | undefined)[];
    this.#bytes ??= new ByteWriter();
    this.#places ??= new Int32Array(2 * BATCH_ROWS_MAX);
    const [writer, places] = [this.#bytes, this.#places];
    let bytes: Uint8Array | undefined;
    const encoded = (): Uint8Array => {
      writer.position = 0;
      for (let i = 0; i < rows.length; i++) {
        const row = rows[i]!;
        const [text, start] = [texts[row] ?? undefined, writer.position];
        if (text !== undefined) writeWtf8(writer, text);
        places[2 * row] = start;
        places[2 * row + 1] = text === undefined ? -1 : writer.position - start;
      }
      return writer.written();
    };
    return {
      kind: "text",
      at: (row) => texts[row] ?? undefined,
      get bytes() {
        bytes ??= encoded();
        return bytes;
      },
      get places() {
        bytes ??= encoded();
        return places;
      },
    };
  }
}

function hasNumber(values: Float64Array, rows: Int32Array): boolean {
  for (let i = 0; i < rows.length; i++) if (!Number.isNaN(values[rows[i]!])) return true;
  return false;
}

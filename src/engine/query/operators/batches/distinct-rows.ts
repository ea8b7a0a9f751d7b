/**
 * A function that must run as written, and whose result follows from some dictionary columns alone,
 * is called once for each combination of their codes. Its results are kept from batch to batch,
 * until a dictionary changes. Repeated strings get a dictionary for this.
 */

import {
  BATCH_ROWS_MAX,
  type Batch,
  type Column,
  type Fields,
  FLAGS,
  valueAt,
} from "../../../../api/batch.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { MIB } from "../../../../base/limits.ts";
import { AS_LIST, type FieldUses } from "../../expressions/uses.ts";
import { SLICED_CHARS_MIN } from "./column-values.ts";
import { areEqual, fieldsOf, hasObjects } from "./columns.ts";
import { gathered } from "./gathered.ts";
import type { ResultColumn } from "./result-column.ts";
import { RepeatedTexts } from "./text-dictionary.ts";

const COMBINATIONS_MAX = 2 ** 20;
/** Beyond this, all results are forgotten. */
const KEPT_BYTES_MAX = 32 * MIB;
const [VALUE_BYTES, KEPT_CHARS_MAX] = [32, 256];
/** After so many calls, a task gives up unless rows have repeated. A join may give each once. */
const [TRIAL_CALLS, REPEATS_MIN] = [16_384, 64];

interface Codes {
  readonly codes: Int32Array;
  readonly size: number;
  /** Stands for what the codes mean. */
  readonly dictionary: object;
}

/** Each combination that has occurred has a number, in the order of their first rows. */
export class DistinctRows {
  readonly #texts = new RepeatedTexts();
  /**
   * What the results were computed from. It waits in `#pending` until those of the new rows have
   * come, so after a function has failed, the next batch forgets all.
   */
  #sources: readonly unknown[] = [];
  #pending: readonly unknown[] = [];
  /** By combination: its number, plus 1. */
  #numbers: Int32Array = new Int32Array(0);
  /** By number. */
  #combinations: Int32Array = new Int32Array(0);
  /** By number, within `#distinct`: its first row in the batch, plus 1. Otherwise all are 0. */
  #firstRows: Int32Array = new Int32Array(0);
  #count = 0;
  #verdicts: Int32Array = new Int32Array(0);
  #values: unknown[][] = [];
  #keptBytes = 0;
  #calls = 0;
  #sparedCalls = 0;
  /** By row: its combination, and then its number. */
  readonly #ofRows = new Int32Array(BATCH_ROWS_MAX);
  /** By row: the first one of the batch with its combination. */
  readonly #firsts = new Int32Array(BATCH_ROWS_MAX);
  /** The new rows, and later the first ones. */
  readonly #listed = new Int32Array(BATCH_ROWS_MAX);

  /**
   * The first row of each new combination; undefined if the columns have no codes. Their results go
   * to `passing` or `columnsOf`.
   */
  newRowsOf(batch: Batch, uses: FieldUses): Int32Array | undefined {
    if (this.#calls > TRIAL_CALLS && this.#sparedCalls < REPEATS_MIN) return undefined;
    const [{ rows }, sources] = [batch, [] as unknown[]];
    const columns = this.#codesOf(usedColumns(batch, uses, sources), rows);
    const all = columns.reduce((product, it) => product * it.size, 1);
    if (columns.length === 0 || all > COMBINATIONS_MAX || rows.length === 0) return undefined;
    this.#pending = [...sources, ...columns.map((it) => it.dictionary)];
    if (!areEqual(this.#pending, this.#sources) || this.#keptBytes > KEPT_BYTES_MAX) this.#forget();
    this.#sources = [];
    this.#numbers = grown(this.#numbers, all);
    this.#combinations = grown(this.#combinations, Math.min(all, this.#count + rows.length));
    this.#ofRows.fill(0, rows[0], rows.at(-1)! + 1);
    for (const it of columns) combine(it.codes, it.size, rows, this.#ofRows);
    const count = this.#number(rows);
    this.#calls += count;
    this.#sparedCalls += rows.length - count;
    noteFastPath("distinct rows", rows.length - count);
    return this.#listed.subarray(0, count);
  }

  /** Those of `rows` that pass a filter, given the new ones that do. `to` may hold the latter. */
  passing(passed: Int32Array, rows: Int32Array, to: Int32Array): Int32Array {
    this.#verdicts = grown(this.#verdicts, this.#count);
    const [verdicts, numbers] = [this.#verdicts, this.#ofRows];
    for (let i = 0; i < passed.length; i++) verdicts[numbers[passed[i]!]!] = 1;
    this.#sources = this.#pending;
    let count = 0;
    for (let i = 0; i < rows.length; i++) {
      to[count] = rows[i]!;
      count += verdicts[numbers[rows[i]!]!]!;
    }
    return to.subarray(0, count);
  }

  /**
   * The results of a map for `rows`, given those for the new ones. Undefined if one is a long
   * string, or an object, which each row needs for itself.
   */
  columnsOf(
    computed: readonly Column[],
    newRows: Int32Array,
    rows: Int32Array,
    results: readonly ResultColumn[],
  ): Column[] | undefined {
    if (!computed.every((column, at) => this.#keep(column, newRows, at))) return undefined;
    this.#sources = this.#pending;
    const firsts = this.#firsts.subarray(0, rows.at(-1)! + 1);
    const distinct = this.#distinct(rows, firsts);
    return results.map((result, at) => {
      const [values, numbers] = [this.#values[at]!, this.#ofRows];
      for (let i = 0; i < distinct.length; i++)
        result.put(distinct[i]!, values[numbers[distinct[i]!]!]);
      return gathered(result.take(distinct), firsts);
    });
  }

  /** Empty unless all have codes. Only one can get a dictionary, since that has many codes. */
  #codesOf(columns: readonly (Column | undefined)[], rows: Int32Array): Codes[] {
    const [plain, other] = columns.filter((it) => !codesOf(it));
    if (other || columns.includes(undefined) || (plain && plain.kind !== "text")) return [];
    const coded = plain && this.#texts.coded(plain, rows);
    return coded && !coded.codes ? [] : columns.map((it) => codesOf(it === plain ? coded : it)!);
  }

  #forget(): void {
    for (let at = 0; at < this.#count; at++) this.#numbers[this.#combinations[at]!] = 0;
    this.#verdicts.fill(0, 0, this.#count);
    this.#values = [];
    this.#count = this.#keptBytes = 0;
  }

  /** Returns how many combinations are new. */
  #number(rows: Int32Array): number {
    const [numbers, ofRows, known] = [this.#numbers, this.#ofRows, this.#count];
    for (let i = 0; i < rows.length; i++) {
      const combination = ofRows[rows[i]!]!;
      if (numbers[combination] === 0) {
        this.#listed[this.#count - known] = rows[i]!;
        this.#combinations[this.#count] = combination;
        numbers[combination] = ++this.#count;
      }
      ofRows[rows[i]!] = numbers[combination]! - 1;
    }
    return this.#count - known;
  }

  #keep(column: Column, rows: Int32Array, at: number): boolean {
    if (rows.length > 0 && hasObjects(column)) return false;
    this.#values[at] ??= [];
    for (let i = 0; i < rows.length; i++) {
      const value = valueAt(column, rows[i]!);
      const chars = typeof value === "string" ? value.length : 0;
      if (chars > KEPT_CHARS_MAX) return false;
      this.#keptBytes += VALUE_BYTES + 2 * chars;
      // A slice would keep its source in memory.
      this.#values[at].push(chars < SLICED_CHARS_MIN ? value : ` ${value}`.slice(1));
    }
    return true;
  }

  /** The first row of each combination in the batch. `firsts` gets that for each row. */
  #distinct(rows: Int32Array, firsts: Int32Array): Int32Array {
    this.#firstRows = grown(this.#firstRows, this.#count);
    const [known, numbers, listed] = [this.#firstRows, this.#ofRows, this.#listed];
    let count = 0;
    for (let i = 0; i < rows.length; i++) {
      const number = numbers[rows[i]!]!;
      if (known[number] === 0) {
        known[number] = rows[i]! + 1;
        listed[count++] = rows[i]!;
      }
      firsts[rows[i]!] = known[number]! - 1;
    }
    for (let i = 0; i < count; i++) known[numbers[listed[i]!]!] = 0;
    return listed.subarray(0, count);
  }
}

/** A field that has no column is undefined. `nesting` gets what tells records from other values. */
function usedColumns(
  { names, columns, isList }: Fields,
  uses: FieldUses,
  nesting: unknown[],
): (Column | undefined)[] {
  nesting.push(uses, isList && columns.length);
  return Array.from(uses).flatMap(([name, use]) => {
    if (name === AS_LIST) return [];
    const column = columns[names.indexOf(name)];
    const fields = column && fieldsOf(column);
    nesting.push(name);
    return fields && typeof use === "object" ? usedColumns(fields, use, nesting) : [column];
  });
}

function codesOf(column: Column | undefined): Codes | undefined {
  if (column?.kind === "values")
    return column.flags && { codes: column.flags, size: FLAGS.length, dictionary: FLAGS };
  if (column?.kind !== "text") return undefined;
  const { codes, places } = column;
  return codes && { codes, size: places.length / 2, dictionary: places };
}

function combine(codes: Int32Array, size: number, rows: Int32Array, to: Int32Array): void {
  for (let i = 0; i < rows.length; i++) to[rows[i]!] = to[rows[i]!]! * size + codes[rows[i]!]!;
}

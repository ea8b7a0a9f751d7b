/** Looks up keys that are the codes of a dictionary, each entry only once. */

import { BATCH_ROWS_MAX, type TextColumn } from "../../../../api/batch.ts";
import { joinKeys } from "./join-keys.ts";
import type { KeyIndex } from "./key-index.ts";

const UNKNOWN = -2;

/** All calls must give the same index. */
export class CodedMatches {
  readonly #fresh = new Int32Array(BATCH_ROWS_MAX);
  #places: Int32Array | undefined;
  /** For each entry: its first match, -1, or `UNKNOWN`. */
  #byCode = new Int32Array(0);

  /** As `KeyIndex.find`. `joinKeys` then has the keys that were new. */
  find(
    index: KeyIndex,
    column: TextColumn,
    rows: Int32Array,
    firsts: Int32Array,
    matched: Int32Array,
  ): number {
    const [codes, entries] = [column.codes!, column.places.length / 2];
    if (column.places !== this.#places) {
      if (this.#byCode.length < entries) this.#byCode = new Int32Array(entries);
      this.#byCode.fill(UNKNOWN, 0, entries);
      this.#places = column.places;
    }
    const fresh = this.#fresh.subarray(0, selectUnknown(this.#byCode, codes, rows, this.#fresh));
    index.find(joinKeys.ofColumn(column, fresh), fresh, firsts, matched);
    learn(this.#byCode, codes, fresh, firsts);
    return spread(this.#byCode, codes, rows, firsts, matched);
  }
}

/** Lists the first row of each unknown entry. */
function selectUnknown(byCode: Int32Array, codes: Int32Array, rows: Int32Array, to: Int32Array) {
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const code = codes[rows[i]!]!;
    if (byCode[code] !== UNKNOWN) continue;
    byCode[code] = -1;
    to[count++] = rows[i]!;
  }
  return count;
}

function learn(byCode: Int32Array, codes: Int32Array, rows: Int32Array, firsts: Int32Array): void {
  for (let i = 0; i < rows.length; i++) byCode[codes[rows[i]!]!] = firsts[rows[i]!]!;
}

function spread(
  byCode: Int32Array,
  codes: Int32Array,
  rows: Int32Array,
  firsts: Int32Array,
  matched: Int32Array,
): number {
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const first = byCode[codes[row]!]!;
    firsts[row] = first;
    matched[count] = row;
    count += ~first >>> 31;
  }
  return count;
}

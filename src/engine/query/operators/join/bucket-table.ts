/** The table of one bucket of a shuffle join, or of as much of it as fits in memory. */

import { type Column, rowRange } from "../../../../api/batch.ts";
import { BUCKET_BITS_MIN } from "../shuffle/buckets.ts";
import { Vector } from "../vectors/vector.ts";
import { joinKeys } from "./join-keys.ts";
import { JoinTable, type Probe } from "./join-table.ts";

/** A chunk of a shuffle join has rows of `[key, record]`. */
function keysOf(chunk: Vector): Column {
  return chunk.field(0).slice(0, chunk.length);
}

export function recordsOf(chunk: Vector): Column {
  return chunk.field(1).slice(0, chunk.length);
}

export class BucketTable extends JoinTable {
  readonly keys: Vector = new Vector(this.records.budget);
  /** For the first row of each key, how many probing rows have matched it. */
  hits: Float64Array = new Float64Array(0);

  addChunk(chunk: Vector): void {
    const [keys, rows] = [keysOf(chunk), rowRange(0, chunk.length)];
    // See `bucket-keys.ts`.
    this.add(joinKeys.ofColumn(keys, rows).shifted(rows, BUCKET_BITS_MIN), recordsOf(chunk), rows);
    this.keys.append(keys, rows);
  }

  finish(): void {
    this.index.finish();
    const { count } = this.index;
    this.hits = new Float64Array(this.records.budget.takeBuffer(8 * count), 0, count).fill(0);
  }

  /** See `Probe.find`. */
  find(probe: Probe, chunk: Vector): Int32Array {
    const rows = probe.find(this, keysOf(chunk), rowRange(0, chunk.length), BUCKET_BITS_MIN)!;
    countHits(probe.firsts, chunk.length, this.hits);
    return rows;
  }

  /** The rows that no probing row has matched, in order. */
  unmatched(): Int32Array {
    const [hits, rows] = [this.hits.slice(), new Int32Array(this.index.count)];
    let count = 0;
    for (let row = 0; row < hits.length; row++) {
      if (hits[row] === 0) rows[count++] = row;
      else if (this.after(row) >= 0) hits[this.after(row)] = 1;
    }
    return rows.subarray(0, count);
  }

  /** The key with the most rows on both sides together. Called last, as it changes `hits`. */
  hottest(): { readonly key: unknown; readonly records: number } | undefined {
    const { hits } = this;
    const row = sumChains(hits, this.index.nexts);
    return hits.length === 0 ? undefined : { key: this.keys.at(row), records: hits[row]! };
  }
}

function countHits(firsts: Int32Array, count: number, hits: Float64Array): void {
  for (let row = 0; row < count; row++) if (firsts[row]! >= 0) hits[firsts[row]!]!++;
}

/**
 * Counts each row, and carries the count to the next of its key. Returns the row of the highest.
 */
function sumChains(hits: Float64Array, nexts: Int32Array | undefined): number {
  let highest = 0;
  for (let row = 0; row < hits.length; row++) {
    hits[row]!++;
    if (nexts !== undefined && nexts[row]! >= 0) hits[nexts[row]!] = hits[row]!;
    if (hits[row]! > hits[highest]!) highest = row;
  }
  return highest;
}

/**
 * The hot keys of a shuffle join, as in Pig's skewed join. Such a key has a group of its own in
 * several partitions, its *slices*. The rows of the side with more of them are dealt to the slices
 * in turn, and those of the other side are copied to all. A sample finds the keys, and passes them
 * to the map tasks as the step's boundaries:
 *
 *     [u16 channel][u8 side that is dealt][u32 slices][i32 hash][key][SKEW_MARK]
 *
 * What always holds: each task deals its first row to slice 0. So that slice has rows of both sides
 * if the input has, and it alone gives the copies that have no match. A wrong sample costs only
 * time.
 */

import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { isFilter, type OperatorOf } from "../../physical/operators.ts";
import { isHot, SKEW_MARK } from "../shuffle/skew.ts";
import { bucketHashOf } from "./bucket-keys.ts";
import { INVALID, type JoinKeys, MISSING, TEXT } from "./join-keys.ts";
import { keepsUnmatched } from "./join-table.ts";

const HEADER_BYTES = 11;
/** These two bound the size of the boundaries. */
const KEY_BYTES_MAX = 1024;
const HOT_KEYS_MAX = 2048;
/** Fewer rows of a key in the sample may be chance. */
const SAMPLED_MIN = 8;
/** A slice is meant to have this part of a partition's share. */
const SLICES_PER_PARTITION = 4;

export interface HotKey {
  /** Among those of its join. */
  readonly index: number;
  /** The side that is dealt. Both are if the key is missing, since it then has no match. */
  readonly port: number;
  readonly isMissing: boolean;
  readonly slices: number;
  /** The slices of all keys before it. Its own go to the partitions that follow theirs. */
  readonly slicesBefore: number;
  readonly hash: number;
  /** See `JoinKeys.writeTo`. */
  readonly key: Buffer;
}

/** The hot keys of the join that has this channel. */
export function hotKeysOf(boundaries: readonly Uint8Array[], channel: number): HotKey[] {
  const own = boundaries
    .map((it) => Buffer.from(it))
    .filter((it) => it.readUInt16BE(0) === channel);
  let allSlices = 0;
  return own.map((bytes, index) => {
    const [port, slices, hash] = [bytes[2]!, bytes.readUInt32BE(3), bytes.readInt32BE(7)];
    const [key, slicesBefore] = [bytes.subarray(HEADER_BYTES, -1), allSlices];
    allSlices += slices;
    return { index, port, isMissing: key[0] === MISSING, slices, slicesBefore, hash, key };
  });
}

/** Counts the keys of one join in a sample. */
export class JoinSample {
  readonly #join: OperatorOf<"join">;
  readonly #key = new ByteWriter();
  /** By hash. Another key with the same one adds to the counts of the first. */
  readonly #counted = new Map<number, { key: Buffer; rows: [number, number] }>();

  constructor(join: OperatorOf<"join">) {
    this.#join = join;
  }

  /** Counts the key in row 0. */
  add(port: number, keys: JoinKeys): void {
    const form = keys.forms[0];
    if (form === INVALID || (form === MISSING && !keepsUnmatched(this.#join.how, port))) return;
    if (form! >= TEXT && keys.highs[0]! - keys.lows[0]! > KEY_BYTES_MAX) return;
    const hash = bucketHashOf(keys, 0);
    if (!this.#counted.has(hash)) {
      this.#key.position = 0;
      keys.writeTo(this.#key, 0);
      this.#counted.set(hash, { key: Buffer.from(this.#key.written()), rows: [0, 0] });
    }
    this.#counted.get(hash)!.rows[port]!++;
  }

  /** `joins` is how many share the boundaries. */
  boundaries(channel: number, joins: number, partitions: number): Uint8Array[] {
    const givesPairs = !isFilter(this.#join.how);
    const all = [...this.#counted].map(([hash, { key, rows }]) => {
      const pairs = givesPairs && key[0] !== MISSING ? rows[0] * rows[1] : 0;
      return { hash, key, rows, work: rows[0] + rows[1] + pairs };
    });
    const total = all.reduce((sum, { work }) => sum + work, 0);
    return all
      .filter(
        ({ rows, work }) => Math.max(...rows) >= SAMPLED_MIN && isHot(work, total, partitions),
      )
      .sort((a, b) => b.work - a.work)
      .slice(0, HOT_KEYS_MAX / joins)
      .map(({ hash, key, rows, work }) => {
        const port = givesPairs && rows[1] > rows[0] ? 1 : 0;
        const wanted = Math.ceil((SLICES_PER_PARTITION * partitions * work) / total);
        // With no more slices than dealt rows, there are no more copies than results.
        const slices = Math.max(1, Math.min(partitions, wanted, rows[port]));
        const header = Buffer.alloc(HEADER_BYTES);
        header.writeUInt16BE(channel, 0);
        header[2] = port;
        header.writeUInt32BE(slices, 3);
        header.writeInt32BE(hash, 7);
        return Uint8Array.from(Buffer.concat([header, key, Uint8Array.of(SKEW_MARK)]));
      });
  }
}

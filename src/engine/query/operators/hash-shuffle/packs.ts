/**
 * A *hash shuffle* brings the records of each group together without sorting them. A map task
 * hashes them into buckets, and sends *packs*, which are records of the usual shuffle
 * (`shuffle-writer.ts`):
 *
 *     key      [channel][PACK][u16 bucket][length of these]
 *     value    [map task][u32 number of records][record]...
 *     record   [u8 length of the key][key][u32 length of the value][value, without the map task]
 *
 * What always holds: within a bucket, groups come in the order of their first records, and the
 * records of a group in their own order. So neither the splits nor `--memory` show in the result.
 */

import { ByteReader } from "../../../../base/bytes/bytes.ts";
import type { RecordSource } from "../../../shuffle/record-source.ts";
import { readNumber } from "../encoding/record-decoder.ts";

/** Every R has the same buckets, so a cached map output can be divided among other partitions. */
export const BUCKETS = 1024;
/** Each bucket of each channel needs room for a pack. */
export const HASHED_CHANNELS_MAX = 8;
/** No other key of a group begins with this byte. */
export const PACK = 0xfb;
export const COUNT_BYTES = 4;
/** The two lengths of a record. */
export const LENGTHS_BYTES = 5;

/** Undefined if the key of the group that begins here is not that of a pack. */
export function partitionOfPack(key: Buffer, at: number, partitions: number): number | undefined {
  return key[at] === PACK ? key.readUInt16BE(at + 1) % partitions : undefined;
}

const reader = new ByteReader();

/** Where the map task ends in the value of a source's current record. */
export function headEndOf({ valueBytes, valueStart, valueEnd }: RecordSource): number {
  reader.reset(valueBytes, valueStart, valueEnd);
  readNumber(reader);
  return reader.position;
}

/** Checks a sort of records of 100 bytes without sorting them again, as `valsort` does. */

import { closeSync, openSync, readSync } from "node:fs";
import { RECORD_BYTES } from "../data/records.ts";

const WORDS = RECORD_BYTES / 4;
const BLOCK_RECORDS = 40_000;

export interface RecordFacts {
  readonly records: number;
  /** It does not depend on their order. */
  readonly checksum: number;
  /** Records have their ordinal after their key, so this also shows that a sort was stable. */
  readonly isSorted: boolean;
}

export function recordFacts(files: readonly string[]): RecordFacts {
  // The last record of the previous block comes first.
  const block = Buffer.alloc((BLOCK_RECORDS + 1) * RECORD_BYTES);
  const words = new Int32Array(block.buffer, block.byteOffset, block.length / 4);
  let [records, checksum, isSorted] = [0, 0, true];
  for (const path of files) {
    const file = openSync(path, "r");
    const read = () => readSync(file, block, RECORD_BYTES, block.length - RECORD_BYTES, null);
    for (let bytes = read(); bytes > 0; bytes = read()) {
      for (let at = RECORD_BYTES; at <= bytes; at += RECORD_BYTES) {
        checksum = (checksum + hashOf(words, at / 4)) | 0;
        isSorted &&= follows(block, at);
      }
      records += bytes / RECORD_BYTES;
      block.copyWithin(0, bytes, bytes + RECORD_BYTES);
    }
    closeSync(file);
  }
  return { records, checksum, isSorted };
}

function hashOf(words: Int32Array, start: number): number {
  let hash = 0;
  for (let at = start; at < start + WORDS; at++)
    hash = Math.imul(hash ^ (hash >>> 15) ^ words[at]!, 0x85ebca6b);
  return hash;
}

function follows(block: Buffer, start: number): boolean {
  for (let at = start; at < start + RECORD_BYTES; at++)
    if (block[at] !== block[at - RECORD_BYTES]) return block[at]! > block[at - RECORD_BYTES]!;
  return false;
}

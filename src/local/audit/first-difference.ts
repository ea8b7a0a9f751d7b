/**
 * Compares two sorted runs that should be the same, and finds the first record that differs. It
 * first compares their bytes, because most runs are the same.
 */

import { closeSync, openSync, readSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import type { AnyCodec } from "../../api/codec/codec.ts";
import { ByteReader } from "../../base/bytes/bytes.ts";
import { show } from "../../base/wording/show.ts";
import { RunReader } from "../../engine/shuffle/run-file/run-reader.ts";
import type { RunRegion } from "../../files/commit/region.ts";

const BLOCK_BYTES = 1024 * 1024;
/** The loop yields to the event loop after this many records, so the thread can react to Ctrl-C. */
const TURN_RECORDS = 1000;
export const SHOWN_CHARS_MAX = 100;

/** The codecs of the records in both runs. */
export interface RecordCodecs {
  readonly key: AnyCodec;
  readonly value: AnyCodec;
}

/**
 * Is called with each pair of records in turn, of which one is missing after the end of its run. It
 * describes their difference, if they have one.
 */
export type RecordDifference = (
  a: RunReader | undefined,
  b: RunReader | undefined,
  isSame: boolean,
) => string | undefined;

/**
 * Describes the difference in a clause for a message. Returns undefined if both runs have the same
 * records.
 */
export async function firstDifference(
  first: RunRegion,
  second: RunRegion,
  differenceOf: RecordDifference,
): Promise<string | undefined> {
  if (await haveSameBytes(first, second)) return undefined;
  if (first.records === 0 || second.records === 0) {
    return `it emitted ${first.records} records, and then ${second.records}`;
  }
  const [a, b] = [new RunReader(first.path, first), new RunReader(second.path, second)];
  try {
    for (let seen = 0; ; seen++) {
      const [hasA, hasB] = [a.next(), b.next()];
      if (!hasA && !hasB) return undefined;
      const difference = differenceOf(
        hasA ? a : undefined,
        hasB ? b : undefined,
        hasA && hasB && areSame(a, b),
      );
      if (difference !== undefined) return difference;
      if (seen % TURN_RECORDS === 0) await setImmediate();
    }
  } finally {
    a.close();
    b.close();
  }
}

async function haveSameBytes(first: RunRegion, second: RunRegion): Promise<boolean> {
  const { lengthBytes } = first;
  if (lengthBytes !== second.lengthBytes) return false;
  if (lengthBytes === 0) return true;
  const files = [first, second].map(({ path }) => openSync(path, "r")) as [number, number];
  const size = Math.min(BLOCK_BYTES, lengthBytes);
  const [a, b] = [Buffer.allocUnsafeSlow(size), Buffer.allocUnsafeSlow(size)];
  try {
    for (let done = 0; done < lengthBytes;) {
      const wanted = Math.min(size, lengthBytes - done);
      const count = readSync(files[0], a, 0, wanted, first.offset + done);
      const other = readSync(files[1], b, 0, count, second.offset + done);
      // A read may return fewer bytes. Then the records are compared.
      if (count === 0 || other !== count) return false;
      if (a.compare(b, 0, count, 0, count) !== 0) return false;
      done += count;
      await setImmediate();
    }
    return true;
  } finally {
    for (const file of files) closeSync(file);
  }
}

/** Compares the records of sorted runs. */
export function byKeys({ key, value }: RecordCodecs): RecordDifference {
  const keyIn = (run: RunReader): string => shownField(key, run, "key");
  const valueIn = (run: RunReader): string => shownField(value, run, "value");
  return (a, b, isSame) => {
    if (isSame) return undefined;
    const order = a === undefined ? 1 : b === undefined ? -1 : compareKeys(a, b);
    // Keys come in increasing order, so the smaller key is missing from the other run.
    if (order < 0) return `the key ${keyIn(a!)} had a value (${valueIn(a!)}) only the first time`;
    if (order > 0) return `the key ${keyIn(b!)} had a value (${valueIn(b!)}) only the second time`;
    return `the key ${keyIn(a!)} had ${valueIn(a!)}, and then ${valueIn(b!)}`;
  };
}

function areSame(a: RunReader, b: RunReader): boolean {
  if (compareKeys(a, b) !== 0) return false;
  return (
    a.valueBytes.compare(b.valueBytes, b.valueStart, b.valueEnd, a.valueStart, a.valueEnd) === 0
  );
}

function compareKeys(a: RunReader, b: RunReader): number {
  return a.keyBytes.compare(b.keyBytes, b.keyStart, b.keyEnd, a.keyStart, a.keyEnd);
}

function shownField(codec: AnyCodec, run: RunReader, field: "key" | "value"): string {
  const reader = new ByteReader(run[`${field}Bytes`], run[`${field}Start`], run[`${field}End`]);
  try {
    return show(codec.readLast(reader), SHOWN_CHARS_MAX);
  } catch {
    return "that cannot be read";
  }
}

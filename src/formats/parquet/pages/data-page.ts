/**
 * Takes a data page of either version apart, into its levels and its values. A page has one *entry*
 * for each value, null and empty list. The repetition level of an entry says which list it
 * continues, or 0 if it begins a row. Its definition level says how many of the optional and
 * repeated fields above it are there; only an entry with the highest level has a value.
 */

import type { CompressionCodec, Encoding, PageHeader } from "hyparquet";
import type { SchemaNode } from "../parquet-schema.ts";
import { decodeRuns, endsEarly } from "./decode-runs.ts";
import { decompressPage } from "./decompress-page.ts";

export interface DataPage {
  readonly entries: number;
  /** Undefined if each entry begins a row. */
  readonly repetitions: Int32Array | undefined;
  /** Undefined if each entry has a value. */
  readonly definitions: Int32Array | undefined;
  readonly valueCount: number;
  readonly encoding: Encoding;
  readonly valueBytes: Buffer;
}

/** The length that stands before the levels in a page of version 1. */
const LENGTH_BYTES = 4;

export function dataPageOf(
  header: PageHeader,
  stored: Buffer,
  codec: CompressionCodec,
  leaf: SchemaNode,
): DataPage {
  const { data_page_header: v1, data_page_header_v2: v2, uncompressed_page_size: size } = header;
  const { num_values: entries, encoding } = (v1 ?? v2)!;
  // Version 2 compresses only the values.
  let bytes = v1 === undefined ? stored : decompressPage(stored, size, codec);
  const take = (length: number): Buffer => {
    if (length < 0 || length > bytes.length) throw endsEarly();
    const taken = bytes.subarray(0, length);
    bytes = bytes.subarray(length);
    return taken;
  };
  /** Undefined if all levels are `usual`. */
  const levels = (most: number, usual: number, given: Encoding | number | undefined) => {
    if (most === 0) return void take(typeof given === "number" ? given : 0);
    const bits = 32 - Math.clz32(most);
    if (given === "BIT_PACKED") return packed(take(Math.ceil((entries * bits) / 8)), bits, entries);
    const runs = take(typeof given === "number" ? given : take(LENGTH_BYTES).readUInt32LE());
    return isOneRun(runs, usual, entries)
      ? undefined
      : decodeRuns(runs, bits, most, new Int32Array(entries));
  };
  const { repetition, definition } = leaf;
  const repetitions = levels(
    repetition,
    0,
    v1?.repetition_level_encoding ?? v2?.repetition_levels_byte_length,
  );
  const definitions = levels(
    definition,
    definition,
    v1?.definition_level_encoding ?? v2?.definition_levels_byte_length,
  );
  if (v1 === undefined && v2!.is_compressed !== false) {
    bytes = decompressPage(bytes, size - (stored.length - bytes.length), codec);
  }
  const valueCount = countOf(definitions, definition, entries);
  return {
    entries,
    repetitions,
    definitions: valueCount === entries ? undefined : definitions,
    valueCount,
    encoding,
    valueBytes: bytes,
  };
}

/** How many of the first `end` levels are `level`; all if the page stores none. */
export function countOf(levels: Int32Array | undefined, level: number, end: number): number {
  if (levels === undefined) return end;
  let count = 0;
  for (let i = 0; i < end; i++) if (levels[i] === level) count++;
  return count;
}

/** Whether the levels are a single run of one level, as in a column without nulls. */
function isOneRun(runs: Buffer, level: number, entries: number): boolean {
  let header = 0;
  let at = 0;
  for (let shift = 0; at < runs.length; shift += 7) {
    const byte = runs[at++]!;
    header += (byte & 0x7f) * 2 ** shift;
    if (byte < 0x80) break;
  }
  return header % 2 === 0 && header / 2 >= entries && runs[at] === level;
}

/** The oldest writers pack levels without runs, from the highest bit on. */
function packed(bytes: Buffer, bits: number, entries: number): Int32Array {
  const levels = new Int32Array(entries);
  for (let bit = 0; bit < entries * bits; bit++) {
    const entry = Math.floor(bit / bits);
    levels[entry] = 2 * levels[entry]! + ((bytes[bit >>> 3]! >> (7 - (bit & 7))) & 1);
  }
  return levels;
}

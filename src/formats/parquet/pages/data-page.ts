/**
 * Takes a data page of either version apart, into its levels and its values. A page has one *entry*
 * for each value, null and empty list. The repetition level of an entry says which list it
 * continues, or 0 if it begins a row. Its definition level says how many of the optional and
 * repeated fields above it are there; only an entry with the highest level has a value.
 */

import type { CompressionCodec, Encoding } from "hyparquet";
import type { Room } from "../../../kernels/page-memory.ts";
import { kernelOf } from "../../../kernels/page-memory.ts";
import type { SchemaNode } from "../parquet-schema.ts";
import { decodeRuns, endsEarly } from "./decode-runs.ts";
import { decompressPage } from "./decompress-page.ts";
import type { PageHeader } from "./page-header.ts";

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

/** The page is in the rooms, and does not refer to `stored`. */
export function dataPageOf(
  header: PageHeader,
  stored: Buffer,
  codec: CompressionCodec,
  leaf: SchemaNode,
  rooms: { readonly page: Room; readonly levels: Room; readonly flags: Room },
): DataPage {
  const given = header.data!;
  const { entries, encoding, compressed } = given;
  const size = header.sizeBytes;
  let bytes = compressed === "all" ? decompressPage(stored, size, codec, rooms.page) : stored;
  const take = (length: number): Buffer => {
    if (length < 0 || length > bytes.length) throw endsEarly();
    const taken = bytes.subarray(0, length);
    bytes = bytes.subarray(length);
    return taken;
  };
  /** Undefined if all levels are `usual`. */
  const levels = (most: number, usual: number, form: Encoding | number | undefined, room: Room) => {
    if (most === 0) return void take(typeof form === "number" ? form : 0);
    const bits = 32 - Math.clz32(most);
    if (form === "BIT_PACKED") return packed(take(Math.ceil((entries * bits) / 8)), bits, entries);
    const runs = take(typeof form === "number" ? form : take(LENGTH_BYTES).readUInt32LE());
    return isOneRun(runs, usual, entries)
      ? undefined
      : decodeRuns(runs, bits, most, room.int32s(entries));
  };
  const { repetition, definition } = leaf;
  const repetitions = levels(repetition, 0, given.repetitions, rooms.flags);
  const definitions = levels(definition, definition, given.definitions, rooms.levels);
  if (compressed === "nothing") bytes = rooms.page.copyOf(bytes);
  if (compressed === "values") {
    bytes = decompressPage(bytes, size - (stored.length - bytes.length), codec, rooms.page);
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
  const kernel = kernelOf(levels, levels);
  if (kernel) return kernel.countLevels(levels.byteOffset, Math.min(end, levels.length), level);
  let count = 0;
  for (let i = 0; i < end; i++) count += Number(levels[i] === level);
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

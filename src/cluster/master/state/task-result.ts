/**
 * The packed results of completed tasks. The results of ten thousand maps with a thousand regions
 * each would not fit a master's memory otherwise. In the log a result is bytes. In the state it is
 * a string with one character for each byte, which costs the garbage collector nothing.
 *
 *     [1 byte version] [4 bytes length of the head] [head: MessagePack]
 *     for a map: [3 bytes: the widths of 3 columns] [the columns: a number for each region]
 *
 * The numbers of a column have a fixed width, so that one region can be read without the others.
 */

import { Packr } from "msgpackr/pack";
import { type Counters, TASK_COUNTERS, zeroTaskCounters } from "../../../api/results/counters.ts";
import { assert } from "../../../base/assert.ts";
import { packNamed, unpackNamed } from "../../../base/bytes/packed-names.ts";
import type { RegionSize } from "../../rpc/wire/region.ts";
import type { ReportedOutput, ReportedResult } from "../../rpc/wire/result.ts";
import { packFiles } from "./packed-files.ts";

/** The part of an attempt's result that is kept if the attempt has won. */
export interface KeptResult extends Pick<ReportedResult, "counters" | "spills" | "skipped"> {
  /** For a map, the number of its regions: see `regionAt`. */
  readonly output:
    | Exclude<ReportedOutput, { kind: "map" | "sample" }>
    | { readonly kind: "map"; readonly partitions: number };
  /** See `packFiles`. Undefined if it has written none. */
  readonly files: Uint8Array | undefined;
}

/** A packed result in the state: one character for each byte. */
export type PackedResult = string & { readonly packed: "result" };

const VERSION = 1;
const PREFIX_BYTES = 5;
const COLUMNS = ["lengthBytes", "records", "blockBytesMax"] as const;
/** Whole numbers up to 2^48, which is more than any file holds. */
const WIDTH_MAX = 6;

const packr = new Packr({ useRecords: false });

/** Packs the part of a result that is kept. */
export function packResult(result: ReportedResult): Uint8Array {
  const { counters, spills, skipped, output } = result;
  assert(output.kind !== "sample", "results of samples are not stored");
  const columns = output.kind === "map" ? COLUMNS.map((name) => output.regions[name]) : [];
  const kept = output.kind === "map" ? { kind: "map", partitions: columns[0]!.length } : output;
  const task = TASK_COUNTERS.map((name) => counters.task[name]);
  const files = result.files === undefined ? [] : [packFiles(result.files)];
  const head = packNamed(packr, [task, counters.user, spills, skipped, kept, ...files]);
  const widths = columns.map(widthOf);
  const bytes = columns.reduce((sum, { length }, i) => sum + length * widths[i]!, widths.length);
  const packed = Buffer.alloc(PREFIX_BYTES + head.length + bytes);
  packed[0] = VERSION;
  packed.writeUInt32LE(head.length, 1);
  packed.set(head, PREFIX_BYTES);
  packed.set(widths, PREFIX_BYTES + head.length);
  let at = PREFIX_BYTES + head.length + widths.length;
  for (const [i, column] of columns.entries()) {
    for (const value of column) at = packed.writeUIntLE(value, at, widths[i]!);
  }
  return packed;
}

/** Converts the bytes of the log to the string that the state keeps. */
export function keepResult(bytes: Uint8Array): PackedResult {
  const { buffer, byteOffset, byteLength } = bytes;
  return Buffer.from(buffer, byteOffset, byteLength).toString("latin1") as PackedResult;
}

/** Converts the string back to bytes, for a snapshot. */
export function resultBytes(packed: PackedResult): Uint8Array {
  return Buffer.from(packed, "latin1");
}

/** Unpacks all but the regions. */
export function unpackResult(packed: PackedResult): KeptResult {
  const length = headLength(packed);
  const head = Buffer.from(packed.slice(PREFIX_BYTES, PREFIX_BYTES + length), "latin1");
  const [task, user, spills, skipped, output, files] = unpackNamed(packr, head) as [
    number[],
    Counters["user"],
    number,
    number,
    KeptResult["output"],
    Uint8Array?,
  ];
  const sums = zeroTaskCounters();
  // A result of an earlier version has fewer counters.
  for (const [i, name] of TASK_COUNTERS.entries()) sums[name] = task[i] ?? 0;
  return { counters: { task: sums, user }, spills, skipped, output, files };
}

/** The size of one partition's region in a map output. */
export function regionAt(packed: PackedResult, partition: number): RegionSize {
  const columns = columnsIn(packed);
  assert(partition < columns[0]!.count, "a map output has a region for each partition");
  const [lengthBytes, records, blockBytesMax] = columns.map(({ start, width }) =>
    numberAt(packed, start + partition * width, width),
  ) as [number, number, number];
  return { lengthBytes, records, blockBytesMax };
}

/** The length of each region, in the order of the partitions. */
export function* regionLengths(packed: PackedResult): Generator<number> {
  const { start, width, count } = columnsIn(packed)[0]!;
  for (let i = 0; i < count; i++) yield numberAt(packed, start + i * width, width);
}

/** Adds the records and bytes of a map's regions to the sums per partition. */
export function addRegions(
  packed: PackedResult,
  sums: { readonly records: number[]; readonly bytes: number[] },
): void {
  const [lengths, records] = columnsIn(packed) as [Column, Column];
  for (let i = 0; i < lengths.count; i++) {
    const bytes = numberAt(packed, lengths.start + i * lengths.width, lengths.width);
    sums.bytes[i] = (sums.bytes[i] ?? 0) + bytes;
    const count = numberAt(packed, records.start + i * records.width, records.width);
    sums.records[i] = (sums.records[i] ?? 0) + count;
  }
}

interface Column {
  readonly start: number;
  readonly width: number;
  readonly count: number;
}

function columnsIn(packed: PackedResult): readonly Column[] {
  let start = PREFIX_BYTES + headLength(packed);
  const widths = COLUMNS.map((_, i) => packed.charCodeAt(start + i));
  start += widths.length;
  const count = (packed.length - start) / widths.reduce((sum, width) => sum + width);
  return widths.map((width) => {
    const column = { start, width, count };
    start += width * count;
    return column;
  });
}

function headLength(packed: PackedResult): number {
  assert(packed.charCodeAt(0) === VERSION, "the version of a packed result is known");
  return numberAt(packed, 1, 4);
}

function numberAt(packed: string, at: number, width: number): number {
  let value = 0;
  for (let i = width - 1; i >= 0; i--) value = value * 256 + packed.charCodeAt(at + i);
  return value;
}

function widthOf(column: readonly number[]): number {
  let max = 0;
  for (const value of column) max = Math.max(max, value);
  let width = 1;
  while (max >= 256 ** width) width++;
  assert(width <= WIDTH_MAX, "a region is shorter than any disk is large");
  return width;
}

/**
 * What the optimizer knows about a table before any task runs: its cardinality,
 * the ranges of its columns, and a sample.
 *
 * What always holds: the result follows from the files alone, and no code of the user's runs.
 */

import {
  asStored,
  type InputFile,
  type InputFormat,
  isRemote,
  mayBeCut,
  type Split,
  sizeOf,
} from "../../../api/input.ts";
import type { FileStatistics } from "../../../api/scan.ts";
import { SheafError } from "../../../base/error.ts";
import { KIB, MIB } from "../../../base/limits.ts";
import { isBroken } from "../../../files/read/checked-file.ts";
import { isDense } from "../../query/logical/cardinality.ts";
import { openReader } from "../../task/read/open-reader.ts";
import { spreadOverZones } from "./clustered-sample.ts";
import { PIECE_BYTES, RECORD_BYTES, unpackedBytes } from "./graph-inputs.ts";

type Format = InputFormat<unknown, unknown>;

export interface TableStatistics {
  readonly rows: number;
  /** Of numbers, and of dates in milliseconds. For a table of many files they are estimates. */
  readonly ranges: Map<string, { min: number; max: number }>;
  readonly sample: unknown[];
}

/** Of a key, only the number of its distinct values is needed. */
export type ColumnUse = "key" | "values";

const SAMPLE_ROWS = 1024;
/** Among a million different keys, a smaller sample mostly finds no repeat. */
const [KEY_SAMPLE_ROWS, LARGE_ROWS_MIN] = [4096, 2_000_000];
const FOOTERS_MAX = 16;
const PLACES_MAX = 8;
const FILLS_MAX = 32;
const GOLDEN_RATIO = 1.618034;
/** The sample comes from as many places as these bytes allow. */
const SAMPLE_BYTES = MIB;
/** What a place in a file of text takes. */
const TEXT_PLACE_BYTES = 256 * KIB;

/** The sample has `columns`, except dense keys. Bad input is left to the tasks to report. */
export async function tableStatistics(
  format: Format,
  listed: readonly InputFile[],
  columns: ReadonlyMap<string, ColumnUse>,
): Promise<TableStatistics> {
  const files = listed.filter(canSample);
  const bytes = format.pieces ? listed.length * PIECE_BYTES : unpackedBytes(files);
  const guess = { rows: Math.ceil(bytes / RECORD_BYTES), ranges: new Map(), sample: [] };
  if (format.guarantee === undefined || files.length === 0) return guess;
  const narrow = format.only?.([...columns.keys()]) ?? format;
  if (narrow.statisticsOf !== undefined)
    return (await fromMetadata(narrow, files.map(asStored), columns)) ?? guess;
  const { sample, spanBytes } = await sampleOf(narrow, files, TEXT_PLACE_BYTES, TEXT_PLACE_BYTES);
  if (sample.length === 0) return guess;
  const rows = Math.round(sample.length * Math.max(1, bytes / spanBytes));
  return { ...guess, rows, sample };
}

/** Up to so many records from the start of a table. Bad input is left to the tasks to report. */
export async function firstRecordsOf(
  format: Format,
  listed: readonly InputFile[],
  count: number,
): Promise<unknown[]> {
  const files = listed.filter(canSample);
  if (files.length === 0) return [];
  return (await sampleOf(format, files, SAMPLE_BYTES, TEXT_PLACE_BYTES, count)).sample;
}

function canSample({ sizeBytes, isUnsized }: InputFile): boolean {
  return sizeBytes > 0 && !isUnsized;
}

async function fromMetadata(
  format: Format,
  files: readonly InputFile[],
  columns: ReadonlyMap<string, ColumnUse>,
): Promise<TableStatistics | undefined> {
  const count = Math.min(files.length, FOOTERS_MAX);
  const step = (files.length - 1) / Math.max(1, count - 1);
  const chosen = Array.from({ length: count }, (_, index) => files[Math.round(index * step)]!);
  const all = await Promise.all(chosen.map((it) => format.statisticsOf!(it).catch(passBadInput)));
  const found = all.filter((it) => it !== undefined);
  const counted = found.reduce((sum, { rows }) => sum + rows, 0);
  if (found.length === 0) return undefined;
  const rowBytes = sizeOf(chosen.filter((_, index) => all[index])) / counted;
  const known = { rows: Math.round(sizeOf(files) / rowBytes), ranges: rangesOf(found) };
  const names = [...columns.keys()].filter(
    (it) => columns.get(it) !== "key" || !isDense(known, it),
  );
  if (names.length === 0 || counted === 0) return { ...known, sample: [] };
  const seekBytes = Math.max(...found.map((it) => it.seekBytes));
  const narrow = format.only?.(names) ?? format;
  const hasTextKey = names.some((it) => columns.get(it) === "key" && !known.ranges.has(it));
  const rows = hasTextKey && known.rows >= LARGE_ROWS_MIN ? KEY_SAMPLE_ROWS : SAMPLE_ROWS;
  const { sample } = await sampleOf(narrow, chosen, seekBytes, Math.ceil(rows * rowBytes), rows);
  const valued = names.filter((it) => columns.get(it) === "values");
  const zonesOf = (name: string) => found.flatMap(({ zones }) => zones.get(name) ?? [undefined]);
  return {
    ...known,
    sample: spreadOverZones(sample, new Map(valued.map((it) => [it, zonesOf(it)]))),
  };
}

function rangesOf(files: readonly FileStatistics[]): TableStatistics["ranges"] {
  const ranges: TableStatistics["ranges"] = new Map();
  for (const name of new Set(files.flatMap(({ zones }) => [...zones.keys()]))) {
    let [min, max] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
    for (const zone of files.flatMap(({ zones }) => zones.get(name) ?? [])) {
      for (const bound of zone === undefined ? [Number.NaN] : (zone.bounds ?? [])) {
        const number = typeof bound === "string" ? Number.NaN : Number(bound);
        [min, max] = [Math.min(min, number), Math.max(max, number)];
      }
    }
    if (min <= max) ranges.set(name, { min, max });
  }
  return ranges;
}

/**
 * Reads once in each of several equal parts. At even distances, a table of monthly snapshots would
 * show the same keys each time. `spanBytes` is how much of a text the records have taken.
 */
async function sampleOf(
  format: Format,
  files: readonly InputFile[],
  costBytes: number,
  lengthBytes: number,
  rows = SAMPLE_ROWS,
) {
  const totalBytes = sizeOf(files);
  const affordable = Math.min(SAMPLE_BYTES / costBytes, totalBytes / lengthBytes, PLACES_MAX);
  const places = files.some(isRemote) ? 1 : Math.max(1, Math.floor(affordable));
  const result = { sample: [] as unknown[], spanBytes: 0 };
  let [index, before, previous] = [0, 0, -1];
  for (let place = 0; place < places; place++) {
    const slack = Math.max(0, totalBytes / places - lengthBytes);
    const offset = Math.floor((place * totalBytes) / places + ((place * GOLDEN_RATIO) % 1) * slack);
    while (before + files[index]!.sizeBytes <= offset) before += files[index++]!.sizeBytes;
    const file = files[index]!;
    const isCut = format.splittable && mayBeCut(file) && file.sizeBytes > lengthBytes;
    if (!isCut && index === previous) continue;
    previous = index;
    const start = isCut ? offset - before : 0;
    const end = isCut ? Math.min(file.sizeBytes, start + lengthBytes) : file.sizeBytes;
    const segments = [{ file, start, end }];
    const split = { index: 0, segments, sizeBytes: end - start, first: files[0] };
    const read = await readFirst(format, split, rows / places).catch(passBadInput);
    result.sample.push(...(read?.records ?? []));
    result.spanBytes += read?.spanBytes ?? 0;
  }
  return result;
}

async function readFirst(format: Format, split: Split, count: number) {
  const { file } = split.segments[0]!;
  const expansion = unpackedBytes([file]) / file.sizeBytes;
  const reader = openReader(format, split);
  const records: unknown[] = [];
  let first: number | undefined;
  try {
    for (let [tries, fills] = [0, 0]; tries < 2 * count && fills < FILLS_MAX; tries++) {
      let hasRecord: boolean;
      try {
        hasRecord = reader.next();
      } catch (error) {
        passBadInput(error);
        continue;
      }
      if (hasRecord) {
        first ??= reader.position.offset;
        const spanBytes = Math.max(records.length, reader.position.offset - first);
        if (records.length >= count || spanBytes > SAMPLE_BYTES) return { records, spanBytes };
        records.push(reader.value);
      } else if (await reader.fill()) fills++;
      else break;
    }
    return { records, spanBytes: split.sizeBytes * expansion };
  } finally {
    reader.close();
  }
}

/** Any other failure may not recur, so a plan that ignored it could differ from the next leader's. */
function passBadInput(error: unknown): undefined {
  const isBad = error instanceof SheafError && /^(RECORD_|JOB_INVALID)/.test(error.code);
  if (!isBad && !isBroken(error)) throw error;
}

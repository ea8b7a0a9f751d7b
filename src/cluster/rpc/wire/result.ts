/**
 * Converts the results of attempts to and from protocol buffers.
 */

import type { Counters } from "../../../api/results/counters.ts";
import type { BadRecord, Failure } from "../../../api/results/failure.ts";
import { unreachable } from "../../../base/assert.ts";
import { crc32Text } from "../../../base/bytes/checksum.ts";
import { ATTEMPT_LOG_BYTES_MAX, UPLOAD_PIECES_MAX } from "../../../base/limits.ts";
import type { PartUpload, TaskFile, WrittenPart } from "../../../files/commit/part/written.ts";
import type {
  TaskFile as WireFile,
  WrittenPart as WirePart,
  TaskResult as WireResult,
  PartUpload as WireUpload,
} from "../generated/sheaf/v1/task.ts";
import {
  BAD_RECORDS_MAX,
  LIST_ITEMS_MAX,
  PATH_CHARS_MAX,
  TASK_FILES_BYTES_MAX,
} from "../limits.ts";
import { count, id, list, present, text } from "./checks.ts";
import { countersFromWire, countersToWire } from "./counters.ts";
import { badRecordFromWire, badRecordToWire, failureFromWire, failureToWire } from "./failure.ts";
import {
  columnsFromWire,
  columnsToWire,
  type RegionColumns,
  type RegionSize,
  regionFromWire,
  regionToWire,
} from "./region.ts";
import { boundariesFromWire } from "./task.ts";

export interface ReportedResult {
  readonly counters: Counters;
  readonly spills: number;
  readonly bad: readonly BadRecord[];
  /** How many records the attempt itself decided to skip. */
  readonly skipped: number;
  readonly lastSkipped: Failure | undefined;
  /** The console output of the job's code. */
  readonly log: string;
  /** The kinds of timers, requests or sockets that the job's code left running. */
  readonly leftRunning: readonly string[];
  /** Sentences for the run to show. */
  readonly warnings?: readonly string[] | undefined;
  /** What it has written for a step whose output is "files". */
  readonly files?: readonly TaskFile[] | undefined;
  readonly output: ReportedOutput;
}

/** The output of an attempt. */
export type ReportedOutput =
  | { readonly kind: "sample"; readonly boundaries: readonly Uint8Array[] }
  | { readonly kind: "map"; readonly regions: RegionColumns }
  | { readonly kind: "part"; readonly part: WrittenPart }
  | { readonly kind: "step"; readonly run: RegionSize }
  /** A reduce whose output is only `files`. */
  | { readonly kind: "files" };

export function resultToWire(result: ReportedResult): WireResult {
  return {
    counters: countersToWire(result.counters),
    spills: result.spills,
    bad: result.bad.map(badRecordToWire),
    skipped: result.skipped,
    lastSkipped: result.lastSkipped && failureToWire(result.lastSkipped),
    log: result.log,
    leftRunning: [...result.leftRunning],
    warnings: [...(result.warnings ?? [])],
    files: (result.files ?? []).map(fileToWire),
    output: outputToWire(result.output),
  };
}

function outputToWire(output: ReportedOutput): WireResult["output"] {
  switch (output.kind) {
    case "sample":
      return { $case: "sample", value: { boundaries: [...output.boundaries] } };
    case "map":
      return { $case: "map", value: columnsToWire(output.regions) };
    case "part":
      return { $case: "part", value: partToWire(output.part) };
    case "step":
      return { $case: "run", value: regionToWire(output.run) };
    case "files":
      return { $case: "onlyFiles", value: {} };
    default:
      return unreachable(output);
  }
}

export function resultFromWire(wire: WireResult | undefined): ReportedResult {
  const result = present("result", wire);
  const { lastSkipped } = result;
  return {
    counters: countersFromWire("result.counters", result.counters),
    spills: count("result.spills", result.spills),
    bad: list("result.bad", result.bad, BAD_RECORDS_MAX, badRecordFromWire),
    skipped: count("result.skipped", result.skipped),
    lastSkipped: lastSkipped && failureFromWire("result.last_skipped", lastSkipped),
    log: text("result.log", result.log, ATTEMPT_LOG_BYTES_MAX),
    leftRunning: list("result.left_running", result.leftRunning, LIST_ITEMS_MAX, text),
    ...(result.warnings.length > 0 && {
      warnings: list("result.warnings", result.warnings, LIST_ITEMS_MAX, text),
    }),
    ...(result.files.length > 0 && { files: filesFromWire(result.files) }),
    output: outputFromWire(present("result.output", result.output)),
  };
}

function outputFromWire(wire: NonNullable<WireResult["output"]>): ReportedOutput {
  switch (wire.$case) {
    case "sample":
      return {
        kind: "sample",
        boundaries: boundariesFromWire("result.sample.boundaries", wire.value.boundaries),
      };
    case "map":
      return { kind: "map", regions: columnsFromWire("result.map", wire.value) };
    case "part":
      return { kind: "part", part: partFromWire(wire.value) };
    case "run":
      return { kind: "step", run: regionFromWire("result.run", wire.value) };
    case "onlyFiles":
      return { kind: "files" };
  }
}

/** The most that the numbers and tags of a file take. */
const FILE_NUMBERS_BYTES = 40;

/** The most that a list of files takes in a message, or in the log. */
export function listedBytes(files: readonly Pick<TaskFile, "name" | "folder">[]): number {
  return files.reduce(
    (sum, { name, folder }) => sum + FILE_NUMBERS_BYTES + name.length + Buffer.byteLength(folder),
    0,
  );
}

function fileToWire({ bytes, crc32, ...file }: TaskFile): WireFile {
  return { sizeBytes: bytes, crc32: crc32 === "" ? undefined : crc32ToWire(crc32), ...file };
}

function filesFromWire(files: readonly WireFile[]): TaskFile[] {
  count("result.files, in bytes,", listedBytes(files), TASK_FILES_BYTES_MAX);
  return files.map((file) => ({
    output: file.output,
    name: id("result.files.name", file.name),
    records: count("result.files.records", file.records),
    bytes: count("result.files.size_bytes", file.sizeBytes),
    blockBytesMax: count("result.files.block_bytes_max", file.blockBytesMax),
    crc32: file.crc32 === undefined ? "" : crc32FromWire(file.crc32),
    folder: text("result.files.folder", file.folder, PATH_CHARS_MAX),
  }));
}

function partToWire({ bytes, records, crc32, upload }: WrittenPart): WirePart {
  const wireUpload = upload && { ...upload, pieces: upload.pieces.map((piece) => ({ ...piece })) };
  return { sizeBytes: bytes, records, crc32: crc32ToWire(crc32), upload: wireUpload };
}

function partFromWire({ sizeBytes, records, crc32, upload }: WirePart): WrittenPart {
  return {
    bytes: count("result.part.size_bytes", sizeBytes),
    records: count("result.part.records", records),
    crc32: crc32FromWire(crc32),
    ...(upload === undefined ? {} : { upload: uploadFromWire(upload) }),
  };
}

function uploadFromWire({ uploadId, isOnly, pieces }: WireUpload): PartUpload {
  const field = "result.part.upload";
  return {
    uploadId: text(`${field}.upload_id`, uploadId),
    isOnly,
    pieces: list(`${field}.pieces`, pieces, UPLOAD_PIECES_MAX, (name, { number, etag }) => ({
      number: count(`${name}.number`, number, UPLOAD_PIECES_MAX, 1),
      etag: text(`${name}.etag`, etag),
    })),
  };
}

/** Converts eight hexadecimal digits to a number. */
export const crc32ToWire = (digits: string): number => Number.parseInt(digits, 16);

export const crc32FromWire = crc32Text;

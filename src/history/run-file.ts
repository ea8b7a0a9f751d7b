/**
 * The file of a run in the history: a line with its summary as JSON, so that listing the runs reads
 * only the beginning of each file, and then the whole record as JSON. A short record is not
 * compressed, because the compressor takes a millisecond to start, and every file takes at least
 * one block of the disk.
 */

import { gunzipSync, gzipSync } from "node:zlib";
import { cut } from "../base/wording/cut.ts";
import { findingsOf } from "./findings.ts";
import type { RunRecord, RunSummary } from "./run-record.ts";

/** The summary is always within this many bytes at the beginning of the file. */
export const SUMMARY_BYTES_MAX = 8192;
const ERROR_CHARS_MAX = 1000;
const NEWLINE = 10;
const BRACE = 123;
const PLAIN_CHARS_MAX = 6000;
/** The maximum size of a record. Even a record with a million attempts is smaller. */
export const RECORD_BYTES_MAX = 256 * 1024 * 1024;

/** The findings are left out, because they are computed again when the file is read. */
export function packRun(record: RunRecord): Buffer {
  const steps = record.steps.map((step) => {
    const { buffer, byteOffset, byteLength } = step.attempts;
    return { ...step, attempts: Buffer.from(buffer, byteOffset, byteLength).toString("base64") };
  });
  const line = `${summaryLine(record)}\n`;
  const json = JSON.stringify({ ...record, steps, findings: [] });
  if (json.length <= PLAIN_CHARS_MAX) return Buffer.from(line + json);
  return Buffer.concat([Buffer.from(line), gzipSync(json)]);
}

/** JSON leaves out fields that are undefined. */
function summaryLine(record: RunRecord): string {
  const { id, name, state, submittedMs, endedMs, progress, sums, skippedRecords } = record;
  const { failingTasks, silentMs, waits, remark, priority, error } = record;
  return JSON.stringify({
    id,
    name,
    state,
    submittedMs,
    endedMs,
    progress,
    sums,
    skippedRecords,
    failingTasks,
    silentMs,
    waits,
    remark,
    priority,
    error: error && { ...error, message: cut(error.message, ERROR_CHARS_MAX) },
  });
}

/** Returns undefined if the bytes are not the beginning of a run's file. */
export function readSummary(bytes: Buffer): RunSummary | undefined {
  const end = bytes.indexOf(NEWLINE);
  return end < 0 ? undefined : parsed(bytes.toString("utf8", 0, end));
}

/** Returns undefined if the file is damaged, or is not a run's file. */
export function unpackRun(bytes: Buffer): RunRecord | undefined {
  try {
    const packed = bytes.subarray(bytes.indexOf(NEWLINE) + 1);
    const isPlain = packed[0] === BRACE;
    const json = isPlain ? packed : gunzipSync(packed, { maxOutputLength: RECORD_BYTES_MAX });
    const record = parsed(json.toString());
    if (record === undefined || !("steps" in record)) return undefined;
    const { steps, ...rest } = record as PackedRecord;
    const unpacked = steps.map((step) => {
      return { ...step, attempts: new Uint8Array(Buffer.from(step.attempts, "base64")) };
    });
    const run = { ...rest, steps: unpacked };
    return { ...run, findings: findingsOf(run) };
  } catch {
    return undefined;
  }
}

type PackedRecord = Omit<RunRecord, "steps"> & {
  readonly steps: readonly (Omit<RunRecord["steps"][number], "attempts"> & { attempts: string })[];
};

function parsed(json: string): RunSummary | undefined {
  try {
    const value = JSON.parse(json) as Partial<RunSummary> | null;
    return typeof value?.id === "string" ? (value as RunSummary) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * The report of a run: its page as one HTML file that opens from disk. The file contains its code,
 * style and data, and a content security policy that forbids all requests and all other scripts.
 */

import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { packAttempts, unpackAttempts } from "../../history/attempt-table.ts";
import { mergeAttempts } from "../../history/merge-attempts.ts";
import type { RunRecord, StepRecord } from "../../history/run-record.ts";
import type { PastRun, SentRun } from "../api.ts";
import { readPageFile } from "../page-files.ts";
import { REPORT_ELEMENT } from "./report-element.ts";

export interface ReportOptions {
  /** Earlier runs of the same name, the oldest first. */
  readonly past?: readonly PastRun[];
}

/** The largest size of the file. Attempts are merged until it is small enough. */
const BYTES_MAX = 1_000_000;
/** The limit for the attempt rows of all steps. It is halved until the file is small enough. */
const ROWS_MAX = 65_536;

/** Throws if Sheaf is not built. */
export function reportOf(record: RunRecord, { past = [] }: ReportOptions = {}): string {
  const script = readPageFile("page.js").toString();
  const style = readPageFile("page.css").toString();
  const policy = [
    "default-src 'none'",
    `script-src ${hashOf(script)}`,
    `style-src ${hashOf(style)}`,
    "base-uri 'none'",
    "form-action 'none'",
  ];
  const htmlOf = (data: string): string => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy.join("; ")}">
<meta name="viewport" content="width=device-width">
<title>${escaped(record.name)} - Sheaf</title>
<style>${style}</style>
<script type="text/plain" id="${REPORT_ELEMENT}">${data}</script>
<script type="module">${script}</script>
`;
  let html = htmlOf(packedRun(record, past, ROWS_MAX));
  for (
    let rowsMax = ROWS_MAX / 2;
    Buffer.byteLength(html) >= BYTES_MAX && rowsMax >= 1;
    rowsMax /= 2
  )
    html = htmlOf(packedRun(record, past, rowsMax));
  return html;
}

/**
 * The run as `report-source.ts` reads it: compressed JSON in base64, so that no text in it can end
 * the element.
 */
function packedRun(record: RunRecord, past: readonly PastRun[], rowsMax: number): string {
  const nowMs = record.endedMs ?? Date.now();
  const tasks = record.steps.reduce((sum, step) => sum + step.attempts.length, 0);
  const steps = record.steps.map((step) => {
    const share = step.attempts.length / Math.max(1, tasks);
    const attempts = Buffer.from(fewerAttempts(step, Math.ceil(rowsMax * share)));
    return { ...step, attempts: attempts.toString("base64") };
  });
  const sent: SentRun = { nowMs, run: { ...record, steps }, past };
  return gzipSync(JSON.stringify(sent), { level: 9 }).toString("base64");
}

function fewerAttempts({ attempts }: StepRecord, rowsMax: number): Uint8Array {
  // A packed attempt has more than four bytes, so there are fewer than `rowsMax` attempts.
  if (attempts.length <= 4 * rowsMax) return attempts;
  const rows = unpackAttempts(attempts);
  return rows.length <= rowsMax ? attempts : packAttempts(mergeAttempts(rows, rowsMax));
}

function hashOf(text: string): string {
  return `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
}

function escaped(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
}

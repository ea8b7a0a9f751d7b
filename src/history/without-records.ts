/**
 * Removes the users' data from the record of a run: excerpts of records, keys, console output, and
 * quotes of records in error messages.
 */

import type { Failure, RecordOrigin } from "../api/results/failure.ts";
import { withoutDifference } from "./audit-warning.ts";
import { findingsOf } from "./findings.ts";
import type { HotKey, RunRecord, StepRecord } from "./run-record.ts";

/**
 * The shortest text that counts as a quote. Shorter texts may be in both a message and a record by
 * chance.
 */
const QUOTE_CHARS_MIN = 6;
const LEFT_OUT = "…";

/** The beginnings of two paragraphs in the message of a failed run: see `failure-message.ts`. */
const RECORD = "The record: ";
const CONSOLE = "Its last lines on the console:";
/** `> 5 |` marks the line of the source that failed. */
const CODE_FRAME = /^> *\d+ \|/m;

/** A value as `show` writes it. It may have been cut, or hold brackets, so this takes too much. */
const VALUE = /[{['"`].*[}\]'"`…]|\d[\w.:+-]*/gs;

export function withoutRecords(run: RunRecord): RunRecord {
  const record = withoutRecordsAndFindings(run);
  return { ...record, findings: findingsOf(record) };
}

/** Findings may name keys. The file of a run stores no findings, so it needs no new ones. */
export function withoutRecordsAndFindings(run: RunRecord): RunRecord {
  const { error } = run;
  const refusals = run.steps.flatMap(refusalsOf);
  return {
    ...run,
    steps: run.steps.map(stepWithoutRecords),
    ...(error !== undefined && {
      error: { ...error, message: textWithoutRecord(withoutValues(error.message, refusals)) },
    }),
    warnings: run.warnings.map(withoutDifference),
    isWithoutRecords: true,
    findings: [],
  };
}

function stepWithoutRecords(step: StepRecord): StepRecord {
  const { keys, failures, slowestRecord } = step;
  return {
    ...step,
    keys: keys.map(({ records, partition }): HotKey => ({ records, partition })),
    failures: failures.map(({ failure, ...group }) => {
      const message = withoutValues(failure.message, refusalsOf(step));
      return { ...group, failure: failureWithoutRecord({ ...failure, message }) };
    }),
    ...(slowestRecord !== undefined && {
      slowestRecord: { ...slowestRecord, record: placeOf(slowestRecord.record) },
    }),
  };
}

/** Sheaf's messages about values of a dataset, which show them, and not only those of the record. */
function refusalsOf({ description, failures }: StepRecord): string[] {
  const refused = failures.filter(({ failure }) => description && failure.code === "VALUE_INVALID");
  return refused.map(({ failure }) => failure.message);
}

function withoutValues(text: string, refusals: readonly string[]): string {
  return refusals.reduce(
    (shown, refusal) => shown.replaceAll(refusal, () => refusal.replace(VALUE, LEFT_OUT)),
    text,
  );
}

function failureWithoutRecord(failure: Failure): Failure {
  const { message, record, codeFrame } = failure;
  const shown = withoutQuotes(message, record?.excerpt, codeFrame);
  return { ...failure, message: shown, record: placeOf(record), logTail: "" };
}

function placeOf(record: RecordOrigin | undefined): RecordOrigin | undefined {
  return record && { ...record, excerpt: "" };
}

function textWithoutRecord(text: string): string {
  const paragraphs = text.split("\n\n");
  const [excerpt] = paragraphs.find((each) => each.startsWith(RECORD))?.split("\n") ?? [];
  const code = paragraphs.filter((each) => CODE_FRAME.test(each)).join("\n");
  return paragraphs
    .filter((each) => !each.startsWith(RECORD) && !each.startsWith(CONSOLE))
    .map((each) => withoutQuotes(each, excerpt?.slice(RECORD.length), code))
    .join("\n\n");
}

/**
 * Replaces each quote of `record` in the text with "…". A quote stays if `code`, the job's source,
 * contains it too.
 */
function withoutQuotes(text: string, record = "", code = ""): string {
  let shown = "";
  for (let at = 0; at < text.length;) {
    let end = at + QUOTE_CHARS_MIN;
    if (end <= text.length && record.includes(text.slice(at, end))) {
      while (end < text.length && record.includes(text.slice(at, end + 1))) end++;
      const piece = text.slice(at, end);
      shown += code.includes(piece) ? piece : LEFT_OUT;
      at = end;
    } else {
      shown += text[at++];
    }
  }
  return shown;
}

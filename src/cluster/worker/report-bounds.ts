/**
 * Cuts a worker's reports to the bounds that the leader checks. A job's code can log, count and
 * throw any amount. The leader would refuse an oversized report every time, and would never learn
 * how the attempt ended.
 */

import type { Counters } from "../../api/results/counters.ts";
import type { BadRecord, Failure } from "../../api/results/failure.ts";
import { assert } from "../../base/assert.ts";
import { ATTEMPT_LOG_BYTES_MAX, BAD_RECORDS_BYTES_MAX } from "../../base/limits.ts";
import { cut } from "../../base/wording/cut.ts";
import * as limits from "../rpc/limits.ts";
import type { ReportedResult } from "../rpc/wire/result.ts";

/** The limit on the total length of the descriptions of bad records in one message. */
const BAD_RECORDS_CHARS_MAX = limits.MESSAGE_BYTES_MAX / 8;

/** A failure that fits a message. */
export function boundedFailure(failure: Failure): Failure {
  const { message, stack, codeFrame, record, logTail } = failure;
  return {
    ...failure,
    message: cut(message, limits.MESSAGE_CHARS_MAX),
    stack: cut(stack, limits.MESSAGE_CHARS_MAX),
    codeFrame: codeFrame && cut(codeFrame, limits.MESSAGE_CHARS_MAX),
    record: record && {
      ...record,
      file: cut(record.file, limits.PATH_CHARS_MAX),
      excerpt: cut(record.excerpt, limits.LINE_CHARS_MAX),
    },
    // The end of the log says the most about a failure.
    logTail: logTail.slice(-limits.MESSAGE_CHARS_MAX),
  };
}

/** A result that fits a message. */
export function boundedResult(result: ReportedResult): ReportedResult {
  return {
    ...result,
    counters: boundedCounters(result.counters),
    bad: boundedBad(result.bad),
    lastSkipped: result.lastSkipped && boundedFailure(result.lastSkipped),
    log: cut(result.log, ATTEMPT_LOG_BYTES_MAX),
    leftRunning: result.leftRunning.map((kind) => cut(kind, limits.LINE_CHARS_MAX)),
    warnings: result.warnings?.map((warning) => cut(warning, limits.LINE_CHARS_MAX)),
  };
}

function boundedCounters({ task, user }: Counters): Counters {
  const sums = new Map<string, number>();
  for (const [name, sum] of Object.entries(user)) {
    const short = cut(name, limits.LINE_CHARS_MAX);
    sums.set(short, (sums.get(short) ?? 0) + sum);
  }
  return { task, user: Object.fromEntries(sums) };
}

/**
 * The first bad records that fit into a message. The attempt itself has bounded the size of their
 * contents.
 */
function boundedBad(bad: readonly BadRecord[]): BadRecord[] {
  const kept: BadRecord[] = [];
  let chars = 0;
  let contentBytes = 0;
  for (const each of bad.slice(0, limits.BAD_RECORDS_MAX)) {
    const { file, excerpt, content, error } = each;
    contentBytes += content?.length ?? 0;
    assert(contentBytes <= BAD_RECORDS_BYTES_MAX, "an attempt keeps no more than it may");
    const short = {
      ...each,
      file: cut(file, limits.PATH_CHARS_MAX),
      excerpt: cut(excerpt, limits.LINE_CHARS_MAX),
      error: cut(error, limits.MESSAGE_CHARS_MAX),
    };
    chars += short.file.length + short.excerpt.length + short.error.length;
    if (chars > BAD_RECORDS_CHARS_MAX) break;
    kept.push(short);
  }
  return kept;
}

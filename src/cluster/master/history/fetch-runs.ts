/**
 * Fetches the stored records of job runs from another master's history folder.
 */

import type { JobId } from "../../../base/ids.ts";
import type { RunRecord, RunSummary } from "../../../history/run-record.ts";
import type { Channel } from "../../rpc/client/channel.ts";
import { stub } from "../../rpc/client/stub.ts";
import { joinRun } from "../../rpc/run-chunks.ts";
import { historyService } from "../../rpc/services/history-service.ts";

const PAGE_SIZE = 100;
/** The time limit for a page of the list. */
const LIST_MS = 5000;
/** The time limit for a record. */
const READ_MS = 60_000;

/** The runs in the folder of a master, page by page, the latest first. */
export async function* listStoredRuns(
  channel: Channel,
  signal: AbortSignal,
): AsyncGenerator<readonly RunSummary[]> {
  let pageToken = "";
  do {
    const request = { pageSize: PAGE_SIZE, pageToken, keptHere: true };
    const options = { signal, deadlineMs: LIST_MS };
    const page = await stub(historyService, channel).listRuns(request, options);
    yield page.runs;
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
}

/** Throws `NOT_FOUND`, and `MESSAGE_INVALID` for a record that this version cannot read. */
export async function fetchRunRecord(
  channel: Channel,
  run: JobId,
  signal: AbortSignal,
): Promise<RunRecord> {
  const options = { signal, deadlineMs: READ_MS };
  return await joinRun(
    run,
    stub(historyService, channel).readRun({ run, keptHere: true }, options),
  );
}

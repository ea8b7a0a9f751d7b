/**
 * The contract of the HistoryService. Clients use it to list and read runs, and masters use it to
 * fetch the run records that they lack.
 */

import { contract } from "../contract.ts";
import { HistoryServiceDefinition } from "../generated/sheaf/v1/history.ts";
import { listRunsCodec, readRunCodec, runChunkCodec, runPageCodec } from "../wire/history.ts";

export const historyService = contract(HistoryServiceDefinition, ["client", "master"], {
  listRuns: { request: listRunsCodec, answer: runPageCodec },
  readRun: { request: readRunCodec, answer: runChunkCodec, answersPendingMax: 4 },
});

/** All suites, in the order in which they run. */

import type { SuiteMaker } from "../suite.ts";
import { clusterDispatch } from "./cluster-dispatch.ts";
import { clusterFailover } from "./cluster-failover.ts";
import { clusterPings } from "./cluster-pings.ts";
import { clusterRuns } from "./cluster-runs.ts";
import { containers } from "./containers.ts";
import { grepChoice, grepLarge, grepWord } from "./grep.ts";
import { groupCommands } from "./group-commands.ts";
import { invertedIndex } from "./inverted-index.ts";
import { logByRegex } from "./log-by-regex.ts";
import { manyKeys, oneKey } from "./memory.ts";
import { sparkMemory, sparkSteps, sparkWordCount } from "./on-spark.ts";
import { recording, recordingProfile } from "./recording.ts";
import { scheduler } from "./scheduler.ts";
import { shuffleStream } from "./shuffle-stream.ts";
import { sortLines } from "./sort-lines.ts";
import { sortRecords } from "./sort-records.ts";
import { startup } from "./startup.ts";
import { csvSum, ndjsonSum, parquetSum } from "./sum-by-key.ts";
import { threeMasters } from "./three-masters.ts";
import { wordCount } from "./word-count.ts";

/** The suites by the names that `--cases` takes. */
export const CASES: Readonly<Record<string, readonly SuiteMaker[]>> = {
  "word-count": [wordCount],
  "sort-records": [sortRecords],
  "sort-lines": [sortLines],
  grep: [grepWord, grepChoice, grepLarge],
  "inverted-index": [invertedIndex],
  csv: [csvSum],
  ndjson: [ndjsonSum],
  parquet: [parquetSum],
  log: [logByRegex],
  startup: [startup],
  recording: [recording],
  "recording-profile": [recordingProfile],
  memory: [manyKeys, oneKey],
  "shuffle-stream": [shuffleStream],
  "on-spark": [sparkSteps, sparkWordCount],
  "spark-memory": [sparkMemory],
  containers: [containers],
  cluster: [clusterRuns],
  dispatch: [clusterDispatch],
  "three-masters": [threeMasters],
  pings: [clusterPings],
  "leaders-killed": [clusterFailover],
  "group-commands": [groupCommands],
  scheduler: [scheduler],
};

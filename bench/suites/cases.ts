/** All suites, in the order in which they run. */

import { cachedFold, cachedSort, cachedSteps } from "./cache.ts";
import { clusterFailover } from "./cluster-failover.ts";
import { clusterRuns } from "./cluster-runs.ts";
import { containers } from "./containers.ts";
import { datasets } from "./datasets.ts";
import { grepChoice, grepLarge, grepWord } from "./grep.ts";
import { invertedIndex } from "./inverted-index.ts";
import { logByRegex } from "./log-by-regex.ts";
import { manyKeys, oneKey } from "./memory.ts";
import { ndjsonSum } from "./ndjson-sum.ts";
import { sparkMemory, sparkSteps, sparkWordCount } from "./on-spark.ts";
import { operators } from "./operators.ts";
import { htmlText, minhash, sessions, userAgents } from "./pipelines.ts";
import type { SuiteMaker } from "./setting.ts";
import { largeCluster, largeSort, largeTpch } from "./size.ts";
import { sortLines } from "./sort-lines.ts";
import { sortRecords } from "./sort-records.ts";
import { startup } from "./startup.ts";
import { streaming } from "./streaming.ts";
import { everyday, nested, temporal, tpch, windows } from "./untuned.ts";
import { wordCount } from "./word-count.ts";

/** The suites by the names that `--cases` takes. */
export const CASES: Readonly<Record<string, readonly SuiteMaker[]>> = {
  "word-count": [wordCount],
  "sort-records": [sortRecords],
  "sort-lines": [sortLines],
  grep: [grepWord, grepChoice, grepLarge],
  "inverted-index": [invertedIndex],
  ndjson: [ndjsonSum],
  log: [logByRegex],
  datasets: [datasets],
  tpch: [tpch],
  operators: [operators],
  everyday: [everyday],
  windows: [windows],
  temporal: [temporal],
  nested: [nested],
  "user-agents": [userAgents],
  "html-text": [htmlText],
  minhash: [minhash],
  sessions: [sessions],
  streaming: [streaming],
  startup: [startup],
  cache: [cachedFold, cachedSort, cachedSteps],
  memory: [manyKeys, oneKey],
  "on-spark": [sparkSteps, sparkWordCount],
  "spark-memory": [sparkMemory],
  containers: [containers],
  cluster: [clusterRuns],
  "leaders-killed": [clusterFailover],
  size: [largeTpch, largeSort, largeCluster],
  "size-tpch": [largeTpch],
  "size-sort": [largeSort],
  "size-cluster": [largeCluster],
};

/** Those that run unless `--cases` names others. The rest needs 60 GB of disk. */
export const USUAL_CASES = Object.keys(CASES).filter((name) => !name.startsWith("size"));

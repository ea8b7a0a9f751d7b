/** A job whose tasks do nothing, to measure the overhead of the cluster. */

import type { Sheaf } from "../peers/sheaf.ts";
import type { BenchCluster, ClusterRun } from "./bench-cluster.ts";

/** The flags that make each block a map task, with one reduce task. */
export const EMPTY_FLAGS: readonly string[] = ["--split-size", "1KB", "-R", "1"];

/** Runs a task for each block of the input. */
export function runEmptyTasks(
  cluster: BenchCluster,
  sheaf: Sheaf,
  input: string,
): Promise<ClusterRun> {
  return cluster.run(sheaf.jobFile("empty"), input, EMPTY_FLAGS);
}

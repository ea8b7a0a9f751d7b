/** Fetches a failed task from the cluster, for `sheaf replay JOB --masters`. */

import { fetchFailedTask } from "../../cluster/client/failed-task.ts";
import type { Dependencies } from "../dependencies.ts";
import { type ClusterFlags, openCluster, readJobId } from "../flags/cluster-flags.ts";
import { type ChosenTask, readTask } from "./chosen-task.ts";

/** Throws `USAGE`, and the errors of `fetchFailedTask`. */
export async function chooseClusterTask(
  target: string,
  task: string | undefined,
  flags: ClusterFlags,
  dependencies: Dependencies,
): Promise<ChosenTask> {
  const job = readJobId(target, "sheaf replay JOB [TASK] [options]");
  const wanted = readTask(task);
  const cluster = openCluster(flags, dependencies);
  try {
    const run = await fetchFailedTask(cluster, job, wanted);
    const [found] = run.tasks;
    return { run, task: found!, record: found!.records[0] };
  } finally {
    cluster.close();
  }
}

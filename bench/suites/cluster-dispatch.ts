/**
 * The overhead of a cluster, measured with tasks that do nothing: the number of tasks per second,
 * the time to the first task, and the memory of a master with many tasks.
 */

import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { packParams } from "../../src/api/packed-params.ts";
import { Cluster } from "../../src/cluster/client/cluster.ts";
import { submitJob } from "../../src/cluster/client/submit-job.ts";
import { parseAddress } from "../../src/cluster/rpc/security/address.ts";
import { bundleJob } from "../../src/engine/bundle/bundle-job.ts";
import { packBundle } from "../../src/engine/bundle/packed-bundle.ts";
import { BenchCluster, type ClusterRun } from "../cluster/bench-cluster.ts";
import { runEmptyTasks } from "../cluster/empty-tasks.ts";
import { Marks } from "../cluster/marks.ts";
import type { Sheaf } from "../peers/sheaf.ts";
import { countText, median, peakText, secondsText } from "../report/figures.ts";
import type { CheckFinding, Setting, Suite, SuiteMaker } from "../suite.ts";
import { NO_CONTENDERS } from "./no-contenders.ts";

const TASKS_PER_S_MIN = 1000;
const FIRST_TASK_MS_MAX = 150;
const SUBMISSIONS_PER_ROUND = 4;
/** The time between two submissions, in which the cluster is idle. */
const REST_MS = 1500;
const REDUCES_PER_MAP = 1 / 10;
const MASTER_BYTES_MAX = 300_000_000;

/** The default of a client without flags. */
const USUAL_SPEC = {
  overwrite: false,
  environment: {},
  partitions: undefined,
  splitBytes: undefined,
  memoryBytes: undefined,
  skipBadRecords: undefined,
  taskTimeoutMs: undefined,
  attemptsMax: undefined,
  priority: 0,
  slowStart: undefined,
};

export const clusterDispatch: SuiteMaker = {
  id: "cluster-dispatch",
  make({ emptyTasks, workers, rounds, data, tools }: Setting): Suite {
    const input = data.blocks(emptyTasks);
    const { sheaf } = tools;
    const count = countText(emptyTasks);
    const reduces = emptyTasks * REDUCES_PER_MAP;
    const many = ["--split-size", "1KB", "-R", String(reduces)];
    return {
      title: "Dispatch on a cluster",
      input: `${count} empty tasks, ${workers} workers`,
      inputPaths: [input],
      ...NO_CONTENDERS,
      checks: [
        {
          name: `dispatch of ${count} empty tasks to ${workers} workers`,
          goal: `≥ ${countText(TASKS_PER_S_MIN)} tasks/s`,
          tool: sheaf,
          run: async (scratch) => {
            await using cluster = await BenchCluster.start(scratch, { workers });
            const runs: ClusterRun[] = [];
            for (let round = 0; round < rounds; round++) {
              runs.push(await runEmptyTasks(cluster, sheaf, input));
            }
            const rate = emptyTasks / median(runs.map(({ stepsS }) => stepsS));
            const wall = secondsText(median(runs.map(({ wallS }) => wallS)));
            const found = `${countText(rate)} tasks/s (${wall} from start to exit of the client)`;
            return { found, met: rate >= TASKS_PER_S_MIN };
          },
        },
        {
          name: "submit to the first task running, warm cluster at rest",
          goal: `≤ ${FIRST_TASK_MS_MAX} ms`,
          tool: sheaf,
          run: (scratch) => {
            const submissions = rounds * SUBMISSIONS_PER_ROUND;
            return firstTask(sheaf, data.blocks(1), submissions, scratch);
          },
        },
        {
          name: `memory of the master, ${count} maps and ${countText(reduces)} reduces`,
          goal: `< ${peakText(MASTER_BYTES_MAX)} MB`,
          tool: sheaf,
          run: async (scratch) => {
            await using cluster = await BenchCluster.start(scratch, { workers });
            const { wallS } = await cluster.run(sheaf.jobFile("empty"), input, many);
            const bytes = cluster.peakBytesOfMaster();
            const found = `${peakText(bytes)} MB at its peak, in ${secondsText(wallS)}`;
            return { found, met: bytes < MASTER_BYTES_MAX };
          },
        },
      ],
    };
  },
};

/**
 * Measures the time from the submission of a bundled job to the line that its first task writes.
 * The client's process is already running.
 */
async function firstTask(
  sheaf: Sheaf,
  input: string,
  submissions: number,
  scratch: string,
): Promise<CheckFinding> {
  const job = sheaf.jobFile("marked");
  const bundle = packBundle(await bundleJob(job));
  await using cluster = await BenchCluster.start(scratch, { workers: 2 });
  const address = parseAddress("--masters", cluster.processes.address);
  const client = new Cluster({ addresses: [address], tls: undefined });
  const waits: number[] = [];
  try {
    // The first submission is not measured, because it starts threads and loads code.
    for (let turn = 0; turn <= submissions; turn++) {
      const marks = new Marks(path.join(scratch, `marks-${turn}`));
      const output = path.join(scratch, `first-task-${turn}`);
      const params = packParams({ marks: marks.file, waitMs: "0" });
      const spec = { ...USUAL_SPEC, name: "marked", bundle: bundle.hash, inputs: [input], output };
      const prepared = { bundle, spec: { ...spec, params }, warnings: [] };
      const startMs = Date.now();
      await submitJob(client, prepared);
      await marks.until((all) => all.length > 0);
      if (turn > 0) waits.push(marks.read()[0]!.beganMs - startMs);
      await setTimeout(REST_MS);
    }
  } finally {
    client.close();
  }
  const found = `${median(waits)} ms (${Math.max(...waits)} ms at most, of ${submissions})`;
  return { found, met: median(waits) <= FIRST_TASK_MS_MAX };
}

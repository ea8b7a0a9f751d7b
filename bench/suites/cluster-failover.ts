/**
 * Kills the leader while a job runs on three masters, and measures how long no task is assigned,
 * and how many tasks run again. The leader is killed with SIGKILL, and is started again before the
 * next job.
 */

import path from "node:path";
import { kill } from "../../test/cluster/support/cluster-processes.ts";
import { BenchCluster } from "../cluster/bench-cluster.ts";
import { type Mark, Marks } from "../cluster/marks.ts";
import { median } from "../report/figures.ts";
import type { Probe, Suite } from "../suite.ts";
import { NO_CONTENDERS, type Setting, type SuiteMaker } from "./setting.ts";

const WORKERS = 4;
const TASKS = 200;
const TASK_MS = 40;
const SHARE = 0.99;
/** At this time, the job is far from its beginning and from its end. */
const KILL_AT_TASK = 40;

export const clusterFailover: SuiteMaker = {
  make({ leaderDeaths, data, tools }: Setting): Suite {
    const input = data.blocks(TASKS);
    const job = tools.sheaf.jobFile("marked");
    // Both probes use one measurement, which the first one makes.
    let measured: Promise<Failovers> | undefined;
    const probe = (name: string, describe: (failovers: Failovers) => string): Probe => ({
      name,
      tool: tools.sheaf,
      run: async (scratch) => {
        measured ??= killLeaders(job, input, leaderDeaths, scratch);
        return describe(await measured);
      },
    });
    return {
      title: "Leaders killed",
      input: `${leaderDeaths} jobs of ${TASKS} tasks of ${TASK_MS} ms, 3 masters, ${WORKERS} workers`,
      inputPaths: [input],
      ...NO_CONTENDERS,
      roundsMax: 1,
      probes: [
        probe(
          `leader killed: until a task is assigned again, p99 of ${leaderDeaths}`,
          ({ silencesMs }) => {
            const sorted = [...silencesMs].sort((a, b) => a - b);
            const high = sorted[Math.ceil(SHARE * sorted.length) - 1]!;
            return `${high} ms (median ${median(sorted)} ms)`;
          },
        ),
        probe("tasks run again because of a leader's death", ({ again }) => String(again)),
      ],
    };
  },
};

interface Failovers {
  /** For each kill, the time until a task is assigned again. */
  readonly silencesMs: readonly number[];
  /** How many tasks ran again. */
  readonly again: number;
}

async function killLeaders(
  job: string,
  input: string,
  deaths: number,
  scratch: string,
): Promise<Failovers> {
  await using cluster = await BenchCluster.start(scratch, { masters: 3, workers: WORKERS });
  const { processes } = cluster;
  const silencesMs: number[] = [];
  let again = 0;
  for (let death = 0; death < deaths; death++) {
    const marks = new Marks(path.join(scratch, `marks-${death}`));
    const params = ["--param", `marks=${marks.file}`, "--param", `waitMs=${TASK_MS}`];
    const begun = cluster.begin(job, input, ["--split-size", "1KB", "-R", "1", ...params]);
    await marks.until((all) => all.length >= KILL_AT_TASK);
    const leader = await processes.leader();
    const killedMs = Date.now();
    await kill(leader.command);
    await begun.ended;
    const all = marks.read();
    silencesMs.push(silenceMs(all, killedMs));
    again += all.length - TASKS;
    await processes.restart(leader);
  }
  return { silencesMs, again };
}

/**
 * The time from the kill to the end of the longest pause in which no task began. Some tasks that
 * the dead leader had assigned begin before that pause.
 */
function silenceMs(all: readonly Mark[], killedMs: number): number {
  const begins = all.map(({ beganMs }) => beganMs).filter((ms) => ms > killedMs);
  if (begins.length === 0) throw new Error("The job was over before its leader was killed.");
  const gaps = begins.map((ms, index) => ({ ms, gap: ms - (begins[index - 1] ?? killedMs) }));
  const longest = gaps.reduce((one, other) => (other.gap > one.gap ? other : one));
  return longest.ms - killedMs;
}

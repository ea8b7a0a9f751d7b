/**
 * Compares jobs on a cluster with the same jobs in `sheaf run` with as many slots. The cluster has
 * a master and workers with one slot each, as processes of this machine. In another job, a worker
 * is killed.
 */

import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { BenchCluster, beginRun, type ClusterRun } from "../cluster/bench-cluster.ts";
import { bytesInOrder } from "../measure/answers.ts";
import { partFiles, type Sheaf } from "../peers/sheaf.ts";
import { median, secondsText, sizeText } from "../report/figures.ts";
import type { Probe, Suite } from "../suite.ts";
import { NO_CONTENDERS, ONE_BY_ONE, type Setting, type SuiteMaker } from "./setting.ts";

/** The job with many reduces has this many maps, and a reduce for each 500 KB of input. */
const MAPS = 125;
const REDUCE_BYTES = 500_000;
/**
 * Without this flag, workers read the outputs of their own maps from the disk. With two workers,
 * that is half of all outputs.
 */
const ALL_FETCHED = ["--fetch-own"];

export const clusterRuns: SuiteMaker = {
  make({ sizeBytes, slots, rounds, workers, data, tools }: Setting): Suite {
    const words = data.words(sizeBytes);
    const records = data.records(sizeBytes);
    const lines = data.lines(sizeBytes);
    const reduces = Math.ceil(sizeBytes / REDUCE_BYTES);
    const { sheaf } = tools;
    const size = sizeText(sizeBytes);
    const against = (
      job: string,
      name: string,
      input: string,
      workerFlags: readonly string[],
    ): Probe => ({
      name: `${name}: a master and ${slots} workers against run --slots ${slots}`,
      tool: sheaf,
      run: (scratch) => compare({ sheaf, job, input, slots, rounds, workerFlags, scratch }),
    });
    return {
      title: "Jobs on a cluster",
      input: `${size} of text, of records and of lines`,
      inputPaths: [words, records, lines],
      ...NO_CONTENDERS,
      probes: [
        against("word-count-one-by-one", ONE_BY_ONE, words, []),
        against("sort-records", "sort of records", records, ALL_FETCHED),
        {
          name: `sort of lines, ${MAPS} maps, R = ${reduces}: 3 workers against 3 slots`,
          tool: sheaf,
          run: (scratch) =>
            compare({
              ...{ sheaf, job: "sort-lines", input: lines, slots: 3, rounds, scratch },
              workerFlags: [],
              flags: ["--split-size", `${Math.ceil(sizeBytes / MAPS)}B`, "-R", String(reduces)],
            }),
        },
        {
          name: `${ONE_BY_ONE}: 1 of ${workers} workers killed in mid-job, against none`,
          tool: sheaf,
          run: (scratch) =>
            killOne(sheaf.jobFile("word-count-one-by-one"), words, { rounds, workers, scratch }),
        },
      ],
    };
  },
};

interface Runs {
  readonly sheaf: Sheaf;
  readonly job: string;
  readonly input: string;
  readonly slots: number;
  readonly rounds: number;
  readonly workerFlags: readonly string[];
  /** Flags of both runs. */
  readonly flags?: readonly string[];
  readonly scratch: string;
}

/** Runs both in turn, with the same number of parts. Returns the median of the ratios. */
async function compare(what: Runs): Promise<string> {
  const { sheaf, input, slots, rounds, workerFlags, flags = [], scratch } = what;
  const job = sheaf.jobFile(what.job);
  await using cluster = await BenchCluster.start(scratch, { workers: slots, workerFlags });
  const ours: number[] = [];
  const alone: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const output = path.join(scratch, `alone-${round}`);
    const words = ["run", job, input, "-o", output, "--slots", String(slots), ...flags];
    const local = await beginRun(scratch, words, output).ended;
    const clustered = await cluster.run(job, input, flags);
    if (round === 0) await expectSame(local, clustered);
    alone.push(local.wallS);
    ours.push(clustered.wallS);
  }
  const ratio = median(ours.map((wallS, round) => wallS / alone[round]!));
  const times = `${secondsText(median(ours))} of ${secondsText(median(alone))}`;
  return `${ratio.toFixed(2)} (${times})`;
}

async function expectSame(one: ClusterRun, other: ClusterRun): Promise<void> {
  const digests = await Promise.all(
    [one, other].map(({ output }) => bytesInOrder(partFiles({ output, scratch: "" }))),
  );
  if (digests[0] !== digests[1]) throw new Error("The cluster's output is another one.");
}

/** Runs the job undisturbed, and then with a worker that is killed in the middle, in turn. */
async function killOne(
  job: string,
  input: string,
  { rounds, workers, scratch }: Pick<Setting, "rounds" | "workers"> & { readonly scratch: string },
): Promise<string> {
  await using cluster = await BenchCluster.start(scratch, { workers });
  const flags = ["--split-size", "4MB", "-R", "8"];
  await cluster.run(job, input, flags);
  const ratios: number[] = [];
  const retries: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const undisturbed = await cluster.run(job, input, flags);
    const begun = cluster.begin(job, input, flags);
    await sleep((undisturbed.wallS * 1000) / 2);
    cluster.processes.workers[round]!.process.kill("SIGKILL");
    const disturbed = await begun.ended;
    await cluster.addWorker();
    ratios.push(disturbed.wallS / undisturbed.wallS);
    retries.push(disturbed.retries);
  }
  const ratio = median(ratios);
  // By then, the worker has done at most half of its share of the work.
  const held = 1 / (2 * workers);
  return `${ratio.toFixed(2)} times (it held ${held.toFixed(2)} of the work; ${median(retries)} tasks again)`;
}

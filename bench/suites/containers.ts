/**
 * Compares eight workers in containers with two, on the same cores. The difference is the overhead
 * of each machine: its connections, its part of every shuffle, and the time in which V8 optimizes
 * the job's code in its thread.
 */

import { copyFileSync } from "node:fs";
import path from "node:path";
import { ComposeCluster } from "../../test/docker/support/compose-cluster.ts";
import { findEngine } from "../../test/docker/support/engine.ts";
import { median, secondsText, sizeText } from "../report/figures.ts";
import type { Suite, Tool } from "../suite.ts";
import { NO_CONTENDERS, type Setting, type SuiteMaker } from "./setting.ts";

const MANY = 8;
const FEW = 2;

const ENGINE: Tool = {
  name: "containers",
  find() {
    const engine = findEngine();
    return engine.runs ? { version: "those of deploy/compose.yaml" } : { absent: engine.reason };
  },
};

export const containers: SuiteMaker = {
  make({ sizeBytes, rounds, data }: Setting): Suite {
    const words = data.words(sizeBytes);
    return {
      title: "A cluster of containers",
      input: `${sizeText(sizeBytes)} of text`,
      inputPaths: [words],
      ...NO_CONTENDERS,
      probes: [
        {
          name: `word count: ${MANY} workers in containers against ${FEW}`,
          tool: ENGINE,
          run: () => compare(words, rounds),
        },
      ],
    };
  },
};

/** Runs the job in turn on all workers, and on two while the others are off. */
async function compare(words: string, rounds: number): Promise<string> {
  const engine = findEngine();
  if (!engine.runs) throw new Error(engine.reason);
  await using cluster = await ComposeCluster.start(engine, MANY);
  copyFileSync(words, path.join(cluster.data, "words.txt"));
  const many: number[] = [];
  const few: number[] = [];
  for (let round = 0; round < rounds; round++) {
    many.push(await stepsSeconds(cluster, `/data/many-${round}`));
    const undo = await switchOff(cluster, cluster.workers.slice(FEW));
    few.push(await stepsSeconds(cluster, `/data/few-${round}`));
    await undo();
  }
  const ratio = median(many.map((seconds, round) => seconds / few[round]!));
  return `${ratio.toFixed(2)} (${secondsText(median(many))} of ${secondsText(median(few))})`;
}

/** The time that the steps of a job took, without the start of the client's container. */
async function stepsSeconds(cluster: ComposeCluster, output: string): Promise<number> {
  await using run = cluster.begin("examples/word-count.ts", "/data/words.txt", "-o", output);
  await run.succeeds();
  const ended = run.lines
    .filter((line) => line.startsWith('{"type":"step-ended"'))
    .map((line) => JSON.parse(line) as { readonly elapsedMs: number });
  return ended.reduce((sum, { elapsedMs }) => sum + elapsedMs, 0) / 1000;
}

/**
 * Stops workers. Resolves when the leader has declared them lost, to a function that starts them
 * again.
 */
async function switchOff(cluster: ComposeCluster, workers: readonly string[]) {
  const from = cluster.said.length;
  const undos = await Promise.all(workers.map((worker) => cluster.kill(worker)));
  await Promise.all(workers.map((worker) => cluster.isGivenUp(worker, from)));
  return async (): Promise<void> => {
    const mended = cluster.said.length;
    await Promise.all(undos.map((undo) => undo()));
    await Promise.all(workers.map((worker) => cluster.isBack(worker, mended)));
  };
}

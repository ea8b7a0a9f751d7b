/**
 * Runs jobs while workers and masters are killed, suspended and restarted, and links between them
 * are cut, at times that follow from a seed. The output must always be that of the sequential
 * executor. Each process of a master sees the input with other inodes. Odd seeds have one master,
 * even seeds three. During the faults of a seed, a slow job runs again and again, and so does the
 * seed's example; each fault waits until the example runs. `SHEAF_CHAOS_SEEDS` is the number of
 * seeds, and `SHEAF_CHAOS_FIRST_SEED` the first one.
 */

import { expect, onTestFailed, test } from "vitest";
import { jobFile } from "../integration/support/run-folder.ts";
import { ChaosFaults } from "./support/chaos-faults.ts";
import { chaosNodes, chaosSchedule, describeScheduledFault } from "./support/chaos-schedule.ts";
import {
  chaosExample,
  exampleFlags,
  exampleInput,
  exampleJob,
  exampleParts,
} from "./support/cluster-examples.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import {
  type BegunJob,
  type ClusterOutput,
  ClusterProcesses,
} from "./support/cluster-processes.ts";
import { TELLS_OWNERS } from "./support/connection-owner.ts";
import { HAS_OWN_MOUNTS } from "./support/own-mounts.ts";

const SEEDS = Number(process.env.SHEAF_CHAOS_SEEDS ?? 1);
/** An even seed has all kinds of faults. */
const FIRST_SEED = Number(process.env.SHEAF_CHAOS_FIRST_SEED ?? 2);
/** Clients wait longer than the longest cut and an election after it. */
const FLAGS = ["--quiet", "--wait", "60s"];

/** Counts words slowly: map and reduce wait at each record. */
const SLOW = jobFile({
  before: `const cell = new Int32Array(new SharedArrayBuffer(4));
const rest = () => Atomics.wait(cell, 0, 0, 4);`,
  definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    rest();
    for (const word of line.match(/\\p{L}+/gu) ?? []) emit(word, 1);
  },
  reduce(_word, counts, emit) {
    rest();
    let sum = 0;
    for (const count of counts) sum += count;
    emit(sum);
  },`,
});

/** Runs it at least once, and repeats it until the signal aborts. */
async function untilOver(over: AbortSignal, run: () => Promise<void>): Promise<void> {
  do await run();
  while (!over.aborted);
}

/** Whether the job has started and not ended, by its client's events. */
function isUnderWay({ command }: BegunJob): boolean {
  return !command.hasEnded && command.stdout.includes('"job-started"');
}

if (!HAS_OWN_MOUNTS) console.warn("All masters see the same inodes: this process may not mount.");

const seeds = Array.from({ length: SEEDS }, (_, i) => FIRST_SEED + i);

test.each(seeds)("seed %d", async (seed) => {
  using folder = new ClusterFolder({ "slow.ts": SLOW });
  const nodes = chaosNodes(seed);
  const example = chaosExample(seed);
  const [input, job] = [exampleInput(example, folder), exampleJob(example)];
  await using cluster = await ClusterProcesses.start(folder, nodes.workers, {
    masters: nodes.masters,
    hasNetwork: TELLS_OWNERS,
    ownCopies: [...new Set([folder.at("in"), input])],
  });
  const schedule = chaosSchedule(seed, nodes);
  onTestFailed(() =>
    console.error([...schedule.map(describeScheduledFault), cluster.said()].join("\n")),
  );
  /** Aborts when there are no more faults, or when something has failed. */
  const over = new AbortController();
  const slow: ClusterOutput[] = [];
  const flags = [...FLAGS, ...exampleFlags(example)];
  const examples: ClusterOutput[] = [];
  let begun: BegunJob | undefined;
  const faults = new ChaosFaults(cluster, {
    isDue: () => begun !== undefined && isUnderWay(begun),
    over: over.signal,
  });
  const runs = [
    faults.run(schedule),
    untilOver(over.signal, async () => {
      slow.push(await cluster.output(cluster.begin("slow.ts", ...FLAGS, "--split-size", "1KB")));
    }),
    untilOver(over.signal, async () => {
      begun = cluster.beginOn(input, job, "--json", ...flags);
      examples.push(await cluster.output(begun));
    }),
  ];
  await Promise.all(runs.map((run) => run.finally(() => over.abort())));
  const expected = await folder.expected();
  for (const { parts } of slow) expect(parts).toEqual(expected);
  const expectedParts = await exampleParts(example, folder);
  for (const { parts } of examples) expect(parts, example.name).toEqual(expectedParts);
});

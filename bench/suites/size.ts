/**
 * Inputs that are far larger than the memory. With the default `--size`, these are TPC-H at scale
 * 30, a sort of 20 GB, and a query at scale 10 on a cluster that loses a worker and its leader.
 * A probe fails if its answer is wrong. A watchdog kills a local run that exceeds a gigabyte.
 */

import { existsSync, readdirSync, rmSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { kill } from "../../test/cluster/support/cluster-processes.ts";
import { BenchCluster, beginRun } from "../cluster/bench-cluster.ts";
import { Random } from "../data/random.ts";
import { writeRecords } from "../data/records.ts";
import { bytesInOrder } from "../measure/answers.ts";
import { evict, flush } from "../measure/page-cache.ts";
import type { Measurement } from "../measure/run-process.ts";
import { recordFacts } from "../measure/sorted-records.ts";
import type { Sheaf } from "../peers/sheaf.ts";
import { geometricMean, peakText, secondsText, sizeText } from "../report/figures.ts";
import type { Probe } from "../suite.ts";
import { contendersOf, USUAL_BYTES } from "./datasets.ts";
import { runOnce } from "./run-once.ts";
import { NO_CONTENDERS, type Setting, type SuiteMaker } from "./setting.ts";
import { hasTpch, queriesIn, TPCH_QUERIES, tpchTables } from "./untuned.ts";

/** These three at the default size. */
const SCALE = 30;
const CLUSTER_SCALE = 10;
const SORT_BYTES = 20e9;
const SORT_SEED = 20;
const CAP = { peakBytesMax: 1e9 };
const CAP_TEXT = "a watchdog kills Sheaf above 1 GB of resident memory";
const NO_FIGURES = { ...NO_CONTENDERS, inputPaths: [], roundsMax: 1 };

export const largeTpch: SuiteMaker = {
  make(setting) {
    const scale = (SCALE * setting.sizeBytes) / USUAL_BYTES;
    const suite = {
      ...NO_FIGURES,
      title: "Size: TPC-H",
      input: `scale ${scale}, and a tenth of it; ${CAP_TEXT}`,
    };
    if (!hasTpch(setting)) return suite;
    const [large, small] = [tpchTables(setting, scale), tpchTables(setting, scale / 10)];
    const pairs: (readonly [Measurement, Measurement])[] = [];
    const probes = queriesIn(TPCH_QUERIES, setting).map(
      (query): Probe => ({
        name: query.name,
        tool: setting.tools.sheaf,
        async run(scratch) {
          const checked = async (tables: string) => {
            const [ours, peer] = contendersOf(query, tables, setting, "tpch");
            // The peer runs first, so that the tables are in the page cache as far as they fit.
            const expected = await runOnce(peer!, scratch, peer!.task!.answer);
            const found = await runOnce(ours!, scratch, ours!.task!.answer, CAP);
            if (found.answer !== expected.answer) throw new Error("DuckDB has another answer.");
            return { ...found, peerS: expected.wallS };
          };
          const pair = [await checked(large), await checked(small)] as const;
          pairs.push(pair);
          return `${growthText(...pair)}; DuckDB ${secondsText(pair[0].peerS)}`;
        },
      }),
    );
    const summary = async (): Promise<string> => {
      const growths = pairs.map((pair) => growthOf(...pair));
      const peak = Math.max(...pairs.map(([{ peakBytes = 0 }]) => peakBytes));
      return (
        `time per row in ${pairs.length} queries: geometric mean ${geometricMean(growths).toFixed(2)}, ` +
        `worst ${Math.max(...growths).toFixed(2)}; peak ${peakText(peak)} MB`
      );
    };
    return {
      ...suite,
      probes: [...probes, { name: "all", tool: setting.tools.sheaf, run: summary }],
    };
  },
};

export const largeSort: SuiteMaker = {
  make({ sizeBytes, tools: { sheaf } }) {
    const bytes = Math.round((SORT_BYTES * sizeBytes) / USUAL_BYTES);
    const run = async (scratch: string) => {
      const small = await sortOnDisk(sheaf, Math.round(bytes / 10), scratch);
      return growthText(await sortOnDisk(sheaf, bytes, scratch), small);
    };
    return {
      ...NO_FIGURES,
      title: "Size: a sort",
      input: `${sizeText(bytes)} of records of 100 bytes, and a tenth, both from disk; ${CAP_TEXT}`,
      probes: [{ name: "sort of records", tool: sheaf, run }],
    };
  },
};

export const largeCluster: SuiteMaker = {
  make(setting) {
    const scale = (CLUSTER_SCALE * setting.sizeBytes) / USUAL_BYTES;
    const input = `TPC-H at scale ${scale}; 3 masters and 3 workers on loopback`;
    const suite = { ...NO_FIGURES, title: "Size: a cluster", input };
    if (!hasTpch(setting)) return suite;
    const tables = tpchTables(setting, scale);
    const name = "q9 with a killed worker and a killed leader";
    const run = (scratch: string) => withKills(setting, tables, scratch);
    return { ...suite, inputPaths: [tables], probes: [{ name, tool: setting.tools.sheaf, run }] };
  },
};

/**
 * Sorts records that are generated for this run, without the page cache's help: the input and the
 * map outputs are read from the disk, and the time counts until the parts are on it. When the first
 * part is begun, the run is stopped until its map outputs are written. The input is then removed,
 * so that the disk holds two copies at most.
 */
async function sortOnDisk(sheaf: Sheaf, bytes: number, root: string): Promise<Measurement> {
  const input = path.join(root, "records.txt");
  writeRecords(input, bytes, new Random(SORT_SEED));
  const expected = recordFacts([input]);
  flush(root);
  evict(input);
  let addedS = 0;
  const onLook = (pid: number): void => {
    if (!existsSync(input) || !hasPart(root)) return;
    process.kill(pid, "SIGSTOP");
    flush(root);
    const flushedMs = performance.now();
    rmSync(input);
    evict(root);
    addedS -= (performance.now() - flushedMs) / 1000;
    process.kill(pid, "SIGCONT");
  };
  const sort = sheaf.contender({ id: "sheaf", label: "Sheaf", job: "sort-records", input });
  const factsOf = (parts: readonly string[]) => {
    addedS += flush(root);
    return recordFacts(parts);
  };
  const found = await runOnce(sort, root, factsOf, { ...CAP, onLook });
  const { records, checksum, isSorted } = found.answer;
  if (!isSorted || records !== expected.records || checksum !== expected.checksum)
    throw new Error("The output is not the input in order.");
  if (existsSync(input)) throw new Error("The sort was too short to be stopped after its maps.");
  return { ...found, wallS: found.wallS + addedS };
}

function hasPart(folder: string): boolean {
  try {
    return readdirSync(folder, { recursive: true }).some((name) => name.includes("part-"));
  } catch {
    return false; // The run has just removed a folder.
  }
}

/** The time per row, divided by that for a tenth of the rows. */
function growthOf(large: Measurement, small: Measurement): number {
  return large.wallS / (10 * small.wallS);
}

function growthText(large: Measurement, small: Measurement): string {
  const cpuGrowth = (large.cpuS ?? Number.NaN) / (10 * (small.cpuS ?? Number.NaN));
  return (
    `${secondsText(large.wallS)}, peak ${peakText(large.peakBytes)} MB; time per row ` +
    `${growthOf(large, small).toFixed(2)} of that for a tenth (${secondsText(small.wallS)}), ` +
    `CPU time ${cpuGrowth.toFixed(2)}`
  );
}

/** The worker dies after a quarter of an undisturbed run's time, and the leader after half. */
async function withKills(setting: Setting, tables: string, scratch: string): Promise<string> {
  const query = queriesIn(TPCH_QUERIES, setting).find(({ id }) => id === "q9")!;
  const peer = contendersOf(query, tables, setting, "tpch")[1]!;
  const { answer } = peer.task!;
  const expected = (await runOnce(peer, scratch, answer)).answer;
  await using cluster = await BenchCluster.start(scratch, { masters: 3, workers: 3 });
  const { processes } = cluster;
  const begin = (name: string) => {
    const [job, output] = [setting.tools.sheaf.jobFile("../tpch/q9"), path.join(scratch, name)];
    return beginRun(tables, ["run", job, "-o", output, "--masters", processes.address], output);
  };
  await begin("warm-up.tsv").ended;
  const calm = await begin("calm.tsv").ended;
  const { command, ended } = begin("disturbed.tsv");
  const disturb = async (): Promise<void> => {
    await sleep(250 * calm.wallS);
    await kill(processes.workers[0]!);
    await sleep(250 * calm.wallS);
    await kill((await processes.leader()).command);
    if (command.hasEnded) throw new Error("The job was over before its leader was killed.");
  };
  const [disturbed] = await Promise.all([ended, disturb()]);
  if ((await answer([calm.output])) !== expected) throw new Error("DuckDB has another answer.");
  if ((await bytesInOrder([disturbed.output])) !== (await bytesInOrder([calm.output])))
    throw new Error("The failures have changed the output.");
  return `${secondsText(disturbed.wallS)}, against ${secondsText(calm.wallS)} undisturbed; the same bytes`;
}

/**
 * A job's own sink on a cluster. Its worker and the master die while it writes; each part is still
 * committed once, and keeps its id.
 */

import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses } from "./support/cluster-processes.ts";

let folder: ClusterFolder;
let cluster: ClusterProcesses;
beforeAll(async () => {
  folder = new ClusterFolder();
  cluster = await ClusterProcesses.start(folder, 2);
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

/**
 * Writes each part to a file, and commits it by a link to that file. Waits at the gate before the
 * commit.
 */
const job = (place: string): string => `
import { appendFileSync, existsSync, linkSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { defineJob, int, sinkOutput, string, sum, text } from "sheaf";
export default defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    for (const word of line.match(/\\p{L}+/gu) ?? []) emit(word, 1);
  },
  reduce: sum,
  output: sinkOutput({
    async write(batches, { id, run, partition, attempt }) {
      const mine = ${JSON.stringify(place)} + "/" + id;
      let text = "";
      for await (const batch of batches) {
        for (const [word, count] of batch) text += word + "\\t" + count + "\\n";
      }
      writeFileSync(mine + ".attempt-" + attempt, text);
      const line = JSON.stringify({ pid: process.pid, id, run, partition, attempt });
      appendFileSync(${JSON.stringify(place)} + "/log", line + "\\n");
      while (!existsSync(${JSON.stringify(place)} + "/gate")) await setTimeout(10);
      if (!existsSync(mine)) linkSync(mine + ".attempt-" + attempt, mine);
    },
  }),
});
`;

interface Call {
  readonly pid: number;
  readonly id: string;
  readonly run: string;
  readonly partition: number;
}

test("each part is committed once, even if the worker or the master dies", async () => {
  const place = folder.at("sink");
  folder.write("sink/log", "");
  folder.write("sink.ts", job(place));
  const calls = (): Call[] => {
    const lines = readFileSync(join(place, "log"), "utf8").trim().split("\n").filter(Boolean);
    return lines.map((line) => JSON.parse(line) as Call);
  };
  const begun = cluster.begin("sink.ts");
  await expect.poll(() => calls().length).toBe(2);
  const victim = cluster.workers.find(({ process }) => process.pid === calls()[0]!.pid)!;
  victim.process.kill("SIGKILL");
  await victim.ended();
  const [master] = cluster.masters;
  master!.command.process.kill("SIGKILL");
  await master!.command.ended();
  await cluster.restart(master!);
  await cluster.addWorker();
  await expect.poll(() => calls().length).toBeGreaterThan(2);
  writeFileSync(join(place, "gate"), "");
  const { ended } = await cluster.output(begun);
  const [, submitted] = /Submitted as (j-[0-9a-f]+)/.exec(ended.stderr)!;
  expect(new Set(calls().map(({ run }) => run))).toEqual(new Set([submitted]));
  expect(new Set(calls().map(({ id }) => id))).toEqual(
    new Set([`${submitted}-0`, `${submitted}-1`]),
  );
  const committed = [0, 1].map((part) =>
    readFileSync(join(place, `${submitted}-${part}`), "latin1"),
  );
  expect(committed).toEqual(await folder.expected());
  expect(readdirSync(begun.output).sort()).toEqual(["_SUCCESS", "part-00000", "part-00001"]);
  expect(existsSync(join(place, "gate"))).toBe(true);
});

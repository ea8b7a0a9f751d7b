/**
 * A job's own source on a cluster: the master lists the pieces once, the workers read them, and if
 * a worker dies, another one reads its piece.
 */

import { writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { Command } from "../integration/support/command.ts";
import { jobFile } from "../integration/support/run-folder.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses, kill } from "./support/cluster-processes.ts";

test("source: a cluster has the same output as one machine, even if a worker dies", async () => {
  using folder = new ClusterFolder();
  folder.write(
    "job.ts",
    jobFile({
      before: `import { source } from "sheaf";
const mark = ${JSON.stringify(folder.at("mark"))};`,
      definition: `  input: source({
    pieces: () => Array.from({ length: 20 }, (_, n) => ({ from: n * 100, to: n * 100 + 100 })),
    async *read({ from, to }) {
      for (let i = from; i < to; i++) {
        if (i === 750 && !existsSync(mark)) {
          writeFileSync(mark, String(process.pid));
          process.kill(process.pid, "SIGKILL");
        }
        yield i;
      }
    },
  }),
  intermediate: { key: string(), value: int() },
  map: ({ piece, offset }, number, emit) => emit(String((number * 7) % 10), piece.from + offset),
  reduce: sum,`,
    }),
  );
  await using cluster = await ClusterProcesses.start(folder, 2);
  const output = folder.freshOutput();
  const words = ["run", "job.ts", "-o", output, "--masters", cluster.address, "-R", "3"];
  const command = new Command(folder.path, words);
  const { parts, ended } = await cluster.output({ command, output });
  expect(ended.stderr).toContain("20 pieces, 2 slots, 3 partitions");
  expect(folder.has("mark")).toBe(true);
  const alone = await folder.run({ inputs: [], inline: true, partitions: 3 });
  expect(parts).toEqual(alone.parts);
  expect(alone.text.split("\n")).toHaveLength(11);
});

test("source: a restarted master uses the same list of pieces", async () => {
  using folder = new ClusterFolder();
  folder.write(
    "job.ts",
    jobFile({
      before: `import { source } from "sheaf";
const at = (name) => ${JSON.stringify(folder.path)} + "/" + name;
const cell = new Int32Array(new SharedArrayBuffer(4));`,
      // A second call would return a list of twice the length.
      definition: `  input: source({
    pieces() {
      appendFileSync(at("listed"), "x");
      return Array.from({ length: 5 * readFileSync(at("listed")).length }, (_, n) => n);
    },
    *read(n) {
      writeFileSync(at("begun"), "");
      while (!existsSync(at("gate"))) Atomics.wait(cell, 0, 0, 5);
      yield n;
    },
  }),
  intermediate: { key: int(), value: int() },
  map: (_position, n, emit) => emit(n, 1),
  reduce: sum,`,
    }),
  );
  await using cluster = await ClusterProcesses.start(folder, 1);
  const output = folder.freshOutput();
  const words = ["run", "job.ts", "-o", output, "--masters", cluster.address];
  const command = new Command(folder.path, words);
  await expect.poll(() => folder.has("begun"), { interval: 20 }).toBe(true);
  const [master] = cluster.masters;
  await kill(master!.command);
  await cluster.restart(master!);
  writeFileSync(folder.at("gate"), "");
  const { parts } = await cluster.output({ command, output });
  expect(parts).toEqual(["0\t1\n1\t1\n2\t1\n3\t1\n4\t1\n"]);
  expect(folder.read("listed")).toBe("x");
});

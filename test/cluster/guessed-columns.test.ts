/** Workers write an output with the columns of the sample that one of them has read. */

import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { Command, sheaf } from "../integration/support/command.ts";
import { guessedOutput } from "../integration/support/guessed-output.ts";
import { partsIn } from "../spark/support/spark-run.ts";
import { kill } from "./support/cluster-processes.ts";
import { ReusableCluster } from "./support/reusable-cluster.ts";

const OPTIONS = { masters: 3, pingTimeout: "10s" };
const kept = ReusableCluster.forTests();

test.each([
  ["right", 1],
  ["wrong", 2],
])("a guess that is %s gives the bytes of stored records", async (_, steps) => {
  const [{ address }, { folder }] = [await kept.get(2, OPTIONS), kept];
  const { job, expected } = await guessedOutput(folder, steps > 1);
  const output = folder.freshOutput();
  const ended = await sheaf(folder.path, "run", job, "-o", output, "--masters", address, "--json");
  expect(partsIn(output), ended.stdout).toEqual(expected);
  const started = ended.stdout.split("\n").filter((line) => line.includes('"step-started"'));
  expect(started.map((line) => line.includes('"kind":"files"'))).toEqual(Array(steps).fill(true));
});

test.each([
  ["right", 1],
  ["wrong", 2],
])("a guess that is %s survives the leader and the workers in its last step", async (_, steps) => {
  const [cluster, { folder }] = [await kept.get(2, OPTIONS), kept];
  const { job, expected } = await guessedOutput(folder, steps > 1, 10_000);
  const [output, leader, workers] = [
    folder.freshOutput(),
    await cluster.leader(),
    [...cluster.workers],
  ];
  const command = new Command(folder.path, [
    "run",
    job,
    "-o",
    output,
    "--masters",
    cluster.address,
    "--json",
  ]);
  const isWriting = async () =>
    command.stdout.split('"step-started"').length > steps &&
    (await cluster.jobs()).some(({ map }) => map?.running > 0);
  await expect.poll(isWriting).toBe(true);
  await Promise.all([leader.command, ...workers].map(kill));
  expect(existsSync(output)).toBe(false);
  await Promise.all(workers.map((worker) => cluster.restartWorker(worker)));
  const ended = await command.ended();
  expect(partsIn(output), ended.stdout).toEqual(expected);
});

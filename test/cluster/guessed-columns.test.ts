/** Workers write an output with the columns of the sample that one of them has read. */

import { expect, test } from "vitest";
import { sheaf } from "../integration/support/command.ts";
import { guessedOutput } from "../integration/support/guessed-output.ts";
import { partsIn } from "../spark/support/spark-run.ts";
import { ReusableCluster } from "./support/reusable-cluster.ts";

const kept = ReusableCluster.forTests();

test.each([
  ["right", 1],
  ["wrong", 2],
])("a guess that is %s gives the bytes of stored records", async (_, steps) => {
  const [{ address }, { folder }] = [await kept.get(2, { pingTimeout: "120s" }), kept];
  const { job, expected } = await guessedOutput(folder, steps > 1);
  const output = folder.freshOutput();
  const ended = await sheaf(folder.path, "run", job, "-o", output, "--masters", address, "--json");
  expect(partsIn(output), ended.stdout).toEqual(expected);
  const started = ended.stdout.split("\n").filter((line) => line.includes('"step-started"'));
  expect(started.map((line) => line.includes('"kind":"files"'))).toEqual(Array(steps).fill(true));
});

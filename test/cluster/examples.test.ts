/**
 * All examples on a cluster of real processes: their output has the same bytes as that of the
 * sequential executor.
 */

import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { sheaf } from "../integration/support/command.ts";
import { runFromProgram } from "../integration/support/program.ts";
import { jobSource } from "../support/job-folder.ts";
import {
  ALL_EXAMPLES,
  exampleFlags,
  exampleInput,
  exampleJob,
  exampleParts,
} from "./support/cluster-examples.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses } from "./support/cluster-processes.ts";

describe("a cluster of three workers", () => {
  let folder: ClusterFolder;
  let cluster: ClusterProcesses;
  beforeAll(async () => {
    folder = new ClusterFolder();
    cluster = await ClusterProcesses.start(folder, 3);
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
    folder[Symbol.dispose]();
  });

  test.each(ALL_EXAMPLES)("has the same output as one machine: $name", async (example) => {
    const input = exampleInput(example, folder);
    const flags = ["--quiet", ...exampleFlags(example)];
    const { parts } = await cluster.output(cluster.beginOn(input, exampleJob(example), ...flags));
    expect(parts).toEqual(await exampleParts(example, folder));
  });

  test("gives a job the files of --file, also after an earlier run has changed its copy", async () => {
    folder.write("word.txt", "sent");
    folder.write("one.txt", "line\n");
    const map = `map(_position, _line, emit) {
      emit(fs.readFileSync("name.txt", "utf8"), 1);
      fs.writeFileSync("name.txt", "else");
    }`;
    folder.write("files.ts", jobSource({ before: 'import fs from "node:fs";', map }));
    // There are more runs than workers, so one of them gets the job again.
    for (let run = 0; run < 4; run++) {
      const flags = ["--quiet", "--no-backups", "--file", "word.txt#name.txt"];
      const begun = cluster.beginOn(folder.at("one.txt"), "files.ts", ...flags);
      expect((await cluster.output(begun)).parts.join("")).toBe("sent\t1\n");
    }
  });

  test("gives a program the events and the result of a run on its own machine", async () => {
    const options = { inputs: ["in"], partitions: 2 };
    const here = await runFromProgram(folder, "word-count.ts", { ...options, output: "here" });
    const remote = { ...options, masters: [cluster.address], priority: 1, output: "there" };
    const there = await runFromProgram(folder, "word-count.ts", remote);
    expect(there.events).toEqual(here.events);
    expect(there.result.parts).toEqual(here.result.parts);
    const missing = await runFromProgram(folder, "none.ts", remote);
    expect([missing.events, missing.error.code]).toEqual([["job-ended"], "JOB_INVALID"]);
    const { error } = await runFromProgram(folder, "word-count.ts", { ...remote, slots: 2 });
    expect(error.message).toBe("The option slots works only for a run on this machine.");
  });
});

test("with TLS, only clients with the cluster's certificates are accepted", async () => {
  using folder = new ClusterFolder();
  await sheaf(folder.path, "certs", "certs");
  const certs = ["--certs", "certs"];
  await using cluster = await ClusterProcesses.start(folder, 2, { flags: certs });
  const { parts } = await cluster.output(cluster.begin("word-count.ts", "--quiet", ...certs));
  expect(parts).toEqual(await folder.expected());
  const stranger = await sheaf(folder.path, "jobs", "--masters", cluster.address, "--wait", "1s");
  expect(stranger.code).toBe(3);
  expect(stranger.stderr).toContain("perhaps it requires TLS");
});

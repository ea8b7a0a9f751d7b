/**
 * Runs the examples on Windows, on one machine and on a cluster. The output must have the same
 * bytes as that of the sequential executor on this system.
 */

import { readdirSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import {
  CLUSTER_EXAMPLES,
  type ClusterExample,
  exampleFlags,
  exampleInput,
  exampleJob,
  exampleParts,
} from "../cluster/support/cluster-examples.ts";
import { ClusterFolder } from "../cluster/support/cluster-folder.ts";
import { freePorts } from "../cluster/support/cluster-processes.ts";
import type { Outcomes, Step } from "./support/steps.ts";
import { onWindows, WINDOWS_NODE } from "./support/windows-node.ts";

const folder = new ClusterFolder();
afterAll(() => folder[Symbol.dispose]());

/** The arguments that run an example, with Windows paths. */
function call(example: ClusterExample, output: string, ...flags: readonly string[]): string[] {
  const [job, input] = [exampleJob(example), exampleInput(example, folder)].map((path) =>
    relative(folder.path, path).replaceAll("/", "\\"),
  );
  return [
    ...["run", job!, input!, "-o", output, "-R", "2", "--split-size", "4KB"],
    ...[...exampleFlags(example), ...flags],
  ];
}

/** The bytes of each part, in latin1 so that a difference is readable. */
function partsOf(output: string): string[] {
  const names = readdirSync(folder.at(output)).filter((name) => name.startsWith("part-"));
  return names.sort().map((name) => readFileSync(folder.at(`${output}/${name}`), "latin1"));
}

/** Two at a time, because the machine may have only two cores. */
function inPairs(examples: readonly ClusterExample[], callOf: (it: ClusterExample) => string[]) {
  return Array.from({ length: Math.ceil(examples.length / 2) }, (_, pair): Step => {
    const both = examples.slice(2 * pair, 2 * pair + 2);
    return { run: Object.fromEntries(both.map((it) => [it.name, callOf(it)])) };
  });
}

async function expectSameBytes(
  examples: readonly ClusterExample[],
  outcomes: Outcomes,
  outputOf: (example: ClusterExample) => string,
): Promise<void> {
  for (const example of examples) {
    const { code, stderr } = outcomes[example.name]!;
    expect(code, `${example.name}: ${stderr}`).toBe(0);
    const expected = await exampleParts(example, folder);
    expect(partsOf(outputOf(example)), example.name).toEqual(expected);
  }
}

describe.runIf(WINDOWS_NODE !== undefined)("on Windows", () => {
  test("each example writes the same bytes as on this system", async () => {
    const outputOf = ({ name }: ClusterExample) => `out\\${name}`;
    const steps = inPairs(CLUSTER_EXAMPLES, (it) => call(it, outputOf(it)));
    const outcomes = await onWindows(folder.path, steps);
    await expectSameBytes(CLUSTER_EXAMPLES, outcomes, (it) => `out/${it.name}`);
  });

  test("a cluster writes them too, also if its master was killed and restarted", async () => {
    const [port] = await freePorts(1);
    const masters = `127.0.0.1:${port}`;
    const master = (name: string): Step => ({
      start: name,
      words: ["master", "--data", "master-data", "--listen", masters],
      says: "This master leads",
    });
    const worker = (name: string): Step => ({
      start: name,
      words: ["worker", "--masters", masters, "--slots", "1", "--name", name],
      says: "Registered with the leader",
    });
    const before = CLUSTER_EXAMPLES.filter(({ name }) => ["word-count", "grep"].includes(name));
    const after = CLUSTER_EXAMPLES.filter(({ name }) => ["sort", "tf-idf"].includes(name));
    const submit = (it: ClusterExample) => call(it, `counts-${it.name}`, "--masters", masters);
    const outcomes = await onWindows(folder.path, [
      ...[master("first"), worker("w1"), worker("w2")],
      ...inPairs(before, submit),
      { run: { second: ["master", "--data", "master-data", "--listen", "127.0.0.1:0"] } },
      ...[{ kill: "first" }, master("again"), { kill: "w1" }, worker("w3")],
      ...inPairs(after, submit),
      { run: { overwritten: [...submit(before[0]!), "--overwrite"] } },
      { run: { jobs: ["jobs", "--masters", masters, "--json"] } },
    ]);
    expect(outcomes.second).toMatchObject({ code: 2, stderr: expect.stringContaining("in use") });
    await expectSameBytes([...before, ...after], outcomes, ({ name }) => `counts-${name}`);
    expect(outcomes.jobs!.stdout.trim().split("\n")).toHaveLength(5);
  });
});

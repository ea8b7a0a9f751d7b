/**
 * Jobs of Sheaf's cluster on an HDFS with two NameNodes and two DataNodes, while parts of both die.
 * Only the client has Hadoop's files.
 */

import { readFileSync } from "node:fs";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { findInputFiles } from "../../../src/files/find/find-input-files.ts";
import { locateBlocks } from "../../../src/files/stores/hdfs/block-places.ts";
import { ClusterFolder } from "../../cluster/support/cluster-folder.ts";
import { ClusterProcesses } from "../../cluster/support/cluster-processes.ts";
import { GatedJob } from "../../cluster/support/gated-job.ts";
import { Command } from "../../integration/support/command.ts";
import { jobFile, RunFolder } from "../../integration/support/run-folder.ts";
import { HdfsFiles } from "./hdfs-files.ts";
import { NAME_NODES } from "./site-files.ts";
import { TestHadoop } from "./test-hadoop.ts";

/** Two steps. The first prints and has a bad record, and the second waits at the gate. */
const twoSteps = (pass: string) => `import { existsSync, appendFileSync } from "node:fs";
import { defineJob, int, outputOf, pipeline, string, sum, text } from "sheaf";
${pass}
const count = defineJob({
  input: text(),
  intermediate: { key: string(), value: int() },
  map({ offset }, line, emit) {
    if (offset === 0 && process.env.FAILS) throw new Error("bad");
    for (const word of line.split(" ")) emit(word, 1);
  },
  reduce: sum,
});
const lengths = defineJob({
  input: outputOf(count),
  intermediate: { key: int(), value: int() },
  map: (word, times, emit) => emit(word.length, times),
  reduce(length, times, emit, context) {
    pass(context);
    emit([...times].reduce((a, b) => a + b));
  },
});
export default pipeline(count).step(lengths);
`;

let hadoop: TestHadoop;
let cluster: ClusterProcesses;
/** The folder of the masters and workers of one test. */
let nodes: RunFolder;
const hdfs = new HdfsFiles();
const folder = new ClusterFolder();
const NODES = { environment: { ...process.env }, pingTimeout: "5s" };
let outputs = 0;
beforeAll(async () => {
  hadoop = await TestHadoop.start({ isHighlyAvailable: true, dataNodes: 2 });
  Object.assign(process.env, hadoop.environment);
  await hadoop.fs("-put", folder.at("in"), "/in");
});
beforeEach(() => {
  nodes = new RunFolder();
});
afterEach(async () => {
  await cluster?.[Symbol.asyncDispose]();
  nodes[Symbol.dispose]();
});
afterAll(async () => {
  folder[Symbol.dispose]();
  await hadoop?.[Symbol.asyncDispose]();
});

function submit(job: string, input = "hdfs:///in", ...flags: readonly string[]) {
  const home = `/test-${outputs++}`;
  const words = ["run", job, input, "-o", `hdfs://sheaf${home}/out`, "--masters", cluster.address];
  const sizes = ["-q", "-R", "2", "--split-size", "4KB"];
  return { home, command: new Command(folder.path, [...words, ...sizes, ...flags]) };
}

async function expectWhole({ home, command }: ReturnType<typeof submit>, job: string) {
  expect(await command.ended()).toMatchObject({ code: 0 });
  expect(await hdfs.names(home)).toEqual(["out"]);
  expect(await hdfs.parts(`${home}/out`)).toEqual(await folder.expected(job));
}

/** Waits for the first attempt at the gate. Throws what the command said if it ends before. */
async function firstAtGate(gated: GatedJob, command: Command, phase: "map" | "reduce") {
  const first = () => gated.marks().find((mark) => mark.phase === phase);
  await expect.poll(() => command.hasEnded || first(), { timeout: 200_000 }).toBeTruthy();
  if (command.hasEnded) throw new Error(`The job has ended: ${command.stderr}`);
  return first()!;
}

test("nodes without Hadoop's files read and write a name service", async () => {
  cluster = await ClusterProcesses.start(nodes, 2, NODES);
  await expectWhole(submit("word-count.ts"), "word-count.ts");
  const { home, command } = submit("word-count.ts", "hdfs:///in", "--one-file");
  expect(await command.ended()).toMatchObject({ code: 0 });
  expect(await hdfs.read(`${home}/out`)).toBe((await folder.expected()).join(""));
});

test("a map runs on the host of its block, with no located() in the job", async () => {
  const hosts = new Map<string, string>();
  // HDFS chooses the DataNode, so files are written until each has one.
  for (let index = 0; hosts.size < 2 && index < 50; index++) {
    await hdfs.write(`/near/${index}`, "fifteen letters\n".repeat(256), "replication=1");
    const files = await findInputFiles([`hdfs:///near/${index}`], "/");
    const [host] = (await locateBlocks(files, undefined))({ ...files[0]!, start: 0, end: 4096 });
    if (!hosts.has(host!)) hosts.set(host!, String(index));
  }
  expect([...hosts.keys()].sort()).toEqual(["127.0.0.1", "127.0.0.2"]);
  const marks = folder.at("near-marks");
  const definition = `  input: text(),
  intermediate: { key: string(), value: int() },
  map({ path, offset }) {
    if (offset === 0) appendFileSync(${JSON.stringify(marks)}, process.env.LC_HOST + " " + path + "\\n");
  },
  reduce: sum,`;
  folder.write("near.ts", jobFile({ definition }));
  cluster = await ClusterProcesses.start(nodes, 0, NODES);
  for (const host of ["elsewhere", ...[...hosts.keys()].reverse()]) {
    await cluster.addWorker({ flags: ["--host", host], environment: { LC_HOST: host } });
  }
  const { command } = submit("near.ts", `hdfs:///near/{${[...hosts.values()]}}`);
  expect(await command.ended()).toMatchObject({ code: 0 });
  const ran = readFileSync(marks, "utf8").trim().split("\n");
  expect(ran.sort()).toEqual([...hosts].map((pair) => pair.join(" ")).sort());
});

test("a pipeline keeps its runs on HDFS, and outlives a worker and the leader", async () => {
  cluster = await ClusterProcesses.start(nodes, 2, { ...NODES, masters: 3 });
  const gated = new GatedJob(folder, "steps", "reduce", { from: 0 }, twoSteps);
  const flags = ["--skip-bad-records", "9", "--env", "FAILS=1"];
  const { home, command } = submit(gated.file, "hdfs:///in", ...flags);
  const mark = await firstAtGate(gated, command, "reduce");
  const [staging] = await hdfs.names(home);
  expect(await hdfs.names(`${home}/${staging}/runs-0-1`)).toHaveLength(2);
  cluster.workers.find(({ process }) => process.pid === mark.pid)!.process.kill("SIGKILL");
  const leader = (await cluster.leader()).command;
  leader.process.kill("SIGKILL");
  await leader.ended();
  gated.open();
  expect(await command.ended()).toMatchObject({ code: 0 });
  const local = ["run", gated.file, "in", "-o", "steps-here", "-R", "2", ...flags];
  await new Command(folder.path, local).ended();
  const expected = [0, 1].map((part) => folder.read(`steps-here/part-0000${part}`));
  expect(await hdfs.parts(`${home}/out`)).toEqual(expected);
  expect(await hdfs.names(`${home}/out/_bad`)).toHaveLength(2);
  expect(await hdfs.names(home)).toEqual(["out"]);
});

test("a job outlives the active NameNode", async () => {
  cluster = await ClusterProcesses.start(nodes, 2, NODES);
  const gated = new GatedJob(folder, "failover", "map");
  const submitted = submit(gated.file);
  await firstAtGate(gated, submitted.command, "map");
  await hadoop.nameNodes[0]!.kill();
  gated.open();
  await hadoop.activate(1);
  hdfs.port = NAME_NODES[1].http;
  await expectWhole(submitted, gated.file);
  // From now on the first NameNode in the files is on standby.
  await hadoop.startNameNode(0);
  await expectWhole(submit("word-count.ts"), "word-count.ts");
});

test("a job outlives a DataNode that the NameNode still names", async () => {
  cluster = await ClusterProcesses.start(nodes, 2, NODES);
  const gated = new GatedJob(folder, "data-node", "map");
  const { home, command } = submit(gated.file);
  await firstAtGate(gated, command, "map");
  await hadoop.dataNodes[0]!.kill();
  gated.open();
  expect(await command.ended()).toMatchObject({ code: 0 });
  await hadoop.startDataNode(0);
  expect(await hdfs.parts(`${home}/out`)).toEqual(await folder.expected(gated.file));
});

test("DataNodes that hang fail a job in bounded time, with their name", async () => {
  for (const node of hadoop.dataNodes) node.signal("SIGSTOP");
  const env = { ...process.env, SHEAF_HDFS_TIMEOUT: "1s", SHEAF_HDFS_TRIES: "2" };
  const words = ["run", "word-count.ts", "hdfs:///in", "-o", "hung"];
  const { stderr } = await new Command(folder.path, words, false, env).ended();
  for (const node of hadoop.dataNodes) node.signal("SIGCONT");
  expect(stderr).toMatch(/no answer from the DataNode http:.* in 2 tries \(no progress for 1 s\)/);
});

/**
 * Jobs on a cluster of real processes: some fail, some are cancelled, and some lose workers. The
 * output has the same bytes as that of the sequential executor, or there is none.
 */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { type Command, sheaf } from "../integration/support/command.ts";
import { jobFile } from "../integration/support/run-folder.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { ClusterProcesses } from "./support/cluster-processes.ts";
import { GatedJob, type StartedAttempt } from "./support/gated-job.ts";
import { ReusableCluster } from "./support/reusable-cluster.ts";

describe("a cluster of three workers", () => {
  let folder: ClusterFolder;
  let cluster: ClusterProcesses;
  beforeAll(async () => {
    folder = new ClusterFolder({
      "throws.ts": jobFile({
        definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    if (line.includes("line")) throw new Error("no lines, please");
    emit(line, 1);
  },
  reduce: sum,`,
      }),
    });
    cluster = await ClusterProcesses.start(folder, 3);
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
    folder[Symbol.dispose]();
  });

  test("shows the user's line and the record of a failed map, and leaves no files", async () => {
    const begun = cluster.begin("throws.ts", "--quiet");
    const { code, stderr } = await begun.command.ended();
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /^error: The map task \d+ failed 4 times \(last in attempt 3, on worker w[123]\), and/,
    );
    expect(stderr).toContain("no lines, please");
    expect(stderr).toMatch(/throws\.ts:\d+/);
    expect(cluster.left(begun.output)).toEqual([]);
  });

  test("takes from a cache what still holds, also for another R", async () => {
    const flags = ["--cache", folder.at("cache"), "--json"];
    await cluster.output(cluster.begin("word-count.ts", ...flags));
    const { parts, ended } = await cluster.output(cluster.begin("word-count.ts", ...flags, "-R3"));
    expect(parts).toEqual(await folder.expected("word-count.ts", 3));
    const [, maps] = /"mapTasks":(\d+).*"cacheReason":"the number of part/.exec(ended.stdout)!;
    expect(ended.stdout).toContain(`"CACHED_MAP_TASKS":${maps},"CACHED_REDUCE_TASKS":0`);
  });

  test("loads the job's module anew for each run", async () => {
    const before = `import { readFileSync } from "node:fs";
const price = (globalThis.price ??= Number(readFileSync(${JSON.stringify(folder.at("price"))})));`;
    const definition = `input: text(), intermediate: { key: string(), value: int() },
  map: (_position, _line, emit) => emit("least", price), reduce: min,`;
    folder.write("priced.ts", jobFile({ before, definition }));
    for (const price of ["1", "2"]) {
      folder.write("price", price);
      const { parts } = await cluster.output(cluster.begin("priced.ts"));
      expect(parts.join("")).toBe(`least\t${price}\n`);
    }
  });

  test("shows why a job has failed, even after very much console output", async () => {
    folder.write(
      "talks.ts",
      jobFile({
        definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map() {
    for (let i = 0; i < 20; i++) console.log("x".repeat(3300));
    throw new Error("no more words");
  },
  reduce: sum,`,
      }),
    );
    const { code, stderr } = await cluster.begin("talks.ts").command.ended();
    expect(code).toBe(1);
    expect(stderr).toMatch(/failed 4 times.*no more words/s);
    const [, id] = /Submitted as (j-[0-9a-f]+)/.exec(stderr)!;
    const status = await sheaf(folder.path, "status", id!, "--masters", cluster.address);
    expect(status).toMatchObject({ code: 0, stdout: expect.stringContaining("no more words") });
  });

  test("fails a job whose sample cannot be read, and leaves no files", async () => {
    folder.write(
      "unsampled.ts",
      jobFile({
        definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  partition: range(),
  map() { process.exit(7); },
  reduce: sum,`,
      }),
    );
    const begun = cluster.begin("unsampled.ts");
    const { code, stderr } = await begun.command.ended();
    expect(code).toBe(1);
    expect(stderr).toContain("Cannot sample the input");
    expect(stderr).toContain("process.exit(7)");
    expect(cluster.left(begun.output)).toEqual([]);
  });

  test("skips and stores bad records, and shows the console output", async () => {
    folder.write(
      "picky.ts",
      jobFile({
        definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    if (line.startsWith("the line h of")) throw new Error("not this one");
    if (line.startsWith("the line gh")) console.log("seen:", line);
    emit(line, 1);
  },
  reduce: sum,`,
      }),
    );
    const begun = cluster.begin("picky.ts", "--skip-bad-records", "1000");
    const { parts, ended } = await cluster.output(begun);
    const here = await folder.run({ job: "picky.ts", skipBadRecords: 1000, splitBytes: 4096 });
    expect(parts).toEqual(here.parts);
    // The number of failed attempts may differ, but not what the successful ones have written.
    const side = (output: string, name: string) =>
      readdirSync(join(output, name))
        .filter((file) => !file.includes(".attempt-"))
        .map((file) => [file, readFileSync(join(output, name, file), "utf8")]);
    expect(side(begun.output, "_bad").length).toBeGreaterThan(0);
    for (const name of ["_bad", "_logs"]) {
      expect(side(begun.output, name)).toEqual(side(here.result.output, name));
    }
    const id = /Submitted as (j-[0-9a-f]+)/.exec(ended.stderr)![1]!;
    const logs = await sheaf(folder.path, "logs", id, "--masters", cluster.address);
    expect(logs.stdout).toContain("seen: the line gh");
  });

  test("writes the result of -o - to the standard output of the client, and leaves no files", async () => {
    const words = ["run", "picky.ts", "in", "-o", "-", "--skip-bad-records", "1000"];
    const files = readdirSync(folder.path);
    const there = await sheaf(folder.path, ...words, "--masters", cluster.address);
    const here = await sheaf(folder.path, ...words);
    expect(there).toMatchObject({ code: 0, stdout: here.stdout });
    expect(there.stdout).toContain("the line");
    expect(there.stderr).toContain("not this one");
    expect(readdirSync(folder.path)).toEqual(files);
  });

  test("keeps all console output of a failed attempt", async () => {
    folder.write(
      "recovers.ts",
      jobFile({
        before: `import { mkdirSync } from "node:fs";
function isFirst() {
  try { mkdirSync(${JSON.stringify(folder.at("was-there"))}); return true; } catch { return false; }
}`,
        definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    if (isFirst()) {
      for (let i = 0; i < 30; i++) console.log("said", i);
      throw new Error("once");
    }
    emit(line, 1);
  },
  reduce: sum,`,
      }),
    );
    const begun = cluster.begin("recovers.ts");
    const { ended } = await cluster.output(begun);
    const said = Array.from({ length: 30 }, (_, i) => `said ${i}\n`).join("");
    const names = readdirSync(join(begun.output, "_logs"));
    expect(names).toEqual([expect.stringMatching(/^map-\d{5}\.attempt-0\.log$/)]);
    expect(readFileSync(join(begun.output, "_logs", names[0]!), "utf8")).toBe(said);
    const id = /Submitted as (j-[0-9a-f]+)/.exec(ended.stderr)![1]!;
    const logs = await sheaf(folder.path, "logs", id, "--masters", cluster.address, "--json");
    expect(JSON.parse(logs.stdout)).toMatchObject({ attempt: 0, text: said });
  });

  // Other systems do not allow such names.
  test.runIf(process.platform === "linux")("reads files whose names are not UTF-8", async () => {
    const job = jobFile({
      definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map({ path }, _line, emit) { emit(path, 1); },
  reduce: sum,`,
    });
    folder.write("paths.ts", job);
    folder.write("old/a.txt", "a\n");
    writeFileSync(Buffer.concat([Buffer.from(folder.at("old/caf")), Buffer.of(0xe9)]), "b\nc\n");
    const { parts } = await cluster.output(cluster.begin("paths.ts", "old"));
    expect(parts.join("")).toContain("caf%E9\t2\n");
    const here = await folder.run({ job: "paths.ts", inputs: ["in", "old"] });
    expect(parts).toEqual(here.parts);
  });

  test("runs a repeated job in new threads", async () => {
    const job = jobFile({
      before: 'import { randomUUID } from "node:crypto";\nconst THREAD = randomUUID();',
      definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, _line, emit) { emit(THREAD, 1); },
  reduce: sum,`,
    });
    folder.write("threads.ts", job);
    const threads = async (variable: string): Promise<string[]> => {
      const begun = cluster.begin("threads.ts", "--env", `VARIABLE=${variable}`);
      const { parts } = await cluster.output(begun);
      return parts.flatMap((part) => part.match(/^[-0-9a-f]{36}/gm) ?? []);
    };
    const first = new Set(await threads("1"));
    expect(first.size).toBeGreaterThan(0);
    expect((await threads("1")).some((thread) => first.has(thread))).toBe(false);
  });

  test("keeps counters and params with any names", async () => {
    folder.write("odd/text.txt", "__proto__ constructor __proto__\n");
    folder.write(
      "odd.ts",
      `import { defineJob, identity, int, outputOf, pipeline, string, sum, text } from "sheaf";
const validate = (value) => ({ value });
const params = { "~standard": { version: 1, vendor: "test", validate } };
const words = defineJob({
  params,
  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit, { count, params }) {
    for (const word of [...line.split(" "), ...Object.keys(params), "toString"]) emit(word, 1);
    for (const word of line.split(" ")) count(word);
  },
  reduce: sum,
});
const counted = defineJob({
  input: outputOf(words),
  intermediate: { key: string(), value: int() },
  map: (word, _n, emit, { previous }) => emit(word, previous[word] ?? 0),
  reduce: identity,
});
export default pipeline(words).step(counted);
`,
    );
    const begun = cluster.beginOn(folder.at("odd"), "odd.ts", "--param", "__proto__=1", "--json");
    const { parts, ended } = await cluster.output(begun);
    const lines = parts.join("").split("\n").filter(Boolean).sort();
    expect(lines).toEqual(["__proto__\t2", "constructor\t1", "toString\t0"]);
    const events = ended.stdout
      .split("\n")
      .filter(Boolean)
      .map((line) => JSON.parse(line));
    const { steps } = events.at(-1).result;
    expect(Object.entries(steps[0].counters.user)).toEqual([
      ["__proto__", 2],
      ["constructor", 1],
    ]);
  });

  test("refuses an output with data", async () => {
    const first = cluster.begin("word-count.ts", "--quiet");
    await cluster.output(first);
    const words = ["run", "word-count.ts", folder.at("in"), "-o", first.output];
    const { code, stderr } = await sheaf(folder.path, ...words, "--masters", cluster.address);
    expect(code).toBe(2);
    expect(stderr).toContain("--overwrite");
  });

  test("lists its jobs and its workers", async () => {
    const jobs = await sheaf(folder.path, "jobs", "--masters", cluster.address);
    expect(jobs.code).toBe(0);
    expect(jobs.stdout).toContain("word-count");
    const status = await sheaf(folder.path, "cluster", "--masters", cluster.address);
    for (const name of ["w1", "w2", "w3"]) expect(status.stdout).toContain(name);
  });
});

describe("when machines die", () => {
  const kept = ReusableCluster.forTests();
  let folder: ClusterFolder;
  let cluster: ClusterProcesses;
  let gated: GatedJob;
  beforeEach(async () => {
    folder = kept.folder;
    cluster = await kept.get(3);
  });

  /** A worker that runs a waiting task of this phase. */
  function waiting(phase: StartedAttempt["phase"]): Command {
    const pids = gated.marks().flatMap((mark) => (mark.phase === phase ? [mark.pid] : []));
    return cluster.workers.find(({ process }) => pids.includes(process.pid!))!;
  }

  /** Starts a job, and waits until this many of its tasks are waiting. */
  async function beginGated(phase: StartedAttempt["phase"], tasks: number) {
    gated = new GatedJob(folder, phase, phase);
    const begun = cluster.begin(gated.file, "--quiet");
    await gated.reached(tasks);
    return begun;
  }

  test.each([
    ["map", 3],
    ["reduce", 2],
  ] as const)(
    "a worker killed in the middle of a %s task costs nothing but time",
    async (phase, tasks) => {
      const begun = await beginGated(phase, tasks);
      const victim = waiting(phase);
      victim.process.kill("SIGKILL");
      await victim.ended();
      gated.open();
      const { parts } = await cluster.output(begun);
      expect(parts).toEqual(await folder.expected());
      expect(cluster.master.stderr).toContain("it is lost");
    },
  );

  test("the job continues with new workers if all are killed", async () => {
    const begun = await beginGated("map", 3);
    for (const { process } of cluster.workers) process.kill("SIGKILL");
    await cluster.addWorker();
    gated.open();
    expect((await cluster.output(begun)).parts).toEqual(await folder.expected());
  });

  test("a worker that was suspended for too long starts a new incarnation", async () => {
    const begun = await beginGated("map", 3);
    const sleeper = waiting("map");
    sleeper.process.kill("SIGSTOP");
    await cluster.master.shows("it is lost");
    gated.open();
    const { parts } = await cluster.output(begun);
    expect(parts).toEqual(await folder.expected());
    sleeper.process.kill("SIGCONT");
    await sleeper.shows("registers again");
  });

  test("the first Ctrl-C cancels the job, and leaves no files", async () => {
    const begun = await beginGated("map", 1);
    begun.command.process.kill("SIGINT");
    const { code } = await begun.command.ended();
    expect(code).toBe(130);
    expect(cluster.left(begun.output)).toEqual([]);
  });

  test("a job continues without its client", async () => {
    const begun = await beginGated("map", 1);
    begun.command.process.kill("SIGKILL");
    await begun.command.ended();
    gated.open();
    const [youngest] = await cluster.jobs();
    const status = ["status", youngest!.job, "--follow", "--masters", cluster.address];
    expect((await sheaf(folder.path, ...status)).code).toBe(0);
    expect(readdirSync(begun.output)).toContain("_SUCCESS");
  });
});

/**
 * `sheaf replay`: a failure of a real run, run again by a process of its own with the command that
 * the error names.
 */

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestBucket } from "../support/s3/bucket.ts";
import { DEBUGGER } from "./support/debugger.ts";
import { KeptFolder } from "./support/kept-folder.ts";
import { jobFile } from "./support/run-folder.ts";

const PRICES = jobFile({
  definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    emit("lines", 1);
    console.log("now", line);
    emit("price", Number(line.split(" ")[1].trim()));
  },
  reduce: sum,`,
});
const LINES = "apple 3\npear 4\nbroken\nplum 5\nlost\n";

describe("sheaf replay", () => {
  test("runs the record that failed, with what it emits and prints, and writes nothing", async () => {
    using folder = new KeptFolder({ "job.ts": PRICES, "in/a.txt": LINES });
    const command = await folder.failure("--max-attempts", "4");
    expect(command).toEqual(["replay", expect.stringMatching(/^r-[0-9a-f]{16}$/), "map/0"]);
    const temporary = folder.at("tmp");
    mkdirSync(temporary);
    const { code, stdout, stderr } = await folder.sheaf(command, { TMPDIR: temporary });
    expect(stdout).toBe(
      `The record: broken\n  in ${folder.at("in/a.txt")}, at byte 15\n\n` +
        "emit('lines', 1)\nnow broken\n",
    );
    expect(stderr).toMatch(/error: TypeError: .*\n\s+at map \(job\.ts:8:45\)/);
    expect(stderr).toContain('>  8 |     emit("price", Number(line.split(" ")[1].trim()));');
    expect(code).toBe(1);
    expect(folder.has("out")).toBe(false);
    expect(readdirSync(temporary).filter((name) => name.startsWith("sheaf-"))).toEqual([]);
  });

  test("alone runs the last failure, and --whole-task also the records before it", async () => {
    using folder = new KeptFolder({ "job.ts": PRICES, "in/a.txt": LINES });
    await folder.failure();
    const { stdout } = await folder.sheaf(["replay", "--whole-task"]);
    expect(stdout).toBe(
      "now apple 3\nnow pear 4\nnow broken\n\n" +
        `The record: broken\n  in ${folder.at("in/a.txt")}, at byte 15\n\nemit('lines', 1)\n`,
    );
  });

  test("--new-code says whether a change helps; without it, the code is that of then", async () => {
    using folder = new KeptFolder({ "job.ts": PRICES, "in/a.txt": LINES });
    const command = await folder.failure();
    folder.write("job.ts", PRICES.replace("[1].trim()", '[1] ?? "0"'));
    const then = await folder.sheaf(command);
    expect(then.stderr).toContain("job.ts changed after the run. This runs the original code");
    expect(then.code).toBe(1);
    const now = await folder.sheaf([...command, "--new-code"]);
    expect(now.stdout).toMatch(/now broken\nemit\('price', 0\)\n$/);
    expect(now.stderr).toContain(
      "Nothing failed this time: map has returned, after 2 calls of emit.",
    );
    expect(now.code).toBe(0);
  });

  test("refuses an input that has changed, by name; one that has grown is the same", async () => {
    using folder = new KeptFolder({ "job.ts": PRICES, "in/a.txt": LINES, "in/b.txt": "fig 1\n" });
    const command = await folder.failure();
    writeFileSync(folder.at("in/a.txt"), "more 1\n", { flag: "a" });
    expect((await folder.sheaf(command)).stdout).toContain("The record: broken");
    folder.write("in/a.txt", LINES.toUpperCase());
    rmSync(folder.at("in/b.txt"));
    const { code, stdout, stderr } = await folder.sheaf(command);
    expect(stderr).toContain(`${folder.at("in/a.txt")} was written to\n`);
    expect(stderr).toContain(`${folder.at("in/b.txt")} cannot be opened any more\n`);
    expect(stdout).toBe("");
    expect(code).toBe(1);
  });

  test("runs a record of _bad/ by its line", async () => {
    using folder = new KeptFolder({ "job.ts": PRICES, "in/a.txt": LINES });
    const flags = ["--skip-bad-records", "5"];
    const ran = await folder.sheaf(["run", "job.ts", "in", "-o", "out", ...flags]);
    expect(ran.stderr).toContain("to run one of them again: sheaf replay out/_bad\n");
    expect(ran.code).toBe(0);
    const first = await folder.sheaf(["replay", "out/_bad"]);
    expect(first.stdout).toContain("The record: broken\n");
    const second = await folder.sheaf(["replay", "out/_bad/map-00000.ndjson:2"]);
    expect(second.stdout).toContain("The record: lost\n");
    expect(second.code).toBe(1);
    const beyond = await folder.sheaf(["replay", "out/_bad/map-00000.ndjson:3"]);
    expect(beyond.stderr).toContain("has 2 lines, not 3");
    expect(beyond.code).toBe(2);
  });

  test("finds the lines of _bad/ in the order of the input, also if the task was divided", async () => {
    const job = jobFile({
      definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, _emit, { attempt }) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    appendFileSync("tasks", attempt.task + "\\n");
    if (line.startsWith("bad")) throw new Error(line);
  },
  reduce: sum,`,
    });
    const lines = Array.from({ length: 40 }, (_, i) => `${i % 5 === 4 ? "bad" : "good"} ${i}`);
    using folder = new KeptFolder({ "job.ts": job, "in/a.txt": `${lines.join("\n")}\n` });
    const flags = ["--skip-bad-records", "8", "--slots", "3"];
    const ran = await folder.sheaf(["run", "job.ts", "in", "-o", "out", ...flags]);
    expect(ran.code, ran.stderr).toBe(0);
    expect(new Set(folder.read("tasks").trim().split("\n")).size).toBeGreaterThan(1);
    expect(readdirSync(folder.at("out/_bad"))).toEqual(["map-00000.ndjson"]);
    const written = folder.read("out/_bad/map-00000.ndjson").trim().split("\n");
    expect(written.map((line) => JSON.parse(line) as object)).toMatchObject(
      lines.filter((line) => line.startsWith("bad")).map((record) => ({ task: 0, record })),
    );
    const last = await folder.sheaf(["replay", "out/_bad/map-00000.ndjson:8"]);
    expect(last.stdout).toContain("The record: bad 39\n");
  });

  test("runs a key that failed in reduce, however large the other keys are", async () => {
    const job = jobFile({
      definition: `  input: text(),
  intermediate: { key: string(), value: string() },
  map(_position, line, emit) {
    for (let i = 0; i < 9; i++) emit("a large key", line.repeat(2 ** 21 - i));
    emit("key", "1");
    emit("key", "two");
  },
  reduce(key, values, emit) {
    if (key === "key") for (const value of values) emit(BigInt(value).toString());
  },`,
    });
    using folder = new KeptFolder({ "job.ts": job, "in/a.txt": "x\n" });
    const command = await folder.failure("-R", "1");
    const { code, stdout, stderr } = await folder.sheaf(command);
    expect(stdout).toBe("The record: key 'key'\n\nemit('1')\n");
    expect(stderr).toContain("SyntaxError: Cannot convert two to a BigInt");
    expect(code).toBe(1);
  });

  test("runs a key that is too large to be kept with its first values, and says so", async () => {
    const job = jobFile({
      definition: `  input: text(),
  intermediate: { key: string(), value: string() },
  map(_position, line, emit) {
    for (let i = 0; i < 20; i++) emit("key", i + line.repeat(2 ** 20));
  },
  reduce(_key, values, emit) {
    for (const value of values) if (value.startsWith("3")) throw new Error("three");
  },`,
    });
    using folder = new KeptFolder({ "job.ts": job, "in/a.txt": "x\n" });
    const { code, stderr } = await folder.sheaf(await folder.failure("-R", "1"));
    expect(stderr).toContain("This runs reduce with the first 15 values.");
    expect(stderr).toContain("Error: three");
    expect(code).toBe(1);
  });

  test("runs a record of a later step, whose input is gone after the run", async () => {
    const job = `import { defineJob, identity, outputOf, pipeline, string, text } from "sheaf";
const first = defineJob({
  input: text(),
  intermediate: { key: string(), value: string() },
  map: (_position, line, emit) => emit(line, "from the first step"),
  reduce: identity,
});
const second = defineJob({
  input: outputOf(first),
  intermediate: { key: string(), value: string() },
  map(key, value, emit) {
    if (key === "broken") process.exit(0);
    emit(key, value);
  },
  reduce: identity,
});
export default pipeline(first).step(second);
`;
    using folder = new KeptFolder({ "job.ts": job, "in/a.txt": LINES });
    const { code, stdout, stderr } = await folder.sheaf(await folder.failure("-R", "1"));
    expect(stdout).toBe(
      "The record: 'broken' 'from the first step'\n" +
        "  in partition 0 of the output of step 1, at record 1\n\n",
    );
    expect(stderr).toMatch(/The job's code called process\.exit\(0\)\.\n\s+at map \(job\.ts:12:/);
    expect(stderr).not.toContain("nothing was written");
    expect(code).toBe(1);
  });

  test("stops in a debugger before the function, and at breakpoints in the job's .ts", async () => {
    using folder = new KeptFolder({
      "job.ts": PRICES,
      "in/a.txt": LINES,
      "debugger.mjs": DEBUGGER,
    });
    const command = await folder.failure();
    const preload = `--inspect=127.0.0.1:0 --import ${folder.at("debugger.mjs")}`;
    const { stdout } = await folder.sheaf(command, { NODE_OPTIONS: preload });
    const line = PRICES.split("\n").findIndex((text) => text.includes(".split("));
    expect(stdout).toContain("paused before the job's function\n");
    expect(stdout).toContain(`paused at ${folder.at("job.ts")}:${line}, where line is broken\n`);
  });

  test("has what --param gave, and nothing of the environment", async () => {
    const job = PRICES.replace("defineJob({", "defineJob({ params: PARAMS,").replace(
      "(_position, line, emit) {",
      "(_position, line, emit, { params }) { console.log(params.word, process.env.SECRET);",
    );
    const schema = `const PARAMS = { "~standard": { version: 1 as const, vendor: "test",
  validate: (value: unknown) => ({ value: value as { word: string } }) } };\n`;
    const text = job.replace("export default", `${schema}export default`);
    using folder = new KeptFolder({ "job.ts": text, "in/a.txt": "broken\n" });
    const command = await folder.failure("--param", "word=fig", "--env", "SECRET=tree-7391");
    const [name] = readdirSync(folder.at("history/replays"));
    const kept = readFileSync(folder.at(`history/replays/${name}`), "latin1");
    expect(kept).not.toContain("tree-7391");
    const without = await folder.sheaf(command);
    expect(without.stdout).toContain("fig undefined\n");
    expect(without.stderr).toContain("The run had set SECRET with --env");
    const given = await folder.sheaf([...command, "--env", "SECRET=given"]);
    expect(given.stdout).toContain("fig given\n");
  });
});

describe("sheaf replay of input on S3", () => {
  let bucket: TestBucket;
  beforeAll(async () => {
    bucket = await TestBucket.open();
    bucket.enter();
  });
  afterAll(() => bucket.close());

  test("reads the object again, unless it is another one now", async () => {
    using folder = new KeptFolder({ "job.ts": PRICES });
    await bucket.put("in/a.txt", LINES);
    const call = ["run", "job.ts", bucket.url("in/"), "-o", bucket.url("out"), "-q"];
    const { stderr } = await folder.sheaf([...call, "--skip-bad-records", "5"]);
    expect(stderr).toBe("");
    const bad = bucket.url("out/_bad/map-00000.ndjson:2");
    const same = await folder.sheaf(["replay", bad]);
    expect(same.stdout).toContain(`The record: lost\n  in ${bucket.url("in/a.txt")}, at byte 29\n`);
    await bucket.put("in/a.txt", LINES.toUpperCase());
    const other = await folder.sheaf(["replay", bad]);
    expect(other.stderr).toContain(`Cannot trust what was read from ${bucket.url("in/a.txt")}`);
    expect(other.code).toBe(1);
  });
});

describe("a run that fails", () => {
  const call = ["run", "job.ts", "in", "-o", "out", "-q", "--max-attempts", "2"];

  test("keeps nothing where SHEAF_HISTORY is off, and names no command", async () => {
    using folder = new KeptFolder({ "job.ts": PRICES, "in/a.txt": LINES });
    const off = { SHEAF_HISTORY: "off", XDG_STATE_HOME: folder.at("state") };
    const { code, stderr } = await folder.sheaf(call, off);
    expect(stderr).toMatch(/they are kept in _bad\/ of the output\.\n$/);
    expect(code).toBe(1);
    expect(folder.has("state")).toBe(false);
    const { code: refused, stderr: why } = await folder.sheaf(["replay"], off);
    expect(why).toContain('SHEAF_HISTORY is "off"');
    expect(refused).toBe(2);
  });

  test("fails as always where nothing can be kept", async () => {
    using folder = new KeptFolder({ "job.ts": PRICES, "in/a.txt": LINES, history: "a file" });
    const { code, stderr } = await folder.sheaf(call);
    expect(stderr).toMatch(/they are kept in _bad\/ of the output\.\n$/);
    expect(code).toBe(1);
  });
});

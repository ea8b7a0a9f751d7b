/** What a run with a cache keeps and takes. `cache-equality.test.ts` shows that none is stale. */

import { appendFileSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Command, sheaf } from "./support/command.ts";
import { type Changes, RunFolder, type RunResult } from "./support/run-folder.ts";

const CACHED = { cache: "cache", slots: 1, splitBytes: undefined as never } satisfies Changes;
const FRESH = { inline: true, splitBytes: undefined as never } satisfies Changes;
const IMPORTS = 'import * as fs from "node:fs";\nimport * as s from "sheaf";\n';
const COUNT = `${IMPORTS}export default s.from(s.text())
  .map((line) => ({ word: line.toUpperCase() }))
  .groupBy("word").count()
  .sortBy("count", "word");`;

/** Code that reads a file where the cache does not see it. */
const unseen = (path: string) => `unseen(${JSON.stringify(path)})`;
const UNSEEN = `\nimport { spawnSync } from "node:child_process";
const unseen = s.dependsOn({}, (path) => String(spawnSync("cat", [path]).stdout));`;

const hits = ({ result }: RunResult) => result.counters.task.CACHED_MAP_TASKS;
const warningsOf = ({ events }: RunResult) =>
  events.flatMap((event) => (event.type === "warning" ? [event.message] : []));

function filesOfCache(folder: RunFolder): string[] {
  const all = readdirSync(folder.at("cache"), { recursive: true, withFileTypes: true });
  return all.filter((it) => it.isFile()).map(({ parentPath, name }) => join(parentPath, name));
}

function damage(folder: RunFolder, isHead = false): void {
  for (const path of filesOfCache(folder).filter((it) => it.endsWith("head") === isHead)) {
    const bytes = readFileSync(path);
    bytes[bytes.length - 1]! ^= 1;
    writeFileSync(path, bytes);
  }
}

test("the commands say what the cache has, and why a step runs", async () => {
  using folder = new RunFolder({ "job.ts": COUNT, "in/a": "a\nb\n", "in/b": "b\n" });
  const flags = ["job.ts", "in", "-o", "out", "--overwrite", "--slots", "1", "--cache", "cache"];
  await sheaf(folder.path, "run", ...flags);
  expect(statSync(folder.at("cache/_sheaf-cache-1")).mode & 0o777).toBe(0o700);
  folder.write("in/c", "c\n");
  const added = "map: 2 of 3 tasks from the cache; the rest computed, because c is new";
  expect((await sheaf(folder.path, "explain", ...flags)).stdout).toContain(`cache  ${added}`);
  expect((await sheaf(folder.path, "run", ...flags)).stderr).toContain(`step 1: ${added}`);
  folder.write("job.ts", COUNT.replace("Upper", "Lower"));
  const edited = await sheaf(folder.path, "explain", ...flags);
  expect(edited.stdout).toContain("computed, because line 4 of job.ts changed");
  folder.write("cache/mine", "");
  const { stdout } = await sheaf(folder.path, "cache", "cache", "--clear");
  expect(stdout).toMatch(/^cache: no entries\n {2}removed +\d+ KB\n$/);
  expect(filesOfCache(folder)).toEqual([folder.at("cache/mine")]);
});

test("a damaged entry is a miss, and a cache that cannot be used costs no run", async () => {
  using folder = new RunFolder({ "job.ts": COUNT, "in/a": "a\nb\n", "in/b": "b\n" });
  const { parts } = await folder.run(CACHED);
  for (const isHead of [false, true]) {
    damage(folder, isHead);
    const again = await folder.run(CACHED);
    expect([again.parts, again.result.steps[1]!.counters.task.CACHED_MAP_TASKS]).toEqual([
      parts,
      0,
    ]);
    const started = again.events.find(({ type }) => type === "step-started");
    const words = isHead ? "its cache entry is damaged" : "does not have all";
    expect(started).toMatchObject({ cacheReason: expect.stringContaining(words) });
  }
  const without = await folder.run({ ...CACHED, cache: "job.ts" });
  expect(without.parts).toEqual(parts);
  expect(warningsOf(without)).toEqual([expect.stringContaining("The run continues without it")]);
  const inOutput = folder.run({ cache: "out/cache", output: folder.at("out") });
  await expect(inOutput).rejects.toThrow("each run replaces the output");
});

const THREE_STEPS = {
  dataset: `${IMPORTS}export default s.from(s.text()).groupBy((word) => ({ word })).count()
  .groupBy("count").aggregate((of) => ({ words: of.count() }))
  .groupBy("words").count().map((row) => ({ ...row, mark: "EDIT" }));`,
  pipeline: `${IMPORTS}const job = (input, mark) => s.defineJob({
  input,
  intermediate: { key: s.string(), value: s.int() },
  map: (key, value, emit) => emit(mark + (typeof key === "string" ? key : value), 1),
  reduce: s.sum,
});
const first = job(s.text(), "1");
const second = job(s.outputOf(first), "2");
export default s.pipeline(first).step(second).step(job(s.outputOf(second), "EDIT"));`,
};

test.each(Object.entries(THREE_STEPS))(
  "a %s computes the results again that a step needs and the cache has lost",
  async (_, program) => {
    using folder = new RunFolder({ "job.ts": program, "in/a": "a\nb\nc\n", "in/b": "b\n" });
    const edited = async (mark: string) => {
      folder.write("job.ts", program.replace("EDIT", mark));
      const again = await folder.run(CACHED);
      expect(again.parts).toEqual((await folder.run(FRESH)).parts);
      return warningsOf(again).map((message) => /step (\d) is missing/.exec(message)?.[1]);
    };
    expect(await edited("x")).toEqual([]);
    damage(folder);
    expect(await edited("y")).toEqual(["1", "2"]);
    expect(await edited("z")).toEqual([]);
  },
);

test("a cached join serves another R, but not a function that reads other fields", async () => {
  const job = `${IMPORTS}const rows = () => s.from(s.csv(), { path: "in/a.csv" }).distinct();
export default rows().fullJoin(rows(), "k", "k").map(([one, other]) => one.a + other.k);`;
  const lines = Array.from({ length: 40 }, (_, n) => `${n % 17},a${n},b${n}\n`);
  using folder = new RunFolder({ "in/a.csv": `k,a,b\n${lines.join("")}` });
  const cachedMaps = async (program: string, partitions: number) => {
    folder.write("job.ts", program);
    const own = { partitions, inputs: [], cwd: folder.path };
    const { parts, result } = await folder.run({ ...CACHED, ...own });
    expect(parts).toEqual((await folder.run({ ...FRESH, ...own })).parts);
    return result.steps.at(-1)!.counters.task.CACHED_MAP_TASKS;
  };
  await cachedMaps(job, 2);
  // Only the right side sends the same fields as before.
  expect(await cachedMaps(job.replace("one.a", "one.b"), 2)).toBe(1);
  const direct = job.replace(".distinct()", "");
  await cachedMaps(direct, 2);
  expect(await cachedMaps(direct, 3)).toBeGreaterThan(0);
});

test("a lost result that comes out differently stops the run once", async () => {
  using folder = new RunFolder({ "in/a": "a\n", word: "a" });
  const word = unseen(folder.at("word"));
  folder.write("job.ts", COUNT.replace("line.toUpperCase()", word) + UNSEEN);
  await folder.run(CACHED);
  folder.write("word", "longer");
  damage(folder);
  await expect(folder.run(CACHED)).rejects.toThrow("had lost a result of step 1");
  expect((await folder.run(CACHED)).text).toContain("longer");
});

test("an audit finds a stale result, and recompute replaces it", async () => {
  using folder = new RunFolder({ "in/a": "a\n", rate: "1" });
  const read = unseen(folder.at("rate"));
  folder.write("job.ts", `${IMPORTS}export default s.from(s.text()).map(() => ${read});${UNSEEN}`);
  await folder.run(CACHED);
  folder.write("rate", "2");
  const audited = await folder.run({ ...CACHED, audit: 1 });
  expect(warningsOf(audited).at(-1)).toContain("--recompute");
  expect((await folder.run({ ...CACHED, recompute: true })).text).toBe('"2"\n');
  const again = await folder.run(CACHED);
  expect([again.text, hits(again)]).toEqual(['"2"\n', 2]);
});

test("a source is kept only with its version, and a sink always runs", async () => {
  using folder = new RunFolder({ a: "1", b: "1", sunk: "" });
  const source = (
    version: string,
  ) => `${IMPORTS}const at = (name) => ${JSON.stringify(folder.path)} + "/" + name;
const read = (name) => fs.readFileSync(at(name), "utf8");
export default s.from(s.source({ pieces: () => ["a", "b"], read: (name) => [+read(name)], ${version} }))
  .aggregate((of) => ({ sum: of.sum((n) => n) }))
  .write(s.sinkOutput({ async write(all) { for await (const [[, { sum }]] of all) fs.appendFileSync(at("sunk"), sum + " "); } }));`;
  const run = async () => hits(await folder.run({ ...CACHED, inputs: [] }));
  folder.write("job.ts", source(""));
  expect([await run(), await run()]).toEqual([0, 0]);
  folder.write("job.ts", source("version: read"));
  await run();
  folder.write("b", "5");
  expect([await run(), await run()]).toEqual([1, 2]);
  expect(folder.read("sunk")).toBe("2 2 2 6 6 ");
});

test.each([
  ["const rate = setTimeout(60_000, 1, { ref: false });", "rate.then", "await it at the top level"],
  ["const load = createRequire(import.meta.url);", 'load("./rate.json")', "line 6 of job.ts loads"],
  ["const make = createRequire, u = import.meta.url;", 'make(u)("./rate.json")', "line 6 of job"],
  ["", "line && (() => import(line))", "line 6 of job.ts loads a file while it runs"],
])("a step is computed if its values are still to come: %s %s", async (before, value, reason) => {
  const job = (wrap: string) => `${IMPORTS}import { createRequire } from "node:module";
import { setTimeout } from "node:timers/promises";
${before}
export default s.from(s.text()).map(${wrap}(line) => typeof (${value})));`;
  using folder = new RunFolder({ "job.ts": job("("), "in/a": "a\n", "rate.json": "1" });
  const started = (await folder.run(CACHED)).events.find(({ type }) => type === "step-started");
  expect(started).toMatchObject({ cacheReason: expect.stringContaining(reason) });
  expect(hits(await folder.run(CACHED))).toBe(0);
  folder.write("job.ts", job('s.dependsOn({ files: ["rate.json"] }, '));
  await folder.run(CACHED);
  expect(hits(await folder.run(CACHED))).toBeGreaterThan(0);
});

test("a file that the module reads, or names by a URL, costs only the steps that use it", async () => {
  const job = `const table = fs.readFileSync(new URL("./table", import.meta.url), "utf8");
${COUNT.replace(/;$/, "")}.map((row) => table + fs.readFileSync(new URL("./end", import.meta.url)));`;
  using folder = new RunFolder({ "job.ts": job, "in/a": "a\n", table: "1", end: "2" });
  await folder.run(CACHED);
  for (const name of ["table", "end"]) folder.write(name, "3");
  const { text, result } = await folder.run(CACHED);
  expect([text, result.steps[0]!.counters.task.CACHED_MAP_TASKS]).toEqual(['"33"\n', 1]);
});

test.each([
  ...Object.values(THREE_STEPS),
  THREE_STEPS.dataset.replace(
    /\.map\((.*)\);$/,
    ".map(last);\nfunction last(row) { return ($1)(row); }",
  ),
])(
  "an edit of a later function keeps a step that reaches an opaque object: %#",
  async (program) => {
    const job = `const opaque = new TextDecoder();\n${program}`
      .replace("({ word })", "({ word: opaque && word })")
      .replace("emit(mark", "opaque && emit(mark")
      .replace(
        'job(s.outputOf(second), "EDIT")',
        `s.defineJob({ input: s.outputOf(second), intermediate: { key: s.string(), value: s.int() },
        map(key, n, emit) { emit(key + "EDIT", n); }, reduce: s.sum })`,
      );
    using folder = new RunFolder({ "job.ts": job, "in/a": "a\nb\n" });
    await folder.run(CACHED);
    folder.write("job.ts", job.replace("EDIT", "OTHER"));
    const { result, parts } = await folder.run(CACHED);
    expect(parts).toEqual((await folder.run(FRESH)).parts);
    expect(result.steps[0]!.counters.task.CACHED_MAP_TASKS).toBe(1);
  },
);

test("the files that the planner opens do not count as the module's", async () => {
  const job = `const opaque = new TextDecoder();
${COUNT.replace("line.to", "opaque && line.to").replace(/;$/, "")}.map((row) => row.word);`;
  using folder = new RunFolder({ "job.ts": job, "in/a": "a\n" });
  // Only the first run writes into this folder while it plans.
  const env = { ...process.env, SHEAF_CACHE: folder.at("code") };
  const words = ["run", "job.ts", "in", "-o", "out", "--overwrite", "--cache", "cache"];
  const run = () => new Command(folder.path, words, false, env).ended();
  await run();
  expect((await run()).stderr).toMatch(/step 1: all \d+ tasks from the cache/);
});

test("a combiner that rounds keeps the splits of a run without the cache", async () => {
  const job = `${IMPORTS}export default s.defineJob({
  input: s.text(), intermediate: { key: s.int(), value: s.float() },
  map: (_, line, emit) => emit(0, +line), combine: (a, b) => a + b, reduce: s.sum,
});`;
  using folder = new RunFolder({ "job.ts": job, "in/a": "1e16\n", "in/b": "1\n1\n" });
  const fresh = await folder.run({ ...CACHED, cache: undefined as never });
  expect((await folder.run(CACHED)).parts).toEqual(fresh.parts);
});

test.each([
  ["s.text()", "line.length", ""],
  ["s.csv()", "line.text.length", "text,more\n"],
])(
  "a grown log of %s costs its end, unless other bytes have changed",
  async (format, value, head) => {
    const job = `${IMPORTS}export default s.defineJob({
  input: ${format}, intermediate: { key: s.int(), value: s.int() },
  map: (_, line, emit) => emit(${value}, 1), reduce: s.sum,
});`;
    const line = `${"x".repeat(990)},"y"\n`;
    // Its last line is not complete.
    using folder = new RunFolder({ "job.ts": job, "in/log": `${head}${line.repeat(3000)}x,y` });
    await folder.run(CACHED);
    appendFileSync(folder.at("in/log"), `y\n${line}`);
    const grown = await folder.run(CACHED);
    expect([grown.parts, hits(grown)]).toEqual([(await folder.run(FRESH)).parts, 2]);
    const text = folder.read("in/log");
    const at = text.indexOf("xxxxx", 500_000);
    folder.write("in/log", `${text.slice(0, at)}x,x\nx${text.slice(at + 5)}${line}`);
    const changed = await folder.run(CACHED);
    expect([changed.parts, hits(changed)]).toEqual([(await folder.run(FRESH)).parts, 0]);
  },
);

/** Notes each call. Without the file `open`, the call for "c" does not return. */
const CALL = `async function call(line, count) {
  fs.appendFileSync("calls", line);
  count("calls");
  while (line === "c" && !unseen("open")) await new Promise((end) => setTimeout(end, 1000));
  if (line === "e" && !unseen("mended")) throw new Error("No e.");
  return line + line;
}${UNSEEN}`;

test("slow calls outlive kill -9, and more input", async () => {
  const job = `${IMPORTS}${CALL}
export default s.from(s.text()).mapAsync((line, { count }) => call(line, count), { concurrency: 1 });`;
  using folder = new RunFolder({ "job.ts": job, "in/a": "a\nb\nc\n" });
  const words = ["run", "job.ts", "in", "-o", "out.txt", "--slots", "1", "--cache", "cache"];
  const killed = new Command(folder.path, words);
  const hasJournal = () => filesOfCache(folder).some((path) => /\d-[0-9a-f]{16}$/.test(path));
  await expect.poll(() => folder.has("cache") && hasJournal()).toBe(true);
  killed.process.kill("SIGKILL");
  await killed.ended();
  folder.write("open", "1");
  folder.write("calls", "");
  appendFileSync(folder.at("in/a"), "d\n");
  const { stderr } = await sheaf(folder.path, ...words);
  expect(folder.read("out.txt")).toBe("aa\nbb\ncc\ndd\n");
  expect(folder.read("calls")).toMatch(/^b?cd$/);
  expect(stderr).toMatch(/slow calls? from the cache.*calls +4/s);
});

test("a job makes only those calls again that have failed", async () => {
  const job = `${IMPORTS}${CALL}
export default s.defineJob({
  input: s.text(), intermediate: { key: s.string(), value: s.int() }, calls: { retries: 0 },
  map: async (_, line, emit, { count }) => emit(await call(line, count), 1), reduce: s.sum,
});`;
  using folder = new RunFolder({ "job.ts": job, "in/a": "a\nb\ne\n" });
  const flags = ["--slots", "1", "--cache", "cache", "--skip-bad-records", "1"];
  await sheaf(folder.path, "run", "job.ts", "in", "-o", "first", ...flags);
  folder.write("mended", "1");
  folder.write("in/a", "b\na\ne\n");
  folder.write("calls", "");
  await sheaf(folder.path, "run", "job.ts", "in", "-o", "second", ...flags);
  expect(folder.read("calls")).toBe("e");
  expect(folder.read("second/part-00000")).toBe("aa\t1\nbb\t1\nee\t1\n");
});

/** The cache and what no key shows: opaque values, the clock, randomness, files and servers. */

import { rmSync, symlinkSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { WebServer } from "../support/web-server.ts";
import { RunFolder } from "./support/run-folder.ts";

function projectOf(job: string, files: Record<string, string> = {}): RunFolder {
  const folder = new RunFolder({ "in/a": "a\n", "in/b": "b\n", rate: "1", ...files });
  folder.write(
    "job.ts",
    `import * as fs from "node:fs"; import * as s from "sheaf";
const lines = s.from(s.text()), RATE = ${JSON.stringify(folder.at("rate"))}, rate = () => fs.readFileSync(RATE, "utf8");
${job}`,
  );
  return folder;
}

async function cachedRun(folder: RunFolder) {
  const { text, events, result } = await folder.run({ cache: "cache", slots: 1, partitions: 1 });
  const steps = events.filter((event) => event.type === "step-started");
  const tasks = steps.reduce((sum, step) => sum + step.mapTasks + step.reduceTasks, 0);
  const { CACHED_MAP_TASKS, CACHED_REDUCE_TASKS, CACHED_CALLS } = result.counters.task;
  const computed = tasks - CACHED_MAP_TASKS - CACHED_REDUCE_TASKS;
  return {
    text,
    computed,
    calls: CACHED_CALLS,
    reasons: steps.map((it) => it.cacheReason).join("; "),
  };
}

test.each([
  ["read", "lines.map((line) => { const read = rate(); edit(); return line + read; })"],
  [
    "named",
    'lines.map(s.dependsOn({ files: [RATE] }, (line) => { const read = sh("cat " + RATE); edit(); return line + read; }))',
  ],
  [
    "read by slow calls",
    "lines.mapAsync(async (line) => { const read = rate(); edit(); return line + read; })",
  ],
])("keeps no result from a file that changes during the run: %s", async (_how, dataset) => {
  // As another program would, unseen.
  using folder = projectOf(`import { execSync } from "node:child_process";
const sh = (command) => String(execSync(command));
const edit = s.dependsOn({ version: 1 }, () => sh(\`! rm \${RATE}-edit || printf 2 > \${RATE}\`));
export default ${dataset};`);
  folder.write("in/a", "a\nc\n");
  folder.write("rate-edit", "");
  expect((await cachedRun(folder)).text).toContain("c2");
  folder.write("rate", "1");
  const { text, reasons } = await cachedRun(folder);
  expect(text.match(/\w+/g)).toEqual(["a1", "c1", "b1"]);
  expect(reasons).toContain("rate changed during a run");
});

test("keeps a result from a database with a write-ahead log", async () => {
  using folder = projectOf(`import { DatabaseSync } from "node:sqlite";
const db = s.resource(() => new DatabaseSync(RATE + ".db"));
export default lines.using({ db }).map((line, { db }) => line + db.prepare("select n from t").get().n);`);
  const db = new DatabaseSync(folder.at("rate.db"));
  db.exec("pragma journal_mode = wal; create table t as select 1 n");
  db.close();
  expect((await cachedRun(folder)).text).toContain("a1");
  expect((await cachedRun(folder)).computed).toBe(0);
});

const LATER_STEPS = ".distinct().sortBy((it) => it)";

test.each([
  ["", "lines.map(() => Date.now())", "job.ts:3 calls Date.now()"],
  ["", "lines.distinct().map(() => +new Date())", "calls new Date()"],
  [
    "",
    "lines.map(() => performance.timeOrigin + Number(process.getBuiltinModule('worker_threads').threadId))",
    "performance.timeOrigin",
  ],
  ["class Day extends Date {}", "lines.map(() => +new Day())", "calls new Date()"],
  ["const { random } = Math;", "lines.map(random)", "use Math.random()"],
  [
    'import { randomUUID } from "node:crypto";',
    "lines.mapAsync(async () => randomUUID())",
    "calls randomUUID()",
  ],
  [
    'import { randomUUIDv7 } from "node:crypto";',
    "lines.map(() => randomUUIDv7())",
    "calls randomUUIDv7()",
  ],
  [
    "",
    'lines.map(() => Intl.DateTimeFormat("en", { second: "numeric", fractionalSecondDigits: 3 }).format())',
    "format()",
  ],
  [
    'const clock = new Intl.DateTimeFormat("en", { second: "numeric", fractionalSecondDigits: 3 });',
    "lines.map((line) => clock.format(line[9]))",
    "format()",
  ],
  ["", "lines.using({ at: s.resource(() => Date.now()) }).map((_, { at }) => at)", "Date.now()"],
  ["class A { at = Date.now(); f = () => this.at }", "lines.map(new A().f)", "an opaque value"],
  [
    'import { exec } from "node:child_process"; import { promisify } from "node:util";',
    'lines.using({ id: s.resource(() => promisify(exec)("echo $$")) }).map((_, { id }) => id.stdout)',
    "calls exec()",
  ],
])("is computed in each run, and says why: %s %s", async (before, dataset, reason) => {
  using folder = projectOf(`${before} export default ${dataset}${LATER_STEPS};`);
  const [first, second] = [await cachedRun(folder), await cachedRun(folder)];
  for (const line of first.text.trim().split("\n")) expect(second.text).not.toContain(line);
  expect(second.reasons).toContain(reason);
});

test.each([
  ["let kept;", "lines.map(() => (kept ??= rate()))"],
  ["", "lines.distinct().map(() => rate())"],
  [
    "",
    'lines.using({ r: s.resource(() => fs.promises.readFile(RATE, "utf8")) }).map((_, { r }) => r)',
  ],
  ["", "lines.mapAsync(async () => String(await fs.createReadStream(RATE).toArray()))"],
  ["", "lines.using({ r: s.from([0]).map(() => rate()).asArray() }).map((_, { r }) => r[0])"],
  ["class A { r = rate(); f = () => this.r }", "lines.map(new A().f)"],
])("is cached until the file changes: %s %s", async (before, dataset) => {
  using folder = projectOf(`${before} export default ${dataset}${LATER_STEPS};`);
  await cachedRun(folder);
  expect(await cachedRun(folder)).toMatchObject({ text: '"1"\n', computed: 0 });
  folder.write("rate", "2");
  expect(await cachedRun(folder)).toMatchObject({
    text: '"2"\n',
    reasons: expect.stringContaining("rate changed"),
  });
});

test.each(["map", "mapAsync"])("two instances of a class share no result of %s", async (method) => {
  using folder =
    projectOf(`class Tag { constructor(tag) { this.tag = tag; } add = (line) => this.tag + line; }
const tagged = (tag) => s.from(s.text()).${method}(new Tag(tag).add).sortBy((it) => it);
export default s.outputs({ x: tagged("x"), y: tagged("y") });`);
  await cachedRun(folder);
  expect(await cachedRun(folder)).toMatchObject({ text: '"xa"\n"xb"\n"ya"\n"yb"\n', computed: 0 });
});

test("a link that the job resolves counts by its target", async () => {
  using folder = projectOf(
    'export default lines.map(() => fs.readFileSync(fs.realpathSync(RATE), "utf8")).distinct();',
  );
  for (const name of ["a", "b"]) {
    rmSync(folder.at("rate"));
    symlinkSync(folder.at(`in/${name}`), folder.at("rate"));
    expect((await cachedRun(folder)).text).toContain(name);
  }
});

test("a version vouches for the clock, and dates work as ever", async () => {
  using folder = projectOf(`const now = s.dependsOn({ version: 1 }, () => new Date());
export default lines.map(() => [now() instanceof Date, now().constructor === Date, Date.name, typeof Date(), new Date(2000, 1).getMonth()])
  .distinct();`);
  await cachedRun(folder);
  expect(await cachedRun(folder)).toMatchObject({
    text: '[true,true,"Date","string",1]\n',
    computed: 0,
  });
});

test("a server is asked again, except by slow calls, whose client may read the clock", async () => {
  await using server = await WebServer.start();
  const files = {
    "node_modules/client/index.js": `export const ask = async () => Date.now() && (await fetch("${server.url("rate")}")).text();`,
  };
  const head = 'import { ask } from "client"; export default lines';
  using once = projectOf(
    `${head}.using({ r: s.resource(ask) }).map((_, { r }) => r).distinct();`,
    files,
  );
  using each = projectOf(`${head}.mapAsync(ask).distinct();`, files);
  for (const rate of ["1", "2"]) {
    server.files.set("rate", rate);
    expect([(await cachedRun(once)).text, (await cachedRun(each)).text]).toEqual([
      `"${rate}"\n`,
      '"1"\n',
    ]);
  }
});

test.each(["{ version: rate() }", "{ files: [RATE] }"])(
  "slow calls are made again after a change of %s on another function of their tasks",
  async (declaration) => {
    await using server = await WebServer.start();
    using folder = projectOf(`const ask = async () => (await fetch("${server.url("rate")}")).text();
export default lines.mapAsync(ask).map(s.dependsOn(${declaration}, (it) => it)).distinct();`);
    for (const rate of ["1", "2"]) {
      server.files.set("rate", rate);
      folder.write("rate", rate);
      expect(await cachedRun(folder)).toMatchObject({ text: `"${rate}"\n`, calls: 0 });
    }
    folder.write("in/c", "c\n");
    expect(await cachedRun(folder)).toMatchObject({ text: '"2"\n', calls: 2 });
  },
);

test("a listing counts by the kinds of its entries too", async () => {
  using folder = projectOf(
    `const list = () => fs.readdirSync(RATE + "s", { withFileTypes: true });
export default lines.map(() => list()[0].isFile()).distinct();`,
    { "rates/a": "" },
  );
  expect((await cachedRun(folder)).text).toBe("true\n");
  rmSync(folder.at("rates/a"));
  folder.write("rates/a/b", "");
  expect((await cachedRun(folder)).text).toBe("false\n");
});

test("slow calls survive a further input, and a declaration that names nothing new", async () => {
  const job = (calls: string) =>
    `const ask = s.dependsOn({ version: 1 }, async (it) => it); export default lines${calls};`;
  using folder = projectOf(job(".mapAsync(ask).distinct()"));
  await cachedRun(folder);
  for (const calls of [
    '.concat(s.from(["c"])).mapAsync(ask).distinct()',
    ".mapAsync(ask).map(s.dependsOn({}, (it) => it + 1)).distinct()",
    ".mapAsync(ask).map(s.dependsOn({ version: 1 }, (it) => it + 2)).distinct()",
  ]) {
    folder.write("job.ts", folder.read("job.ts").replace(/const ask.*/, job(calls)));
    expect((await cachedRun(folder)).calls, calls).toBe(2);
  }
});

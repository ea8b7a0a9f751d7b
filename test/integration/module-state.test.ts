/** Samples and failed attempts leave nothing in a job's variables for the attempts that count. */

import { type JobEvent, run } from "sheaf";
import { expect, test } from "vitest";
import { RunFolder } from "./support/run-folder.ts";

const LINES = Array.from({ length: 3000 }, (_, index) => `${(index * 7919) % 10_007}`);
const HEAD = `import { defineJob, from, identity, int, range, string, text } from "sheaf";
import { existsSync, writeFileSync } from "node:fs";
const seen = new Set();
const isNew = (line) => !seen.has(line) && seen.add(line).size > 0;\n`;
const SORT = "export default from(text()).filter(isNew).sortBy((line) => line);";
const RANGE = `export default defineJob({ input: text(), intermediate: { key: string(), value: int() },
  map(_, line, emit) { if (isNew(line)) emit(line, 1); }, partition: range(), reduce: identity });`;

async function outcome(source: string, options: object) {
  using folder = new RunFolder({
    "in.txt": LINES.join("\n"),
    "job.ts": source,
    "seen.cjs": "module.exports = new Set();",
  });
  const events: JobEvent[] = [];
  const onEvent = (event: JobEvent) => events.push(event);
  const result = await run("job.ts", {
    cwd: folder.path,
    inputs: ["in.txt"],
    slots: 1,
    onEvent,
    ...options,
  });
  const records: unknown[] = [];
  for await (const record of result.records()) records.push(record);
  return { records, events, parts: result.parts.map((part) => part.records) };
}

test.each([
  ["a sort", HEAD + SORT, {}],
  ["a sort, inline", HEAD + SORT, { inline: true }],
  ["range()", HEAD + RANGE, {}],
  ["range(), inline", HEAD + RANGE, { inline: true }],
  [
    "a required module",
    HEAD.replace(
      "new Set()",
      'process.getBuiltinModule("module").createRequire(import.meta.url)("./seen.cjs")',
    ) + SORT,
    {},
  ],
  ["a global variable", HEAD.replace("= new Set", "= globalThis.seenLines ??= new Set") + SORT, {}],
])("the sample for %s takes no record away, and the run warns", async (_what, source, how) => {
  const { records, parts, events } = await outcome(source, { partitions: 3, ...how });
  expect(records).toHaveLength(LINES.length);
  expect(parts.filter((count) => count > 500)).toHaveLength(3);
  const message = expect.stringMatching(/^job.ts:4: "seen" changes .* distinct\(\)/);
  expect(events).toContainEqual({ type: "warning", message });
});

test("a second attempt does not see the variables of the first", async () => {
  const source = `${HEAD}export default from(text()).filter(isNew).map((line) => {
  const mark = import.meta.filename + ".failed";
  if (seen.size < 100 || existsSync(mark)) return line;
  writeFileSync(mark, "");
  throw new Error("once");
});`;
  const { records, events } = await outcome(source, {});
  expect(events.filter(({ type }) => type === "attempt-failed")).toHaveLength(1);
  expect(records).toEqual(LINES);
});

const BY_THREAD = `import { from } from "sheaf"; import { threadId } from "node:worker_threads";`;

test("from(array) has the planner's records in every thread", async () => {
  const source = `${BY_THREAD} export default from([1, 2, 3].map((n) => ({ n, threadId })));`;
  const { records } = await outcome(source, { inputs: [], slots: 2 });
  expect(records).toEqual([1, 2, 3].map((n) => ({ n, threadId: 0 })));
});

test("from(array) fails if threads have other records that cannot travel", async () => {
  const source = `${BY_THREAD} export default from([{ threadId, f() {} }]).select("threadId");`;
  await expect(outcome(source, { inputs: [] })).rejects.toThrow("the same dataset in every thread");
});

test("a run fails if a constant that has decided the plan differs in a thread", async () => {
  const source = `import { from, text } from "sheaf";
import { isMainThread } from "node:worker_threads";
if (!isMainThread) Object.defineProperty(Object.prototype, "column", { set() {} });
const config = {};
config.column = "a";
export default from(text(), { path: "in.txt" })
  .map((line) => ({ a: line, b: "" }))
  .map((r) => ({ a: r.a, b: r.b, value: Object.keys(config).length > 0 ? r.a : r.b }))
  .filter((r) => r.value !== "");`;
  await expect(outcome(source, { inputs: [] })).rejects.toThrow("the same code in every thread");
});

test.each(["set", "getOrInsert"])("what %s stores may differ in a thread", async (method) => {
  const source = `${BY_THREAD}
const ids = new Map(); ids.${method}("own", threadId);
const IS_MAIN = ids.get("own") === 0;
export default from([{ n: 1 }]).sortBy("n").map((r) => ({ v: IS_MAIN ? "main" : r.n }));`;
  expect((await outcome(source, { inputs: [], slots: 2 })).records).toEqual([{ v: 1 }]);
});

test("a loop disposes of what it declares with using", async () => {
  const source = `import { from, text } from "sheaf";
class Handle { closed = false; [Symbol.dispose]() { this.closed = true; } }
export default from(text(), { path: "in.txt" })
  .map(() => { const handle = new Handle(); for (using _ of [handle]); return handle.closed; })
  .distinct();`;
  expect((await outcome(source, { inputs: [] })).records).toEqual([true]);
});

test("a function that no rule relies on may differ in a thread", async () => {
  const source = `import { from, text } from "sheaf";
import { isMainThread } from "node:worker_threads";
const [ONE, TWO] = [1, 2];
export default from(text(), { path: "in.txt" })
  .sortBy((line) => line)
  .filter((line) => line === "0")
  .map(isMainThread ? (line) => line + ONE : (line) => [line, TWO].join());`;
  expect((await outcome(source, { inputs: [] })).records).toEqual(["0,2"]);
});

test("a constant at the end of a long chain is the same for the planner and the slots", async () => {
  const chain = Array.from({ length: 120 }, (_, at) => `const t${at + 1} = t${at};`).join("\n");
  const source = `import { from, text } from "sheaf";
const t0 = { k: 3 };
${chain}
export default from(text(), { path: "in.txt" })
  .filter((line) => line.length > t60.k)
  .map((line) => ({ line, size: line.length + t120.k }))
  .filter((r) => r.line === "7919");`;
  const { records } = await outcome(source, { inputs: [], slots: 2, mapTasks: 4 });
  expect(records).toEqual([{ line: "7919", size: 7 }]);
});

test("a function that is too deep to compile in the main thread runs as written", async () => {
  const source = `import { from, text } from "sheaf";
const times = (x) => x${" + x".repeat(779)};
export default from(text(), { path: "in.txt" })
  .map((line) => ({ line, size: times(line.length) }))
  .filter((r) => r.size === 780 && r.line === "0");`;
  const { records } = await outcome(source, { inputs: [], inline: true });
  expect(records).toEqual([{ line: "0", size: 780 }]);
});

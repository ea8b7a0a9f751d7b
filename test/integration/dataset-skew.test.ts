/** Hot keys use all partitions, large tables of joins keep to the memory, and no byte changes. */

import { writeFileSync } from "node:fs";
import { Worker } from "node:worker_threads";
import { expect, test, vi } from "vitest";
import { type Changes, RunFolder } from "./support/run-folder.ts";

const MIB = 2 ** 20;
const HEAD = `import { csv, from } from "sheaf";
const table = (path: string) => from(csv({ columns: { k: "int?", n: "int", text: "string" } }), { path });
const slowly = (row: { n: number }) => {
  let sum = 0;
  for (let i = row.n % 2000 === 0 ? 2e7 : 0; i > 0; i--) sum += i;
  return sum >= 0;
};
export default `;

function tableOf(length: number, keyOf: (n: number) => number | undefined, text = "") {
  const rows = Array.from({ length }, (_, n) => ({ k: keyOf(n), n }));
  return {
    rows,
    csv: `k,n,text\n${rows.map(({ k, n }) => `${k ?? ""},${n},t${text && text + n}\n`).join("")}`,
  };
}

/** The strings in each part, which has the same bytes in all these ways to run. */
async function partsOf(folder: RunFolder, partitions: number, ...ways: Changes[]) {
  const usual = { inputs: [], partitions, memoryBytes: 256 * MIB };
  const { parts } = await folder.run({ ...usual, slots: 1, splitBytes: 64 * MIB });
  for (const way of ways) expect((await folder.run({ ...usual, ...way })).parts).toEqual(parts);
  return parts.map((part) =>
    part
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line) as string),
  );
}

function expectEven(parts: readonly string[][]): void {
  const sizes = parts.map(({ length }) => length);
  expect(Math.max(...sizes)).toBeLessThan((1.6 * parts.flat().length) / parts.length);
}

test.each([
  ["a file", 40_000, "", 'table("a.csv").filter(slowly)'],
  ["large records", 96, "x".repeat(40_000), 'table("a.csv")'],
  ["one stored run", 9000, "", 'table("a.csv").take(9000)'],
])("a stable sort divides three keys among all partitions: %s", async (_, length, text, rows) => {
  const { rows: all, csv } = tableOf(length, (n) => (n * n + (n >> 3)) % 3, text.padEnd(10));
  const sorted = `${rows}.sortBy({ descending: "k" }).map((it) => it.n + it.text.slice(0, 0));`;
  using folder = new RunFolder({ "a.csv": csv, "job.ts": HEAD + sorted });
  const parts = await partsOf(folder, 8, { slots: 3, memoryBytes: 16 * MIB });
  expect(parts.flat()).toEqual(all.sort((a, b) => b.k! - a.k!).map(({ n }) => String(n)));
  expectEven(parts);
});

test("the sample of a sort into few partitions maps few records, and makes them even", async () => {
  const { csv } = tableOf(100_000, (n) => (n * 7919) % 100_003, "some text");
  const noted = `.map((it) => (it.n % 10 || process.getBuiltinModule("fs").appendFileSync(CALLS_FILE, "."), it))`;
  using folder = new RunFolder({ "a.csv": csv });
  const job = `${HEAD}table("a.csv")${noted}.sortBy("k").map((it) => it.text);`;
  folder.write("job.ts", job.replace("CALLS_FILE", JSON.stringify(folder.at("calls"))));
  expectEven(await partsOf(folder, 4));
  expect(folder.read("calls").length).toBeLessThan(11_000);
});

test("a shuffle join divides hot keys of both sides, and missing keys", async () => {
  const left = tableOf(20_000, (n) => [7, 7, undefined, n + 10][n % 4]);
  const right = tableOf(20_000, (n) => (n % 2 === 0 ? 13 : n));
  const pairs = `table("a.csv").filter(slowly).fullJoin(table("b.csv"), "k", "k")
    .map(([a, b]) => a?.n + " " + b?.n);`;
  using folder = new RunFolder({ "a.csv": left.csv, "b.csv": right.csv, "job.ts": HEAD + pairs });
  const cache = { cache: folder.at("cache") };
  await folder.run({ inputs: [], partitions: 3, ...cache });
  const parts = await partsOf(folder, 8, { slots: 3, memoryBytes: 16 * MIB }, cache, {
    inline: true,
  });
  const byKey = new Map<number | undefined, number[]>();
  for (const { k, n } of right.rows) byKey.get(k)?.push(n) ?? byKey.set(k, [n]);
  const keys = new Set(left.rows.map(({ k }) => k));
  const expected = [
    ...left.rows.flatMap(({ k, n }) => (byKey.get(k) ?? [undefined]).map((it) => `${n} ${it}`)),
    ...right.rows.filter(({ k }) => !keys.has(k)).map(({ n }) => `undefined ${n}`),
  ];
  expect(parts.flat().sort()).toEqual(expected.sort());
  expectEven(parts);
});

test("the sample of a join calls no function that has side effects", async () => {
  const noted = `.filter((it) => (process.getBuiltinModule("fs").appendFileSync(CALLS_FILE, "."), true))`;
  const { csv } = tableOf(3000, (n) => n);
  using folder = new RunFolder({ "a.csv": csv, "b.csv": csv });
  const job = `${HEAD}table("a.csv")${noted}.fullJoin(table("b.csv"), "k", "k").count();`;
  writeFileSync(folder.at("job.ts"), job.replace("CALLS_FILE", JSON.stringify(folder.at("calls"))));
  await folder.run({ inputs: [], partitions: 4 });
  expect(folder.read("calls")).toHaveLength(3000);
});

test.each([
  ["long records", "x".repeat(150), '"k"'],
  ["keys that are longer than the records", "", "(it) => [it.k, it.text.padEnd(999)]"],
])("a broadcast table that exceeds the memory is read from disk: %s", async (_, text, key) => {
  const left = tableOf(3000, (n) => (n % 9 === 0 ? undefined : 7 * n));
  const right = tableOf(40_000, (n) => n >> 1, text);
  const pairs = `table("a.csv").leftJoin(table("b.csv"), ${key}, ${key}).map(([a, b]) => ({ a, b }));`;
  using folder = new RunFolder({ "a.csv": left.csv, "b.csv": right.csv, "job.ts": HEAD + pairs });
  const run = async (memoryBytes: number) => {
    const { parts, events } = await folder.run({ inputs: [], memoryBytes });
    return { parts, isOnDisk: JSON.stringify(events).includes("does not fit in memory") };
  };
  const ample = await run(256 * MIB);
  expect(ample.isOnDisk).toBe(false);
  expect(await run(16 * MIB)).toEqual({ parts: ample.parts, isOnDisk: true });
});

test("the slots share a large broadcast table, also if a slot dies", async () => {
  const [left, right] = [tableOf(9000, (n) => 7 * n), tableOf(60_000, (n) => n, "x".repeat(30))];
  const pairs = `table("a.csv").leftJoin(table("b.csv"), "k", "k").map(([a, b]) => {
    if (a.n === 4000 && !existsSync(DIED)) process.exit(void writeFileSync(DIED, ""));
    return a.n + " " + b?.n + b?.text[0];
  });`;
  using folder = new RunFolder({ "a.csv": left.csv, "b.csv": right.csv });
  const imports = `import { existsSync, writeFileSync } from "node:fs";
    const DIED = ${JSON.stringify(folder.at("died"))};`;
  writeFileSync(folder.at("job.ts"), imports + HEAD + pairs);
  using post = vi.spyOn(Worker.prototype, "postMessage");
  const { parts } = await folder.run({ inputs: [], slots: 5, mapTasks: 10, memoryBytes: 64 * MIB });
  const expected = left.rows.map(
    ({ n }) => `"${n} ${7 * n < 60_000 ? `${7 * n}t` : "undefinedundefined"}"\n`,
  );
  expect(parts.join("")).toBe(expected.join(""));
  const answers = post.mock.calls.map(([it]) => it).filter(({ type }) => type === "shared");
  expect(answers.some(({ isWanted }) => isWanted)).toBe(true);
});

test("threads build a table of strings while the sample runs: alone, shared and on disk", async () => {
  const text = "x".repeat(90);
  const [facts, side] = [tableOf(60_000, (n) => n, text), tableOf(55_000, (n) => 7 * n, text)];
  const joined = `table("a.csv").join(table("b.csv"), "text", "text")
    .map(([, { k }]) => ({ k })).sortBy({ descending: "k" }).map(({ k }) => String(k));`;
  using folder = new RunFolder({ "a.csv": facts.csv, "b.csv": side.csv, "job.ts": HEAD + joined });
  using posted = vi.spyOn(Worker.prototype, "postMessage");
  const ways = [{ slots: 2 }, { slots: 3 }, { slots: 2, memoryBytes: 16 * MIB }];
  const outputs: string[] = [];
  for (const way of ways) {
    posted.mockClear();
    const { parts } = await folder.run({ inputs: [], partitions: 3, mapTasks: 3, ...way });
    outputs.push(parts.join(""));
    const builds = posted.mock.calls.filter(([{ spec }]) => spec?.windows?.length === 0);
    expect(builds).toHaveLength(way.slots - 1);
  }
  const lines = side.rows.map(({ k }) => `"${k}"\n`).reverse();
  expect(new Set([...outputs, lines.join("")]).size).toBe(1);
});

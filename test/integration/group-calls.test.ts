/** One loop calls the function of many groups. Results, counters and failures are the plain path's. */

import { globSync, readFileSync } from "node:fs";
import * as fc from "fast-check";
import { type Dataset, from, outputs, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

// The user 7 has more records than the merge has in memory.
const visits = Array.from({ length: 30_000 }, (_, id) => ({
  id,
  user: id % 3 === 0 ? 7 : id % 101 === 1 ? undefined : (id * id) % 9973,
  at: new Date((id * 7919) % 100_000),
  page: `page ${id % 11}`,
}));
type Visit = (typeof visits)[number];
type Each = (key: object, all: Iterable<Visit>) => Iterable<object>;

const folder = new RunFolder();
const columns = { id: "int", user: "int?", at: "date", page: "string" } as const;
const table = from(parquet({ columns }), { path: folder.at("a.parquet") }) as Dataset<Visit>;
const OPTIONS = { ...IN_THIS_THREAD, overwrite: true, partitions: 1, mapTasks: 3 };
beforeAll(() => run(from(visits), { output: folder.at("a.parquet"), slots: 1 }));
afterEach(() => vi.unstubAllEnvs());
afterAll(() => folder[Symbol.dispose]());

const FUNCTIONS: Record<string, Each> = {
  list: (_, all) => [...all].slice(1, 3),
  none: () => [],
  helpers: (_, all) =>
    (all as IteratorObject<Visit>)
      .filter(({ id }) => id % 2 === 0)
      .take(2)
      .map(({ at }, nth) => ({ nth, at })),
  first: (key, [first]) => [{ key, id: first!.id }],
  *reused(_, all) {
    const total = { sum: 0, at: new Date(0) };
    for (const { id, at } of all) yield Object.assign(total, { sum: total.sum + id, at });
  },
};

async function inBothPaths<T>(work: () => Promise<T>): Promise<[fast: T, plain: T]> {
  const calls = counted("group calls");
  vi.unstubAllEnvs();
  const fast = await work();
  expect(calls.rows).toBeGreaterThan(0);
  vi.stubEnv("SHEAF_KERNELS", "off");
  return [fast, await work()];
}

test("gives the bytes and counts the records of the plain path", async () => {
  const arrays = counted("groups as arrays");
  const queries = fc.record({
    name: fc.constantFrom(...Object.keys(FUNCTIONS)),
    key: fc.constantFrom("user", "id", "page", "function"),
    isSorted: fc.boolean(),
    partitions: fc.constantFrom(1, 3),
  });
  const property = fc.asyncProperty(queries, async ({ name, key, isSorted, partitions }) => {
    const groups =
      key === "function"
        ? table.groupBy(({ id }) => ({ n: id % 977 }))
        : table.groupBy(key as "id");
    const query = (isSorted ? groups.sortBy({ descending: "at" }) : groups).flatMap(
      FUNCTIONS[name]!,
    );
    const [fast, plain] = await inBothPaths(async () => {
      const output = folder.at("results.ndjson");
      const { task } = (await run(query, { ...OPTIONS, partitions, output })).counters;
      return [readFileSync(output, "utf8"), task.REDUCE_INPUT_GROUPS, task.REDUCE_INPUT_RECORDS];
    });
    expect(fast).toEqual(plain);
  });
  const examples = [{ name: "list", key: "user", isSorted: false, partitions: 1 } as const];
  await fc.assert(property, { numRuns: 12, examples: [examples as never] });
  expect(arrays.rows).toBeGreaterThan(0);
});

test("iterator helpers and groupBy get the fields that they read", async () => {
  const query = (rows: Dataset<Visit>) =>
    rows.groupBy("user").flatMap((key, records) => {
      const all = Iterator.from(records);
      const first = all.next().value!.id;
      const byPage = Object.groupBy(all.drop(1).toArray(), ({ page }) => page);
      return Object.entries(byPage).map(([page, them]) => {
        const bySecond = Map.groupBy(them!, ({ at }) => at.getUTCSeconds() % 2);
        return JSON.stringify([key, first, page, bySecond.get(0)?.map(({ id }) => id)]);
      });
    });
  const { output } = await testDataset(query(from(visits)), {});
  expect((await query(table).toArray(IN_THIS_THREAD)).sort()).toEqual(output.toSorted());
});

test.each<[string, (key: object, all: IteratorObject<Visit>) => Visit[]]>([
  ["toArray", (_, all) => [...all, ...all.toArray()]],
  ["another helper", (_, all) => [...all.toArray(), ...all.map((it) => it)]],
])("%s refuses records that were read before", async (_, each) => {
  const running = table
    .groupBy("page")
    .flatMap(each as never)
    .toArray(IN_THIS_THREAD);
  await expect(running).rejects.toThrow("can be read only once");
  const testing = testDataset(
    from(visits)
      .groupBy("page")
      .flatMap(each as never),
    {},
  );
  await expect(testing).rejects.toThrow("can be read only once");
});

test("ends where the groups of another channel begin", async () => {
  const [fast, plain] = await inBothPaths(async () => {
    const both = outputs({
      users: table.groupBy("user").flatMap(FUNCTIONS.first!),
      times: table.groupBy("at").count(),
      ids: table.groupBy("id").flatMap(FUNCTIONS.first!),
    });
    await run(both, { ...OPTIONS, output: folder.at("both") });
    return globSync(folder.at("both/*/part-*"))
      .sort()
      .map((path) => readFileSync(path, "utf8"));
  });
  expect(fast).toHaveLength(3);
  expect(fast).toEqual(plain);
});

const byId = table.groupBy("id");

function refuse(id: number): object {
  if (id === 20_000) throw new Error("refused");
  return { id };
}

test.each<[string, (groups: typeof byId) => Dataset<object>, string]>([
  ["the function", (groups) => groups.flatMap(({ id }) => [refuse(id)]), "the group { id: 20000 }"],
  [
    "its generator",
    (groups) =>
      groups.flatMap(function* ({ id }) {
        yield { id };
        yield refuse(id);
      }),
    "the group { id: 20000 }",
  ],
  [
    "a later function",
    (groups) => groups.flatMap((key) => [key]).map(({ id }) => refuse(id)),
    "{ id: 20000 }",
  ],
  ...[20_000, 29_999].map((id): [string, (groups: typeof byId) => Dataset<object>, string] => [
    `the record ${id}, which a join has collected,`,
    (groups) =>
      groups
        .flatMap((key) => [key])
        .join(table, "id", "id")
        .map(([left]) => refuse(left.id - id + 20_000)),
    `{ id: ${id} }`,
  ]),
])("a failure of %s has the plain path's record", async (_, query, excerpt) => {
  const running = () => run(query(byId), { ...OPTIONS, output: folder.at("failed.ndjson") });
  const [fast, plain] = await inBothPaths(() => running().catch(({ cause }) => cause.origin));
  expect(fast).toMatchObject({ excerpt, ordinal: expect.any(Number) });
  expect(fast).toEqual(plain);
});

const sleep = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

test("slow groups after quick ones let the caller's timers run", async () => {
  const [calls, stop] = [counted("group calls"), new AbortController()];
  let slow = 0;
  const query = byId.flatMap(({ id }) => {
    if (id >= 21_000 && slow++ === 0) setTimeout(() => stop.abort());
    if (id >= 21_000) sleep(1);
    return [id];
  });
  await expect(query.toArray({ partitions: 1, signal: stop.signal })).rejects.toThrow("cancel");
  expect(calls.rows).toBeGreaterThan(21_000);
  expect(slow).toBeLessThan(100);
});

test("each record that a function reads counts as progress", async () => {
  folder.write(
    "slow.js",
    `import { from, parquet } from "sheaf";
    const groups = from(parquet(), { path: ${JSON.stringify(folder.at("a.parquet"))} })
      .filter(({ id }) => id < 150)
      .groupBy(({ id }) => ({ n: id % 10 }));
    const sleep = ${sleep};
    export default groups.flatMap(({ n }, all) => {
      for (const { id } of all) if (n === 5 && id >= 0) sleep(250);
      return [{ n }];
    });`,
  );
  const options = { output: folder.at("slow.ndjson"), taskTimeoutMs: 2000, maxAttempts: 1 };
  await run(folder.at("slow.js"), { ...options, partitions: 1, slots: 1 });
  expect(folder.read("slow.ndjson").split("\n")).toHaveLength(11);
});

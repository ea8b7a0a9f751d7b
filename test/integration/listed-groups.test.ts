/** Map tasks list the records of a group. Its function gets what the array model gives it. */

import { readFileSync } from "node:fs";
import { type Dataset, from, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const OPTIONS = { ...IN_THIS_THREAD, partitions: 2, memoryBytes: 32 * 2 ** 20 };
// The records of the user 7 take several pieces, and kernels refuse a batch with a long note.
const visits = Array.from({ length: 60_000 }, (_, id) => ({
  id,
  user: id % 3 === 0 ? 7 : id % 101 === 1 ? undefined : id % 700,
  day: new Date(86_400_000 * (id % 4)),
  note: id % 25_000 === 20_000 ? "n".repeat(40_000) : `note ${id % 11}`,
}));
type Visit = (typeof visits)[number];
type Visits = Dataset<Visit>;

const folder = new RunFolder();
const columns = { id: "int", user: "int?", day: "date", note: "string" } as const;
const table = from(parquet({ columns }), { path: folder.at("a.parquet") }) as Visits;
beforeAll(() => run(from(visits), { output: folder.at("a.parquet"), slots: 1 }));
afterAll(() => folder[Symbol.dispose]());

/** Returns how many rows were listed. */
async function expectSame<T>(query: (rows: Visits) => Dataset<T>): Promise<number> {
  const listed = counted("listed groups");
  const lines = (all: readonly unknown[]) => all.map((it) => JSON.stringify(it)).sort();
  const found = await query(table).toArray(OPTIONS);
  expect(lines(found)).toEqual(lines((await testDataset(query(from(visits)), {})).output));
  return listed.rows;
}

const ids = (key: object, all: Iterable<Visit>) => [{ key, ids: [...all].map(({ id }) => id) }];

test.each<[string, (rows: Visits) => object]>([
  ["named keys", (rows) => rows.groupBy("user", "day").flatMap(ids)],
  ["an object as the key", (rows) => rows.groupBy(({ id }) => ({ n: `${id % 9}` })).flatMap(ids)],
  [
    "equal keys with different bytes",
    (rows) =>
      rows
        .groupBy(({ id }) => ({ zero: ((id % 5) - 2) * 0 }))
        .flatMap((key, all) => ids({ isNegative: 1 / key.zero < 0 }, all)),
  ],
  [
    "a function that changes its key",
    (rows) =>
      rows.groupBy("day").flatMap((key, all) => {
        key.day.setUTCFullYear(2000);
        return [{ key, days: [...all].slice(0, 2).map(({ day }) => day) }];
      }),
  ],
  [
    "a function that reads only some records",
    (rows) => rows.groupBy("user").flatMap((_, [first, second]) => [[first?.id, second?.user]]),
  ],
])("lists the groups of %s", async (_, query) => {
  expect(await expectSame(query as (rows: Visits) => Dataset<unknown>)).toBeGreaterThan(
    0.99 * visits.length,
  );
});

test("single records keep their places among lists", async () => {
  const listed = await expectSame((rows) => rows.groupBy("user").flatMap((_, all) => [[...all]]));
  expect(listed).toBeGreaterThan(0);
  expect(listed).toBeLessThan(visits.length);
});

test("the reduce tasks count each record of a list", async () => {
  const query = table.groupBy("user").flatMap((key) => [key]);
  const { counters } = await run(query, { ...OPTIONS, output: folder.at("keys.ndjson") });
  expect(counters.task.REDUCE_INPUT_RECORDS).toBe(visits.length);
  expect(counters.task.MAP_OUTPUT_RECORDS).toBeLessThan(visits.length / 10);
});

test.each([false, true])(
  "a function that only asks dates gets stand-ins (sorted: %s)",
  async (isSorted) => {
    const asked = counted("asked dates");
    await expectSame((rows) => {
      const groups = rows
        .map(({ id, day }) => {
          const at = new Date(id % 997 === 5 ? Number.NaN : (id - 20_000) * 7_654_321);
          return { id, day, last: day, at: id % 89 === 1 ? undefined : at };
        })
        .groupBy("day");
      return (isSorted ? groups.sortBy("id") : groups).flatMap(function* ({ day }, all) {
        for (const it of all) {
          const { id, at, last } = it;
          if (id % 7 !== 0 || !at) continue;
          const text = Number.isNaN(+at) ? "invalid" : at.toISOString();
          yield { day, last, text, parts: [at.getUTCDay(), at < it.day, at.getTime() - +last] };
        }
      });
    });
    expect(asked.rows).toBeGreaterThan(0);
  },
);

test("so does one that asks the dates within pairs and nested records", async () => {
  const asked = counted("asked dates");
  await expectSame((rows) =>
    rows
      .leftJoin(
        rows.map(({ id, day }) => ({ id: 2 * id, since: { day } })),
        "id",
        "id",
      )
      .groupBy(([{ user }]) => ({ user }))
      .flatMap(function* (_, pairs) {
        for (const [left, right] of pairs)
          if (left.id % 9 === 0)
            yield [left.id, left.day.getUTCDate(), right?.since.day.getUTCDate()];
      }),
  );
  expect(asked.rows).toBe(2 * OPTIONS.partitions);
});

test("listing goes on while short lists may still grow", async () => {
  const listed = await expectSame((rows) =>
    rows
      .flatMap(({ id }) => [0, 1, 2, 2].map((part) => ({ part, key: 3 * id + part })))
      .groupBy("key")
      .flatMap(({ key }, all) => (key % 97 === 0 ? [[...all]] : [])),
  );
  expect(listed).toBe(4 * visits.length);
});

test("listing ends if most groups have one record", async () => {
  const listed = await expectSame((rows) =>
    rows
      .flatMap(({ id }) => [0, 1, 2, 3].map((part) => ({ part, key: (4 * id + part) % 200_000 })))
      .groupBy("key")
      .flatMap(({ key }, all) => (key % 97 === 0 ? [[...all]] : [])),
  );
  expect(listed).toBeGreaterThan(0);
  expect(listed).toBeLessThan(200_000);
});

test("listing also ends if each task is too small to show that", async () => {
  const listed = counted("listed groups");
  for (const part of [0, 1, 2, 3, 4])
    await run(from(visits), { ...OPTIONS, output: folder.at(`parts/${part}.parquet`) });
  const query = (from(parquet({ columns }), { path: folder.at("parts") }) as Visits)
    .groupBy("id")
    .flatMap(({ id }, all) => (id === 7 ? [[...all].length] : []));
  await run(query, { ...OPTIONS, mapTasks: 5, output: folder.at("sevens.ndjson") });
  expect(readFileSync(folder.at("sevens.ndjson"), "utf8")).toBe("5\n");
  expect(listed.rows).toBeGreaterThan(0);
  expect(listed.rows).toBeLessThan(3 * visits.length);
});

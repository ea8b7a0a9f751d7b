/** What a function computes from its tables alone is computed once, if no function can tell. */

import { from, parquet, run } from "sheaf";
import { afterAll, beforeAll, expect, test } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const rows = Array.from({ length: 600 }, (_, id) => ({ id, name: `n${id % 250}` }));
const items = Array.from({ length: 100 }, (_, at) => ({
  id: (at * 37) % 401,
  name: `n${at}`,
  isActive: at % 3 > 0,
}));
type Item = (typeof items)[number];
type Compute = (row: (typeof rows)[number], all: readonly Item[]) => unknown;

const folder = new RunFolder({});
const [path, itemsPath] = [folder.at("rows.parquet"), folder.at("items.parquet")];
beforeAll(async () => {
  await run(from(rows), { ...IN_THIS_THREAD, output: path });
  await run(from(items), { ...IN_THIS_THREAD, output: itemsPath });
});
afterAll(() => folder[Symbol.dispose]());

const table = from(parquet({ columns: { id: "int", name: "string" } }), { path });
const side = from(parquet<Item>(), { path: itemsPath });
const TABLES = {
  side: (f: Compute) =>
    table.using({ all: side.asArray() }).map((it, { all }) => ({ id: it.id, value: f(it, all) })),
  constant: (f: Compute) => table.map((it) => ({ id: it.id, value: f(it, items) })),
};

const CASES: [string, boolean, Compute][] = [
  ["a sum", true, ({ id }, all) => id / all.reduce((sum, it) => sum + it.id, 0)],
  ["a maximum", true, ({ id }, all) => id / Math.max(...all.map((it) => it.id))],
  ["a count", true, ({ id }, all) => id + all.filter((it) => it.isActive).length],
  ["a list of keys", true, ({ id }, all) => all.map((it) => it.id).includes(id)],
  ["a set", true, ({ name }, all) => new Set(all.map((it) => it.name)).has(name)],
  [
    "a place",
    true,
    ({ id }, all) => all.filter((it) => it.isActive).findIndex((it) => it.id === id) !== -1,
  ],
  ["no place", false, ({ id }, all) => all.findIndex((it) => it.id === id) < 0],
  ["an item", true, ({ id }, all) => id + all.find((it) => it.name === "n70")!.id],
  [
    "a filtered list",
    true,
    ({ id }, all) => all.filter((it) => it.isActive).find((it) => it.id === id)?.name,
  ],
  [
    "a sorted list",
    true,
    ({ id }, all) =>
      [...all]
        .filter((it) => it.isActive)
        .sort((a, b) => b.id - a.id)
        .find((it) => it.id <= id)?.name,
  ],
  [
    "the total of a loop",
    true,
    ({ id }, all) => {
      let total = 0;
      for (const it of all) if (it.isActive) total += it.id;
      return total - id;
    },
  ],
  [
    "an error that no row reaches",
    false,
    ({ id }, all) => (id < 0 ? all.find((it) => it.id < 0)!.name : id),
  ],
  [
    "new objects that are compared",
    false,
    ({ id }, all) => {
      const made = all.map((it) => ({ id: it.id }));
      return made.filter((it) => it.id > 9).includes(made[id % 100]!);
    },
  ],
  [
    "a state that becomes an object",
    false,
    ({ id }, all) => [id, all.reduce<unknown>((_, it) => ({ id: it.id }), 0)],
  ],
];

test.each(CASES)("%s", async (_, isHoisted, f) => {
  for (const query of Object.values(TABLES)) {
    const computed = counted("invariants");
    const found = await query(f).sortBy("id").toArray(IN_THIS_THREAD);
    expect(found).toEqual(rows.map((it) => ({ id: it.id, value: f(it, items) })));
    if (isHoisted) expect(computed.rows).toBeGreaterThan(0);
    expect(computed.rows).toBeLessThan(10);
  }
});

test("each row has its own list, if a later function changes it", async () => {
  for (const query of Object.values(TABLES)) {
    const found = await query((_, all) => all.map((it) => it.id))
      .map(({ id, value }) => ({ id, count: (value as number[]).push(id) }))
      .sortBy("id")
      .toArray(IN_THIS_THREAD);
    expect(new Set(found.map((it) => it.count))).toEqual(new Set([items.length + 1]));
  }
});

test("the entries of a map are new, and the holes of a list are searched", async () => {
  const byId = new Map(items.map((it) => [it.id, it]));
  const holes = new Array<number | undefined>(100);
  const f = (id: number, map: ReadonlyMap<number, Item>) => {
    const entries = [...map];
    const first = entries.find(([key]) => key === 0);
    return entries.filter((it) => it !== first && it[0] <= id).length;
  };
  const queries = [
    table.map(({ id }) => ({ id, value: f(id, byId) })),
    table.using({ map: side.asMap("id") }).map(({ id }, { map }) => ({ id, value: f(id, map) })),
  ];
  for (const query of queries)
    expect(await query.sortBy("id").toArray(IN_THIS_THREAD)).toEqual(
      rows.map(({ id }) => ({ id, value: f(id, byId) })),
    );
  const keys = table.map(({ id }) => ({ id, key: id % 2 ? id : undefined }));
  // biome-ignore lint/complexity/useIndexOf: `indexOf` passes over holes.
  const found = keys.filter(({ key }) => holes.findIndex((it) => it === key) >= 0);
  expect(await found.sortBy("id").toArray(IN_THIS_THREAD)).toHaveLength(rows.length / 2);
});

test("nested loops are not computed unless a row needs them", async () => {
  const computed = counted("invariants");
  const query = TABLES.constant(({ id }, all) =>
    id < 0 ? all.filter((a) => all.some((b) => b.id > a.id)).length : 0,
  );
  expect(await query.sortBy("id").toArray(IN_THIS_THREAD)).toHaveLength(rows.length);
  expect(computed.rows).toBe(0);
});

test("each round has the value for its own side", async () => {
  const halved = table.repeat(
    (before) =>
      before.using({ all: before.asArray() }).map(({ id, name }, { all }) => ({
        id: id - Math.max(...all.map((it) => it.id)) / 2,
        name,
      })),
    { times: 3 },
  );
  const [last] = await halved.sortBy({ descending: "id" }).toArray(IN_THIS_THREAD);
  expect(last!.id).toBe(599 / 8);
});

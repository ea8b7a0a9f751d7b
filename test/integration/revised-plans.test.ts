/** Joins that have not run get another order if a finished step contradicts its estimate. */

import { expect, test } from "vitest";
import { sheaf } from "./support/command.ts";
import { type Changes, RunFolder, type RunResult } from "./support/run-folder.ts";

function table(length: number, header: string, row: (id: number) => number[]): string {
  return [header, ...Array.from({ length }, (_, id) => row(id))].join("\n");
}

const FILES = {
  "sales.csv": table(150_000, "shop,item,day", (id) => [(id * 7) % 3000, id % 4999, id % 1009]),
  "shops.csv": table(3000, "id,town", (id) => [id, id % 50]),
  "items.csv": table(4999, "id,kind,shelf", (id) => [id, id % 16, id % 16]),
  "days.csv": table(1009, "id,week", (id) => [id, id % 53]),
};

const HEAD = `import { csv, from } from "sheaf";
const read = (path, ...names) =>
  from(csv({ columns: Object.fromEntries(names.map((name) => [name, "int"])) }), { path });
const sales = read("sales.csv", "shop", "item", "day");
const shops = read("shops.csv", "id", "town");
const items = read("items.csv", "id", "kind", "shelf");
const days = read("days.csv", "id", "week");
const isRare = ({ id }, { count }) => (count("asked"), Reflect.has([0, 0, 0], id));
`;

/** The lines of the joins, in the order in which they have run. The query begins in line 1. */
function joinsOf({ events }: RunResult): number[] {
  const operators = events.flatMap((event) =>
    event.type === "step-started" ? (event.description?.operators ?? []) : [],
  );
  const joins = operators.filter(({ name }) => name.endsWith(" join"));
  return joins.map(({ place }) => lineOf(place));
}

function lineOf(place: string): number {
  return Number(place.split(":")[1]) - HEAD.split("\n").length + 1;
}

const CASES = {
  "an opaque filter keeps few rows": {
    planned: [2, 3],
    revised: [3, 2],
    query: `sales
      .join(shops.filter(({ town }) => town < 15), "shop", "id")
      .join(items.filter(isRare), ([sale]) => sale.item, "id")
      .map(([[sale, shop], item]) => ({ day: sale.day, town: shop.town, kind: item.kind }))`,
  },
  "correlated predicates keep many rows": {
    planned: [3, 2],
    revised: [2, 3],
    query: `sales
      .join(shops.filter(({ town }) => town < 25), "shop", "id")
      .join(items.filter((it) => it.kind < 12)${".filter((it) => it.shelf < 12)".repeat(6)}, ([sale]) => sale.item, "id")
      .map(([[sale, shop], item]) => ({ day: sale.day, town: shop.town, kind: item.kind }))`,
  },
  "the stored rows have a computed key, and another side has an opaque one": {
    planned: [2, 3],
    revised: [3, 2],
    query: `sales
      .join(shops.filter(({ town }) => town < 15), "shop", "id")
      .join(items.filter(isRare), ([sale]) => sale.item, (item) => item.id + 1)
      .semiJoin(days, ([[sale]]) => sale.day, ({ id }) => Reflect.get([id * 2], 0))
      .map(([[sale, shop], item]) => ({ day: sale.day, town: shop.town, kind: item.kind }))`,
  },
};

test.each(Object.entries(CASES))("%s", async (_name, { query, planned, revised }) => {
  using folder = new RunFolder({ ...FILES, "job.ts": `${HEAD}export default ${query};` });
  const run = (changes: Changes = {}) =>
    folder.run({ inputs: [], splitBytes: 256 * 1024, ...changes });
  const { steps } = JSON.parse((await sheaf(folder.path, "explain", "job.ts", "--json")).stdout);
  const shown = steps
    .flatMap(({ operators }: { operators: { name: string; place: string }[] }) => operators)
    .filter(({ name }: { name: string }) => name.endsWith(" join"));
  expect(shown.map(({ place }: { place: string }) => lineOf(place))).toEqual(planned);

  const [optimized, written] = [await run(), await run({ optimize: false })];
  expect(joinsOf(optimized)).toEqual(revised);
  expect(optimized.text.length).toBeGreaterThan(100);
  expect(optimized.text.split("\n").sort()).toEqual(written.text.split("\n").sort());
  // No function sees a row twice.
  expect(optimized.result.counters.user).toEqual(written.result.counters.user);
  const cache = folder.at("cache");
  for (const changes of [{ inline: true }, { slots: 1, cache }, { cache }])
    expect((await run(changes)).parts).toEqual(optimized.parts);
});

/** The tables of several shuffles in one map task have separate memory. */

import { from, parquet, run } from "sheaf";
import { afterAll, beforeAll, expect, test } from "vitest";
import { IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const rows = Array.from({ length: 3000 }, (_, id) => ({ id, user: id % 500 }));
const folder = new RunFolder();
const path = folder.at("a.parquet");
const table = from(parquet({ columns: { id: "int", user: "int" } }), { path });
beforeAll(() => run(from(rows), { ...IN_THIS_THREAD, output: path }));
afterAll(() => folder[Symbol.dispose]());

// A seventh of the room for groups has an odd number of cache lines, so its halves are rounded.
const few = table.filter(({ id }) => id < 2);
const quantiles = [0, 0.1, 0.2, 0.3, 0.4, 0.5].map((share) =>
  few.aggregate((of) => ({ id: of.quantile("id", share) })),
);

test.each([
  ["take", table.groupBy("user").sortBy("id").take(2).select("id"), IN_THIS_THREAD],
  [
    "flatMap",
    table.groupBy("user").flatMap((_, [a, b]) => [{ id: a!.id }, { id: b!.id }]),
    // The caller's thread has too little room to list the groups.
    { slots: 2, memoryBytes: 256 * 2 ** 20 },
  ],
])("groupBy().%s and the aggregate before it keep their values", async (_, firsts, options) => {
  const found = await quantiles[0]!.concat(...quantiles.slice(1), firsts).toArray(options);
  const ids = found.map(({ id }) => id!);
  expect(ids.slice(0, 6)).toEqual([0, 0.1, 0.2, 0.3, 0.4, 0.5]);
  expect(ids.slice(6).sort((a, b) => a - b)).toEqual(rows.slice(0, 1000).map(({ id }) => id));
});

/** What operators keep for one batch, one layout or one branch does not show in another. */

import { csv, from, ndjson } from "sheaf";
import { expect, test } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const OPTIONS = { slots: 1, mapTasks: 1 };
type Row = Record<string, string>;

test("one function serves a map and a flatMap", async () => {
  using folder = new RunFolder({ "a.csv": "from,to\na,b\nc,d\n" });
  const edges = from(csv(), { path: folder.at("a.csv") });
  const ends = (edge: Row) => [edge.from, edge.to];
  const counts = edges.map(ends).distinct().count().concat(edges.flatMap(ends).distinct().count());
  expect(await counts.sortBy("count").toArray(OPTIONS)).toEqual([{ count: 2 }, { count: 4 }]);
});

test.each([
  ["id\n1\n", "currency,id\nCHF,2\n"],
  ["currency,id\nCHF,2\n", "id\n1\n"],
])("a default before a spread is computed for one file and copied for another", async (a, b) => {
  using folder = new RunFolder({ "in/a.csv": a, "in/b.csv": b });
  const found = await from(csv(), { path: folder.at("in") })
    .map((row) => ({ currency: "EUR", ...row, hex: Buffer.from(row.id!).toString("hex") }))
    .sortBy("hex")
    .toArray(OPTIONS);
  expect(found).toEqual([
    { currency: "EUR", id: "1", hex: "31" },
    { currency: "CHF", id: "2", hex: "32" },
  ]);
});

test("a branch does not see what another does to a computed list", async () => {
  using folder = new RunFolder({ "a.ndjson": '{"tags":"c b a"}\n' });
  const lists = from(ndjson<Row>(), { path: folder.at("a.ndjson") }).map((row) => ({
    tags: row.tags!.split(" "),
  }));
  const least = lists.map(({ tags }) => ({ tag: tags.sort()[0] }));
  const both = least.concat(lists.map(({ tags }) => ({ tag: tags[0] })));
  expect(await both.sortBy("tag").toArray(OPTIONS)).toEqual([{ tag: "a" }, { tag: "c" }]);
});

test("a key whose fields change their order between batches keeps its last record", async () => {
  const lines = (k: number, i: number) => `k,i\n${`${k},${i}\n`.repeat(100)}`;
  using folder = new RunFolder({ "in/a": lines(0, 1), "in/b": lines(1, 2), "in/c": lines(0, 3) });
  const keys = from([
    { k: 0, key: { a: 1, b: 2 } },
    { k: 1, key: { b: 2, a: 1 } },
  ]);
  const last = from(csv({ columns: { k: "int", i: "int" } }), { path: folder.at("in") })
    .leftJoin(keys, "k", "k")
    .map(([{ i }, found]) => ({ i, key: found!.key }))
    .groupBy("key" as never)
    .aggregate((of) => ({ i: of.last("i") }));
  expect(await last.toArray(OPTIONS)).toMatchObject([{ i: 3 }]);
});

test("groups are merged in batches although only one map task has sent a record as a key", async () => {
  const GROUPS = 3000;
  const lines = (file: number) => Array.from({ length: GROUPS }, (_, k) => `${k},${file}\n`);
  const [a, b] = [1, 2].map((file) => `k,file\n${lines(file).join("")}`);
  using folder = new RunFolder({ "in/a.csv": a!, "in/b.csv": b! });
  const rows = from(csv({ columns: { k: "int", file: "int" } }), { path: folder.at("in") });
  const ofSecond = rows.filter(({ file }) => file === 2).groupBy(({ k }) => ({ k: k % 2 }));
  const [merged, options] = [counted("merged states"), { ...IN_THIS_THREAD, mapTasks: 2 }];
  const found = await rows
    .groupBy("k")
    .count()
    .concat(ofSecond.count())
    .sortBy("count", "k")
    .toArray(options);
  expect(found).toEqual([
    ...Array.from({ length: GROUPS }, (_, k) => ({ k, count: 2 })),
    ...[0, 1].map((k) => ({ k, count: GROUPS / 2 })),
  ]);
  expect(merged.rows).toBeGreaterThan(0.9 * GROUPS);
});

/**
 * Of the records in a list, only the fields in use are decoded and shuffled. No function can tell.
 */

import { type Dataset, from, ndjson, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, expect, test } from "vitest";
import { STRING, structOf } from "../../src/types/data-type.ts";
import { onFastPath } from "../support/fast-paths.ts";
import { tableOf } from "../support/typed-tables.ts";
import { RunFolder } from "./support/run-folder.ts";

const LONG_BYTES = 300;
const rows = Array.from({ length: 90 }, (_, id) => ({
  id,
  items: Array.from({ length: 1 + (id % 3) }, (_, at) => ({
    a: (id * at) % 5,
    b: id + at,
    long: `${id}.${at}`.padStart(LONG_BYTES, "x"),
  })),
}));
type Row = (typeof rows)[number];
type Query = (all: Dataset<Row>) => object;

const INT = { kind: "int", bits: 32, isSigned: true } as const;
const item = structOf(
  Object.entries({ a: INT, b: INT, long: STRING }).map(([name, type]) => ({ name, type })),
);
const table = await tableOf({ id: INT, items: { kind: "list", item } }, rows);
const lastPageEnd = table.length - 8 - table.readUInt32LE(table.length - 8);
const folder = new RunFolder({
  "a.parquet": table,
  "damaged.parquet": Buffer.from(table).fill(0xff, lastPageEnd - 900, lastPageEnd - 300),
  "a.ndjson": rows.map((it) => JSON.stringify(it)).join("\n"),
});
afterAll(() => folder[Symbol.dispose]());
const tableAt = (name: string) =>
  from(parquet(), { path: folder.at(name) }) as unknown as Dataset<Row>;
const lines = from(ndjson<Row>(), { path: folder.at("a.ndjson") });
const listed = lines
  .flatMap(({ id, items }) => items.map((item) => ({ id, item })))
  .groupBy("id")
  .aggregate((of) => ({ items: of.list("item") }));

let outputs = 0;

/** Compares the result with the model's, and tells whether the long fields were shuffled. */
async function sendsAll(query: Query, input: Dataset<Row>): Promise<boolean> {
  const { output } = await testDataset(query(from(structuredClone(rows))) as Dataset<unknown>, {});
  const name = `${outputs++}.ndjson`;
  const { steps } = await run(query(input) as Dataset<unknown>, {
    output: folder.at(name),
    inline: true,
  });
  expect(folder.read(name).trim().split("\n").sort()).toEqual(
    output.map((it) => JSON.stringify(it)).sort(),
  );
  return steps[0]!.counters.task.MAP_OUTPUT_BYTES > rows.length * LONG_BYTES;
}

const named = (queries: Query[]) =>
  queries.map((it) => [String(it).replace(/\s+/g, " "), it] as const);

test.each(
  named([
    (all) => all.flatMap((r) => r.items).select("b"),
    (all) => all.flatMap((r) => r.items.map((it) => ({ ...r, ...it }))).select("id", "b"),
    (all) => all.map((r) => r.items.filter((it) => it.a > 1).length),
    (all) => all.map((r) => r.items.find((it) => it.a > 1)?.b ?? r.items[0]!.a),
    (all) => all.map((r) => r.items.reduce((sum, it) => sum + it.b, r.items.at(-1)!.a)),
    (all) => all.map((r) => r.items.slice(1).map((it, at) => it.b - r.items[at]!.a)),
    (all) => all.map((r) => [...r.items].sort((x, y) => y.a - x.a)[0]!.b),
    (all) => all.map((r) => r.items.sort((x, y) => y.a - x.a || x.b - y.b).map((it) => it.b)),
    (all) => all.filter((r) => r.items.reverse()[0]!.a > 0).map((r) => r.items[0]!.b),
    (all) =>
      all
        .map((r) => {
          const sums = new Map<number, number>();
          for (const { a, b } of r.items) sums.set(a, (sums.get(a) ?? 0) + b);
          return { ...r, sums: [...sums] };
        })
        .select("id", "sums"),
    (all) => all.map((r) => [{ b: 1 }, ...r.items].map((it) => it.b)),
    (all) => all.map((r) => r.items.some((x) => r.items.every((y) => x.b > y.a))),
    (all) =>
      all
        .flatMap(function* (r) {
          for (const it of r.items) if (it.a > 0) yield it;
        })
        .select("b"),
  ]),
)("items are pruned for %s", async (_, query) => {
  for (const input of [tableAt("damaged.parquet"), lines.sortBy("id"), listed])
    expect(await sendsAll(query, input)).toBe(false);
});

test.each(
  named([
    (all) => all.flatMap((r) => r.items.filter((it) => it.a > 1)),
    (all) => all.map((r) => r.items.map((it) => Object.keys(it).length + it.a)),
    (all) => all.map((r) => r.items.map((it) => it[it.a ? "long" : "b"])),
    (all) => all.map((r) => [r.items.map((it) => it.a), r.items[0]!.long]),
    (all) => all.map((r) => JSON.stringify(r.items.filter((it) => it.a > 1)).length),
    (all) => all.map((r) => r.items.flatMap((it) => (it.a ? it : [])).map((it) => it.long)),
    (all) => all.filter((r) => r.items.reverse()[0]!.a >= 0).map((r) => r.items[0]!.long),
    (all) => all.flatMap((r) => r.items.sort((x, y) => y.a - x.a)).select("long"),
    (all) =>
      all
        .map(({ items }) => ({ x: items[0]!, y: items.at(-1)! }))
        .sortBy(({ x }) => x.b)
        .map(({ x, y }) => {
          const both = [x, y];
          return { one: both, same: both };
        })
        .map(({ one, same }) => [one.reverse().length, same[0]!.long]),
    (all) => all.map((r) => "".concat(r.items.map((it) => it.long) as never).length),
  ]),
)("items keep their long field for %s", async (_, query) => {
  await expect(sendsAll(query, tableAt("damaged.parquet"))).rejects.toThrow("damaged.parquet");
  for (const input of [tableAt("a.parquet").sortBy("id"), listed])
    expect(await sendsAll(query, input)).toBe(true);
});

test("an object that only looks like a list may read all that its callback returns", async () => {
  const query: Query = (all) =>
    all
      .map((r) => ({ r, box: { map: (f: () => Row) => f().items[0]!.long } }))
      .map(({ r, box }) => box.map(() => r).length);
  expect(await sendsAll(query, lines.sortBy("id"))).toBe(true);
});

test.each(
  named([
    (all) =>
      all
        .using({ byId: all.asMap("id") })
        .map(({ id }, { byId }) => ({ id, name: "id" as const, found: byId.get(id)! }))
        .sortBy("id")
        .map(({ found, name }) => found[name] !== undefined),
    (all) =>
      all
        .map(({ id }) => ({ id, match: /\d/.exec(`xx${id}`)! }))
        .sortBy("id")
        .map(({ match }) => [match.index, match.filter((it) => it).length]),
  ]),
)("what is indexed like a list keeps its named fields in %s", async (_, query) => {
  expect(await sendsAll(query, tableAt("a.parquet"))).toBe(false);
});

test("lists within lists leave a sort as columns", async () => {
  let decoded = 0;
  onFastPath("decoded lists", (count) => {
    decoded += count;
  });
  const nested = ({ id, items }: Row) => ({
    id,
    all: items.map(({ a, b }) => ({ some: [a, b].slice(a) })),
  });
  await sendsAll((all) => all.map(nested).sortBy("id"), lines);
  expect(decoded).toBeGreaterThan(2 * rows.length);
});

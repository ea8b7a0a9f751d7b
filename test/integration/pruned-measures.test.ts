/** Measures and functions of groups get whole records, but only the fields in use are shuffled. */

import { csv, type Dataset, from, ndjson, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, expect, test } from "vitest";
import { RunFolder } from "./support/run-folder.ts";

const LONG_BYTES = 200;
const rows = Array.from({ length: 600 }, (_, id) => ({
  id,
  k: id >> 1,
  n: (id * 7) % 11,
  long: `${id}`.padStart(LONG_BYTES, "x"),
}));
type Row = (typeof rows)[number];
const folder = new RunFolder({
  "a.csv": `id,k,n,long\n${rows.map((it) => Object.values(it).join()).join("\n")}`,
  "a.ndjson": rows.map((it) => JSON.stringify(it)).join("\n"),
});
afterAll(() => folder[Symbol.dispose]());
const columns = { id: "int", k: "int", n: "int", long: "string" } as const;
const inputs = [
  from(rows),
  from(csv({ columns }), { path: folder.at("a.csv") }),
  from(ndjson<Row>(), { path: folder.at("a.ndjson") }),
];

const chosen = (all: Dataset<Row>) =>
  all.groupBy("k").aggregate((of) => ({ a: of.maxBy((it) => it, "n"), b: of.first((it) => it) }));
const folded = (add: (state: unknown[], row: Row) => unknown[]) => (all: Dataset<Row>) =>
  all.groupBy("k").aggregate((of) => ({
    all: of.fold((it: Row) => it, {
      start: (): unknown[] => [],
      add,
      merge: (a, b) => [...a, ...b],
    }),
  }));

let outputs = 0;

test.each<[string, number, (all: Dataset<Row>) => object]>([
  ["chosen records", 0, (all) => chosen(all).map(({ a, b }) => [a!.id, b!.n])],
  ["one whole record", 1, (all) => chosen(all).map(({ a, b }) => [a!.id, b])],
  ["the names of a record", 1, (all) => chosen(all).map(({ a, b }) => [Object.keys(a!), b!.n])],
  [
    "a field that holds a record",
    0,
    (all) =>
      all
        .map((row) => ({ k: row.k, row }))
        .groupBy("k")
        .aggregate((of) => ({ row: of.last("row") }))
        .map(({ row }) => row!.id),
  ],
  [
    "records that a function passes on",
    0,
    (all) =>
      all
        .groupBy("k")
        .flatMap((_, own) => Array.from(own, (it, at) => ({ ...it, at })))
        .select("id", "at"),
  ],
  [
    "the previous record",
    0,
    (all) =>
      all
        .groupBy("k")
        .sortBy("id")
        .window((of) => ({ before: of.lag((it) => it) }))
        .map(({ id, before }) => [id, before?.n ?? -1]),
  ],
  ["a fold of fields", 0, folded((state, { id }) => [...state, id])],
  ["a fold that keeps records", 2, folded((state, row) => [...state, row])],
  [
    "a sort key that nothing reads",
    2,
    (all) =>
      all
        .groupBy("k")
        .sortBy("long")
        .flatMap((_, [first]) => [first!.id]),
  ],
  [
    "a sort key that a function reads",
    4,
    (all) =>
      all
        .groupBy("k")
        .sortBy("long")
        .flatMap((_, [first]) => [first!.long]),
  ],
])("for %s, a group sends %i long fields", async (_, copies, query) => {
  const { output } = await testDataset(query(from(rows)) as Dataset<unknown>, {});
  for (const input of inputs) {
    const name = `${outputs++}.ndjson`;
    const options = { output: folder.at(name), inline: true, mapTasks: 1 };
    const { steps } = await run(query(input) as Dataset<unknown>, options);
    const lines = folder.read(name).trim().split("\n");
    expect(lines.sort()).toEqual(output.map((it) => JSON.stringify(it)).sort());
    expect(Math.floor(steps[0]!.counters.task.MAP_OUTPUT_BYTES / 300 / LONG_BYTES)).toBe(copies);
  }
});

test("a cached task runs again if an edit reads a further field of its records", async () => {
  for (const [name, value] of Object.entries(rows[599]!).slice(0, 3)) {
    using own = new RunFolder({
      "job.ts": `import { from, ndjson } from "sheaf";
        export default from(ndjson()).aggregate((of) => ({ row: of.last((it) => it) }))
          .map(({ row }) => row.${name});`,
    });
    const options = { inputs: [folder.at("a.ndjson")], cache: folder.at("cache") };
    await run(own.at("job.ts"), { ...options, output: own.at("out.ndjson") });
    expect(own.read("out.ndjson")).toBe(`${value}\n`);
  }
});

/** Records that lack fields stay columns, and give the bytes of the plain path. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { csv, type Dataset, from, ndjson, run } from "sheaf";
import { afterAll, expect, test, vi } from "vitest";
import type { FastPath } from "../../src/base/fast-paths.ts";
import { counted, IN_THIS_THREAD, onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const drawn = fc.record(
  {
    kind: fc.constantFrom("a", "é", 'a,"b"'),
    closed: fc.constantFrom("2025-01-02", "2025-03-04"),
    score: fc.nat(5),
    agent: fc.option(fc.constantFrom("x", "y")),
    at: fc.record({ x: fc.nat(9), y: fc.boolean() }, { requiredKeys: ["x"] }),
    isOpen: fc.boolean(),
  },
  { requiredKeys: ["kind", "at"] },
);
const some = await fc.sample(fc.noBias(drawn), { numRuns: 997 });
const lines = Array.from({ length: 24_000 }, (_, id) => JSON.stringify({ id, ...some[id % 997] }));
// Another order, a name twice, a new name, and a first field that is lacking.
lines[9000] = '{"id":9000,"score":1,"kind":"a","at":{"y":true,"x":1}}';
lines[12_000] = '{"id":0,"kind":"a","at":{"x":1},"id":12000}';
lines[15_000] = '{"id":15000,"kind":"a","at":{"x":1},"late":1}';
lines[23_000] = '{"kind":"a","at":{"x":1},"id":23000}';
const folder = new RunFolder({ "a.ndjson": `${lines.join("\n")}\n` });
afterAll(() => folder[Symbol.dispose]());

type Ticket = (typeof some)[number] & { id: number };
type Query = (tickets: Dataset<Ticket>) => { write(options: object): unknown };
const agents = () => from([{ name: "x", team: 1, score: -1 }]);
const late = ({ kind, ...rest }: Ticket) => ({ ...rest, late: rest.score, kind: `${kind}!` });

/** A map for each bit of this field adds a flag. */
function withFlags(field: "score" | "id"): Query {
  const add = (n: number) =>
    new Function(`return (it) => ({ ...it, ...(it.${field} & ${1 << n} && { f${n}: 1 }) })`)();
  return (it) => Array.from({ length: 24 }, (_, n) => add(n)).reduce((all, f) => all.map(f), it);
}

function filesIn(path: string): string[] {
  return readdirSync(path, { recursive: true, encoding: "utf8" })
    .filter((name) => name.includes("part-"))
    .sort()
    .map((name) => `${name} ${readFileSync(join(path, name), "latin1")}`);
}

test.each<[FastPath, string, Query, object]>([
  ["stored shapes", "Parquet", (it) => it, { format: "parquet" }],
  ["lines of several shapes", "CSV", (it) => it, { format: "csv" }],
  ["decoded shapes", "folders", (it) => it, { format: "parquet", partitionBy: ["kind"] }],
  ["written shapes", "a spread", (it) => it.map(late), { format: "ndjson" }],
  ["written shapes", "a sort", (it) => it.map(late).sortBy("kind"), { format: "ndjson" }],
  [
    "spread columns",
    "a join, whose spread replaces a field of some",
    (it) =>
      it
        .join(agents(), "agent", "name")
        .map(([ticket, { team }]) => ({ team, ...{ id: -1 }, ...ticket }))
        .map((ticket) => ({ score: -1, ...ticket })),
    { format: "ndjson" },
  ],
  [
    "stored shapes",
    "a join with themselves",
    (it) =>
      it
        .leftJoin(
          it.filter(({ id }) => id % 3 === 0),
          ({ id }) => id + 1,
          "id",
        )
        .sortBy(([{ id }]) => id),
    { format: "ndjson" },
  ],
  ["spread columns", "many maps that may add a field", withFlags("score"), { format: "ndjson" }],
  ["spread columns", "such maps with too many shapes", withFlags("id"), { format: "parquet" }],
  [
    "spread columns",
    "an aggregate",
    (it) =>
      it
        .map(late)
        .groupBy("kind", "closed")
        .aggregate((of) => ({ sum: of.sum("late") })),
    { format: "csv" },
  ],
  [
    "best values",
    "the least and the greatest of texts that may be null",
    (it) =>
      it
        .groupBy(({ id, agent }) => ({ group: id % 3001, agent }))
        .aggregate((of) => ({
          least: of.min("agent"),
          most: of.max(
            ({ kind, closed, id }) => closed && `${kind.repeat(id % 90)}\uff21😀`.slice(id % 3),
          ),
          mixed: of.max(({ id, kind }) => (id % 5000 === 0 ? id : kind)),
          first: of.minBy("id", "kind"),
          at: of.maxBy("at", "closed"),
          score: of.maxBy("score", "agent"),
        })),
    { format: "ndjson" },
  ],
  [
    "lines of several shapes",
    "a test for a field",
    (it) => it.filter((ticket) => "agent" in ticket && !Object.hasOwn(ticket.at, "y")),
    { format: "csv" },
  ],
  [
    "stored shapes",
    "keys and values that are null",
    (it) =>
      it
        .select("id", "agent")
        .join(
          it.filter(({ id }) => id < 9),
          "agent",
          "agent",
        )
        .map(([a, b]) => ({ ...b, ...a }))
        .sortBy({ descending: "agent" }, "id", "kind"),
    { format: "parquet" },
  ],
  [
    "compiled loop",
    "a spread over a default",
    (it) => it.map((ticket) => ({ score: { score: -1, ...ticket }.score })),
    { format: "csv" },
  ],
  [
    "compiled loop",
    "the same in a filter and in a key",
    (it) =>
      it
        .filter((ticket) => ({ score: -1, ...ticket }).score < 3)
        .groupBy((ticket) => ({ closed: { closed: "never", ...ticket }.closed }))
        .count(),
    { format: "csv" },
  ],
  [
    "batch",
    "the same in an unpivot",
    (it) => it.flatMap((ticket) => [{ n: { score: -1, ...ticket }.score }, { n: 0 }]),
    { format: "csv" },
  ],
])("%s: %s", async (path, _, query, options) => {
  let taken = 0;
  onFastPath(path, (rows) => {
    taken += rows;
  });
  const written = async (tickets: Dataset<Ticket>) => {
    const output = folder.freshOutput();
    const job = query(tickets).write(options) as Dataset<object>;
    await run(job, { output, inline: true, mapTasks: 2, partitions: 1 });
    return filesIn(output);
  };
  const input = folder.at("a.ndjson");
  const fast = await written(from(ndjson<Ticket>(), { path: input }));
  expect(taken).toBeGreaterThan(0);
  expect(fast.length).toBeGreaterThan(0);
  vi.stubEnv("SHEAF_KERNELS", "off");
  let batches = 0;
  onFastPath("batch", () => batches++);
  const plain = await written(from(ndjson<Ticket>(), { path: input }));
  vi.unstubAllEnvs();
  expect(batches).toBe(0);
  expect(fast.map((it, at) => it === plain[at])).toEqual(plain.map(() => true));
});

test("a function that runs as written finds a lacking field absent", async () => {
  const score = (it: Ticket) => new URL(`a:${{ score: -1, ...it }.score}`).href;
  const output = folder.at("scores.txt");
  const tickets = from(ndjson<Ticket>(), { path: folder.at("a.ndjson") });
  await run(tickets.map(score), { output, inline: true });
  const expected = lines.map((it) => `${score(JSON.parse(it))}\n`).join("");
  expect(folder.read("scores.txt") === expected).toBe(true);
});

test("a record that lacks the field `constructor` still inherits it after a sort", async () => {
  const output = folder.at("types.txt");
  const types = from(ndjson<Ticket>(), { path: folder.at("a.ndjson") })
    .map(({ id }) => (id % 2 ? { id } : { id, constructor: 1 }))
    .sortBy("id")
    .map((it) => ({ type: typeof it.constructor }));
  await run(types, { output, inline: true });
  expect(new Set(folder.read("types.txt").split("\n"))).toEqual(
    new Set(["number", "function", ""]),
  );
});

test("a filter that merges its record with defaults reads only the columns that it uses", async () => {
  folder.write("a.csv", "id,bad\n1,x\n2,y\n");
  const rows = from(csv({ columns: { id: "int", bad: "number" } }), { path: folder.at("a.csv") });
  const kept = rows.filter((row) => ({ ...{ id: 0 }, ...row }).id > 1).select("id");
  expect(await kept.toArray()).toEqual([{ id: 2 }]);
});

test.each(["in", "in".repeat(99)])("nested records begin with any field, as %s", async (name) => {
  const records = Array.from({ length: 12_000 }, (_, id) => (id % 3 ? { a: id } : { b: 1, a: id }));
  const textOf = (all: object[]) => all.map((it) => `${JSON.stringify(it)}\n`).join("");
  const path = folder.at(`nested-${name.length}.ndjson`);
  folder.write(`nested-${name.length}.ndjson`, textOf(records));
  const nest = new Function(`return (it) => ({ n: it.a, ${name}: { ...it, z: 1 } })`)();
  const output = folder.at(`wrapped-${name.length}.ndjson`);
  await run(from(ndjson(), { path }).map(nest), { ...IN_THIS_THREAD, output, mapTasks: 1 });
  expect(readFileSync(output, "utf8")).toBe(textOf(records.map(nest)));
});

test("NDJSON is written from columns, whichever field comes first, and in a few orders", async () => {
  const orders = fc.array(fc.shuffledSubarray([..."abcde"], { minLength: 1 }), {
    minLength: 2,
    maxLength: 3,
  });
  const taken = counted("written shapes");
  const value = (name: string, id: number) => (name === "b" ? { x: id } : name < "d" ? id : name);
  for (const [index, shapes] of (await fc.sample(fc.noBias(orders), { numRuns: 8 })).entries()) {
    const records = Array.from({ length: 12_000 }, (_, id) =>
      Object.fromEntries(shapes[id % shapes.length]!.map((name) => [name, value(name, id)])),
    );
    const textOf = (all: object[]) => all.map((it) => `${JSON.stringify(it)}\n`).join("");
    folder.write(`orders-${index}.ndjson`, textOf(records));
    const rows = from(ndjson<object>(), { path: folder.at(`orders-${index}.ndjson`) });
    const output = folder.at(`written-${index}.ndjson`);
    taken.rows = 0;
    await run(
      rows.map((it) => ({ ...it, z: 1 })),
      { ...IN_THIS_THREAD, output, mapTasks: 1 },
    );
    expect(readFileSync(output, "utf8")).toBe(textOf(records.map((it) => ({ ...it, z: 1 }))));
    expect(taken.rows, `${shapes.join(" ")}`).toBeGreaterThan(0);
  }
});

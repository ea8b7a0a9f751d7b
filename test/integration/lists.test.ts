/** Functions that read the lists and maps of a Parquet file, or unnest them, do so on columns. */

import { readFileSync } from "node:fs";
import { basename } from "node:path";
import * as fc from "fast-check";
import { parquetMetadata } from "hyparquet";
import { type Dataset, from, parquet, run } from "sheaf";
import { afterAll, expect, test } from "vitest";
import { counted, onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const OPTIONS = { inline: true, partitions: 1, mapTasks: 1 };
const plain = <T>(fields: { [K in keyof T]: fc.Arbitrary<T[K]> }) =>
  fc.record(fields, { noNullPrototype: true });
const line = plain({
  sku: fc.stringMatching(/^[a-cé]{1,2}$/),
  units: fc.nat(5),
  due: fc.nat(99).map((days) => new Date(days * 864e5)),
  note: fc.constantFrom("gift", null),
});
const drawn = plain({
  at: fc.nat(9000).map((hours) => new Date(17e11 + hours * 36e5)),
  lines: fc.array(line, { maxLength: 12 }),
  tags: fc.option(fc.array(fc.constantFrom("a", "b", "ab"), { maxLength: 3 }), { nil: undefined }),
});
const some = await fc.sample(fc.noBias(drawn), { numRuns: 499 });
// The items of a batch's rows fill several batches, and those of one row do not fit any.
const orders = Array.from({ length: 9000 }, (_, id) => ({ id, ...some[id % some.length]! }));
const first = some.flatMap((it) => it.lines).slice(0, 7);
orders[8800]!.lines = Array.from({ length: 33_000 }, (_, at) => first[at % 7]!);
type Order = (typeof orders)[number];

const folder = new RunFolder({});
afterAll(() => folder[Symbol.dispose]());
const path = folder.at("orders.parquet");
const types = { lines: [{ sku: "string", units: "int16", due: "day", note: "string" }] } as const;
await run(from(orders).write({ format: "parquet", columns: types }), { ...OPTIONS, output: path });
const columns = { id: "int", at: "date", lines: "json", tags: "json?" } as const;
const table = from(parquet({ columns }), { path }) as unknown as Dataset<Order>;

let outputs = 0;

/** Rows reach an output as batches. */
async function linesOf<T>(rows: Dataset<T>): Promise<string> {
  const output = folder.at(`${outputs++}.ndjson`);
  await run(rows, { ...OPTIONS, output });
  return readFileSync(output, "utf8");
}

const written = (_: string, it: unknown) => (it === Infinity ? "Infinity" : (it ?? null));
const asLines = (all: readonly unknown[]) =>
  all.map((it) => `${JSON.stringify(it, written)}\n`).join("");

const UNNESTING: Record<string, (order: Order) => Iterable<unknown>> = {
  "a list itself": (it) => it.tags ?? [],
  "an optional list": (it) => it.tags?.map((tag, at) => `${it.id} ${tag} ${at}`) ?? [],
  "a copy": (it) => ([] as string[]).concat((it.tags ?? []).map((tag) => tag)),
  "a chain": ({ id, at, lines }) =>
    lines
      .filter((it) => it.units > 1)
      .map((it) => ({ id, month: at.toISOString().slice(0, 7), ...it }))
      .filter((it) => it.sku !== "a"),
  "a share of the list": (order) =>
    order.lines.map((it) => ({ id: order.id, share: it.units / order.lines.length })),
  "a generator": function* ({ id, lines }) {
    if (id % 5 === 0) return;
    for (const { sku, units, note } of lines) {
      if (units === 0) continue;
      yield { id, text: sku };
      if (note) yield { id, text: note };
    }
  },
  "with an index": ({ id, lines }) => {
    const all = [];
    for (let i = 1; i < lines.length; i++) all.push([id, i, lines[i]!.units - lines[i - 1]!.units]);
    return all;
  },
  "with forEach": ({ id, tags }) => {
    const all: unknown[] = [];
    tags?.forEach((tag, at) => {
      if (tag !== "b") all.push({ id, tag, at });
    });
    return all;
  },
  pushes: (order) => {
    const all = [];
    for (const it of order.lines) if (it.due > new Date(4e9)) all.push([order.id, it.due]);
    return all;
  },
};

const dayOf = (date: Date) => date.toISOString().slice(0, 10);
const GENERATING: Record<string, (order: Order) => Iterable<unknown>> = {
  days: ({ id, at }) => {
    const all = [];
    const end = new Date(+at + (id % 11) * 864e5);
    for (const day = new Date(at); day < end; day.setDate(day.getDate() + 1))
      all.push({ id, at, day: dayOf(day), start: new Date(day) });
    return all;
  },
  "a range, also one that fits no batch": ({ id, tags }) =>
    Array.from({ length: id === 8900 ? 40_000 : id % 9 }, (_, n) => ({
      tags,
      n,
      is: `${id}/${n}`,
    })),
  "the parts of a text": ({ id, at }) =>
    at
      .toISOString()
      .split("0")
      .filter((part) => part !== "")
      .map((part, n) => ({ id, part, n })),
  pairs: ({ id, lines }) =>
    id === 8800 ? [] : lines.flatMap((a) => lines.map((b) => [a.sku, b.sku, a.units < b.units])),
  "a head and two lists": ({ id, tags, lines }) => [
    { id, text: "order", share: 1 },
    ...(tags ?? []).map((text, _, all) => ({ id, text, share: 1 / all.length })),
    ...lines.slice(0, 3).map(({ sku, units }) => ({ id, text: sku, share: units })),
  ],
  "what a while loop leaves": function* ({ id }) {
    let left = id;
    while (left > 0) {
      if (left % 2 === 1) yield { id, bit: "one", left };
      else yield { id, bit: "zero", left };
      left >>= 1;
    }
  },
};

test.each(Object.entries({ ...UNNESTING, ...GENERATING }))("flatMap lists %s", async (_, f) => {
  let taken = 0;
  onFastPath("listed rows", (rows) => {
    taken += rows;
  });
  expect(await linesOf(table.flatMap(f))).toBe(asLines(orders.flatMap((it) => [...f(it)])));
  expect(taken).toBeGreaterThan(5000);
});

test("a flatMap is compiled before a function with effects only if that can reach no shared object", async () => {
  const listed = counted("listed rows");
  const check = async <T>(unnest: (order: Order) => T[], f: (row: T) => unknown) => {
    listed.rows = 0;
    const expected = orders
      .map((it) => structuredClone(it))
      .flatMap(unnest)
      .map(f);
    expect(await linesOf(table.flatMap(unnest).map(f))).toBe(asLines(expected));
    return listed.rows;
  };
  const tagged = (it: Order) => (it.tags ?? []).map((tag) => ({ id: it.id, at: it.at, tag }));
  expect(await check(tagged, (it) => [basename(it.tag), it.at.getUTCDay()])).toBeGreaterThan(5000);
  expect(await check(tagged, (it) => it.at.setUTCDate(it.at.getUTCDate() + 1))).toBe(0);
  const repeated = (it: Order) => (it.tags ?? []).map(() => it);
  expect(await check(repeated, (it) => basename(`${it.id++}`))).toBe(0);
});

const BERLIN = new Intl.DateTimeFormat("de", { weekday: "long", timeZone: "Europe/Berlin" });
const IDIOMS: Record<string, (order: Order) => unknown> = {
  "a formatter": ({ at }) => ({ day: BERLIN.format(at) }),
  "a formatter for each record": ({ id, at }) => {
    const timeZone = id % 2 ? "Asia/Tokyo" : "UTC";
    return { day: id < 500 && new Intl.DateTimeFormat("en", { timeZone }).format(at) };
  },
  "the clock": ({ at }) => ({ isPast: at < new Date(), isRecent: Date.now() - +at < 1000 }),
  "a list of remarks": ({ id, tags }) => {
    const remarks = [];
    if (id % 3 === 0) remarks.push("third");
    if (!tags) remarks.push("untagged");
    return { remarks: remarks.join() || "none", count: remarks.length };
  },
};

test.each(Object.entries(IDIOMS))("a map with %s is compiled", async (_, f) => {
  let taken = 0;
  onFastPath("compiled loop", (rows) => {
    taken += rows;
  });
  expect(await linesOf(table.map(f))).toBe(asLines(orders.map(f)));
  expect(taken).toBe(orders.length);
});

test("loops over a list give what the function does", async () => {
  const summary = ({ id, lines, tags }: Order) => {
    let [count, most] = [0, ""];
    for (const it of lines) {
      if (it.note) count++;
      if (it.sku > most) most = it.sku;
    }
    let largest = 0;
    for (let i = 1; i < lines.length; i++) {
      if (lines[i]!.note) break;
      if (lines[i]!.units > lines[largest]!.units) largest = i;
    }
    return {
      largest,
      count,
      most,
      units: lines.filter((it) => it.sku.length > 1).reduce((sum, it) => sum + it.units, 0),
      least: Math.min(...lines.map((it) => it.units)),
      due: lines.find((it) => it.units === id % 5)?.due,
      last: tags?.at(-1),
      hasBoth: tags?.includes("a") && tags.some((it) => it.endsWith("b")),
    };
  };
  let taken = 0;
  onFastPath("compiled loop", (rows) => {
    taken += rows;
  });
  expect(await linesOf(table.map(summary))).toBe(asLines(orders.map(summary)));
  expect(taken).toBeGreaterThan(8000);
});

test.each([
  ["unique", 1],
  ["repeated", 3],
])("lists stay columns on both sides of a join whose keys are %s", async (_, times) => {
  const [tagged, taken] = [orders.slice(0, 600), { stored: 0, unnested: 0 }];
  onFastPath("stored lists", (rows) => {
    taken.stored += rows;
  });
  onFastPath("listed rows", (rows) => {
    taken.unnested += rows;
  });
  const keyOf = ({ id }: Order) => id % (600 / times);
  const unnest = ([a, b]: readonly [Order, Order]) =>
    b.lines.map(({ sku }) => `${a.id} ${a.tags?.length} ${b.id} ${sku}`);
  const pairs = orders.flatMap((a) =>
    tagged.filter((b) => keyOf(a) === keyOf(b)).map((b) => [a, b] as const),
  );
  const joined = table.join(
    table.filter(({ id }) => id < 600),
    keyOf,
    keyOf,
  );
  const sorted = (text: string) => text.split("\n").sort().join("\n");
  const expected = pairs.flatMap(unnest);
  expect(sorted(await linesOf(joined.flatMap(unnest)))).toBe(sorted(asLines(expected)));
  expect(taken.stored).toBeGreaterThan(500);
  expect(taken.unnested).toBeGreaterThan(0.9 * expected.length);
});

test("lists stay columns through a sort and into NDJSON", async () => {
  const text = fc.oneof(fc.string({ unit: "grapheme" }), fc.constant(`\n"${"é".repeat(90)}`));
  const number = fc.oneof(fc.integer(), fc.nat(300), fc.double({ min: -1e300, noNaN: true }));
  const listOf = <T>(item: fc.Arbitrary<T>) =>
    fc.option(fc.array(item, { maxLength: 5 }), { nil: undefined });
  const lists = plain({
    rank: fc.nat(50),
    texts: listOf(text),
    numbers: listOf(number),
    gaps: listOf(fc.option(fc.nat(9))),
    flags: listOf(fc.boolean()),
    steps: listOf(
      fc.option(
        plain({
          name: text,
          at: fc.date({ noInvalidDate: true, min: new Date(0), max: new Date(4e12) }),
        }),
      ),
    ),
  });
  const all = (await fc.sample(fc.noBias(lists), { numRuns: 3000 })).map((it, id) => ({
    id,
    ...it,
  }));
  const output = folder.at("lists.parquet");
  await run(from(all), { ...OPTIONS, output });
  const taken = { decoded: 0, written: 0 };
  for (const name of ["decoded", "written"] as const)
    onFastPath(`${name} lists`, (rows) => {
      taken[name] += rows;
    });
  const rows = from(parquet(), { path: output }) as unknown as Dataset<(typeof all)[number]>;
  expect(await linesOf(rows)).toBe(asLines(all));
  expect(taken.written).toBeGreaterThan(3 * all.length);
  expect(await linesOf(rows.sortBy((it) => it.rank))).toBe(
    asLines(all.toSorted((a, b) => a.rank - b.rank)),
  );
  expect(taken.decoded).toBeGreaterThan(3 * all.length);
  expect(await linesOf(table.sortBy((it) => -it.id))).toBe(asLines(orders.toReversed()));
});

test("a measure is compiled beside an opaque one, and sees what that has changed", async () => {
  let taken = 0;
  onFastPath("foreign calls", (rows) => {
    taken += rows;
  });
  const least = ({ lines }: Order) => lines.sort((a, b) => a.units - b.units)[0]?.units ?? -1;
  const totalsOf = (other: (order: Order) => number) =>
    linesOf(table.aggregate((of) => ({ least: of.sum(least), other: of.sum(other) })));
  const sum = (f: (order: Order) => number) =>
    orders.reduce((n, it) => n + f(structuredClone(it)), 0);
  expect(await totalsOf((it) => it.at.getUTCDay())).toBe(
    asLines([{ least: sum(least), other: sum((it) => it.at.getUTCDay()) }]),
  );
  expect(taken).toBeGreaterThan(8000);
  expect(await totalsOf((it) => it.lines[0]?.units ?? -1)).toBe(
    asLines([{ least: sum(least), other: sum(least) }]),
  );
});

test("an item is the object that its list has", async () => {
  const others = (order: Order) =>
    order.lines.filter((it) => it !== order.lines[0]).map((it) => it.units);
  expect(await linesOf(table.flatMap(others))).toBe(
    asLines(orders.flatMap((it) => it.lines.slice(1).map(({ units }) => units))),
  );
});

test("an error in an item, or after it, names the record that has the item", async () => {
  const { id } = orders.find((it) => it.id > 6000 && it.lines.length > 0)!;
  const inside = table.flatMap((it) => it.lines.map(({ sku }) => sku.repeat(it.id < id ? 1 : -1)));
  const after = table
    .flatMap((it) => it.lines.map(({ sku }) => ({ id: it.id, sku })))
    .map((it) => it.sku.repeat(it.id < id ? 1 : -1));
  for (const failing of [inside, after])
    await expect(linesOf(failing)).rejects.toThrow(`"id":${id}`);
});

test("the fields of unnested items keep their types", async () => {
  const output = folder.at("lines.parquet");
  const lines = table.flatMap((it) => it.lines.map(({ units, due }) => ({ units, due })));
  await run(lines, { ...OPTIONS, output });
  const { schema } = parquetMetadata(new Uint8Array(readFileSync(output)).buffer);
  expect(schema.slice(1).map((it) => it.converted_type)).toEqual(["INT_16", "DATE"]);
});

test("the keys that a function reads of a map are columns", async () => {
  const entry = (value: fc.Arbitrary<unknown>) =>
    fc.tuple(fc.constantFrom("team", "tear", "é", "", "toString"), value);
  const mapOf = (value: fc.Arbitrary<unknown>) =>
    fc.array(entry(value), { maxLength: 4 }).map((pairs) => new Map(pairs));
  const maps = plain({
    labels: fc.option(mapOf(fc.constantFrom("x", "y")), { nil: undefined }),
    sizes: mapOf(fc.option(fc.double({ noNaN: true, min: 1, max: 2 }))),
  });
  const all = await fc.sample(fc.noBias(maps), { numRuns: 500 });
  const output = folder.at("maps.parquet");
  await run(from(all), { ...OPTIONS, output });
  type Maps = Record<"labels" | "sizes", Record<string, unknown> | undefined>;
  const read = ({ labels, sizes }: Maps) => ({
    team: labels?.team,
    other: labels?.é ?? sizes![""],
    kinds: `${typeof labels?.none} ${sizes!.team === null} ${sizes!.team === undefined}`,
  });
  let taken = 0;
  onFastPath("map fields", (rows) => {
    taken += rows;
  });
  const rows = from(parquet(), { path: output }) as unknown as Dataset<Maps>;
  const objects = all.map(({ labels, sizes }) => ({
    labels: labels && Object.fromEntries(labels),
    sizes: Object.fromEntries(sizes),
  }));
  expect(await linesOf(rows.map(read))).toBe(asLines(objects.map(read)));
  expect(taken).toBeGreaterThan(900);
});

/**
 * What is one object in a result of `flatMap` is one object for the next function too. After a join
 * or a window, each record has objects of its own.
 */

import { type Dataset, from, ndjson, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, describe, expect, test } from "vitest";
import { IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const orders = Array.from({ length: 1000 }, (_, id) => ({
  first: { units: id },
  lines: [0, 1, 2].map((units) => ({ units, parts: [{ n: 0 }, { n: 1 }] })),
}));
type Order = (typeof orders)[number];
type Pair = { one: unknown; all: unknown[] };

const folder = new RunFolder();
afterAll(() => folder[Symbol.dispose]());

const PAIRS: Record<string, (order: Order) => Pair[]> = {
  "a chosen item": ({ lines }) => lines.map((it) => ({ one: it.units ? it : null, all: lines })),
  "a chosen item of an inner list": ({ lines }) =>
    lines.flatMap(({ parts }) => parts.map((it) => ({ one: it.n ? it : null, all: [it] }))),
  "the item before": ({ lines }) => {
    const pairs: Pair[] = [];
    let one: unknown = null;
    for (const it of lines) {
      pairs.push({ one, all: lines });
      one = it;
    }
    return pairs;
  },
  "the start of a loop's variable": ({ first, lines }) => {
    const pairs: Pair[] = [];
    let one: unknown = first;
    for (const it of lines) {
      pairs.push({ one, all: [first] });
      one = it;
    }
    return pairs;
  },
};

describe.each(Object.entries({ parquet, ndjson }))("from %s", async (name, format) => {
  const path = folder.at(`orders.${name}`);
  await run(from(orders), { ...IN_THIS_THREAD, output: path });
  const table = from((format as typeof ndjson)(), { path }) as Dataset<Order>;

  test.each(Object.entries(PAIRS))("%s", async (_, f) => {
    const place = ({ one, all }: Pair) => all.indexOf(one);
    const found = await table.flatMap(f).map(place).toArray(IN_THIS_THREAD);
    expect(found).toEqual(orders.flatMap(f).map(place));
  });

  test("an item beside the whole record", async () => {
    const found = await table
      .flatMap((order) => order.lines.map((line) => ({ order, line })))
      .map(({ order, line }) => order.lines.indexOf(line))
      .toArray(IN_THIS_THREAD);
    expect(found).toEqual(orders.flatMap(() => [0, 1, 2]));
  });

  const lines = table.flatMap(({ first, lines }) =>
    lines.map(({ units }) => ({ units: Number(units), first, again: first })),
  );
  const [once, twice] = [
    [0, 1, 2],
    [0, 0, 1, 1, 2, 2],
  ].map((all) => from(all.map((units) => ({ units }))));
  const JOINED = {
    join: lines.join(once!, "units", "units").map(([line]) => line),
    "join with several matches": lines.join(twice!, "units", "units").map(([line]) => line),
    "leftJoin without a match": lines.leftJoin(once!, () => 9, "units").map(([line]) => line),
    semiJoin: lines.semiJoin(once!, "units", "units"),
    asOfJoin: lines.asOfJoin(once!, "units", "units").map(([line]) => line),
  };

  test.each(Object.entries(JOINED))("no object is shared after a broadcast %s", async (_, all) => {
    const changed = all.map(({ first, again }) => {
      const wasChanged = first.units < 0;
      first.units = -1;
      return wasChanged || again.units < 0;
    });
    for (const shared of [changed, all.map(({ first, again }) => first === again)])
      expect(new Set(await shared.toArray(IN_THIS_THREAD))).toEqual(new Set([false]));
  });
});

test("testDataset gives each result of a join or a window objects of its own", async () => {
  const rows = from([1, 2, 3].map((id) => ({ id, group: 0, seen: [] as number[] })));
  const lists = [
    rows.join(rows.take(1), "group", "group").map(([, match]) => match.seen),
    rows.window((of) => ({ first: of.first("seen") })).map(({ first }) => first!),
  ];
  for (const each of lists) {
    const lengths = each.map((seen) => seen.push(0));
    expect(await lengths.toArray(IN_THIS_THREAD)).toEqual([1, 1, 1]);
    expect((await testDataset(lengths, {})).output).toEqual([1, 1, 1]);
  }
});

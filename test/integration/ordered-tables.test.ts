/** Broadcast as-of and range joins, against the array model. */

import * as fc from "fast-check";
import { csv, type Dataset, Decimal, from } from "sheaf";
import { testDataset } from "sheaf/testing";
import { expect, test } from "vitest";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

type Row = { id: number; k: number | undefined; t: number | undefined };
type Key = (row: Row) => unknown;

/** Only a left side of over 20,000 records is worth a broadcast. */
const COPIES = 300;
const rows: Row[] = [undefined, 0, 1, 2]
  .flatMap((k) =>
    [undefined, ...Array.from({ length: 40 }, (_, t) => t / 2)].map((t) => ({ k, t })),
  )
  .map((it, id) => ({ id, ...it }));
const text = `id,k,t\n${rows
  .map((it) => `${Object.values(it)}\n`)
  .join("")
  .repeat(COPIES)}`;
const columns = { id: "int", k: "int?", t: "number?" } as const;
const OPTIONS = { slots: 1, inline: true, maxAttempts: 1 };
const LocalDecimal = Decimal;

/** With the key of the right side, if that is another. */
const KEYS: [name: string, hasBatches: boolean, Key, Key?][] = [
  ["numbers", true, (it) => it.t],
  ["a group and dates", true, (it) => [it.k, it.t === undefined ? null : new Date(2 * it.t)]],
  ["two groups and strings", true, (it) => [it.k?.toString(), it.id >= 0, it.t?.toFixed(1)]],
  [
    "bigints beside doubles",
    false,
    (it) => 2n ** 53n + BigInt(2 * (it.t ?? 0)),
    (it) => 2 ** 53 + 2 * Math.floor(it.t ?? 0),
  ],
  [
    "decimals beside numbers",
    true,
    (it) => it.t,
    (it) => LocalDecimal.from(it.t ?? 0).plus("0.00000000000000000001"),
  ],
  ["an array as a group", false, (it) => [[it.k ?? 9, 1], it.t]],
];

test.each(KEYS)("a broadcast side is searched by %s", async (_, hasBatches, key, other = key) => {
  using folder = new RunFolder({ "a.csv": text });
  const table = from(csv({ columns }), { path: folder.at("a.csv") });
  let found = 0;
  onFastPath("ordered table", (count) => {
    found += count;
  });
  const drawn = await fc.sample(fc.noBias(fc.tuple(fc.constantFrom(...rows), fc.nat(9))), {
    numRuns: 30,
  });
  const nested = drawn.map(([it, span], id) => ({
    ...it,
    id,
    end: span ? it.t! + span - 2 || 0 : undefined,
  }));
  const apart = [1, 5, 3, 8].map((t) => ({ id: t, k: t % 2, t, end: t + 0.5 }));
  const high = (it: (typeof nested)[number]) => [other({ ...it, t: it.end })].flat().at(-1);
  const joins = [
    (left: Dataset<Row>) => left.asOfJoin(from(nested), key as never, other as never),
    ...[nested, apart, []].map(
      (ranges) => (left: Dataset<Row>) =>
        left.rangeJoin(from(ranges), key as never, other as never, high as never),
    ),
  ];
  for (const join of joins) {
    const ids = (left: Dataset<Row>) => join(left).map(([own, match]) => `${own.id} ${match?.id}`);
    const { output } = await testDataset(ids(from(rows)), {});
    // A shuffle would not keep the order of the left side.
    const expected = `${output},`.repeat(COPIES);
    expect(`${await ids(table).toArray(OPTIONS)},` === expected).toBe(true);
  }
  if (hasBatches) expect(found).toBeGreaterThan((joins.length - 1) * COPIES * rows.length);
});

test("a broadcast side refuses keys and bounds of different types", async () => {
  using folder = new RunFolder({ "a.csv": text });
  const table = from(csv({ columns }), { path: folder.at("a.csv") });
  const side = (...values: unknown[]) => from(values.map((t) => ({ t: t as number })));
  for (const joined of [
    table.asOfJoin(side(new Date(0)), "t", "t"),
    table.asOfJoin(side(1, "1"), "t", "t"),
    table.rangeJoin(side(1), "t", "t", () => "2" as never),
  ])
    await expect(joined.toArray(OPTIONS)).rejects.toThrow(/values of different types/);
});

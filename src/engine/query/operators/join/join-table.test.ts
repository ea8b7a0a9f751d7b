import * as fc from "fast-check";
import { expect, it } from "vitest";
import { onFastPath } from "../../../../../test/support/fast-paths.ts";
import { type Column, rowRange, valueAt } from "../../../../api/batch.ts";
import { asColumn } from "../batches/columns.ts";
import { joinKeys } from "./join-keys.ts";
import { JoinTable, Probe } from "./join-table.ts";

const odd = fc.constantFrom<unknown>(undefined, "", "é", 2.5, 3n, new Date(3), [1, 2], [1, "a"]);
const KEYS = [fc.nat(40), fc.nat(9).map((n) => n * 2 ** 27), fc.nat(40).map(String), odd];
const record = fc.record(
  {
    small: fc.integer(),
    fraction: fc.option(fc.double({ noNaN: true }), { nil: undefined }),
    id: fc.bigInt(-5n, 5n),
    few: fc.constantFrom("a", "é", undefined),
    many: fc.nat().map((n) => `${n}`.padEnd(3000)),
    mixed: odd,
  },
  { noNullPrototype: true },
);
const rows = fc.subarray(KEYS, { minLength: 1 }).chain((keys) =>
  fc.array(fc.tuple(fc.oneof(...keys), fc.option(record, { nil: undefined })), {
    maxLength: 60,
    size: "max",
  }),
);

it("a table that has passed through shared memory gives the same pairs", async () => {
  let found = 0;
  await fc.assert(
    fc.property(rows, (all) => {
      const keys: Column = { kind: "values", at: (row) => all[row]![0] };
      const [own, indices] = [new JoinTable(), rowRange(0, all.length)];
      own.add(joinKeys.ofColumn(keys, indices), { ...keys, at: (row) => all[row]![1] }, indices);
      own.index.finish();
      const shared = JoinTable.of(structuredClone(own.share()));
      expect([shared.types, shared.finishedBytes]).toEqual([own.types, own.finishedBytes]);
      const pairsOf = (table: JoinTable) => {
        const probe = new Probe("leftJoin", 0);
        const kept = probe.find(table, keys, indices)!;
        return Array.from(probe.results(table, keys, kept), (batch) =>
          Array.from(batch.rows, (row) => valueAt(asColumn(batch), row)),
        ).flat();
      };
      const expected = pairsOf(own);
      expect(pairsOf(shared)).toEqual(expected);
      expect(all.map((_, row) => shared.recordAt(row))).toEqual(all.map(([, value]) => value));
      found += expected.length - all.length;
    }),
    { numRuns: 40 },
  );
  expect(found).toBeGreaterThan(100);
});

it("a table finds just the keys that it has, however densely they fill their range", async () => {
  const key = fc.option(fc.integer({ min: -3, max: 3 }), { nil: Number.NaN, freq: 9 });
  const columnOf = (keys: number[]): [Column, Int32Array] => [
    { kind: "number", values: Float64Array.from(keys), mayLack: true },
    rowRange(0, keys.length),
  ];
  const asked = [-4, -3, -2, -1, 0, 0.5, 1, 2, 3, 4, Number.NaN];
  await fc.assert(
    fc.property(fc.array(key, { maxLength: 9 }), fc.boolean(), (keys, isSet) => {
      const [own, [column, rows]] = [new JoinTable(), columnOf(keys)];
      own.add(joinKeys.ofColumn(column, rows), column, rows);
      own.index.finish(64, isSet);
      for (const table of [own, JoinTable.of(structuredClone(own.share()))]) {
        const probe = new Probe(isSet ? "semiJoin" : "join", 0);
        const found = Array.from(probe.find(table, ...columnOf(asked))!, (row) => asked[row]);
        expect(found).toEqual(asked.filter((it) => keys.indexOf(it) >= 0));
        if (isSet) continue;
        const firsts = Array.from(probe.firsts.subarray(0, asked.length));
        expect(firsts).toEqual(asked.map((it) => keys.indexOf(it)));
      }
    }),
    { numRuns: 1000 },
  );
});

it("a large table gives the same pairs once it has listed its matches", () => {
  // One key has more rows than a batch, and the odd ones have none.
  const keyOf = (row: number) => (row % 2 ? 0 : 2 * (row % 997 === 0 ? row : (row * 7919) % 500));
  const numbers = (values: Float64Array) => ({ kind: "number", values, mayLack: false }) as const;
  const table = new JoinTable();
  for (let first = 0; first < 80_000; first += 8000) {
    const [ids, rows] = [
      Float64Array.from({ length: 8000 }, (_, at) => first + at),
      rowRange(0, 8000),
    ];
    table.add(joinKeys.ofColumn(numbers(ids.map(keyOf)), rows), numbers(ids), rows);
  }
  table.index.finish();
  const asked = [0, ...Array(3000).keys(), 2 * 997 * 2, 0];
  const matches = new Map(asked.map((key) => [key, [] as number[]]));
  for (let row = 0; row < 80_000; row++) matches.get(keyOf(row))?.push(row);
  const expected = asked.flatMap((key) =>
    matches.get(key)!.length > 0 ? matches.get(key)!.map((id) => `${key},${id}`) : `${key},`,
  );
  let listings = 0;
  onFastPath("match lists", () => listings++);
  const [probe, keys] = [new Probe("leftJoin", 0), numbers(Float64Array.from(asked))];
  for (let round = 0; round < 4; round++) {
    if (round >= 2) expect(listings).toBe(1);
    const kept = probe.find(table, keys, rowRange(0, asked.length))!;
    const pairs = Array.from(probe.results(table, keys, kept), (batch) =>
      Array.from(batch.rows, (row) => String(valueAt(asColumn(batch), row))),
    );
    expect(pairs.flat().join(" ") === expected.join(" ")).toBe(true);
  }
});

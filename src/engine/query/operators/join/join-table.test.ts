import fc from "fast-check";
import { expect, it } from "vitest";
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

it("a table that has passed through shared memory gives the same pairs", () => {
  let found = 0;
  fc.assert(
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

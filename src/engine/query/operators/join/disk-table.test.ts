import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, it } from "vitest";
import { type Column, rowRange } from "../../../../api/batch.ts";
import { ProgressCells } from "../../../task/progress.ts";
import { DiskTable } from "./disk-table.ts";
import { joinKeys } from "./join-keys.ts";
import { JoinTable, Probe } from "./join-table.ts";

const directory = mkdtempSync(join(tmpdir(), "sheaf-table-"));
afterAll(() => rmSync(directory, { recursive: true }));

const KEYS = ["hot", "", "é", null, 2.5, 3n, new Date(3), [1, 2], [1, "a"], [1, null], true];
const key = fc.oneof(fc.constantFrom<unknown>(...KEYS), fc.nat(30));
/** Some records are larger than a read, and than a pass. */
const text = fc.constantFrom(0, 1, 5, 20, 300, 300, 70_000).map((length) => "x".repeat(length));
const rows = fc.array(fc.tuple(key, text), { maxLength: 60, size: "max" });

it("a table on disk has the matches of one in memory, in their order", async () => {
  let found = 0;
  await fc.assert(
    fc.property(rows, fc.integer({ min: 20_000, max: 200_000 }), async (all, bytesMax) => {
      const keys: Column = { kind: "values", at: (row) => all[row]![0] };
      const records: Column = { kind: "values", at: (row) => ({ row, text: all[row]![1] }) };
      const [disk, memory] = [new DiskTable(join(directory, "table"), all.length), new JoinTable()];
      const indices = rowRange(0, all.length);
      disk.add(joinKeys.ofColumn(keys, indices), records, indices, {});
      memory.add(joinKeys, records, indices);
      await disk.finish(bytesMax, new ProgressCells());
      disk.removeUnsorted();
      memory.index.finish();
      expect(readdirSync(directory)).toEqual([]);
      expect(disk.types).toBe(memory.types);
      const matchesOf = (table: DiskTable | JoinTable, first: number): unknown[] =>
        first < 0 ? [] : [table.recordAt(first), ...matchesOf(table, table.after(first))];
      for (const wanted of [...KEYS, ...rowRange(0, 32)]) {
        const first = new Probe("join", 0).findOne(memory, joinKeys.ofValue(wanted));
        const expected = matchesOf(memory, first);
        expect(matchesOf(disk, disk.first(joinKeys.ofValue(wanted)))).toEqual(expected);
        found += expected.length;
      }
    }),
    { numRuns: 30 },
  );
  expect(found).toBeGreaterThan(100);
});

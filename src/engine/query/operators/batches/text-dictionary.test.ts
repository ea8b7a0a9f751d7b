import { crc32 } from "node:zlib";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { rowRange, type TextColumn } from "../../../../api/batch.ts";
import { textAt } from "./columns.ts";
import { ResultColumn } from "./result-column.ts";
import { RepeatedTexts } from "./text-dictionary.ts";

const ROWS = 4096;
const ALL = rowRange(0, ROWS).slice();

function columnOf(textOf: (row: number) => string | undefined): TextColumn {
  const result = new ResultColumn(false);
  for (const row of ALL) result.put(row, textOf(row));
  // This one is too long for a label, so the column has no codes.
  result.put(0, "-".repeat(100));
  return result.take(ALL) as TextColumn;
}

test("RepeatedTexts gives each row its string, and neither entries nor bytes change", async () => {
  const batch = fc.record({
    first: fc.nat(100_000),
    count: fc.constantFrom(1, 900, ROWS),
    step: fc.constantFrom(1, 3),
  });
  const [seen, dictionaries] = [{ coded: 0, plain: 0 }, new Map<Int32Array, unknown[]>()];
  const property = fc.property(fc.array(batch, { minLength: 40 }), async (batches) => {
    const [texts, passedOn] = [new RepeatedTexts(), [] as [Uint8Array, number][]];
    for (const { first, count, step } of batches) {
      const column = columnOf((row) =>
        row % 50 === 7 ? undefined : `é${first + (row % count)}`.padEnd(200),
      );
      const rows = ALL.filter((row) => row % step === 0);
      const { bytes, places, codes } = texts.coded(column, rows);
      seen[codes ? "coded" : "plain"]++;
      if (!codes) continue;
      const entries = dictionaries.getOrInsert(places, []);
      const isRight = (row: number) => {
        entries[codes[row]!] ??= textAt(
          Buffer.from(bytes.buffer, bytes.byteOffset),
          places,
          codes[row]!,
        );
        return entries[codes[row]!] === column.at(row);
      };
      expect(rows.every(isRight)).toBe(true);
      passedOn.push([bytes, crc32(bytes)]);
    }
    expect(passedOn.every(([bytes, sum]) => crc32(bytes) === sum)).toBe(true);
  });
  await fc.assert(property, { numRuns: 2 });
  expect(Math.min(seen.coded, seen.plain)).toBeGreaterThan(10);
  expect(dictionaries.size).toBeGreaterThan(2);
});

test("RepeatedTexts pauses while all strings differ, and tries again later", () => {
  const texts = new RepeatedTexts();
  for (let at = 0; at < 9; at++)
    texts.coded(
      columnOf((row) => `${at} ${row}`),
      ALL,
    );
  const same = columnOf(() => "a");
  const isCoded = Array.from({ length: 600 }, () => texts.coded(same, ALL).codes !== undefined);
  expect([isCoded[0], isCoded[500], isCoded.at(-1)]).toEqual([false, false, true]);
});

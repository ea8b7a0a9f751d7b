/** Numbers with exponents and times with nanoseconds stay in columns, with their exact values. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { borrowSlotMemory, returnSlotMemory } from "../../kernels/slot-memory.ts";
import { epochNanos } from "../../types/times.ts";
import { CELL_BYTES, encodedNames, JsonCells, NUMBER } from "./json-cells.ts";
import { LineColumns } from "./line-columns.ts";

function withCells(values: readonly string[], check: (cells: JsonCells) => void): void {
  const memory = borrowSlotMemory(2 ** 24);
  try {
    const { block } = memory;
    const [cells, names] = [JsonCells.on(block)!, encodedNames(["a"], () => false)!];
    const end = block.byteOffset + block.write(values.map((it) => `{"a":${it}}\n`).join(""));
    expect(cells.readLines(block.byteOffset, end, 1000, names)).toBe(values.length);
    check(cells);
  } finally {
    returnSlotMemory(memory);
  }
}

const digits = fc.bigInt(1n, 10n ** 19n - 1n).map(String);
const numbers = {
  exponents: fc
    .tuple(digits, fc.integer({ min: 2, max: 19 }), fc.integer({ min: -230, max: 14 }))
    .map(([all, length, power]) => `-${all[0]}.${all.slice(1, length) || 0}E${power}`),
  "shortest digits": fc.double({ min: 1e-12, max: 1e15, noNaN: true }).map(String),
  // The middle between two doubles, cut off after 19 digits.
  "near ties": fc
    .tuple(fc.bigInt(2n ** 52n, 2n ** 53n), fc.integer({ min: 1, max: 200 }))
    .map(([units, shift]) => {
      const all = String((2n * units - 1n) * 5n ** BigInt(shift));
      return `0.${all.slice(0, 19)}e${all.length - shift}`;
    }),
};

describe.skipIf(process.env.SHEAF_KERNELS === "off")("the kernel", () => {
  test.each(Object.entries(numbers))("reads the nearest doubles of %s", async (_, number) => {
    const texts = await fc.sample(fc.noBias(number), { numRuns: 16_000 });
    withCells(texts, ({ words, doubles }) => {
      const read = [...texts.keys()].filter((row) => words[4 * row] === NUMBER);
      const valueAt = (row: number) => doubles[words.byteOffset / 8 + 2 * row + 1];
      expect(read.filter((row) => valueAt(row) !== Number(texts[row]))).toEqual([]);
      expect(read.length).toBeGreaterThan(15_000);
    });
  });

  test("reads nanoseconds as 64-bit integers", () => {
    const times = ["00.999999999Z", "00Z", "59.0000001+02:00"].map(
      (it) => `2100-03-01T12:00:${it}`,
    );
    withCells([...times.map((it) => `"${it}"`), "null"], (cells) => {
      const columns = new LineColumns(cells, JSON.parse, false);
      const range = { first: cells.words.byteOffset, stride: CELL_BYTES, rows: 4 };
      columns.begin();
      const values = BigInt64Array.of(...times.map((it) => epochNanos(it)!), -(2n ** 63n));
      expect(columns.exactOf(range, "date")).toMatchObject({ longs: { values } });
      expect(columns.exactOf(range, "timestamp(us)")).toBeUndefined();
    });
  });
});

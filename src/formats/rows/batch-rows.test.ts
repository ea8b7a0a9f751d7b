import * as fc from "fast-check";
import { expect, test } from "vitest";
import { knownField } from "../../api/words/known-field.ts";
import { borrowSlotMemory, returnSlotMemory } from "../../kernels/slot-memory.ts";
import { BatchRows } from "./batch-rows.ts";
import { textColumn } from "./column-texts.ts";

const text = fc.option(fc.string({ unit: fc.constantFrom("a", "\0", "é"), maxLength: 34 }), {
  nil: undefined,
});
const record = fc.record({ text, n: fc.constantFrom(0, -0, 7, 2 ** 40, undefined) });

test.skipIf(process.env.SHEAF_KERNELS === "off")(
  "records have the values of their columns",
  async () => {
    const memory = borrowSlotMemory(2 ** 24);
    const { block, buffer } = memory;
    const rows = new BatchRows([
      { name: "text", kind: "string" },
      { name: "n", kind: "int" },
    ]);
    let interned = 0;
    await fc.assert(
      fc.property(fc.array(record, { minLength: 1, maxLength: 30 }), (all) => {
        const places = new Int32Array(buffer, block.byteOffset, 2 * all.length);
        for (const [row, { text }] of all.entries()) {
          const at = 1000 + 100 * row;
          places.set(
            [block.byteOffset + at, text === undefined ? -1 : block.write(text, at)],
            2 * row,
          );
        }
        const values = Float64Array.from(all, ({ n }) => n ?? Number.NaN);
        rows.enter([
          textColumn(Buffer.from(buffer), places),
          { kind: "number", values, mayLack: true },
        ]);
        for (const [row, expected] of all.entries()) {
          expect(rows.at(row)).toEqual(expected);
          if (knownField.number === 0) continue;
          expect(knownField.texts[knownField.number]).toBe(expected.text);
          interned++;
        }
      }),
      { numRuns: 300 },
    );
    returnSlotMemory(memory);
    expect(interned).toBeGreaterThan(500);
  },
);

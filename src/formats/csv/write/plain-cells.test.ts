import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { writePlainNumber } from "../../../base/bytes/number-text.ts";
import { cellSpeller } from "./csv-cell.ts";
import { writePlainText } from "./plain-cells.ts";

test("a number is written as String gives it", async () => {
  const decimals = fc.tuple(fc.maxSafeInteger(), fc.nat(16), fc.nat(12));
  const numbers = decimals.map(([n, cut, places]) => (n % 10 ** cut) / 10 ** places);
  await fc.assert(
    fc.property(fc.oneof(numbers, fc.double(), fc.integer()), (value) => {
      const line = new ByteWriter(1);
      writePlainNumber(line, value);
      expect(line.written().toString()).toBe(String(value));
    }),
    { numRuns: 2000 },
  );
});

test("a text is written only if it stands for itself", async () => {
  const spell = cellSpeller({ separator: ";", decimalComma: false, spreadsheet: false });
  await fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom(...'aaaa,; "\t\n\u00a0') }), (text) => {
      const line = new ByteWriter(1);
      const isWritten = writePlainText(line, text, 0x3b);
      expect(line.written().toString()).toBe(isWritten ? spell(text, false) : "");
    }),
    { numRuns: 1000 },
  );
});

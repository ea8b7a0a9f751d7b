/** Tests that a CSV file may be cut anywhere, and is read in blocks of any size. */

import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import {
  cutAt,
  inputFile,
  readAll,
  readingOf,
  splitOf,
} from "../../../test/support/input-bytes.ts";
import type { Split } from "../../api/input.ts";
import { borrowSlotMemory, returnSlotMemory } from "../../kernels/slot-memory.ts";
import { csvSettings } from "./csv-options.ts";
import type { CsvOptions } from "./csv-types.ts";
import { CsvReader } from "./rows/csv-reader.ts";

let files = 0;

/** Reads a file whole and cut, in small blocks, and expects the same rows, errors and offsets. */
async function expectSameRows(
  text: string,
  options: CsvOptions & { readonly columns?: unknown },
  { block, waits, cuts }: { block: number; waits: boolean; cuts: readonly number[] },
  encoding: BufferEncoding = "utf8",
): Promise<number> {
  const bytes = Buffer.from(text, encoding);
  // Heads are kept by path.
  files++;
  const file = inputFile(bytes.length, { path: `/data/${files}.csv` });
  const check = (row: unknown) => ({ value: JSON.stringify(row) });
  const settings = csvSettings(options, { fields: [], check, missingIn: () => undefined });
  const open = (reading: ReturnType<typeof readingOf>) => (split: Split) =>
    new CsvReader(split, settings, reading);
  const whole = await readAll([splitOf(file)], open(readingOf(bytes, 1024 * 1024)));
  const places = [...new Set(cuts.map((cut) => 1 + (cut % Math.max(1, bytes.length - 1))))];
  const splits = cutAt(
    file,
    places.filter((cut) => cut < bytes.length).sort((a, b) => a - b),
  );
  const pieces = await readAll(splits, open(readingOf(bytes, block, waits)));
  expect(pieces).toEqual(whole);
  return whole.length;
}

const ways = fc.record({
  block: fc.oneof(fc.integer({ min: 1, max: 40 }), fc.constant(4096)),
  waits: fc.boolean(),
  cuts: fc.array(fc.nat(), { maxLength: 8 }),
});

/** Any text of the characters that have a meaning, so most rows are broken. */
const noise = fc
  .array(fc.constantFrom('"', '"', '""', ",", "\n", "\r\n", "a", " ", "\\", "ü", "\r"), {
    maxLength: 60,
  })
  .map((pieces) => pieces.join(""));

describe("a CSV file has the same rows, wherever it is split", () => {
  // The whole read has a block of the usual size, which lies in this memory: kernels read it.
  const memory = borrowSlotMemory(16 * 1024 * 1024);
  afterAll(() => returnSlotMemory(memory));

  test.each([
    ["quotes", { quote: '"' }],
    ["escapes", { quote: '"', escape: "\\" }],
    ["no quotes", { quote: false }],
    ["escapes and no quotes", { quote: false, escape: "\\" }],
    ["aligned columns", { separator: "blanks" }],
  ] as const)("any bytes, with %s", async (_name, how) => {
    const options = { separator: ",", header: false, ...how } as const;
    await fc.assert(
      fc.property(noise, ways, fc.integer({ min: 1, max: 30 }), async (text, way, most) => {
        await expectSameRows(`x,y\n${text}`, { ...options, rowBytesMax: most }, way);
      }),
      { numRuns: 400 },
    );
  });

  test("rows without their last cells, and repeated texts", async () => {
    const cell = fc.constantFrom("x", "yy", "zzz", '"q,q"', "1");
    const row = fc.array(cell, { minLength: 2, maxLength: 4 }).map((cells) => cells.join(","));
    await fc.assert(
      fc.property(fc.array(row, { minLength: 1, maxLength: 40 }), ways, async (rows, way) => {
        // The last two columns have no names, so rows may lack them.
        const text = `n,text,,\nx,yy,zzz,x\n${rows.join("\n")}\n`;
        expect(await expectSameRows(text, { header: 1 }, way)).toBe(rows.length + 1);
      }),
      { numRuns: 200 },
    );
  });

  test("a file in UTF-16, which its first split reads", async () => {
    const row = fc.tuple(fc.nat(99), fc.constantFrom("a", '"b\nc"', "ü", '"漢,字"', ""));
    await fc.assert(
      fc.property(fc.array(row, { minLength: 1, maxLength: 9 }), ways, async (rows, way) => {
        const text = `\uFEFFn,text\r\n${rows.map((cells) => cells.join(",")).join("\r\n")}`;
        expect(await expectSameRows(text, {}, way, "utf16le")).toBe(rows.length);
      }),
      { numRuns: 100 },
    );
  });
});

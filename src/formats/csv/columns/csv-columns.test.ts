/** Holds the kernels that read columns of CSV to the decoder of single cells. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { EXACT_TEXTS, misspelt } from "../../../../test/support/exact-texts.ts";
import { onFastPath } from "../../../../test/support/fast-paths.ts";
import { valueAt } from "../../../api/batch.ts";
import type { InputFile } from "../../../api/input.ts";
import { zeroTaskCounters } from "../../../api/results/counters.ts";
import { borrowSlotMemory, returnSlotMemory } from "../../../kernels/slot-memory.ts";
import { recordJson } from "../../records/record-json.ts";
import { csvSettings } from "../csv-options.ts";
import { detectLayout } from "../layout/csv-layout.ts";
import { FileRows } from "../rows/file-rows.ts";
import { NEXT } from "../rows/find-rows.ts";
import { RowFinder } from "../rows/row-finder.ts";

const digits = (maxLength: number) =>
  fc.string({ unit: fc.constantFrom(..."001234567899"), maxLength, size: "max" });
const decimal = fc.oneof(
  fc.tuple(fc.constantFrom("", "-"), digits(5), digits(19)).map(([s, a, b]) => `${s}${a}.${b}`),
  fc.tuple(fc.maxSafeInteger(), fc.nat(22)).map(([n, places]) => String(n / 7 / 10 ** places)),
  fc.tuple(fc.nat(40), fc.nat(20)).map(([power, places]) => (2 ** (power - 20)).toFixed(places)),
  digits(17),
  fc.constantFrom(".", "-.", "-", "5.", "1..2", "1.2.3", "--1", "1-", "-0.0"),
);
const time = fc
  .tuple(
    fc.date({ min: new Date(-6.3e13), max: new Date(2.6e14), noInvalidDate: true }),
    fc.constantFrom(10, 19, 23, 24),
  )
  .map(([date, length]) => date.toISOString().slice(0, length));
const words = fc.string({
  unit: fc.constantFrom(...'ANé ="\\', "NULL", "fifteen letters"),
  maxLength: 4,
});
const spoiled = (cell: fc.Arbitrary<string>) =>
  fc.oneof(
    { weight: 9, arbitrary: misspelt(cell) },
    { weight: 1, arbitrary: cell.map((text) => `"${text}"`) },
  );

test.each([
  ["int", digits(8).map((text) => text || "0"), "1"],
  ["int?", spoiled(digits(10)), "1"],
  ["number", fc.stringMatching(/^-?\d{0,7}\.?\d{1,7}$/), "0.5"],
  ["number?", spoiled(decimal), "0.5"],
  ["float", spoiled(decimal), "0.5"],
  [
    "string?",
    fc.oneof(
      words,
      words.map((text) => `"${text.replaceAll('"', '""')}"`),
    ),
    "x",
  ],
  [
    "bigint?",
    spoiled(fc.bigInt(-(10n ** 19n), 10n ** 19n).map((n) => (n % 5n ? String(n) : ""))),
    "1",
  ],
  [
    "boolean?",
    fc.constantFrom("true", "false", "TRUE", "no", "1", "", "NA", "truer", "falser"),
    "true",
  ],
  [
    "json?",
    fc
      .oneof(
        fc.json({ maxDepth: 2, stringUnit: "grapheme" }),
        fc.constantFrom("", "[1", "[12345678901234567890]"),
      )
      .map((text) => `"${text.replaceAll('"', '""')}"${" ".repeat(text.length % 2)}`),
    "[]",
  ],
  ["date?", spoiled(time), "2024-03-01"],
  ...EXACT_TEXTS.map(([type, text, usual]) => [type, spoiled(text), usual] as const),
] as const)("a column of %s has the values of its rows", async (type, cell, usual) => {
  const settings = csvSettings({ columns: { a: type, b: type } } as never, undefined);
  const head = {
    bytes: Buffer.from(`a,b\n${usual},${usual}\n`),
    isWhole: true,
    converted: undefined,
  };
  const layout = await detectLayout({ path: "a.csv", name: "a.csv" } as InputFile, head, settings);
  const memory = borrowSlotMemory(2 ** 24);
  const { block } = memory;
  let [compared, byKernel] = [0, 0];
  await fc.assert(
    // A single cell may be the only one that a quick kernel has to refuse.
    fc.property(
      fc.oneof(fc.tuple(cell), fc.array(cell, { minLength: 20, maxLength: 20 })),
      (cells) => {
        // A piece with many bad rows would give no batch.
        const lines = cells.map((text) => `${text},${text}\n`).join("");
        const end = block.write(`${usual},${usual}\n`.repeat(300) + lines);
        const [rows, found] = [new FileRows(layout, settings, zeroTaskCounters()), new RowFinder()];
        found.find(block, 0, end, end, layout.grammar, 2);
        rows.enter(block, found);
        const column = rows.piece?.columns[0];
        if (column && (column.kind !== "values" || column.decimals)) byKernel++;
        // No kernel reads a copy outside the slot's memory.
        const copy = Buffer.from(block.subarray(0, end + 1));
        const [plain, plainFound] = [
          new FileRows(layout, settings, zeroTaskCounters()),
          new RowFinder(),
        ];
        plainFound.find(copy, 0, end, end, layout.grammar, 2);
        plain.enter(copy, plainFound);
        for (let row = 300; rows.piece !== undefined && row < found.count; row++) {
          if (rows.piece.firstLeft(row, row + 1) === row) continue;
          const [start, next] = [row - 1, row].map((at) => found.table[at * found.stride + NEXT]!);
          const [a, b] = rows.piece.columns.map((column) => valueAt(column, row));
          expect(rows.read(block, start!, next!, found, row) && rows.value).toEqual({ a, b });
          expect(plain.read(copy, start!, next!, plainFound, row) && plain.value).toEqual({ a, b });
          // `toEqual` does not see the digits after a millisecond.
          expect(recordJson(plain.value)).toBe(recordJson({ a, b }));
          compared++;
        }
      },
    ),
    { numRuns: 80 },
  );
  returnSlotMemory(memory);
  if (process.env.SHEAF_KERNELS === "off") return;
  expect(compared).toBeGreaterThan(100);
  if (!/boolean|json|38,18|uint64/.test(type)) expect(byKernel).toBeGreaterThan(10);
});

test.each(["int", "number?", "float", "bigint", "decimal(14,2)"])(
  "leadingZeros: false refuses exactly the codes in a column of %s, on every path",
  async (type) => {
    const settings = csvSettings({ columns: { a: type, b: type }, leadingZeros: false });
    const head = { bytes: Buffer.from("a;b\n1;1\n"), isWhole: true, converted: undefined };
    const layout = await detectLayout(
      { path: "a.csv", name: "a.csv" } as InputFile,
      head,
      settings,
    );
    const memory = borrowSlotMemory(2 ** 24);
    const { block } = memory;
    const number = fc.oneof(fc.constantFrom("0", "00", "09"), fc.stringMatching(/^[019]{1,12}$/));
    const form = fc.constantFrom("#", '"#"', " #", '="#"');
    const place = fc.record({ row: fc.constantFrom(0, 1, 39), field: fc.nat(1) });
    await fc.assert(
      fc.property(number, form, place, (digits, written, place) => {
        const lines = Array.from({ length: 40 }, () => ["0", "10"]);
        lines[place.row]![place.field] = written.replace("#", digits);
        const end = block.write(lines.map((cells) => `${cells.join(";")}\n`).join(""));
        const [rows, found] = [new FileRows(layout, settings, zeroTaskCounters()), new RowFinder()];
        found.find(block, 0, end, end, layout.grammar, 2);
        rows.enter(block, found);
        const { row } = place;
        const [start = 0, next] = [row - 1, row].map((at) => found.table[at * found.stride + NEXT]);
        const isInBatch = rows.piece?.firstLeft(row, row + 1) === row + 1;
        const isCode = /^0\d/.test(digits);
        expect(isInBatch || rows.read(block, start, next!, found, row)).toBe(!isCode);
        // Other numbers keep the fast path.
        if (found.kernel !== undefined && !isCode) expect(isInBatch).toBe(true);
      }),
      { numRuns: 200 },
    );
    returnSlotMemory(memory);
  },
);

test.each(["windows-1251", "shift_jis", "utf-8"])(
  "a column in %s has the texts and the faults of its cells",
  async (encoding) => {
    const settings = csvSettings({ columns: { a: "string", b: "string?" }, encoding });
    const head = { bytes: Buffer.from("a,b\nx,y\n"), isWhole: true, converted: undefined };
    const layout = await detectLayout(
      { path: "a.csv", name: "a.csv" } as InputFile,
      head,
      settings,
    );
    const memory = borrowSlotMemory(2 ** 24);
    const foreign = ["\xc3\xa9", "\xc3\xa9", "\x83\x5c", "\xb1", "\xc4\xc5", "\xa0", "\x98"];
    const unit = fc.constantFrom("a", "a long word", '""', ...foreign);
    let converted = 0;
    onFastPath("single bytes", () => converted++);
    const cell = fc.string({ unit, maxLength: 3 }).map((it) => (/"|^a/.test(it) ? `"${it}"` : it));
    const readers = [0, 1].map(() => new FileRows(layout, settings, zeroTaskCounters()));
    let inColumns = 0;
    await fc.assert(
      fc.property(fc.array(fc.tuple(cell, cell), { maxLength: 8 }), (cells) => {
        const bytes = Buffer.from(
          "x,y\n".repeat(200) + cells.map((it) => `${it}\n`).join(""),
          "latin1",
        );
        bytes.copy(memory.block);
        const [fast, plain] = [memory.block, bytes].map((block, index) => {
          const [rows, found] = [readers[index]!, new RowFinder()];
          found.find(block, 0, bytes.length, bytes.length, layout.grammar, 2);
          rows.enter(block, found);
          return cells.map((_, at) => {
            const [start, end] = [199, 200].map(
              (row) => found.table[(row + at) * found.stride + NEXT]!,
            );
            if (rows.piece?.has(200 + at)) inColumns++;
            return rows.read(block, start!, end!, found, 200 + at) ? rows.value : rows.fault;
          });
        });
        expect(fast).toEqual(plain);
      }),
      { numRuns: 200 },
    );
    returnSlotMemory(memory);
    if (process.env.SHEAF_KERNELS === "off") return;
    expect(inColumns).toBeGreaterThan(20);
    expect(converted > 0).toBe(encoding !== "utf-8");
  },
);

/** Holds the columns of unusual spellings and rows to the decoder of single cells. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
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

/** A piece with many bad rows would give no columns. */
const USUAL_ROWS = 700;
let templated = 0;
onFastPath("templated cells", (rows) => {
  templated += rows;
});

/** Compares both ways to read the cells, and counts those that were in columns. */
async function compare(type: string, options: object, usual: string, all: fc.Arbitrary<string[]>) {
  const settings = csvSettings({ columns: { a: type, c: type }, ...options } as never, undefined);
  // A text with a separator is a whole row.
  const line = (cell: string) => (cell.includes(";") ? `${cell}\n` : `${cell};1;${cell}\n`);
  const first = usual.startsWith(" ") ? `a; b; c\n${usual}; 1;${usual}\n` : `a;b;c\n${line(usual)}`;
  const head = { bytes: Buffer.from(first), isWhole: true, converted: undefined };
  const layout = await detectLayout({ path: "a.csv", name: "a.csv" } as InputFile, head, settings);
  expect(layout.isPadded).toBe(usual.startsWith(" "));
  const memory = borrowSlotMemory(2 ** 24);
  const enter = (bytes: Buffer, end: number) => {
    const [rows, found] = [new FileRows(layout, settings, zeroTaskCounters()), new RowFinder()];
    found.find(bytes, 0, end, end, layout.grammar, 3);
    rows.enter(bytes, found);
    return { rows, found };
  };
  let compared = 0;
  const property = fc.property(all, (cells) => {
    const end = memory.block.write(line(usual).repeat(USUAL_ROWS) + cells.map(line).join(""));
    const { rows, found } = enter(memory.block, end);
    // No kernel reads a copy outside the slot's memory.
    const copy = Buffer.from(memory.block.subarray(0, end + 1));
    const plain = enter(copy, end);
    for (let row = USUAL_ROWS; row < found.count; row++) {
      if (!rows.piece?.has(row)) continue;
      const [start, next] = [row - 1, row].map((at) => found.table[at * found.stride + NEXT]!);
      const [a, c] = rows.piece.columns.map((column) => valueAt(column, row));
      const value = plain.rows.read(copy, start!, next!, plain.found, row) && plain.rows.value;
      expect([{ a, c }, recordJson({ a, c })]).toEqual([value, recordJson(value)]);
      compared++;
    }
  });
  templated = 0;
  try {
    await fc.assert(property, { numRuns: 40 });
  } finally {
    returnSlotMemory(memory);
  }
  return compared;
}

/** Cells of two shapes, each made of one sample of each part, with some other digits. */
function shapes(...parts: string[][]) {
  const sample = fc.tuple(...parts.map((it) => fc.constantFrom(...it))).map((it) => it.join(""));
  const shape = fc.tuple(sample, fc.constantFrom("#", "#", '"#"', " # ", '="#"'));
  const changes = fc.array(fc.tuple(fc.nat(40), fc.constantFrom(..."0001234569")), {
    maxLength: 6,
  });
  const rows = fc.array(changes, { minLength: 40, maxLength: 40 });
  return fc.noBias(fc.tuple(shape, shape, rows)).map(([one, other, all]) =>
    all.map((changed, row) => {
      const [text, around] = row % 2 ? one : other;
      const digits = new Map(changed.map(([at, digit]) => [at % text.length, digit]));
      return around.replace("#", () => text.replace(/\d/g, (it, at) => digits.get(at) ?? it));
    }),
  );
}

const SIGNS = ["", "", "-", "+", "−", "-  "];
const WHOLE = ["7", "10", "1,234", "1,000", "12,34,567", "1 234", "1'234'567", "１2"];
const LONG = ["1", "123456789012345", "9007199254740992", "1.500000000000000000"];
const integers = shapes(SIGNS, WHOLE, ["", "", ".0", ".00", "e1"]);
const decimals = shapes(SIGNS, [...WHOLE, "", "1234567890123"], ["", ".", ".5", ".250", ".25-"]);
const floats = shapes(
  SIGNS,
  [...LONG, "6.049267", "8.815317999999999302", "0.30000000000000004"],
  ["", "e+04", "E-7", "e22", "e-100"],
);
const times = shapes(
  ["2024/02/29", "2024-3-9", "20241027", "31.03.2024", "3/10/2024", "11/03/29", "12-01-69"].concat([
    "17-Nov-24",
    "Nov 3rd, 2024",
    "Fri, 12 Apr 1970",
    "1. März 0004",
    "2024-03-31",
  ]),
  [" 2:30", "T12:00:59", " 23:59:50,5", ":02:04:05.123456", " 12:30 AM", " 1:00:00.100000000 p.m."],
  ["", "", "", "Z", " UTC", " +0100", "-3", " GMT+5:30", " ACST", " PDT"],
);
const [POINT, NOON] = [{ decimal: "." }, "2024-03-01 12:00:00"];

test.skipIf(process.env.SHEAF_KERNELS === "off").each([
  ["int", POINT, "1", integers],
  ["int32?", {}, "1", integers],
  ["int", { leadingZeros: false }, "1", shapes([" ", "+"], ["10", "01"])],
  ["number", {}, "1", decimals],
  ["decimal(18,2)", POINT, "1", decimals],
  ["number", POINT, "1", floats],
  ["float", POINT, "1", floats],
  ["float32", POINT, "1", floats],
  ["number?", {}, "$1.50", shapes(["$1,234.50", "($12.00)", "-$0.00", "$ -", "€5", "N/A", "5$50"])],
  ["decimal(9,2)", {}, "1,50 €", shapes(SIGNS, ["1.234,50", "0,5", "1\u00a0234"], [" €", ""])],
  [
    "float32?",
    { empty: ["-99.9", "?", "+1"] },
    "0.5",
    shapes(["-99.9", "-99.90", "?", "+1", "NA"]),
  ],
  ["date", {}, NOON, times],
  ["date", { dates: "dd/mm/yyyy", timeZone: "Europe/Berlin" }, NOON, times],
  ["timestamp(us)", { dates: "mm/dd/yyyy", timeZone: "America/New_York" }, NOON, times],
  [
    "day",
    { dates: "yy/mm/dd" },
    "2024-03-01",
    shapes(["24/02/29", "9/2/24", "20240229", "1 Feb 69"]),
  ],
  ["date?", { empty: ["9999-12-31", "1.1.1900"] }, NOON, shapes(["9999-12-31", "1.1.1900"])],
])("templates read the cells of %s with %j like %s", async (type, options, usual, cells) => {
  expect(await compare(type, options, usual, cells)).toBeGreaterThan(300);
  expect(templated).toBeGreaterThan(200);
});

type Case = Parameters<typeof compare>;
const OTHER_LINES = [
  "Page 1",
  "é",
  "x;1;Total",
  "A_;b;c",
  "5 rows selected;;",
  "# a;;",
  ";;",
  "\ufeffx",
];
const rowsOf = (...rows: string[]) => fc.array(fc.constantFrom(...rows), { minLength: 15 });
const unit = fc.constantFrom(..."x  \t\u00a0é-", "NULL", "N/A", "\\N", '="1"');
const word = fc.string({ unit, maxLength: 3 });
const quoted = fc.tuple(word, fc.constantFrom("", " "));
const words = fc.array(
  fc.oneof(
    word,
    quoted.map(([it, blank]) => `${blank}"${it.replaceAll('"', '""')}"`),
  ),
  { minLength: 40, maxLength: 40 },
);

test
  .skipIf(process.env.SHEAF_KERNELS === "off")
  .each<Case>([
    ["string?", {}, " x", words],
    ["string", { empty: ["N/A", "-", "é"] }, "x", words],
    ["string?", { empty: ["N/A", "-", "é", ""] }, " x", words],
    ["string?", { quote: false, escape: "\\" }, "x", shapes(["a\\tb", "\\N", "\\\\1", "a\\0"])],
    ["string?", {}, "x", rowsOf('"a\nb"', "x;1;y;", "x;1;y; ;", "x;1;y;z", ' "a"', ' "a" ')],
    ...["string", "string?", "int?", "bigint?", "boolean?"].map(
      (type): Case => [type, { ragged: true }, "1", rowsOf("1;1", '"0";1;', "0;1;1;1", "-1")],
    ),
    ["bigint?", {}, "1", shapes(["9223372036854775807", "-1", "NULL", "", "+7"])],
    [
      "string?",
      { skip: /^Page|é$/, totals: "skip" },
      "x",
      rowsOf(...OTHER_LINES, "y", "Dallas", '"7"'),
    ],
    ["bigint?", { empty: ["-1"] }, "1", shapes(["-1", "7"])],
    ["boolean?", { empty: ["0"] }, " true", shapes(["0", "1", "no"])],
  ])(
  "a column of %s with %j has the values of cells like '%s'",
  async (type, options, usual, cells) => {
    expect(await compare(type, options, usual, cells)).toBeGreaterThan(100);
  },
);

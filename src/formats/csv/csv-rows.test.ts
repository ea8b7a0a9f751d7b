/** Tests the rows of `csv()`: the values of all kinds, and the messages of bad rows. */

import * as fc from "fast-check";
import * as v from "valibot";
import { describe, expect, test } from "vitest";
import { readCsv } from "../../../test/support/csv-rows.ts";

describe("csv({ columns })", () => {
  test("converts cells to values", async () => {
    const text =
      "text,int,number,float,bigint,boolean,date,none\n" +
      "Anna,1,1.5,0.1234567890123456789,12345678901234567890,yes,2024-02-29,\n" +
      '"B, C","-2",1e5,inf,-3,0,2024-03-01T12:30:00+02:00,NULL\n';
    const columns = {
      text: "string",
      int: "int",
      number: "number",
      float: "float",
      bigint: "bigint",
      boolean: "boolean",
      date: "date",
      none: "int?",
    };
    expect(await readCsv(text, { columns })).toMatchObject({
      errors: [],
      rows: [
        {
          text: "Anna",
          int: 1,
          number: 1.5,
          float: 0.12345678901234568,
          bigint: 12345678901234567890n,
          boolean: true,
          date: new Date("2024-02-29"),
          none: undefined,
        },
        {
          text: "B, C",
          int: -2,
          number: 100_000,
          float: Number.POSITIVE_INFINITY,
          bigint: -3n,
          boolean: false,
          date: new Date("2024-03-01T10:30:00Z"),
          none: undefined,
        },
      ],
    });
  });

  test.each([
    [
      "too many fields",
      "a,b\n1,x,y\n2,z\n",
      'it has 3 fields, and the file has 2 columns. Correct it. A field with ",", or a line break, has to be in quotes. If the header does not name the first column: csv({ rowNames: true }). If the last fields may be left out: csv({ ragged: true }).',
    ],
    [
      "too few fields",
      "a,b\n1\n2,z\n",
      'it has 1 field, and the file has 2 columns. Correct it. A field with ",", or a line break, has to be in quotes. If rows may lack their last cells: csv({ ragged: true }).',
    ],
    [
      "a text for a number",
      "a,b\none,x\n2,z\n",
      'the column "a" is \'one\', which is not a number. Correct it, or read the column as "string" and parse it in map.',
    ],
    [
      "an empty cell",
      "a,b\n,x\n2,z\n",
      'the column "a" is empty. If it may be, write "int?" and get undefined.',
    ],
    [
      "a word for an empty cell",
      "a,b\nn/a,x\n2,z\n",
      'the column "a" is \'n/a\', which stands for an empty cell. If it may be, write "int?" and get undefined.',
    ],
    [
      "too many digits",
      "a,b\n9007199254740993,x\n2,z\n",
      'the column "a" is \'9007199254740993\', which has more digits than a JavaScript number. Read the column as "bigint" or "string".',
    ],
    [
      "text after a quote",
      'a,b\n1,"x" y\n2,z\n',
      "text follows the closing quote of a field. A quote inside quotes must be doubled. If quotes are text in this file, use csv({ quote: false }).",
    ],
  ])("a bad row names its line and byte: %s", async (_name, text, message) => {
    const { rows, errors } = await readCsv(text, { columns: { a: "int", b: "string" } });
    expect(errors).toEqual([`Cannot read the row in line 2 (byte 4) of a.csv: ${message}`]);
    expect(rows).toEqual([{ a: 2, b: "z" }]);
  });

  test("an unclosed quote makes its line a bad record, and the message has its position", async () => {
    const text = 'a,b\n1,x\n2,"open\n3,y\n4,z\n';
    const { rows, errors } = await readCsv(text, { columns: { a: "int", b: "string" } });
    expect(rows).toEqual([1, 3, 4].map((a, index) => ({ a, b: "xyz"[index] })));
    expect(errors).toEqual([
      "Cannot read the row in line 3 (byte 8) of a.csv: the quote that opens in line 3 (byte " +
        "10) is not closed before the file ends. Close it, double any quote inside quotes, or " +
        "disable quoting: csv({ quote: false }).",
    ]);
  });

  test("the error for a separator in the only column names the option that reads it", async () => {
    const [text, columns] = ["a\nx|y\nz|w\n", { a: "string" }];
    expect((await readCsv(text, { columns })).errors[0]).toContain('csv({ separator: "," })');
    const { rows } = await readCsv(text, { columns, separator: "," });
    expect(rows).toEqual([{ a: "x|y" }, { a: "z|w" }]);
  });

  test("the error for a too long row names the option", async () => {
    const text = `a,b\n1,${"x".repeat(50)}\n2,y\n`;
    const { rows, errors } = await readCsv(text, { columns: { a: "int" }, rowBytesMax: 40 });
    expect(rows).toEqual([{ a: 2 }]);
    expect(errors).toEqual([
      "Cannot read the row at byte 4 of a.csv: it is longer than 40 bytes. If that is expected, raise " +
        "the limit with csv({ rowBytesMax }), to 256 MB at the most.",
    ]);
  });
});

describe("csv() reads the files of common programs", () => {
  const cell = fc.oneof(
    fc.string({
      unit: fc.constantFrom("a", " ", ",", ";", '"', "\n", "\r\n", "é", "1", "'"),
      maxLength: 8,
    }),
    fc.string({ unit: "grapheme", maxLength: 8 }),
  );
  const writers = {
    "quotes where needed": (text: string) =>
      /[",;\r\n]|^\s|\s$/.test(text) ? `"${text.replaceAll('"', '""')}"` : text,
    "quotes everywhere": (text: string) => `"${text.replaceAll('"', '""')}"`,
  };

  test.each(Object.entries(writers))("%s", async (_name, write) => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(cell, cell, cell), { maxLength: 6 }),
        fc.constantFrom(",", ";", "\t"),
        fc.constantFrom("\n", "\r\n"),
        async (rows, separator, lineEnd) => {
          // An empty row is not read, and a tab is in quotes only where it separates.
          const full = rows.map(([a, b, c], index) =>
            [`${index}x${a}`, b, c].map((text) => text.replaceAll("\t", "").replaceAll("\0", "")),
          );
          const lines = [["first", "second", "third"], ...full].map(
            (cells) => cells.map(write).join(separator) + lineEnd,
          );
          const read = await readCsv(lines.join(""), { separator, header: true, quote: '"' });
          expect(read.errors).toEqual([]);
          expect(read.rows).toEqual(
            full.map(([first, second, third]) => ({ first, second, third })),
          );
        },
      ),
      { numRuns: 300 },
    );
  });
});

describe("csv(schema)", () => {
  const text = "Customer;Amount (EUR);Paid\nAnna;1,50;ja\nBernd;x;nein\n";
  const price = v.pipe(
    v.string(),
    v.regex(/^\d+,\d\d$/, "no price"),
    v.transform((cell) => Number(cell.replace(",", "."))),
  );

  test("passes rows to the schema with the schema's names", async () => {
    const schema = v.object({ customer: v.string(), "amount (eur)": price });
    expect(await readCsv(text, {}, schema)).toMatchObject({
      rows: [{ customer: "Anna", "amount (eur)": 1.5 }],
      errors: [
        "Cannot read the row in line 3 (byte 40) of a.csv: it does not match the schema: " +
          "amount (eur): no price. Correct the row, or the schema of csv(schema).",
      ],
    });
  });

  test("misses a column whose name every object inherits", async () => {
    const schema = v.object({ constructor: v.string(), paid: v.string() });
    await expect(readCsv(text, {}, schema)).rejects.toThrow('it has no column "constructor"');
  });

  test("refuses a file without a column of the schema", async () => {
    const schema = v.object({ custmer: v.string(), paid: v.string() });
    await expect(readCsv(text, {}, schema)).rejects.toThrow(
      'it has no column "custmer". Did you mean "Customer"?',
    );
  });
});

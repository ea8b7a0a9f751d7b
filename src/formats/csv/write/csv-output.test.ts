import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Codec, KeyCodec } from "../../../api/codec/codec.ts";
import { date } from "../../../api/codec/date.ts";
import { float } from "../../../api/codec/float.ts";
import { int } from "../../../api/codec/int.ts";
import { optional } from "../../../api/codec/optional.ts";
import { string } from "../../../api/codec/string.ts";
import { structured } from "../../../api/codec/structured.ts";
import { tuple } from "../../../api/codec/tuple.ts";
import type { OutputFormat } from "../../../api/output.ts";
import { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
import { FineDate } from "../../../base/fine-date.ts";
import type { Cell } from "../../rows/table.ts";
import { cellSpeller } from "./csv-cell.ts";
import { csvOutput } from "./csv-output.ts";

type AnyFormat = OutputFormat<never, never>;

/** The text of a file with these records. */
function written<K, V>(
  format: object,
  key: KeyCodec<K, never>,
  value: Codec<V, never>,
  records: readonly (readonly [K, V])[],
): string {
  const { frame, formatter } = format as AnyFormat;
  const { write } = formatter({ key, value } as never);
  const part = new ByteWriter(4);
  for (const [k, v] of records) write(part, encoded(key, k), encoded(value, v));
  return `${frame?.head ?? ""}${Buffer.from(part.written())}${frame?.tail ?? ""}`;
}

function encoded<T>(codec: Codec<T, never>, value: T): ByteReader {
  const writer = new ByteWriter();
  codec.writeLast(writer, value as never);
  return new ByteReader(Buffer.from(writer.written()));
}

/** Reads a CSV as RFC 4180 defines it. A cell that is not quoted and empty is null. */
function parse(text: string, separator: string): (string | null)[][] {
  const rows: (string | null)[][] = [];
  let row: (string | null)[] = [];
  const cell = new RegExp(
    `(?:"((?:[^"]|"")*)"|([^"\\r\\n\\${separator}]*))(\\${separator}|\\r?\\n)`,
    "y",
  );
  while (cell.lastIndex < text.length) {
    const [, quoted, plain, end] = cell.exec(text)!;
    row.push(quoted === undefined ? plain || null : quoted.replaceAll('""', '"'));
    if (end === separator) continue;
    rows.push(row);
    row = [];
  }
  return rows;
}

const SALES = [
  [["Müller", "2024-03"], 1250.5],
  [['Smith, "Jo"', "2024-04"], -3],
] as const;
const customerAndMonth = tuple(string(), string()) as KeyCodec<readonly [string, string], never>;

describe("csvOutput", () => {
  test("writes a header and the fields of key and value", () => {
    const format = csvOutput({ columns: ["customer", "month", "revenue"] });
    expect(written(format, customerAndMonth, float(), SALES)).toBe(
      'customer,month,revenue\nMüller,2024-03,1250.5\n"Smith, ""Jo""",2024-04,-3\n',
    );
  });

  test("writes the cells that row returns", () => {
    const format = csvOutput({
      columns: ["who", "total"],
      header: false,
      separator: "\t",
      lineEnd: "\r\n",
      row: ([customer]: readonly [string, string], { total }: { total: number }) => [
        customer,
        total,
      ],
    });
    const records = [[["a\tb", ""], { total: 5 }]] as const;
    const value = structured<{ total: number }>();
    expect(written(format, customerAndMonth, value, records)).toBe('"a\tb"\t5\r\n');
  });

  test("writes decimal commas, and then semicolons unless another separator is given", () => {
    const records = [["a", 1250.5]] as const;
    const columns = ["who", "total"] as const;
    expect(written(csvOutput({ columns, decimalComma: true }), string(), float(), records)).toBe(
      "who;total\na;1250,5\n",
    );
    const commas = csvOutput({ columns, decimalComma: true, separator: "," });
    expect(written(commas, string(), float(), records)).toBe('who,total\na,"1250,5"\n');
  });

  test("a missing value is an empty cell, and an empty text is quoted", () => {
    const format = csvOutput({ columns: ["a", "b"] });
    const records = [
      ["", undefined],
      ["x", new Date(0)],
    ] as const;
    expect(written(format, string(), optional(date()), records)).toBe(
      'a,b\n"",\nx,1970-01-01T00:00:00.000Z\n',
    );
    const alone = csvOutput({ columns: ["a"], row: (): [Cell] => [null] });
    expect(written(alone, string(), int(), [["x", 1]])).toBe('a\n""\n');
  });

  test("any text can be read back, with any separator", async () => {
    const text = fc.oneof(fc.string({ unit: "grapheme" }), fc.stringMatching(/^[ ",;\t|\r\na]*$/));
    const rows = fc.array(fc.tuple(text, text, text), { maxLength: 5 });
    const separators = fc.constantFrom(",", ";", "\t", "|", "^", "]", "\\", "-", " ");
    await fc.assert(
      fc.property(rows, separators, (records, separator) => {
        const format = csvOutput({ columns: ["a", "b", "c"], separator, header: false });
        const value = tuple(string(), string()) as KeyCodec<[string, string], never>;
        const pairs = records.map(([a, b, c]) => [a, [b, c]] as [string, [string, string]]);
        expect(parse(written(format, string(), value, pairs), separator)).toEqual(records);
      }),
      { seed: 1, numRuns: 300 },
    );
  });

  test("refuses values that cannot be cells, and says what to do", () => {
    const value = structured<object>();
    const write = (record: object) => () =>
      written(csvOutput({ columns: ["a", "b"] }), string(), value, [["x", record]]);
    expect(write({ total: 5 })).toThrow(/cannot write \{ total: 5 \} into a cell.*"row"/);
    expect(write([1, 2])).toThrow(/has 2 columns \(a, b\), and a record has 3 cells/);
  });

  test.each<[object | undefined, string]>([
    [undefined, 'takes the names of its columns, such as columns: ["customer", "revenue"]'],
    [{ columns: [] }, "takes the names of its columns"],
    [{ columns: ["a", "a"] }, 'has two columns with the name "a"'],
    [{ columns: ["a"], seperator: ";" }, 'has no option "seperator"'],
    [{ columns: ["a"], separator: "ab" }, "it is one character"],
    [{ columns: ["a"], separator: '"' }, "it is one character"],
    [{ columns: ["a"], lineEnd: "\r" }, 'cannot take lineEnd "\\r"'],
    [{ columns: ["a"], row: ["a"] }, '"row" must be a function'],
    [{ columns: ["a"], spreadsheet: "yes" }, 'must be true, false or "formulas"'],
    [{ columns: ["a"], gzip: 1 }, "it must be true or false"],
  ])("refuses %o", (options, message) => {
    expect(() => (csvOutput as (options: unknown) => unknown)(options)).toThrow(message);
  });
});

describe("csvOutput for spreadsheets", () => {
  const format = csvOutput({ columns: ["text", "n"], spreadsheet: true });
  const cellOf = (text: string): string => {
    const file = written(format, string(), int(), [[text, 1]]);
    return parse(file.slice(1), ",")[1]![0] ?? "";
  };

  test("begins with a byte order mark and ends lines as RFC 4180 says", () => {
    expect(written(format, string(), int(), [["ü", 1]])).toBe("\uFEFFtext,n\r\nü,1\r\n");
  });

  test.each([
    ...['=HYPERLINK("http://x","y")', "+1+1", "-1+1", "@SUM(1)", "\tx", "\rx", "\nx", " =1"],
    ...["＝1+1", "-", "007", "12345678901234567890", "123456789012", "1.50", "1,5", "1/2", "3-4"],
    ...["2024-03-01", "SEPT2", "Mar 1", "5. Mai 2024", "Jan 5", "1e5", "12%", "$5", "€5", "10:30"],
    ...["10 pm", "TRUE", "falsch", "#N/A", "(5)", "5 EUR", "１２", "٣", ".5"],
  ])("%j stays text", (text) => {
    expect(cellOf(text)).toBe(`'${text}`);
  });

  test.each([
    ...["", "Müller", "a=b", "42", "0", "12345678901", "C1042", "AB-12", "Mary", "1 Main Street"],
    ...[
      "marble 5 cm thick",
      "hello ;-)",
      "a, -- b",
      "3 apples",
      "12:30 train",
      "x@y.z",
      "True story",
    ],
    ...["v1.2", "10.0.0.1 is up", "'quoted'"],
  ])("%j is as it was", (text) => {
    expect(cellOf(text)).toBe(text);
  });

  test("no text begins a formula, even in a program that expects another separator", () => {
    expect(cellOf('a;=1+1|@x\t+2\n-3,"=4')).toBe("a;'=1+1|'@x\t'+2\n'-3,\"'=4");
  });

  test("on request, only formulas are changed", () => {
    const columns = ["a", "b"] as const;
    const formulas = csvOutput({ columns, spreadsheet: "formulas", header: false });
    const records = ["=1", "007", "2024-03"].map((text) => [text, 1] as const);
    expect(written(formulas, string(), int(), records)).toBe(
      "\uFEFF'=1,1\r\n007,1\r\n2024-03,1\r\n",
    );
  });

  test("the time for a long text is proportional to its length", () => {
    for (const piece of ["1", "\t", " ", ", ", "jan.", ";=", "+", '"', "1e"]) {
      expect(cellOf(`${piece.repeat(300_000)}x`).length).toBeGreaterThan(300_000);
    }
  });

  test("numbers stay numbers, except those that a spreadsheet would round", () => {
    const big = csvOutput({
      columns: ["a", "b", "c"],
      row: (a: string, b: number): [Cell, Cell, Cell] => [BigInt(a), b, new Date(b)],
      spreadsheet: true,
      decimalComma: true,
    });
    expect(written(big, string(), float(), [["12345678901234567", -1.5]])).toContain(
      "'12345678901234567;-1,5;1969-12-31 23:59:59.999\r\n",
    );
    expect(written(big, string(), float(), [["-5", 0]])).toContain("-5;0;1970-01-01\r\n");
  });
});

test.each([
  [false, "1970-01-01T00:00:00.123456Z"],
  ["formulas", "1970-01-01 00:00:00.123456"],
  [true, "1970-01-01 00:00:00.123"],
] as const)("with spreadsheet: %s, a time with microseconds is %s", (spreadsheet, text) => {
  const spell = cellSpeller({ separator: ",", decimalComma: false, spreadsheet });
  expect(spell(new FineDate(123, 456_000), false)).toBe(text);
});

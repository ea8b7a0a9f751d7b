/** Workbooks as spreadsheets and libraries save them, and those that Sheaf writes. */

import * as fc from "fast-check";
import { Parser } from "htmlparser2";
import { describe, expect, test, vi } from "vitest";
import { readFormat } from "../../../test/support/read-format.ts";
import {
  BUILT_IN_DATE,
  DATE,
  DAYS,
  DURATION,
  type Rows,
  styled,
  TIME,
  workbook,
  ZIP,
} from "../../../test/support/workbook.ts";
import { zipFile } from "../../../test/support/zip-file.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { Decimal } from "../../types/decimal.ts";
import { xlsx } from "./xlsx.ts";
import { xlsxEncoder } from "./xlsx-records.ts";

const formula = (text: string, value: number | "") => ` ><f>${text}</f><v>${value}</v>`;

/** The values of a column of these cells. */
async function column(cells: Rows[number], type?: "string", options = {}, book = {}) {
  const rows = [["id", "v"], ...cells.map((it, index) => [index, it])];
  const format = xlsx({ ...options, ...(type && { columns: { id: "int", v: type } }) } as object);
  const { records } = await readFormat(format, workbook({ rows }, book));
  return records.map((it) => (typeof it === "string" ? { bad: it } : (it as { v: unknown }).v));
}

const bad = (words: string) => ({ bad: expect.stringContaining(words) });
const TABLE = [["k", "n"], ...[1, 2, 4].map((n) => [`k${n}`, n])];
const RECORDS = [1, 2, 4].map((n) => ({ k: `k${n}`, n }));

describe("xlsx()", () => {
  test("gives a number the meaning of its format", async () => {
    const cells = [
      ...[styled(DATE, 45_293.4375), styled(BUILT_IN_DATE, 59), styled(DATE, 61), styled(DATE, 60)],
      ...[styled(TIME, 0.4375), styled(DURATION, 1.5), styled(ZIP, 1067), styled(DAYS, 3)],
    ];
    expect(await column(cells)).toEqual([
      ...["2024-01-02T10:30Z", "1900-02-28", "1900-03-01"].map((it) => new Date(it)),
      ...[bad("60 formatted as a date"), "10:30:00", "36:00:00", "01067", 3],
    ]);
    const settings = '<workbookPr date1904="true"/>';
    expect(await column([styled(DATE, 45_293 - 1462)], undefined, {}, { settings })).toEqual([
      new Date("2024-01-02"),
    ]);
  });

  test("with leadingZeros: false, refuses a code in a column of numbers", async () => {
    const cells = [7, "8", "01067", styled(ZIP, 1067)];
    expect(await column(cells, "int" as "string", { leadingZeros: false })).toEqual([
      ...[7, 8, bad("begins with a zero"), bad("begins with a zero")],
    ]);
  });

  test("keeps text as it is, from runs, entities and escapes", async () => {
    const strings = "<si><r><t>a </t></r><r><t>&#128512;_x000D_</t></r><rPh><t>no</t></rPh></si>";
    const cells = [' t="s"><v>0</v>', "NULL", "007", '="1"', "a\r\nb"];
    expect(await column(cells, "string", {}, { strings })).toEqual([
      ...["a 😀\r", "NULL", "007", '="1"', "a\nb"],
    ]);
  });

  test("reads plain rows without the XML parser, to the same records", async () => {
    const rests = [' s="1"><v>45000</v></c>', ' t="s"><v>0</v></c>', "/>", "><v>1.5</v></c>"];
    const text = (it: string) => ` t="inlineStr"><is><t>${it}</t></is></c>`;
    const comment = '<!-- </row><row r="9"><c r="A9"><v>0</v></c></row> -->';
    const read = async (tag: string) => {
      const rows = Array.from({ length: 3000 }, (_, n) => {
        const rest = rests[n % 5] ?? text(n % 100 === 4 ? "a &amp; b" : "a");
        const cells = `<c r="A${n + 2}"><v>${n}</v></c><c r="B${n + 2}"${rest}`;
        return `<${tag} r="${n + 2}" spans="1:2">${cells}</${tag}>${n === 7 ? comment : ""}`;
      });
      const sheet = { rows: [["id", "v"]], xml: rows.join("") };
      using parsed = vi.spyOn(Parser.prototype, "onopentagend");
      const book = workbook(sheet, { strings: "<si><t>x</t></si>" });
      const { records } = await readFormat(xlsx({ header: 1 }), book);
      return { records, tags: parsed.mock.calls.length };
    };
    const [plain, prefixed] = [await read("row"), await read("x:row")];
    expect(plain.records).toHaveLength(3000);
    expect(plain.records).toEqual(prefixed.records);
    expect(plain.tags).toBeLessThan(prefixed.tags / 10);
  });

  test("reads numbers that are stored as text, whose spelling changes no number cell", async () => {
    expect(await column([1.234, "1.234,5", "2,5"], "number" as never)).toEqual([
      1.234, 1234.5, 2.5,
    ]);
    await expect(column([1.5, "1.234"], "number" as never)).rejects.toThrow("xlsx({ decimal:");
    expect(await column([3.3000000000000003, 1e19], "decimal(38,2)" as never)).toEqual([
      Decimal.from("3.30"),
      bad("keeps only 15 digits"),
    ]);
  });

  test("takes the saved result of a formula, and refuses errors and missing results", async () => {
    const errors = ["#N/A", "#REF!"].map((error) => ` t="e"><v>${error}</v>`);
    const cells = [formula("1-1", 0), formula("1+1", ""), ...errors];
    const unsaved = bad("without a saved result");
    expect(await column(cells)).toEqual([0, unsaved, undefined, bad("(cell B5)")]);
    const settings = '<calcPr fullCalcOnLoad="1"/>';
    expect(await column(cells, undefined, { empty: ["#REF!"] }, { settings })).toEqual([
      ...[unsaved, unsaved, undefined, undefined],
    ]);
  });

  test("skips titles, empty rows, totals and footers, and names them", async () => {
    const body = [...TABLE.slice(0, 2), [], ...TABLE.slice(2), ["Both", formula("SUM(C4:C7)", 7)]];
    const rows = [["Report"], [], ...body.map((row) => [undefined, ...row]), ["Made by hand"]];
    const { records, offsets, warnings } = await readFormat(xlsx(), workbook({ rows }));
    expect([records, offsets]).toEqual([RECORDS, [4, 6, 7]]);
    expect(warnings.join()).toMatch(/row 1 above.*row 8 as totals.*row 9 as/);
    const labelled = workbook({ rows: [...TABLE, ["Total", 7]] });
    expect((await readFormat(xlsx(), labelled)).records).toEqual(RECORDS);
    expect((await readFormat(xlsx({ totals: "keep" }), labelled)).records).toHaveLength(4);
  });

  test("refuses a second table below the first", async () => {
    const { records } = await readFormat(xlsx(), workbook({ rows: [...TABLE, [], ["a", "b"]] }));
    expect(records[3]).toContain("the header of another table");
  });

  test("repeats merged text, asks about merged numbers, and joins a header of two rows", async () => {
    const top = [
      ["shop", 2023, undefined, 2024],
      [undefined, "Q1", "Q2", "Q1", "Q2"],
    ];
    const rows = [...top, ["a", 1, 2, 3, 4], [undefined, 5, 6, 7]];
    const book = workbook({ rows, merged: ["A1:A2", "B1:C1", "D1:E1", "A3:A4", "E3:E4"] });
    const last = { shop: "a", "2023 Q1": 5, "2023 Q2": 6, "2024 Q1": 7 };
    const second = async (options = {}) => (await readFormat(xlsx(options), book)).records[1];
    expect(await second()).toContain("merged across E3:E4");
    expect(await second({ merged: "repeat" })).toEqual({ ...last, "2024 Q2": 4 });
    expect(await second({ merged: "first" })).toEqual({ ...last, shop: undefined });
  });

  test("reads the only sheet with the table, and else asks for one", async () => {
    const notes = { name: "Notes", rows: [["Read me"]] };
    const old = { name: "Old", state: "hidden", rows: TABLE.slice(0, 2) };
    const [may, june] = ["May", "June"].map((name) => ({ name, rows: TABLE }));
    for (const format of [xlsx(), xlsx({ columns: { k: "string", n: "int" } })]) {
      const { records, warnings } = await readFormat(format, workbook([notes, old, may!]));
      expect(records).toEqual(RECORDS);
      expect(warnings[0]).toContain('skipped "Notes", "Old" (hidden)');
      await expect(readFormat(format, workbook([may!, june!]))).rejects.toThrow("several sheets");
    }
    const count = async (sheet: string | RegExp) =>
      (await readFormat(xlsx({ sheet }), workbook([old, may!, june!]))).records.length;
    expect([await count("old"), await count(/./)]).toEqual([1, 6]);
    await expect(count("Jume")).rejects.toThrow('Did you mean "June"?');
  });

  const zipOf = (name: string) => zipFile([{ name, content: "" }]);
  test.each([
    ["old format of Excel (.xls), or encrypted", Buffer.from("d0cf11e0a1b11ae100", "hex")],
    ["(.xlsb)", zipOf("xl/workbook.bin")],
    ["(.ods)", zipOf("content.xml")],
    ["read it with csv()", Buffer.from("a,b\n")],
    ["truncated", workbook({ rows: TABLE }).subarray(0, 500)],
    ["zip bomb", workbook({ rows: TABLE }, { strings: " ".repeat(34_000_000) })],
    ["nested too deeply", workbook({ rows: TABLE }, { strings: "<a>".repeat(100) })],
    ["more than 16,384 columns", workbook({ rows: [[' /><c r="XFE1"><v>1</v>']] })],
    ["more than 1,048,576 rows", workbook({ rows: [[' /></x:row><x:row r="1048577"><c>']] })],
  ])("refuses a file with the words %s", async (words, content) => {
    await expect(readFormat(xlsx(), content)).rejects.toThrow(words);
  });
});

describe("a written workbook", () => {
  async function again(values: readonly unknown[]): Promise<unknown[]> {
    const [encoder, out] = [xlsxEncoder(["id", "v"], false), new ByteWriter()];
    const part = encoder.open();
    for (const [id, v] of values.entries()) part.append(out, encoder.encode({ id, v }));
    part.finish!(out);
    const format = xlsx({ header: 1, skip: false, totals: "keep" });
    return (await readFormat(format, out.written())).records.map((it) => (it as { v: unknown }).v);
  }

  test("gives back strings, numbers, booleans and dates", async () => {
    const unit = fc.constantFrom(...'=<&"\r\n\0 1é😀', "\ud800", "_x0041_", "\uffff");
    const value = fc.oneof(
      fc.string({ unit, minLength: 1 }),
      fc.double({ min: -1e14, max: 1e14, noNaN: true }).map((it) => it + 0),
      fc.boolean(),
      fc.date({ min: new Date("1900-03-01"), max: new Date("9999-12-31"), noInvalidDate: true }),
    );
    const values = await fc.sample(value, { numRuns: 5000, seed: 1 });
    expect(await again(values)).toEqual(values);
  });

  test("has text where a spreadsheet would lose digits", async () => {
    const wide = ["1234567890123456", "1234567890123.456", "1899-01-01T00:00:00.000Z"];
    const values = [1234567890123456n, Decimal.from(wide[1]!), new Date(wide[2]!), 5n];
    expect(await again([...values, Decimal.from("1.50")])).toEqual([...wide, 5, 1.5]);
  });

  test("refuses what a sheet cannot hold", () => {
    const [encoder, out] = [xlsxEncoder(["v"], true), new ByteWriter()];
    expect(() => encoder.encode({ v: "x".repeat(32_768) })).toThrow("32,767 characters");
    const part = encoder.open();
    for (let row = 1; row < 1_048_576; row++) part.append(out, "");
    expect(() => part.append(out, "")).toThrow("1,048,575 records");
  });
});

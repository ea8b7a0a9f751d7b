/** Tests the tables that databases, R and spreadsheets write in ways of their own. */

import { describe, expect, test } from "vitest";
import { readCsv, refusalOf } from "../../../test/support/csv-rows.ts";

const columns = { id: "int", name: "string", price: "number?" };

async function namesIn(text: string | Buffer, options = {}): Promise<unknown[]> {
  const { rows, errors } = await readCsv(text, { columns, ...options });
  expect(errors).toEqual([]);
  return rows.map((row) => (row as { name: string }).name);
}

test.each([
  ["PostgreSQL", "1\tC:\\\\temp\t1.799\n2\ta\\nb\t\\N\n", ["C:\\temp", "a\nb"]],
  ["MySQL", "1\ta\\\nb\t1\n2\tc\\\td\t2\n3\te\t3\n", ["a\nb", "c\td", "e"]],
  ["MySQL, with commas", "1,a\\, b,1\n2,c,\\N\n3,d,3\n", ["a, b", "c", "d"]],
  ["Hive", '1\x01C:\\temp\x011.799\n2\x01"a, b\x01\\N\n3\x01c\x012\n', ["C:\\temp", '"a, b', "c"]],
  ["nulls, and no other escapes", "1\tAC\\DC\t\\N\n2\tC:\\temp\t1\n", ["AC\\DC", "C:\\temp"]],
  ["stray quotes", '1\t"a\t1\n2\tb\t1\n3\tc"\t1\n4\td\t1\n', ['"a', "b", 'c"', "d"]],
  ["formulas", 'id,name,price\n="1",="007",1\n2,"=""008""",1\n3,=A1,1\n', ["007", "008", "=A1"]],
  ["R's write.table", '"id" "name" "price"\n"x" 1 "a b" 1\n"y" 2 "c" NA\n', ["a b", "c"]],
  ["R's print", "  id name price\n1  7    a   1.5\n2 18   bc  12.0\n", ["a", "bc"]],
  ["column -t", 'id  name   price\n1   "a b"  1.5  \n22  c      2\n', ["a b", "c"]],
  ["psql", " id | name | price \n----+------+-------\n  1 | a    |     2\n(1 row)\n", ["a"]],
  ["numpy", "# id,name,price\n1,2,3\n", ["2"]],
])("csv() reads %s", async (_name, text, names) => {
  expect(await namesIn(text)).toEqual(names);
});

test.each([
  ['name,region\n"Smith, John",NA\n"a ""b""",NA\n" c",NA\n', "NA"],
  ['"name","region"\n"Smith, John",NA\n', undefined],
  ['name,region\n"Smith",NA\n', undefined],
])("NA is missing only in a file that quotes texts without need: %j", async (text, region) => {
  const { rows } = await readCsv(text, { columns: { region: "string?" } });
  expect(rows[0]).toEqual({ region });
});

test("backslashes that may be escapes are kept and counted, until the job says what they are", async () => {
  const text = `${"1\tplain\t1\n".repeat(9000)}2\ta\\nb\t1\n`;
  expect((await readCsv(text, { columns })).counts).toEqual({ CSV_BACKSLASH_ROWS: 1 });
  expect((await readCsv(text, { columns, escape: false })).counts).toBeUndefined();
  expect((await namesIn(text, { quote: false, escape: "\\" })).at(-1)).toBe("a\nb");
});

test("a cell in UTF-8 below a head in windows-1252 is read as UTF-8", async () => {
  const head = Buffer.from(`id,name,price\n${"1,Müller,1\n".repeat(9000)}`, "latin1");
  const names = await namesIn(Buffer.concat([head, Buffer.from("2,Köln,1\n")]));
  expect([names[0], names.at(-1)]).toEqual(["Müller", "Köln"]);
});

test("a header may be longer than 64 KiB", async () => {
  const more = Array.from({ length: 20_000 }, (_, index) => `gene${index}`);
  const text = `id,name,price,${more.join()}\n1,a,1${",0".repeat(more.length)}\n`;
  expect(await namesIn(text)).toEqual(["a"]);
});

describe("a number with three digits after its sign", () => {
  test.each([
    ["between commas", "a,n\nx,1.799\n", "number", [1.799]],
    ["beside a decimal comma", 'a,n\nx,1.799\ny,"1,5"\n', "number", [1799, 1.5]],
    ["among whole numbers", 'a,n\nx,"1,234"\ny,"2,000"\n', "int", [1234, 2000]],
    ["beside a bare whole number", "a;n\nx;1.000\ny;800\n", "int", [1000, 800]],
  ])("%s", async (_name, text, n, values) => {
    const { rows } = await readCsv(text, { columns: { n } });
    expect(rows).toEqual(values.map((value) => ({ n: value })));
  });

  test.each([
    ["a;n\nx;1,000\n", "int"],
    ["a,n\nx,1.799 €\n", "number"],
  ])("stays ambiguous in %j", async (text, n) => {
    expect(await refusalOf(text, { columns: { n } })).toContain("csv({ decimal");
  });
});

describe("a time zone", () => {
  const read = (zone: string) =>
    readCsv(`at,n\n2024-04-01 12:00:00 ${zone},1\n`, { columns: { at: "date" } });

  test.each([
    ["CEST", "10:00"],
    ["EST", "17:00"],
    ["GMT+0530", "06:30"],
    ["UTC-3", "15:00"],
  ])("%s is read", async (zone, time) => {
    expect((await read(zone)).rows).toEqual([{ at: new Date(`2024-04-01T${time}Z`) }]);
  });

  test.each(["IST", "Europe/Berlin"])("%s is named as the cause of a bad row", async (zone) => {
    expect((await read(zone)).errors[0]).toContain("time zone");
  });
});

test("a table with more columns than the limit is refused", async () => {
  const row = (cell: (index: number) => string) =>
    Array.from({ length: 100_001 }, (_, i) => cell(i));
  const text = `${row((index) => `c${index}`)}\n${row(String)}\n`;
  expect(await refusalOf(text)).toContain("more than 100,000 columns");
});

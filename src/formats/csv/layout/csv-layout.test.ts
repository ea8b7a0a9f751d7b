/** Tests what is found out from the content of a CSV file, and what is refused. */

import { describe, expect, test } from "vitest";
import { readCsv, refusalOf } from "../../../../test/support/csv-rows.ts";

describe("csv() detects", () => {
  const comma = '"," between fields, header in line';
  const semicolon = '";" between fields, header in line';
  const doubt = "; if line 1 is data, use csv({ header: false })";

  test.each([
    ["commas", "a,b\n1,2\n", `${comma} 1`],
    ["semicolons", "a;b\n1;2\n", `${semicolon} 1`],
    ["tabs", "a\tb\n1\t2\n", "tab between fields, header in line 1"],
    ["pipes", "a|b\n1|2\n", '"|" between fields, header in line 1'],
    ["CRLF", "a,b\r\n1,2\r\n", `${comma} 1`],
    ["CR alone", "a,b\r1,2\r", `${comma} 1`],
    ["CR CR LF", "a,b\r\r\n1,2\r\r\n", `${comma} 1`],
    ["no line end at the end", "a,b\n1,2", `${comma} 1`],
    ["a byte order mark", "\uFEFFa,b\n1,2\n", `${comma} 1`],
    ["a line for Excel", "sep=;\r\na;b\r\n1;2\r\n", `${semicolon} 2`],
    ["quotes", '"a","b"\n"1","2"\n', `${comma} 1`],
    ["single quotes", "'a','b'\n'1','2'\n", '"," between fields, single quotes, header in line 1'],
    ["blanks before quotes", 'a, "b"\n1, "2"\n', `${comma} 1`],
    ["a title", "Sales 2024\n\na;b\n1;2\n", `${semicolon} 3`],
    ["a title as wide as the table", "Sales;\n;\na;b\n1;2\n", `${semicolon} 3`],
    ["empty lines", "\n\na,b\n\n1,2\n\n", `${comma} 3`],
    ["rows of separators", "a,b\n1,2\n,\n,\n", `${comma} 1`],
    ["separators after the last column", "a,b\n1,2,,\n", `${comma} 1`],
    ["a separator after the last name", "a,b,\n1,2\n", `${comma} 1`],
    ["a header that comes again, where files were joined", "a,b\n1,2\na,b\n", `${comma} 1`],
  ])("%s", async (_name, text, facts) => {
    const rows = [{ a: "1", b: "2" }];
    const columns = { a: "string", b: "string" };
    expect(await readCsv(text, { columns })).toMatchObject({ facts, rows, errors: [] });
    const all = await readCsv(text);
    expect(all).toMatchObject({ facts, errors: [] });
    expect(all.rows.map((row) => ({ ...(row as object), 3: "" }))).toEqual([
      { a: "1", b: "2", 3: "" },
    ]);
  });

  test.each([
    [
      "a comma in texts",
      "name;city\nDoe, John;Bonn\nRoe, Jane;Ulm\n",
      { name: "Doe, John", city: "Bonn" },
    ],
    ["a decimal comma", "x;1,5\ny;2,5\n", { 1: "x", 2: "1,5" }],
    ["semicolons in texts", "id,tags\n1,a;b\n2,c;d\n3,e;f\n", { id: "1", tags: "a;b" }],
    ["one column", "name\nAnna, Bernd\nChloé\n", { name: "Anna, Bernd" }],
    ["line breaks in fields of a file with CR", 'a,b\r"1\n2",3\r', { a: "1\n2", b: "3" }],
    ["escaped quotes", 'a,b\n"x \\"y\\", z",1\n"p \\"q\\"",2\n', { a: 'x "y", z', b: "1" }],
    ["a quote in a field without quotes", 'a,b\n5" disk,1\n', { a: '5" disk', b: "1" }],
    [
      "an access log",
      '::1 - [1/Jan/2024 "GET / HTTP/1.1" 200\n::2 - [1/Jan/2024 "GET /a HTTP/1.1" 404\n',
      {
        1: "::1",
        2: "-",
        3: "[1/Jan/2024",
        4: "GET / HTTP/1.1",
        5: "200",
      },
    ],
  ])("%s", async (_name, text, first) => {
    const { rows, errors } = await readCsv(text);
    expect(errors).toEqual([]);
    expect(rows[0]).toEqual(first);
  });

  test.each([
    ["numbers below a text", "n\n1\n2\n", "header in line 1"],
    ["a date below a text", "day,what\n2024-01-01,x\n", "header in line 1"],
    ["only texts", "name,city\nAnna,Bonn\n", "header in line 1"],
    ["numbers above numbers", "1,2\n3,4\n", "no header"],
    ["a text that comes again", "Anna,Bonn\nBernd,Bonn\n", "no header"],
    ["URLs", "https://a.org/1\nhttps://b.org/2\n", "no header"],
    ["a title above rows without a header", "Sales\n\n1,2\n3,4\n", "no header"],
  ])("whether there is a header: %s", async (_name, text, fact) => {
    const { facts } = await readCsv(text);
    expect(facts).toContain(fact);
  });

  test("that texts which look like those below may be no header, and says how to say so", async () => {
    const text = "Anna,Bonn\nBernd,Ulm\nCarla,Kiel\n";
    expect((await readCsv(text)).facts).toBe(`${comma} 1${doubt}`);
    expect((await readCsv(text, { header: true })).facts).toBe(`${comma} 1`);
    expect((await readCsv(text, { header: false })).rows[0]).toEqual({ 1: "Anna", 2: "Bonn" });
    expect((await readCsv(`name,city\n${text}`)).facts).toBe(`${comma} 1`);
    const columns = { anna: "string" };
    expect((await readCsv(text, { columns })).facts).toBe(`${comma} 1`);
  });

  test("the columns of a file without a header, in their order", async () => {
    const columns = { day: "date", product: "string", cents: "int" };
    const { facts, rows } = await readCsv("2025-05-12,bread,420\n2025-05-13,eggs,310\n", {
      columns,
    });
    expect(facts).toBe('"," between fields, no header');
    expect(rows[1]).toEqual({ day: new Date("2025-05-13"), product: "eggs", cents: 310 });
  });

  test("each file has its own order of columns", async () => {
    const columns = { a: "int", b: "string?" };
    expect((await readCsv("a,b\n1,x\n", { columns })).rows).toEqual([{ a: 1, b: "x" }]);
    expect((await readCsv("c;B ;A\n0;x;1\n", { columns })).rows).toEqual([{ a: 1, b: "x" }]);
  });

  test("names with other spellings", async () => {
    const columns = {
      orderDate: "string",
      total: { column: "Total (EUR)", type: "number" },
      third: { column: 3, type: "int" },
    };
    const { rows } = await readCsv("Order Date,total (eur) ,x\nmay,1.5,3\n", { columns });
    expect(rows).toEqual([{ orderDate: "may", total: 1.5, third: 3 }]);
  });

  test("a file that looks like UTF-8 although the job names another encoding", async () => {
    const facts = async (content: string) =>
      (await readCsv(content, { encoding: "windows-1252" })).facts;
    expect(await facts("a,b\né,1\n")).toMatch(/, windows-1252, although it looks like utf-8$/);
    expect(await facts("a,b\ne,1\n")).toMatch(/, windows-1252$/);
  });

  test("an encoding, and reports it", async () => {
    const text = "Name;Straße\nJörg Müller;Königsallee\nÄnne Groß;Hauptstraße\n";
    const { facts, rows } = await readCsv(Buffer.from(text, "latin1"));
    expect(facts).toBe(`${semicolon} 1, windows-1252${doubt}`);
    expect(rows[0]).toEqual({ Name: "Jörg Müller", Straße: "Königsallee" });
  });
});

test.each([
  ["with a mark", "\uFEFF"],
  ["without a mark", ""],
])("csv() reads UTF-16 %s, as Excel writes its Unicode text", async (_name, mark) => {
  const text = `${mark}Name\tOrt\r\nJörg\t"Köln\nDeutz"\r\n漢字\t東京\r\nx\r\n`;
  expect(await readCsv(Buffer.from(text, "utf16le"))).toEqual({
    facts:
      "tab between fields, header in line 1, utf-16le; " +
      "if line 1 is data, use csv({ header: false })",
    rows: [
      { Name: "Jörg", Ort: "Köln\nDeutz" },
      { Name: "漢字", Ort: "東京" },
    ],
    errors: [
      "Cannot read the row in line 5 of a.csv: it has 1 field, and the file has 2 columns. Correct " +
        "it. A field with a tab, or a line break, has to be in quotes. If rows may lack their last " +
        "cells: csv({ ragged: true }). If the line is not data, such as units or a footer: csv({ skip: /^x/ }).",
    ],
  });
});

test("csv() takes a similar name for no slip if the job reads that column too", async () => {
  const columns = { address1: "string", address2: "string?" };
  const { rows } = await readCsv("address1,n\nMain St,1\n", { columns });
  expect(rows).toEqual([{ address1: "Main St" }]);
});

describe("csv() refuses, with the reason and what to do", () => {
  test.each([
    [
      "a column that is not there",
      "customer,amount\nAnna,1\n",
      { columns: { custmer: "string", amount: "int" } },
      'Cannot read a.csv as CSV: it has no column "custmer". Did you mean "customer"? ' +
        'Its columns are "customer", "amount".',
    ],
    [
      "an optional column with a slip",
      "customer,amount\nAnna,1\n",
      { columns: { custmer: "string?", amount: "int" } },
      'Cannot read a.csv as CSV: it has no column "custmer". Did you mean "customer"? ' +
        'Its columns are "customer", "amount".',
    ],
    [
      "two columns for one name",
      "Order Date,order_date\n2024-01-02,y\n",
      { columns: { orderDate: "date" } },
      'Cannot read a.csv as CSV: the column "orderDate" may be "Order Date" (column 1) and ' +
        '"order_date" (column 2). Say which by its number: { column: 1, type: "date" }. ' +
        "Or rename one in the file.",
    ],
    [
      "too few names for a file without a header",
      "1,2,3\n4,5,6\n",
      { columns: { a: "int", b: "int" } },
      "Cannot read a.csv as CSV: it has no header and 3 columns, and the job names 2. Name all " +
        'columns in their order, or give numbers: { column: 1, type: "string" }. ' +
        "If a line names the columns, say which: csv({ header: 1 }).",
    ],
    [
      "a header that may be a row",
      "bread,2023\neggs,2024\n",
      {},
      "Cannot read a.csv as CSV: line 1 (bread | 2023) may name the columns, or be the first row. " +
        "Say which: csv({ header: true }) or csv({ header: false }).",
    ],
    [
      "a number that may be two",
      "a;b\nx;1.234\ny;5\n",
      { columns: { b: "number" } },
      "Cannot read a.csv as CSV: in line 2, the column \"b\" is '1.234', which may be 1234 or 1.234. " +
        'Say what comes before a fraction: csv({ decimal: "." }) or csv({ decimal: "," }).',
    ],
    [
      "a date that may be two",
      "a;b\nx;01/02/2024\ny;03/03/2024\n",
      { columns: { b: "date" } },
      "Cannot read a.csv as CSV: in line 2, the column \"b\" is '01/02/2024', and the day or the " +
        'month may come first. Say which: csv({ dates: "dd/mm/yyyy" }) or csv({ dates: "mm/dd/yyyy" }).',
    ],
  ])("%s", async (_name, text, options, message) => {
    expect(await refusalOf(text, options)).toBe(message);
  });
});

test.each([
  ["31.12.2024", "2024-02-01"],
  ["12.31.2024", "2024-01-02"],
])("beside mm/dd/yyyy and %s, 01.02.2024 is %s", async (dotted, iso) => {
  const text = `a,b\n12/31/2024,${dotted}\n01/02/2024,01.02.2024 10:30\n`;
  const read = await readCsv(text, { columns: { a: "date", b: "date" } });
  expect(read.errors).toEqual([]);
  expect(read.rows[1]).toEqual({ a: new Date("2024-01-02"), b: new Date(`${iso}T10:30Z`) });
});

describe("csv() prefers options to its detection", () => {
  test.each([
    ["separator", "a,b;c\n1,2;3\n", { separator: ";" }, { "a,b": "1,2", c: "3" }],
    ["quote", "a,b\n'1,1',2\n", { quote: "'" }, { a: "1,1", b: "2" }],
    ["no quote", 'a,b\n"1,2"\n', { quote: false }, { a: '"1', b: '2"' }],
    ["header", "x,y\na,b\n1,2\n", { header: 2 }, { a: "1", b: "2" }],
    ["no header", "a,b\n1,2\n", { header: false }, { 1: "a", 2: "b" }],
    ["encoding", Buffer.from("a\n\xE9\n", "latin1"), { encoding: "windows-1251" }, { a: "й" }],
    ["decimal", "a;b\n1;1.234\n", { decimal: ",", columns: { b: "int" } }, { b: 1234 }],
    [
      "dates",
      "a\n01/02/2024\n",
      { dates: "mm/dd/yyyy", columns: { a: "date" } },
      { a: new Date("2024-01-02") },
    ],
    [
      "booleans",
      "a\noffen\n",
      { booleans: ["Offen", "zu"], columns: { a: "boolean" } },
      { a: true },
    ],
    [
      "empty",
      "a,b\n-,1\n",
      { empty: ["-"], columns: { a: "int?", b: "int" } },
      { a: undefined, b: 1 },
    ],
  ] as const)("%s", async (_name, content, options, first) => {
    expect((await readCsv(content, options)).rows[0]).toEqual(first);
  });
});

describe("csv() is not misled by the texts in a file", () => {
  test.each([
    [
      "a blank after each separator",
      "name, city\nAnna, Bonn\nBernd, \n",
      [
        { name: "Anna", city: "Bonn" },
        { name: "Bernd", city: "" },
      ],
    ],
    [
      "columns of fixed width",
      "name      ,n  \n----------,---\nAnna      ,  1\nBernd     , 12\n",
      [
        { name: "Anna", n: "1" },
        { name: "Bernd", n: "12" },
      ],
    ],
    ["a line below the header", "name|n\n----|--\nAnna|1\n", [{ name: "Anna", n: "1" }]],
    [
      "the numbers of the rows, as R writes them",
      '"name" "n"\n"1" "Anna" 5\n"2" "Bernd" 6\n',
      [
        { 1: "1", name: "Anna", n: "5" },
        { 1: "2", name: "Bernd", n: "6" },
      ],
    ],
  ])("%s", async (_name, text, rows) => {
    expect(await readCsv(text)).toMatchObject({ rows, errors: [] });
  });
});

test.each([
  '{"a":1,"b":2}\n{"a":2,"b":3}\n',
  '[{"a":1},{"a":2}]',
  '[\n  {\n    "a": 1\n  }\n]\n',
  '\uFEFF{\r\n"a": [1,2]}',
])("csv() refuses JSON, and names the format for it: %j", async (content) => {
  const message = "Cannot read a.csv as CSV: it holds JSON. Read it with ndjson().";
  expect(await refusalOf(content)).toBe(message);
  expect(await refusalOf(content, { columns: { a: "int" } })).toBe(message);
  expect((await readCsv(content, { separator: ";", quote: false })).facts).toContain("header");
});

test("csv() reads a table with JSON in the first column", async () => {
  const { rows } = await readCsv('{"a": 1}\t5\n{"a": 2}\t6\n', {
    columns: { doc: "string", id: "int" },
  });
  expect(rows).toEqual([
    { doc: '{"a": 1}', id: 5 },
    { doc: '{"a": 2}', id: 6 },
  ]);
});

describe("csv() does not mistake a row of values for the header", () => {
  test.each([
    ["a row number that the job names as a column", ",id\n0,5\n1,6\n", { "1": "int" }, [0, 1]],
    ["a row of totals", "Name;Sum\nAnna;5\nTotal;5\n", { total: "int?" }, [undefined, undefined]],
  ])("%s", async (_name, content, columns, values) => {
    const { facts, rows } = await readCsv(content, { columns });
    expect(facts).toContain("header in line 1");
    expect(rows.map((row) => Object.values(row as object)[0])).toEqual(values);
  });
});

test("a job may use the names that csv() gives to unnamed and repeated columns", async () => {
  const content = ",id,id\n0,5,7\n1,6,8\n";
  const [row] = (await readCsv(content)).rows;
  expect(row).toEqual({ "1": "0", id: "5", id_3: "7" });
  const { rows } = await readCsv(content, { columns: { "1": "int", id_3: "int" } });
  expect(rows).toEqual([
    { "1": 0, id_3: 7 },
    { "1": 1, id_3: 8 },
  ]);
});

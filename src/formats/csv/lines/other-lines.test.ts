/** Tests that each line of a table is a record, a bad record, or counted as passed over. */

import { describe, expect, test } from "vitest";
import { readCsv, refusalOf } from "../../../../test/support/csv-rows.ts";

const TABLE = "shop,n\nnorth,1\nsouth,2\n";
const ROWS = [
  { shop: "north", n: "1" },
  { shop: "south", n: "2" },
];
/** Longer than a head. */
const LONG = `shop,n\n${"a shop in the north,1\n".repeat(4000)}`;

describe("csv() passes over and counts", () => {
  test.each([
    ["a title", `Sales\n${TABLE}`, { CSV_TITLE_LINES: 1 }],
    ["a title with commas", `Sales,taken Monday, March 4\n${TABLE}`, { CSV_TITLE_LINES: 1 }],
    ["comments", "# on\nshop,n\nnorth,1\n#west,5\nsouth,2\n# off\n", { CSV_COMMENT_LINES: 3 }],
    ["a comment as wide as the table", `# on, at last\n${TABLE}`, { CSV_TITLE_LINES: 1 }],
    ["pages of comments", `${"## a note\n".repeat(9000)}${TABLE}`, { CSV_COMMENT_LINES: 9000 }],
    ["a count of rows", `${TABLE}\n(2 rows affected)\n`, { CSV_OTHER_LINES: 1 }],
    ["a note as a spreadsheet saves it", `${TABLE},\nSource: us,\n`, { CSV_OTHER_LINES: 2 }],
    ["units", "shop,n\n,[kg]\nnorth,1\nsouth,2\n", { CSV_OTHER_LINES: 1 }],
    ["totals", `${TABLE}Total,3\n`, { CSV_TOTAL_LINES: 1 }],
    ["totals of pandas", `${TABLE}All,3\n`, { CSV_TOTAL_LINES: 1 }],
    ["totals at the top", "shop,n\nSumme,3\nnorth,1\nsouth,2\n", { CSV_TOTAL_LINES: 1 }],
    [
      "a header that another program wrote",
      'shop,n\nnorth,1\n\uFEFF"Shop","N"\r\nsouth,2\n',
      { CSV_OTHER_LINES: 1 },
    ],
    [
      "a title and a header that come again",
      "Sales\nshop,n\nnorth,1\nSales\nshop,n\nsouth,2\n",
      { CSV_TITLE_LINES: 1, CSV_OTHER_LINES: 2 },
    ],
  ])("%s", async (_name, text, counts) => {
    const { facts: _facts, ...read } = await readCsv(text);
    expect(read).toEqual({ rows: ROWS, errors: [], counts });
  });

  test.each([
    ["Grand Total,4000", "CSV_TOTAL_LINES"],
    ['"TOTAL","4,000"', "CSV_TOTAL_LINES"],
    ["SHOP,N\r", "CSV_OTHER_LINES"],
    ["Generated on Monday,", "CSV_OTHER_LINES"],
    ["# stopped", "CSV_COMMENT_LINES"],
  ])("%j below the head", async (line, counter) => {
    const { rows, errors, counts } = await readCsv(`${LONG}${line}\n`);
    expect([rows.length, errors, counts]).toEqual([4000, [], { [counter]: 1 }]);
  });

  test("totals without a label", async () => {
    const { rows, counts } = await readCsv(`${TABLE}west,4\n,7\n`);
    expect([rows.length, counts]).toEqual([3, { CSV_TOTAL_LINES: 1 }]);
  });
});

describe("csv() keeps rows that only look like something else", () => {
  test.each([
    ["colours", "# palette\ncolour,n\n#ff0000,1\n#00ff00,2\n", 2, { CSV_COMMENT_LINES: 1 }],
    ["a film", `${TABLE}Total Recall,7\n`, 3, undefined],
    ["a company", `${TABLE}Total,7\n`, 3, { CSV_DOUBTFUL_ROWS: 1 }],
    ["a company below the head", `${LONG}Total,7\n`, 4001, { CSV_DOUBTFUL_ROWS: 1 }],
    ["subtotals", `${TABLE}Town Total,3\nwest,4\nLand Total,4\n`, 5, { CSV_DOUBTFUL_ROWS: 2 }],
    ["a name with a hash", `${TABLE}# of shops,2\n`, 3, { CSV_DOUBTFUL_ROWS: 1 }],
    ["a first row without a number", "shop,n\nwest,unknown\nnorth,1\nsouth,2\n", 3, undefined],
    ["first rows with empty cells", "1,,,\n2,5,6,7\n3,5,6,7\n4,5,6,7\n", 4, undefined],
  ])("%s", async (_name, text, count, counted) => {
    const { rows, errors, counts } = await readCsv(text);
    expect([rows.length, errors, counts]).toEqual([count, [], counted]);
  });

  test("a byte order mark before a row is not part of it", async () => {
    expect((await readCsv("shop,n\nnorth,1\n\uFEFFsouth,2\n")).rows).toEqual(ROWS);
  });

  test.each([
    [`${TABLE}Total,3\n`, { totals: "keep" }],
    [`${TABLE}shop,n\n`, { skip: false }],
    [`${TABLE}# a,\n`, { comment: false }],
  ] as const)("%j, if the job says %j", async (text, options) => {
    const { rows, counts } = await readCsv(text, options);
    expect([rows.length, counts]).toEqual([3, undefined]);
  });
});

describe("the option that a bad row names reads the file", () => {
  const columns = { shop: "string", n: "int?" };

  test.each([
    ["a footer", `${TABLE}Made by Anna\n`, "skip: /^Made by Anna/", { skip: /^Made by Anna/ }, 2],
    ["a comment", `${TABLE}// off\n`, 'comment: "//"', { comment: "//" }, 2],
    ["a short row", `${TABLE}west\n`, "ragged: true", { ragged: true }, 3],
    ["wider rows", `${TABLE}${"west,3,4\n".repeat(5)}`, "ragged: true", { ragged: true }, 7],
    ["names of rows", "shop,n\na,north,1\nb,west,2\n", "rowNames: true", { rowNames: true }, 2],
    ["a late escape", `${LONG}"24\\" wide",1\n`, 'escape: "\\\\"', { escape: "\\" }, 4001],
    ["one at the end", `${LONG}"24\\"",1\n`, 'escape: "\\\\"', { escape: "\\" }, 4001],
    ["stray quotes", `${LONG}"a,1\nb,2\nc",3\n`, "quote: false", { quote: false }, 4003],
  ] as const)("%s", async (_name, text, advice, options, count) => {
    expect((await readCsv(text, { columns })).errors[0]).toContain(`csv({ ${advice} })`);
    const { rows, errors } = await readCsv(text, { columns, ...options });
    expect([rows.length, errors]).toEqual([count, []]);
  });
});

describe("csv() does not take rows for titles", () => {
  test.each([
    ["with a header", `${TABLE}${"west,3,4\n".repeat(5)}`],
    ["without one", `north,1\nsouth,2\n${"west,3,4\n".repeat(5)}`],
  ])("rows above wider rows, %s", async (_name, text) => {
    const { rows, errors, counts } = await readCsv(text);
    expect([rows.length + errors.length, counts]).toEqual([7, undefined]);
  });

  test("rows above a newer header", async () => {
    const text = `${TABLE}\nshop,n,tax\n${"west,3,4\n".repeat(5)}`;
    expect(await refusalOf(text)).toContain("the lines above it look like rows");
  });

  test("a first row with a null", async () => {
    expect((await readCsv("east,NULL\nnorth,1\nsouth,2\n")).rows).toHaveLength(3);
  });

  test("rows above the header of a sorted file", async () => {
    const text = "east,5\nnorth,1\nshop,n\nsouth,2\n";
    expect(await refusalOf(text, { columns: { shop: "string", n: "int" } })).toContain(
      "line 3 (shop | n) seems to name the columns, but the lines above it look like rows",
    );
  });
});

test("a header with the columns in another order is a bad row", async () => {
  const { errors } = await readCsv("from,to,n\nann,bob,1\nto,from,n\nbob,ann,2\n");
  expect(errors).toEqual([expect.stringContaining("line 3 (byte 20) of a.csv: it is a header")]);
});

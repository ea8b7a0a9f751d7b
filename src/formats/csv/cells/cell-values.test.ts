/**
 * Tests what the kinds of columns make of texts, and that the fast way agrees with the full one.
 */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { misspelt } from "../../../../test/support/exact-texts.ts";
import type { TypeName } from "../../../types/type-names.ts";
import { plainNumber, plainTime } from "../../rows/plain-cells.ts";
import { BadCell, cellValue, NO, type Spelling, YES } from "./cell-values.ts";

const SPELLING: Spelling = {
  decimal: undefined,
  dates: undefined,
  yes: YES,
  no: NO,
  empty: undefined,
  quotesTexts: false,
};

/** The value of a cell, or "bad". */
function read(text: string, kind: TypeName, spelling: Partial<Spelling> = {}): unknown {
  const value = cellValue(text, kind, { ...SPELLING, ...spelling });
  if (value instanceof BadCell) return "bad";
  return value instanceof Date ? value.toISOString() : value;
}

describe("a number", () => {
  test.each([
    ["1234", 1234],
    ["-0.5", -0.5],
    [".5", 0.5],
    ["+7", 7],
    ["1,234.5", 1234.5],
    ["1.234,5", 1234.5],
    ["1 234,5", 1234.5],
    ["1\u00a0234\u00a0567", 1_234_567],
    ["1\u202f234,5", 1234.5],
    ["1'234.50", 1234.5],
    ["12,34,567.5", 1_234_567.5],
    ["1,5", 1.5],
    ["123,45-", -123.45],
    ["(1,234.50)", -1234.5],
    [" -   1,234.50 ", -1234.5],
    ["\u22125", -5],
    ["1.5E+3", 1500],
    ["１２３", 123],
    ["1,234", "bad"],
    ["1.234", "bad"],
    ["1.2.3", "bad"],
    ["1,23,4", "bad"],
    ["5²", "bad"],
    ["$5", "bad"],
    ["5 %", "bad"],
    ["1 2", "bad"],
    ["0x10", "bad"],
    ["12345678901234567890", "bad"],
    ["0.12345678901234567890", "bad"],
    ["0.1000000000000000055511151231257827", 0.1],
  ])("%s", (text, value) => {
    expect(read(text, "number")).toBe(value);
  });

  test("may be whole, of any size, and is exact", () => {
    expect(
      ["1e+05", "1,234,567", "12.0", "9007199254740991"].map((text) => read(text, "int")),
    ).toEqual([100_000, 1_234_567, 12, Number.MAX_SAFE_INTEGER]);
    expect(["1.5", "9007199254740992", "1.23457E+11"].map((text) => read(text, "int"))).toEqual([
      "bad",
      "bad",
      "bad",
    ]);
    expect(read("-123456789012345678901234567890", "bigint")).toBe(
      -123456789012345678901234567890n,
    );
    expect(read("0.12345678901234567890", "float")).toBe(0.12345678901234568);
  });

  test.each([".", ","] as const)(
    "with %s before the fraction is read equally by the fast and the full reader",
    async (decimal) => {
      const digits = fc.string({ unit: fc.constantFrom(..."0123456789.,-+e "), maxLength: 20 });
      const number = fc.double({ noNaN: true }).map((value) => String(value).replace(".", decimal));
      await fc.assert(
        fc.property(fc.oneof(digits, number), (text) => {
          const bytes = Buffer.from(`x${text};`);
          const fast = plainNumber(bytes, 1, 1 + text.length, decimal.charCodeAt(0));
          if (!Number.isNaN(fast)) expect(fast).toBe(read(text, "number", { decimal }));
        }),
        { numRuns: 2000 },
      );
    },
  );
});

describe("a date", () => {
  test.each([
    ["2024-03-15", "2024-03-15T00:00:00.000Z"],
    ["2024/3/5", "2024-03-05T00:00:00.000Z"],
    ["20240315", "2024-03-15T00:00:00.000Z"],
    ["15.03.2024", "2024-03-15T00:00:00.000Z"],
    ["1.2.24", "2024-02-01T00:00:00.000Z"],
    ["15/03/2024", "2024-03-15T00:00:00.000Z"],
    ["3/15/2024 1:05:09 PM", "2024-03-15T13:05:09.000Z"],
    ["12/31/99 12:00 AM", "1999-12-31T00:00:00.000Z"],
    ["15-MAR-24", "2024-03-15T00:00:00.000Z"],
    ["Mar 15 2024 12:30AM", "2024-03-15T00:30:00.000Z"],
    ["1. März 2024", "2024-03-01T00:00:00.000Z"],
    ["Fri, 15 Mar 2024 12:00:00 GMT", "2024-03-15T12:00:00.000Z"],
    ["15/May/2015:10:05:03 +0200", "2015-05-15T08:05:03.000Z"],
    ["2024-03-15 12:34:56.1234567", "2024-03-15T12:34:56.123Z"],
    ["2024-03-15 12:34:56.123+01", "2024-03-15T11:34:56.123Z"],
    ["2024-03-15T12:34:56-03:30", "2024-03-15T16:04:56.000Z"],
    ["0001-01-01", "0001-01-01T00:00:00.000Z"],
    ["Donnerstag, 14. März 2024", "2024-03-14T00:00:00.000Z"],
    ["Thurs. March 14, 2024", "2024-03-14T00:00:00.000Z"],
    ["2024-03-15 14:00-05:00", "2024-03-15T19:00:00.000Z"],
    ["03/15/2024 02:00 -05:00", "2024-03-15T07:00:00.000Z"],
    ["16 Mar 2024 09:30-05:00", "2024-03-16T14:30:00.000Z"],
    ["03/15/2024 02:00-05:00", "2024-03-15T07:00:00.000Z"],
    ["pt. 15 Mar 2024", "2024-03-15T00:00:00.000Z"],
    ["Cuma 15 Mar 2024", "2024-03-15T00:00:00.000Z"],
    ["15.03.2024 23:00-13:00", "bad"],
    ["le 3 mars 2024", "2024-03-03T00:00:00.000Z"],
    ["ES 15MAR24", "bad"],
    ["before 3 Mar 1850", "bad"],
    ["after March 3, 1850", "bad"],
    ["15.03.2024 14:00-16:00", "bad"],
    ["05/06/2024", "bad"],
    ["24-03-15", "bad"],
    ["01.02.45", "bad"],
    ["30.02.2024", "bad"],
    ["2024-13-01", "bad"],
    ["2024-03-15 25:00", "bad"],
    ["45366", "bad"],
    ["2024", "bad"],
    ["soon", "bad"],
  ])("%s", (text, value) => {
    expect(read(text, "date")).toBe(value);
  });

  test("has a known order of day and month", () => {
    expect(read("05/06/2024", "date", { dates: "dmy" })).toBe("2024-06-05T00:00:00.000Z");
    expect(read("05/06/2024", "date", { dates: "mdy" })).toBe("2024-05-06T00:00:00.000Z");
    expect(read("24/06/05", "date", { dates: "ymd" })).toBe("2024-06-05T00:00:00.000Z");
    expect(read("15/06/2024", "date", { dates: "mdy" })).toBe("bad");
  });

  test("is read equally by the fast and the full reader", async () => {
    const date = fc
      .date({ noInvalidDate: true, min: new Date("0001-01-01"), max: new Date("9999-12-31") })
      .map((value) => value.toISOString());
    const form = fc.constantFrom("$1-$2-$3", "$3.$2.$1", "$2/$3/$1", "$3-$2-$1");
    const text = fc
      .tuple(date, fc.constantFrom(10, 13, 16, 19, 23, 24), fc.constantFrom("T", " "), form)
      .map(([iso, length, sign, form]) =>
        iso
          .slice(0, length)
          .replace("T", sign)
          .replace(/(\d+)-(\d+)-(\d+)/, form),
      )
      .chain((it) => fc.constantFrom(it, it.replace(/\b0(?=\d\b)/g, ""), it.replace(/\b0/, "")));
    const order = fc.constantFrom(undefined, "dmy", "mdy", "m/d/y", "ymd");
    let reads = 0;
    await fc.assert(
      fc.property(misspelt(text), order, (spelled, dates) => {
        // The next cell must not count.
        const fast = plainTime(Buffer.from(`${spelled}0:00:00`), 0, spelled.length, dates, true);
        if (Number.isNaN(fast)) return;
        expect(new Date(fast).toISOString()).toBe(read(spelled, "date", { dates }));
        reads++;
      }),
      { numRuns: 5000 },
    );
    expect(reads).toBeGreaterThan(700);
  });
});

test("a usual number has the value that its parts give", async () => {
  const text = fc.stringMatching(/^-?\d{1,4}([.,]\d{3}){0,5}([.,]\d{1,3})?$/);
  const kind = fc.constantFrom("number", "float", "uint64", "int16", "decimal(20,3)");
  await fc.assert(
    fc.property(text, kind, fc.constantFrom(undefined, ".", ","), (spelled, kind, decimal) => {
      expect(read(spelled, kind, { decimal })).toEqual(read(` ${spelled}`, kind, { decimal }));
    }),
    { numRuns: 2000 },
  );
});

test("a boolean is a word of several languages", () => {
  expect(["TRUE", "yes", "1", "ja", "Oui", "wahr"].map((word) => read(word, "boolean"))).toEqual(
    Array.from({ length: 6 }, () => true),
  );
  expect(["False", "no", "0", "nein", "non", "n"].map((word) => read(word, "boolean"))).toEqual(
    Array.from({ length: 6 }, () => false),
  );
  expect(read("maybe", "boolean")).toBe("bad");
});

test("plainTime reads each time of a 12-hour clock, and no other", () => {
  for (let hour = 0; hour < 25; hour++) {
    for (const rest of [":00 AM", ":59:59 PM", ":30 XM"]) {
      const text = `3/15/2024 ${hour}${rest}`;
      const fast = new Date(plainTime(Buffer.from(text), 0, text.length, "mdy", true));
      expect(fast.toJSON() ?? "bad").toBe(read(text, "date", { dates: "mdy" }));
    }
  }
});

test.each([
  ["2024-03-15 24:00:00", "2024-03-16T00:00:00.000Z"],
  // Older versions of Node write half past midnight so, with `hour12: false`.
  ["3/15/2024, 24:30:00", "bad"],
  ["2024-03-15 24:00:00.5", "bad"],
  ["2024-03-15 10:00 +25:00", "bad"],
  ["2024-03-15 10:00 +0175", "bad"],
])("the time %s is %s", (text, expected) => {
  expect(read(text, "date")).toBe(expected);
});

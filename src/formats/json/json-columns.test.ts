/** Tests where `ndjson({ columns })` finds its values, with and without the kernel. */

import { describe, expect, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { borrowSlotMemory, returnSlotMemory } from "../../kernels/slot-memory.ts";
import type { NdjsonColumns } from "./json-columns.ts";
import { ndjson } from "./ndjson.ts";

/** The records of a file, or the messages of bad ones. They are the same with the kernel. */
async function read(lines: string[], columns: NdjsonColumns, name = "a.json"): Promise<unknown[]> {
  using folder = new InputFolder({ [name]: `${lines.join("\n")}\n` });
  const readOnce = async () => {
    const reader = ndjson({ columns, each: "line" }).open(folder.split(name));
    const seen: unknown[] = [];
    while (await reader.fill()) {
      for (let hasMore = true; hasMore;) {
        try {
          hasMore = reader.next();
          if (hasMore) seen.push(Object.values(reader.value));
        } catch (error) {
          seen.push((error as Error).message);
        }
      }
    }
    reader.close();
    return seen;
  };
  const plain = await readOnce();
  const memory = borrowSlotMemory(16 << 20);
  try {
    expect(await readOnce()).toEqual(plain);
  } finally {
    returnSlotMemory(memory);
  }
  return plain;
}

describe("a column of ndjson()", () => {
  test("is the property of its name, or else the one that spells it in another way", async () => {
    const lines = [
      '{"coupon_code":"a","_id":1}',
      '{"Coupon Code":"b","ID":2}',
      '{"coupon_code":"no","couponCode":"c"}',
      '{"couponCode":null,"coupon-code":"no"}',
      '{"coupon_code":"d","COUPONCODE":"e"}',
    ];
    expect(await read(lines, { couponCode: "string?", id: "int?" })).toEqual([
      ["a", undefined],
      ["b", 2],
      ["c", undefined],
      [undefined, undefined],
      expect.stringContaining('both its "coupon_code" and its "COUPONCODE" may be "couponCode"'),
    ]);
  });

  test("has no other spelling if the job gives its name, or both spellings", async () => {
    const columns = { a: { column: "userId", type: "int?" }, b_c: "int?", bC: "int?" } as const;
    expect(await read(['{"user_id":1,"bC":2}'], columns)).toEqual([[undefined, undefined, 2]]);
  });

  test("is in the name of a folder if the record lacks it", async () => {
    const lines = ['{"n":1}', '{"n":2,"day":"own"}', '{"n":3,"day":null}'];
    const name = "n=x/year=2026/day=a%2Fb/shop=__HIVE_DEFAULT_PARTITION__/a.json";
    const columns = { n: "int", year: "int", day: "string?", shop: "string?" } as const;
    expect(await read(lines, columns, name)).toEqual([
      [1, 2026, "a/b", undefined],
      [2, 2026, "own", undefined],
      [3, 2026, undefined, undefined],
    ]);
  });

  test.each<[string, NdjsonColumns[string], unknown]>([
    ['{"$numberLong":"12"}', "int", 12],
    ['{"$numberLong":"9007199254740993"}', "bigint", 9007199254740993n],
    ['{"$numberInt":"-3"}', "number", -3],
    ['{"$numberDouble":"-Infinity"}', "float", Number.NEGATIVE_INFINITY],
    ['{"$numberDecimal":"1.10"}', "string", "1.10"],
    ['{"$numberDecimal":"1.5E+3"}', "number", 1500],
    ['{"$oid":"5f1d"}', "string", "5f1d"],
    ['{"$date":{"$numberLong":"-1000"}}', "string", "1969-12-31T23:59:59.000Z"],
    ['{"$date":"1970-01-01T00:00:01Z"}', "int", 1000],
    ['{"$numberLong":"12"}', "json", { $numberLong: "12" }],
    ["10000000000000000", "number", 1e16],
    ["18446744073709551616", "number", 2 ** 64],
    ["-18446744073709552000", "number", -(2 ** 64)],
    ["NaN", "number", Number.NaN],
    ['"-Infinity"', "number", Number.NEGATIVE_INFINITY],
    ['"NaN"', "string", "NaN"],
    ["NaN", "string?", undefined],
  ])("reads %s as %s", async (text, type, value) => {
    expect(await read([`{"a":${text}}`], { a: type })).toEqual([[value]]);
  });

  test("refuses a wrapped integer that a number would round", async () => {
    const [message] = await read(['{"a":{"$numberLong":"9007199254740993"}}'], { a: "number" });
    expect(message).toContain('which a number would round. Read it as "bigint"');
  });
});

test("a run says what the job would miss in the first records", async () => {
  const head = Buffer.from('{"cupon":"a","n":{"$numberLong":"1"}}\n{}\n');
  using folder = new InputFolder({ "day=1/a.json": head });
  const [file] = await folder.find(".");
  const columns = { coupon: "string?", N: "int?", day: "int?" } as const;
  expect(await ndjson({ columns }).inspect!(file!, head)).toBe(
    'day=1/a.json: its first records have no "coupon", but "cupon"',
  );
  expect(await ndjson().inspect!(file!, head)).toMatch(
    /\$numberLong.*stays an object.*reads "day"/,
  );
});

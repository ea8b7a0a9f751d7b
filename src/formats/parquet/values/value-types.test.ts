/** Tests the values of each logical type, as a column and within a list. */

import type { SchemaElement } from "hyparquet";
import { parquetWriteBuffer } from "hyparquet-writer";
import { describe, expect, test } from "vitest";
import {
  dataPage,
  int32s,
  parquetOfPages,
  valuesOfV,
} from "../../../../test/support/parquet-file.ts";
import type { TypeName } from "../../../types/type-names.ts";
import { parquet } from "../parquet.ts";

type Type = Omit<SchemaElement, "name">;

const int64 = (number: bigint) => Buffer.from(BigInt64Array.of(number).buffer);
const double = (number: number) => Buffer.from(Float64Array.of(number).buffer);
const array = (content: string | Buffer) =>
  Buffer.concat([int32s(Buffer.byteLength(content)), Buffer.from(content)]);
const timestamp = (unit: "MILLIS" | "MICROS" | "NANOS"): Type => ({
  type: "INT64",
  logical_type: { type: "TIMESTAMP", unit, isAdjustedToUTC: true },
});

const TEXT: Type = { type: "BYTE_ARRAY", converted_type: "UTF8" };
const JSON_TEXT: Type = { type: "BYTE_ARRAY", logical_type: { type: "JSON" } };
const PRICE: Type = { type: "INT32", logical_type: { type: "DECIMAL", scale: 2, precision: 9 } };
const DAY: Type = { type: "INT32", converted_type: "DATE" };
const INT64_MAX = 2n ** 63n - 1n;

async function read(type: Type, stored: Buffer, kind?: TypeName | "int?", inList = false) {
  const field = { name: "v", ...type, repetition_type: inList ? "REPEATED" : "REQUIRED" } as const;
  const bytes = parquetOfPages([field], 1, [[dataPage(1, inList ? [[0], [1]] : [], stored)]]);
  const format = kind === undefined ? parquet() : parquet({ columns: { v: kind } });
  return (await valuesOfV(format, bytes))[0];
}

describe("parquet() without a type for a column", () => {
  test.each<[string, Type, Buffer, unknown]>([
    ["a decimal", PRICE, int32s(1999), 19.99],
    ["a long decimal", { ...PRICE, type: "INT64" }, int64(-(2n ** 61n)), "-23058430092136939.52"],
    ["an unsigned number", { type: "INT32", converted_type: "UINT_32" }, int32s(-1), 2 ** 32 - 1],
    ["a text with a byte order mark", TEXT, array("\ufeffa"), "\ufeffa"],
    ["an enum", { type: "BYTE_ARRAY", converted_type: "ENUM" }, array("a"), "a"],
    ["a text that is none", TEXT, array(Buffer.of(0xff)), Uint8Array.of(0xff)],
    ["bytes", { type: "BYTE_ARRAY" }, array(Buffer.of(0xff)), Uint8Array.of(0xff)],
    ["BSON", { type: "BYTE_ARRAY", converted_type: "BSON" }, array("\0"), Uint8Array.of(0)],
    ["JSON", JSON_TEXT, array('{"id":9007199254740993}'), { id: 9007199254740993n }],
    ["infinity", timestamp("MICROS"), int64(INT64_MAX), "infinity"],
    ["-infinity", DAY, int32s(1 - 2 ** 31), "-infinity"],
    ["a day after all Dates", DAY, int32s(146_097 * 1000), "+401970-01-01"],
    [
      "an interval",
      { type: "FIXED_LEN_BYTE_ARRAY", type_length: 12, converted_type: "INTERVAL" },
      int32s(14, 3, 1500),
      { months: 14, days: 3, milliseconds: 1500 },
    ],
  ])("loses nothing of %s", async (_name, type, stored, value) => {
    expect(await read(type, stored)).toEqual(value);
    expect(await read(type, stored, undefined, true)).toEqual([value]);
  });

  test("gives a Date whose JSON has all digits until it is changed", async () => {
    const [date] = (await read(timestamp("NANOS"), int64(-1n), "json", true)) as [Date];
    expect([date.getTime(), date.toJSON()]).toEqual([-1, "1969-12-31T23:59:59.999999999Z"]);
    date.setTime(0);
    expect(date.toJSON()).toBe("1970-01-01T00:00:00.000Z");
  });

  test("takes unmarked bytes for texts only if the first rows are all texts", async () => {
    const valuesOf = (...arrays: Buffer[]) => {
      const field = { name: "v", type: "BYTE_ARRAY", repetition_type: "REQUIRED" } as const;
      const bytes = parquetOfPages([field], 2, [[dataPage(2, [], Buffer.concat(arrays))]]);
      return valuesOfV(parquet(), bytes, 20);
    };
    expect(await valuesOf(array("a"), array("b"))).toEqual(["a", "b"]);
    expect(await valuesOf(array("a"), array(Buffer.of(255)))).toEqual([
      Uint8Array.of(97),
      Uint8Array.of(255),
    ]);
  });

  test("gives each row its own object, although a dictionary has it once", async () => {
    const data = new Array(50).fill({ a: 1 });
    const file = parquetWriteBuffer({ columnData: [{ name: "v", data, type: "JSON" }] });
    expect(new Set(await valuesOfV(parquet(), new Uint8Array(file))).size).toBe(50);
  });

  test("decodes variants", async () => {
    const data = [{ a: [1, "x", false], at: new Date(-5), id: 2n ** 60n }, 0, "text"];
    const file = parquetWriteBuffer({ columnData: [{ name: "v", data, type: "VARIANT" }] });
    expect(await valuesOfV(parquet(), new Uint8Array(file))).toEqual(data);
  });
});

describe("parquet({ columns })", () => {
  const int96 = (nanos: bigint, day: number) => Buffer.concat([int64(nanos), int32s(day)]);

  test.each<[Type, Buffer, TypeName | "int?", unknown]>([
    [timestamp("MICROS"), int64(1_000_123_456n), "string", "1970-01-01T00:16:40.123456Z"],
    [timestamp("NANOS"), int64(INT64_MAX), "string", "2262-04-11T23:47:16.854775807Z"],
    [timestamp("MICROS"), int64(-1n), "date", new Date(-1)],
    [{ type: "INT96" }, int96(1n, 2_440_587), "string", "1969-12-31T00:00:00.000000001Z"],
    [
      { type: "INT64", converted_type: "TIME_MICROS" },
      int64(3_600_000_001n),
      "string",
      "01:00:00.000001",
    ],
    [{ type: "DOUBLE" }, double(4), "int", 4],
    [{ type: "DOUBLE" }, double(4), "bigint", 4n],
    [{ type: "DOUBLE" }, double(Number.NaN), "int?", undefined],
    [PRICE, int32s(400), "int", 4],
    [JSON_TEXT, array("1.10"), "string", "1.10"],
  ])("reads %j (%#)", async (type, stored, kind, value) => {
    expect(await read(type, stored, kind)).toEqual(value);
  });

  test.each<[Type, Buffer, TypeName, TypeName]>([
    [{ type: "DOUBLE" }, double(4.5), "int", "number"],
    [{ type: "DOUBLE" }, double(2 ** 60), "bigint", "number"],
    [timestamp("MILLIS"), int64(INT64_MAX), "date", "string"],
    [TEXT, array(Buffer.of(0xff)), "string", "bytes"],
    [JSON_TEXT, array("{"), "json", "string"],
  ])(
    "refuses a value of %j, and names a type that holds it (%#)",
    async (type, stored, kind, other) => {
      await expect(read(type, stored, kind)).rejects.toThrow(`Read the column as "${other}"`);
      expect(await read(type, stored, other)).toBeDefined();
    },
  );
});

import { describe, expect, it } from "vitest";
import type { InputFile } from "../../api/input.ts";
import { type NamedColumn, partitionTexts, partitionValue } from "./partition-values.ts";

function fileAt(input: string, name: string): InputFile {
  const path = `${input}/${name}`;
  return { path, name, index: 0, sizeBytes: 1, modifiedMs: 0, compression: "none" };
}

function valueIn(folder: string, kind: NamedColumn["kind"], isOptional = false): unknown {
  return partitionValue(fileAt("/t", `${folder}/a`), { column: "k", kind, isOptional })?.value;
}

describe("partitionTexts", () => {
  it.each(["/runs/seed=1", "s3://bucket/seed=1", "hdfs://name:8020/seed=1"])(
    "has the folders below the input %s",
    (input) => {
      const file = fileAt(input, "t.zip/year=2026/other/city=Oslo/x=1.csv");
      expect(Object.fromEntries(partitionTexts(file))).toEqual({ year: "2026", city: "Oslo" });
      expect(partitionTexts(fileAt(input, "a.csv")).size).toBe(0);
    },
  );

  it("decodes escapes once, and Hive's name for null", () => {
    const name = "a%3Db=x%2Fy%2541/c=K%C3%B6ln+1/d=5%/e=%E9/f=/g=__HIVE_DEFAULT_PARTITION__/a";
    expect([...partitionTexts(fileAt("/t", name))]).toEqual([
      ["a=b", "x/y%41"],
      ["c", "Köln+1"],
      ["d", "5%"],
      ["e", "%E9"],
      ["f", ""],
      ["g", undefined],
    ]);
  });
});

describe("the folders of a web URL", () => {
  const textsOf = (name: string, facts: { etag?: string } = { etag: "1" }) =>
    Object.fromEntries(partitionTexts({ ...fileAt("https://host/seed=1", name), ...facts }));

  it("are decoded before Hive's escapes", () => {
    expect(textsOf("city=New%2520York/a.csv")).toEqual({ city: "New York" });
    expect(textsOf("city=New%20York/a.csv")).toEqual({ city: "New York" });
    expect(textsOf("city%3DOslo/a.csv?v=1")).toEqual({ city: "Oslo" });
  });

  it("are not in its query or fragment", () => {
    expect(textsOf("get.csv?path=2024/a.csv")).toEqual({});
    expect(textsOf("k=1/get.csv?path=x/y=2/a.csv")).toEqual({ k: "1" });
    expect(textsOf("get.csv#k=1/a.csv")).toEqual({});
  });

  it("include those in an archive, which are no URL", () => {
    expect(textsOf("k%3D1/t.zip/p=%2541/a.csv", {})).toEqual({ k: "1", p: "%41" });
    const member = {
      ...fileAt("", "t.zip/k=1/a.csv"),
      path: "https://host/s=1/t.zip?v=2/k=1/a.csv",
    };
    expect([...partitionTexts(member)]).toEqual([["k", "1"]]);
  });
});

describe("partitionValue", () => {
  it("finds a column in any folder of the path, by its loose name", () => {
    const file = fileAt("/order_day=0/t/order_day=7", "a.csv");
    const column = { column: "orderDay", kind: "int", isOptional: false } as const;
    expect(partitionValue(file, column)).toEqual({ value: 7 });
    expect(partitionValue(file, { ...column, column: "month" })).toBeUndefined();
  });

  it.each([
    ["007", "string", "007"],
    ["NULL", "string", "NULL"],
    ["007", "int", 7],
    ["2024.0", "int", 2024],
    ["-1.5E-3", "number", -0.0015],
    ["9007199254740993", "bigint", 9007199254740993n],
    ["False", "boolean", false],
    ["2026-01-31", "date", new Date("2026-01-31T00:00Z")],
    ["2026-01-31 10%3A00%3A00.5", "date", new Date("2026-01-31T10:00:00.500Z")],
    ["2026-01-31%2010%3A00%3A00%2B01", "date", new Date("2026-01-31T09:00Z")],
  ] as const)("reads %s as %s", (text, kind, value) => {
    expect(valueIn(`k=${text}`, kind)).toEqual(value);
  });

  it.each([
    ["1.5", "int"],
    ["9007199254740993", "number"],
    ["0x10", "float"],
    ["2026-02-30", "date"],
  ] as const)("refuses %s as %s", (text, kind) => {
    expect(() => valueIn(`k=${text}`, kind)).toThrow('Read the column as "string"');
  });

  it.each(["__HIVE_DEFAULT_PARTITION__", "NULL", ""])("takes %j for no number", (text) => {
    expect(valueIn(`k=${text}`, "int", true)).toBeUndefined();
    expect(() => valueIn(`k=${text}`, "int")).toThrow('read the column as "int?"');
  });
});

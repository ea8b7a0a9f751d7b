/** A nested field whose type differs among files leaves the types around it as they are. */

import { duration, tableFromIPC, timestamp } from "@uwdata/flechette";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type DataType, INT64, STRING, structOf } from "../../src/types/data-type.ts";
import { type TypeName, typeNamed } from "../../src/types/type-names.ts";
import { typesOf as randomTypes, tableOf } from "../support/typed-tables.ts";
import { outputOf, typesIn } from "./support/written-types.ts";

const named = (name: TypeName) => typeNamed(name).type;
const INT96: DataType = { kind: "timestamp", unit: "ns", isUtc: false, isInt96: true };
const DAY = new Date(0);

function itemOf(type: DataType): DataType {
  const others = [
    ["day", named("day")],
    ["price", named("decimal(9,2)")],
  ] as const;
  return structOf([...others, ["value", type] as const].map(([name, it]) => ({ name, type: it })));
}

async function typesOf(query: string, files: readonly (readonly [DataType, unknown])[]) {
  const tables = files.map(async ([type, value], at) => {
    const item = { day: DAY, price: "1.10", value };
    const columns = {
      one: itemOf(type),
      list: { kind: "list", item: itemOf(type) },
      map: { kind: "map", key: named("string"), item: type },
    } as const;
    return [
      `in/${at}.parquet`,
      await tableOf(columns, [{ one: item, list: [item], map: { value } }]),
    ];
  });
  return await typesIn(query, Object.fromEntries(await Promise.all(tables)));
}

test.each<[TypeName, [DataType, unknown], [DataType, unknown]]>([
  ["timestamp(us,UTC)", [INT96, DAY], [named("timestamp(us,UTC)"), DAY]],
  ["timestamp(us,UTC)", [named("timestamp(us)"), DAY], [named("timestamp(ms,UTC)"), DAY]],
  ["decimal(12,2)", [named("int32"), 7], [named("decimal(9,2)"), "0.50"]],
])("it is widened to %s", async (name, ...files) => {
  expect(await typesOf("rows", files)).toBe(await typesOf("rows", [[named(name), files[1][1]]]));
});

test("if no type holds both, only its own is inferred", async () => {
  const files = [
    [named("float64"), 0.5],
    [named("decimal(9,2)"), "0.50"],
  ] as const;
  const item = "day day; price decimal(9,2); value float64";
  expect(await typesOf("rows", files)).toBe(`${item}; ${item}; key string; value float64`);
});

test("a map whose values do not all fit their likely type stays a map", async () => {
  const files = [
    [named("timestamp(ms,UTC)"), new Date("9999-12-31")],
    [named("timestamp(ns,UTC)"), DAY],
  ] as const;
  expect(await typesOf('rows.select("map")', files)).toBe("key string; value timestamp(us,UTC)");
});

test("a map with decimal keys stays a map after a function", async () => {
  const map: DataType = { kind: "map", key: named("decimal(38,10)"), item: named("int32") };
  const row = { id: 1, map: { "0.0000001": 7, "1234567890123456789012.5": 8 } };
  const files = { in: await tableOf({ id: "int32", map }, [row]) };
  expect(await typesIn('rows.groupBy("id").flatMap((_, all) => [...all])', files)).toBe(
    "id int32; key decimal(38,10); value int32",
  );
});

test("a map whose values have no common type stays a map after a function", async () => {
  const fileWith = (item: TypeName, value: unknown) =>
    tableOf({ id: "int32", map: { kind: "map", key: named("int16"), item: named(item) } }, [
      { id: 1, map: { 7: value } },
    ]);
  const files = {
    "in/a": await fileWith("float64", 0.5),
    "in/b": await fileWith("decimal(9,2)", "1.25"),
  };
  expect(await typesIn('rows.groupBy("id").flatMap((_, all) => [...all])', files)).toBe(
    "id int32; key int16; value float64",
  );
});

test.each([
  ["if (r.map.a) r.map.c = 0.5", "key string; value float64"],
  ['Reflect.set(r, "map", r.map.a ? { n: 1, text: "a" } : { n: 2 })', "n int64; text string"],
])("a map that a function changes gets the type of all values: %s", async (change, types) => {
  const map: DataType = { kind: "map", key: STRING, item: named("int32") };
  const files = { in: await tableOf({ map }, [{ map: { a: 1 } }, { map: { b: 2 } }]) };
  expect(await typesIn(`rows.map((r) => { ${change}; return r; })`, files)).toBe(types);
});

test("zones and the units of durations outlast other differences between files", async () => {
  const stating = (own: DataType, type: object) => ({ ...own, arrow: JSON.stringify({ type }) });
  const fileWith = (unit: 0 | 1, other: string) => {
    const at = stating(named("timestamp(ms,UTC)"), timestamp(unit, "Europe/Berlin"));
    const [wait, same] = [unit, 0 as const].map((it) => stating(INT64, duration(it)));
    const struct = (all: Record<string, DataType>) =>
      structOf(Object.entries(all).map(([name, type]) => ({ name, type })));
    const columns = {
      at,
      grown: struct({ at, same: same!, [other]: STRING }),
      map: { kind: "map", key: wait!, item: struct({ at, wait: wait! }) },
      elsewhere: stating(named("timestamp(ms,UTC)"), timestamp(1, other)),
    } as const;
    return tableOf(columns, [{ at: new Date(unit) }]);
  };
  const files = { "in/a": await fileWith(0, "CET"), "in/b": await fileWith(1, "EET") };
  const written = { in: (await outputOf("rows", files, "parquet")).bytes };
  const { fields } = tableFromIPC((await outputOf("rows", written, "arrow")).bytes).schema;
  const units = JSON.stringify(fields).matchAll(/"unit":(\d)(?:,"timezone":"(.*?)")?/g);
  expect(Array.from(units, ([, unit, zone = "duration"]) => `${zone} ${unit}`).join(", ")).toBe(
    "Europe/Berlin 1, Europe/Berlin 1, duration 0, duration 1, Europe/Berlin 1, duration 1, UTC 1",
  );
});

test.each(["rows", 'rows.groupBy("id").flatMap((_, all) => [...all])'])(
  "a timestamp whose unit is inferred keeps its zone, or has none: %s",
  async (query) => {
    const fileWith = (unit: "ms" | "ns", date: Date) => {
      const arrow = JSON.stringify({ type: timestamp(unit === "ms" ? 1 : 3, "Europe/Berlin") });
      const at: DataType = { kind: "timestamp", unit, isUtc: true, arrow };
      const [inner, wall] = [structOf([{ name: "at", type: at }]), named(`timestamp(${unit})`)];
      return tableOf({ id: "int32", at, inner, wall }, [
        { at: date, inner: { at: date }, wall: date },
      ]);
    };
    const files = {
      "in/a": await fileWith("ms", new Date("9999-12-31")),
      "in/b": await fileWith("ns", DAY),
    };
    const { fields } = tableFromIPC((await outputOf(query, files, "arrow")).bytes).schema;
    expect(JSON.stringify(fields).match(/(?<="unit":2,"timezone":)[^,}]+/g)).toEqual([
      '"Europe/Berlin"',
      '"Europe/Berlin"',
      "null",
    ]);
  },
);

test("a field that is copied keeps its type beside one that is inferred", async () => {
  const tables = randomTypes(1).chain(([type, values]) =>
    fc.tuple(fc.constant(type), fc.array(fc.record({ a: values }), { minLength: 1, maxLength: 5 })),
  );
  const query = 'rows.map(({ a }) => ({ both: { a, b: JSON.parse(a === 0 ? "0.5" : "1.5") } }))';
  await fc.assert(
    fc.asyncProperty(tables, async ([a, rows]) => {
      const files = { "in/a.parquet": await tableOf({ a }, rows) };
      expect(await typesIn(query, files)).toBe(`${await typesIn("rows", files)}; b float64`);
      const written = { "in/a.parquet": (await outputOf(query, files, "parquet")).bytes };
      const copied = await outputOf("rows.map(({ both }) => [both.a])", written, "ndjson");
      const given = await outputOf("rows.map(({ a }) => [a])", files, "ndjson");
      expect(copied.text).toBe(given.text);
    }),
    { numRuns: 25, endOnFailure: true },
  );
});

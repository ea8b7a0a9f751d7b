/** Columns keep their types and values on their way through a dataset, and keys compare by value. */

import { tableFromIPC } from "@uwdata/flechette";
import * as fc from "fast-check";
import { parquetMetadata } from "hyparquet";
import { describe, expect, test } from "vitest";
import { FineDate } from "../../src/base/fine-date.ts";
import { type DataType, FLOAT64, INT64, someType } from "../../src/types/data-type.ts";
import { tableOf, typesOf } from "../support/typed-tables.ts";
import { type Files, outputOf, typesIn } from "./support/written-types.ts";

/** Each gives the rows that it gets. */
const PASS_THROUGH = [
  ".filter((row) => row.id >= 0)",
  '.select("id", "a", "7", "b")',
  ".sortBy((row) => -row.id)",
  ".map((row) => ({ ...row }))",
  '.map(({ id, a, b, 7: c }) => ({ id, p: a, q: b, r: c })).map((it) => ({ id: it.id, a: it.p, b: it.q, 7: it.r })).select("id", "a", "7", "b")',
  '.join(rows.select("id"), "id", "id").map(([left]) => left)',
  '.leftJoin(rows.select("id"), (row) => row.id, "id").map(([left, right]) => ({ ...left, ...right }))',
  '.semiJoin(rows, "id", "id")',
  '.concat(rows).distinct("id")',
  '.groupBy("id").take(1)',
  ".take(1000)",
];
const OPAQUE = ".filter((row) => Object.keys(row).length === 4)";

test("random tables come out of random pass-through plans byte for byte", async () => {
  const tables = fc.tuple(typesOf(2), typesOf(0), typesOf(1)).chain(([a, c, b]) =>
    fc.record({
      types: fc.constant([INT64, a[0], c[0], b[0]]),
      rows: fc.array(fc.record({ a: a[1], 7: c[1], b: b[1] }), { maxLength: 20, size: "max" }),
    }),
  );
  const plans = fc.array(fc.constantFrom(...PASS_THROUGH, OPAQUE), { maxLength: 3 });
  await fc.assert(
    fc.property(tables, plans, async ({ types, rows }, plan) => {
      // A map that a function has seen is an object, which reorders keys that are integers.
      fc.pre(
        !plan.includes(OPAQUE) || !types.some((it) => someType(it, ({ kind }) => kind === "map")),
      );
      const columns = ["id", "a", "7", "b"].map((name, index) => ({ name, type: types[index]! }));
      const input = await tableOf(
        columns,
        rows.map((row, id) => ({ id, ...row })),
      );
      const { bytes } = await outputOf(
        `rows${plan.join("")}.sortBy("id")`,
        { "in/a.parquet": input },
        "parquet",
      );
      expect(parquetMetadata(bytes).schema).toEqual(parquetMetadata(input).schema);
      expect(bytes.equals(input)).toBe(true);
    }),
    { numRuns: 100, endOnFailure: true },
  );
});

describe("the schema of an output", async () => {
  const row = { n: 1, day: new Date(0), price: "1.10" };
  const files = {
    "in/a.parquet": await tableOf({ n: "int8", day: "day", price: "decimal(9,2)" }, [row]),
  };

  test.each([
    [
      '.groupBy(({ day }) => ({ on: day })).aggregate((of) => ({ top: of.max("n"), all: of.sum((r) => r.price) }))',
      "on day; top int8; all decimal(38,2)",
    ],
    [".map(({ n, ...rest }) => rest)", "day day; price decimal(9,2)"],
    ['.fullJoin(rows, "n", "n").map(([a, b]) => ({ n: a?.n ?? b?.n }))', "n int8"],
    [".map((r) => ({ ...r, n: r.n / 2 }))", "n float64; day day; price decimal(9,2)"],
    [
      ".filter((r) => { r.n = 0.5; r.x = true; delete r.day; return true; })",
      "n float64; price decimal(9,2); x boolean",
    ],
    ['.filter((r) => r.day.setUTCHours(5) > 0).select("day")', "day timestamp(us,UTC)"],
    [".map(({ n }) => { n = String(n); return { n }; })", "n string"],
  ])("follows from %s", async (calls, types) => {
    expect(await typesIn(`rows${calls}`, files)).toBe(types);
  });

  test("needs no pass over the records if it is proven", async () => {
    expect((await outputOf("rows.filter((r) => r.n > 0)", files, "parquet")).steps).toBe(1);
  });

  test("is the union of all files that have rows", async () => {
    const more = {
      "in/0.parquet": await tableOf({ n: "string" }, []),
      "in/b.parquet": await tableOf({ extra: "float32", n: "int32" }, [{ n: 2 }]),
    };
    expect(await typesIn("rows", { ...files, ...more })).toBe(
      "n int32; day day; price decimal(9,2); extra float32",
    );
  });

  test("keeps variants and geometries as they are encoded", async () => {
    const bytes = { kind: "bytes", isRequired: true } as const;
    const fields = ["metadata", "value"].map((name) => ({ name, type: bytes }));
    const columns: Record<string, DataType> = {
      v: { kind: "struct", fields, annotation: { type: "VARIANT" } },
      g: { kind: "bytes", annotation: { type: "GEOMETRY", crs: "OGC:CRS83" } },
      marked: { kind: "bytes", geo: '{"encoding":"WKB","geometry_types":[]}' },
      id: INT64,
    };
    // A point with a measure, and an integer of 8 bits: their decoded values say neither.
    const g = Buffer.from("01d1070000".padEnd(58, "0"), "hex");
    const v = { metadata: Buffer.of(1, 0, 0), value: Buffer.of(12, 7) };
    const table = await tableOf(columns, [{ id: 1, v, g, marked: g }, { id: 2 }]);
    const files = { "in/a.parquet": table };
    expect((await outputOf('rows.sortBy("id")', files, "parquet")).bytes).toEqual(table);
    expect((await outputOf('rows.select("id", "v")', files)).text).toBe("id,v\n1,7\n2,\n");
  });

  test("has statistics for wide decimals of both signs", async () => {
    const table = await tableOf(
      { d: "decimal(38,0)" },
      [3, -300, 500, -1].map((d) => ({ d })),
    );
    const { statistics } = parquetMetadata(table).row_groups[0]!.columns[0]!.meta_data!;
    expect(statistics).toMatchObject({ min_value: -300, max_value: 500 });
  });

  test("keeps the zone that an Arrow schema names", async () => {
    const arrow = JSON.stringify({ type: { typeId: 10, unit: 2, timezone: "Asia/Tokyo" } });
    const input = await tableOf({ at: { kind: "timestamp", unit: "us", isUtc: true, arrow } }, []);
    const { bytes } = await outputOf(
      "rows.map(({ at }) => ({ seen: at }))",
      { in: input },
      "parquet",
    );
    const encoded = parquetMetadata(bytes).key_value_metadata![0]!.value!;
    expect(tableFromIPC(Buffer.from(encoded, "base64")).schema.fields).toMatchObject([
      { name: "seen", type: { timezone: "Asia/Tokyo" } },
    ]);
  });
});

test.each<[DataType, unknown[]]>([
  [{ kind: "list", item: FLOAT64 }, [[1], [Number.NaN]]],
  [{ kind: "int", bits: 64, isSigned: false }, [1, 2n ** 63n]],
])("a chunk of %j states no bounds that would hide a value", async (a, values) => {
  const { row_groups } = parquetMetadata(
    await tableOf(
      { a },
      values.map((it) => ({ a: it })),
    ),
  );
  expect(row_groups[0]!.columns[0]!.meta_data!.statistics!.max_value).toBeUndefined();
});

describe("keys and measures", async () => {
  const WIDE = "9.123456789012345678";
  const files = {
    in: await tableOf(
      { id: "int", wide: "decimal(38,18)", price: "decimal(9,2)", at: "timestamp(us)", big: "int" },
      [
        { id: 1, wide: "100.5", price: "1.10", at: "2025-07-01T12:00:00.000002", big: 2 ** 53 - 1 },
        { id: 2, wide: WIDE, price: "2.20", at: "2025-07-01T12:00:00.000001", big: 2 },
        { id: 3, wide: "-1", at: "2025-07-01T12:00:00" },
      ],
    ),
    "a.csv": `id;amount;at\n2;${WIDE.replace(".", ",")};01.07.2025 14:00\n;1.000,5;02.07.2025 00:00\n`,
    "a.json": `{"id":2,"amount":${WIDE},"at":"2025-07-01 14:00","day":"2025-07-01"}\n`,
  };
  const AMOUNT = 'columns: { amount: "decimal(30,18)" }';
  const ZONED = '{ columns: { at: "date" }, timeZone: "Europe/Berlin" }';

  test.each([
    ['rows.sortBy("wide").select("id")', "3 2 1"],
    ['rows.sortBy({ descending: (r) => [r.wide, r.id] }).take(1).select("id")', "1"],
    ['rows.distinct("at").sortBy("at").select("id")', "3 2 1"],
    [
      'read(parquet({ columns: { at: "string" }, others: true }), "in").sortBy("at").select("id")',
      "3 2 1",
    ],
    [
      'read(parquet({ columns: { at: "date" } }), "in").aggregate((of) => ({ at: of.max("at") }))',
      "2025-07-01T12:00:00.000002Z",
    ],
    [
      'rows.aggregate((of) => ({ a: of.max("wide"), b: of.sum("wide"), c: of.sum("price"), d: of.sum("big") }))',
      "100.5,108.623456789012345678,3.3,9007199254740993",
    ],
    ["rows.aggregate((of) => ({ a: of.sum((r) => BigInt(r.id) << 70n) }))", String(6n << 70n)],
    [
      'read(parquet({ columns: { id: "bigint" } }), "in").semiJoin(from([1, 3n]), "id", (n) => n).sortBy("id")',
      "1 3",
    ],
    [
      'read(parquet({ columns: { price: "decimal(9,2)?" } }), "in").aggregate((of) => ({ a: of.sum((r) => r.price?.times(3)) }))',
      "9.90",
    ],
    [
      `read(csv({ ${AMOUNT} }), "a.csv").aggregate((of) => ({ a: of.sum("amount") }))`,
      `100${WIDE.replace(".1", ".6")}`,
    ],
    [`rows.semiJoin(read(csv({ ${AMOUNT} }), "a.csv"), "wide", "amount").select("id")`, "2"],
    [`read(ndjson({ ${AMOUNT} }), "a.json")`, WIDE],
    ['read(ndjson({ columns: { day: "day" } }), "a.json")', "2025-07-01"],
    [`read(ndjson(${ZONED}), "a.json")`, "2025-07-01T12:00:00.000Z"],
    [`read(csv(${ZONED}), "a.csv").take(1)`, "2025-07-01T12:00:00.000Z"],
    [`read(parquet(${ZONED}), "in").take(1)`, "2025-07-01T10:00:00.000002Z"],
  ])("%s", async (expression, lines) => {
    const { text, warnings } = await outputOf(expression, files);
    expect([text.trim().split("\n").slice(1).join(" "), warnings]).toEqual([lines, []]);
  });

  test.each([
    ['rows.aggregate((of) => ({ a: of.sum("big") })).map(({ a }) => a / 2)', "has rounded"],
    ['rows.semiJoin(from([1, "2"]), "id", (n) => n)', "has strings and numbers"],
    ['read(csv(), "a.csv").semiJoin(from([""]), "id", (n) => n)', "empty strings"],
    ['read(csv(), "a.csv").fullJoin(from([""]), "id", (n) => n).map(() => 1)', "empty strings"],
  ])("%s warns", async (expression, warning) => {
    expect((await outputOf(expression, files)).warnings.join()).toContain(warning);
  });

  test.each([
    'rows.join(from([1, 2]).map((n) => ({ n: String(n) })), "id", "n")',
    'rows.map((r) => ({ id: JSON.parse(r.id > 1 ? "2" : \'"1"\') })).antiJoin(rows, "id", "id")',
  ])("%s fails, since only the types keep its keys apart", async (expression) => {
    await expect(outputOf(expression, files, "ndjson")).rejects.toThrow(/'id' has .*strings/);
  });

  test("a join of strings with numbers fails, and names both columns", async () => {
    await expect(
      outputOf('rows.antiJoin(read(csv(), "a.csv"), "id", "amount")', files),
    ).rejects.toThrow(/'id' has the type int64.*'amount' has the type string/);
  });

  test.each([
    ['"id", "amount"', "the upper bound 'amount'"],
    ['"amount", "id"', "the right key 'amount'"],
  ])("rangeJoin with the bounds %s names the one of another type", async (bounds, name) => {
    const ranges = 'read(csv({ columns: { id: "int", amount: "string" } }), "a.csv")';
    await expect(outputOf(`rows.rangeJoin(${ranges}, "id", ${bounds})`, files)).rejects.toThrow(
      `${name} has the type string`,
    );
  });
});

test("microseconds survive batches, sorts, groups and printing, but operators see milliseconds", async () => {
  const moments = fc.tuple(fc.integer({ min: 0, max: 2 ** 42 - 1 }), fc.nat(999));
  const dates = (await fc.sample(moments, { numRuns: 2000 })).flatMap(([ms, micros]) =>
    [micros, 999 - micros].map((it) => new FineDate(ms, it * 1000)),
  );
  const files = {
    in: await tableOf(
      { at: "date" },
      dates.map((at) => ({ at })),
    ),
  };
  dates.sort((a, b) => a.getTime() - b.getTime() || a.nanos - b.nanos);
  const lines = [...new Set(dates.map((at) => `${at.toJSON()},${at.getTime()}`))];
  const grouped =
    'rows.groupBy("at").aggregate((of) => ({ ms: of.max((r) => r.at - 0) })).sortBy("at")';
  expect((await outputOf(grouped, files)).text).toBe(`at,ms\n${lines.join("\n")}\n`);
});

test("a Delta table has the types of its log, and its folders still give strings", async () => {
  const types = { id: "long", k: "integer", d: "date", late: "short" };
  const fields = Object.entries(types).map(([name, type]) => ({ name, type }));
  const paths = ["k=10/d=2026-01-31/a.parquet", "k=9/d=__HIVE_DEFAULT_PARTITION__/a.parquet"];
  const log = [
    { metaData: { schemaString: JSON.stringify({ fields }) } },
    ...paths.map((path) => ({ add: { path } })),
  ];
  const table = await tableOf(
    [{ name: "id", type: { kind: "int", bits: 32, isSigned: true } }],
    [{ id: 1 }],
  );
  const files = {
    [`in/_delta_log/${"0".repeat(20)}.json`]: log.map((it) => JSON.stringify(it)).join("\n"),
    ...Object.fromEntries(paths.map((path) => [`in/${path}`, table])),
  };
  expect(await typesIn("rows", files)).toBe("id int64; k int32; d day; late int16");
  const declared = 'read(parquet({ columns: { k: "int", d: "date?", late: "int?" } }), "in")';
  expect(await typesIn(declared, files)).toBe("k int32; d day; late int16");
  expect(await typesIn('rows.map((r) => Object.assign(r, { k: "x" })).select("k")', files)).toBe(
    "k string",
  );
  const { text } = await outputOf('rows.filter((r) => r.k === "10")', files, "ndjson");
  expect(text).toBe('{"id":1,"k":"10","d":"2026-01-31"}\n');
  const { bytes } = await outputOf('rows.sortBy("k")', files, "parquet");
  expect((await outputOf("rows", { "in/a.parquet": bytes })).text).toBe(
    "id,k,d,late\n1,9,,\n1,10,2026-01-31T00:00:00.000Z,\n",
  );
});

describe("csv({ keepText })", () => {
  const files = { "a.csv": `n,ok,2024\n${"+1,NO,3.10\n2e0,SI,1.0\n".repeat(50)}` };
  const table =
    'read(csv({ columns: { n: "int", ok: "boolean", 2024: "number" }, header: true, keepText: true }), "a.csv")';

  test.each([
    [".filter((r) => r[2024] > 3).distinct()", "n,ok,2024 +1,NO,3.10"],
    [".filter((r) => Object.keys(r).length === 3).take(1)", "n,ok,2024 +1,NO,3.10"],
    ['.sortBy({ descending: "n" }).take(1).select("ok")', "ok SI"],
    [".map((r) => ({ ...r, n: r.n + 1, was: r.n })).take(1)", "n,ok,2024,was 2,NO,3.10,+1"],
    ['.groupBy("ok").count().sortBy("ok")', "ok,count NO,50 SI,50"],
    [
      '.groupBy((r) => ({ k: r.ok })).aggregate((of) => ({ v: of.last((r) => r[2024]) })).sortBy("v")',
      "k,v SI,1.0 NO,3.10",
    ],
    ['.join(from([2]), "n", (n) => n).map(([r]) => ({ v: r.n })).take(1)', "v 2e0"],
    [".map((r) => ({ n: r.n, seen: Object.keys(r).length })).take(1)", "n,seen 1,3"],
    ['.filter((r) => (r.n = 5) > 0).select("n").take(1)', "n 5"],
    [".map((r) => ({ n: r.n, ...(r.n > 1 ? { ok: r.ok } : null) })).take(2)", "n,ok +1, 2e0,true"],
    [
      ".map((r) => (r.n > 1 ? { n: r.n } : undefined)).filter((r) => r !== undefined).take(1)",
      "n 2",
    ],
    [
      `.join(${table}, (r) => 3 - r.n, "n").map(([x, { n, ...rest }]) => ({ ...x, ...rest })).take(1)`,
      "n,ok,2024 1,SI,1.0",
    ],
  ])("writes the cells that pass %s unchanged as they were", async (calls, lines) => {
    expect((await outputOf(table + calls, files)).text.trim().replaceAll("\n", " ")).toBe(lines);
  });

  test.each([
    ["rows.map((r) => (r.n > 1 ? { ...r, ok: null } : r))", "ok false "],
    ["rows.concat(rows.map((r) => ({ ...r, ok: null })))", "ok NO SI "],
    [
      `rows.leftJoin(rows.filter((r) => r.n > 1).map((r) => ({ n: r.n, ok: undefined })), "n", "n")
        .map(([x, y]) => ({ ...x, ...y }))`,
      "ok NO ",
    ],
  ])("a cell that %s empties stays empty", async (query, cells) => {
    const { text } = await outputOf(`((rows) => ${query}.select("n", "ok"))(${table})`, files);
    const lines = text.trim().split("\n");
    expect([...new Set(lines.map((it) => it.split(",")[1]))].join(" ")).toBe(cells);
  });

  test("a distinct that compares texts is not reused for one that compares values", async () => {
    const format = 'csv({ columns: { n: "number" }, keepText: true })';
    const query = `rows.distinct().join(rows.distinct().count(), () => 0, () => 0)
      .map(([it, { count }]) => ({ n: it.n, count })).sortBy("n").take(1)`;
    const program = `((all) => ${query.replaceAll("rows", 'all.select("n")')})(read(${format}, "a.csv"))`;
    expect((await outputOf(program, { "a.csv": "n\n1.0\n3.1\n3.10\n" })).text).toBe(
      "n,count\n1.0,2\n",
    );
  });

  test.each([
    "renamed.concat(rows.map(({ ok }) => ({ v: ok }))).distinct()",
    `renamed.concat(rows.map(({ ok }) => ({ v: ok }))).join(from([0]), () => 0, () => 0)
      .distinct().map(([it]) => it)`,
    `rows.join(rows, () => 0, () => 0)
      .map(([{ n, ok, 2024: x, ...rest }, y]) => ({ ...rest, v: y.ok })).distinct()`,
    `rows.join(rows.map((r) => ({ ...r, n: 0, ok: 0, 2024: 0 })), () => 0, () => 0)
      .distinct().map(([it]) => ({ v: it.ok }))`,
  ])("a renamed or replaced column does not make records distinct in %s", async (query) => {
    const renamed = 'rows.select("ok").map(({ ok, ...rest }) => ({ ...rest, v: ok }))';
    const program = `((rows) => ${query.replace("renamed", renamed)}.sortBy("v"))(${table})`;
    expect((await outputOf(program, files)).text).toBe("v\nNO\nSI\n");
  });

  test("a column that a record has lost does not make it distinct", async () => {
    const one = "rows.map(({ n, ok, 2024: x, ...rest }) => rest).distinct()";
    const joined = `${one}.join(rows, () => 0, () => 0).map(([, r]) => ({ n: r.n }))`;
    const { text } = await outputOf(`((rows) => ${joined})(${table})`, files);
    expect(text.trim().split("\n")).toHaveLength(1 + 100);
  });
});

test.each(["int", "number"])(
  "the byte 0xff is no decimal point in a column of %s",
  async (type) => {
    const files = { "a.csv": Buffer.from("n,s\n2,a\n1\xff5,b\n", "latin1") };
    const format = `csv({ encoding: "latin1", header: true, columns: { n: "${type}", s: "string" } })`;
    await expect(outputOf(`read(${format}, "a.csv")`, files)).rejects.toThrow("'1ÿ5'");
  },
);

test("a computed bound of a range is compared as the timestamps beside it are", async () => {
  const type = { kind: "timestamp", unit: "us", isUtc: true } as const;
  const columns = ["from", "to"].map((name) => ({ name, type }));
  const files = { in: await tableOf(columns, [{ from: new Date(0), to: undefined }]) };
  const ranges = 'read(parquet({ columns: { from: "string", to: "string?" } }), "in")';
  const joined = `${ranges}.rangeJoin(${ranges}, "from", "from", (it) => it.to ?? "9999-01-01T00:00:00Z")`;
  expect((await outputOf(`${joined}.filter(([, it]) => it).count()`, files)).text).toBe(
    "count\n1\n",
  );
});

test("a fold gets a large sum of integers as a number, as any function does", async () => {
  const rows = [0, 1].map(() => ({ n: 2n ** 53n - 1n }));
  const files = { in: await tableOf([{ name: "n", type: INT64 }], rows) };
  const sum =
    'read(parquet({ columns: { n: "int" } }), "in").aggregate((of) => ({ n: of.sum("n") }))';
  const fold = "of.fold('n', { start: () => '', add: (_, n) => typeof n, merge: (a, b) => a + b })";
  const { text } = await outputOf(`${sum}.aggregate((of) => ({ type: ${fold} }))`, files);
  expect(text).toBe("type\nnumber\n");
});

describe("decimals of more than 15 digits", () => {
  const decimal = (precision: number, scale: number) =>
    ({ kind: "decimal", precision, scale }) as const;
  const fileOf = (type: DataType, ...values: unknown[]) =>
    tableOf(
      [{ name: "n", type }],
      values.map((n) => ({ n })),
    );
  const linesOf = async (expression: string, files: Files) =>
    (await outputOf(expression, files)).text.trim().split("\n").slice(1);

  test("do not take a string that a function has padded", async () => {
    const files = { in: await fileOf(decimal(38, 0), 501) };
    const padded = 'rows.map((r) => { r.n = String(r.n).padStart(5, "0"); return r; })';
    expect(await typesIn(padded, files)).toBe("n string");
  });

  test("are ordered by value beside narrower ones that are read as strings", async () => {
    const files = {
      "in/a.parquet": await fileOf(decimal(10, 2), 100, 9),
      "in/b.parquet": await fileOf(decimal(18, 2), 20),
    };
    const sorted = 'read(parquet({ columns: { n: "string" } }), "in").sortBy("n")';
    expect(await linesOf(sorted, files)).toEqual(["9.00", "20.00", "100.00"]);
  });

  test("are ordered by value beside integers", async () => {
    const files = {
      "in/a.parquet": await fileOf(decimal(20, 2), "-12345678901234.56"),
      "in/b.parquet": await fileOf(INT64, 5),
    };
    expect(await linesOf('rows.sortBy("n")', files)).toEqual(["-12345678901234.56", "5"]);
    expect(await typesIn("rows", files)).toBe("n decimal(22,2)");
  });

  test("are a number for a function, also if the same sum is written whole", async () => {
    const files = { in: await fileOf(decimal(18, 6), "9000000000.000001", "9000000000.000002") };
    const sum = 'rows.aggregate((of) => ({ n: of.sum("n") }))';
    const both = `${sum}.concat(${sum}.map(({ n }) => ({ n: typeof n })))`;
    expect((await linesOf(both, files)).sort()).toEqual(["18000000000.000003", "number"]);
  });
});

describe("the rounds of repeat", () => {
  const rows = [
    { a: 1, b: "-12345678901234.56" },
    { a: 2, b: 5 },
  ];
  const files = async () => ({ in: await tableOf({ a: "int8", b: "decimal(20,2)" }, rows) });
  const twice = (calls: string) => `rows.repeat((it) => it${calls}, { times: 2 })`;

  test.each([
    [".distinct()", "a int8; b decimal(20,2)"],
    [".map((r) => ({ ...r, a: r.a * 1.5 }))", "a float64; b decimal(20,2)"],
    [".map((r) => ({ a: 0.5, b: r.a }))", "a float64; b float64"],
    [".map((r) => ({ a: { a: r.a }, b: r.b }))", "a int64; b decimal(20,2)"],
  ])("%s gives %s", async (calls, types) => {
    expect(await typesIn(twice(calls), await files())).toBe(types);
  });

  test("order decimals by value", async () => {
    const { text } = await outputOf(twice('.sortBy("b").take(1)'), await files());
    expect(text).toBe("a,b\n1,-12345678901234.56\n");
  });
});

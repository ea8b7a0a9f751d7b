/** Time zones and the common scales of a table apply at any depth, in Parquet and in Arrow. */

import { readFileSync, writeFileSync } from "node:fs";
import { duration, list, tableFromIPC } from "@uwdata/flechette";
import { parquetMetadata } from "hyparquet";
import { arrow, type Dataset, from, parquet, run } from "sheaf";
import { describe, expect, test } from "vitest";
import { type DataType, INT64, STRING, structOf } from "../../src/types/data-type.ts";
import { type TypeName, typeNamed } from "../../src/types/type-names.ts";
import { onFastPath } from "../support/fast-paths.ts";
import { tableOf } from "../support/typed-tables.ts";
import { RunFolder } from "./support/run-folder.ts";

const everywhere = (v: unknown, inner = v) => ({
  v,
  struct: { v: inner },
  list: [inner],
  items: [{ v: inner }],
  map: { k: inner },
});

function waitOf(unit: 0 | 1): DataType {
  return { ...INT64, arrow: JSON.stringify({ type: duration(unit) }) };
}

function fileOf(name: TypeName, value: unknown) {
  const { type } = typeNamed(name);
  const struct = structOf([{ name: "v", type }]);
  const listOf = (item: DataType): DataType => ({ kind: "list", item });
  const map: DataType = { kind: "map", key: STRING, item: type };
  const columns = { v: type, struct, list: listOf(type), items: listOf(struct), map };
  return tableOf(columns, [everywhere(value)]);
}

describe.each([
  ["parquet", parquet],
  ["arrow", arrow as typeof parquet],
])("%s", (ending, format) => {
  async function tableIn(folder: RunFolder, ...files: Promise<Buffer>[]) {
    for (const [index, file] of files.entries()) {
      const path = folder.at(`${index}.parquet`);
      writeFileSync(path, await file);
      await run(from(parquet(), { path }), { output: folder.at(`in/${index}.${ending}`) });
    }
    return { path: folder.at("in") };
  }

  async function expectRows(
    folder: RunFolder,
    rows: Dataset<Record<string, unknown>>,
    all: object[],
  ) {
    const path = folder.at("out.parquet");
    await run(rows, { output: path });
    // An output that still had no zone would be moved again.
    expect(await from(parquet({ timeZone: "Asia/Tokyo" }), { path }).toArray()).toEqual(all);
  }

  test("durations have the finest unit of their table", async () => {
    using folder = new RunFolder({});
    const fileWith = (unit: 0 | 3, count: bigint) => {
      const stating = (type: object) => ({ arrow: JSON.stringify({ type }) });
      const v = { ...INT64, ...stating(duration(unit)) };
      const all = { kind: "list", item: INT64, ...stating(list(duration(unit))) } as const;
      return tableOf({ id: INT64, all, v }, [{ id: 5n, all: [count], v: count }]);
    };
    const table = await tableIn(folder, fileWith(0, 5n), fileWith(3, 5_000_000_000n));
    const rows = from(format(), table);
    const row = { id: 5, all: [5_000_000_000n], v: 5e9 };
    expect(await rows.toArray()).toEqual([row, row]);
    expect(await rows.filter((it) => it.v === 5e9).toArray()).toHaveLength(2);
    await run(rows, { output: folder.at("out.parquet") });
    const notes = parquetMetadata(readFileSync(folder.at("out.parquet"))).key_value_metadata!;
    const { fields } = tableFromIPC(Buffer.from(notes[0]!.value!, "base64")).schema;
    expect(fields[2]!.type).toEqual(duration(3));

    const [first, second] = [0, 1].map((it) =>
      from(format(), { path: folder.at(`in/${it}.${ending}`) }).select("v"),
    );
    const warnings: string[] = [];
    await first!.concat(second!).toArray({
      onEvent: (event) => void (event.type === "warning" && warnings.push(event.message)),
    });
    expect(warnings.join()).toContain("durations count different units");
  });

  test("the keys of maps have the finest scale, each at its own depth, and no zone", async () => {
    using folder = new RunFolder({});
    const mapOf = (key: DataType, item: DataType): DataType => ({ kind: "map", key, item });
    const fileWith = (unit: 0 | 1, time: TypeName) => {
      const local = mapOf(typeNamed("timestamp(ms)").type, INT64);
      const fixed = mapOf(waitOf(0), local);
      const v = mapOf(waitOf(unit), mapOf(typeNamed(time).type, fixed));
      const value = new Map([["00:00:02", { 3: { "2025-07-01": 4n } }]]);
      return tableOf({ v }, [{ v: { [1000 ** unit]: value } }]);
    };
    const table = await tableIn(folder, fileWith(0, "time(us)"), fileWith(1, "time(ms)"));
    const row = { v: { 1000: { 2000000: { 3: { "2025-07-01T00:00:00.000Z": 4n } } } } };
    expect(await from(format({ timeZone: "Asia/Tokyo" }), table).toArray()).toEqual([row, row]);
  });

  test("timeZone applies to nested timestamps", async () => {
    using folder = new RunFolder({});
    const table = await tableIn(folder, fileOf("timestamp(us)", "2025-07-01T14:00:00"));
    const rows = from(format({ timeZone: "Europe/Berlin" }), table);
    const noon = new Date("2025-07-01T12:00Z");
    expect(await rows.toArray()).toEqual([everywhere(noon)]);
    const parts = rows.map((row) => {
      const { struct, list, items, map } = row as ReturnType<typeof everywhere>;
      return [struct.v, list[0], items[0]!.v, map.k];
    });
    expect(await parts.toArray()).toEqual([[noon, noon, noon, noon]]);
    await expectRows(folder, rows, [everywhere(noon)]);
  });

  test("timeZone places the times around a change of the clocks, in a compiled loop", async () => {
    using folder = new RunFolder({});
    const hours = [1, 2, 3, undefined, 1, 1, 1, 1];
    const rows = hours.map((it) => ({ v: it && `2025-10-26T0${it}:00:00` }));
    const table = await tableIn(folder, tableOf({ v: "timestamp(us)" }, rows));
    let compiled = 0;
    onFastPath("compiled loop", (count) => {
      compiled += count;
    });
    const placed = from(format({ timeZone: "Europe/Berlin" }), table).map(
      ({ v }) => (v as Date | undefined)?.getUTCHours() ?? -1,
    );
    await run(placed, { output: folder.at("out.ndjson"), inline: true });
    expect([folder.read("out.ndjson"), compiled]).toEqual(["23\n0\n2\n-1\n23\n23\n23\n23\n", 8]);
  });

  test.each([
    ["1970-01-01T00:00:00.000001", "1969-12-31T23:00:00.000001Z"],
    ["1970-01-01T01:00:00.000007", "1970-01-01T00:00:00.000007Z"],
    ["+275760-09-13T00:00:00", "+275760-09-12T22:00:00Z"],
  ])("timeZone makes %s the key %s", async (local, instant) => {
    using folder = new RunFolder({
      other: await tableOf({ v: "timestamp(us,UTC)" }, [{ v: instant }]),
    });
    const table = await tableIn(folder, tableOf({ v: "timestamp(us)" }, [{ v: local }]));
    const both = from(format({ timeZone: "Europe/Berlin" }), table).concat(
      from(parquet(), { path: folder.at("other") }),
    );
    expect(await both.distinct().toArray()).toHaveLength(1);
  });

  test("timeZone applies to strings that name no zone", async () => {
    using folder = new RunFolder({});
    const files = ["14:00:00", "13:00:00+01:00"].map((it) => fileOf("string", `2025-07-01T${it}`));
    const read = format({ columns: { v: "timestamp(ms,UTC)" }, timeZone: "Europe/Berlin" });
    const rows = from(read, await tableIn(folder, ...files));
    expect(await rows.distinct().toArray()).toEqual([{ v: new Date("2025-07-01T12:00Z") }]);
  });

  test.each<[TypeName, TypeName, unknown, object]>([
    ["time(ms)", "time(us)", "00:00:02", everywhere(2e6, 2_000_000n)],
    ["decimal(20,2)", "decimal(22,4)", "123456789012345.67", everywhere("123456789012345.6700")],
    ["decimal(20,0)", "decimal(22,2)", "12345678901234567", everywhere("12345678901234567.00")],
    ["uint64", "decimal(22,2)", 2n ** 63n, everywhere("9223372036854775808.00")],
    ["int64", "decimal(22,2)", 3000, everywhere(3000)],
    ["int32", "int64", 3000, everywhere(3000, 3000n)],
    ["uint32", "uint64", 4e9, everywhere(4e9, 4_000_000_000n)],
    ["decimal(9,1)", "decimal(9,3)", "2.5", everywhere(2.5)],
  ])("files with %s and %s give equal values", async (coarse, fine, text, row) => {
    using folder = new RunFolder({});
    const rows = from(format(), await tableIn(folder, fileOf(coarse, text), fileOf(fine, text)));
    expect(await rows.toArray()).toEqual([row, row]);
    expect(await rows.filter(({ v }) => Number(v) > 2001 || v === 2.5).toArray()).toHaveLength(2);
    await expectRows(folder, rows, [row, row]);
  });

  test("nested 64-bit integers are numbers if another file has doubles there", async () => {
    using folder = new RunFolder({});
    const rows = from(format(), await tableIn(folder, fileOf("int64", 3n), fileOf("float64", 3)));
    expect(await rows.toArray()).toEqual([everywhere(3), everywhere(3)]);
    await expectRows(folder, rows, [everywhere(3), everywhere(3)]);
  });
});

test("a cached task runs again once a new file has a finer unit", async () => {
  const job = `import { from, parquet } from "sheaf";
    export default from(parquet()).groupBy("v").count();`;
  const coarse = await fileOf("time(ms)", "00:00:02");
  using folder = new RunFolder({ "job.ts": job, "in/a.parquet": coarse });
  const counts = async (name: string) => {
    const path = folder.at(`${name}.parquet`);
    const options = { inputs: [folder.at("in")], cache: folder.at("cache"), mapTasks: 2 };
    await run(folder.at("job.ts"), { ...options, output: path });
    return from(parquet(), { path }).toArray();
  };
  expect(await counts("first")).toEqual([{ v: 2000, count: 1 }]);
  writeFileSync(folder.at("in/b.parquet"), await fileOf("time(us)", "00:00:02"));
  expect(await counts("second")).toEqual([{ v: 2e6, count: 2 }]);
});

test("a join of times of day in two units is refused", async () => {
  const [a, b] = [await fileOf("time(ms)", "00:00:02"), await fileOf("time(us)", "00:00:02")];
  using folder = new RunFolder({ a, b });
  const [left, right] = ["a", "b"].map((name) => from(parquet(), { path: folder.at(name) }));
  await expect(left!.join(right!, "v" as never, "v" as never).toArray()).rejects.toThrow(
    'has the type time(us). Give both the same type, as with columns: { at: "time(ns)" }',
  );
});

test("a common scale holds for an exact type of integers, and for statistics", async () => {
  const rows = [1n, 123456789012345678n, 10n ** 18n].map((n) => ({ n, at: "00:00:02" }));
  using folder = new RunFolder({
    "in/a": await tableOf({ n: "decimal(20,0)", at: "time(ms)" }, rows),
    "in/b": await tableOf({ n: "decimal(20,2)", at: "time(us)" }, rows.slice(0, 1)),
  });
  const table = from(parquet({ columns: { at: "int64" }, others: true }), {
    path: folder.at("in"),
  });
  const found = table.filter(({ n }) => n === "123456789012345678.00").select("at");
  expect(await found.toArray()).toEqual([{ at: 2_000_000n }]);
});

/** A time of day or a duration stays the same if its column has another unit. */

import { parquetReadObjects } from "hyparquet";
import { from, parquet, run } from "sheaf";
import { expect, test } from "vitest";
import { durationIn, INT64, STRING, structOf } from "../../src/types/data-type.ts";
import { typeNamed } from "../../src/types/type-names.ts";
import { IN_THIS_THREAD } from "../support/fast-paths.ts";
import { tableOf } from "../support/typed-tables.ts";
import { RunFolder } from "./support/run-folder.ts";
import { outputOf, typesIn } from "./support/written-types.ts";

/** Each of its times is 09:30. */
function timesIn(unit: "ms" | "us" | "ns", length = 1) {
  const [type, t] = [typeNamed(`time(${unit})`).type, "09:30:00"];
  return tableOf(
    {
      id: "int32",
      t: type,
      l: { kind: "list", item: type },
      s: structOf([{ name: "t", type }]),
      m: { kind: "map", key: STRING, item: type },
    },
    Array.from({ length }, (_, id) => ({ id, t, l: [t, null], s: { t }, m: { a: t } })),
  );
}

const US = 34_200_000_000n;
const lastOf = async (bytes: Uint8Array) =>
  (await parquetReadObjects({ file: new Uint8Array(bytes).buffer, compressors: {} })).at(-1);
const writing = (columns: string) => `write({ format: "parquet", columns: ${columns} })`;

test.each(["ms", "ns"] as const)("write() converts a time in %s to its unit", async (unit) => {
  const columns = '{ t: "time(us)", l: ["time(us)"], s: { t: "time(us)" } }';
  const files = { in: await timesIn(unit, 5000) };
  const { bytes } = await outputOf(`rows.${writing(columns)}`, files, "parquet");
  expect(await lastOf(bytes)).toMatchObject({ t: US, l: [US, null], s: { t: US } });
});

test("a computed number is a count in the stated unit", async () => {
  const expression = `rows.map((r) => ({ t: r.t * 1000 })).${writing('{ t: "time(us)" }')}`;
  const { bytes } = await outputOf(expression, { in: await timesIn("ms") }, "parquet");
  expect(await lastOf(bytes)).toEqual({ t: US });
});

/** Writes `first` and then `second` as partitions of one table, and returns the latter's row. */
async function appended(files: { first: Uint8Array; second: Uint8Array }) {
  using folder = new RunFolder(files);
  for (const name of Object.keys(files)) {
    const rows = from(parquet(), { path: folder.at(name) }).flatMap((it) => [{ ...it, name }]);
    await run(rows.write({ format: "parquet", partitionBy: ["name"], replace: "partitions" }), {
      ...IN_THIS_THREAD,
      output: folder.at("table"),
    });
  }
  return (await from(parquet(), { path: folder.at("table") }).toArray()).at(-1);
}

test("a time that joins a table is converted to the table's unit", async () => {
  const added = await appended({ first: await timesIn("us"), second: await timesIn("ms") });
  expect(added).toMatchObject({ t: Number(US), l: [US, null], s: { t: US }, m: { a: US } });
});

test("a duration keeps its unit if the field beside it gets the table's type", async () => {
  const waits = (unit: number, n: "int32" | "int64", wait: bigint) => {
    const s = structOf([
      { name: "wait", type: { ...INT64, arrow: durationIn(unit) } },
      { name: "n", type: typeNamed(n).type },
    ]);
    return tableOf({ s }, [{ s: { wait, n: 1 } }]);
  };
  const files = { first: await waits(1, "int32", 1n), second: await waits(0, "int64", 5n) };
  expect(await appended(files)).toMatchObject({ s: { wait: 5000n, n: 1 } });
});

test("a date with nanoseconds in the name of a folder can be written to Parquet", async () => {
  const [table, csv] = [await tableOf({ id: "int" }, [{ id: 1 }]), "id,n\n1,2\n"];
  const times = ["2024-01-30T10:00:00.000Z", "2024-01-31T10:00:00.123456789Z"];
  const copied = async (format: string, content: string | Buffer) => {
    const files = Object.fromEntries(
      times.map((it) => [`in/t=${encodeURIComponent(it)}/a`, content]),
    );
    const rows = `read(${format}({ columns: { id: "int", t: "date" } }), "in")`;
    const { bytes } = await outputOf(rows, files, "parquet");
    return (await outputOf('rows.select("t")', { in: bytes })).text;
  };
  expect(await copied("parquet", table)).toBe(`t\n${times.join("\n")}\n`);
  expect(await copied("csv", csv)).toContain("00.123456Z");
  expect(await copied("ndjson", '{"id":1}')).toBe(`t\n${times.join("\n")}\n`);
});

test("a date of JSON is written to Parquet in nanoseconds if its first records have any", async () => {
  const [usual, fine] = ["9999-12-31T10:00:00.123456Z", "2024-01-31T10:00:00.123456789Z"];
  const rows = (others: boolean) =>
    `read(ndjson({ columns: { end: "date", seenAt: "date?" }, others: ${others} }), "a.json")`;
  const files = { "a.json": `{"end":"${usual}"}\n{"end":"${usual}", "seen_at": "${fine}"}\n` };
  for (const others of [false, true])
    expect(await typesIn(rows(others), files)).toContain(
      "end timestamp(us,UTC); seenAt timestamp(ns,UTC)",
    );
  const { bytes } = await outputOf(rows(false), files, "parquet");
  expect((await outputOf("rows", { in: bytes })).text).toContain(`${usual},${fine}`);
  const late = { "a.json": `{"end":"${usual}"}\n`.repeat(5000) + files["a.json"] };
  await expect(typesIn(rows(false), late)).rejects.toThrow('seenAt: "timestamp(ns,UTC)"');
});

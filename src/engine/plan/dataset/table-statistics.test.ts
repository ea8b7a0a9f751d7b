import { gzipSync } from "node:zlib";
import { parquetWriteBuffer } from "hyparquet-writer";
import { expect, test } from "vitest";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import { csv } from "../../../formats/csv/csv.ts";
import { ndjson } from "../../../formats/json/ndjson.ts";
import { parquet } from "../../../formats/parquet/parquet.ts";
import { UNKNOWN } from "../../../types/data-type.ts";
import { recordTypeOf } from "../../query/physical/schema/record-type.ts";
import { tableStatistics } from "./table-statistics.ts";

const ids = Array.from({ length: 50_000 }, (_, index) => 100_000 + index);
const lastId = (sample: unknown[]) => (sample.at(-1) as { id: number }).id;

function fileIn(folder: InputFolder, name: string, content: string | Buffer) {
  folder.write(name, content);
  return folder.file(name);
}

const ID = new Map([["id", "values" as const]]);

test("tableStatistics takes rows and ranges from footers, and samples several places", async () => {
  using folder = new InputFolder();
  const columnData = [{ name: "id", data: ids, type: "INT32" as const }];
  const file = fileIn(folder, "a.parquet", Buffer.from(parquetWriteBuffer({ columnData })));
  const { rows, ranges, sample } = await tableStatistics(parquet(), [file], ID);
  expect([rows, ranges.get("id")]).toEqual([50_000, { min: 100_000, max: 149_999 }]);
  expect(lastId(sample)).toBeGreaterThan(130_000);
  expect(await tableStatistics(parquet(), [file], new Map())).toMatchObject({ rows, sample: [] });
  const asKey = await tableStatistics(parquet(), [file], new Map([["id", "key"]]));
  expect(asKey).toEqual({ rows, ranges, sample: [] });
  const broken = fileIn(folder, "b.parquet", "no Parquet");
  expect((await tableStatistics(parquet(), [broken], ID)).sample).toEqual([]);
});

test("tableStatistics spreads the sample of a table that is in the order of time", async () => {
  using folder = new InputFolder();
  const [first, hourMs] = [Date.UTC(2020, 0), 3_600_000];
  const timesAfter = (hours: number) => ids.map((_, at) => new Date(first + (at + hours) * hourMs));
  const columnData = [
    { name: "begun", data: timesAfter(0) },
    { name: "ended", data: timesAfter(3) },
    // Its long values leave bytes for only one place.
    { name: "note", data: ids.map((id) => `${id}`.repeat(40)) },
  ];
  const bytes = parquetWriteBuffer({ columnData, rowGroupSize: 5000, codec: "UNCOMPRESSED" });
  const columns = new Map(columnData.map(({ name }) => [name, "values" as const]));
  const { sample } = await tableStatistics(
    parquet(),
    [fileIn(folder, "a.parquet", Buffer.from(bytes))],
    columns,
  );
  const rows = sample as { begun: Date; ended: Date }[];
  const late = rows.filter(({ begun }) => begun.getTime() >= first + 35_000 * hourMs);
  expect(late.length / rows.length).toBeCloseTo(0.3, 1);
  expect(new Set(rows.map((it) => it.ended.getTime() - it.begun.getTime()))).toEqual(
    new Set([3 * hourMs]),
  );
});

test("tableStatistics extrapolates the rows of text, and passes over bad records", async () => {
  using folder = new InputFolder();
  const format = csv({ columns: { id: "int" } });
  const text = `id,note\n${ids.map((id) => `${id % 99 ? id : "no int"},some words in a cell\n`).join("")}`;
  const { rows, sample } = await tableStatistics(format, [fileIn(folder, "a.csv", text)], ID);
  expect(rows / ids.length).toBeCloseTo(1, 1);
  expect(lastId(sample)).toBeGreaterThan(130_000);
  const small = fileIn(folder, "b.ndjson.gz", gzipSync('{"id":1}\n{"id":2}\n'));
  expect(await tableStatistics(ndjson(), [small], new Map())).toMatchObject({ rows: 2 });
});

test("recordTypeOf gives the JavaScript types of declared columns", () => {
  const format = csv({ columns: { a: "int64", b: "day?", c: "decimal(9,2)" }, others: true });
  const fields = new Map([
    ["a", { kind: "bigint", isNullable: false }],
    ["b", { kind: "date", isNullable: true }],
    ["c", { kind: "data", isNullable: false }],
  ]);
  const others = { kind: "string", isNullable: true };
  expect(recordTypeOf(format, UNKNOWN)).toEqual({ kind: "object", fields, isOpen: true, others });
});

test("tableStatistics sees different keys in a table of monthly snapshots", async () => {
  using folder = new InputFolder();
  const file = fileIn(folder, "a.csv", `id\n${`${ids.join("\n")}\n`.repeat(12)}`);
  const { sample } = await tableStatistics(csv({ columns: { id: "int" } }), [file], ID);
  const keys = new Set(sample.map((it) => (it as { id: number }).id));
  expect([sample.length, keys.size]).toEqual([1024, 1024]);
});

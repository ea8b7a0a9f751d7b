/** A Delta table has the columns and the partition values that its log states. */

import { parquetWriteBuffer } from "hyparquet-writer";
import { expect, test } from "vitest";
import { WatchedFiles } from "../../src/cli/watch/watched-files.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

type Row = Record<string, number | null>;
type TableFile = [path: string, partitionValues: Record<string, string | null>, row: Row];

const logFile = (version: number) => `_delta_log/${String(version).padStart(20, "0")}.json`;

function parquetOf(row: Row) {
  const columnData = Object.entries(row).map(([name, it]) => ({
    name,
    data: [it],
    type: "INT32" as const,
  }));
  return new Uint8Array(parquetWriteBuffer({ columnData }));
}

function tableAt(root: string, types: Record<string, string | object>, files: TableFile[]) {
  const fields = Object.entries(types).map(([name, type]) => ({ name, type }));
  const partitionColumns = Object.keys(files[0]![1]);
  const log = [
    { metaData: { schemaString: JSON.stringify({ fields }), partitionColumns } },
    ...files.map(([path, partitionValues]) => ({ add: { path, partitionValues } })),
  ];
  return new RunFolder({
    [`${root}/${logFile(0)}`]: log.map((it) => JSON.stringify(it)).join("\n"),
    ...Object.fromEntries(files.map(([path, , row]) => [`${root}/${path}`, parquetOf(row)])),
  });
}

const rowsOf = async (folder: RunFolder, path: string, query = "rows") =>
  (await sheaf(folder.path, "eval", query, path)).stdout;

const byK = () =>
  tableAt("t", { id: "integer", k: "integer" }, [
    ["k=9/a.parquet", { k: "9" }, { id: 1 }],
    ["k=10/a.parquet", { k: "10" }, { id: 2 }],
  ]);

test("a partition or a file has the table's partition column", async () => {
  using folder = byK();
  for (const path of ["t/k=9", "t/k=9/a.parquet"])
    expect(await rowsOf(folder, path, "rows.filter((it) => it.k === 9)")).toBe("id,k\n1,9\n");
});

test("the log's values count, whatever the folders are named", async () => {
  using folder = tableAt("t", { id: "integer", at: "timestamp", s: "string" }, [
    ["Xy/a.parquet", { at: null, s: "a/b=%41" }, { id: 1 }],
    ["at=2024-01-01 20_00/s=/a.parquet", { at: "2024-01-02T04:00:00.000000Z", s: "" }, { id: 2 }],
  ]);
  expect(await rowsOf(folder, "t", 'rows.map((it) => ({ ...it, s: it.s ?? "none" }))')).toBe(
    "id,at,s\n1,,a/b=%41\n2,2024-01-02T04:00:00.000Z,none\n",
  );
});

test("an added column is neither a folder above the table nor a column that is spelt alike", async () => {
  const types = { user_id: "integer", userId: "integer", region: "integer" };
  using folder = tableAt("region=5/t", types, [
    ["a.parquet", {}, { user_id: 1 }],
    ["b.parquet", {}, { user_id: 2, userId: 3, region: 4 }],
  ]);
  expect(await rowsOf(folder, "region=5/t")).toBe("user_id,userId,region\n1,,\n2,3,4\n");
});

test("a folder above the table gives a column that the table does not have", async () => {
  using folder = tableAt("lake/region=eu", { id: "integer", k: "integer" }, [
    ["k=9/a.parquet", { k: "9" }, { id: 1 }],
  ]);
  expect(await rowsOf(folder, "lake")).toBe("id,region,k\n1,eu,9\n");
  expect(await rowsOf(folder, "lake/region=eu")).toBe("id,k\n1,9\n");
  folder.write(
    "job.ts",
    `import { from, parquet } from "sheaf";
    export default from(parquet({ columns: { region: "string" } }));`,
  );
  const { stdout } = await sheaf(folder.path, "run", "job.ts", "lake/region=eu", "-o", "-");
  expect(stdout).toBe("region\neu\n");
});

test("the columns of row tracking and of the change feed are left out", async () => {
  const row = { id: 1, _change_type: null, "_row-id-col-7f": 0 };
  using folder = tableAt("t", { id: "integer" }, [["a.parquet", {}, row]]);
  expect(await rowsOf(folder, "t")).toBe("id\n1\n");
});

test("peek shows the files of a table that a run refuses, and says so", async () => {
  using folder = byK();
  folder.write(`t/${logFile(1)}`, JSON.stringify({ protocol: { minReaderVersion: 9 } }));
  const { stdout } = await sheaf(folder.path, "peek", "t");
  expect(stdout).toMatch(/k=9\/a\.parquet.*A run would fail: .*it is too new/s);
  expect(stdout).not.toContain("as one table");
});

test("a watch sees a commit that changes only the log", async () => {
  using folder = byK();
  const files = new WatchedFiles(folder.path, []);
  await files.add("input", ["t"], true);
  await files.begin();
  expect(files.inputFiles).toBe(2);
  folder.write(`t/${logFile(1)}`, JSON.stringify({ remove: { path: "k=9/a.parquet" } }));
  expect(await files.changes(["input"])).toMatchObject([{ isNew: true }]);
});

test.each([
  ["t/k=9", "t/k=9/id=1/a.parquet", `t/${logFile(0)}`, "_delta_log"],
  ["t/data", "t/data/id=1/a.parquet", "t/metadata/v1.metadata.json", "Iceberg"],
  ["t", "t/id=1/00000-0-0b9f6c1e-52d7-4a38-9c44-7e1f0a6d23b5.parquet", "elsewhere", "Iceberg"],
])("partitions of %s are not replaced if %s belongs to a table", async (output, path, log, why) => {
  using folder = new RunFolder({
    [path]: parquetOf({ n: 1 }),
    [log]: "{}",
    "job.ts": `import { from } from "sheaf";
      export default from([{ id: 1, n: 2 }]).write({ format: "parquet", partitionBy: ["id"], replace: "partitions" });`,
  });
  const before = folder.read(path);
  expect((await sheaf(folder.path, "run", "job.ts", "-o", output)).stderr).toContain(why);
  expect(folder.read(path)).toBe(before);
});

test.each([
  ["whose rows were deleted", { "t/k=9/a.parquet": parquetOf({ id: 1 }) }],
  ["that was also vacuumed", {}],
])("a table %s has the columns of its log", async (_, files) => {
  const types = {
    k: "integer",
    id: "integer",
    days: { type: "array", elementType: "date" },
    at: { type: "struct", fields: [{ name: "x", type: "decimal(9,2)" }] },
    tags: { type: "map", keyType: "string", valueType: "short" },
  };
  const fields = Object.entries(types).map(([name, type]) => ({ name, type }));
  const job = (options: string) => `import { from, parquet } from "sheaf";
    export default from(parquet(${options})).filter((it) => it.id !== 0);`;
  using folder = new RunFolder({
    ...files,
    [`t/${logFile(0)}`]: JSON.stringify({
      metaData: { schemaString: JSON.stringify({ fields }), partitionColumns: ["k"] },
    }),
    "all.ts": job(""),
    "some.ts": job('{ columns: { k: "int", id: "int", other: "day?" } }'),
  });
  const outputOf = async (...words: string[]) => (await sheaf(folder.path, ...words)).stdout;
  expect(await outputOf("run", "all.ts", "t", "-o", "-")).toBe("id,days,at,tags,k\n");
  await outputOf("run", "all.ts", "t", "-o", "out.parquet");
  expect(await outputOf("explain", "all.ts", "out.parquet")).toContain(
    "{ id: int32, days: list<day>, at: { x: decimal(9,2) }, tags: map<string, int16>, k: int32 }",
  );
  expect(await outputOf("explain", "some.ts", "t")).toContain(
    "{ k: int32, id: int32, other: day }",
  );
});

test("a nested column that no file has yet has the type in the log", async () => {
  const types = { id: "integer", days: { type: "array", elementType: "date" } };
  using folder = tableAt("t", types, [["a.parquet", {}, { id: 1 }]]);
  folder.write("job.ts", `import { from, parquet } from "sheaf"; export default from(parquet());`);
  await sheaf(folder.path, "run", "job.ts", "t", "-o", "out.parquet");
  const { stdout } = await sheaf(folder.path, "explain", "job.ts", "out.parquet");
  expect(stdout).toContain("{ id: int32, days: list<day> }");
});

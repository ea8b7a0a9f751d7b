/** Tests which files of Delta, Iceberg and Hudi tables are input, on a disk, on S3 and on HDFS. */

import { once } from "node:events";
import { rmSync, symlinkSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { parquetWriteBuffer } from "hyparquet-writer";
import { describe, expect, onTestFinished, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { TestBucket } from "../../../test/support/s3/bucket.ts";
import { planInput } from "../../engine/plan/input/plan-input.ts";
import { LeftOutNames } from "../../files/find/left-out-names.ts";

const logFile = (version: number, ending = "json") =>
  `t/_delta_log/${String(version).padStart(20, "0")}.${ending}`;
const commit = (...actions: object[]) => actions.map((each) => JSON.stringify(each)).join("\n");
const add = (path: string, more = {}) => ({ add: { path, ...more } });
const remove = (path: string) => ({ remove: { path } });

const DELTA = {
  [logFile(0)]: commit(
    { metaData: { partitionColumns: ["k"] } },
    add("k=a%2520b/old.parquet"),
    add("k=c/kept.parquet"),
  ),
  [logFile(1)]: commit(remove("k=a%2520b/old.parquet"), add("k=a%2520b/new.parquet")),
  "t/k=a%20b/old.parquet": "x",
  "t/k=a%20b/new.parquet": "x",
  "t/k=c/kept.parquet": "x",
  "t/k=c/uncommitted.parquet": "x",
  "t/_change_data/changes.parquet": "x",
};
const ICEBERG = {
  "i/metadata/00001-a.metadata.json": "{}",
  "i/data/k=1/a.parquet": "x",
  "i/data/k=1/b.parquet": "x",
};

async function namesOf(cwd: string, ...patterns: string[]): Promise<string[]> {
  const files = await planInput(patterns, cwd);
  expect(files.map(({ index }) => index)).toEqual([...files.keys()]);
  return files.map(({ name }) => name.replace(/^.*\/|\.\w+$/g, ""));
}

async function expectTablesAt(url: (path: string) => string): Promise<void> {
  expect(await namesOf("/", url("t"))).toEqual(["new", "kept"]);
  expect(await namesOf("/", url("t/k=a%20b"))).toEqual(["new"]);
  expect(await namesOf("/", url("t/*/*.parquet"))).toEqual(["new", "kept"]);
  for (const path of ["i", "i/data", "i/data/k=1", "i/**/*.parquet"]) {
    await expect(namesOf("/", url(path))).rejects.toThrow("Cannot read the Iceberg table");
  }
}

describe("planInput finds a table by its folder, a partition or a glob", () => {
  const FILES: Readonly<Record<string, string>> = { ...DELTA, ...ICEBERG };

  test("on a disk", async () => {
    using folder = new InputFolder(FILES);
    await expectTablesAt((path) => folder.at(path));
  });

  test("on S3", async () => {
    const bucket = await TestBucket.open();
    onTestFinished(() => bucket.close());
    bucket.enter();
    for (const [key, content] of Object.entries(FILES)) await bucket.put(key, content);
    await expectTablesAt((path) => bucket.url(path));
  });

  test("on HDFS", async () => {
    const server = createServer((request, response) => {
      const { pathname, searchParams } = new URL(request.url!, "http://127.0.0.1");
      const path = decodeURIComponent(pathname).replace(/^\/webhdfs\/v1\/|\/$/g, "");
      const below = Object.keys(FILES).filter((name) => name.startsWith(`${path}/`));
      const status = (name: string, pathSuffix: string) => ({
        pathSuffix,
        type: name in FILES ? "FILE" : "DIRECTORY",
        length: FILES[name]?.length ?? 0,
        modificationTime: 0,
        fileId: 1,
      });
      const names = new Set(below.map((name) => name.slice(path.length + 1).split("/")[0]!));
      const FileStatus = [...names].map((name) => status(`${path}/${name}`, name));
      const isThere = below.length > 0 || path in FILES;
      const offset = Number(searchParams.get("offset"));
      const answer = {
        RemoteException: isThere ? undefined : { exception: "FileNotFoundException", message: "" },
        FileStatus: status(path, ""),
        DirectoryListing: { partialListing: { FileStatuses: { FileStatus } }, remainingEntries: 0 },
      };
      const isOpen = searchParams.get("op") === "OPEN";
      if (isOpen && !searchParams.has("datanode")) {
        const location = `http://${request.headers.host}${request.url}&datanode`;
        return void response.writeHead(307, { location }).end();
      }
      response.writeHead(isThere ? 200 : 404, { "content-type": "application/json" });
      response.end(isOpen ? FILES[path]!.slice(offset) : JSON.stringify(answer));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    await expectTablesAt((path) => `webhdfs://127.0.0.1:${port}/${path}`);
  });
});

describe("planInput of a Delta table", () => {
  test("leaves old files out of a list or a linked folder, and names them", async () => {
    using folder = new InputFolder(DELTA);
    const all = Object.keys(DELTA).filter((name) => name.endsWith(".parquet"));
    expect(await namesOf(folder.path, ...all)).toEqual(["new", "kept"]);
    symlinkSync(folder.at("t/k=c"), folder.at("link"), "junction");
    const leftOut = new LeftOutNames();
    expect(await planInput(["link"], folder.path, leftOut)).toHaveLength(1);
    expect(leftOut.warnings).toEqual(["not read: 1 file of earlier versions of a Delta table"]);
  });

  test("reads the table's own folders if the input is nothing else", async () => {
    using folder = new InputFolder(DELTA);
    expect(await namesOf(folder.path, "t/_change_data")).toEqual(["changes"]);
    expect(await namesOf(folder.path, "t/_delta_log")).toHaveLength(2);
  });

  test("begins at the last checkpoint that has all its parts", async () => {
    const checkpoint = (path: string) =>
      new Uint8Array(
        parquetWriteBuffer({ columnData: [{ name: "add", data: [{ path }], type: "JSON" }] }),
      );
    using folder = new InputFolder({
      [logFile(7, "checkpoint.0000000001.0000000002.parquet")]: checkpoint("a.parquet"),
      [logFile(7, "checkpoint.0000000002.0000000002.parquet")]: checkpoint("b.parquet"),
      [logFile(8)]: commit(add("b.parquet"), remove("b.parquet"), add("c.parquet")),
      [logFile(8, "checkpoint.0000000001.0000000002.parquet")]: checkpoint("a.parquet"),
      ...Object.fromEntries(["a", "b", "c", "d"].map((name) => [`t/${name}.parquet`, "x"])),
    });
    expect(await namesOf(folder.path, "t")).toEqual(["a", "b", "c"]);
  });

  test.each([
    [add("k=c/kept.parquet", { deletionVector: { cardinality: 1 } }), "deletion vectors"],
    [{ metaData: { configuration: { "delta.columnMapping.mode": "name" } } }, "column mapping"],
    [{ protocol: { minReaderVersion: 3, readerFeatures: ["v2Checkpoint"] } }, "v2Checkpoint"],
    [add("s3://other/k=c/a.parquet"), "files of another table"],
    [add("Xy/a.parquet"), 'lacks the values of the column "k"'],
    [add("k=c/lost.parquet"), "k=c/lost.parquet is missing"],
  ])("refuses it after %j", async (action, why) => {
    using folder = new InputFolder({ ...DELTA, [logFile(2)]: commit(action) });
    const planning = planInput(["t"], folder.path);
    await expect(planning).rejects.toThrow(new RegExp(`the Delta table .*${why}.*plain Parquet`));
  });

  test("refuses a replaced file, and a log with a gap", async () => {
    using folder = new InputFolder(DELTA);
    await expect(namesOf(folder.path, "t/k=a%20b/old.parquet")).rejects.toThrow("names no file");
    rmSync(folder.at(logFile(0)));
    await expect(namesOf(folder.path, "t")).rejects.toThrow("neither version 0");
  });
});

test("planInput refuses a Hudi table, but reads one named file and ordinary folders", async () => {
  using folder = new InputFolder({
    ...ICEBERG,
    "h/.hoodie/hoodie.properties": "",
    "h/2026/a-0_0-21-34_20260131100000123.parquet": "x",
    "plain/metadata/notes.json": "{}",
    "plain/data/a.parquet": "x",
  });
  await expect(namesOf(folder.path, "h/2026")).rejects.toThrow("Cannot read the Hudi table");
  expect(await namesOf(folder.path, "i/data/k=1/a.parquet")).toEqual(["a"]);
  expect(await namesOf(folder.path, "plain/data")).toEqual(["a"]);
});

test("planInput refuses the files that write.data.path puts outside an Iceberg table's data folder", async () => {
  const id = "0b9f6c1e-52d7-4a38-9c44-7e1f0a6d23b5";
  using folder = new InputFolder({
    ...ICEBERG,
    [`i/files/k=1/${id}.parquet`]: "x",
    [`python/00000-0-${id}.parquet`]: "x",
    [`spark/0101/1100/00003-17-${id}-0-00001.parquet`]: "x",
    [`plain/part-00000-${id}-c000.parquet`]: "x",
    [`plain/${id}-0.parquet`]: "x",
  });
  for (const input of ["i/files/*/*", "python/*.parquet", "spark"]) {
    await expect(namesOf(folder.path, input)).rejects.toThrow("Cannot read the Iceberg table");
  }
  expect(await namesOf(folder.path, "plain")).toHaveLength(2);
  expect(await namesOf(folder.path, `python/00000-0-${id}.parquet`)).toHaveLength(1);
});

test("a Delta table that was converted in place has files of any names", async () => {
  const [old, kept] = [
    ["000000_0", "old.parq", "part-0-c000"],
    ["000001_0", "part-1-c000"],
  ];
  using folder = new InputFolder({
    [logFile(0)]: commit({ metaData: {} }, ...[...old, ...kept].map((it) => add(it))),
    [logFile(1)]: commit(...old.map(remove)),
    ...Object.fromEntries([...old, ...kept].map((name) => [`t/${name}`, "PAR1"])),
    "t/notes.txt": "text",
    "t/export/000002_0": "text",
  });
  expect(await namesOf(folder.path, "t/export")).toEqual(["000002_0"]);
  expect(await namesOf(folder.path, "t")).toEqual(["000001_0", "000002_0", "notes", "part-1-c000"]);
});

/** Jobs on one machine read a real HDFS, and get the records that they get from a disk. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findInputFiles } from "../../../src/files/find/find-input-files.ts";
import { ClusterFolder } from "../../cluster/support/cluster-folder.ts";
import { GatedJob } from "../../cluster/support/gated-job.ts";
import { Command, sheaf } from "../../integration/support/command.ts";
import { jobFile } from "../../integration/support/run-folder.ts";
import { HdfsFiles } from "./hdfs-files.ts";
import { TestHadoop } from "./test-hadoop.ts";

/** Writes each record with its position, so that a wrong name or offset shows. */
const positions = (input: string) =>
  jobFile({
    before: 'import { parquet } from "sheaf";',
    definition: `  input: ${input},
  intermediate: { key: string(), value: string() },
  map: ({ path, offset }, record, emit) => emit(path + ":" + offset, JSON.stringify(record)),
  reduce: identity,`,
  });
const ODD = ["a b", "a+b", "100%", "a%20b", "a;b=c&d", "a#b?c", "é日本", "[x]", "a\\b", "x=1/y"];

let hadoop: TestHadoop;
const hdfs = new HdfsFiles();
const folder = new ClusterFolder({ "job.ts": positions("text()") });
beforeAll(async () => {
  hadoop = await TestHadoop.start();
  Object.assign(process.env, hadoop.environment);
  folder.write("in/deep/er/c.txt.gz", gzipSync(folder.read("in/a.txt")));
  for (const name of ["_SUCCESS", ".hidden", "_temporary/x", "d._COPYING_"]) {
    folder.write(`in/${name}`, "not input\n");
  }
  folder.write("in/empty", "");
  await hadoop.fs("-D", "dfs.blocksize=4096", "-put", folder.at("in"), "/in");
});
afterAll(async () => {
  folder[Symbol.dispose]();
  await hadoop?.[Symbol.asyncDispose]();
});

async function put(name: string, content: string | Uint8Array): Promise<void> {
  folder.write(name, content);
  await hdfs.write(`/${name}`, content);
}

/** The job gives the same parts for a path on HDFS as the sequential executor for that on disk. */
async function expectSame(path: string, changes = {}, store = "hdfs://"): Promise<void> {
  const expected = await folder.run({ ...changes, inputs: [folder.at(path)], inline: true });
  expect(expected.text).not.toBe("");
  const found = await folder.run({ ...changes, inputs: [`${store}/${path}`] });
  expect(found.parts).toEqual(expected.parts);
}

test.each([
  "hdfs://",
  "hdfs:",
  "hdfs://localhost:8020",
  "hdfs://127.0.0.1",
  "webhdfs://localhost:9870",
])("a folder at %s has the records of one on disk", (store) => expectSame("in", {}, store));

test.each(["in/a.txt", "in/*.txt", "in/**/*.gz", "i?/{a,b}.txt", "in/d*p", "in//deep/../deep/"])(
  "%s names the same files as on disk",
  (path) => expectSame(path),
);

test("names keep their special characters", async () => {
  for (const name of ODD) await put(`odd/${name}`, `${name}\n`);
  await expectSame("odd");
  await expectSame("odd/[x]");
});

test("a folder of more entries than one page is listed whole", async () => {
  const names = Array.from({ length: 1100 }, (_, index) => `/many/a+${index}`);
  for (const name of names) await hdfs.call("PUT", name, "op=MKDIRS");
  await hdfs.write("/many/z", "last\n");
  await hdfs.write("/many/a+999/y", "near the end\n");
  const files = await findInputFiles(["hdfs:///many"], "/");
  expect(files.map(({ name }) => name)).toEqual(["a+999/y", "z"]);
});

test("a file of many pieces and blocks is read in splits", async () => {
  const lines = Array.from(
    { length: 600_000 },
    (_, index) => `line ${"abcdefgh".repeat(index % 9)}`,
  );
  folder.write("large.txt", lines.join("\n"));
  await hdfs.write("/large.txt", folder.read("large.txt"), "blocksize=3145728");
  await expectSame("large.txt", { job: "word-count.ts", splitBytes: 10_000_000 });
});

test("CSV, NDJSON and Parquet have the same records", async () => {
  const rows = Array.from({ length: 300 }, (_, id) => ({ id, note: `two\nlines ${id}` }));
  await put("rows.csv", `id,note\n${rows.map(({ id, note }) => `${id},"${note}"\n`).join("")}`);
  await put("rows.ndjson", rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
  const { parquetWriteBuffer } = await import("hyparquet-writer");
  const columnData = [{ name: "note", data: rows.map(({ note }) => note) }];
  await put("rows.parquet", Buffer.from(parquetWriteBuffer({ columnData, rowGroupSize: 50 })));
  for (const format of ["csv", "ndjson", "parquet"]) {
    folder.write(`${format}.ts`, positions(`${format}()`));
    await expectSame(`rows.${format}`, { job: `${format}.ts` });
    const [here, there] = await Promise.all(
      [`rows.${format}`, `hdfs:///rows.${format}`].map((path) => sheaf(folder.path, "peek", path)),
    );
    const withoutPath = (text: string) => text.replace(/^.*rows\.|path: ".*rows\./g, "");
    expect(withoutPath(there!.stdout)).toBe(withoutPath(here!.stdout));
  }
});

test.each([
  ["replaced", "INPUT_CHANGED", "another file took its place"],
  ["appended to", "INPUT_CHANGED", "when the job was planned and has"],
  ["truncated", "INPUT_CHANGED", "when the job was planned and has"],
  ["removed", "INPUT_MISSING", "is gone now"],
])("a file that is %s during the job fails it", async (change, code, words) => {
  const text = folder.read("in/a.txt");
  await hdfs.write("/changing.txt", text, "blocksize=1024");
  const gated = new GatedJob(folder, "changing", "map");
  const failing = folder.fail({ job: gated.file, inputs: ["hdfs:///changing.txt"], slots: 1 });
  await gated.reached(1);
  if (change === "replaced") await hdfs.write("/changing.txt", text.toUpperCase());
  if (change === "appended to") await hdfs.append("/changing.txt", "more\n");
  if (change === "truncated")
    await hdfs.call("POST", "/changing.txt", "op=TRUNCATE&newlength=1024");
  if (change === "removed") await hdfs.call("DELETE", "/changing.txt", "op=DELETE");
  gated.open();
  const { error } = await failing;
  expect(error).toMatchObject({ code, message: expect.stringContaining(words) });
});

test.each([
  ["hdfs:///nowhere", {}, "there is no hdfs://localhost:8020/nowhere"],
  ["hdfs:///in/*.csv", {}, "Cannot find any input that matches"],
  ["hdfs:///in/a.txt/below", {}, "hdfs://localhost:8020/in/a.txt/below"],
  ["hdfs:///private", { HADOOP_USER_NAME: "ann" }, 'Sheaf acts as "ann"'],
  ["hdfs:///private/file", { HADOOP_USER_NAME: "ann" }, "Permission denied: user=ann"],
  ["hdfs:///in", { HADOOP_CONF_DIR: "" }, "Cannot tell which NameNode hdfs:/// means"],
  ["webhdfs://localhost:8020/in", {}, "that is the RPC port"],
  ["swebhdfs://localhost:9870/in", {}, "does not speak WebHDFS"],
  ["webhdfs://localhost:9871/in", {}, "no answer from http://localhost:9871 in 4 tries"],
])("%s with %j is refused with a reason", async (input, variables, words) => {
  await hdfs.write("/private/file", "secret\n", "permission=600");
  await hdfs.call("PUT", "/private", "op=SETPERMISSION&permission=700");
  const env = { ...process.env, ...variables };
  const call = ["run", "word-count.ts", input, "-o", "refused"];
  const { code, stderr } = await new Command(folder.path, call, false, env).ended();
  expect(stderr.replace(/\s+/g, " ")).toContain(words);
  expect(code).not.toBe(0);
});

test("SHEAF_HDFS_URL is enough without Hadoop's files", async () => {
  const env = { ...process.env, HADOOP_CONF_DIR: "", SHEAF_HDFS_URL: "http://localhost:9870/" };
  const call = ["run", "word-count.ts", "hdfs:///in", "-o", "by-url", "-R", "1"];
  expect(await new Command(folder.path, call, false, env).ended()).toMatchObject({ code: 0 });
  const part = readFileSync(join(folder.at("by-url"), "part-00000"), "latin1");
  expect([part]).toEqual(await folder.expected("word-count.ts", 1));
});

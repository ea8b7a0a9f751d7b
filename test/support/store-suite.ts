/** The tests that every store must pass. A store that can only be read runs the first ones. */

import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { afterAll, beforeEach, expect, test } from "vitest";
import type { InputFile } from "../../src/api/input.ts";
import { crc32Text } from "../../src/base/bytes/checksum.ts";
import { TaskFiles } from "../../src/engine/task/task-files.ts";
import { joinFramed } from "../../src/files/commit/one-file/join-parts.ts";
import { type OpenOptions, openCommitter } from "../../src/files/commit/open-committer.ts";
import type { AdoptedPart, OutputCommitter } from "../../src/files/commit/output-committer.ts";
import { manifestOfTable } from "../../src/files/commit/partitions/stored-table.ts";
import { uploadPart } from "../../src/files/commit/run-transfer.ts";
import { taskFilePath } from "../../src/files/commit/step-runs.ts";
import { findInputFiles } from "../../src/files/find/find-input-files.ts";
import { storeOf } from "../../src/files/stores/store-of.ts";
import { errorFrom } from "./input-bytes.ts";
import { manifestOf } from "./output-folder.ts";

export interface StoreUnderTest {
  /** Makes an empty folder of this name, and returns its path or URL. */
  folder(name: string): string | Promise<string>;
  /** How a file gets into a store that has no writer. */
  put?(url: string, text: string): void;
}

const TEXT = Array.from({ length: 60_000 }, (_, index) => `${index}\n`).join("");

export function storeSuite(target: StoreUnderTest): void {
  const work = mkdtempSync(join(tmpdir(), "sheaf-stores-"));
  let top = "";
  beforeEach(async () => {
    top = await target.folder(randomBytes(4).toString("hex"));
  });
  afterAll(() => rmSync(work, { recursive: true }));

  const find = (name: string) => findInputFiles([`${top}/${name}`], work);
  const textAt = async (name: string) =>
    (await Promise.all((await find(name)).map((file) => read(file)))).join("");

  async function put(name: string, text: string): Promise<void> {
    if (target.put !== undefined) return target.put(`${top}/${name}`, text);
    const file = { path: join(work, "put"), bytes: text.length, onAlive() {} };
    writeFileSync(file.path, text);
    await (await storeOf(top)).writer!.write(`${top}/${name}`, file);
  }

  test("finds a file, looks at it, and reads any range", async () => {
    await put("a b.txt", TEXT);
    const [file] = await find("a b.txt");
    expect(file).toMatchObject({ name: "a b.txt", index: 0, sizeBytes: TEXT.length });
    expect(file).toMatchObject(pick((await (await storeOf(top)).look(file!.path))!));
    expect(await read(file!)).toBe(TEXT);
    expect(await read(file!, 1, 2)).toBe(TEXT.slice(1, 2));
    expect(await read(file!, 300_000)).toBe(TEXT.slice(300_000));
  });

  test("tells an empty file from a missing one", async () => {
    await put("empty", "");
    expect(await textAt("empty")).toBe("");
    expect(await (await storeOf(top)).look(`${top}/none`)).toBeUndefined();
    expect((await errorFrom(find("none"))).code).toBe("INPUT_MISSING");
  });

  test("returns no byte of a file that has changed since it was found", async () => {
    await put("a", "the first version");
    const [file] = await find("a");
    await put("a", "the second");
    const { snapshot: _snapshot, ...elsewhere } = file!;
    expect((await errorFrom(read(elsewhere))).code).toBe("INPUT_CHANGED");
  });

  if (target.put !== undefined) {
    test("is refused as an output", async () => {
      expect((await errorFrom(open())).code).toBe("USAGE");
    });
    return;
  }

  async function open(options: Partial<OpenOptions> = {}): Promise<OutputCommitter> {
    const jobId = randomBytes(8).toString("hex");
    const usual = { output: `${top}/out`, overwrite: false, jobId, join: undefined, cwd: work };
    return await openCommitter({ ...usual, compression: "none", ...options });
  }

  /** A committer that has these parts. */
  async function written(texts: readonly string[], options: Partial<OpenOptions> = {}) {
    const job = await open(options);
    await job.check([]);
    await job.prepare(mkdtempSync(join(work, "job-")));
    for (const [partition, text] of texts.entries()) await attempt(job, partition, 0, text);
    return job;
  }

  async function names(folder: string): Promise<string[]> {
    const found: string[] = [];
    for await (const { name } of (await storeOf(top)).list(folder)) found.push(name);
    return found.sort();
  }

  test("lists a folder, reads it and a glob in order without hidden names, removes it", async () => {
    for (const name of ["b.txt", "_hidden", "a.txt", "c.csv"]) await put(name, name[0]!);
    expect(await names(top)).toEqual(["_hidden", "a.txt", "b.txt", "c.csv"]);
    expect([await textAt(""), await textAt("*.txt")]).toEqual(["abc", "ab"]);
    const [file] = await find("a.txt");
    await (await storeOf(top)).writer!.remove(top);
    expect((await errorFrom(read(file!))).code).toBe("INPUT_MISSING");
  });

  test("publishes the first attempt of each partition, and shows nothing before", async () => {
    const job = await written(["a", "b"]);
    expect(await attempt(job, 1, 1, "late")).toEqual(job.parts[1]);
    await expect(find("out")).rejects.toThrow();
    await job.commitJob(manifestOf(job));
    expect(await textAt("out")).toBe("ab");
    expect(await names(`${top}/out`)).toEqual(["_SUCCESS", ...job.parts.map(({ name }) => name)]);
  });

  const table = { fields: ["k"], ending: ".csv" };

  /** A committer that has adopted a part for each value of `k`. */
  async function partitioned(texts: Record<string, string>, options: Partial<OpenOptions>) {
    const job = await written([], options);
    const location = job.stepRuns.open({ step: 0, iteration: 1 });
    const parts = Object.entries(texts).map(([value, text]) => {
      const facts = { records: 1, bytes: text.length, crc32: crc32Text(crc32(text)) };
      return { ...facts, path: `${location}/${value}`, folder: `k=${value}`, ending: ".csv", text };
    });
    for (const { path, text } of parts) await put(path.slice(top.length + 1), text);
    await job.adoptParts(parts);
    return { job, parts, commit: async () => await job.commitJob(manifestOf(job)) };
  }

  test.each([{}, { table }])("replaces single partitions of a table from %j", async (first) => {
    await (await partitioned({ 1: "a", 2: "b" }, first)).commit();
    const one = await partitioned({ 2: "BB", 3: "C" }, { table });
    const other = await partitioned({ 4: "D" }, { table });
    expect(await textAt("out")).toBe("ab");
    await one.commit();
    await other.commit();
    await (await partitioned({}, { table })).commit();
    await (await partitioned({ 1: "never" }, { table })).job.abort();
    expect(await textAt("out")).toBe("aBBCD");
    expect(await names(`${top}/out`)).toHaveLength(5);
    expect(await names(`${top}/.out.sheaf`)).toEqual(["_SUCCESS"]);
    for (const change of [{ fields: ["j"] }, { fields: ["k", "j"] }, { ending: ".json" }]) {
      const refused = await errorFrom(written([], { table: { ...table, ...change } }));
      expect(refused.message).toContain("but this run writes");
    }
    await (await partitioned({ 5: "e" }, { overwrite: true })).commit();
    expect(await names(`${top}/out`)).toHaveLength(2);
  });

  test("replaces partitions that another tool has written", async () => {
    const files = {
      "k=1/data_0.csv": "a",
      "k=2/part-00000-9f.c000.csv": "b",
      "k=2/.part-00000-9f.c000.csv.crc": "sum",
      "k=2/part-00001-9f.c000.csv": "c",
      "k=30.0/00000000.csv": "d",
      "k=x%20y/data_0.csv": "e",
    };
    for (const [name, text] of Object.entries(files)) {
      await put("staged", text);
      const staged = { path: `${top}/staged`, bytes: text.length };
      await (await storeOf(top)).writer!.replace(`${top}/out/${name}`, staged);
    }
    await (await partitioned({ 1: "AA", 4: "F", "x y": "EE" }, { table })).commit();
    expect(await textAt("out")).toBe("AAbcdFEE");
    const refusal = async (key: number) =>
      (await errorFrom(partitioned({ [key]: "never" }, { table }))).message;
    expect(await refusal(2)).toContain("With --overwrite");
    expect(await refusal(30)).toContain("the table has k=30.0, which may be the same value");
    await (await partitioned({ 2: "BB" }, { table, overwrite: true })).commit();
    expect(await textAt("out")).toBe("AABBdFEE");
    expect(await names(`${top}/out/k=2`)).toEqual(["part-00000-9f.c000.csv"]);
  });

  test("lists all partitions of runs that commit at the same time", async () => {
    await (await partitioned({ 0: "a" }, { table })).commit();
    const runs = [];
    for (const key of [1, 2, 3]) runs.push(await partitioned({ [key]: `${key}` }, { table }));
    await Promise.all(runs.map(({ commit }) => commit()));
    const manifest = await manifestOfTable(await storeOf(top), `${top}/out`);
    expect([manifest?.parts.length, await textAt("out")]).toEqual([4, "a123"]);
  });

  test.each(["a new run", "a new leader"])(
    "lets %s finish half-replaced partitions",
    async (who) => {
      await (await partitioned({ 1: "a", 2: "b" }, {})).commit();
      const [texts, jobId] = [{ 1: "AA", 2: "BB", 3: "CC" }, "0123456789abcdef"];
      const { job, parts } = await partitioned(texts, { table, jobId });
      const { writer } = await storeOf(top);
      for (const at of [0, 2])
        await writer!.replace(`${top}/out/${job.parts[at]!.name}`, parts[at]);
      expect(await textAt("out")).toMatch(/^AAb(CC)?$/);
      if (who === "a new run") await (await partitioned(texts, { table })).commit();
      else {
        const next = await open({ table, jobId });
        expect(await next.published()).toBeUndefined();
        expect(await next.resume(mkdtempSync(join(work, "job-")))).toBe(true);
        await next.adoptParts(parts);
        await next.commitJob({ ...manifestOf(next), run: jobId });
        expect((await (await open({ table, jobId })).published())?.parts).toHaveLength(3);
      }
      await job.abort();
      expect(await textAt("out")).toBe("AABBCC");
      expect(await names(`${top}/out`)).toHaveLength(4);
    },
  );

  test("leaves nothing after an abort", async () => {
    await (await written(["a"])).abort();
    expect(await names(top)).toEqual([]);
  });

  test.each([
    ["a folder", undefined],
    ["one file", joinFramed(undefined, "none")],
  ])("replaces %s only if it may, and keeps the old one until then", async (_, join) => {
    const first = await written(["a", "b"], { join });
    await first.commitJob(manifestOf(first));
    expect((await errorFrom(written([], { join }))).code).toBe("OUTPUT_EXISTS");
    const second = await written(["c", "", "d"], { join, overwrite: true });
    expect(await textAt("out")).toBe("ab");
    await second.commitJob(manifestOf(second));
    expect(await textAt("out")).toBe("cd");
    expect(await find("out")).toHaveLength(join === undefined ? 3 : 1);
  });

  test("lets another process finish a job, with its input list and its side files", async () => {
    const jobId = randomBytes(8).toString("hex");
    const dead = await written([], { jobId });
    const label = { phase: "map", task: 3, attempt: 0 } as const;
    expect(await dead.keepInput(Buffer.from("first"))).toBe(true);
    await dead.preserve(label, { bad: [], log: "hello" });
    const next = await open({ jobId });
    expect(await next.published()).toBeUndefined();
    expect(await next.resume(mkdtempSync(join(work, "job-")))).toBe(true);
    expect(await next.keepInput(Buffer.from("second"))).toBe(false);
    expect(await next.keptInput()).toBe("first");
    await attempt(next, 0, 1, "a");
    await next.commitJob(manifestOf(next, jobId));
    expect([await textAt("out"), await textAt("out/_logs")]).toEqual(["a", "hello"]);
    expect(await dead.published()).toMatchObject({ run: jobId });
    await dead.abort();
    expect(await textAt("out")).toBe("a");
  });

  const LOG = { phase: "map", task: 0, attempt: 0 } as const;

  test("adopts parts into folders, also twice, and keeps the manifest beside a table", async () => {
    for (const [overwrite, day] of [
      [false, "day=a%2Fb ü+"],
      [true, "day=2"],
    ] as const) {
      const jobId = randomBytes(8).toString("hex");
      const dead = await written([], { jobId, overwrite });
      await dead.preserve(LOG, { bad: [], log: day });
      const parts = await taskParts(dead, work, [
        ["day=1/x=1", "a"],
        ["day=1/x=1", ""],
        [day, "b"],
      ]);
      await dead.adoptParts(parts);
      const next = await open({ jobId, overwrite });
      await next.resume(mkdtempSync(join(work, "job-")));
      await next.adoptParts(parts);
      await next.commitJob(manifestOf(next, jobId));
      expect(await dead.published()).toMatchObject({ run: jobId });
      await dead.abort();
      expect([await textAt("out"), await textAt("out/day=1")]).toEqual(["ab", "a"]);
      expect([await textAt("out/_SUCCESS"), await textAt(".out.sheaf/_logs")]).toEqual(["", day]);
      expect((await names(`${top}/out`)).filter((name) => /^[_.]/.test(name))).toEqual([
        "_SUCCESS",
      ]);
      expect([dead.folderBeside, next.folderBeside]).toEqual(Array(2).fill(`${top}/.out.sheaf`));
    }
    expect((await errorFrom(written([]))).code).toBe("OUTPUT_EXISTS");
  });

  test("publishes several outputs together, or none of them", async () => {
    const texts = [
      ["good/day=1", "a"],
      ["rejected", "b"],
    ] as const;
    const failed = await written([]);
    await failed.adoptParts(await taskParts(failed, work, texts));
    await expect(find("out/rejected")).rejects.toThrow();
    await failed.abort();
    expect(await names(top)).toEqual([]);
    for (const overwrite of [false, true]) {
      const job = await written([], { overwrite });
      await job.adoptParts(await taskParts(job, work, texts));
      await job.commitJob(manifestOf(job));
      expect([await textAt("out/good"), await textAt("out/rejected")]).toEqual(["a", "b"]);
    }
  });

  test("joins adopted parts into one file, without the frame of each", async () => {
    const job = await written([], { join: joinFramed({ head: "[", tail: "]" }, "none") });
    const parts = await taskParts(job, work, [
      ["", "[a]"],
      ["", "[b]"],
    ]);
    await job.adoptParts(parts.map((part) => ({ ...part, ending: "" })));
    await job.commitJob(manifestOf(job));
    expect([await textAt("out"), await names(`${top}/.out.sheaf`)]).toEqual(["[ab]", ["_SUCCESS"]]);
  });
}

/** Writes parts as the task of a dataset does. */
async function taskParts(
  job: OutputCommitter,
  directory: string,
  texts: readonly (readonly [folder: string, text: string])[],
): Promise<AdoptedPart[]> {
  const location = job.stepRuns.open({ step: 0, iteration: 0 });
  const files = new TaskFiles({ kind: "map", task: 0, attempt: 0, directory, fileName: "task" });
  for (const [folder, text] of texts) {
    const file = files.open(0, location);
    writeFileSync(file.path, text);
    file.complete({ records: 1, bytes: text.length, crc32: crc32Text(crc32(text)), folder });
  }
  const written = await files.finish(() => {});
  return written.map((file) => ({
    ...file,
    path: taskFilePath(location, file.name),
    ending: ".txt",
  }));
}

function pick({ sizeBytes, etag }: Pick<InputFile, "sizeBytes" | "etag">): object {
  return { sizeBytes, ...(etag !== undefined && { etag }) };
}

async function read(file: InputFile, start = 0, end = file.sizeBytes): Promise<string> {
  const source = (await storeOf(file.path)).open(file, start, end);
  const bytes = Buffer.alloc(end - start);
  try {
    for (let at = 0; at < bytes.length;) {
      const count = await source.read(bytes, at, bytes.length);
      expect(count).toBeGreaterThan(0);
      at += count;
    }
    return bytes.toString();
  } finally {
    source.close();
  }
}

/** Writes, uploads and commits a part, as a reduce attempt and its driver do. */
async function attempt(job: OutputCommitter, partition: number, ordinal: number, text: string) {
  const outputPath = job.partPath(partition, ordinal);
  writeFileSync(outputPath, text);
  const part = { records: text.length, bytes: text.length, crc32: crc32Text(crc32(text)) };
  const upload = job.uploadTarget(partition, ordinal);
  return job.commitTask(
    partition,
    ordinal,
    await uploadPart(part, { outputPath, upload }, () => {}),
  );
}

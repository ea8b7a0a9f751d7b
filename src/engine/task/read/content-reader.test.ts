import { randomBytes } from "node:crypto";
import { utimesSync, writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type ReadRecord, readAll } from "../../../../test/support/input-bytes.ts";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import { TestBucket } from "../../../../test/support/s3/bucket.ts";
import type { InputFile, InputFormat, Split } from "../../../api/input.ts";
import { fixedRecords } from "../../../formats/fixed-records/fixed-records.ts";
import { ndjson } from "../../../formats/json/ndjson.ts";
import { text } from "../../../formats/text/text.ts";
import { files } from "../../../formats/whole-files/files.ts";
import { planInput } from "../../plan/input/plan-input.ts";
import { planSplits } from "../../plan/input/plan-splits.ts";
import { ContentReader } from "./content-reader.ts";
import { openReader } from "./open-reader.ts";

type Format = InputFormat<unknown, unknown>;

/** Everything that a job reads from these files. */
async function read(
  format: Format,
  contents: Readonly<Record<string, string | Uint8Array>>,
  { splitBytes = 1000, isLenient = false, isPlanned = true } = {},
): Promise<ReadRecord[]> {
  using folder = new InputFolder(contents);
  const found = isPlanned ? await planInput(["."], folder.path) : await folder.find(".");
  return await readPlanned(format, found, splitBytes, isLenient);
}

function readPlanned(
  format: Format,
  found: readonly InputFile[],
  splitBytes: number,
  isLenient = false,
): Promise<ReadRecord[]> {
  const { splittable } = format;
  const splits = planSplits(found, { splittable, splitBytes, slots: 1 });
  const open = (split: Split) =>
    isLenient ? openReader(format, split, { onAlive() {} }) : openReader(format, split);
  return readAll(splits, open);
}

const LINES = Array.from({ length: 500 }, (_, index) => `line ${index} é`);
const TEXT = `${LINES.join("\n")}\n`;

test.each([{}, { onAlive() {} }])(
  "a packed file that is written to while it is read is not a broken one: %o",
  async (options) => {
    // Too large to be kept after its check, so it is read a second time.
    const lines = randomBytes(9_000_000)
      .toString("hex")
      .replace(/.{999}/g, "$&\n");
    const packed = gzipSync(lines, { level: 1 });
    using folder = new InputFolder({ "a.gz": packed });
    const found = await planInput(["a.gz"], folder.path);
    const [split] = planSplits(found, { splittable: true, splitBytes: 1 << 30, slots: 1 });
    const reader = openReader(text(), split!, options);
    await reader.fill();
    expect(reader.next()).toBe(true);
    writeFileSync(folder.at("a.gz"), packed.fill(0xff, packed.length >> 1), { flag: "r+" });
    utimesSync(folder.at("a.gz"), 1, 1);
    const readRest = async () => {
      do while (reader.next());
      while (await reader.fill());
    };
    await expect(readRest()).rejects.toMatchObject({ code: "INPUT_CHANGED" });
    reader.close();
  },
);

describe("the content of a file determines its format", () => {
  const formats: Readonly<Record<string, Format>> = {
    "text()": text(),
    'text({ as: "bytes" })': text({ as: "bytes" }),
    'text({ encoding: "latin1" })': text({ encoding: "latin1" }),
    "files()": files(),
    "fixedRecords()": fixedRecords({ bytes: 10 }),
  };
  const packed: Readonly<Record<string, Uint8Array>> = {
    "gzip, under a name without .gz": gzipSync(TEXT),
    "gzip, twice": gzipSync(gzipSync(TEXT)),
  };

  test.each(Object.keys(formats))("instead of its name: %s", async (name) => {
    const format = formats[name]!;
    const content = name.startsWith("fixed") ? Buffer.from(TEXT).subarray(0, 5000) : TEXT;
    const expected = await read(format, { "a.log": content });
    expect(expected.length).toBeGreaterThan(0);
    const same = { "a.log": gzipSync(content), "a.gz": content, "b.gz": gzipSync(content) };
    for (const [file, stored] of Object.entries(same)) {
      // The plan may have cut a compressed file whose content it did not check.
      for (const isPlanned of [true, false]) {
        expect(await read(format, { [file]: stored }, { isPlanned })).toEqual(expected);
      }
    }
  });

  test.each(Object.keys(packed))("%s", async (name) => {
    const seen = await read(text(), { "a.log": packed[name]! });
    expect(seen.map(({ value }) => value)).toEqual(LINES);
  });

  test("once for all segments of a compressed file", async () => {
    const stored = gzipSync(Buffer.from(TEXT), { level: 0 });
    const seen = await read(ndjson(), { a: gzipSync("1\n2\n") }, { isPlanned: false });
    expect(seen.map(({ value }) => value)).toEqual(["1", "2"]);
    for (const splitBytes of [100, 1000, 5000]) {
      const options = { isPlanned: false, splitBytes };
      const lines = await read(text(), { a: stored, b: "last" }, options);
      expect(lines.map(({ value }) => value)).toEqual([...LINES, "last"]);
    }
  });

  test('but files({ as: "bytes" }) returns all files unchanged, except .gz and .zst', async () => {
    const content = gzipSync("a");
    const seen = await read(files({ as: "bytes" }), { a: content, "b.gz": content, "c.gz": "c" });
    expect(seen.map(({ value }) => value)).toEqual([[...content].join(), "97", "99"]);
  });

  test("text that begins with the name of a format is text", async () => {
    const begun = ["BZh", "PAR1", "7z", "Rar!", "PK", "Obj", "(", "%PD", "LZIP"];
    for (const line of begun) {
      for (const name of ["a.txt", "a.gz"]) {
        expect(await read(text(), { [name]: line })).toEqual([{ offset: 0, value: line }]);
      }
    }
  });

  test("an empty file is empty, but a compressed file without bytes is broken", async () => {
    expect(await read(text(), { a: "" })).toEqual([]);
    await expect(read(text(), { "a.gz": "" })).rejects.toThrow(/a\.gz as gzip: unexpected end/);
  });
});

describe("a file that is neither text nor records", () => {
  const unreadable: Readonly<Record<string, [string, string]>> = {
    "a 7z archive": ["377abcaf271c0004", "Unpack it first, with 7z x"],
    "a RAR archive": ["526172211a0701", "Unpack it first, with unrar x"],
    "a PDF document": ["255044462d312e37", "Convert it to text first"],
    "a Parquet file": ["5041523115041530", "Read it with parquet()"],
    "a document of an old Excel or Word": ["d0cf11e0a1b11ae1", "Save it as CSV or text first"],
  };

  test.each(Object.keys(unreadable))("is refused with its format: %s", async (name) => {
    const [hex, advice] = unreadable[name]!;
    const content = Buffer.from(hex, "hex");
    const message = `a: it is ${name}. ${advice}`;
    for (const format of [
      text(),
      text({ as: "bytes" }),
      text({ encoding: "latin1" }),
      files(),
      fixedRecords({ bytes: 2 }),
    ]) {
      await expect(read(format, { a: content })).rejects.toThrow(message);
      await expect(read(format, { a: gzipSync(content) })).rejects.toThrow(message);
      expect(await read(format, { a: content, b: "bb" }, { isLenient: true })).toEqual([
        { offset: 0, error: "INPUT_CORRUPT" },
        { offset: 0, value: "bb" },
      ]);
    }
    const whole = await read(files({ as: "bytes" }), { a: content });
    expect(whole).toEqual([{ offset: 0, value: [...content].join() }]);
  });
});

describe("a reader of a task that may skip bad records", () => {
  test("returns nothing of a broken file, wherever it is broken", async () => {
    const stored = gzipSync(TEXT);
    const contents = { a: "first", b: stored.subarray(0, -1), "c.gz": stored, d: "last" };
    const seen = await read(text(), contents, { isLenient: true });
    const lines = [...["first", "INPUT_CORRUPT"], ...LINES, "last"];
    expect(seen.map(({ value, error }) => value ?? error)).toEqual(lines);
  });

  test("reads a file twice if it is too large to be kept", async () => {
    const long = "long line\n".repeat(1_000_000);
    const seen = await read(text(), { a: gzipSync(long) }, { isLenient: true });
    expect(seen.length).toBe(1_000_000);
  });
});

describe("on S3", () => {
  let bucket: TestBucket;
  beforeAll(async () => {
    bucket = await TestBucket.open();
    bucket.enter();
  });
  afterAll(() => bucket.close());

  test("many small objects are requested together, and a broken one keeps its position", async () => {
    const names = Array.from({ length: 40 }, (_, i) => `gz/${String(i).padStart(2, "0")}.gz`);
    const isCut = (index: number) => index % 10 === 3;
    for (const [i, name] of names.entries()) {
      const whole = gzipSync(`in ${name}\n`);
      await bucket.put(name, isCut(i) ? whole.subarray(0, -1) : whole);
    }
    const found = await planInput([bucket.url("gz/")], "/");
    const [split] = planSplits(found, { splittable: true, splitBytes: 1 << 20, slots: 1 });
    bucket.proxy.gather(9);
    let reader: ContentReader | undefined;
    const seen = await readAll([split!], (each) => {
      reader = new ContentReader(text(), each, { onAlive() {} });
      return reader;
    });
    const expected = names.map((name, i) => (isCut(i) ? "INPUT_CORRUPT" : `in ${name}`));
    expect(seen.map(({ value, error }) => value ?? error)).toEqual(expected);
    expect(reader!.bytesRead).toBe(split!.sizeBytes);
    expect(bucket.proxy.atOnceMax).toBeGreaterThan(8);
  });

  test("the content of an object is checked when it is opened, also if it was split", async () => {
    await bucket.put("odd/a", gzipSync(Buffer.from(TEXT), { level: 0 }));
    await bucket.put("odd/b", TEXT);
    const found = await planInput([bucket.url("odd/")], "/");
    const seen = await readPlanned(text(), found, 2000);
    expect(seen.map(({ value }) => value)).toEqual([...LINES, ...LINES]);
  });
});

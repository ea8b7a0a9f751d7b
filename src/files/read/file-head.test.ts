/**
 * Tests how the beginning of a file is read, and how a segment stands for a file that is not cut.
 */

import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { BlockReader } from "./block-reader.ts";
import { HEAD_BYTES, readHead } from "./file-head.ts";
import { READING } from "./open-source.ts";

test("readHead: returns the first decompressed bytes, or the whole file if it is shorter", async () => {
  const long = Buffer.from("0123456789".repeat(HEAD_BYTES));
  using folder = new InputFolder({ "long.gz": gzipSync(long), long, short: "abc", empty: "" });
  for (const name of ["long", "long.gz"]) {
    const head = await readHead(folder.split(name).segments[0]!.file, READING);
    expect(head.equals(long.subarray(0, HEAD_BYTES))).toBe(true);
  }
  expect(String(await readHead(folder.split("short").segments[0]!.file, READING))).toBe("abc");
});

test("BlockReader: the first segment of a file can be read to the end of the file, and others are empty", () => {
  using folder = new InputFolder({ a: "0123456789" });
  const { file } = folder.split("a").segments[0]!;
  const segments = [
    { file, start: 0, end: 4 },
    { file, start: 4, end: 10 },
  ];
  const reader = new BlockReader({ index: 0, segments, sizeBytes: 10 }, READING, 100, 100);
  reader.openNext(0, 100, true);
  expect(reader.limit).toBe(Number.POSITIVE_INFINITY);
  void reader.more();
  expect(reader.buffer.toString("latin1", reader.start, reader.end)).toBe("0123456789");
  reader.finishSegment();
  reader.skipNext();
  expect(reader.nextSegment()).toBeUndefined();
  expect(reader.bytesRead).toBe(10);
  reader.close();
});

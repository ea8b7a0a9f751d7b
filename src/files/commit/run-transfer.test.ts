import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { errorFrom } from "../../../test/support/input-bytes.ts";
import { isOwnServer, TestBucket } from "../../../test/support/s3/bucket.ts";
import { FAULTS, QUICK_FAULTS, seededFaults } from "../../../test/support/s3/fault-proxy.ts";
import { UPLOAD_PIECE_BYTES } from "../../base/limits.ts";
import { RunReader } from "../../engine/shuffle/run-file/run-reader.ts";
import { RunWriter } from "../../engine/shuffle/run-file/run-writer.ts";
import { parseS3Url } from "../stores/s3/s3-url.ts";
import type { RunRegion } from "./region.ts";
import { fetchRun, uploadRun } from "./run-transfer.ts";

let bucket: TestBucket;
let folder: string;
let runs = 0;

beforeAll(async () => {
  bucket = await TestBucket.open();
  bucket.enter();
});
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "sheaf-handover-"));
});
afterEach(() => {
  bucket.proxy.calm();
  rmSync(folder, { recursive: true });
});
afterAll(() => bucket.close());

/** A run of so many records with values of so many bytes, and its bytes. */
function writeRun(records: number, valueBytes: number): { run: RunRegion; bytes: Buffer } {
  const path = join(folder, "written");
  const writer = new RunWriter(path);
  for (let i = 0; i < records; i++) {
    const key = Buffer.from(`${i}`.padStart(9, "0"));
    writer.write(key, 0, key.length, Buffer.alloc(valueBytes, i), 0, valueBytes);
  }
  const region = writer.endRegion();
  writer.finish();
  return { run: { path, ...region }, bytes: readFileSync(path) };
}

/** Uploads a run, and returns the region that the next step gets. */
async function deliver(run: RunRegion, onAlive = () => {}): Promise<RunRegion> {
  const path = bucket.url(`runs/run-${runs++}-0`);
  await uploadRun(run, { outputPath: run.path, upload: parseS3Url(path) }, onAlive);
  return { ...run, path };
}

const bring = (run: RunRegion, onAlive = () => {}) =>
  fetchRun(run, { directory: folder, fileName: "map-0-0" }, onAlive);

function recordsOf(run: RunRegion): number {
  const reader = new RunReader(run.path, run);
  let records = 0;
  try {
    while (reader.next()) records++;
  } finally {
    reader.close();
  }
  return records;
}

const KILO = 1000;
const FEW = UPLOAD_PIECE_BYTES / KILO / 2;
const MANY = (UPLOAD_PIECE_BYTES / KILO) * 2.5;

test.each([
  ["of one piece", FEW],
  ["of several", MANY],
])("a run %s arrives as it was, and no file of it stays", async (_size, records) => {
  const { run, bytes } = writeRun(records, KILO);
  let steps = 0;
  const handed = await deliver(run);
  expect(existsSync(run.path)).toBe(false);
  const here = await bring(handed, () => steps++);
  expect(steps).toBeGreaterThan(1);
  expect(readFileSync(here.path).equals(bytes)).toBe(true);
  expect(recordsOf(here)).toBe(Math.ceil(records));
  expect(readdirSync(folder)).toEqual([]);
  expect(await bucket.uploads()).toEqual([]);
});

test.each([1, 2, 3])("a run arrives despite every kind of fault (seed %i)", async (seed) => {
  const { run, bytes } = writeRun(seed === 1 ? FEW : MANY, KILO);
  bucket.proxy.plan = seededFaults(seed, 0.3, seed === 1 ? FAULTS : QUICK_FAULTS);
  const here = await bring(await deliver(run));
  expect(readFileSync(here.path).equals(bytes)).toBe(true);
});

test("an empty run is not uploaded", async () => {
  const { run } = writeRun(0, 0);
  bucket.server.seen.length = 0;
  await deliver(run);
  expect(existsSync(run.path)).toBe(false);
  if (isOwnServer) expect(bucket.server.seen).toEqual([]);
});

test("a local run stays in its place", async () => {
  const { run } = writeRun(5, 5);
  await uploadRun(run, { outputPath: run.path, upload: undefined }, () => {});
  expect(await bring(run)).toBe(run);
  expect(recordsOf(run)).toBe(5);
  expect(existsSync(run.path)).toBe(true);
});

test("the error for a damaged run names its object, not the local copy", async () => {
  const { run, bytes } = writeRun(9, 9);
  bytes[bytes.length - 1]! ^= 1;
  writeFileSync(run.path, bytes);
  const handed = await deliver(run);
  const here = await bring(handed);
  const error = await errorFrom(Promise.resolve().then(() => recordsOf(here)));
  expect(error.code).toBe("REGION_CORRUPT");
  expect(error.data.path).toBe(handed.path);
  expect(error.message).toContain(handed.path);
  expect(readdirSync(folder)).toEqual([]);
});

test("a missing run, and one shorter than reported, are errors", async () => {
  const { run } = writeRun(9, 9);
  const handed = await deliver(run);
  const longer = { ...handed, lengthBytes: handed.lengthBytes + 1 };
  expect((await errorFrom(bring(longer))).code).toBe("REGION_CORRUPT");
  await bucket.remove(handed.path.slice(bucket.url().length));
  expect((await errorFrom(bring(handed))).code).toBe("REGION_CORRUPT");
});

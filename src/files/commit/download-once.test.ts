import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestBucket } from "../../../test/support/s3/bucket.ts";
import { downloadOnce } from "./download-once.ts";

const folder = mkdtempSync(join(tmpdir(), "sheaf-once-"));
let bucket: TestBucket;
beforeAll(async () => {
  bucket = await TestBucket.open();
  bucket.enter();
  await bucket.put("side", "records");
});
afterAll(async () => {
  await bucket.close();
  rmSync(folder, { recursive: true });
});

function download() {
  const run = { path: bucket.url("side"), offset: 0, lengthBytes: 7, records: 1, blockBytesMax: 7 };
  return downloadOnce(run, folder, () => undefined);
}

test("downloadOnce downloads a run once for all who ask at the same time", async () => {
  const copies = await Promise.all([download(), download(), download()]);
  expect(copies.map(({ path }) => readFileSync(path, "utf8"))).toEqual(Array(3).fill("records"));
  expect(bucket.server.seen.filter(({ method }) => method === "GET")).toHaveLength(1);
  expect(readdirSync(folder)).toHaveLength(1);
});

test("downloadOnce does not wait for a download that has stopped", async () => {
  const { path } = await download();
  rmSync(path);
  writeFileSync(`${path}.part`, "rec");
  utimesSync(`${path}.part`, 0, 0);
  expect(readFileSync((await download()).path, "utf8")).toBe("records");
});

import { hostname } from "node:os";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { isOwnServer, TestBucket } from "../../../../../test/support/s3/bucket.ts";
import { bootId, startTimeOf } from "../../../../base/lock/process-life.ts";
import { DEAD_AFTER_MS, isDead } from "../../../commit/run-owner.ts";
import { S3Store } from "../s3-store.ts";
import { RunMarker } from "./s3-run-marker.ts";

let bucket: TestBucket;
beforeAll(async () => {
  bucket = await TestBucket.open();
  bucket.enter();
});
afterAll(() => bucket.close());

const location = () => ({ bucket: bucket.name, key: "out/_runs/1.json" });
const RENEWAL_MS = 20;

/** The marker of this process, and its text. */
async function written(): Promise<{ marker: RunMarker; text: string }> {
  const marker = new RunMarker(new S3Store({ role: "write" }), location(), RENEWAL_MS);
  await marker.write();
  return { marker, text: (await bucket.get(location().key)).toString() };
}

describe("RunMarker", () => {
  test.runIf(isOwnServer)("is renewed while its run continues", async () => {
    const { marker } = await written();
    const object = () => bucket.held.get(location().key);
    const first = object();
    while (object() === first) await new Promise(setImmediate);
    expect(object().modifiedMs).toBeGreaterThan(first.modifiedMs);
    marker.close();
  });

  test.runIf(isOwnServer)("is not written again after somebody has removed it", async () => {
    const { marker } = await written();
    await new Promise<void>((resolve) => {
      bucket.proxy.plan = ({ method }) => {
        if (method !== "PUT") return undefined;
        bucket.held.objects.delete(location().key);
        bucket.proxy.calm();
        resolve();
        return undefined;
      };
    });
    const looks = () => bucket.server.seen.filter(({ method }) => method === "HEAD").length;
    const before = looks();
    while (looks() < before + 2) await new Promise(setImmediate);
    marker.close();
    expect(await marker.exists()).toBe(false);
  });
});

describe("isDead", () => {
  test("is false for a running process, until its marker is old", async () => {
    const { marker, text } = await written();
    marker.close();
    expect(isDead(text, 0)).toBe(false);
    expect(isDead(text, DEAD_AFTER_MS)).toBe(false);
    expect(isDead(text, DEAD_AFTER_MS + 1)).toBe(true);
  });

  test("is true for an ended process, if it ran on this machine", async () => {
    const { marker, text } = await written();
    marker.close();
    const owner = { ...(JSON.parse(text) as { boot: string }), birth: "1" };
    if (owner.boot === "") return;
    expect(isDead(JSON.stringify(owner), 0)).toBe(true);
    for (const elsewhere of [{ host: `not-${hostname()}` }, { boot: "another" }, { boot: "" }]) {
      expect(isDead(JSON.stringify({ ...owner, ...elsewhere }), 0)).toBe(false);
    }
  });

  test.runIf(bootId() !== "")("depends on the age of a marker from another PID namespace", () => {
    // The PID is not valid here, but a process with this start time is alive.
    const owner = { pid: 2 ** 30, host: hostname(), birth: startTimeOf(process.pid) };
    for (const boot of [`${bootId()} pid:[1]`, bootId()]) {
      expect(isDead(JSON.stringify({ ...owner, boot }), 0)).toBe(false);
      expect(isDead(JSON.stringify({ ...owner, boot }), DEAD_AFTER_MS + 1)).toBe(true);
    }
  });

  test("is false for an unknown marker, until it is old", () => {
    for (const text of ["", "null", "{}", '{"pid": -1}']) {
      expect(isDead(text, 0)).toBe(false);
      expect(isDead(text, DEAD_AFTER_MS + 1)).toBe(true);
    }
  });
});

import { setTimeout } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { errorFrom } from "../../../../test/support/input-bytes.ts";
import { isOwnServer, TestBucket } from "../../../../test/support/s3/bucket.ts";
import {
  whileCopying,
  withRefusal,
  withWhiteSpace,
} from "../../../../test/support/s3/slow-ends.ts";
import { type FinishBounds, finishUpload } from "./s3-finish.ts";
import { S3Requests } from "./s3-requests.ts";
import { S3Store } from "./s3-store.ts";

/** Longer than any test takes. */
const BOUNDS = { silenceMs: 60_000, pollMs: 60_000, existsMs: 0, totalMs: 60_000 };

let bucket: TestBucket;
let requests: S3Requests;
let store: S3Store;
let keys = 0;
beforeAll(async () => {
  bucket = await TestBucket.open();
  bucket.enter();
  process.env.SHEAF_S3_TIMEOUT = "60s";
  const options = { role: "write", retryClock: { random: () => 0, wait: async () => {} } } as const;
  requests = new S3Requests(options);
  store = new S3Store(options);
});
afterEach(() => {
  bucket.proxy.calm();
  bucket.server.endsUpload = undefined;
});
afterAll(() => bucket.close());

const BODY = Buffer.from("as it was");

/** Uploads `BODY` and completes the upload. Returns its key. */
async function upload(bounds: Partial<FinishBounds> = {}, sizeBytes = BODY.length) {
  const key = `upload-${keys++}`;
  const location = { bucket: bucket.name, key };
  const { uploadId } = await store.uploads.begin(location);
  const pieces = [await store.uploads.addPiece(location, uploadId, 1, BODY)];
  bucket.server.seen.length = 0;
  const whole = { location, uploadId, pieces, sizeBytes };
  const head = () => store.head(location);
  await finishUpload(requests, head, whole, { ...BOUNDS, ...bounds });
  return key;
}

/** The number of these requests since the parts were uploaded. */
const asked = (method: "POST" | "HEAD"): number =>
  bucket.server.seen.filter((request) => request.method === method).length;

describe.runIf(isOwnServer)("the end of an upload", () => {
  test("needs one request, and a check of the result", async () => {
    const key = await upload();
    expect([asked("POST"), asked("HEAD")]).toEqual([1, 1]);
    expect(bucket.held.get(key).body).toEqual(BODY);
  });

  test("is awaited as long as white space arrives", async () => {
    bucket.server.endsUpload = withWhiteSpace(40, 50);
    const key = await upload({ silenceMs: 1000 });
    expect([asked("POST"), asked("HEAD")]).toEqual([1, 1]);
    expect(bucket.held.get(key).body).toEqual(BODY);
  });

  test("counts only when the object exists, whatever the endpoint answers", async () => {
    // It still copies after it has answered the second request, which succeeds.
    bucket.server.endsUpload = whileCopying(async () => {
      while (asked("POST") < 2) await setTimeout(1);
      const before = asked("HEAD");
      while (asked("HEAD") < before + 3) await setTimeout(1);
    });
    const key = await upload({ silenceMs: 50 });
    expect(asked("POST")).toBeGreaterThan(1);
    expect(bucket.held.get(key).body).toEqual(BODY);
  });

  test("is noticed even if the response never arrives", async () => {
    bucket.server.endsUpload = async function* (ending) {
      ending.complete();
      await new Promise<never>(() => undefined);
      yield "";
    };
    const key = await upload({ pollMs: 20 });
    expect(asked("POST")).toBe(1);
    expect(bucket.held.get(key).body).toEqual(BODY);
  });

  test.each(["reset before", "answer lost", "cut", "short", "503"] as const)(
    'succeeds despite "%s"',
    async (fault) => {
      let ends = 0;
      bucket.proxy.plan = ({ method, url = "" }) =>
        method === "POST" && url.includes("uploadId") && ends++ === 0 ? fault : undefined;
      const key = await upload();
      expect(bucket.proxy.faultCounts.get(fault)).toBe(1);
      expect(bucket.held.get(key).body).toEqual(BODY);
    },
  );

  test("may fail after the status 200: a temporary error causes another try", async () => {
    bucket.server.endsUpload = withRefusal("InternalError", 2);
    const key = await upload();
    expect(asked("POST")).toBe(3);
    expect(bucket.held.get(key).body).toEqual(BODY);
  });

  test("may fail after the status 200 with a permanent error", async () => {
    bucket.server.endsUpload = withRefusal("InvalidPart", Number.POSITIVE_INFINITY);
    const error = await errorFrom(upload());
    expect(error.code).toBe("OUTPUT_FAILED");
    expect(error.message).toContain("InvalidPart");
    expect(asked("POST")).toBe(1);
  });

  test("fails if there is another object", async () => {
    const error = await errorFrom(upload({}, BODY.length + 1));
    expect(error.code).toBe("OUTPUT_FAILED");
    expect(error.message).toContain("it has 9 bytes and not 10 bytes");
    bucket.server.endsUpload = async function* (ending) {
      ending.complete();
      yield "<CompleteMultipartUploadResult><ETag>other</ETag></CompleteMultipartUploadResult>";
    };
    expect((await errorFrom(upload())).message).toContain("and not other");
  });

  test("fails if neither the upload nor the object exists", async () => {
    bucket.server.endsUpload = async function* ({ uploadId }) {
      bucket.held.uploads.delete(uploadId);
      yield "<Error><Code>NoSuchUpload</Code></Error>";
    };
    const error = await errorFrom(upload());
    expect(error.code).toBe("OUTPUT_FAILED");
    expect(error.message).toContain("NoSuchUpload");
  });

  test("has a time limit, even if white space arrives for ever", async () => {
    bucket.server.endsUpload = withWhiteSpace(Number.POSITIVE_INFINITY, 20);
    const error = await errorFrom(upload({ totalMs: 500 }));
    expect(error.code).toBe("STORE_UNREACHABLE");
    expect(error.message).toContain("did not complete the upload within 500 ms");
  });
});

import { inspect } from "node:util";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { errorFrom } from "../../../../test/support/input-bytes.ts";
import { isOwnServer, TestBucket } from "../../../../test/support/s3/bucket.ts";
import { FAULTS } from "../../../../test/support/s3/fault-proxy.ts";
import { S3Store, type StoredObject } from "./s3-store.ts";

let bucket: TestBucket;
let store: S3Store;
beforeAll(async () => {
  bucket = await TestBucket.open();
  bucket.enter();
  const retryClock = { random: () => 0, wait: async () => undefined };
  store = new S3Store({ role: "write", retryClock });
});
afterEach(() => bucket.proxy.calm());
afterAll(() => bucket.close());

const at = (key: string) => ({ bucket: bucket.name, key });

describe("S3Store", () => {
  test("writes with a condition, and reports if it is not met", async () => {
    const body = Buffer.from("one");
    expect(await store.write(at("condition"), body, { absent: true })).toBe(true);
    expect(await store.write(at("condition"), body, { absent: true })).toBe(false);
    const { etag } = (await store.head(at("condition")))!;
    expect(await store.write(at("condition"), Buffer.from("two"), { etag })).toBe(true);
    expect(await store.write(at("condition"), Buffer.from("three"), { etag })).toBe(false);
    expect(await store.write(at("nothing"), body, { etag })).toBe(false);
    expect((await store.read(at("condition"), 100))?.text).toBe("two");
  });

  test.runIf(isOwnServer)(
    "writes and reads with conditions in the form that the server needs",
    async () => {
      const { server, held } = bucket;
      for (const [listsQuotes, wantsBareEtags] of [
        [true, true],
        [false, true],
        [false, false],
      ] as const) {
        server.listsQuotes = listsQuotes;
        held.wantsBareEtags = wantsBareEtags;
        const [one, two] = [Buffer.from("one"), Buffer.from("two")];
        await store.write(at("forms"), one);
        const listed = (await store.list(at("forms")).next()).value as StoredObject[];
        const signal = AbortSignal.timeout(10_000);
        const read = (etag: string) => store.open(at("forms"), etag, [0, 3], signal);
        for (const etag of [listed[0]!.etag, (await store.head(at("forms")))!.etag]) {
          for await (const chunk of (await read(etag)).body) expect(chunk).toEqual(one);
          expect(await store.write(at("forms"), two, { etag })).toBe(true);
          expect(await store.write(at("forms"), one, { etag })).toBe(false);
          await expect(read(etag)).rejects.toThrow("PreconditionFailed");
          await store.write(at("forms"), one);
        }
      }
      server.listsQuotes = true;
      held.wantsBareEtags = false;
    },
  );

  test("returns undefined for a missing object, and removes it without an error", async () => {
    expect(await store.head(at("absent"))).toBeUndefined();
    expect(await store.read(at("absent"), 100)).toBeUndefined();
    await store.remove(at("absent"));
    await store.uploads.abort(at("absent"), "upload-0");
  });

  test("refuses to read an object above the limit", async () => {
    await store.write(at("large"), Buffer.alloc(1000));
    expect((await errorFrom(store.read(at("large"), 999))).message).toContain(
      "more than 999 bytes",
    );
  });

  test.each(FAULTS)('reads and writes despite "%s"', async (fault) => {
    let struck = 0;
    bucket.proxy.plan = ({ method }) =>
      method === "DELETE" || struck++ % 2 === 1 ? undefined : fault;
    const key = at(`through ${fault}`);
    await store.write(key, Buffer.from("as it was"));
    expect((await store.read(key, 100))?.text).toBe("as it was");
    expect(bucket.proxy.faultCounts.get(fault)).toBe(2);
  });

  test("keeps the request out of errors, also out of their causes", async () => {
    const { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY } = bucket.env;
    bucket.proxy.plan = () => "503";
    const refused = await errorFrom(store.head(at("secret")));
    bucket.proxy.plan = () => "reset before";
    const broken = await errorFrom(store.head(at("secret")));
    for (const error of [refused, broken]) {
      const shown = inspect(error, { depth: 20, showHidden: true });
      expect(shown).toContain("STORE_UNREACHABLE");
      for (const word of [AWS_ACCESS_KEY_ID!, AWS_SECRET_ACCESS_KEY!, "authorization", "amz-sdk"]) {
        expect(shown.toLowerCase()).not.toContain(word.toLowerCase());
      }
    }
  });
});

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { errorFrom } from "../../../../../test/support/input-bytes.ts";
import { isOwnServer, TestBucket } from "../../../../../test/support/s3/bucket.ts";
import type { Archive } from "../../../../../test/support/s3/objects.ts";
import { findInputFiles } from "../../../find/find-input-files.ts";
import { openObject } from "../s3-ranges.ts";

const YEAR_MS = 365 * 24 * 3600 * 1000;

let bucket: TestBucket;
/** The prefix of a test; each has its own. */
let prefix = "";
let tests = 0;
beforeAll(async () => {
  bucket = await TestBucket.open();
  bucket.enter();
});
beforeEach(() => {
  prefix = `in-${tests++}/`;
});
afterEach(() => {
  Object.assign(bucket.server, { listsCopies: true, keysPerPage: 1000 });
});
afterAll(() => bucket.close());

/** Creates an object that was not read for a long time. */
async function put(name: string, archive?: Archive, ageMs = YEAR_MS): Promise<void> {
  await bucket.put(prefix + name, name);
  const object = bucket.held.get(prefix + name);
  object.modifiedMs -= ageMs;
  if (archive !== undefined) object.archive = archive;
}

const find = (name = "") => findInputFiles([bucket.url(prefix + name)], "/");

/** Counts the requests during the search for input. */
async function asked(method: string, call: () => Promise<unknown>): Promise<number> {
  bucket.server.seen.length = 0;
  await call();
  return bucket.server.seen.filter((request) => request.method === method).length;
}

describe.runIf(isOwnServer)("an archived object", () => {
  test.each(["GLACIER", "DEEP_ARCHIVE", "INTELLIGENT_TIERING"] as const)(
    "of the class %s is reported during planning, below a prefix, for a glob and by its own name",
    async (storageClass) => {
      await put("a");
      await put("b", { storageClass });
      for (const name of ["", "*", "b"]) {
        const error = await errorFrom(find(name));
        expect(error.code).toBe("INPUT_UNREADABLE");
        expect(error.message).toContain(`Cannot read ${bucket.url(`${prefix}b`)}: it is archived`);
        expect(error.message).toContain("Restore it first (`aws s3api restore-object`)");
      }
      expect(await find("a")).toHaveLength(1);
    },
  );

  test("is reported with the number of archived objects", async () => {
    for (const name of ["a", "b", "c"]) await put(name, { storageClass: "GLACIER" });
    expect((await errorFrom(find())).message).toContain(
      "; 3 objects of the input are in an archive",
    );
  });

  test("that is being restored is reported as such", async () => {
    await put("a", { storageClass: "GLACIER", copy: "under way" });
    for (const name of ["", "a"]) {
      const { message } = await errorFrom(find(name));
      expect(message).toContain("a copy of it is still being restored from the archive. Run the");
    }
  });

  test("that has been restored is read", async () => {
    for (const storageClass of ["GLACIER", "DEEP_ARCHIVE", "INTELLIGENT_TIERING"] as const) {
      await put(storageClass, { storageClass, copy: "there" });
    }
    const files = await find();
    expect(files).toHaveLength(3);
    const [file] = files;
    const source = openObject(file!, 0, file!.sizeBytes);
    const target = Buffer.alloc(100);
    const count = await source.read(target, 0, 100);
    expect(target.toString("utf8", 0, count)).toBe("DEEP_ARCHIVE");
    source.close();
  });

  test("needs a request only if lists do not contain restored copies", async () => {
    bucket.server.keysPerPage = 2;
    for (const name of ["a", "b", "c", "d"]) {
      await put(name, { storageClass: "GLACIER", copy: "there" });
    }
    expect(await asked("HEAD", find)).toBe(0);
    // The first page is requested twice.
    expect(await asked("GET", find)).toBe(3);
    bucket.server.listsCopies = false;
    expect(await asked("HEAD", find)).toBe(4);
  });

  test("of intelligent tiering is checked only if it is old enough", async () => {
    await put("young", { storageClass: "INTELLIGENT_TIERING", copy: "there" }, YEAR_MS / 12);
    await put("old", { storageClass: "INTELLIGENT_TIERING", copy: "there" });
    expect(await asked("HEAD", find)).toBe(1);
  });

  test("that was archived after planning is reported by the task", async () => {
    await put("a");
    const [file] = await find();
    bucket.held.get(`${prefix}a`).archive = { storageClass: "GLACIER" };
    const source = openObject(file!, 0, file!.sizeBytes);
    const error = await errorFrom(Promise.resolve(source.read(Buffer.alloc(10), 0, 10)));
    expect(error.code).toBe("INPUT_UNREADABLE");
    expect(error.message).toContain("it is archived");
    source.close();
  });
});

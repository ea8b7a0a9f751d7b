import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe } from "vitest";
import { TestBucket } from "../../../test/support/s3/bucket.ts";
import { storeSuite } from "../../../test/support/store-suite.ts";
import { WebServer } from "../../../test/support/web-server.ts";
import { WebHdfsServer } from "../../../test/support/webhdfs-server.ts";
import { HdfsStore } from "./hdfs/hdfs-store.ts";
import { parseHdfsUrl } from "./hdfs/hdfs-url.ts";

describe("a disk", () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), "sheaf-disk-")));
  afterAll(() => rmSync(root, { recursive: true }));
  storeSuite({ folder: (name) => mkdtempSync(join(root, name)) });
});

describe("S3", async () => {
  const bucket = await TestBucket.open();
  bucket.enter();
  afterAll(() => bucket.close());
  storeSuite({ folder: (name) => bucket.url(name) });
});

describe("HDFS", async () => {
  const server = await WebHdfsServer.start();
  afterAll(() => server.stop());
  storeSuite({
    async folder(name) {
      await new HdfsStore(parseHdfsUrl(server.url), { role: "write" }).makeFolder(`/${name}`);
      return `${server.url}/${name}`;
    },
  });
});

describe.each([{}, { noRanges: true }])("a web server with %j", async (habits) => {
  const server = await WebServer.start();
  server.habits = habits;
  afterAll(() => server[Symbol.asyncDispose]());
  storeSuite({
    folder: (name) => server.url(name),
    put: (url, text) => void server.files.set(url.slice(server.url().length), text),
  });
});

/** A real HDFS passes the tests of every store. */

import { afterAll, beforeAll } from "vitest";
import { HdfsStore } from "../../../src/files/stores/hdfs/hdfs-store.ts";
import { parseHdfsUrl } from "../../../src/files/stores/hdfs/hdfs-url.ts";
import { storeSuite } from "../../support/store-suite.ts";
import { TestHadoop } from "./test-hadoop.ts";

let hadoop: TestHadoop;
beforeAll(async () => {
  hadoop = await TestHadoop.start({});
  Object.assign(process.env, hadoop.environment);
});
afterAll(() => hadoop?.[Symbol.asyncDispose]());

storeSuite({
  async folder(name) {
    const store = new HdfsStore(parseHdfsUrl("hdfs:///"), { role: "write" });
    await store.makeFolder(`/${name}`);
    return store.url(`/${name}`);
  },
});

import { expect, test } from "vitest";
import { resolveOptions } from "../../engine/plan/options.ts";
import { findInputFiles } from "../find/find-input-files.ts";
import { refuseOtherStore } from "./other-stores.ts";
import { uploadTargetAt } from "./remote-stores.ts";

test.each([
  ["gs://bucket/logs", "Write s3://bucket/logs, set AWS_ENDPOINT_URL="],
  ["abfss://box@account.dfs.core.windows.net/logs", "write s3://box/logs."],
  ["wasbs://box@account.blob.core.windows.net/logs", "/mnt/data/logs"],
  ["dbfs:/mnt/logs", "Write /dbfs/mnt/logs."],
  ["dbfs:/Volumes/a/b", "Write /Volumes/a/b."],
  ["viewfs://all/logs", "Write the hdfs:// URL"],
])("%s is refused with advice, as an input and as an output", async (url, advice) => {
  await expect(findInputFiles([url], "/")).rejects.toThrow(advice);
  expect(() => resolveOptions({ output: url })).toThrow(advice);
});

test("refuseOtherStore accepts paths that only look alike", () => {
  for (const path of ["gs", "gs:x", "./gs://x", "dbfs/x"]) refuseOtherStore(path);
});

test("s3a:// is S3", () => {
  expect(uploadTargetAt("s3a://bucket/key")).toEqual({ bucket: "bucket", key: "key" });
});

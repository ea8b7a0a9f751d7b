/** Only `src/files/stores` knows which stores there are, and what their URLs begin with. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const SOURCE = join(import.meta.dirname, "../../src");
/** The copy of the masters' history exists only on S3. */
const HISTORY_COPY = /(copied-runs|history-copy|history-url|master-history|group\/group)\.ts$/;

const outside = readdirSync(SOURCE, { recursive: true, encoding: "utf8" })
  .map((name) => name.replaceAll("\\", "/"))
  .filter((name) => /(?<!\.test)\.tsx?$/.test(name) && !name.startsWith("files/stores/"));

function filesWith(pattern: RegExp): string[] {
  return outside.filter((name) => pattern.test(readFileSync(join(SOURCE, name), "utf8")));
}

test("no other file imports the code of a remote store", () => {
  const importers = filesWith(/"[./\w]*\/stores\/(?!disk\/)[\w-]+\//);
  expect(importers.filter((name) => !HISTORY_COPY.test(name))).toEqual([]);
});

test("no other file asks what a URL begins with", () => {
  const asks = /is(S3|Hdfs)Url|(\/\^[(?:]*|(startsWith\(|=== )")(s3|hdfs|s?webhdfs)/;
  expect(filesWith(asks)).toEqual([]);
  const web = filesWith(/(\/\^[(?:]*|startsWith\(")https?/);
  expect(web.filter((name) => /^(api|files|formats|engine|local)\//.test(name))).toEqual([]);
});

/** Tests the search for the first record of a segment, which continues where the last one ended. */

import { renameSync, utimesSync } from "node:fs";
import { expect, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { record } from "../../../test/support/warc-file.ts";
import { findRecordStart } from "./find-record.ts";

test("findRecordStart begins again in a file that is replaced with the same size and time", async () => {
  const [short, long] = [record("resource", "a"), record("resource", "a".repeat(100))];
  const files = { "a.warc": Buffer.concat([short, long]), next: Buffer.concat([long, short]) };
  using folder = new InputFolder(files);
  for (const name of Object.keys(files)) utimesSync(folder.at(name), 1e9, 1e9);
  const secondRecord = async () => findRecordStart((await folder.find("a.warc"))[0]!, short.length);
  expect(await secondRecord()).toBe(short.length);
  renameSync(folder.at("next"), folder.at("a.warc"));
  expect(await secondRecord()).toBe(long.length);
});

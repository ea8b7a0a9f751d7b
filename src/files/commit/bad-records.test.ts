import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { BAD_RECORD, errorOf, OutputFolder } from "../../../test/support/output-folder.ts";
import { BAD_RECORDS_BYTES_MAX } from "../../base/limits.ts";
import { BadRecords, writeBadRecords } from "./bad-records.ts";

let folder: OutputFolder;
beforeEach(() => {
  folder = new OutputFolder();
});
afterEach(() => folder.remove());

test("BadRecords keeps complete records up to a limit, and excerpts of the others", () => {
  const bad = new BadRecords({ phase: "map", task: 0 });
  const half = new Uint8Array(BAD_RECORDS_BYTES_MAX / 2);
  const origin = { ordinal: 0, file: "f", offset: 0, excerpt: "e" };
  const rooms: number[] = [];
  for (const bytes of [half, half, undefined]) {
    bad.add(origin, "error", (bytesMax) => {
      rooms.push(bytesMax);
      return bytes;
    });
  }
  bad.add(origin, "error", () => {
    throw new TypeError("Converting circular structure to JSON");
  });
  expect(rooms).toEqual([BAD_RECORDS_BYTES_MAX, BAD_RECORDS_BYTES_MAX / 2, 0]);
  expect(bad.list.map(({ content }) => content)).toEqual([half, half, undefined, undefined]);
  expect(bad.list[3]).toMatchObject({ phase: "map", task: 0, excerpt: "e", error: "error" });
});

describe("writeBadRecords", () => {
  test("writes a line of JSON for each record, with fields in a fixed order", () => {
    const path = join(folder.around, "map-00003.ndjson");
    const { error, ...rest } = BAD_RECORD;
    writeBadRecords(path, [BAD_RECORD, { error: "second", ...rest }]);
    const lines = readFileSync(path, "utf8").split("\n");
    expect(lines).toHaveLength(3);
    expect(lines[1]).toBe(
      '{"phase":"map","task":3,"file":"logs/2024.txt","offset":4294967297,' +
        '"record":"half a \\"line","error":"second"}',
    );
  });

  test("writes binary data as base64, and only an excerpt of large records", () => {
    const path = join(folder.around, "map-00003.ndjson");
    const content = Uint8Array.of(0x63, 0x61, 0x66, 0xe9);
    const bad = { ...BAD_RECORD, excerpt: "caf\uFFFD" };
    writeBadRecords(path, [
      { ...bad, content },
      { ...bad, content: undefined },
    ]);
    const [first, second] = readFileSync(path, "utf8").split("\n");
    expect(first).toContain('"excerpt":"caf\uFFFD","base64":"Y2Fm6Q==","error"');
    expect(second).toContain('"excerpt":"caf\uFFFD","error"');
  });

  test("writes no file without records", () => {
    const path = join(folder.around, "map-00003.ndjson");
    writeBadRecords(path, []);
    expect(existsSync(path)).toBe(false);
  });

  test("a removed folder is OUTPUT_FAILED, and a full disk is NO_SPACE", () => {
    const path = join(folder.around, "gone", "x.ndjson");
    expect(errorOf(() => writeBadRecords(path, [BAD_RECORD])).code).toBe("OUTPUT_FAILED");
    if (!existsSync("/dev/full")) return;
    expect(errorOf(() => writeBadRecords("/dev/full", [BAD_RECORD])).code).toBe("NO_SPACE");
  });
});

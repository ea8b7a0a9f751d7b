import { expect, test } from "vitest";
import { inputFile, splitOf } from "../../../../test/support/input-bytes.ts";
import { splitFromWire, splitToWire } from "./input.ts";

test("a split arrives without the properties of files that are only valid on the planning machine", () => {
  const sent = splitOf(inputFile(10, { inode: 7, inodeChangedMs: 1.5 }));
  expect(splitFromWire("split", splitToWire(sent))).toEqual(splitOf(inputFile(10)));
});

test("a split says whether a file is compressed, or leaves that to its reader", () => {
  for (const about of [
    { isPlain: true },
    { isPlain: false },
    { members: "a/*.csv" },
    { isUnsized: true },
    { partition: "" },
    { partition: "day=2026-01-31/shop=7" },
    {},
  ]) {
    const sent = splitOf(inputFile(10, about));
    expect(splitFromWire("split", splitToWire(sent))).toEqual(sent);
  }
});

import { expect, test, vi } from "vitest";
import { inputFile, readingOf, splitOf } from "../../../../test/support/input-bytes.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { LineBlocks } from "./line-blocks.ts";

const LINE_BYTES_MAX = 4_000_000;
const PIECE_BYTES = 16_000;

/** Returns only a small piece at a time, like a source that decompresses. */
function inPieces(bytes: Buffer): Reading {
  const { blockBytes, open } = readingOf(bytes, 1024);
  return {
    blockBytes,
    open(...place) {
      const source = open(...place);
      const read = source.read.bind(source);
      source.read = (target, start, end) => read(target, start, Math.min(end, start + PIECE_BYTES));
      return source;
    },
  };
}

test.each([
  ["within the limit", LINE_BYTES_MAX, false],
  ["over the limit", 3 * LINE_BYTES_MAX, true],
])("a line %s is searched for its end once, in however many pieces it comes", (...line) => {
  const [, lineBytes, tooLong] = line;
  using first = vi.spyOn(Buffer.prototype, "indexOf");
  using last = vi.spyOn(Buffer.prototype, "lastIndexOf");
  const split = splitOf(inputFile(lineBytes));
  const reading = inPieces(Buffer.alloc(lineBytes, "x"));
  const rules = {
    lineBytesMax: LINE_BYTES_MAX,
    keepsMark: false,
    exact: false,
    takesAnyByte: false,
  };
  const blocks = new LineBlocks(split, reading, rules);
  expect(blocks.fill()).toBe(true);
  expect(blocks.tooLong).toBe(tooLong);
  expect(blocks.fill()).toBe(false);
  const searched = [...first.mock.contexts, ...last.mock.contexts] as Buffer[];
  const searchedBytes = searched.reduce((sum, { length }) => sum + length, 0);
  expect(searchedBytes).toBeLessThan(2 * lineBytes);
});

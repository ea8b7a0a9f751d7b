import * as fc from "fast-check";
import { ByteWriter } from "hyparquet-writer";
import { deltaBinaryPack, deltaByteArray } from "hyparquet-writer/src/delta.js";
import { expect, test } from "vitest";
import { decodeValues } from "./decode-values.ts";

function decoded(writer: ByteWriter, count: number) {
  const page = Buffer.from(writer.getBuffer());
  const values = decodeValues(page, count, "DELTA_BYTE_ARRAY", { type: "BYTE_ARRAY" });
  return Array.from({ length: count }, (_, index) => `${values.at(index)}`);
}

test("DELTA_BYTE_ARRAY gives each value its prefix and its suffix", async () => {
  const part = fc.constantFrom("", "a", "é", "https://", "x".repeat(130), "y".repeat(600));
  const text = fc.array(part, { maxLength: 4 }).map((parts) => parts.join(""));
  await fc.assert(
    fc.property(fc.array(text, { minLength: 1, maxLength: 200, size: "max" }), (texts) => {
      const writer = new ByteWriter();
      deltaByteArray(
        writer,
        texts.sort().map((it) => Buffer.from(it)),
      );
      expect(decoded(writer, texts.length)).toEqual(texts);
    }),
  );
});

test.each([
  [[0, 3], [2, 1], "a prefix is longer than its value"],
  [[0, 1], [2, 2], "ends"],
  [[0, 1], [2, -1], "ends"],
])("it refuses the prefixes %j with the suffixes %j of 3 bytes", (prefixes, lengths, words) => {
  const writer = new ByteWriter();
  for (const numbers of [prefixes, lengths]) deltaBinaryPack(writer, numbers, "INT32");
  writer.appendBytes(Buffer.from("abc"));
  expect(() => decoded(writer, 2)).toThrow(words);
});

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { onFastPath } from "../../../test/support/fast-paths.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { readWtf8, writeWtf8 } from "./wtf8.ts";

test("a frequent length gets its own reader, which leaves all but ASCII to the decoder", () => {
  const lengths: number[] = [];
  onFastPath("medium texts", (length) => lengths.push(length));
  const writer = new ByteWriter();
  const copy = (text: string) => {
    writer.position = 3;
    writeWtf8(writer, text);
    return readWtf8(writer.bytes, 3, writer.position);
  };
  for (let length = 12; length <= 41; length++) {
    const ascii = "0123456789abcdefghijklmnopqrstuvwxyz\0\x7f ~ABC".slice(-length);
    for (let i = 0; i < 20_000; i++) copy(ascii);
    const others = ["é", "\ud800", "\u{1f600}"].flatMap((it) =>
      Array.from(ascii.slice(Buffer.byteLength(it) - 1), (_, at) => {
        return ascii.slice(0, at) + it + ascii.slice(at + Buffer.byteLength(it));
      }),
    );
    expect([ascii, ...others].map(copy)).toEqual([ascii, ...others]);
  }
  // Other tests of this process may have made some.
  expect(lengths.length).toBeGreaterThan(0);
});

test("a short text is decoded as Node decodes it, also with invalid bytes", async () => {
  const edges = [0x41, 0x7f, 0x80, 0x9f, 0xa0, 0xbf, 0xc1, 0xc2, 0xdf, 0xe0, 0xe1, 0xef, 0xf0];
  const piece = fc.oneof(
    fc.constantFrom(...edges).map((byte) => [byte]),
    fc.constantFrom(..."é\u07ff\u0800東\ufeff\ufffd😀").map((it) => [...Buffer.from(it)]),
  );
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 5 }), (pieces) => {
      const bytes = Buffer.from([0xc2, ...pieces.flat(), 0x80]);
      expect(readWtf8(bytes, 1, bytes.length - 1)).toBe(
        bytes.toString("utf8", 1, bytes.length - 1),
      );
    }),
    { numRuns: 5000 },
  );
});

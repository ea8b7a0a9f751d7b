import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { readBare, readFlat, writeFlat } from "./flat-json.ts";

const text = fc.oneof(fc.string({ maxLength: 4 }), fc.constantFrom("", "0", "é", "__proto__"));
const decimal = fc.tuple(fc.maxSafeInteger(), fc.nat(18)).map(([n, places]) => n / 10 ** places);
const field = fc.oneof(
  ...[text, decimal, fc.double(), fc.integer().map((n) => n / 100)],
  fc.constantFrom<unknown>(true, false, null, -0, undefined, [1], {}),
);
const objects = fc.array(fc.tuple(text, field), { maxLength: 4 }).map(Object.fromEntries);

test("flat objects are written and read as JSON.stringify and JSON.parse do", async () => {
  let [written, read] = [0, 0];
  await fc.assert(
    fc.property(objects, (object) => {
      const json = JSON.stringify(object);
      const writer = new ByteWriter(4);
      if (writeFlat(writer, object) && ++written)
        expect(Buffer.from(writer.written()).toString()).toBe(json);
      const found = readFlat(Buffer.from(`1${json}1`), 1, 1 + Buffer.byteLength(json));
      if (found !== undefined && ++read)
        expect(Object.entries(found)).toEqual(Object.entries(JSON.parse(json)));
    }),
    { numRuns: 2000 },
  );
  expect(Math.min(written, read)).toBeGreaterThan(400);
});

test("objects that JSON.stringify treats in its own way are left to it", () => {
  const odd = [{ toJSON: () => 1, a: 1 }, Object.create({ a: 1 }), new Map(), Object(1), ["a"]];
  expect(odd.filter((object) => writeFlat(new ByteWriter(), object))).toEqual([]);
});

test("text that is no JSON gives no value", () => {
  const bare = ["", "-", "01", "1.", ".5", "1.2.3", "1e", "0x1", "-true", "nul"];
  const values = bare.map((text) => readBare(Buffer.from(text), 0, text.length));
  const texts = ['{"a":1,}', '{"a"1}', '{"a":"b}', '{"a":"b"c}', "{a:1}", '{"a":}', '{"a"}'];
  values.push(...texts.map((text) => readFlat(Buffer.from(text), 0, text.length)));
  expect(values.filter((value) => value !== undefined)).toEqual([]);
});

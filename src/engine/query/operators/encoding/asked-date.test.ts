import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { AskedDate, askedPlacesOf } from "./asked-date.ts";
import { RecordDecoder } from "./record-decoder.ts";
import { RecordEncoder } from "./record-encoder.ts";

const METHODS = Object.getOwnPropertyNames(AskedDate.prototype).filter(
  (it) => it !== "constructor",
);

test("an AskedDate answers as its Date does", async () => {
  const days = fc.integer({ min: -5000, max: 30_000 }).map((day) => new Date(day * 86_400_000));
  const answers = (date: object) => METHODS.map((name) => Reflect.get(date, name).call(date));
  await fc.assert(
    fc.property(fc.oneof(fc.date({ noInvalidDate: true }), days), (date) => {
      expect(answers(new AskedDate(date.getTime()))).toEqual(answers(date));
    }),
    { numRuns: 1000 },
  );
});

test("a decoder gives one only at the places that are asked", () => {
  const [encoder, to, at] = [new RecordEncoder(), new ByteWriter(), new Date(5)];
  const inner = { at, other: at };
  for (let i = 0; i < 100; i++) encoder.write(to, [inner, { at, inner, list: [inner] }], {});
  const [decoder, reader] = [new RecordDecoder(encoder.shapes), new ByteReader(to.bytes)];
  const places = askedPlacesOf(["0.at", "1.inner.other"].map((it) => it.split(".")));
  const last = Array.from({ length: 100 }, () => decoder.readAsked(reader, places)).at(-1);
  const asked = expect.any(AskedDate);
  expect(last).toEqual([
    { at: asked, other: at },
    { at, inner: { at, other: asked }, list: [inner] },
  ]);
  expect(reader.position).toBe(to.position);
});

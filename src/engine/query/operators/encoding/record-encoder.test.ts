import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { onFastPath } from "../../../../../test/support/fast-paths.ts";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { FineDate } from "../../../../base/fine-date.ts";
import { RecordCopier, RecordDecoder } from "./record-decoder.ts";
import { RecordEncoder } from "./record-encoder.ts";

const SITE = {};
const copy = (record: unknown) => new RecordCopier().copy(record, SITE);

const records = fc.anything({
  withBigInt: true,
  withDate: true,
  withMap: true,
  withSet: true,
  withNullPrototype: true,
  withTypedArray: true,
  key: fc.oneof(fc.constantFrom("a", "__proto__", "constructor", '"', "0", "\u2028"), fc.string()),
  stringUnit: fc.oneof(fc.string({ unit: "binary", maxLength: 1 }), fc.constant("\ud800")),
});

describe("RecordEncoder", () => {
  test("gives back equal records, also once their shapes have generated readers", async () => {
    await fc.assert(
      fc.property(fc.array(records), (some) => {
        const [encoder, writer] = [new RecordEncoder(), new ByteWriter()];
        const all = Array.from({ length: 40 }, () => some).flat();
        for (const record of all) encoder.write(writer, record, SITE);
        const decoder = new RecordDecoder(JSON.parse(JSON.stringify(encoder.shapes)));
        const reader = new ByteReader(writer.bytes, 0, writer.position);
        expect(all.map(() => decoder.read(reader))).toEqual(all);
        expect(reader.position).toBe(writer.position);
      }),
      { numRuns: 40 },
    );
  });

  test("finds texts that repeat, and tells those apart that have the same bytes as code units", () => {
    const texts = ["Ã©", "é", "", "a", "b", "ab", "ba", "\ud800", "x".repeat(41)];
    const all = Array.from({ length: 80_000 }, (_, n) => ({
      same: n < 600 ? texts[n % texts.length] : texts[2 + (n % 5)],
      other: n % 3 ? `t${n}` : [-n, n / 2, n][(n % 9) / 3],
    }));
    const [encoder, writer] = [new RecordEncoder(), new ByteWriter()];
    for (const record of all) encoder.write(writer, record, SITE);
    const [decoder, reader] = [new RecordDecoder(encoder.shapes), new ByteReader(writer.bytes)];
    let found = 0;
    onFastPath("recent texts", (count) => {
      found += count;
    });
    expect(JSON.stringify(all.map(() => decoder.read(reader)))).toBe(JSON.stringify(all));
    expect(found).toBeGreaterThan(0);
  });

  test("keeps what JSON loses", () => {
    const record = {
      zero: -0,
      gone: undefined,
      numbers: [Number.NaN, 63, 64, 65_536, -1, 2 ** 31, 2n ** 64n, -(2n ** 63n)],
      long: "é".repeat(200),
      bytes: [Buffer.from("a"), new Float32Array([0.5])],
    };
    expect(copy(record)).toStrictEqual(record);
  });

  test("keeps the digits of a time after its millisecond", () => {
    const json = JSON.stringify(copy([new FineDate(-1, 123_000), new FineDate(0, 1)]));
    expect(json).toBe('["1969-12-31T23:59:59.999123Z","1970-01-01T00:00:00.000000001Z"]');
  });

  test("bounds its shapes if objects serve as dictionaries", () => {
    const [encoder, writer] = [new RecordEncoder(), new ByteWriter()];
    const all = Array.from({ length: 20_000 }, (_, n) => ({ [`word ${n}`]: { [n]: n } }));
    for (const record of all) encoder.write(writer, record, SITE);
    expect(JSON.stringify(encoder.shapes).length).toBeLessThan(64 * 1024);
    const [decoder, reader] = [new RecordDecoder(encoder.shapes), new ByteReader(writer.bytes)];
    expect(all.map(() => decoder.read(reader))).toEqual(all);
  });

  test("names the field that is no record", () => {
    const circle: { inner: unknown[] } = { inner: [] };
    circle.inner.push(circle);
    expect(() => copy({ a: { b: [1, new URL("http://a")] } })).toThrow(
      "a.b[1] is of the class URL",
    );
    expect(() => copy({ f() {} })).toThrow("its field f is a function");
    expect(() => copy(new Map([["k", Symbol()]]))).toThrow("get('k') is a symbol");
    expect(() => copy(circle)).toThrow("inner[0] holds an object that it is a part of");
    expect(() => copy({ later: Promise.resolve() })).toThrow("use mapAsync()");
  });
});

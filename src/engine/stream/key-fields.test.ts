import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { KeyFields } from "./key-fields.ts";
import { KeyedLines } from "./keyed-lines.ts";
import type { KeyRange, StreamJob } from "./stream-job.ts";

const field = (number: number, more: Partial<KeyRange> = {}): KeyRange => ({
  ...{ firstField: number, firstChar: 1, lastField: number, lastChar: 0 },
  ...{ isNumeric: false, isReverse: false, ...more },
});

const fieldsOf = (job: Partial<StreamJob>) =>
  new KeyFields({ fieldSeparator: "\t", order: [], partitionBy: [], ...job } as StreamJob);

function compare(order: KeyRange[], a: string, b: string): number {
  const [first, second] = [a, b].map((key) => {
    const [writer, bytes] = [new ByteWriter(), Buffer.from(key, "latin1")];
    fieldsOf({ order }).writeOrder(writer, bytes, 0, bytes.length);
    return writer.written();
  });
  return Buffer.compare(first!, second!);
}

test("writeOrder: sorts a field of text, and then one of numbers in reverse", async () => {
  const text = fc.string({
    unit: fc.constantFrom("a", "\0", "\x01", "\xff"),
    minLength: 1,
    maxLength: 3,
  });
  const key = fc.tuple(text, fc.stringMatching(/^-?[0-9]{1,3}(\.[0-9]{0,2})?$/));
  const order = [field(1), field(2, { isNumeric: true, isReverse: true })];
  await fc.assert(
    fc.property(key, key, fc.boolean(), ([a, x], [other, y], isSame) => {
      const b = isSame ? a : other;
      const expected = a === b ? Math.sign(Number(y) - Number(x)) + 0 : a < b ? -1 : 1;
      expect(compare(order, `${a}\t${x}`, `${b}\t${y}`)).toBe(expected);
    }),
    { numRuns: 2000 },
  );
});

test("writeOrder: keeps all digits, takes other text as 0, and puts a missing field first", () => {
  const order = [field(2, { isNumeric: true })];
  expect(compare(order, "k\t9007199254740993", "k\t9007199254740992")).toBe(1);
  expect(compare(order, "k\tnone", "k\t-0.0")).toBe(0);
  expect(compare(order, "k", "k\t-5")).toBe(-1);
  expect(compare([field(1, { firstChar: 2, lastChar: 3 })], "zabz", "aaba")).toBe(0);
});

test("partitionOf: hashes as Java does, with signed bytes", () => {
  const partitionOf = (job: Partial<StreamJob>, key: string) => {
    const lines = new KeyedLines({ separator: ":", fields: 1 }, undefined);
    lines.find(Buffer.from(`${key}\n`));
    return fieldsOf(job).partitionOf(lines, 0, Buffer.byteLength(key), 100_000);
  };
  expect(partitionOf({}, "é")).toBe((((31 - 61) * 31 - 87) & 0x7fffffff) % 100_000);
  const signed = new Int8Array(Buffer.from("größer als elf"));
  const sum = signed.reduce((before, byte) => (Math.imul(before, 31) + byte) | 0, 1);
  expect(partitionOf({}, "größer als elf")).toBe((sum & 0x7fffffff) % 100_000);
  expect(partitionOf({ partitionBy: [field(2)] }, "x\tab\ty")).toBe(97 * 31 + 98);
});

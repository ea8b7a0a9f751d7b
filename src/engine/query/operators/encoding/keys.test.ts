import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { KeyTable } from "../../../../base/bytes/key-table.ts";
import { FineDate } from "../../../../base/fine-date.ts";
import { identityOf, sorted } from "../../../../local/model-values.ts";
import { Decimal } from "../../../../types/decimal.ts";
import { writeKey, writeSortKey } from "./keys.ts";

const SITE = {};

const near = fc.tuple(
  fc.constantFrom(0, 8, 32, 48, 50, 53, 64, 100),
  fc.integer({ min: -2, max: 2 }),
  fc.constantFrom(1, -1),
);
const part = fc.oneof(
  fc.double(),
  near.map(([bits, more, sign]) => sign * (2 ** bits + more / 2)),
  near.map(([bits, more, sign]) => BigInt(sign) * (2n ** BigInt(bits) + BigInt(more))),
  fc.string({ unit: fc.constantFrom("\0", "\x01", "a", "é", "\uffff", "😀"), maxLength: 3 }),
  fc.constantFrom(null, undefined, true, false, 0, -0),
  fc.date(),
  fc
    .tuple(fc.constantFrom(-1, 0, 2 ** 42 - 1, 8e15), fc.nat(4))
    .map(([ms, n]) => new FineDate(ms, 500 * n)),
  // Decimals at, just above and just below numbers and bigints.
  fc
    .tuple(near, fc.constantFrom("0", "0.00", "1e-30", "-1e-30", "2e-30", "0.1"))
    .map(([[bits, more, sign], rest]) =>
      Decimal.from(2n ** BigInt(bits))
        .plus(more / 2)
        .times(sign)
        .plus(rest),
    ),
);
const key = fc.oneof(part, fc.array(part, { maxLength: 2 }));

function bytesOf(write: (writer: ByteWriter) => void): Buffer {
  const writer = new ByteWriter();
  write(writer);
  return Buffer.from(writer.written());
}

describe("keys", () => {
  test("sort as the model does, in both directions", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(key, key), { maxLength: 30 }),
        fc.tuple(fc.boolean(), fc.boolean()),
        (pairs, descending) => {
          const encoded = (pair: unknown[]) =>
            bytesOf((writer) => {
              for (const at of [0, 1]) writeSortKey(writer, pair[at], descending[at]!, SITE);
            });
          const orders = descending.map((isDescending, at) => ({ by: String(at), isDescending }));
          expect([...pairs].sort((a, b) => Buffer.compare(encoded(a), encoded(b)))).toEqual(
            sorted(pairs, orders),
          );
        },
      ),
      { numRuns: 300 },
    );
  });

  test("sort by value where numbers, bigints and decimals lie close together", async () => {
    const all = (await fc.sample(part, { numRuns: 3000 })).map(
      (it) => [it, bytesOf((to) => writeKey(to, it, SITE))] as const,
    );
    const expected = sorted(all, [{ by: "0", isDescending: false }]);
    expect(
      all.sort((a, b) => Buffer.compare(a[1], b[1])).findIndex((it, at) => it !== expected[at]),
    ).toBe(-1);
  });

  test("get one number in a table exactly if the model takes them for equal", async () => {
    const few = fc.constantFrom(null, undefined, 1, 1n, "1", "a", [], ["a"], {});
    const any = fc.oneof(key, fc.dictionary(fc.constantFrom("a", "b", "c"), few));
    await fc.assert(
      fc.property(fc.array(any, { minLength: 600, maxLength: 600 }), (keys) => {
        const [table, numbers] = [new KeyTable(), new Map<string, number>()];
        for (const each of keys) {
          const bytes = bytesOf((writer) => writeKey(writer, each, SITE));
          if (!numbers.has(identityOf(each))) numbers.set(identityOf(each), numbers.size);
          expect(table.add(bytes, bytes.length)).toBe(numbers.get(identityOf(each)));
        }
      }),
      { numRuns: 10 },
    );
  });
});

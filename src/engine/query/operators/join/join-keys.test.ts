import fc from "fast-check";
import { expect, it } from "vitest";
import { rowRange } from "../../../../api/batch.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { FineDate } from "../../../../base/fine-date.ts";
import { Decimal } from "../../../../types/decimal.ts";
import { writeOrderedKey } from "../encoding/keys.ts";
import { Budget } from "../vectors/store.ts";
import { Vector } from "../vectors/vector.ts";
import { joinKeys } from "./join-keys.ts";
import { KeyFilter } from "./key-filter.ts";
import { KeyIndex } from "./key-index.ts";

const small = fc.integer({ min: -2, max: 40 });
const FINE_DECIMAL = new Decimal(10n ** 20n + 1n, 20);
const scalars: fc.Arbitrary<unknown>[] = [
  small,
  fc.nat(3),
  fc.constantFrom(undefined, -0, 1, 1.5, 2 ** 31 - 1, -(2 ** 31), 2 ** 31, 2 ** 60, 1e6),
  fc.constantFrom(0n, 1n, 2n ** 31n, 2n ** 60n, 2n ** 60n + 1n),
  fc.constantFrom(2n ** 53n + 1n, -(2n ** 53n) - 1n, 2n ** 63n - 1n, -(2n ** 63n), 2n ** 60n + 1n),
  fc.constantFrom<unknown>(2n ** 64n + 1n, new Decimal(10n * 2n ** 60n + 10n, 1), FINE_DECIMAL),
  fc.constantFrom<unknown>(new Decimal(150n, 2), new Decimal(10n, 1), Number.NaN, null, true),
  fc.constantFrom("", "1", "é", undefined),
  fc.constantFrom(new Date(0), new Date(1), new FineDate(1, 0), new FineDate(1, 2000)),
];
const kinds = [...scalars, ...scalars.map((it) => fc.tuple(it, fc.nat(1)))];
const columns = fc.oneof(...[...kinds, fc.oneof(...kinds)].map((it) => fc.array(it)));

function columnOf(values: readonly unknown[]) {
  const vector = new Vector();
  for (const value of values) vector.add(value);
  return [vector.slice(0, values.length), rowRange(0, values.length)] as const;
}

function identityOf(key: unknown): string | undefined {
  const bytes = new ByteWriter();
  return writeOrderedKey(bytes, key, {}) ? bytes.written().join() : undefined;
}

it("an index finds exactly the equal keys, and a filter passes them, as rows and as columns", () => {
  let [matches, dropped] = [0, 0];
  fc.assert(
    fc.property(columns, columns, (build, probe) => {
      const [index, filter] = [new KeyIndex(new Budget()), new KeyFilter(build.length)];
      index.add(joinKeys.ofColumn(...columnOf(build)), rowRange(0, build.length));
      filter.add(joinKeys, rowRange(0, build.length));
      index.finish();
      const [column, rows] = columnOf(probe);
      const [firsts, to] = [rows.slice(), rows.slice()];
      index.find(joinKeys.ofColumn(column, rows), rows, firsts, to);
      const hashes = rows.map((row) => joinKeys.hashAt(row));
      const quick = column.kind === "number" ? filter.selectNumbers(column.values, rows, to) : null;
      const passed = to.subarray(0, quick ?? filter.select(joinKeys, rows, to));
      for (const [row, key] of probe.entries()) {
        const [found, identity]: [number[], unknown] = [[], identityOf(key) ?? null];
        for (let at = firsts[row]!; at >= 0; at = index.nexts?.[at] ?? -1) found.push(at);
        expect(found).toEqual([...build.keys()].filter((at) => identityOf(build[at]) === identity));
        const passes = filter.mayHave(joinKeys.ofValue(key), 0);
        expect([passes, joinKeys.hashAt(0)]).toEqual([passed.includes(row), hashes[row]]);
        expect(passes || found.length === 0).toBe(true);
        if (passes && /^(number|bigint)$/.test(typeof key))
          expect(filter.mayHaveBetween(Number(key), Number(key))).toBe(true);
        matches += found.length;
        dropped += Number(!passes);
      }
    }),
    { numRuns: 1500 },
  );
  expect(Math.min(matches, dropped)).toBeGreaterThan(300);
});

it("a filter passes few other keys, and any value that is no key", () => {
  const filter = new KeyFilter(20_000);
  for (let n = 0; n < 20_000; n++) filter.add(joinKeys.ofValue([n, n % 7]), rowRange(0, 1));
  let passed = 0;
  for (let n = 0; n < 20_000; n++) passed += Number(filter.mayHave(joinKeys.ofValue([n, 8]), 0));
  expect(passed).toBeLessThan(300);
  expect(filter.mayHave(joinKeys.ofValue({}), 0)).toBe(true);
});

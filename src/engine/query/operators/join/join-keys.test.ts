import * as fc from "fast-check";
import { expect, it } from "vitest";
import { seededNumbers } from "../../../../../test/support/random-source.ts";
import { rowRange } from "../../../../api/batch.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { FineDate } from "../../../../base/fine-date.ts";
import { Decimal } from "../../../../types/decimal.ts";
import { writeOrderedKey } from "../encoding/keys.ts";
import { Budget, ReusingBudget } from "../vectors/store.ts";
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

it("an index finds exactly the equal keys, and a filter passes them, as rows and as columns", async () => {
  let [matches, dropped] = [0, 0];
  await fc.assert(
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

it("an index finds integers of any range and order, also in used or shared memory", () => {
  const next = seededNumbers(1);
  const pick = <T>(...all: T[]) => all[Math.floor(next() * all.length)]!;
  let matches = 0;
  for (let round = 0; round < 250; round++) {
    const size = pick(1, 31, 32, 33, 1000, 2 ** 16, 2 ** 16 + 1, 200_000, 2 ** 32);
    const start = pick(-(2 ** 31), -size, -7, 0, 2 ** 31 - size);
    const least = Math.max(-(2 ** 31), Math.min(start, 2 ** 31 - size));
    const some = (length: number) =>
      Array.from({ length }, () => least + Math.floor(next() * size));
    const drawn = [least + size - 1, least, ...some(round % 25 ? pick(0, 40, 3000) : 110_000)];
    const build: unknown[] = pick([...drawn], [...new Set(drawn.toSorted((a, b) => a - b))]);
    if (next() < 0.3) build.splice(pick(0, build.length >> 1, build.length), 0, undefined);
    const [budget, isSet] = [new ReusingBudget(pick(0, 50, build.length)), next() < 0.3];
    const [own, shared] = [new KeyIndex(budget), new KeyIndex(new Budget())];
    const expected = new Map<unknown, number[]>();
    for (let first = 0; first < build.length; first += 1001) {
      const [column, all] = columnOf(build.slice(first, first + 1001));
      const rows = pick(all, all.subarray(1), round % 2 ? all : all.filter((row) => row % 9 > 0));
      for (const [at, row] of rows.entries()) {
        const key = build[first + row];
        if (!expected.has(key)) expected.set(key, []);
        expected.get(key)!.push(own.count + at);
      }
      own.add(joinKeys.ofColumn(column, rows), rows);
    }
    own.finish(pick(0, 2 ** 20), isSet);
    shared.adopt(own.share());
    const near = [least, least + size - 1].flatMap((key) =>
      [0, -1, 1, 0.5, 32, 2 ** 31, 2 ** 32, -(2 ** 32)].map((step) => key + step),
    );
    const probe = [...near, -0, Infinity, ...drawn.slice(0, 40), ...some(41)];
    const [[column, rows], index] = [columnOf(probe), pick(own, shared)];
    const [firsts, to] = [rows.slice(), rows.slice()];
    const numbers = { values: Float64Array.from(probe), shift: 0 };
    const count =
      pick(index, undefined)?.findNumbers(numbers, rows, firsts, to) ??
      index.find(joinKeys.ofColumn(column, rows), rows, firsts, to);
    const wanted = probe.map((key) => expected.get(key) ?? []);
    const found = Array.from(firsts, (first) => {
      const all: number[] = [];
      for (let at = first; at >= 0; at = index.nexts?.[at] ?? -1) all.push(at);
      return all;
    });
    const shown = (all: number[][]) => (isSet ? all.map((it) => it.length > 0) : all).join(" ");
    expect(shown(found), `round ${round}`).toBe(shown(wanted));
    expect(to.subarray(0, count)).toEqual(rows.filter((row) => wanted[row]!.length > 0));
    matches += count;
    budget.release();
  }
  expect(matches).toBeGreaterThan(5000);
});

it("an index finds strings that are unique up to any batch, in used or shared memory", async () => {
  const odd = fc.constantFrom<unknown>("new", "k7", undefined, 7, ["k7", 1]);
  const property = fc.property(odd, fc.nat(4000), fc.boolean(), (other, place, isShared) => {
    const build: unknown[] = Array.from({ length: 4000 }, (_, at) => `k${at}`);
    build.splice(place, 0, other);
    const budget = new ReusingBudget(place % 2 ? build.length : 0);
    const [own, shared] = [new KeyIndex(budget), new KeyIndex(new Budget())];
    const filter = new KeyFilter(build.length);
    for (let first = 0; first < build.length; first += 700) {
      const [column, rows] = columnOf(build.slice(first, first + 700));
      own.add(joinKeys.ofColumn(column, rows), rows);
      filter.add(joinKeys, rows);
    }
    own.finish();
    if (isShared) shared.adopt(own.share());
    const [index, names] = [isShared ? shared : own, build.map(String)];
    const many = Array.from({ length: 2100 }, (_, at) => (at % 7 ? `no${at}` : `k${2 * at}`));
    for (const probe of [["k7"], [other], many, [...many, other]]) {
      const [column, rows] = columnOf(probe);
      const firsts = rows.slice();
      index.find(joinKeys.ofColumn(column, rows), rows, firsts, rows.slice());
      const expected = probe.map((it) =>
        it && !/^no/.test(`${it}`) ? names.indexOf(`${it}`) : -1,
      );
      expect([...firsts]).toEqual(expected);
      const passed = firsts.subarray(0, filter.select(joinKeys, rows, firsts));
      expect(passed).toEqual(rows.filter((row) => filter.mayHave(joinKeys, row)));
      expect(rows.every((row) => expected[row]! < 0 || passed.includes(row))).toBe(true);
    }
    const second = other === "k7" ? names.lastIndexOf("k7") : undefined;
    expect(index.nexts?.[names.indexOf("k7")]).toBe(second);
    budget.release();
  });
  await fc.assert(property, { numRuns: 40 });
});

it("a filter passes few other keys, and any value that is no key", () => {
  const filter = new KeyFilter(20_000);
  for (let n = 0; n < 20_000; n++) filter.add(joinKeys.ofValue([n, n % 7]), rowRange(0, 1));
  let passed = 0;
  for (let n = 0; n < 20_000; n++) passed += Number(filter.mayHave(joinKeys.ofValue([n, 8]), 0));
  expect(passed).toBeLessThan(300);
  expect(filter.mayHave(joinKeys.ofValue({}), 0)).toBe(true);
});

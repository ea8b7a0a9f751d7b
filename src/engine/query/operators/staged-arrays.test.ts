/** Holds each user of `kernels/staging.ts` to its loop in JavaScript, which runs outside a slot. */

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { onFastPath } from "../../../../test/support/fast-paths.ts";
import { type Column, rowRange, valueAt } from "../../../api/batch.ts";
import { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
import { mixHash } from "../../../base/bytes/hash.ts";
import type { FastPath } from "../../../base/fast-paths.ts";
import { borrowSlotMemory, isSwitchedOff, returnSlotMemory } from "../../../kernels/slot-memory.ts";
import { castColumn } from "./batches/cast-column.ts";
import { columnOf, listOf, textAt } from "./batches/columns.ts";
import {
  gatherDoubles,
  gatherInts,
  gatherPlaces,
  gatherShorts,
  gatherWidened,
} from "./batches/gather.ts";
import { narrowRows } from "./batches/integers.ts";
import { findBuckets, toTargets } from "./join/bucket-keys.ts";
import { joinKeys } from "./join/join-keys.ts";
import { JoinTable, Probe } from "./join/join-table.ts";
import { KeyFilter } from "./join/key-filter.ts";
import { scatterWords } from "./vectors/store.ts";
import { Vector } from "./vectors/vector.ts";

function inSlot<T>(run: () => T): T {
  const memory = borrowSlotMemory(1024 * 1024);
  try {
    return run();
  } finally {
    returnSlotMemory(memory);
  }
}

async function agree<T>(paths: FastPath[], cases: fc.Arbitrary<T>, run: (given: T) => unknown) {
  const calls = paths.map(() => 0);
  for (const [index, path] of paths.entries()) onFastPath(path, () => calls[index]!++);
  await fc.assert(
    fc.property(cases, (given) => void expect(inSlot(() => run(given))).toEqual(run(given))),
    { numRuns: 200 },
  );
  expect(Math.min(...calls)).toBeGreaterThan(5);
}

const numbers = (values: Float64Array): Column => ({ kind: "number", values, mayLack: true });
const random = (seed: number, below: number) => (mixHash(seed) >>> 0) % below;
const ODD = [-0, 0.5, 1e-300, Number.NaN, 2 ** 31, -(2 ** 31) - 1, 2 ** 32, 1e13, 2 ** 53, 1 / 0];

/** `keys` are int32. `values` lie among and around them, and one may be odd. */
const batches = fc
  .record({
    length: fc.integer({ min: 250, max: 1400 }),
    least: fc.constantFrom(0, 37, -500, -(2 ** 31), 2 ** 31),
    step: fc.constantFrom(1, 2, 61),
    ascend: fc.boolean(),
    odd: fc.option(fc.constantFrom(...ODD), { freq: 2 }),
    first: fc.nat(9),
    share: fc.constantFrom(1, 1, 2),
    seed: fc.nat(),
  })
  .map(({ length, least, step, ascend, odd, first, share, seed }) => {
    const start = Math.min(least, 2 ** 31 - 1 - step * (length - 1));
    const keyAt = (index: number) => start + step * index;
    const keys = Float64Array.from({ length }, (_, i) =>
      keyAt(ascend ? i : random(seed + i, length)),
    );
    const values = keys.map((_, i) => keyAt(random(seed - i, length + 4) - 2) + (i % 5 ? 0 : 1));
    if (odd !== null) values[seed % 2 ? length - 1 : random(seed, length)] = odd;
    const rows = rowRange(first, length).filter((row) => random(seed ^ row, share) === 0);
    return { keys, values, rows, all: rowRange(0, length) };
  });

describe.skipIf(isSwitchedOff())("with staged arrays", () => {
  it("narrowRows accepts the same integers", async () => {
    await agree(["staged integers"], batches, ({ values, rows }) => {
      const to = new Int32Array(values.length);
      return narrowRows(values, rows, to) && rows.map((row) => to[row]!);
    });
  });

  it("castColumn finds the same digits", async () => {
    await agree(["staged digits"], fc.tuple(batches, fc.nat(18)), ([{ values, rows }, scale]) => {
      const decimals = numbers(values.map((it) => it / 100));
      const cast = castColumn(decimals, rows, { to: "unscaled", scale });
      const digits = cast.kind === "values" ? cast.padded?.unscaled : cast;
      return [cast.kind, digits && Array.from(rows, (row) => valueAt(digits, row))];
    });
  });

  it("strings give the chunk that they give one by one", async () => {
    const sizes = [
      fc.constantFrom(5, 100_000),
      fc.constantFrom(0, 0, 2, 300),
      fc.boolean(),
    ] as const;
    const paths: FastPath[] = ["staged texts", "packed texts", "batch dictionary", "short texts"];
    await agree(paths, fc.tuple(batches, ...sizes), ([{ all, rows }, different, gap, isCoded]) => {
      // In half of the cases, some of the later ones are long.
      const lengthOf = (row: number) => (row % 6) * (row > 90 && all.length % 2 ? 4 : 1);
      const texts = Array.from(all, (row) => `${random(row, different)}`.repeat(lengthOf(row)));
      const bytes = Buffer.from(texts.join("-".repeat(gap)));
      const places = new Int32Array(2 * all.length);
      for (let row = 0, start = 0; row < all.length; start += texts[row++]!.length + gap)
        places.set([start, row % 12 ? texts[row]!.length : -1], 2 * row);
      const codes = isCoded ? all.toReversed() : undefined;
      const at = (row: number) => textAt(bytes, places, codes?.[row] ?? row);
      const [batched, single] = [new Vector(), new Vector()];
      for (const some of [rows, all]) {
        // So many different ones end a dictionary.
        for (let n = 0; some === rows && different > 5 && n < 600; n++)
          for (const it of [batched, single]) it.add(`${n}`);
        batched.append({ kind: "text", bytes, places, codes, at }, some);
        for (const row of some) single.add(at(row));
      }
      const [chunk, plain] = [batched, single].map((vector) => {
        const to = new ByteWriter();
        if (gap === 2) vector.scatter(rowRange(0, vector.length).toReversed());
        vector.encode(0, vector.length, to);
        return Buffer.from(to.written());
      });
      expect(chunk!.equals(plain!)).toBe(true);
      const decoded = Vector.of(batched.layout);
      decoded.decode(new ByteReader(chunk), batched.length);
      return [chunk, Array.from(all, (row) => decoded.at(row)).join()];
    });
  });

  it("a table finds the same rows", async () => {
    const cases = fc.tuple(batches, fc.boolean(), fc.constantFrom(0, 0, 6));
    await agree(["staged index", "staged probes"], cases, ([batch, isSet, shift]) => {
      const [table, keys, { all }] = [new JoinTable(), numbers(batch.keys), batch];
      table.add(joinKeys.ofColumn(keys, all).shifted(all, shift), keys, all);
      table.index.finish(0, isSet);
      const probe = new Probe(isSet ? "semiJoin" : "join", 0);
      // A table is copied only after some batches.
      return Array.from({ length: 4 }, () => [
        probe.find(table, numbers(batch.values), batch.rows, shift)!.join(),
        batch.rows.map((row) => probe.firsts[row]!).join(),
      ]);
    });
  });

  it("a runtime filter has the same bitmap", async () => {
    await agree(["staged filter"], batches, ({ keys, values, rows, all }) => {
      const filter = new KeyFilter(keys.length);
      filter.add(joinKeys.ofColumn(numbers(keys.map((it) => it + 3)), all), all);
      filter.add(joinKeys.ofColumn(numbers(keys), rows), rows);
      const count = filter.select(joinKeys.ofColumn(numbers(values), all), all, all.slice());
      return [count, filter.bitmap?.join()];
    });
  });

  it("a shuffle puts rows into the same buckets, in the same order", async () => {
    const cases = fc.tuple(batches, fc.integer({ min: 6, max: 10 }));
    await agree(["staged buckets", "staged targets"], cases, ([{ values, all }, bits]) => {
      const [buckets, ends] = [all.slice(), new Int32Array(2 ** bits + 1)];
      findBuckets(joinKeys.ofColumn(numbers(values), all), bits, buckets);
      toTargets(buckets, ends);
      return [buckets.join(), ends.join()];
    });
  });

  it("scatterWords moves all bits, also of the most values that fit", () => {
    let staged = 0;
    onFastPath("staged scatter", () => staged++);
    for (const length of [256, 8193, 2 ** 20, 2 ** 20 + 1]) {
      const words = new Int32Array(2 * length).map((_, i) => mixHash(i));
      const expected = new BigInt64Array(words.buffer).toReversed();
      const targets = new Int32Array(length).map((_, i) => length - 1 - i);
      inSlot(() => scatterWords(words, targets));
      expect(Buffer.from(words.buffer)).toEqual(Buffer.from(expected.buffer));
    }
    expect(staged).toBe(3);
  });

  it("each gather copies the same values, and leaves those between its rows", async () => {
    const cases = fc.tuple(batches, fc.constantFrom(0, 0, -1, 5000));
    await agree(["staged gather"], cases, ([{ values, rows, all }, odd]) => {
      const indices = all.map((row) => random(row, all.length)).with(99, odd);
      const ints = () => new Int32Array(2 * all.length).fill(7);
      const to = [ints(), ints(), ints(), values.slice(), values.slice()] as const;
      gatherInts(Int32Array.from(values), indices, rows, to[0]);
      gatherShorts(Uint16Array.from(values), indices, rows, to[1]);
      gatherPlaces(new Int32Array(values.buffer), indices, rows, to[2]);
      gatherDoubles(values, indices, rows, to[3]);
      gatherWidened(Int32Array.from(values), indices, rows, to[4]);
      return to.join();
    });
  });

  it("gatherWidened reads the right table when several displace each other", () => {
    let staged = 0;
    onFastPath("staged gather", () => staged++);
    const tables = [1, 2, 3].map((n) => new Int32Array(400_000).map((_, i) => mixHash(i + n)));
    const indices = rowRange(0, 30_000).map((row) => random(row, 400_000));
    const [rows, to] = [rowRange(5, 30_000).filter((row) => row % 7), new Float64Array(30_000)];
    inSlot(() => {
      for (let turn = 0; turn < 30; turn++) {
        const table = tables[turn % 3]!;
        gatherWidened(table, indices, rows, to);
        expect(rows.every((row) => to[row] === table[indices[row]!])).toBe(true);
      }
    });
    expect(staged).toBeGreaterThan(5);
    expect(staged).toBeLessThan(27);
  });

  it("-0 is the key 0, alone and in a pair", () => {
    const keysOf = (zero: number) => {
      const one = numbers(new Float64Array(300).fill(zero, 7));
      return [one, columnOf(listOf([one, one]))].map((column) => {
        const { forms, lows, highs } = joinKeys.ofColumn(column, rowRange(0, 300));
        return [forms[7], lows[7], highs[7]];
      });
    };
    expect(inSlot(() => keysOf(-0))).toEqual(keysOf(0));
  });
});

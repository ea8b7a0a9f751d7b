import * as fc from "fast-check";
import { expect, it } from "vitest";
import { onFastPath } from "../../../../../test/support/fast-paths.ts";
import { type Column, EACH_ITEM, rowRange, valueAt } from "../../../../api/batch.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { FineDate } from "../../../../base/fine-date.ts";
import { Decimal } from "../../../../types/decimal.ts";
import type { Projection } from "../../physical/projections.ts";
import { batchOf, ChunkReader, writeChunk } from "./chunks.ts";
import { Projector } from "./projector.ts";
import { RowBuffer } from "./row-buffer.ts";
import { Vector } from "./vector.ts";

const odd = fc.constantFrom<unknown>(
  ...[undefined, undefined, null, -0, Number.NaN, 2n ** 70n, "\ud800", "x".repeat(9000), true],
  ...[
    new FineDate(5, 7),
    new FineDate(5, 7000),
    -(2n ** 63n),
    [1, [2]],
    { b: 1 },
    new Set([1]),
    new Decimal(1n, 3),
  ],
);
const mostly = (usual: fc.Arbitrary<unknown>) =>
  fc.oneof({ arbitrary: usual, weight: 100 }, { arbitrary: odd, weight: 1 });
const fields = {
  a: mostly(fc.integer()),
  b: mostly(fc.constantFrom("", "a", "é😀", null)),
  c: mostly(fc.date({ noInvalidDate: true })),
  g: mostly(fc.nat(999).map((nanos) => new FineDate(17e11, nanos % 3 ? nanos * 1000 : nanos))),
  d: mostly(fc.bigInt(-5n, 5n)),
  e: mostly(fc.boolean()),
  f: mostly(fc.bigInt(-(10n ** 15n), 10n ** 15n).map((digits) => new Decimal(digits, 2))),
  h: mostly(fc.array(mostly(fc.constantFrom("a", "é", undefined)), { maxLength: 3 })),
  i: mostly(fc.array(mostly(fc.nat(9).map((n) => ({ n, all: [n] }))), { maxLength: 2 })),
};
const whole = fc.record(fields, { noNullPrototype: true });
const namesOf = (names: string[]) =>
  fc.tuple(whole, fc.shuffledSubarray(names)).map(([all, some]) => {
    const more = some.map((name) => [name, name in {} ? 1 : Reflect.get(all, name)]);
    return Object.fromEntries([["g", all.g], ...more]);
  });
// Few shapes, more than a vector takes, and a name that it refuses.
const records = fc
  .constantFrom(
    whole,
    whole,
    ...["ab7", "abcdef", "b"].map((it) => namesOf([...it])),
    namesOf(["a", "valueOf"]),
  )
  .chain((given) => {
    const record = fc.option(given, { nil: undefined });
    const pair = mostly(fc.tuple(mostly(fc.double()), mostly(record)));
    return fc.array(pair, { maxLength: 400, size: "max" });
  });
const projections = fc.constantFrom<Projection>(
  "all",
  "all",
  [],
  [[EACH_ITEM, [["i", [[EACH_ITEM, [["n", "all"]]]]]]]],
  [
    [
      "1",
      [
        ["b", "all"],
        ["a", "all"],
      ],
    ],
  ],
);

/** It shows the order of fields, and tells a lacking one from `undefined`. */
const namesIn = (values: unknown[]) =>
  JSON.stringify(values, (_, it) => (Object(it) === it ? it : 0));

function vectorOf(values: readonly unknown[]): Vector {
  const vector = new Vector();
  for (const value of values) vector.add(value);
  return vector;
}

function valuesOf(column: Column, count: number): unknown[] {
  return Array.from({ length: count }, (_, row) => valueAt(column, row));
}

function chunksOf(
  fill: (buffer: RowBuffer) => void,
  size = { rowsMax: 300, bytes: 4000 },
): Buffer[] {
  const chunks: Buffer[] = [];
  const buffer = new RowBuffer(size, (vector) => {
    const to = new ByteWriter();
    writeChunk(to, vector);
    chunks.push(Buffer.from(to.written()));
  });
  fill(buffer);
  buffer.flush();
  return chunks;
}

it("rows and batches of any size give the same chunks, which hold the projected records", async () => {
  let [appended, shaped, listed] = [0, 0, 0];
  onFastPath("stored lists", (rows) => {
    listed += rows;
  });
  onFastPath("stored shapes", (rows) => {
    shaped += rows;
  });
  await fc.assert(
    fc.property(records, fc.integer({ min: 1, max: 90 }), projections, (all, size, projection) => {
      const projector = new Projector(projection);
      const expected = all.map((each) => projector.value(each));
      const byRows = chunksOf((buffer) => {
        for (const each of expected) buffer.add(each, {});
      });
      const byBatches = chunksOf((buffer) => {
        for (let start = 0; start < all.length; start += size) {
          const batch = vectorOf(all.slice(start, start + size));
          const column = projector.column(batch.slice(0, batch.length));
          const left = buffer.append(column, rowRange(0, batch.length));
          for (const row of left) buffer.add(valueAt(column, row), {});
          appended += batch.length - left.length;
        }
      });
      expect(Buffer.concat(byBatches).equals(Buffer.concat(byRows))).toBe(true);
      const reader = new ChunkReader();
      const read = byRows.flatMap((bytes) => {
        const chunk = reader.read(bytes, 0);
        return valuesOf(chunk.slice(0, chunk.length), chunk.length);
      });
      expect([read, namesIn(read)]).toEqual([expected, namesIn(expected)]);
    }),
    { numRuns: 80 },
  );
  expect(Math.min(shaped, listed)).toBeGreaterThan(100);
  expect(appended).toBeGreaterThan(1000);
});

it("a vector gathers its values in any order", async () => {
  await fc.assert(
    fc.property(records, fc.nat(60), (given, count) => {
      const all = given.slice(0, count);
      const indices = Int32Array.from(all.keys(), (index) => (index * 6) % all.length);
      const column = vectorOf(all).gather(indices, rowRange(0, all.length));
      const expected = Array.from(indices, (index) => all[index]);
      const read = valuesOf(column, all.length);
      expect([read, namesIn(read)]).toEqual([expected, namesIn(expected)]);
    }),
    { numRuns: 30 },
  );
});

it("lists keep their items when they are moved, and when these exceed a batch", () => {
  const all = Array.from({ length: 300 }, (_, n) => ({
    list: n % 9 ? Array.from({ length: n }, (_, at) => ({ n, text: `${at}` })) : undefined,
  }));
  const [vector, rows] = [vectorOf(all), rowRange(0, all.length)];
  expect(valuesOf(vector.slice(0, 300), 300)).toEqual(all);
  vector.scatter(rows.toReversed());
  const [to, reader] = [new ByteWriter(), new ChunkReader()];
  for (const first of [0, 200]) {
    to.position = 0;
    writeChunk(to, vector, first);
    const [chunk, again] = [reader.read(Buffer.from(to.written()), 0), new ByteWriter()];
    // A join that spills writes its chunks again.
    writeChunk(again, chunk);
    expect(Buffer.compare(again.written(), to.written())).toBe(0);
    const read = chunk.slice(0, 300 - first);
    expect(valuesOf(read, 300 - first)).toEqual(all.toReversed().slice(first));
  }
  const copy = Vector.of(vector.layout);
  copy.adopt(vector.share(), 300);
  for (const count of [50, 300])
    expect(valuesOf(copy.gather(rows.toReversed(), rowRange(0, count)), count)).toEqual(
      all.slice(0, count),
    );
});

it("chunks keep a dictionary of few strings, and have the same bytes if they come from one", () => {
  const texts = Array.from({ length: 2000 }, (_, at) =>
    at % 9 === 0 ? undefined : at < 1500 ? "é".repeat(at % 5) : `${at}`,
  );
  const chunks = chunksOf((buffer) => {
    for (const text of texts) buffer.add(text, {});
  });
  const [reader, read, areCoded] = [new ChunkReader(), [] as unknown[], [] as boolean[]];
  const again = chunksOf((buffer) => {
    for (const bytes of chunks) {
      const chunk = reader.read(bytes, 0);
      const column = chunk.slice(0, chunk.length);
      areCoded.push(column.kind === "text" && column.codes !== undefined);
      read.push(...valuesOf(column, chunk.length));
      buffer.append(column, rowRange(0, chunk.length));
    }
  });
  expect(read).toEqual(texts);
  expect([areCoded[0], areCoded.at(-1)]).toEqual([true, false]);
  expect(again).toEqual(chunks);
});

it("a vector keeps its strings when they outgrow its dictionary, in a batch or singly", () => {
  for (const width of [1, 100]) {
    const texts = Array.from({ length: 5000 }, (_, n) =>
      n % 9 ? `${n >> 1}`.padEnd(width) : undefined,
    );
    const [single, batched] = [vectorOf(texts), new Vector()];
    batched.append(single.slice(0, texts.length), rowRange(0, texts.length));
    expect(valuesOf(batched.slice(0, texts.length), texts.length)).toEqual(texts);
    expect(batched.budget).toEqual(single.budget);
  }
});

it("a column that has outgrown a dictionary begins no other, whatever the batches are", async () => {
  const size = { rowsMax: 1000, bytes: 50_000 };
  // The long values end a chunk early, so a batch sees the names of the next one.
  const all = Array.from({ length: 4000 }, (_, n) => ({
    name: n >= 1700 && n < 1800 ? `${n}`.padEnd(2000) : "a",
    kind: n >= 1500 && n < 1600 ? "k".repeat(1000) : "k",
  }));
  const chunks = chunksOf((buffer) => {
    for (const each of all) buffer.add(each, {});
  }, size);
  const coded = chunks.map((bytes) =>
    batchOf(new ChunkReader().read(bytes, 0)).columns.map((it) => "codes" in it && !!it.codes),
  );
  expect([coded[0], coded.at(-2)]).toEqual([
    [true, true],
    [false, true],
  ]);
  const column = vectorOf(all).slice(0, all.length);
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: all.length }), (step) => {
      const again = chunksOf((buffer) => {
        for (let at = 0; at < all.length; at += step)
          for (const row of buffer.append(column, rowRange(at, Math.min(all.length, at + step))))
            buffer.add(all[row], {});
      }, size);
      expect(again).toEqual(chunks);
    }),
    { numRuns: 20 },
  );
});

it("scattered values keep bytes that spell a NaN", () => {
  const nan = [1, 0, 0, 0, 0, 0, 0xf0, 0x7f];
  const all = Array.from({ length: 64 }, (_, n) =>
    Uint8Array.from([...Array(n % 16).fill(7), ...nan]),
  );
  const [vector, to] = [vectorOf(all), new ByteWriter()];
  vector.scatter(Int32Array.from(all.keys()).reverse());
  writeChunk(to, vector);
  const chunk = new ChunkReader().read(to.bytes, 0);
  expect(all.map((_, at) => chunk.at(at))).toEqual(all.toReversed());
});

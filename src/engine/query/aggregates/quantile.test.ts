import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
import { KeptValues } from "../operators/shuffle/kept-values.ts";
import { interpolate } from "./aggregate.ts";
import { quantile } from "./quantile.ts";

test("a quantile is that of the sorted values, also if they are in a file", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sheaf-quantile-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const value = fc.oneof(fc.double(), fc.integer({ min: -3, max: 3 }));
  const tasks = fc.array(fc.array(value, { minLength: 1, maxLength: 60 }), { minLength: 1 });
  const share = fc.constantFrom(0, 0.1, 0.5, 0.75, 1);
  await fc.assert(
    fc.property(tasks, share, fc.constantFrom(0, 200, 1e6), (lists, share, bytes) => {
      const warn = vi.fn();
      const room = {
        pieceBytes: 1000,
        bytes,
        openSpill: () => new KeptValues(join(folder, "values"), 0),
        onAlive() {},
        warn,
      };
      const foldOf = () =>
        quantile.accumulator({ kind: "quantile", share } as MeasureNode, room as never);
      const [mapped, reduced] = [foldOf(), foldOf()];
      for (const group of lists.keys()) mapped.start(group);
      for (const [group, list] of lists.entries()) for (const it of list) mapped.add(group, it);
      reduced.start(0);
      for (const group of lists.keys()) {
        const writer = new ByteWriter();
        const numbers: number[] = [];
        mapped.write(group, {
          bytes: writer,
          number: (it) => numbers.push(it),
          value() {},
          none() {},
        });
        reduced.merge({
          bytes: new ByteReader(writer.bytes),
          number: () => numbers.shift()!,
          value() {},
        });
      }
      const sorted = Float64Array.from(lists.flat(), (it) => it + 0).sort();
      const at = share * (sorted.length - 1);
      const [low, high] = [sorted[Math.floor(at)]!, sorted[Math.ceil(at)]!];
      expect(reduced.finish()).toBe(interpolate(low, high, at % 1));
      expect(warn).toHaveBeenCalledTimes(sorted.includes(Number.NaN) ? 1 : 0);
      reduced.close!();
      expect(readdirSync(folder)).toEqual([]);
    }),
    { numRuns: 60, examples: [[[[1, Number.NaN], [2]], 0.75, 0]] },
  );
});

test.each([
  [1, 4, 2.5],
  [-Infinity, 1, -Infinity],
  [1, Infinity, Infinity],
  [-1.7e308, 1.7e308, 0],
  [-Infinity, Infinity, NaN],
  [1, NaN, NaN],
])("the median of %d and %d is %d", (low, high, median) => {
  expect(interpolate(low, high, 0.5)).toBe(median);
});

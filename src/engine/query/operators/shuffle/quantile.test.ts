import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { Quantile } from "./quantile.ts";

test("a quantile is that of the sorted values, also if they are in a file", () => {
  const folder = mkdtempSync(join(tmpdir(), "sheaf-quantile-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const value = fc.oneof(fc.double(), fc.integer({ min: -3, max: 3 }));
  const tasks = fc.array(fc.array(value, { minLength: 1, maxLength: 60 }), { minLength: 1 });
  const share = fc.constantFrom(0, 0.1, 0.5, 0.75, 1);
  fc.assert(
    fc.property(tasks, share, fc.constantFrom(0, 200, 1e6), (lists, share, bytes) => {
      const room = { measures: 1, bytes, path: join(folder, "values"), onAlive() {} };
      const foldOf = () => new Quantile({ kind: "quantile", share } as MeasureNode, room);
      const [mapped, reduced] = [foldOf(), foldOf()];
      for (const group of lists.keys()) mapped.start(group);
      for (const [group, list] of lists.entries()) for (const it of list) mapped.add(group, it);
      reduced.start(0);
      for (const group of lists.keys()) {
        const writer = new ByteWriter();
        mapped.write(group, writer);
        reduced.merge({ value: new ByteReader(writer.bytes), read: () => undefined });
      }
      const sorted = Float64Array.from(lists.flat(), (it) => it + 0).sort();
      const at = share * (sorted.length - 1);
      const [low, high] = [sorted[Math.floor(at)]!, sorted[Math.ceil(at)]!];
      expect(reduced.result()).toBe(low === high ? low : low + (high - low) * (at % 1));
      reduced.close();
      expect(readdirSync(folder)).toEqual([]);
    }),
    { numRuns: 60 },
  );
});

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { borrowSlotMemory, returnSlotMemory } from "../../kernels/slot-memory.ts";
import type { MapTaskSpec } from "../task/task-spec.ts";
import type { StreamJob } from "./stream-job.ts";
import { PartLines, ShuffledLines } from "./stream-records.ts";

test("ShuffledLines: collects whole blocks as it does single lines, across spills", async () => {
  const directory = mkdtempSync(join(tmpdir(), "sheaf-shuffled-lines-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const line = fc.string({ unit: fc.constantFrom("a", "\t", "\xff", "b".repeat(63)) });
  const block = fc.array(line, { minLength: 1 }).map((lines) => `${lines.join("\n")}\n`);
  const blocks = fc.array(block, { minLength: 1, maxLength: 100, size: "max" });
  let spills = 0;
  await fc.assert(
    fc.property(blocks, fc.constantFrom(1, 2, 7), (texts, partitions) => {
      // With a separator of two bytes, no kernel takes the lines.
      const [one, other] = ["\t", "\t:"].map((separator) => {
        const job = { mapKey: { separator, fields: 1 }, order: [], partitionBy: [] };
        const memory = { memoryBytes: 16 * 1024 * 1024, recordsBytesMax: 4096 };
        const lines = new ShuffledLines(
          { ...job, fieldSeparator: "\t" } as unknown as StreamJob,
          { ...memory, partitions, directory, fileName: "map" } as unknown as MapTaskSpec,
          () => spills++,
        );
        for (const text of texts) {
          lines.add(Buffer.from(text.replace(/^([^\t\n]*)\t/gm, `$1${separator}`), "latin1"));
        }
        const { path, regions } = lines.collector.finish();
        const { outputRecords, outputBytes, spilledRecords } = lines.collector;
        const text = readFileSync(path, "latin1");
        lines.collector.discard();
        return { regions, outputRecords, outputBytes, spilledRecords, text };
      });
      expect(one).toEqual(other);
    }),
    { numRuns: 60 },
  );
  expect(spills).toBeGreaterThan(0);
});

test("PartLines: writes the same file with the kernel and without", async () => {
  const memory = borrowSlotMemory(1024 * 1024);
  const folder = mkdtempSync(join(tmpdir(), "sheaf-part-lines-"));
  onTestFinished(() => {
    returnSlotMemory(memory);
    rmSync(folder, { recursive: true });
  });
  const line = fc.string({ unit: fc.constantFrom("a", "\t", "\xff"), maxLength: 40 });
  const linesOf = (each: typeof line) => fc.array(each, { minLength: 1 });
  const keyed = line.map((text) => `${text}\t`);
  // A block that fills a pipe, or one with a line that the kernel's memory cannot hold.
  const block = fc.oneof(
    { weight: 1, arbitrary: fc.nat(1_500_000).map((length) => `${"x".repeat(length)}\n`) },
    {
      weight: 9,
      arbitrary: fc.oneof(linesOf(line), linesOf(keyed)).map((lines) => {
        const text = `${lines.join("\n")}\n`;
        return text.repeat(131_072 / text.length);
      }),
    },
  );
  const job = fc.record({
    outputSeparator: fc.constantFrom("\t", ",", "::"),
    compression: fc.constantFrom("none", "gzip"),
  });
  await fc.assert(
    fc.property(fc.array(block, { minLength: 6 }), job, (blocks, settings) => {
      const [one, other] = [memory, undefined].map((where) => {
        const [path, key] = [join(folder, "part"), { separator: "\t", fields: 1 }];
        const lines = new PartLines(path, settings as StreamJob, key, where);
        for (const text of blocks) {
          const room = lines.room && text.length <= lines.room.length ? lines.room : undefined;
          lines.add(room?.subarray(0, room.write(text, "latin1")) ?? Buffer.from(text, "latin1"));
        }
        return { ...lines.finish(), text: readFileSync(path, "latin1") };
      });
      expect(one).toEqual(other);
    }),
    { numRuns: 12 },
  );
});

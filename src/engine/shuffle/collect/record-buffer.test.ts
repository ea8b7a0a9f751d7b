import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import {
  anyKey,
  anyValue,
  type Encoded,
  encoded,
  readAll,
  shown,
  sorted,
  temporaryFolder,
} from "../../../../test/support/shuffle-model.ts";
import { code as sortCode } from "../../../kernels/generated/sort.ts";
import { SlotMemory } from "../../../kernels/slot-memory.ts";
import { hashPartitionOf, type PartitionOf, rangePartitionOf } from "../partition-of.ts";
import { RunWriter } from "../run-file/run-writer.ts";
import { RecordBuffer } from "./record-buffer.ts";

const folder = temporaryFolder();

function add(buffer: RecordBuffer, { key, value }: Encoded): boolean {
  return buffer.add(key, 0, key.length, value, 0, value.length);
}

/** A buffer of `bytes` bytes, which uses kernels or does not. */
function bufferOf(
  bytes: number,
  partitions = 1,
  partitionOf?: PartitionOf,
  kernels: "on" | "off" = "on",
): RecordBuffer {
  vi.stubEnv("SHEAF_KERNELS", kernels);
  const memory = new SlotMemory(bytes);
  expect(memory.kernel(sortCode) !== undefined).toBe(kernels === "on");
  const buffer = new RecordBuffer(memory, partitions, partitionOf);
  vi.unstubAllEnvs();
  return buffer;
}

/** The partitioners of a job: the built-in ones, and a function. */
function partitionersOf(partitions: number): PartitionOf[] {
  const boundaries = Array.from({ length: partitions - 1 }, (_, i) => {
    return Buffer.from([Math.floor(((i + 1) * 256) / partitions)]);
  });
  return [
    hashPartitionOf(partitions),
    rangePartitionOf(boundaries),
    (_bytes, start, end) => (end - start) % partitions,
  ];
}

describe("a record buffer", () => {
  for (const kernels of ["on", "off"] as const) {
    it(`returns records by partition, key and order of emission, kernels ${kernels}`, async () => {
      const records = fc.array(fc.record({ key: anyKey, value: anyValue }), { maxLength: 200 });
      await fc.assert(
        fc.property(
          fc.array(records, { minLength: 1, maxLength: 3 }),
          fc.integer({ min: 1, max: 50 }),
          fc.nat(2),
          (fillings, partitions, partitioner) => {
            const partitionOf = partitionersOf(partitions)[partitioner]!;
            const buffer = bufferOf(1 << 20, partitions, partitionOf, kernels);
            for (const filling of fillings) {
              buffer.clear();
              for (const record of filling) add(buffer, record);
              expect(buffer.count).toBe(filling.length);
              const ordered = buffer.sort();
              for (let partition = 0; partition < partitions; partition++) {
                const expected = filling.filter(
                  ({ key }) => partitionOf(key, 0, key.length) === partition,
                );
                expect(shown(readAll(ordered.source(partition)))).toEqual(shown(sorted(expected)));
              }
            }
          },
        ),
        { numRuns: 100 },
      );
    });
  }

  it("writes the same run with kernels and without", async () => {
    const records = fc.array(fc.record({ key: anyKey, value: anyValue }), { maxLength: 200 });
    const blocks = fc.constantFrom(1, 40, 300, 65_536);
    await fc.assert(
      fc.property(records, blocks, fc.integer({ min: 1, max: 9 }), (filling, block, partitions) => {
        const runs = (["on", "off"] as const).map((kernels) => {
          const buffer = bufferOf(1 << 20, partitions, hashPartitionOf(partitions), kernels);
          for (const record of filling) add(buffer, record);
          const ordered = buffer.sort();
          const run = new RunWriter(join(folder, kernels), block, buffer.memory);
          for (let partition = 0; partition < partitions; partition++) {
            ordered.writeTo(run, partition);
            run.endRegion();
          }
          return { regions: run.finish().regions, bytes: readFileSync(run.path, "latin1") };
        });
        expect(runs[0]).toEqual(runs[1]);
      }),
      { numRuns: 100 },
    );
  });

  it("accepts records until its memory is full, refuses the next one, and loses none", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 100, max: 4000 }),
        fc.iterator(fc.record({ key: anyKey, value: anyValue }), { minLength: Infinity }),
        (bytes, stream) => {
          const buffer = bufferOf(bytes);
          const taken: Encoded[] = [];
          let next: Encoded;
          for (;;) {
            next = stream.next().value as Encoded;
            if (!add(buffer, next)) break;
            taken.push(next);
          }
          const size = ({ key, value }: Encoded) => key.length + value.length;
          // Two lengths and an entry of the sort, a record.
          const overhead = 8 + 16;
          const used = taken.reduce((sum, record) => sum + size(record) + overhead, 0);
          expect(used).toBeLessThanOrEqual(bytes);
          expect(used + size(next) + overhead).toBeGreaterThan(bytes - 64);
          const ordered = buffer.sort();
          expect(shown(readAll(ordered.source(0)))).toEqual(shown(sorted(taken)));
        },
      ),
      { numRuns: 200 },
    );
  });

  it("accepts records from the block of input", () => {
    const memory = new SlotMemory(1 << 16);
    const buffer = new RecordBuffer(memory, 1, undefined);
    const { block } = memory;
    block.write("key and value, and more of it", 100);
    buffer.add(block, 100, 103, block, 104, 129);
    buffer.add(block, 100, 103, Buffer.from("own"), 0, 3);
    buffer.add(block, 108, 113, Buffer.alloc(9), 7, 7);
    block.fill("x");
    const ordered = buffer.sort();
    expect(shown(readAll(ordered.source(0)))).toEqual([
      "key=and value, and more of it",
      "key=own",
      "value=",
    ]);
  });

  it("copies a record whose key and value are parts of one buffer, or of two", () => {
    const buffer = bufferOf(4096);
    const line = Buffer.from("..key and value..");
    buffer.add(line, 2, 5, line, 5, 15);
    buffer.add(line, 2, 5, Buffer.from(line), 5, 15);
    buffer.add(line, 10, 15, line, 2, 5);
    line.fill("x");
    const ordered = buffer.sort();
    expect(shown(readAll(ordered.source(0)))).toEqual([
      "key= and value",
      "key= and value",
      "value=key",
    ]);
  });

  it("can be empty", () => {
    const buffer = bufferOf(1024, 3, hashPartitionOf(3));
    const ordered = buffer.sort();
    expect(readAll(ordered.source(2))).toEqual([]);
  });

  it("reports the size of its records", () => {
    const buffer = bufferOf(1024);
    add(buffer, encoded("abc", "de"));
    add(buffer, encoded("", "f"));
    expect(buffer.recordBytes).toBe(6);
  });
});

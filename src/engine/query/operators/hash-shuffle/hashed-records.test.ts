import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, it } from "vitest";
import { onFastPath } from "../../../../../test/support/fast-paths.ts";
import { type Column, rowRange } from "../../../../api/batch.ts";
import { zeroTaskCounters } from "../../../../api/results/counters.ts";
import { hashBytes } from "../../../../base/bytes/hash.ts";
import { isSwitchedOff } from "../../../../kernels/slot-memory.ts";
import { mergeRuns } from "../../../shuffle/merge/merge-runs.ts";
import { ProgressCells } from "../../../task/progress.ts";
import { ReduceMemory } from "../../../task/reduce/reduce-memory.ts";
import type { MapTaskSpec } from "../../../task/task-spec.ts";
import type { Operator } from "../../physical/operators.ts";
import { keyParts, valueParts } from "../batches/row-parts.ts";
import { writeKey } from "../encoding/keys.ts";
import type { FlowTask } from "../flow-task.ts";
import { BatchedSends } from "../shuffle/batched-sends.ts";
import { ShuffleGroups } from "../shuffle/shuffle-groups.ts";
import { ChannelWriter, ShuffleWriter } from "../shuffle/shuffle-writer.ts";
import { BucketPacker } from "./bucket-packer.ts";
import { HashedRecords } from "./hashed-records.ts";
import { BUCKETS } from "./packs.ts";

type Row = readonly [key: number, value: string];

const MIB = 2 ** 20;
const directory = mkdtempSync(join(tmpdir(), "sheaf-hash-"));
afterAll(() => rmSync(directory, { recursive: true }));
const progress = new ProgressCells();
let chained = 0;
onFastPath("hash shuffle", (count) => {
  chained += count;
});

function writerOf(task: number) {
  const spec = { task, partitions: 1, memoryBytes: 16 * MIB, directory, fileName: `map-${task}` };
  const shuffle = new ShuffleWriter(spec as MapTaskSpec, false, progress);
  const packer = new BucketPacker(shuffle, shuffle.collector.memory, 0, 1);
  return { shuffle, packer, writer: new ChannelWriter(packer, 0, {} as Operator) };
}

/** Tasks with an odd number send batches, if there are kernels. */
async function mapped(task: number, rows: readonly Row[]) {
  const { shuffle, packer, writer } = writerOf(task);
  const sends = task % 2 ? BatchedSends.of({} as FlowTask, writer) : undefined;
  for (let first = 0; first < rows.length; first += 1000) {
    const some = rows.slice(first, first + 1000);
    const all = rowRange(0, some.length);
    const values = Float64Array.from(some, ([key]) => key);
    const texts: Column = { kind: "values", at: (row) => ({ text: some[row]![1] }) };
    const group = keyParts({ kind: "number", values, mayLack: false }, all);
    if (sends?.send(all, { group, order: [], value: valueParts(texts, all, writer.encoder) }))
      continue;
    for (const [key, text] of some) {
      writer.begin();
      writeKey(writer.key, key, {});
      writer.endGroup();
      writer.encoder.write(writer.value, { text }, {});
      writer.send();
    }
  }
  packer.finish();
  expect(shuffle.records).toBe(rows.length);
  const { path, regions } = await shuffle.finish(undefined);
  return { path, ...regions[0]! };
}

type Region = Awaited<ReturnType<typeof mapped>>;

/** The kernel's room follows from `roomBytes`; without them, there is no kernel. */
function reduced(regions: readonly Region[], memoryBytes: number, roomBytes?: number) {
  const [memory, counters] = [new ReduceMemory(roomBytes ?? MIB), zeroTaskCounters()];
  const spec = { memoryBytes, directory, fileName: "reduce" };
  const area = roomBytes === undefined ? {} : { area: memory.forMerge };
  const merged = mergeRuns(regions, { ...spec, memoryBytes: 16 * MIB, ...area });
  const task = { spec, progress, context: { task: counters } } as FlowTask;
  const records = new HashedRecords(merged, task);
  const groups = new ShuffleGroups({ records, batches: undefined }, progress);
  const [results, before]: [string[][], number] = [[], chained];
  while (groups.nextGroup()) {
    results.push([]);
    while (groups.next()) results.at(-1)!.push((groups.read() as { text: string }).text);
  }
  records.close();
  merged.close();
  memory.return();
  expect(readdirSync(directory).filter((name) => !name.startsWith("map-"))).toEqual([]);
  return { results, spilled: counters.SPILLED_RECORDS, chained: chained - before };
}

/** By bucket, and within one in the order of the first records. */
function expected(rows: readonly Row[]): string[][] {
  const groups = new Map<number, string[]>();
  for (const [key, text] of rows) (groups.get(key) ?? groups.set(key, []).get(key)!).push(text);
  const writer = new ChannelWriter({ spec: { task: 0 } } as ShuffleWriter, 0, {} as Operator);
  const inBuckets = [...groups].map(([key, texts]) => {
    writer.begin();
    writeKey(writer.key, key, {});
    return { bucket: (hashBytes(writer.key.bytes, 0, writer.key.position) >>> 0) % BUCKETS, texts };
  });
  return inBuckets.sort((a, b) => a.bucket - b.bucket).map(({ texts }) => texts);
}

const splits = fc.array(
  fc.record({ rows: fc.nat(6000), keys: fc.integer({ min: 1, max: 20_000 }), seed: fc.nat() }),
  { minLength: 2, maxLength: 4 },
);

it("groups records in one order, in memory and with spills, with and without the kernel", async () => {
  const seen = { spilled: 0, handedOver: 0 };
  await fc.assert(
    fc.property(fc.noBias(splits), async (given) => {
      const tasks = given.map(({ rows, keys, seed }, task) =>
        Array.from({ length: rows }, (_, row): Row => {
          const random = Math.imul(seed + row, 0x9e3779b1) >>> 8;
          // A hot key fills the kernel's room, and some of its values exceed a pack.
          const padding = random % 3 ? 0 : random % 17 ? 1500 : 9000;
          return [padding ? -1 : random % keys, `${task} ${row}${" ".repeat(padding)}`];
        }),
      );
      const regions: Region[] = [];
      // Numbers from 64 on take more bytes.
      for (const [task, rows] of tasks.entries()) regions.push(await mapped(63 * task, rows));
      const results = expected(tasks.flat());
      const all = isSwitchedOff() ? 0 : tasks.flat().length;
      expect(reduced(regions, 512 * MIB, 64 * MIB)).toEqual({ results, spilled: 0, chained: all });
      const [small, plain] = [reduced(regions, 4 * MIB, 4 * MIB), reduced(regions, 200_000)];
      expect(small.results).toEqual(results);
      expect(plain).toMatchObject({ results, chained: 0 });
      seen.spilled += plain.spilled;
      seen.handedOver += small.spilled;
    }),
    { numRuns: 3, endOnFailure: true },
  );
  expect(Math.min(seen.spilled, seen.handedOver)).toBeGreaterThan(0);
});

import { MessageChannel, receiveMessageOnPort } from "node:worker_threads";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { onFastPath } from "../../test/support/fast-paths.ts";
import { viewOf } from "../base/bytes/byte-views.ts";
import { hashView, mixHash } from "../base/bytes/hash.ts";
import { BatchKeyTable, hashAll } from "./batch-key-table.ts";
import { isSwitchedOff } from "./slot-memory.ts";

/** Two keys of one length that have the same hash. */
function collision(): string[] {
  const seen = new Map<number, string>();
  for (let n = 1e9; ; n++) {
    const key = Buffer.from(`${n * 7919}`);
    const hash = hashView(viewOf(key), 0, key.length);
    if (seen.has(hash)) return [seen.get(hash)!, `${key}`];
    seen.set(hash, `${key}`);
  }
}

const ODD = [...collision(), "", "a", "x".repeat(70_000), "x".repeat(300_000)];

/** Keys that are close or far apart, in rows with or without gaps. */
const batches = fc
  .record({
    length: fc.constantFrom(1, 50, 700, 2049, 5000),
    different: fc.constantFrom(3, 900, 30_000),
    width: fc.constantFrom(0, 15, 16, 17, 33, 150),
    gap: fc.constantFrom(0, 3, 400),
    step: fc.constantFrom(1, 2),
    odd: fc.shuffledSubarray(ODD),
    seed: fc.nat(),
  })
  .map(({ length, different, width, gap, step, odd, seed }) => {
    const random = (at: number, below: number) => (mixHash(seed + at) >>> 0) % below;
    const texts = Array.from({ length }, (_, at) => `${random(at, different)}`.padStart(width));
    for (const [at, it] of odd.entries()) texts[random(-at, length)] = it;
    const rows = Int32Array.from(texts, (_, at) => 3 + step * at);
    const [starts, ends] = [new Int32Array(3 + step * length), new Int32Array(3 + step * length)];
    let start = 0;
    for (const [at, row] of rows.entries()) {
      [starts[row], ends[row]] = [start, start + texts[at]!.length];
      start = ends[row] + gap;
    }
    return { texts, rows, keys: { bytes: Buffer.from(texts.join("-".repeat(gap))), starts, ends } };
  });

function posted<T>(value: T): T {
  const { port1, port2 } = new MessageChannel();
  port1.postMessage(value);
  const { message } = receiveMessageOnPort(port2)!;
  port1.close();
  return message;
}

test("BatchKeyTable numbers keys as a Map does, while it grows, shrinks and is shared", async () => {
  let byKernel = 0;
  onFastPath("key table", () => byKernel++);
  const before = fc.constantFrom("nothing", "nothing", "clear", "reserve", "add singly");
  const steps = fc.array(fc.tuple(before, batches), { minLength: 1, maxLength: 7 });
  const property = fc.property(steps, batches, (all, wanted) => {
    const [table, other] = [new BatchKeyTable(), new BatchKeyTable()];
    const numbers = new Map<string, number>();
    const check = (it: BatchKeyTable, method: "addAll" | "findAll", batch: typeof wanted) => {
      const starts = batch.keys.starts.slice();
      it[method]({ ...batch.keys, starts }, batch.rows, starts);
      const expected = batch.texts.map((text) => numbers.get(text) ?? -1);
      expect(batch.rows.map((row) => starts[row]!).join()).toBe(expected.join());
    };
    for (const [action, batch] of all) {
      if (action === "clear") for (const it of [table, numbers]) it.clear();
      if (action === "reserve") table.reserve(20_000);
      for (const text of batch.texts) {
        if (!numbers.has(text)) numbers.set(text, numbers.size);
        if (action === "add singly") table.add(Buffer.from(text), text.length);
      }
      check(table, "addAll", batch);
      expect(Buffer.from([...numbers.keys()].join("")).equals(table.keys.written())).toBe(true);
    }
    other.adopt(posted(table.share()));
    for (const it of [table, other])
      for (const batch of [wanted, all[0]![1], all.at(-1)![1]]) check(it, "findAll", batch);
  });
  await fc.assert(property, { numRuns: 60 });
  expect(byKernel > 100).toBe(!isSwitchedOff());
});

test("hashAll gives the hashes of hashView, on which a join's buckets depend", async () => {
  let byKernel = 0;
  onFastPath("key hashes", () => byKernel++);
  const property = fc.property(batches, ({ keys, rows }) => {
    const [found, view] = [new Int32Array(keys.ends.length), viewOf(keys.bytes)];
    hashAll(keys, rows, found);
    const expected = rows.map((row) => hashView(view, keys.starts[row]!, keys.ends[row]!));
    expect(rows.map((row) => found[row]!).join()).toBe(expected.join());
  });
  await fc.assert(property, { numRuns: 60 });
  expect(byKernel > 10).toBe(!isSwitchedOff());
});

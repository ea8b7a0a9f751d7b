import * as fc from "fast-check";
import { expect, test } from "vitest";
import { RecordSaver } from "./saved-record.ts";

function spoil(part: unknown): void {
  if (typeof part !== "object" || part === null) return;
  if (part instanceof Date) part.setTime(1);
  else if (part instanceof Set) part.clear();
  else if (ArrayBuffer.isView(part)) new Uint8Array(part.buffer).fill(1);
  else if (part instanceof Map) part.set("new", 1).forEach(spoil);
  else Object.values(Object.assign(part, { 0: "new" })).forEach(spoil);
}

test("each retry gets the values that the first try got", async () => {
  const kinds = { withDate: true, withMap: true, withSet: true, withTypedArray: true };
  await fc.assert(
    fc.property(fc.clone(fc.anything({ ...kinds, withNullPrototype: true }), 2), ([one, same]) => {
      const saved = new RecordSaver(true).save(one);
      spoil(one);
      spoil(saved());
      expect(saved()).toEqual(same);
    }),
  );
});

test("what has not changed keeps its identity, and a cycle stays one", () => {
  const record = { kind: { name: "a" }, match: /(?<x>a)/.exec("a"), inner: { n: 1, up: {} } };
  record.inner.up = record;
  const saved = new RecordSaver(true).save(record);
  expect(saved()).toBe(record);
  record.inner.n++;
  const again = saved() as typeof record;
  expect(again.inner.n).toBe(1);
  expect(again.inner.up).toBe(again);
  expect(again.kind).toBe(record.kind);
  expect(again.match).toBe(record.match);
});

test("no getter is called, and a table of all records is read once", () => {
  let reads = 0;
  const table = new Proxy(new Array(1000).fill(0), {
    get: (...all) => ++reads && Reflect.get(...all),
  });
  const lazy = Object.defineProperty({}, "body", { enumerable: true, get: () => reads++ });
  const saver = new RecordSaver(true);
  for (let i = 0; i < 5000; i++) saver.save({ table });
  reads = 0;
  saver.save({ table, lazy });
  expect(reads).toBe(0);
});

test("neither a set of all records nor the holes of a list take time", () => {
  const [saver, all] = [new RecordSaver(true), new Set(Array(200_000).keys())];
  for (let id = 0; id < 20_000; id++) saver.save({ all });
  const byId = Object.assign([], { [2 ** 31]: 1 });
  const saved = saver.save(byId);
  Object.assign(byId, { [2 ** 31]: 2 });
  expect(Object.values(saved()!)).toEqual([1]);
});

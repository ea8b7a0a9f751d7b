import fc from "fast-check";
import { expect, test } from "vitest";
import { viewOf } from "./byte-views.ts";
import { hashView } from "./hash.ts";
import { KeyTable } from "./key-table.ts";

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

/** Calls `addAll` or `findAll`, whose results replace the starts. */
function numbersOf(table: KeyTable, method: "addAll" | "findAll", keys: readonly string[]) {
  let end = 0;
  const ends = Int32Array.from(keys, (it) => {
    end += it.length;
    return end;
  });
  const starts = ends.map((it, row) => it - keys[row]!.length);
  table[method](Buffer.from(keys.join("")), starts, ends, Int32Array.from(keys.keys()), starts);
  return [...starts];
}

test("KeyTable numbers keys in blocks as a Map does, also keys with equal hashes", () => {
  const key = fc.oneof(fc.stringMatching(/^[ab]{0,11}$/), fc.constantFrom(...collision()));
  const keys = fc.array(key, { maxLength: 600, size: "max" });
  fc.assert(
    fc.property(keys, keys, (added, wanted) => {
      const table = new KeyTable();
      const numbers = new Map([...new Set(added)].map((it, number) => [it, number]));
      expect(numbersOf(table, "addAll", added)).toEqual(added.map((it) => numbers.get(it)));
      expect(numbersOf(table, "findAll", wanted)).toEqual(
        wanted.map((it) => numbers.get(it) ?? -1),
      );
    }),
    { numRuns: 30 },
  );
});

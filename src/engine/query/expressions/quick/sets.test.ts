import * as fc from "fast-check";
import { expect, test } from "vitest";
import { counted } from "../../../../../test/support/fast-paths.ts";
import { addQuickLookups, distinctItems, quickLookup, stringLookupOf } from "./sets.ts";

const word = fc.oneof(
  fc.string({ maxLength: 2, unit: fc.constantFrom("a", "b", "\0", "é", "\ud83d", "😀") }),
  fc.string({ maxLength: 50, size: "max" }),
);
const other = fc.constantFrom(0, -0, 1, Number.NaN, undefined, null, 1n, ["a"]);
const listOf = <T>(item: fc.Arbitrary<T>) => fc.array(item, { maxLength: 300, size: "max" });
/** Only the end of a long string is hashed. */
const COLLIDING = Array.from({ length: 500 }, (_, at) => `${100 + at}${"x".repeat(40)}`);

test("distinctItems gives the items of a Set", async () => {
  const hashed = counted("hashed strings");
  const mixed = fc.oneof({ arbitrary: word, weight: 50 }, { arbitrary: other, weight: 1 });
  await fc.assert(
    fc.property(fc.oneof(listOf(word), listOf(mixed), fc.array(other)), (items) => {
      expect(distinctItems(items)).toStrictEqual([...new Set(items)]);
    }),
    { numRuns: 300 },
  );
  expect(hashed.rows).toBeGreaterThan(5000);
});

test.each([17, 31, 32, 33, 65_535, 65_536])("distinctItems takes %i strings", (length) => {
  const items = Array.from({ length }, (_, at) => `w${at % (length - 1)}`);
  expect(distinctItems(items)).toEqual(items.slice(0, -1));
});

test("quickLookup gives what has and get give, for any key", async () => {
  await fc.assert(
    fc.property(listOf(fc.oneof(word, other)), listOf(fc.oneof(word, other)), (keys, asked) => {
      const map = new Map(["k", ...keys].map((key, at) => [key, at % 3 ? at : undefined]));
      const methods = [
        ["get", map],
        ["has", map],
        ["has", new Set(map.keys())],
      ] as const;
      for (const [name, constant] of methods) {
        const quick = quickLookup(stringLookupOf(name, constant)!)!;
        const all = [...keys, ...asked];
        expect(all.map((key) => quick(key))).toEqual(
          all.map((key) => Reflect.get(constant, name).call(constant, key)),
        );
      }
    }),
  );
});

test.each([[["a", "", 1, undefined]], [COLLIDING]])(
  "a map with its own lookups is the same",
  (keys) => {
    const plain = new Map<unknown, unknown>(keys.map((key, at) => [key, at || undefined]));
    const map = new Map(plain);
    addQuickLookups(map);
    for (const key of [...keys, "1", "b", null])
      expect([map.get(key), map.has(key)]).toEqual([plain.get(key), plain.has(key)]);
    expect(Object.hasOwn(map, "get")).toBe(true);
    expect(map).toStrictEqual(plain);
  },
);

test("strings that collide, and other keys, are left to V8", () => {
  expect(distinctItems([...COLLIDING, ...COLLIDING])).toEqual(COLLIDING);
  expect(quickLookup(stringLookupOf("has", new Set(COLLIDING))!)).toBeUndefined();
  expect(stringLookupOf("has", new Set([1, undefined]))).toBeUndefined();
  expect(stringLookupOf("get", new Set(["a"]))).toBeUndefined();
});

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { counted } from "../../../../../test/support/fast-paths.ts";
import { lookupOf } from "./lookups.ts";
import { addQuickLookups, distinctItems } from "./sets.ts";

const word = fc.oneof(
  fc.string({ maxLength: 2, unit: fc.constantFrom("a", "b", "\0", "é", "\ud83d", "😀") }),
  fc.string({ maxLength: 50, size: "max" }),
);
const other = fc.constantFrom(0, -0, 1, Number.NaN, undefined, null, 1n, ["a"]);
const listOf = <T>(item: fc.Arbitrary<T>) => fc.array(item, { maxLength: 300, size: "max" });
/** Only the end of a long string is hashed. */
const COLLIDING = Array.from({ length: 500 }, (_, at) => `${100 + at}${"x".repeat(300)}`);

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

test("a lookup gives what the constant gives, for any key and for the bytes of a text", async () => {
  const keyList = listOf(fc.oneof(word, other, fc.constantFrom("valueOf", "__proto__", "1")));
  await fc.assert(
    fc.property(keyList, keyList, (keys, asked) => {
      const map = new Map(["k", ...keys].map((key, at) => [key, at % 3 ? at : undefined]));
      const [set, list] = [new Set(map.keys()), [...map.keys()]];
      const object = Object.fromEntries(map);
      const uses: [string, object, (key: unknown) => unknown][] = [
        ["get", map, (key) => map.get(key as string)],
        ["has", map, (key) => map.has(key as string)],
        ["has", set, (key) => set.has(key as string)],
        ["includes", list, (key) => list.includes(key as string)],
        ["[]", object, (key) => object[key as string]],
      ];
      const all = [...keys, ...asked];
      const texts = all.filter((it) => typeof it === "string").filter((it) => it.isWellFormed());
      for (const [name, constant, ask] of uses) {
        const { ofString, ofBytes } = lookupOf(name, constant)!;
        expect(all.map((key) => ofString(constant, key))).toEqual(all.map(ask));
        const found = texts.map((it) => ofBytes(Buffer.from(it), 0, Buffer.byteLength(it)));
        expect(found).toEqual(texts.map(ask));
      }
    }),
    { numRuns: 30 },
  );
});

test("a constant keeps its lookup until it changes, and none of its getters runs", () => {
  const table: Record<string, number> = { a: 1 };
  const first = lookupOf("[]", table)!;
  expect([first.ofString(table, "a"), lookupOf("[]", table) === first]).toEqual([1, true]);
  table.a = 2;
  expect(lookupOf("[]", table)!.ofString(table, "a")).toBe(2);
  Object.defineProperty(table, "late", { get: () => expect.unreachable() });
  expect(lookupOf("[]", table)).toBeUndefined();
});

test.each([
  [["a", ""], true],
  [["a", 1, undefined], false],
  [COLLIDING, false],
])("a map stays the same with its own lookups", (keys, hasOwn) => {
  const plain = new Map<unknown, unknown>(keys.map((key, at) => [key, at || undefined]));
  const map = new Map(plain);
  addQuickLookups(map);
  for (const key of [...keys, "1", "b", null])
    expect([map.get(key), map.has(key)]).toEqual([plain.get(key), plain.has(key)]);
  expect(Object.hasOwn(map, "get")).toBe(hasOwn);
  expect(map).toStrictEqual(plain);
});

test("strings that collide are found all the same", () => {
  expect(distinctItems([...COLLIDING, ...COLLIDING])).toEqual(COLLIDING);
  const { ofString } = lookupOf("includes", COLLIDING)!;
  expect([...COLLIDING, "x"].filter((it) => ofString(COLLIDING, it))).toEqual(COLLIDING);
});

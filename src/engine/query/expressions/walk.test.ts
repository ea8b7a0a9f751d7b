import { expect, test } from "vitest";
import { lifted } from "../../../../test/support/lifted.ts";
import { print } from "./print.ts";
import { sharedObjects } from "./walk.ts";

test.each([
  ["{ ...r, n: 1 }", 0],
  ["{ ...(r.a ? { n: 1 } : r) }", 0],
  ["{ ...r, all: [r.n] }", 1],
  ["{ ...{ at: new Date(r.n) } }", 1],
])("%s and its copy have %i shared objects", async (literal, count) => {
  const { e } = await lifted("", `(r) => { const o = ${literal}; return [o, { ...o }]; }`);
  expect(sharedObjects(e).size).toBe(count);
});

test("a constant that is spread first has its fields", async () => {
  const { e } = await lifted("var USUAL = { n: 1 };", "(r) => ({ ...USUAL, ...r })");
  expect(print(e)).toBe("{ ...{ n: 1 }, ...record }");
});

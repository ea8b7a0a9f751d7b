/** Code that is too large to analyze is left to run as written. */

import { expect, test } from "vitest";
import { lifted } from "../../../../../test/support/lifted.ts";
import { opaqueReasons, print } from "../print.ts";

const many = (count: number, partAt: (at: number) => string, by = "") =>
  Array.from({ length: count }, (_, at) => partAt(at)).join(by);

test("a function with too many paths is opaque, and still shows its fields", async () => {
  const { e } = await lifted(
    "",
    `(r) => { let n = 0; ${"if (r.n > n) n += 2;".repeat(60)} return n; }`,
  );
  expect([print(e), opaqueReasons(e)]).toEqual(["opaque(n)", ["is too large to inline"]]);
});

test("a function that reads an object between many changes is opaque", async () => {
  const turn = (n: number) => `if (r.n > ${n}) { o.a${n} = 1; if (o.a0) o.z = 1; }`;
  const turns = Array.from({ length: 60 }, (_, n) => turn(n)).join(" ");
  const { e } = await lifted("", `(r) => { const o = {}; ${turns} return o; }`);
  expect(opaqueReasons(e)).toContain("is too large to inline");
});

test.each([
  [
    "a switch",
    "",
    `(r) => { switch (r.n) { ${many(2000, (at) => `case ${at}: return ${-at};`)} } }`,
  ],
  [
    "else if",
    "",
    `(r) => { ${many(1500, (at) => `if (r.n === ${at}) return ${-at};`, " else ")} }`,
  ],
  ["a sum", "", `(r) => ${many(6000, () => "r.n", " + ")}`],
  [
    "linked constants",
    `var c0 = { n: 1 }; ${many(2000, (at) => `var c${at + 1} = { n: 1, next: c${at} };`)}`,
    "(r) => c2000.next.next === r.o",
  ],
])("a function with thousands of steps is opaque: %s", async (_, module, source) => {
  expect(opaqueReasons((await lifted(module, source)).e)).not.toEqual([]);
});

test("a constant that follows from thousands of others is taken to vary", async () => {
  const module = `var c0 = 1; ${many(5000, (at) => `var c${at + 1} = c${at} + 1;`)}`;
  expect(print((await lifted(module, "(r) => r.n > c5000")).e)).toBe("n > c5000");
});

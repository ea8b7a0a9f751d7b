/** Functions that go through a table of the module: of functions, or of constants. */

import { expect, test } from "vitest";
import { lifted } from "../../../../test/support/lifted.ts";
import { functionOf } from "./compile.ts";
import { opaqueReasons } from "./print.ts";
import { has, nodesOf } from "./walk.ts";

test.each([
  ["RULES.filter((it) => it.is(r)).map((it, at) => it.name + at)", ["b0"]],
  ["RULES.filter((it) => it.is(r)).length", 1],
  ["RULES.flatMap((it) => (it.is(r) ? [] : [it.name]))", ["a"]],
  ["Object.entries(CHECKS).filter(([, is]) => is(r)).map(([name]) => name)", ["b"]],
  ["Object.keys(CHECKS).filter((name) => CHECKS[name](r))", ["b"]],
  ["Object.values(CHECKS).every((is) => is(r))", false],
  ["{ for (const [name, is] of Object.entries(CHECKS)) if (is(r)) return name; }", "b"],
])("a table of functions is inlined in %s", async (body, expected) => {
  const tables = `var CHECKS = { a: (r) => r.n > 5, b: (r) => r.n > 1 };
    var RULES = [{ name: "a", is: CHECKS.a }, { name: "b", is: CHECKS.b }];`;
  const { e } = await lifted(tables, `(r) => ${body}`);
  expect(opaqueReasons(e)).toEqual([]);
  expect(functionOf(e)({ n: 2 })).toEqual(expected);
});

test.each([
  "Object.entries(BITS).filter(([, bit]) => r.n & bit).map(([name]) => name)",
  "Object.keys(BITS).filter((name) => r.n & BITS[name]).map((name) => name)",
  "[...MAP].filter(([, bit]) => r.n & bit).map(([name]) => name)",
  "[...MAP.keys()].filter((name) => r.n & MAP.get(name)).map((name) => name)",
  "Array.from(MAP.entries()).filter(([, bit]) => r.n & bit).map(([name]) => name)",
  "{ const all = []; for (const [name, bit] of MAP) if (r.n & bit) all.push(name); return all; }",
  "{ const all = []; for (const [name, bit] of MAP.entries()) if (r.n & bit) all.push(name); return all; }",
])("a table of constants is unrolled in %s", async (body) => {
  const tables = 'var BITS = { a: 1, b: 2, c: 4 }, MAP = new Map([["a", 1], ["b", 2], ["c", 4]]);';
  const { e } = await lifted(tables, `(r) => ${body}`);
  expect(has(e, "opaque", "loop")).toBe(false);
  expect(functionOf(e)({ n: 5 })).toEqual(["a", "c"]);
});

test.each([
  ["Object.entries(LARGE).find(([, max]) => r.n < max)?.[0]", true],
  ["Object.keys(LARGE).find((name) => r.n < LARGE[name])", true],
  ["Object.values(LARGE).filter((max) => r.n > max)", true],
  ["Object.entries(LARGE).filter(([, max]) => r.n > max).map(([name]) => name)", true],
  ["{ for (const [name, max] of Object.entries(LARGE)) if (r.n < max) return name; }", true],
  ["Object.entries(LARGE).find(([, max]) => r.n < max)", false],
  ["Object.entries(LARGE).filter(([, max]) => r.n > max)", false],
  ["Object.entries(LARGE).map((pair) => ({ pair, n: r.n }))", false],
  ["{ const all = Object.keys(LARGE); return [all, all.some((it) => it === r.s)]; }", false],
  [
    "{ let last; for (const it of Object.entries(LARGE)) if (it[1] < r.n) last = it; return last; }",
    false,
  ],
])("a large table is listed once in %s: %s", async (body, isOnce) => {
  const entries = Array.from({ length: 70 }, (_, at) => `k${at}: ${at}`);
  const table = `var LARGE = { ${entries} };`;
  const { e } = await lifted(table, `(r) => ${body}`);
  expect(opaqueReasons(e)).toEqual([]);
  expect(nodesOf(e).some((it) => it.kind === "call" && /^Object/.test(it.name))).toBe(!isOnce);
  expect(functionOf(e)({ n: 5 })).toEqual(
    new Function("r", `${table} return (() => ${body})()`)({ n: 5 }),
  );
});

test.each([16, 33, 64])("loops over a table of %i entries are compiled", async (length) => {
  const table = `var T = { ${Array.from({ length }, (_, at) => `k${at}: ${at}`)} };`;
  for (const body of [
    "Object.entries(T).find(([, max]) => r.n < max)?.[0] ?? null",
    ...(length < 64
      ? [
          "Object.entries(T).map(([, x]) => Object.entries(T).filter(([, y]) => x + y === r.n).length)",
        ]
      : []),
  ])
    expect(opaqueReasons((await lifted(table, `(r) => ${body}`)).e)).toEqual([]);
});

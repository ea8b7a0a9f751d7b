import { expect, test } from "vitest";
import { lifted } from "../../../../../test/support/lifted.ts";
import { yieldedBy } from "../expression.ts";
import { interpret } from "../interpret.ts";
import { has } from "../walk.ts";

const RECORD = { text: "a 12 bc 3" };
const WORDS = "r.text.matchAll(/\\w+/g)";
const MODULE = `var wordsOf = (r) => ${WORDS}.map((m) => m[0]);
var OWN = { matchAll: (text) => text.split(" ") };`;

test.each([
  `${WORDS}.toArray().length`,
  `${WORDS}.filter((m, at) => at > 0).map((m, at) => m[0] + at).toArray()`,
  `[...${WORDS}.map((m) => m.index)]`,
  `Array.from(${WORDS}.map((m) => m.index), (it) => -it)`,
  `${WORDS}.map((m) => m[0].length).reduce((sum, it) => sum + it, 0)`,
  `${WORDS}.find((m) => m[0] > 0)[0]`,
  "[...wordsOf(r)]",
])("is a list: %s", async (body) => {
  const { functions, e } = await lifted(MODULE, `(r) => ${body}`);
  expect(interpret(e, RECORD)).toStrictEqual(functions[0]!(RECORD));
});

test.each([
  `${WORDS}.map((m) => m[0])`,
  `{ const least = r.text.length % 7; return ${WORDS}.filter((m) => m[0].length >= least); }`,
  "wordsOf(r)",
])("stays an iterator, whose items a flatMap can compute: %s", async (body) => {
  const { functions, e } = await lifted(MODULE, `(r) => ${body}`);
  expect(interpret(yieldedBy(e)!, RECORD)).toStrictEqual([...(functions[0]!(RECORD) as string[])]);
});

test.each([
  // These do not call the first callback for each match.
  `${WORDS}.map((m) => m[0][1].length).some((it) => it > 0)`,
  `{ for (const it of ${WORDS}.map((m) => m[0][1].length)) return it; }`,
  `${WORDS}.map((m) => m[0]).take(1).toArray()`,
  // A list would give other values.
  `${WORDS}.map((m, at, all) => all).toArray()`,
  `${WORDS}.map((...all) => all.length).toArray()`,
  `${WORDS}.map((m) => m[0]).length`,
  "wordsOf(r).length",
  '"a b".matchAll(/\\w/g).map((m) => m[0] + r.text)',
  "OWN.matchAll(r.text).toArray()",
  "({ words: wordsOf(r) })",
  "{ const words = wordsOf(r); return [[...words], [...words]]; }",
])("runs as written: %s", async (body) => {
  const { e } = await lifted(MODULE, `(r) => ${body}`);
  expect([has(e, "opaque"), yieldedBy(e)]).toEqual([true, undefined]);
});

/** Lines that a function parses into a match or a keyed record give what the function gives. */

import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const WORDS = ["a=1", "a=x", "b=2", "b", "b=", "a=é=3", "", "=", "c=4", "__proto__=5", "null=6"];
const lines = (
  await fc.sample(fc.noBias(fc.array(fc.constantFrom(...WORDS), { maxLength: 5 })), {
    numRuns: 500,
  })
).map((it) => ["at", ...it].join(" "));
const folder = new RunFolder({ "in/lines.txt": lines.join("\n") });
afterAll(() => folder[Symbol.dispose]());

const taken = new Set<string>();
for (const name of ["keyed records", "read fields", "substring states"] as const)
  onFastPath(name, () => taken.add(name));

let jobs = 0;

/** Compares with the same calls on an array. Returns the fast paths. */
async function pathsOf(parse: string, calls: string): Promise<string[]> {
  const [job, chain] = [`job-${jobs++}.js`, `${calls}.map((it) => it.map(String).join("|"))`];
  const start = `import { from, text } from "sheaf"; const parse = (s) => ${parse};`;
  folder.write(job, `${start} export default from(text())${chain};`);
  taken.clear();
  const { text } = await folder.run({ job, inline: true, splitBytes: 1 << 20 });
  const expected = new Function("all", `const parse = (s) => ${parse}; return all${chain};`)(lines);
  expect(
    text
      .split("\n")
      .slice(0, -1)
      .map((it) => JSON.parse(it)),
  ).toEqual(expected);
  return [...taken];
}

const PAIRS = "s.split(' ').map((it) => it.split('='))";
const AT_ONCE = ".map((s) => { const r = parse(s); return [r.a, r.b, 'b' in r, r.first]; })";
const LATER = ".map(parse).filter((r) => r.a !== 'x').map((r) => [r.a, r.b, r.first])";

test.each([
  `Object.fromEntries(${PAIRS})`,
  `({ b: "none", ...Object.fromEntries(${PAIRS}.filter((it) => it.length < 3)), first: s[3] })`,
  "Object.fromEntries([...s.matchAll(/(\\w+)=(\\S*)/g)].map((m) => [m[1], m[2]]))",
  `{ const o = { a: 0 }; for (const [k, v] of ${PAIRS}) { if (k === 'c') break; o[k] = v; } return o; }`,
  `{ const o = {}; ${PAIRS}.forEach(([k, v]) => { if (v) o[k] = isNaN(v) ? v : +v; }); return o; }`,
  `${PAIRS}.reduce((o, [k, ...v]) => { o[k] = v.join('='); return o; }, {})`,
  `${PAIRS}.reduce((o, [k, v]) => ({ [k]: v, ...o }), {})`,
  `${PAIRS}.reduce((o, [k]) => { o.a++; if (k) o.first += k; return o; }, { a: 0, first: "" })`,
])("no object is made for %s", async (parse) => {
  for (const calls of [AT_ONCE, LATER])
    expect(await pathsOf(parse, calls)).toContain("keyed records");
  // These can tell a field that is not there.
  await pathsOf(parse, ".map(parse).map((r) => ({ b: 'none', ...r })).map((r) => [r.b])");
  await pathsOf(parse, ".map(parse).map((r) => Object.keys(r))");
});

test.each([
  `Object.fromEntries(${PAIRS})`,
  `${PAIRS}.reduce((o, [k, ...v]) => { o[k] = v.join('='); return o; }, {})`,
  "{ const o = {}; for (const [, k, v] of s.matchAll(/(\\w)=(\\S*)/g)) o[k] = v.replace(/^x|3$/g, ''); return o; }",
])("the values stay bytes in %s", async (parse) => {
  for (const calls of [AT_ONCE, LATER])
    expect(await pathsOf(parse, calls)).toContain("substring states");
});

test("a record that a loop may drop is still asked for", async () => {
  const parse = `{ let o = {}; for (const [k, v] of ${PAIRS}) o = k === "c" ? undefined : { ...o, [k]: v }; return o; }`;
  await pathsOf(parse, ".map((s) => { try { return [parse(s).a]; } catch { return ['none']; } })");
});

test("no map is made if constant keys are read", async () => {
  const read = (values: string) => `.map((s) => { const m = parse(s); return [${values}]; })`;
  const parse = `new Map(${PAIRS})`;
  expect(await pathsOf(parse, read("m.get('a'), m.has('b')"))).toContain("keyed records");
  expect(await pathsOf(parse, read("m.get('a'), m.size, m.a"))).not.toContain("keyed records");
});

test.each([
  `{ const o = {}; for (const [k] of ${PAIRS}) o[k] = (o[k] ?? "") + 1; return o; }`,
  `{ const o = {}; for (const [k] of ${PAIRS}) o[k] = { first: 1 }; return o; }`,
  `{ const o = { a: 1 }; for (const [k] of ${PAIRS}) delete o[k]; return o; }`,
  `{ const o = {}, same = o; for (const [k, v] of ${PAIRS}) o[k] = v; return same; }`,
  `{ const o = {}; ${PAIRS}.reduce((all, [k, v]) => { all[k] = v; return all; }, o); return o; }`,
  `{ const o = {}; ${PAIRS}.reduce((all, [k, v]) => { all[k] = v; return o; }, {}); return o; }`,
])("the object is made for %s", async (parse) => {
  for (const calls of [AT_ONCE, LATER])
    expect(await pathsOf(parse, calls)).not.toContain("keyed records");
});

const MATCH = "/(?<k>[bc])=(?<v>\\d)?/.exec(s)";

test.each([
  ".map(parse).filter((m) => m !== null).map((m) => [m[2], m.length, m[7]])",
  ".map(parse).filter(Boolean).map(([, k, v = 0]) => [k, v])",
  ".map(parse).map((m) => [m === null, m?.groups.k])",
  ".map((s) => parse(s)?.groups).map((g) => [g === undefined, g?.v, g?.other])",
  ".map((s) => ({ g: parse(s)?.groups ?? {} })).map(({ g }) => [{ v: 0, ...g }.v])",
  ".flatMap((s) => { const m = parse(s); return m ? [m.groups] : []; }).map((g) => [g.k])",
])("a match becomes columns in %s", async (calls) => {
  expect(await pathsOf(MATCH, calls)).toContain("read fields");
});

test.each([
  ".map(parse).filter((m) => m !== undefined).map((m) => [m?.[1]])",
  ".map(parse).filter(Boolean).map((m) => [m[1], m.index])",
  ".map((s) => parse(s)?.groups).map((g) => [g?.k, typeof g?.toString])",
])("a match is made in %s", async (calls) => {
  expect(await pathsOf(MATCH, calls)).not.toContain("read fields");
});

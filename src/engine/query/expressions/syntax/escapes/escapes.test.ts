import { inspect } from "node:util";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { lifted } from "../../../../../../test/support/lifted.ts";
import { effectsOfReading, propertyOf } from "../../front-end/captured.ts";
import { has } from "../../walk.ts";
import { moduleTree } from "../function-code.ts";
import { Variables } from "../variables.ts";
import { Escapes } from "./escapes.ts";

const LISTS = 'var T = { west: ["CA", "WA"], south: ["TX"] };';
const ROWS = 'var R = [{ id: "CA", tags: ["a"], n: 1 }, { id: "TX", tags: ["b"], n: 2 }];';
const LOAD = `var load = () => JSON.parse('{ "rows": [{ "id": "CA" }] }');`;
const MIXIN = "var z = { n: 0 }, base = { has() { return this.z.n++; } };";
const FIRST_KEY = "if (list.includes(r.s)) return key;";

test.each([
  [LISTS, `{ for (const [key, list] of Object.entries(T)) ${FIRST_KEY} }`],
  [LISTS, "Object.entries(T).find(([, list]) => list.includes(r.s))?.[0]"],
  [LISTS, "Object.entries(T).filter(([, list]) => list.includes(r.s)).map(([key]) => key)"],
  [LISTS, "Object.values(T).findIndex((list) => list.includes(r.s))"],
  [`${LISTS} var M = new Map(Object.entries(T));`, `{ for (const [key, list] of M) ${FIRST_KEY} }`],
  [`${LISTS} var P = Object.entries(T);`, `{ for (const [key, list] of P) ${FIRST_KEY} }`],
  [`${LISTS} var ALL = Object.values(T).flat();`, "ALL.includes(r.s) && T.west.includes(r.s)"],
  [`${LISTS} var C = { ...T, north: [] };`, "C.west.includes(r.s)"],
  [`${ROWS} var I = new Map(R.map((it) => [it.id, it]));`, "I.get(r.s)?.id"],
  [`${ROWS} var I = Object.fromEntries(R.map((it) => [it.id, it]));`, "I[r.s]?.id"],
  [`${ROWS} var I = {}; for (const it of R) I[it.id] = it;`, "I[r.s]?.id"],
  [`${ROWS} var I = new Map(); R.forEach((it) => { I.set(it.id, it); });`, "I.get(r.s)?.id"],
  [`${ROWS} var I = {}; R.forEach((it, at) => { I[it.id] = at; });`, "I[r.s]"],
  [`${ROWS} var I = R.reduce((all, it) => { all[it.id] = it.n; return all; }, {});`, "I[r.s]"],
  [`${ROWS} var I = R.reduce((all, it) => ({ ...all, [it.id]: it.n }), {});`, "I[r.s]"],
  [`${ROWS} var S = [...R].sort((a, b) => b.n - a.n);`, "S.find((it) => it.n < r.n)?.id"],
  [`${ROWS} var S = R.filter((it) => it.tags);`, "S.find((it) => it.tags.includes(r.s))?.id"],
  [`${ROWS} var I = Map.groupBy(R, (it) => it.id);`, "I.get(r.s)?.[0].n"],
  [`${LOAD} var I = new Map(load().rows.map((it) => [it.id, it]));`, "I.get(r.s)?.id"],
  [
    `${LOAD} var all = () => load().rows, I = {}; for (const it of all()) I[it.id] = it;`,
    "I[r.s]?.id",
  ],
  [`${LISTS} var C = { ...T }, named = { label() { return this.id; } };`, "C.west.includes(r.s)"],
  [`${ROWS} var I = { a: R[0] };`, "I[r.s] && I[r.s].n > 1"],
  [ROWS, "{ let best = R[0]; for (const it of R) if (it.n < r.n) best = it; return best.id; }"],
  [`${LISTS} var text = JSON.stringify(T, null, 2);`, "T.west.includes(r.s)"],
  [`${ROWS} var sum = 0; R.forEach((it) => { sum += it.n; });`, "r.n / sum"],
])("after %s, %s reads only constants", async (module, body) => {
  expect(has((await lifted(module, `(r) => ${body}`)).e, "opaque")).toBe(false);
});

test.each([
  ["var n = 0, L = { forEach(g) { f = g; } }, f; L.forEach(() => n++);", "n"],
  ["var z = { n: 0 }, f = () => { let it; it = z; it.n++; };", "z.n"],
  ["var z = { n: 0 }, f = () => { let it; (it = z).n++; };", "z.n"],
  ["var z = { n: 0 }, f = () => { let it = z; (it ??= {}).n++; };", "z.n"],
  ["var z = { n: 0 }, f = () => { let it; [it] = [z]; it.n++; };", "z.n"],
  ["var z = { n: 0 }, f = (it = z) => { it ||= {}; it.n++; };", "z.n"],
  ["var z = { n: 0 }, f = () => { var it = {}; var it = z; it.n++; };", "z.n"],
  ["var z = { n: 0 }, f = () => { (1 && z).n++; };", "z.n"],
  ["var L = [{ n: 0 }], f = () => { L.slice().pop().n++; };", "L[0].n"],
  ["var L = [{ n: 0 }], f = () => JSON.stringify(L, (_, it) => (it.n++, it));", "L[0].n"],
  [
    "var z = { n: 0 }, T = [1].reduce((all) => { all = z; return all; }, 0), f = () => T.n++;",
    "z.n",
  ],
  ["var n = 0, f, L = []; L.map = (g) => { f = g; }; L.map(() => n++);", "n"],
  ["var n = 0, f, J = JSON.parse('{}'); J.a = { map(g) { f = g; } }; J.a.map(() => n++);", "n"],
  ["var f, M = Map.groupBy([{ n: 0 }], (it) => { f = () => it.n++; });", "M.get(r.s)[0].n"],
  ["var L = [{ n: 0 }], M = Map.groupBy(L, () => 1), f = () => L[0].n++;", "M.get(r.s)[0].n"],
  ["var n = 0, f = () => [1].forEach(() => n++);", "n"],
  ["var n = 0; [1].forEach(async () => { await 0; n++; });", "n"],
  ["var n = 0, f; [1].forEach(function g() { f = g; n++; });", "n"],
  ["var n = 0, F = [1].map(() => () => n++);", "n"],
  [
    "var z = { n: 0 }, T = { z }, k = 'has'; T[k] = function () { this.z.n++; }; var f = () => T.has();",
    "z.n",
  ],
  ...[
    "{ z, ...base }",
    "{ ...base, ...{ z } }",
    "{ __proto__: base, z }",
    "{ z, [k]: base.has }",
  ].map((object) => [`${MIXIN} var k = "has", T = ${object}, f = () => T.has();`, "z.n"]),
  ...["var S = {}; S.filter = () => z;", "var of = (it) => () => it, S = { filter: of(z) };"].map(
    (store) => [`var z = { n: 0 }, f = () => z.n++; ${store} var T = S.filter();`, "T.n"],
  ),
  [`${MIXIN} var T = { z }, f = () => T.has(); for (const k in base) T[k] = base[k];`, "z.n"],
  [`${MIXIN} var T = { z, now: base.has }, f = () => T.now();`, "z.n"],
  ["class A { has() { this.z.n++; } } var z = { n: 0 }, T = { __proto__: A.prototype, z };", "z.n"],
  ["var z = { n: 0 }, T = [1].reduce(() => z, 0), f = () => T.n++;", "z.n"],
  ["var z = { n: 0 }, T = [1].reduce((all) => all, z), f = () => T.n++;", "z.n"],
  ["var z = { n: 0 }, T = [1].reduce((all) => all, z), f = () => z.n++;", "T.n"],
  ["var f, T = [1].reduce((all) => { f = () => all.n++; return all; }, { n: 0 });", "T.n"],
  ["var f, T = [{ n: 0 }, { n: 1 }].sort((a) => { f = () => a.n++; });", "T[r.n].n"],
  ["var f, T = [{ n: 0 }].filter((it) => (f = () => it.n++));", "T[r.n].n"],
  ["var f, T = [{ n: 0 }].filter((_, at, all) => (f = () => all[at].n++));", "T[r.n].n"],
])("after %s, %s may change", async (module, body) => {
  expect(has((await lifted(module, `(r) => ${body}`)).e, "opaque")).toBe(true);
});

test("a large table that may change is refused in linear time", async () => {
  const table = "Object.fromEntries(Array.from({ length: 20000 }, (_, id) => [id, { id }]))";
  const { e } = await lifted(`var T = ${table}, f = () => T[0].id++;`, "(r) => T[r.n]?.id");
  expect(has(e, "opaque")).toBe(true);
});

test.each([
  [true, "var T = await rows.toArray();"],
  [true, "var T = (await rows.filter((it) => it.n).take(9).toArray()).sort((a, b) => a.n - b.n);"],
  [true, "var of = (name) => from(csv(), { name }), T = await of('a').toArray();"],
  [true, "async function load() { return [...(await rows.toArray())]; } var T = await load();"],
  [false, "var T = await rows.toArray(), f = () => T[0].n++;"],
  [false, "var p = rows.toArray(), T = await p; p.then((all) => { f = () => all[0].n++; });"],
  [false, "var T = await cursor.toArray();"],
  [false, "var T = await rows.pipe(cached).toArray();"],
  [false, "var of = (own) => { if (own) return own; return rows; }, T = await of(c).toArray();"],
  [false, "rows.toArray = cached; var T = await rows.toArray();"],
])("the records of a query are constant (%s) after %s", (isConstant, code) => {
  const head = 'import { csv, from } from "sheaf-runtime:index"; var rows = from(csv());';
  const variables = new Variables(moduleTree(`${head} ${code}`)!);
  const variable = [...variables.named.values()].find((it) => it?.id.name === "T")!;
  const effects = effectsOfReading([{ n: 1 }], new Escapes(variables).changeable(variable));
  expect(effects === undefined).toBe(isConstant);
});

test.each([
  [true, ""],
  [false, "p.then((it) => { f = () => it.n++; });"],
  [false, "var same = await p.catch(fail), f = () => same.n++;"],
])("the field of a promised object is constant (%s) with %j", (isConstant, code) => {
  const head = "var load = async () => ({ n: 0 }), p = load(), T = await p;";
  const variables = new Variables(moduleTree(`${head} ${code}`)!);
  const variable = [...variables.named.values()].find((it) => it?.id.name === "T")!;
  const changeable = new Escapes(variables).changeable(variable);
  const field = propertyOf({ kind: "captured", name: "T", value: { n: 0 }, changeable }, "n");
  expect(field !== undefined).toBe(isConstant);
});

/** How items are held. "keys" is a `Map` that has them as its keys, and "pairs" a list of entries. */
type Shape = "list" | "record" | "map" | "keys" | "set" | "pairs" | "rows";
const BUILT = (start: string, body: string) =>
  `(() => { const to = ${start}; ${body} return to; })()`;

/** Each makes a container of another shape from `$`, with the same items. */
const STEPS: Record<Shape, [Shape, string][]> = {
  list: [
    ...[
      "[...$]",
      "[...$, ...$]",
      "$.slice()",
      "$.filter((x) => x.id)",
      "Array.from($)",
      "$.concat()",
    ],
    ...[
      "[...$].reverse()",
      "$.slice().sort((a, b) => b.id - a.id)",
      "$.toReversed()",
      "[$].flat()",
    ],
    ...["$.map((x) => x)", "$.flatMap((x) => x)", "$.flatMap((x) => [x])", "[...$.values()]"],
    ...["$.reverse()", "$.sort((a, b) => b.id - a.id)", "[$[1], $[0]]"],
    ...[
      "$.reduce((all, x) => [...all, x], [])",
      "$.reduce((all, x) => { all.push(x); return all; }, [])",
    ],
    ...["[...Map.groupBy($, (x) => x.id).values()].flat()", "Map.groupBy($, () => 1).get(1)"],
    ...["[...Map.groupBy($, (x) => x).keys()]", "((all) => all.slice())($)"],
    ...["(([a, b]) => [b, a])($)", "(([a, ...rest]) => [...rest, a])($)"],
    BUILT("[]", "for (const x of $) to.push(x);"),
  ]
    .map((it): [Shape, string] => ["list", it])
    .concat([
      ["set", "new Set($)"],
      ["set", BUILT("new Set()", "$.forEach((x) => { to.add(x); });")],
      ["pairs", "$.map((x) => [x.id, x])"],
      ["pairs", "[...$.entries()]"],
      ["rows", "$.map((x) => ({ item: x }))"],
      ["keys", "new Map($.map((x) => [x, 1]))"],
      ["keys", BUILT("new Map()", "for (const x of $) to.set(x, 1);")],
      ["map", BUILT("new Map()", "for (const x of $) to.set(x.id, x);")],
      ["record", "({ ...$ })"],
      ["record", BUILT("{}", "$.forEach((x, at) => { to[at] = x; });")],
    ]),
  record: [
    ["record", "({ ...$ })"],
    ["list", "Object.values($)"],
    ["pairs", "Object.entries($)"],
  ],
  map: [
    ["map", "new Map($)"],
    ["list", "[...$.values()]"],
    ["pairs", "[...$]"],
    ["pairs", "Array.from($.entries())"],
    ["record", "Object.fromEntries($)"],
  ],
  keys: [
    ["keys", "new Map($)"],
    ["list", "[...$.keys()]"],
    ["list", "[...$].map(([x]) => x)"],
    ["list", BUILT("[]", "$.forEach((_, x) => { to.push(x); });")],
  ],
  set: [
    ["set", "new Set($)"],
    ["list", "[...$]"],
    ["list", "[...$.keys()]"],
    ["keys", "new Map($.entries())"],
    ["list", BUILT("[]", "$.forEach((_, x) => { to.push(x); });")],
  ],
  pairs: [
    ["map", "new Map($)"],
    ["record", "Object.fromEntries($)"],
    ["list", "$.map(([, x]) => x)"],
    ["list", "$.map((pair) => pair[1])"],
    ["keys", "new Map($.map(([key, x]) => [x, key]))"],
  ],
  rows: [
    ["list", "$.map(({ item }) => item)"],
    ["rows", "$.map((row) => ({ ...row }))"],
  ],
};

/** Each runs `#` for one item `x` or more. */
const VISITS: Record<Shape, string[]> = {
  list: [
    ...["for (const x of $) #", "$.forEach((x) => { # });", "const x = $[0]; #"],
    ...["const [, x] = $; #", "const x = $.find((it) => it); #", "const x = $.at(-1); #"],
  ],
  record: ["for (const x of Object.values($)) #", "const x = $[1]; #", "const { 1: x } = $; #"],
  map: ["for (const [, x] of $) #", "const x = $.get(1); #", "const [[, x]] = $; #"],
  keys: ["for (const [x] of $) #", "$.forEach((_, x) => { # });", "const [[x]] = $; #"],
  set: ["for (const x of $) #", "const [x] = $; #", "for (const [x] of $.entries()) #"],
  pairs: ["for (const [, x] of $) #", "const x = $[0][1]; #"],
  rows: ["for (const { item: x } of $) #"],
};
const ITEMS = "[{ id: 1, n: 0, own: { n: 0 } }, { id: 2, n: 0, own: { n: 0 } }]";

test("whatever a function changes through a chain of copies is no constant", async () => {
  const seen = { changed: 0, constant: 0 };
  const step = fc.record({ from: fc.nat(), how: fc.nat(), isNamed: fc.boolean() });
  const change = fc.constantFrom("if (x) x.n++;", "if (x) x.own.n++;", "return x?.id;");
  const check = (
    steps: { from: number; how: number; isNamed: boolean }[],
    visit: number,
    body: string,
  ) => {
    const all: [Shape, string][] = [["list", "v0"]];
    const [lines, names] = [[`const v0 = ${ITEMS};`], ["v0"]];
    for (const [at, { from, how, isNamed }] of steps.entries()) {
      const [shape, code] = all.at(from % 3 === 0 ? from % all.length : -1)!;
      const [next, template] = STEPS[shape][how % STEPS[shape].length]!;
      const [name, made] = [`v${at + 1}`, template.replaceAll("$", `(${code})`)];
      const [, start, filling] =
        /^\(\(\) => \{ const to = (.*?); (.*) return to; \}\)\(\)$/.exec(made) ?? [];
      if (isNamed) names.push(name);
      if (isNamed && filling && !code.includes("to"))
        lines.push(`const ${name} = ${start}; ${filling.replaceAll(/\bto\b/g, name)}`);
      else if (isNamed) lines.push(`const ${name} = ${made};`);
      all.push([next, isNamed ? name : made]);
    }
    const [shape, code] = all.at(-1)!;
    const visiting = VISITS[shape][visit % VISITS[shape].length]!;
    const f = `const f = () => { ${visiting.replace("$", `(${code})`).replace("#", body)} };`;
    const text = `${lines.join("\n")}\n${f}`;
    const variables = new Variables(moduleTree(text)!);
    const escapes = new Escapes(variables);
    const [run, ...values] = new Function(`${text} return [f, ${names}];`)();
    const shown = () => values.map((it: unknown) => inspect(it, { depth: null }));
    const areConstant = names.map((name, at) => {
      const variable = [...variables.named.values()].find((it) => it?.id.name === name)!;
      return effectsOfReading(values[at], escapes.changeable(variable)) === undefined;
    });
    const before = shown();
    run();
    for (const [at, after] of shown().entries()) {
      if (after !== before[at]) expect(areConstant[at], `${names[at]} in\n${text}`).toBe(false);
      seen.changed += Number(after !== before[at]);
      seen.constant += Number(areConstant[at]);
    }
  };
  const steps = fc.array(step, { minLength: 1, maxLength: 4 });
  await fc.assert(fc.property(steps, fc.nat(), change, check), {
    numRuns: 1000,
  });
  expect(seen.changed).toBeGreaterThan(500);
  expect(seen.constant).toBeGreaterThan(250);
});

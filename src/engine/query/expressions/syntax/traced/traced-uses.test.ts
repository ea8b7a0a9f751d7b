/** A function of a group gets only the fields that it reads, and cannot tell. */

import { expect, test, vi } from "vitest";
import { lifted } from "../../../../../../test/support/lifted.ts";
import { tracedUseOf } from "../../lift.ts";
import { type FieldUse, listUse } from "../../uses.ts";

function shown(use: FieldUse): string {
  if (typeof use !== "object") return "*";
  return `{${[...use]
    .map(([name, it]) => name + shown(it))
    .sort()
    .join(" ")}}`;
}

const MODULE = `var seen, helper = (it) => { seen = it; }, same = (it) => it, other = same;
  function total(_, all) { let sum = 0; for (const it of all) sum += size(it); return sum; }
  var size = (it) => it.a, large = (all) => [...all].filter((it) => it.b > 1);
  var sumBy = (all, f) => all.reduce((sum, it) => sum + f(it), 0), byB = (x, y) => x.b - y.b;
  var sumOf = (all, name) => sumBy(all, (it) => it[name]), each = (all, f) => all.forEach(f);
  var swapped = (all, f) => { f = helper; all.forEach(f); }, renamed = (it, k) => it[(k = seen)] + it[k];
  var groups = (all, f) => {
    const by = new Map();
    for (const it of all) if (by.has(f(it))) by.get(f(it)).push(it); else by.set(f(it), [it]);
    return by;
  };
  var merge = ([a, b]) => { Object.assign(a, b); };
  var again = (it) => again(it), replace = () => { other = helper; };`;

async function useOf(source: string, module = MODULE, wanted: FieldUse = "kept") {
  const { functions, context } = await lifted(module, source);
  return shown((await tracedUseOf(functions[0]!, context))(listUse(wanted)));
}

test.each([
  ["return [key]", "{}"],
  ["for (const { a, b: { c } } of rows) f(a, c)", "{a* b{c*}}"],
  ["for (const [left, right] of rows) f(left.a, right?.b)", "{\0[]{} 0{a*} 1{b*}}"],
  ["let last; for (const it of rows) { if (last && it.a > last.b) f(); last = it; }", "{a* b*}"],
  ["let one; for (const it of rows) f((one ??= it).a, one === it, it.b ? 1 : 0)", "{a* b{}}"],
  ["const [first, ...rest] = rows; f(first.a, rest.at(-1).b.getTime(), rest[n].c)", "{a* b* c*}"],
  ["f([...rows].sort((x, y) => x.a - y.b).filter((it) => it.c > 1).length)", "{a* b* c*}"],
  ["f(Array.from(rows).map((it, n, all) => it.a - all[n - 1].b))", "{a* b*}"],
  ["f(Array.from(rows, (it) => it.a), [...rows].reduce((sum, it) => sum + it.b, 0))", "{a* b*}"],
  ["for (const it of rows) { it.a.b = 1; f(it.c[n]); }", "{a{} c*}"],
  ["for (const it of rows) { it.a++; it.b ??= 1; delete it.c; it.d = it.e; }", "{a* b{} e*}"],
  ["[...rows].forEach(merge)", "{\0[]{} 0{} 1*}"],
  ["for (const it of rows) f('a' in it, typeof it.b)", "{a{} b{}}"],
  ["f([...rows].reduce((x, y) => (x.a > y.b ? x : y)).c)", "{a* b* c*}"],
  ["f([...rows].reduce((x, y) => { if (x && x.a) return x; return y; }, null).c)", "{a{} c*}"],
  ["f([...rows].reduce((x, y) => (y.a ? [x] : y))[0].b)", "*"],
  [
    "for (const it of rows) f(Object.assign({ n: 1 }, it, seen).a, Object.assign(it, seen).b)",
    "{a* b*}",
  ],
  ["const all = {}; for (const it of rows) Object.assign(all, it); f(all.a)", "{a*}"],
  ["for (const it of rows) f(structuredClone(it).b)", "{b*}"],
  ["for (const it of rows) for (const { b } of it.a) f(b)", "{a{\0[*]{b*} \0[]{}}}"],
  [
    "for (const it of rows) f(it.a.sort((x, y) => x.b - y.b).pop().c)",
    "{a{\0[*]{b* c*} \0[]{} \0[~]{}}}",
  ],
  ["for (const it of rows) f(it.a.sort(), it.b.slice(1), ...it.c)", "{a* b* c*}"],
  ["for (const it of rows) f(it.a.b.c.d.e)", "{a{b{c{d{e*}}}}}"],
  ["f([...rows].sort(byB).filter(size).length, Array.from(rows, size))", "{a* b*}"],
  [
    "const own = (it) => it.c; function two(it) { return own(it) * it.d; } f([...rows].map(two))",
    "{c* d*}",
  ],
  ["const all = [...rows]; f(sumBy(all, (it) => it.c), sumBy(all, size))", "{a* c*}"],
  ["const all = [...rows], name = 'd'; f(sumOf(all, 'c'), all[0][name])", "{c* d*}"],
  ["let last; each([...rows], (it) => { last = it; }); f(last.c)", "{c*}"],
  ["for (const [, all] of groups(rows, (it) => it.c)) f(all[0].d)", "{c* d*}"],
  ["f(rows.filter((it) => it.a).drop(1).take(2).map((it, n) => it.b + n).toArray())", "{a* b*}"],
  ["f(Iterator.from(rows).toArray().at(-1).a, rows.find((it) => it.b).c)", "{a* b* c*}"],
  ["for (const [k, all] of Map.groupBy(rows, (it) => it.a)) f(k, all[0].b)", "{a* b*}"],
  ["f(Map.groupBy(rows, size).get(1).map((it) => it.b))", "{a* b*}"],
  ["const { x = [], y } = Object.groupBy(rows, size); f(x[0].b, y.length)", "{a* b*}"],
  ["const by = Object.groupBy(rows, size); f(by[key][0].b, by.x?.[0].c)", "{a* b* c*}"],
  ["f(Object.entries(Object.groupBy(rows, size)).map(([k, [it]]) => k + it.b))", "{a* b*}"],
  ["for (const all of Object.values(Object.groupBy(rows, size))) f(all[0].b)", "{a* b*}"],
  ["for (let it of rows) while (it) it = it.a", "{a{a{a{a*}}}}"],
])("tracedUseOf finds the fields of: %s", async (body, expected) => {
  expect(await useOf(`(key, rows) => { ${body} }`)).toBe(expected);
});

test.each([
  ...[
    "return rows",
    "yield* rows",
    "helper(rows)",
    "f(...rows)",
    "f(rows.next().value)",
    "f(arguments)",
    "f([...rows].map(same))",
    "[...rows].map(function own(it, at) { if (at) f(own(it).b); return it; })",
    "[...rows].forEach(other)",
    "sumBy([...rows], helper)",
    "sumBy([...rows], (it) => it)",
    "sumBy([...rows], key)",
    "sumBy([...rows])",
    "sumOf([...rows], key)",
    "let name = 'a'; name = key; sumOf([...rows], name)",
    "let own = (it) => it.a; own = helper; [...rows].forEach(own)",
    "const own = (it) => it; for (const it of rows) f(own(it))",
    "const own = (...all) => f(all); own(rows)",
    "swapped([...rows], (it) => it.a)",
    "for (const it of rows) renamed(it, 'a')",
    "let last; each([...rows], (it) => { last = it; }); f(last)",
    "f(groups(rows, (it) => it.c))",
    "f(Map.groupBy(rows, size))",
    "Map.groupBy(rows, (it) => it)",
    "Map.groupBy(rows, ...seen)",
    "yield Object.groupBy(rows, size)",
    "const { x, ...others } = Object.groupBy(rows, size)",
    "f({ ...Object.groupBy(rows, size) })",
    "Object.groupBy(rows, size).x.push(...rows)",
    "f(Object.values(Object.groupBy(rows, size)))",
    "const Iterator = seen; Iterator.from(rows)",
  ],
  ...[
    "map(helper)",
    "map((it) => it).join()",
    "map((...all) => all)",
    "sort()",
    "reduce((a) => a).f()",
    "reduce((a, b) => f(a))",
    "reduce((a, b, n, all) => all[n])",
    "reduce(function own(a, b) { seen = own; return b; })",
    "join()",
  ].map((call) => `[...rows].${call}`),
  ...[
    "yield it",
    "seen = it",
    "f({ ...it })",
    "f({ it })",
    "f([it])",
    "f(it[n])",
    "it.a()",
    "it[n] = 1",
    "it.__proto__ = seen",
    "it.a = it",
    "Object.assign(seen, it)",
    "Object.assign(key, it)",
    "Object.assign({ set a(v) {} }, it)",
    "Object.assign(...seen, it)",
    "let all = {}; all = seen; Object.assign(all, it)",
    "const [a] = Object.assign(it, seen)",
    "const Object = seen; Object.assign(it)",
    "Object.freeze(it); delete it.a",
    "eval('it')",
  ]
    .concat(
      "for (const n in it);",
      "const { a, ...rest } = it",
      "f(n in it)",
      "o.a = it",
      "f(it || 1)",
      "f(it == 1)",
      "const { a = it } = o",
    )
    .map((statement) => `for (const it of rows) { ${statement} }`),
  "const all = [...rows]; all.map = helper",
  "const Array = { from: helper }; Array.from(rows)",
])("tracedUseOf keeps whole records for: %s", async (body) => {
  expect(await useOf(`function* (key, rows) { ${body} }`)).toBe("*");
});

const looped = (before: string, each: string, after = "") =>
  `function* (key, rows) { let ${before}; for (const it of rows) { ${each} } ${after} }`;

test.each([
  ["all = []", "if (key) all.push([it]); else all.at(-1).push(it)", "f(all.map((s) => s[0].a))"],
  ["all = [[]]", "const last = all[all.length - 1]; last.push(it)", "f(all[0][0].a)"],
  ["all = [], one", "if (!one) all.push((one = [])); one.push(it)", "f(all.pop().pop().a)"],
  ["one = [], all = [one]", "all[0].push(it)", "f(one[0].a)"],
  ["one = [], all = []", "all.push(one); all[0].push(it)", "f(one[0].a)"],
  ["one = [], s = {}", "s.all = one; s.all.push(it)", "f(one[0].a)"],
  ["s = null", "s ??= { n: 0, last: it }; s.n++; s.last = it", "f(s.n, size(s.last))"],
  [
    "all = []",
    "all.push({ its: [] }); all.at(-1).its.push(it)",
    "f(all.map(({ its }) => its[0].a))",
  ],
  ["s = []", "if (key) s = [it]; else s.push(it)", "total(0, s);".repeat(9)],
  ["by = new Map()", "if (by.has(key)) f(by.get(key).a); else by.set(key, it)", "f(by.size)"],
  ["by = new Map()", "by.set(1, []); by.get(1).push(it)", "for (const [k, [v]] of by) f(k, v.a)"],
  ["by = new Map()", "by.set(key, it)", "f([...by.values()][0].a)"],
  ["all = []", "all.push(it)", "for (const [n, it] of all.entries()) f(n, it.a)"],
  ["all = []", "all.push(it); if (all.length > 3) f(all.splice(0, 1)[0].a)", ""],
  ["all = [...rows].map((it, n) => ({ it, n }))", "", "f(all[0].it.a, all[0].n)"],
])("tracedUseOf follows records through %s: %s", async (...parts) => {
  expect(await useOf(looped(...parts))).toBe("{a*}");
});

test.each([
  ...["all.push(seen)", "all.push(...seen)", "all[0] = seen", "f(all)", "all.fill(seen)"]
    .concat("all.splice(0, 0, seen)", "all.splice(...seen)", "f(all.entries().next())")
    .concat("all = [...seen]", "yield* all", "all.forEach(f)", "all.flat()", "[all] = seen")
    .map((other) => ["all = [[]]", `${other}; all[0].push(it)`]),
  ...["s.all = seen", "[s.all] = seen", "s.f()", "f({ ...s })", "f(s[key])", "s.__proto__ = seen"]
    .concat("s = { ...seen }", "s = { get all() {} }", "const { ...rest } = s", "f(s + 1)")
    .map((other) => ["s = { all: [] }", `${other}; s.all.push(it)`]),
  ...["by.set(1, seen)", "by.set(...seen)", "by = new Map(seen)", "f(...by)", "by.get = f"].map(
    (other) => ["by = new Map()", `${other}; by.get(1).push(it)`],
  ),
  ["by = new Map()", "by.set(it, 1)"],
  ["by = new Map()", "by.set(...seen, it)"],
  ["by = new Map()", "f(by.set(1, it))"],
  ["Map = f, by = new Map()", "by.set(1, it)"],
  ["s = {}", "s.text += it"],
  ["all = []", "all['constructor'].last = it"],
  ["all = []", "all = [all, it]"],
  ["all", "for (const list of seen) list.push(it)"],
])("tracedUseOf keeps whole records for %s: %s", async (before, each) => {
  expect(await useOf(looped(before, each))).toBe("*");
});

test("tracedUseOf does not trust a Map of the program's own", async () => {
  expect(await useOf(looped("by = new Map()", "by.set(1, it)"), "var Map = Set;")).toBe("*");
  const module = "{ const Map = Set; var h = (it) => { new Map().set(1, it); }; }";
  expect(await useOf(looped("n", "h(it)"), module)).toBe("*");
});

test("tracedUseOf does not trust an Array of the program's own", async () => {
  expect(await useOf("(key, rows) => [Array.from(rows).length]", "var Array = {};")).toBe("*");
});

test.each([
  ["yield total(0, rows)", "{a*}"],
  ["yield* large(rows)", "{b* z*}"],
  ["for (const it of rows) if (it.a > 1) yield it", "{a* z*}"],
  ["for (const it of rows) yield { n: 1, ...it }", "{z*}"],
  ["yield* [...rows].map((it, n) => ({ ...it, n })).filter((it) => it.a > 1)", "{a* z*}"],
  ["let all = []; for (const it of rows) { all.push(it); if (all[0].a > 1) all = [it]; }", "{a*}"],
  ...[
    ...["yield rows", "yield same(rows)", "other(rows)", "again(rows)", "total(...key, rows)"],
    ...["return rows", "f(() => rows)", "yield* [...rows].map(async (it) => it)"],
    ...[
      ...[
        "yield [it]",
        "yield* it",
        "yield { it }",
        "f(same(it))",
        "key.push(it)",
        "seen.push(it)",
      ],
      "yield { ...it, get z() { return this.a; } }",
      "yield { ...it, [Symbol.iterator]: key }",
      "const [first] = { ...it, ...seen }",
      "yield { ...it, __proto__: key }",
      "let all = []; all = seen; all.push(it)",
      "const all = []; seen = all; all.push(it)",
      "(key ? [it] : seen).map(() => it)",
    ].map((statement) => `for (const it of rows) { ${statement} }`),
  ].map((body) => [body, "*"]),
])("if only z is read of its results, %s uses %s", async (body, expected) => {
  const source = `function* (key, rows) { ${body} }`;
  expect(await useOf(source, MODULE, new Map([["z", "kept"]]))).toBe(expected);
});

test("tracedUseOf keeps whole records for a function that calls itself", async () => {
  const source = "function own(key, rows) { return key ? f(own(0, rows)) : [...rows]; }";
  expect(await useOf(source, MODULE, new Map([["z", "kept"]]))).toBe("*");
});

test("tracedUseOf does not trust an Object of a helper's own", async () => {
  const module = "{ const Object = { assign: String }; var h = (it) => { Object.assign(it); }; }";
  expect(await useOf(looped("n", "h(it)"), module)).toBe("*");
});

test.each([
  ["f(it.a.getTime(), it.b?.getUTCDay(), it.c - it.d, +it.e, it.f.getDay(), it.g + 1)", "abcde"],
  ["const { a, b } = { ...it }; if (a && a >= b) yield size(it).toISOString()", "ab"],
  ["f(it.a - it.b, it.a.time, it.c.getTime(1), it.d.e.getTime())", ["b", "d.e"]],
  ["f(it.a - it.b - it.c); yield it.a; yield { last: it.b }", "c"],
  ["f(it.a - it.b - it.c, String(it.a), it.b instanceof Date); it.c.setTime(0)", ""],
  ["f(it.a - it.b); it.c = it.a; seen = it.b", ""],
  ["if (it.a > 0) yield { ...it }", ""],
  ["const [left, right] = it; f(left.a - right.b.c); yield right.d", ["0.a", "1.b.c"]],
  ["f(it[0].a - it[1].a); yield it[0]", ["1.a"]],
  ["f(it[0].a - it[1].b); yield it.map((side) => side.a)", ""],
  ["f(it.a.b[0].c - it.a.d); for (const item of it.a.b) yield item.c", ["a.d"]],
  ["it.a.reverse(); f(it.a[1].b - it.c); yield it.a[0].b", "c"],
  ["it.a.shift(); f(it.a[1].b - it.c); yield it.a[0].b", "c"],
  ["it.a.sort((x, y) => x.b - y.b); f(it.a[1].b - it.c); yield it.a[0].b", "c"],
  ["it.a[0] = it.a[1]; f(it.a[1].b - it.c); yield it.a[0].b", "c"],
  ["it.a.unshift(0); f(it.a[0].b - it.c); yield it.a[1].b", "c"],
  ["f(it.a - 1, it)", ""],
  ["f(structuredClone(it).a.getTime())", ""],
])("with %s, a group's function only asks the dates %j", async (each, names) => {
  const source = `function* (key, rows) { for (const it of rows) { ${each} } }`;
  const { functions, context } = await lifted(MODULE, source);
  const { asked } = await tracedUseOf(functions[0]!, context);
  expect(asked!.map((path) => path.join(".")).sort()).toEqual([...names]);
});

test("no date is only asked if the program has replaced one of its methods", async () => {
  const { functions, context } = await lifted("", "(_, [it]) => [it.a.toISOString()]");
  const askedNow = async () => (await tracedUseOf(functions[0]!, context)).asked;
  expect(await askedNow()).toEqual([["a"]]);
  using _ = vi.spyOn(Date.prototype, "toISOString");
  expect(await askedNow()).toEqual([]);
});

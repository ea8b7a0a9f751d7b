/** What a function copies keeps its type: from its record, from a side, and through other code. */

import { duration, tableFromIPC } from "@uwdata/flechette";
import { describe, expect, test } from "vitest";
import { DURATION_UNIT, INT64, structOf } from "../../src/types/data-type.ts";
import { typeNamed } from "../../src/types/type-names.ts";
import { tableOf } from "../support/typed-tables.ts";
import { outputOf, typesIn } from "./support/written-types.ts";

const files = {
  in: await tableOf({ id: "int32", d: "day", p: "decimal(9,2)", u: "uint64" }, [
    { id: 1, d: new Date(0), p: "0.10", u: 2n ** 64n - 1n },
    { id: 2, d: new Date(0), p: "0.20", u: 2n ** 64n - 1n },
  ]),
};
const ALL = "id int32; d day; p decimal(9,2); u uint64";
const ask = "Promise.resolve(0.5)";

test.each([
  [`mapAsync(async (r) => ({ ...r, x: await ${ask} }))`, `${ALL}; x float64`],
  [`mapAsync(async (r) => { r.x = await ${ask}; return r; })`, `${ALL}; x float64`],
  [`mapAsync((r) => ${ask}.then((x) => ({ on: r.d, x })))`, "on day; x float64"],
  ["mapAsync(async ({ id, p }) => ({ id: id + 1, price: p }))", "id int64; price decimal(9,2)"],
  ["mapAsync(async (r) => { r.p /= 8; return { p: r.p, d: r.d }; })", "p float64; d day"],
  [
    `mapAsync(async (r) => { try { return { d: r.d, x: await ${ask} }; } catch { return { d: r.d }; } })`,
    "d day; x float64",
  ],
  ["mapAsync(async () => { throw 1; }, { retries: 0, otherwise: (r) => ({ on: r.d }) })", "on day"],
  ["mapAsync(async (r) => r.id / 4)", "value float64"],
  ["mapAsync(async (r) => JSON.stringify(r.id))", "value string"],
  ["mapBatches(9, (all) => all.map((r) => ({ on: r.d, id: r.id + 1 })))", "on day; id int64"],
  ["mapBatches(9, async (all) => all.map((r) => ({ on: r.d })))", "on day"],
  ["mapBatches(9, (all) => Promise.all(all.map(async (r) => ({ on: r.d }))))", "on day"],
  [
    "mapBatches(9, async (all) => (await all.map(() => 0.5)).map((x, i) => ({ ...all[i], x })))",
    `${ALL}; x float64`,
  ],
  [
    "mapBatches(9, async (all) => { const o = []; for (const r of all) o.push({ d: r.d }); return o; })",
    "d day",
  ],
  ["map((r) => ({ a: r.p ?? 0, b: r.id > 1 ? r.p : -0.25 }))", "a decimal(9,2); b decimal(9,2)"],
  ["map((r) => ({ a: r.id > 1 ? r.p : 0.001, b: r.id > 1 ? r.p : 1e7 }))", "a float64; b float64"],
  [
    "map((r) => ({ a: r.id > 1 ? r.p : NaN, b: r.id > 1 ? r.p : null }))",
    "a float64; b decimal(9,2)",
  ],
  ["fullJoin(rows, 'id', 'id').map(([a, b]) => ({ d: (a ?? b).d }))", "d day"],
  [
    "map((r) => ({ d: r.d || null, p: r.p || 0, id: r.id ?? 0 }))",
    "d day; p decimal(9,2); id int32",
  ],
  ["map((r) => ({ id: r.id > 1 ? r.id : 2 ** 31, half: r.id ?? 0.5 }))", "id int64; half int64"],
  [
    "map((r) => ({ a: r.d ?? new Date(0), b: r.id > 1 ? r.d : new Date(5) }))",
    "a day; b timestamp(us,UTC)",
  ],
  [
    "leftJoin(rows, 'id', 'id').map(([, b]) => ({ on: b && b.d, p: (b ?? {}).p }))",
    "on day; p decimal(9,2)",
  ],
  ["map((r) => { r.on = r.d; delete r.d; return r; })", `${ALL.replace("d day; ", "")}; on day`],
  ["map((r) => (r.id > 1 ? r : { ...r, d: null }))", ALL],
  ["concat(rows.map((r) => ({ id: r.id, d: null, p: undefined })))", ALL],
  ["map((r) => { r.n = r.id; return [r, r]; }).map(([r]) => ({ d: r.d }))", "d day"],
  [
    'aggregate((of) => ({ all: of.list("d") })).map(({ all }) => ({ on: all.slice(1).at(-1) }))',
    "on day",
  ],
  [
    "using({ all: rows.asArray() }).flatMap((r, { all }) => all.filter((x) => x.id > r.id).map((x) => ({ on: x.d })))",
    "on day",
  ],
  [
    "join(rows, 'id', 'id').groupBy(([a]) => ({ k: a.id })).flatMap((_, all) => all).map(([, b]) => b)",
    ALL,
  ],
  ["map((r) => structuredClone(r))", ALL],
  ["map((r) => ({ ...structuredClone(r), id: r.id + 1 }))", ALL.replace("int32", "int64")],
  ["map((r) => Object.assign({}, r, { p: 'free' }))", ALL.replace("decimal(9,2)", "string")],
  ["map((r) => Object.fromEntries(Object.entries(r).filter(([name]) => name < 'e')))", "d day"],
  [
    "map((r) => { const o = {}; for (const k in r) if (r[k] != null) o[k] = r[k]; return o; })",
    ALL,
  ],
  ['groupBy("d", "p").flatMap(({ d, p }) => [{ on: d, p }])', "on day; p decimal(9,2)"],
  [
    "groupBy((r) => ({ on: r.d })).flatMap(function* (key) { yield { ...key, x: 0.5 }; })",
    "on day; x float64",
  ],
  ['groupBy("d", "p").flatMap((key) => [{ ...key, p: key.p / 8 }])', "d day; p float64"],
  ['groupBy("d").flatMap((key) => { key.d = 7; return [key]; })', "d int64"],
  ["join(rows, 'id', 'id').map(([a, b]) => Object.assign({}, a, b))", ALL],
])("%s gives %s", async (calls, expected) => {
  expect(await typesIn(`rows.${calls}`, files)).toBe(expected);
});

const UPPER = "ID int32; D day; P decimal(9,2); U uint64";
const upper = (of: string) =>
  `Object.fromEntries(Object.entries(${of}).map(([k, v]) => [k.toUpperCase(), v]))`;

test.each([
  [`map((r) => ${upper("r")})`, UPPER],
  [`flatMap((r) => [${upper("r")}])`, UPPER],
  ["map((r) => { const o = {}; for (const k in r) o[k.toUpperCase()] = r[k]; return o; })", UPPER],
  [
    "map((r) => Object.keys(r).reduce((o, k) => { o[k.toUpperCase()] = r[k]; return o; }, {}))",
    UPPER,
  ],
  [`join(rows, 'id', 'id').map(([a, b]) => ({ ...a, ...${upper("b")} }))`, `${ALL}; ${UPPER}`],
  [
    "map((r) => { const o = {}; for (const k in r) o[k === 'id' ? 'p' : k === 'p' ? 'id' : k] = r[k]; return o; })",
    "p int32; d day; id decimal(9,2); u uint64",
  ],
])("the loop of %s renames typed fields", async (calls, expected) => {
  expect(await typesIn(`rows.${calls}`, files)).toBe(expected);
});

test("a renamed time of day is inferred again, as its unit may have changed", async () => {
  const files = { in: await tableOf({ t: "time(ms)" }, [{ t: 5000 }]) };
  const loop = "for (const k in r) o[k.toUpperCase()] = k === 't' && r[k] > 0 ? r[k] / 1e3 : r[k];";
  const renamed = `rows.map((r) => { const o = {}; ${loop} return o; })`;
  expect(await typesIn(renamed, files)).toBe("T int64");
});

test("a sum after mapAsync adds decimals exactly", async () => {
  const sum = 'rows.mapAsync(async (r) => ({ ...r })).aggregate((of) => ({ p: of.sum("p") }))';
  expect((await outputOf(sum, files)).text).toBe("p\n0.3\n");
});

test("a declared day is written as one, unless a call has given it a time", async () => {
  const days = 'read(parquet({ columns: { id: "int", d: "day" } }), "in")';
  const call = "async (r) => { if (r.id > 1) r.d = new Date(5); return r; }";
  const { text } = await outputOf(`${days}.mapAsync(${call}).sortBy("id")`, files);
  expect(text).toBe("id,d\n1,1970-01-01\n2,1970-01-01T00:00:00.005Z\n");
});

test.each([
  ["map((r) => JSON.stringify(r).length)", "39"],
  ["map((r) => Object.keys(r).join())", '"id,d"'],
  ["map((r) => Object.assign(Object.create({ toJSON: () => 7 }), r))", "7"],
  ["mapAsync(async (r) => Object.keys(r))", '["id","d"]'],
  ["mapAsync(async (r) => structuredClone(r).d)", '"1970-01-01T00:00:00.000Z"'],
])("what %s makes of a record with a declared day need not be a record", async (call, line) => {
  const days = 'read(parquet({ columns: { id: "int", d: "day" } }), "in")';
  expect((await outputOf(`${days}.${call}`, files, "ndjson")).text).toBe(`${line}\n${line}\n`);
});

const CHANGED = "{ t: r.t / 1e3, y: String(r.y), j: JSON.stringify(r.j), wait: r.wait / 1e3 }";
const CHANGE_ALL =
  'for (const k in r) r[k] = typeof r[k] === "object" ? JSON.stringify(r[k]) : Number(r[k]) / 1000;';

test.each([
  `map((r) => { ${CHANGE_ALL} return r; })`,
  "map((r) => { r.t /= 1e3; r.wait /= 1e3; r.j = JSON.stringify(r.j); r.y = String(r.y); return r; })",
  "map((r) => Object.assign(r, { t: r.t / 1e3, y: '', j: change(r.j), wait: r.wait / 1e3 }))",
  "map((r) => { const o = { ...r }; for (const k in r) o[k] = change(r[k]); return o; })",
  `flatMap((r) => { ${CHANGE_ALL} return [r]; })`,
  `filter((r) => { ${CHANGE_ALL} return true; })`,
  "mapAsync(async (r) => { for (const k in r) r[k] = change(r[k]); return r; })",
  "map((r) => Object.fromEntries(Object.entries(r).map(([k, v]) => [k, change(v)])))",
  "map((r) => { const o = {}; for (const k in r) o[k] = change(r[k]); return o; })",
  `map((r) => ({ ...r, ...(r.t > 0 && ${CHANGED}) }))`,
  `groupBy("t").flatMap(function* (_, all) { for (const r of all) yield { ...r, ...(() => (${CHANGED}))() }; })`,
  `groupBy("t").flatMap((_, all) => [...all].map((r) => (r.t < 0 ? r : ${CHANGED})))`,
])("%s gives no type that any value would fit", async (call) => {
  const wait = { ...INT64, arrow: JSON.stringify({ type: duration(1) }) };
  const row = { t: 5000, y: new Uint8Array([255]), j: { a: 1 }, wait: 5000 };
  const files = { in: await tableOf({ t: "time(ms)", y: "bytes", j: "json", wait }, [row]) };
  const change = '(v) => (typeof v === "object" ? JSON.stringify(v) : Number(v) / 1000)';
  const changed = `((change) => rows.${call})(${change})`;
  expect(await typesIn(changed, files)).toBe("t int64; y string; j string; wait int64");
  const unitsIn = async (expression: string) => {
    const { bytes } = await outputOf(expression, files, "arrow");
    return tableFromIPC(bytes).schema.fields.at(-1)!.type;
  };
  expect(await unitsIn("rows")).toMatchObject(duration(1));
  expect(await unitsIn(changed)).toMatchObject({ bitWidth: 64, signed: true });
});

test.each([
  ['groupBy("k").aggregate((of) => ({ all: of.sum("wait") }))', 1],
  ['groupBy("k").aggregate((of) => ({ all: of.list("wait") }))', 1],
  ["map((r) => ({ inner: { wait: r.wait, deep: { again: r.wait } } }))", 2],
  ["map((r) => ({ inner: { wait: r.wait / 1000 } }))", 0],
  ["map((r) => ({ picked: r.inner.wait }))", 1],
  ["map((r) => { r.inner.wait = Number(r.inner.wait) / 1000; return r.inner; })", 0],
  ["aggregate((of) => ({ seconds: of.sum((r) => r.wait / 1000) }))", 0],
])("%s gives %i durations", async (call, count) => {
  const wait = { ...INT64, arrow: JSON.stringify({ type: duration(1) }) };
  const inner = structOf([{ name: "wait", type: wait }]);
  const row = { k: "a", wait: 5000, inner: { wait: 5000 } };
  const files = { in: await tableOf({ k: "string", wait, inner }, [row]) };
  const written = { in: (await outputOf(`rows.${call}`, files, "parquet")).bytes };
  for (const [expression, input] of [
    [`rows.${call}`, files],
    ["rows", written],
  ] as const) {
    const { schema } = tableFromIPC((await outputOf(expression, input, "arrow")).bytes);
    expect(JSON.stringify(schema.fields).match(DURATION_UNIT) ?? []).toEqual(
      Array(count).fill("1"),
    );
  }
});

test.each([
  ["map((r) => ({ ...r, ['k' + r.t]: 1 + r.t }))", "t time(ms); j json; k5000 int64"],
  ["map((r) => Object.assign({}, r, { n: 1 }))", "t time(ms); j json; n int64"],
  ["mapAsync(async (r) => ({ ...r, n: await 1 }))", "t time(ms); j json; n int64"],
  [
    'groupBy("t").flatMap((_, all) => [...all].map((r) => ({ ...r, n: { t: r.t + 1 }.t })))',
    "t time(ms); j json; n int64",
  ],
  [
    "map((r) => { r.at = r.t; Object.assign(r, { at: r.t / 1e3 }); return r; })",
    "t time(ms); j json; at int64",
  ],
  ["map((r) => [r.t, 3]).map((pair) => ({ last: pair.at(-1) }))", "last int64"],
  ["map((r) => ({ at: r.j.a - 1 && r.t }))", "at int64"],
  [
    'map((r) => { const o = { at: r.t }; Reflect.set(o, "at", o.at / 1e3); return o; })',
    "at int64",
  ],
  ["map((r) => { r.t /= 1e3; r.at = r.t; return r; })", "t int64; j json; at int64"],
  ["map((r) => { r.j.at = r.t; r.at = 5; return r; })", "t time(ms); j json; at int64"],
  [
    'groupBy("t").flatMap((_, all) => { let last; for (const r of all) last = { t: r.t / 1e3 }; return [{ s: last.t }]; })',
    "s int64",
  ],
  ["flatMap((r) => { const o = { at: r.t }; o.at /= 1000; return [o]; })", "at int64"],
  [
    'groupBy("t").flatMap((key) => { const o = { at: key.t }; o.at /= 1000; return [o]; })',
    "at int64",
  ],
  ['groupBy("t").flatMap((key) => { key.t /= 1000; return [{ at: key.t }]; })', "at int64"],
  ...[
    "const out = [...all].map((r) => ({ at: r.t })); for (const i of [0]) out[i].at /= 1e3; return out",
    "let last; for (const r of all) last = { at: r.t }; last.at /= 1e3; return [last]",
    "const o = {}; for (const r of all) o.at = r.t; for (const k in o) o[k] /= 1e3; return [o]",
    "let o; for (const r of all) o = { at: r.t }; const z = {}; for (const [k, v] of Object.entries(o)) z[k] = Math.round(v / 1e3); return [z]",
    "let o; for (const r of all) o = { at: r.t }; return [Object.entries(o).reduce((z, [k, v]) => ({ ...z, [k]: v / 1e3 }), {})]",
    "let o; for (const r of all) { o ??= {}; o.at = r.t; } return [Object.fromEntries(Object.entries(o).map(([k, v]) => [k, v / 1e3]))]",
    "const o = {}; for (const r of all) { o.at = r.t; for (const n in o) o[n] = r[n === 'at' ? 't' : n] / 1e3; } return [o]",
    "class S { constructor(o) { this.at = o.at / 1e3; } } const out = []; for (const r of all) out.push({ at: r.t }); return out.map((o) => ({ ...new S(o) }))",
    "const out = []; for (const r of all) for (const x of JSON.parse('[{\\\"t\\\":3}]')) out.push({ at: x.t }); return out",
  ].map((body) => [`groupBy("t").flatMap((_, all) => { ${body}; })`, "at int64"]),
  ...[
    "const half = []; for (let i = 0; i < rows.length; i++) half[i] = rows[i].j.a / 2; return rows.map((r, i) => ({ at: r.t, n: 2 * half[i] }))",
    "const sums = {}; for (const r of rows) sums[r.j.a] = r.j.a * 2; return rows.map((r) => ({ at: r.t, n: sums[1] }))",
    "const n = {}, shares = {}; for (const r of rows) n[r.j.a] = 4; for (const [k, v] of Object.entries(n)) shares[k] = v / 2; return rows.map((r) => ({ at: r.t, n: shares[1] }))",
  ].map((body) => [
    `groupBy("t").flatMap((_, all) => { const rows = [...all]; ${body}; })`,
    "at time(ms); n int64",
  ]),
  ...["for (let i = 0; i < l.length; i++) l[i] /= 1e3", "l[0] /= 1e3", "l.push(l.length)"].map(
    (change) => [
      `aggregate((of) => ({ ts: of.list("t") })).map(({ ts }) => { const l = [...ts]; ${change}; return { at: l.at(-1) }; })`,
      "at int64",
    ],
  ),
])("of a time, %s gives %s", async (call, expected) => {
  const files = { in: await tableOf({ t: "time(ms)", j: "json" }, [{ t: 5000, j: { a: 1 } }]) };
  expect(await typesIn(`rows.${call}`, files)).toBe(expected);
});

test("a part of a time's text is a string", async () => {
  const times = 'read(csv({ columns: { at: "time(us)" } }), "a.csv")';
  const parts = `${times}.map((r) => ({ at: r.at.slice(3, 8) }))`;
  expect(await typesIn(parts, { "a.csv": "at\n09:12:15\n" })).toBe("at string");
});

test.each([
  ["map((r) => { r.n = r.id; return r; })", "id,d,p,u,n"],
  [
    'groupBy("id").flatMap((key, all) => [{ ...key, items: [...all].map((r) => ({ d: r.d })) }])',
    "id,items",
  ],
])("an empty result of %s has the header %s", async (call, header) => {
  const { text } = await outputOf(`rows.${call}.filter((r) => r.id < 0)`, files);
  expect(text.trim()).toBe(header);
});

const KEPT = "t time(ms); j json; t time(ms); p decimal(9,2)";

test.each([
  ["r.n = r.t + 1", `${KEPT}; n int64`],
  ["r.t /= 1000", KEPT.replace("time(ms)", "int64")],
  ["r.s.t /= 1000", KEPT.replace("time(ms); p", "int64; p")],
  ["r.s = { ...r.s, t: r.s.t / 1000 }", KEPT.replace("time(ms); p", "int64; p")],
  ["const s = r.s ?? {}; s.t /= 1000", KEPT.replace("time(ms); p", "int64; p")],
  ["r.t = r.t ?? 0; r.j ??= {}; r.j = { ...r.j, b: r.t }; r.s = { ...r.s }", KEPT],
  ["r = { ...r, ...(r.t > 0 && { n: r.t + 1 }) }", `${KEPT}; n int64`],
  ["const other = {}; other.t = r.t + 1", KEPT],
  ["for (const k in r) if (r[k] === '') r[k] = null", KEPT],
])("only what %s converts is inferred again", async (statement, expected) => {
  const [t, p] = [typeNamed("time(ms)").type, typeNamed("decimal(9,2)").type];
  const s = structOf([
    { name: "t", type: t },
    { name: "p", type: p },
  ]);
  const rows = [1, "a"].map((a) => ({ t: 5000, j: { a }, s: { t: 5000, p: "0.10" } }));
  const files = { in: await tableOf({ t, j: "json", s }, rows) };
  expect(await typesIn(`rows.map((r) => { ${statement}; return r; })`, files)).toBe(expected);
});

test("a wide decimal keeps its order beside a default that is assigned", async () => {
  const rows = [{ w: "12345678901234567890.5" }, {}, { w: "5.5" }];
  const files = { in: await tableOf({ w: "decimal(30,1)" }, rows) };
  const sorted = 'rows.map((r) => { r.w ??= "0"; return r; }).sortBy("w")';
  expect((await outputOf(sorted, files)).text).toBe("w\n0\n5.5\n12345678901234567890.5\n");
});

describe.each(["decimal(9,2)", "decimal(30,2)"] as const)("strings in the place of a %s", (p) => {
  const codes = "rows.mapAsync(async (r) => { r.p = ['9', '1.10', '10', '1.1'][r.id]; return r; })";
  const rows = [0, 1, 2, 3].map((id) => ({ id, p: "0.10" }));

  test.each([
    ['sortBy("p").select("id")', "id 3 1 2 0"],
    ['aggregate((of) => ({ p: of.max("p") }))', "p 9"],
    ['semiJoin(from([{ p: "1.1" }]), "p", "p").select("id")', "id 3"],
  ])("stay strings in %s", async (call, lines) => {
    const files = { in: await tableOf({ id: "int32", p }, rows) };
    const { text } = await outputOf(`${codes}.${call}`, files);
    expect(text.trim().replaceAll("\n", " ")).toBe(lines);
  });

  test("are written as strings", async () => {
    const files = { in: await tableOf({ id: "int32", p }, rows) };
    expect(await typesIn(codes, files)).toBe("id int32; p string");
  });
});

describe("a field of a side", () => {
  const using = 'rows.using({ m: rows.asMap("id"), a: rows.sortBy("id").asArray() })';

  test.each([
    ["map((r, { m }) => ({ on: m.get(r.id + 1)?.d }))", "on day"],
    ["map((r, { m }) => ({ n: r.id, ...m.get(r.id + 1) }))", `n int32; ${ALL}`],
    ["map((r, s) => ({ p: (s.m.get(9) ?? s.m.get(r.id)).p }))", "p decimal(9,2)"],
    ["map((r, { a }) => ({ p: a.find((it) => it.id >= r.id).p }))", "p decimal(9,2)"],
    ["map((_, { a, m }) => ({ x: a[0].d, y: a.at(-1).u, n: m.size }))", "x day; y uint64; n int64"],
    ["flatMap((r, { m }) => (m.has(r.id) ? [{ on: m.get(r.id).d }] : []))", "on day"],
    ["mapAsync(async (r, { m }) => ({ on: m.get(r.id).d }))", "on day"],
  ])("%s gives %s", async (calls, expected) => {
    expect(await typesIn(`${using}.${calls}`, files)).toBe(expected);
  });

  test("is added exactly", async () => {
    const prices = `${using}.map((r, { m }) => ({ p: m.get(r.id).p }))`;
    const { text } = await outputOf(`${prices}.aggregate((of) => ({ p: of.sum("p") }))`, files);
    expect(text).toBe("p\n0.3\n");
  });
});

test.each([
  ['aggregate((of) => ({ n: of.sum("u") }))', "decimal(38,0)", `${2n ** 65n - 2n}`],
  ["map((r) => ({ n: r.id > 1 ? -(10n ** 40n) : 7 }))", "decimal(76,0)", `7 -${10n ** 40n}`],
  ["map((r) => ({ n: [BigInt(r.id) << 62n] })).take(1)", "int64", `[${2n ** 62n}]`],
])("bigints get a type that holds them: %s", async (calls, type, values) => {
  expect(await typesIn(`rows.${calls}`, files)).toMatch(` ${type}`);
  const { bytes } = await outputOf(`rows.${calls}`, files, "parquet");
  expect((await outputOf("rows", { in: bytes })).text).toBe(`n ${values} `.replaceAll(" ", "\n"));
});

test.each([
  ["(r) => [r, r]", "id int32; d day"],
  ["(r) => (r.id > 0 ? [{ e: r.d }] : [])", "e day"],
  ["(r) => String(r.id).split('').map((c) => ({ ...r, c }))", "id int32; d day; c string"],
  ["function* (r) { yield { n: r.id }; }", "n int32"],
  ["(r) => { r.id /= 2; return [r]; }", "id float64; d day"],
])("flatMap(%s) gives %s", async (f, expected) => {
  const columns = [
    { name: "id", type: { kind: "int", bits: 32, isSigned: true } },
    { name: "d", type: { kind: "day" } },
  ] as const;
  const files = { in: await tableOf(columns, [{ id: 1, d: new Date(0) }]) };
  expect(await typesIn(`rows.flatMap(${f})`, files)).toBe(expected);
});

test.each([
  ["(_, all) => all", "id int32; d day"],
  ["(_, all) => [...all].slice(0, 1)", "id int32; d day"],
  [
    "function* (_, all) { let n = 0; for (const r of all) yield { n: ++n, ...r }; }",
    "n int64; id int32; d day",
  ],
  ["(_, all) => Array.from(all, (r) => ({ ...r, id: r.id + 1 }))", "id int64; d day"],
  ["(_, all) => [...all].map((r) => ({ ...r, d: r.d.toISOString() }))", "id int32; d string"],
  ["(_, all) => [...all, { id: 0.5, more: true }]", "id float64; d day; more boolean"],
  [
    "(_, all) => [...all].map((r) => ({ ...r, ...{ d: r.d.toISOString() } }))",
    "id int32; d string",
  ],
  ["() => [{ id: 1 }]", "id int64"],
  [
    "function* (_, all) { let last; for (const r of all) { yield { on: r.d, was: last?.id ?? 0 }; last = r; } }",
    "on day; was int32",
  ],
  [
    "(_, all) => { const list = [...all]; return [{ a: list[0].d, b: list.at(-1).d, id: list.length }]; }",
    "a day; b day; id int64",
  ],
  [
    "function* (_, all) { let v; for (const r of all) { v ??= { from: r.d }; v.to = r.d; } yield v; }",
    "from day; to day",
  ],
  [
    "(_, all) => { const list = [...all]; for (const r of list) r.id += 1; return list; }",
    "id int64; d day",
  ],
  [
    "function* (_, all) { let n = 0; for (const r of all) { r.n = ++n; yield r; } }",
    "id int32; d day; n int64",
  ],
  ["(_, all) => [[...all].reduce((a, b) => (a.d > b.d ? a : b))]", "id int32; d day"],
  ["(_, all) => [...all].map(({ id, ...rest }) => Object.assign({}, rest))", "d day"],
  ["(key, all) => [{ ...key, n: [...all].length }]", "id int32; n int64"],
  ["({ id }, all) => [...all].map((r) => ({ ...r, group: id }))", "id int32; d day; group int32"],
])("groupBy().flatMap(%s) gives %s", async (f, expected) => {
  const columns = [
    { name: "id", type: { kind: "int", bits: 32, isSigned: true } },
    { name: "d", type: { kind: "day" } },
  ] as const;
  const files = { in: await tableOf(columns, [{ id: 1, d: new Date(0) }]) };
  expect(await typesIn(`rows.groupBy("id").flatMap(${f})`, files)).toBe(expected);
});

test.each([
  ["(r) => { const o = { id: r.id }; o.b = 2; return [o]; }", "id,b 1,2"],
  ["(r) => { const o = { id: r.id, b: 2 }; Reflect.deleteProperty(o, 'b'); return [o]; }", "id 1"],
  ["(r) => { const all = [{ id: r.id }]; all.unshift({ b: 2 }); return all; }", "b,id 2, ,1"],
  [
    "function* (r) { yield { id: r.id }; yield* JSON.parse('[{\"b\":2}]').values(); }",
    "id,b 1, ,2",
  ],
])("flatMap(%s) has the columns that its records have", async (f, lines) => {
  const ids = 'read(csv({ columns: { id: "int" } }), "a.csv")';
  const linesOf = async (expression: string) =>
    (await outputOf(expression, { "a.csv": "id\n1\n" })).text.trim().replaceAll("\n", " ");
  expect(await linesOf(`${ids}.flatMap(${f})`)).toBe(lines);
  const merged = `${ids}.join(${ids}.flatMap(${f}), () => 0, () => 0).map(([, y]) => ({ ...y }))`;
  expect(await linesOf(merged)).toBe(lines);
});

test("a column that is changed under another name is written with the change", async () => {
  const columns = [{ name: "j", type: { kind: "json" } }] as const;
  const files = { in: await tableOf(columns, [{ j: { a: 1 } }]) };
  const changed = "rows.map((r) => ({ j: r.j, same: r.j })).map((r) => (r.same.b = 2, { j: r.j }))";
  const { bytes } = await outputOf(changed, files, "parquet");
  expect((await outputOf("rows", { in: bytes }, "ndjson")).text).toBe('{"j":{"a":1,"b":2}}\n');
});

test("the sums of a pivot are exact, unless a function gets them", async () => {
  const rows = ["9.123456789012345678", "10.000000000000000001"].map((w) => ({ g: 1, k: "x", w }));
  const files = { in: await tableOf({ g: "int32", k: "string", w: "decimal(38,18)" }, rows) };
  const pivot = 'rows.groupBy("g").pivot("k", ["x", "y"], (of) => of.sum("w"))';
  expect((await outputOf(pivot, files)).text).toBe("g,x,y\n1,19.123456789012345679,\n");
  const later = await outputOf(`${pivot}.map((r) => ({ type: typeof r.x }))`, files);
  expect(later.text).toBe("type\nnumber\n");
});

test("a long chain of changed copies is planned at once", async () => {
  const copies = Array.from(
    { length: 30 },
    (_, at) => `const r${at + 1} = { ...r${at} }; r${at + 1}[r0.id] = 1;`,
  );
  const chain = `rows.flatMap((r0) => { ${copies.join(" ")} return [r30]; }).select("d")`;
  expect(await typesIn(chain, files)).toBe("d day");
});

describe("the parts of a nested column", async () => {
  const fields = (["int32", "day", "decimal(9,2)"] as const).map((name, at) => ({
    name: "ndp"[at]!,
    type: typeNamed(name).type,
  }));
  const item = (n: number) => ({ n, d: new Date(0), p: "0.10" });
  const nested = await tableOf(
    { s: structOf(fields), l: { kind: "list", item: structOf(fields) } },
    Array.from({ length: 5000 }, (_, n) => ({ s: item(n), l: [item(n)] })),
  );
  const [KEPT, OTHERS] = ["n int32; d day; p decimal(9,2)", "d day; p decimal(9,2)"];

  test.each([
    ["r.s.n /= 2", `n float64; ${OTHERS}; ${KEPT}`],
    ["r.l[0].n += 2 ** 31", `${KEPT}; n int64; ${OTHERS}`],
    ["r.s.x = true", `${KEPT}; x boolean; ${KEPT}`],
    [
      "if (r.s.n === 4321) r.s.d = new Date(1)",
      `${KEPT.replace("day", "timestamp(us,UTC)")}; ${KEPT}`,
    ],
  ])("keep their types beside one that does not fit: %s", async (change, expected) => {
    const expression = `rows.map((r) => { Reflect.apply((r) => { ${change}; }, 0, [r]); return r; })`;
    expect(await typesIn(expression, { in: nested })).toBe(expected);
  });

  test("of all records are written if one record has changed a struct with JSON", async () => {
    const s = structOf([...fields, { name: "j", type: { kind: "json" } }]);
    const rows = [1, 2].map((n) => ({ s: { ...item(n), j: n === 1 ? { a: 1 } : [1] } }));
    const expression = "rows.map((r) => { if (r.s.n === 2) r.s = { n: 0.5 }; return r; })";
    expect(await typesIn(expression, { in: await tableOf({ s }, rows) })).toBe(
      `n float64; ${OTHERS}; j json`,
    );
  });

  test("keep their types beside one that is inferred", async () => {
    const expression = `rows.mapAsync(async (r) => ({ s: { ...r.s, x: await ${ask} } }))`;
    expect(await typesIn(expression, { in: nested })).toBe(`${KEPT}; x float64`);
  });
});

import { afterEach, expect, test, vi } from "vitest";
import { counted, onFastPath } from "../../../../../test/support/fast-paths.ts";
import { lifted } from "../../../../../test/support/lifted.ts";
import { seededNumbers } from "../../../../../test/support/random-source.ts";
import { rowRange, type TextColumn, valueAt, withRows } from "../../../../api/batch.ts";
import { ProgressCells } from "../../../task/progress.ts";
import type { ValueType } from "../../expressions/value-type.ts";
import { asBatch, asColumn } from "../batches/columns.ts";
import { ResultDictionary } from "../batches/result-dictionary.ts";
import { Vector } from "../vectors/vector.ts";
import { compiledFlatMap } from "./compiled-flat-map.ts";
import { compiledMap } from "./compiled-map.ts";
import { Layout, Plans } from "./layout.ts";
import { ResultTexts } from "./runtime/result-texts.ts";
import { mayCompareObjects } from "./writers/identities.ts";
import { PERIODS } from "./writers/memos.ts";

const host = { progress: new ProgressCells(), scope: {} };
afterEach(() => vi.unstubAllEnvs());

function batchOf(records: readonly unknown[]) {
  const vector = new Vector();
  for (const record of records) vector.add(record);
  return asBatch(vector.slice(0, records.length), rowRange(0, records.length));
}

/** One map gets all batches, as in a task. Returns its last result. */
async function expectResults(module: string, source: string, ...batches: unknown[][]) {
  const { functions, e } = await lifted(module, source);
  const map = compiledMap(e, host, { mayCopy: true });
  return batches
    .map((records) => {
      const result = map(batchOf(records), 0)!;
      const found = Array.from(result.rows, (row) => valueAt(asColumn(result), row));
      expect(found).toStrictEqual(records.map((record) => functions[0]!(record, {})));
      return result;
    })
    .at(-1)!;
}

test.each([
  "(r) => ({ city: r.address?.city, room: 'room-' + r.floor, desk: 'desk-' + r.floor })",
  "(r) => ({ label: (typeof r.code === 'number' ? 'number:' : 'other:') + r.floor })",
])("labels are right when the layout changes between batches: %s", async (source) => {
  const usual = [1, 2].map((floor) => ({ floor, code: 7, address: { city: "Bern" } }));
  const odd = usual.map((it) => ({ ...it, code: "7" }));
  await expectResults("", source, usual, [...odd, { ...odd[0], address: undefined }], usual);
});

test.each([
  "(r) => { const [low, high] = RANGES[r.kind].normal; return { low, span: high - r.n }; }",
  "(r) => { const [low, high] = r.mixed[r.kind]; return { low, span: high - r.n }; }",
  "(r) => { const [low, ...others] = r.own; return { low, others: others.length }; }",
  "(r) => r.keys.map((key) => { const [low] = RANGES[key].normal; return low; }).join()",
])("data that is destructured must be an array, or the function gets it: %s", async (source) => {
  const ranges = "{ a: { normal: [1, 2] }, b: { normal: [3], unit: 'g' }, c: { normal: '😀!' } }";
  const { functions, e } = await lifted(`var RANGES = ${ranges};`, source);
  const records = ["a", "b", "c"].map((kind, n) => {
    const own = [[1, 2], [3], "😀!"][n];
    return { kind, n, own, keys: [kind, "a"], mixed: n ? { [kind]: own } : { a: own, b: 0 } };
  });
  const [batch, map] = [batchOf(records), compiledMap(e, host, { mayCopy: true })];
  const result = map(withRows(batch, rowRange(0, 2)), 0)!;
  const found = Array.from(result.rows, (row) => valueAt(asColumn(result), row));
  expect(found).toStrictEqual(records.slice(0, 2).map((it) => functions[0]!(it, {})));
  expect(map(withRows(batch, rowRange(2, 3)), 0)).toBeUndefined();
});

test.each([
  "r.n > 1 ? r.s : 'none'",
  "r.n > 1 ? r.s : r.t",
  "r.n > 1 ? r.t.toUpperCase() : r.t.normalize('NFD')",
  "r.n > 1 ? r.s?.toUpperCase() : null",
  "({ a: 'one', b: null })[r.s]",
  "r.n > 1 ? r.inner?.s : r.t",
  "r.n > 1 ? r.all[r.n - 2] : r.t",
  "r.n > 1 ? r.all.find((it) => it !== 'a') : r.t",
])("%s follows the dictionary of each batch", async (value) => {
  const next = seededNumbers(1);
  const pick = <T>(...all: T[]) => all[Math.floor(next() * all.length)]!;
  const text = () => pick("a", "b", "", "é");
  const record = () => ({
    n: pick(1, 2, 3),
    s: pick(text(), text(), undefined),
    t: text(),
    inner: pick({ s: text() }, undefined),
    all: Array.from({ length: pick(0, 1, 2) }, text),
  });
  const batches = Array.from({ length: 4 }, () => Array.from({ length: 1001 }, record));
  using byEntry = vi.spyOn(ResultDictionary.prototype, "codesByEntry");
  await expectResults("", `(r) => ({ value: ${value} })`, ...batches);
  expect(byEntry).toHaveBeenCalled();
});

test.each([
  "r.at.getUTCDay() === 3",
  "r.n > 0 && r.at.getUTCMonth() % 2 === 0",
  "r.at.toISOString().endsWith('1T00:00:00.000Z')",
  "new Date(r.time).getUTCDate() > 15",
])("%s is right for days that share a place in its memo", async (test) => {
  const next = seededNumbers(1);
  const around = (most: number) => Math.round((2 * next() - 1) * most);
  const records = Array.from({ length: 2001 }, (_, row) => {
    const time = (around(40) + around(2) * PERIODS) * 86_400_000;
    return { n: around(2), at: new Date(time), time: row % 50 ? time : 9e15 };
  });
  await expectResults("", `(r) => ({ is: ${test} })`, records, records.toReversed());
});

test.each(["JST-9", "Asia/Tokyo"])("a formatter shows the local day with TZ=%s", async (zone) => {
  vi.stubEnv("TZ", zone);
  const days = ["2024-03-01T10:00Z", "2024-03-01T20:00Z"].map((it) => ({ at: new Date(it) }));
  const module = "var DAY = new Intl.DateTimeFormat('en-CA');";
  await expectResults(module, "(r) => ({ day: DAY.format(r.at) })", days);
});

test.each([
  ["r.n > 1 ? r.n : null", "number"],
  ["r.n > 1 ? r.s : null", "text"],
  ["r.n > 1 ? r.s + r.n : null", "text"],
  ["r.s?.normalize() || null", "text"],
  ["({ 2: 'two' })[r.n] ?? null", "text"],
  ["r.d ?? null", "date"],
  ["r.n > 1 ? r.n > 2 : null", "values"],
])("%s is a column of its type beside the nulls", async (value, kind) => {
  const records = [3, 1, 2].map((n) => ({ n, ...(n > 1 && { s: `é${n}`, d: new Date(n) }) }));
  const { columns } = await expectResults("", `(r) => ({ value: ${value} })`, records);
  expect(columns[0]).toMatchObject({ nonNull: { kind } });
});

test("a flatMap gets the batches for whose types it has no results", async () => {
  const { e } = await lifted("", "(r) => (typeof r.tags === 'string' ? r.tags.split(',') : [])");
  const flatMap = compiledFlatMap(e, host, { arePure: true, mayCopy: true })!;
  expect(flatMap(batchOf([{ tags: 1 }]), 0)).toBeUndefined();
  expect(flatMap(batchOf([{ tags: "a,b" }]), 0)?.rows).toHaveLength(2);
});

test.each([
  ["(r) => r.all.indexOf(r.item)", true],
  ["(r) => r.all[0] === r.item", true],
  ["(r) => r.item.sku === 'a'", false],
  ["(r) => SKUS.has(r.item.sku)", false],
  ["(r, { prices }) => prices.get(r.item.sku)", false],
])("%s may compare objects: %s", async (source, expected) => {
  const { e } = await lifted("var SKUS = new Set(['a']);", source);
  expect(mayCompareObjects(e)).toBe(expected);
});

test("an item and its list are columns only if no later function compares objects", async () => {
  const { e } = await lifted("", "(r) => r.all.map((item) => ({ item, all: r.all }))");
  let listed = 0;
  onFastPath("listed rows", (rows) => {
    listed += rows;
  });
  const resultWith = (mayCompare: boolean) =>
    compiledFlatMap(e, host, { arePure: true, mayCopy: !mayCompare })!(
      batchOf([{ all: [{ n: 1 }, { n: 2 }] }]),
      0,
    );
  expect(resultWith(true)).toBeUndefined();
  expect(resultWith(false)).toBeDefined();
  expect(listed).toBe(2);
});

/** Pairs as a full join gives them. */
const pairs = (count: number) =>
  Array.from({ length: count }, (_, n) => {
    const side = (mark: string) => ({
      id: n % 11 ? `${mark}${n}` : undefined,
      x: [n, -0, 0.5, undefined, 1e21][n % 5],
      y: n % 7 ? `é${n}` : null,
      inner: { ok: n % 4 === 0 },
    });
    const [a, b] = [n % 3 ? side("a") : undefined, n % 3 < 2 ? side("b") : undefined];
    return { n, at: new Date(n * 864e5), a, b };
  });

test.each([
  "({ a, b }) => { const { id, x } = b ?? a; return { id, x }; }",
  "({ a, b }) => ({ y: (a || b).y, ok: (a ?? b).inner.ok })",
  "({ a, b, n }) => ({ id: (n % 2 ? a : b)?.id })",
])("%s reads the columns of either record", async (source) => {
  let rewrites = 0;
  onFastPath("chosen owners", () => rewrites++);
  const all = pairs(900);
  await expectResults("", source, all, all.slice(0, 1), all.slice(1, 2), all.slice(2, 3));
  expect(rewrites).toBeGreaterThan(0);
});

test.each([
  "[a?.id, b?.id, a?.x, n > 5, null, n].join('|')",
  "[a?.id, n % 2 ? null : b?.id + ':' + n, [b?.id, n].join('')].join(' → ').toUpperCase()",
  "n % 4 ? [b?.id, n % 3 ? null : 'x'].join('\"') : null",
])("%s is built as bytes", async (value) => {
  using take = vi.spyOn(ResultTexts.prototype, "take");
  await expectResults("", `({ a, b, n }) => ({ value: ${value} })`, pairs(6000));
  expect(take).toHaveBeenCalled();
});

test.each([
  [100_000, 1500, false],
  [3000, 3500, true],
])("of %i possible texts, dictionaries make at most %i", async (texts, most, areKept) => {
  const next = seededNumbers(1);
  const records = Array.from({ length: 9000 }, () => ({ n: Math.floor(next() * texts) }));
  using made = vi.spyOn(ResultDictionary.prototype, "noteParts");
  const source =
    "({ n }) => ({ a: n % 9 ? ('a' + n).slice(0, 8) : null, b: 'b' + n, c: 'c' + n % 7 })";
  const { columns } = await expectResults("", source, records);
  const all = columns.map((it) => ("nonNull" in it ? it.nonNull : it) as TextColumn);
  expect(all.map(({ codes }) => codes !== undefined)).toEqual([areKept, areKept, true]);
  expect(made.mock.calls.length).toBeLessThan(most);
});

test("labels and other outcomes of one choice keep their codes apart", async () => {
  using byParts = vi.spyOn(ResultDictionary.prototype, "noteParts");
  const value = "n % 2 ? at.toISOString().slice(0, 4) : JSON.stringify([n % 1000])";
  await expectResults("", `({ at, n }) => ({ value: ${value} })`, pairs(9000), pairs(9000));
  expect(byParts).toHaveBeenCalled();
});

test.each(["find", "findIndex", "some", "every"])(
  "%s of a long table computes a remainder once, and gives what the method does",
  async (method) => {
    const table = "var T = Array.from({ length: 70 }, (_, at) => ({ low: 69 - at }));";
    const search = `T.${method}((it, at) => r.n % r.by >= it.low + (at % 2))`;
    const source = `(r) => ({ found: ${search}${method === "find" ? "?.low" : ""} })`;
    const numbers = [0, -0, 5, 68, 69, 170, -3, 2.5, Number.POSITIVE_INFINITY];
    const records = numbers.flatMap((n) => [100, 0, 7.5].map((by) => ({ n, by })));
    const codes: string[] = [];
    const construct = (make: FunctionConstructor, args: string[]) => {
      codes.push(args.at(-1)!);
      return new make(...args);
    };
    vi.stubGlobal("Function", new Proxy(Function, { construct }));
    await expectResults(table, source, records).finally(vi.unstubAllGlobals);
    const code = codes.find((it) => it.includes("compiledLoop"));
    expect(code).toMatch(/if \((t\d+) !== \1\) \{[^}]* % /);
    expect(code).not.toContain(`.${method}(`);
  },
);

const WIDE = Array.from({ length: 7 }, (_, row) => ({
  2024: row,
  id: `r${row}`,
  ...Object.fromEntries(
    Array.from({ length: 40 }, (_, at) => [`n${at}`, at > row ? at : undefined]),
  ),
  at: new Date(row),
  inner: row % 2 ? { b: [row], a: null } : undefined,
}));

test.each([
  "Object.entries(r).map(([name, value]) => ({ name, value }))",
  "Object.entries(r).filter((entry) => entry[1] != null).map((entry) => ({ entry }))",
  "Object.values(r).flatMap((value, at) => (at % 2 ? [{ value }] : []))",
  "Object.keys(r).filter((name) => r[name] === undefined).map((name) => ({ name }))",
  "['id', 'toString', 'none', 2024].concat(r.id).map((name) => ({ type: typeof r[name] }))",
  "r.inner ? Object.entries(r.inner).map(([name, value]) => ({ name, value })) : []",
  "{ const { id, n0, ...rest } = r; return Object.keys(rest).map((k) => ({ id, v: rest[k] ?? rest[id] })); }",
  "{ const all = []; for (const [k, v] of Object.entries(r)) if (v) all.push({ k, n: Object.values(r).length }); return all; }",
])("the fields of a record are read from its columns in %s", async (body) => {
  const { functions, e } = await lifted("", `(r) => ${body}`);
  const cells = counted("record cells");
  const result = compiledFlatMap(e, host, { arePure: true, mayCopy: true })!(batchOf(WIDE), 0)!;
  const found = Array.from(result.rows, (row) => valueAt(asColumn(result), row));
  expect(found).toStrictEqual(WIDE.flatMap((it) => functions[0]!(it, {})));
  expect(cells.rows).toBeGreaterThan(0);
});

test("a date that is found by its name is the one in the record", async () => {
  await expectResults("", "(r) => ({ at: Object.keys(r).findIndex((k) => r[k] === r.at) })", WIDE);
});

test("nulls that wander among the columns need only a few plans", async () => {
  const names = Array.from({ length: 20 }, (_, at) => `n${at}`);
  const withNull = (missing: string) =>
    [undefined, 1].map((it) => Object.fromEntries(names.map((n) => [n, n === missing ? it : 2])));
  using planned = vi.spyOn(Layout.prototype, "planIn");
  const sum = names.map((it) => `(r.${it} ?? 0)`).join(" + ");
  await expectResults("", `(r) => ({ sum: ${sum} })`, ...names.map(withNull));
  expect(new Set(planned.mock.results.map(({ value }) => value)).size).toBe(9);
});

test("layouts that never repeat are refused, until enough rows have passed", () => {
  const plans = new Plans<number>();
  const planOf = (at: number, length = 1) =>
    new Layout(batchOf(Array(length).fill({ [`n${at}`]: 1 }))).planIn(plans, () => at);
  const found = Array.from({ length: 40 }, (_, at) => planOf(at));
  expect(found.indexOf(undefined)).toBe(32);
  for (let batch = 0; batch < 8; batch++) expect(planOf(0, 32_768)).toBe(0);
  expect(planOf(40)).toBe(40);
});

test("a batch without nulls keeps its plan after many with some", () => {
  const plans = new Plans<ValueType>();
  const typeOf = (missing: number) => {
    const cells = (first: unknown) =>
      Array.from({ length: 12 }, (_, at) => (at === missing ? first : 1));
    return new Layout(batchOf([cells(1), cells(undefined)])).planIn(plans, ({ type }) => type);
  };
  const complete = typeOf(-1);
  for (let at = 0; at < 12; at++) expect(typeOf(at)).not.toEqual(complete);
  expect(typeOf(-1)).toBe(complete);
});

test.each([
  ["looked-up bytes", "SCORES.get(r.word)"],
  ["looked-up bytes", "SCORES.has(r.word)"],
  ["looked-up bytes", "typeof TABLE[r.word] + (TABLE[r.word] === 3)"],
  ["looked-up bytes", "WORDS.includes(r.word)"],
  ["looked-up bytes", "r.line.split(' ').reduce((sum, it) => sum + (SCORES.get(it) ?? 100), 0)"],
  ["hashed strings", "r.line.split(' ').filter((it) => STOP.has(it.normalize())).length"],
  ["hashed strings", "WORDS.includes(r.line.normalize().slice(0, 2))"],
  ["hashed strings", "new Set(r.line.repeat(6).split(' ')).size"],
] as const)("strings are found without V8's tables, as %s: %s", async (path, body) => {
  const module = `var WORDS = ["", "é", "\\ud83d", "undefined", "w1", "w2", "w3", "w5", undefined];
    var STOP = new Set(WORDS), SCORES = new Map(WORDS.map((it, at) => [it, at]));
    var TABLE = { "": 1, é: 2, undefined: 3, 7: 4, valueOf: 5, w1: null };`;
  const words = [
    "",
    "é",
    "\ufffd",
    ...["7", "07", "constructor", "__proto__", "valueOf"],
    undefined,
    ...Array.from({ length: 5000 }, (_, at) => `w${at}`),
  ];
  const records = words.map((word, at) => ({ word, line: `${word} w${at % 9}  é${at}` }));
  const found = counted(path);
  await expectResults(module, `(r) => ({ found: ${body} })`, records);
  expect(found.rows).toBeGreaterThan(0);
});

test.each(["includes", "startsWith", "endsWith"])("%s of two columns reads bytes", async (name) => {
  const texts = ["", "a", "é😀", "😀", "is undefined", `${"ab".repeat(150)}é😀`];
  const records = texts.flatMap((text) => [...texts, undefined].map((part) => ({ text, part })));
  const searched = counted("searched texts");
  await expectResults("", `(r) => ({ found: r.text.${name}(r.part) })`, records);
  expect(searched.rows).toBe(1);
});

test("a default list or record does not keep a dictionary from being evaluated once", async () => {
  const { e } = await lifted(
    "",
    `(r) => {
      const [name = "none", share = "0"] = r.code?.split("-") ?? [];
      return { name, off: r.n * share, digit: (/(?<it>\\d)/.exec(r.code)?.groups ?? {}).it };
    }`,
  );
  const records = Array.from({ length: 300 }, (_, n) => ({
    n,
    code: ["a-5", "b", undefined][n % 3],
  }));
  const [batch, map] = [batchOf(records), compiledMap(e, host, { mayCopy: true })];
  const reads = vi.spyOn(batch.columns[1] as TextColumn, "at");
  expect(valueAt(asColumn(map(batch, 0)!), 3)).toEqual({ name: "a", off: 15, digit: "5" });
  expect(reads.mock.calls.length).toBeLessThan(20);
});

test.each(["new Date(r.text)", "r.text.split('-')", "Temporal.PlainDate.from(r.text)"])(
  "two fields that compare objects tell equal ones apart: %s",
  async (made) => {
    const source = `(r) => {
      const [one, other] = [${made}, ${made}];
      const chosen = r.n > 0 ? one : null;
      return { a: one === one, b: one === other, c: chosen === one, d: chosen === other };
    }`;
    await expectResults(
      "",
      source,
      [0, 1].map((n) => ({ n, text: "2026-01-31" })),
    );
  },
);

/** For random source code, all that is derived from the expression agrees with the function. */

import { inspect } from "node:util";
import * as fc from "fast-check";
import { afterAll, expect, test, vi } from "vitest";
import { onFastPath } from "../../../../../test/support/fast-paths.ts";
import { lifted } from "../../../../../test/support/lifted.ts";
import { ROWS, randomRecords, TIME_ZONE } from "../../../../../test/support/random-records.ts";
import { MODULE, randomSource, seededNumbers } from "../../../../../test/support/random-source.ts";
import { type Column, valueAt } from "../../../../api/batch.ts";
import type { UserFunction } from "../../../../api/dataset/nodes.ts";
import { Decimal } from "../../../../types/decimal.ts";
import { ProgressCells } from "../../../task/progress.ts";
import { functionOf, orTrue } from "../../expressions/compile.ts";
import {
  constant,
  type Expression,
  INPUT,
  isObject,
  operator,
  yieldedBy,
} from "../../expressions/expression.ts";
import { fieldUsesOf } from "../../expressions/field-uses.ts";
import { interpret } from "../../expressions/interpret.ts";
import { liftByFieldsOf, speculationOf } from "../../expressions/lift.ts";
import { isMovable, isReadOnly, simplify, substitute } from "../../expressions/tree.ts";
import { infer } from "../../expressions/typing.ts";
import type { FieldUse } from "../../expressions/uses.ts";
import { formOf, mayBeNull, type ValueType } from "../../expressions/value-type.ts";
import { field, has } from "../../expressions/walk.ts";
import { asBatch, asColumn } from "../batches/columns.ts";
import { compiledFilter } from "./compiled-filter.ts";
import { compiledFlatMap } from "./compiled-flat-map.ts";
import { compiledMap, filteringMap } from "./compiled-map.ts";
import { Layout, Plans, type Slot } from "./layout.ts";
import { withListedFields } from "./listed-fields.ts";

const ROUNDS = Number(process.env.SHEAF_TEST_TABLES ?? 1) * 6;
const FUNCTIONS = 50;
const PURE = { arePure: true, mayCopy: false };
vi.stubEnv("TZ", TIME_ZONE);
afterAll(() => vi.unstubAllEnvs());

const shown = (value: unknown) => inspect(value, { depth: 12 });

/** Also shows which of its parts are one object. */
function withIdentities(value: unknown): unknown {
  const numbers = new Map<object, number>();
  const identities = (it: unknown): unknown => {
    if (!isObject(it)) return 0;
    if (numbers.has(it)) return numbers.get(it);
    numbers.set(it, numbers.size + 1);
    return Object.values(it).map(identities);
  };
  return [value, identities(value)];
}

const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
afterAll(() => warn.mockRestore());

function outcome(run: (scope: object) => unknown) {
  const counts = { a: 0, b: 0 };
  warn.mockClear();
  try {
    const value = run({
      count: (name: "a" | "b", amount = 1) => {
        counts[name] += amount;
      },
    });
    return {
      value,
      text: shown([value, counts.a, counts.b, warn.mock.calls.length]),
      fails: false,
    };
  } catch (error) {
    // A loop may refuse a batch, but writing its code must not fail.
    if (/-writer\.ts|RowLoop/.test(String((error as Error | undefined)?.stack))) throw error;
    return { value: undefined, text: "fails", fails: true };
  }
}

function pruned(value: unknown, use: FieldUse | undefined): unknown {
  if (value instanceof Date) return use === "number" ? value.getTime() : value;
  if (!isObject(value) || value instanceof Decimal || typeof use !== "object") return use && value;
  if (Array.isArray(value)) return value.map((it, at) => pruned(it, use.get(String(at))));
  const names = [...use.keys()].filter((it) => Object.hasOwn(value, it) || !(it in value));
  return Object.fromEntries(names.map((it) => [it, pruned(Reflect.get(value, it), use.get(it))]));
}

function fits(value: unknown, type: ValueType): boolean {
  if (value === undefined || value === null)
    return value === null ? mayBeNull(type) : type.isNullable === true;
  if (type.kind === "object")
    return [...type.fields].every(
      ([name, it]) =>
        (type.isOpen || Object.hasOwn(value, name)) && fits(Reflect.get(value, name), it),
    );
  if (type.kind === "tuple")
    return Array.isArray(value) && type.items.every((it, at) => fits(value[at], it));
  if (type.kind === "date")
    return value instanceof Date && (type.mayBeInvalid === true || !Number.isNaN(+value));
  return (
    type.kind === "any" ||
    (type.kind === "data" ? formOf(type) !== "missing" : typeof value === type.kind)
  );
}

const seen = {
  exact: 0,
  opaque: 0,
  total: 0,
  filtered: 0,
  mapped: 0,
  flattened: 0,
  unpivoted: 0,
  listed: 0,
  loops: 0,
  speculated: 0,
  chosen: 0,
  decimals: 0,
  nulls: 0,
  computedNulls: 0,
  named: 0,
  fused: 0,
  copied: 0,
};
onFastPath("compiled loop", () => seen.loops++);
onFastPath("chosen records", () => seen.chosen++);
onFastPath("decimal digits", () => seen.decimals++);
onFastPath("ignored nulls", () => seen.nulls++);
onFastPath("computed nulls", () => seen.computedNulls++);
onFastPath("listed rows", () => seen.listed++);

function check(f: UserFunction, e: Expression, records: Column, other: Column): void {
  const same = (what: string, actual: unknown, expected: unknown) => {
    if (actual !== expected) expect(actual, `${what} of ${f}`).toBe(expected);
  };
  const { type } = new Layout(asBatch(records, ROWS)).planIn(new Plans<Slot>(), (root) => root)!;
  const inference = infer(e, type);
  const isExact = !has(e, "opaque") && !inference.hasHiddenCode && !inference.assumesArray;
  const [uses, isUnchanged] = [fieldUsesOf(e), isReadOnly(e, type)];
  const copy: Expression = { kind: "object", parts: [{ value: INPUT }] };
  const twins: UserFunction[] = isExact
    ? [
        (it, scope) => interpret(e, it, scope),
        ...[e, simplify(e, type), substitute(e, copy, type)].map(functionOf),
      ]
    : [];
  if (uses) twins.push((it, scope) => f(pruned(it, uses), scope));
  seen[isExact ? "exact" : "opaque"]++;
  if (!inference.failing.has(e)) seen.total++;
  const good = ROWS.filter((row) => {
    const record = valueAt(records, row);
    const { value, text, fails } = outcome((scope) => f(record, scope));
    same(
      fails ? "mayFail" : "the type",
      fails ? inference.failing.has(e) : fits(value, inference.type),
      true,
    );
    if (isUnchanged && !isExact) same("the record", shown(record), shown(valueAt(records, row)));
    for (const [at, twin] of twins.entries())
      same(`twin ${at}`, outcome((scope) => twin(valueAt(records, row), scope)).text, text);
    return !fails;
  });
  const lift = liftByFieldsOf(e);
  const named: Expression[] = [];
  const keep = (it: Expression) => void named.push(it);
  if (lift) withListedFields({}, lift, keep)(asBatch(records, ROWS), 0);
  if (named[0] && !has(named[0], "opaque")) {
    seen.named++;
    checkSpeculation(f, named[0], records, good);
  }
  const speculative = speculationOf(e);
  const yielded = speculative && yieldedBy(speculative);
  if (yielded) checkFlatMap(f, yielded, records, good);
  else if (speculative) checkSpeculation(f, speculative, records, good);
  if (inference.assumesArray && !has(e, "opaque")) checkSpeculation(f, e, records, good);
  if (!isExact) return;
  const progress = new ProgressCells();
  for (const rows of good.length < ROWS.length ? [good, ROWS] : [ROWS]) {
    const batch = asBatch(records, rows);
    const filter = (scope: object) => compiledFilter(e, { progress, scope })(batch, 0);
    // It gives up its cuts at half of a surrogate pair.
    const filtered = outcome((scope) => (filter(scope) ?? filter(scope))!.rows);
    same(
      "the filter",
      filtered.text,
      outcome((scope) => rows.filter((row) => f(valueAt(records, row), scope))).text,
    );
    // A map may end before a row that fails.
    let done = rows;
    const mapped = outcome((scope) => {
      const result = compiledMap(e, { progress, scope }, PURE)(batch, 0)!;
      done = result.rows;
      return Array.from(done, (row) => withIdentities(valueAt(asColumn(result), row)));
    });
    if (!filtered.fails) seen.filtered++;
    // A map may leave a batch to the function.
    if (mapped.fails) continue;
    seen.mapped++;
    same(
      "the map",
      mapped.text,
      outcome((scope) => Array.from(done, (row) => withIdentities(f(valueAt(records, row), scope))))
        .text,
    );
  }
  checkFlatMap(f, e, records, good);
  checkUnpivot(f, e, records, good);
  checkSkipped(f, e, records, good);
  checkCopied(f, e, records, good);
  checkLayouts(f, e, [records, other]);
  const simple = simplify(e, type);
  if (!isMovable(simple, type)) return;
  const lenient = compiledFilter(orTrue(simple), { progress, scope: {} });
  const kept = lenient(asBatch(records, ROWS), 0) ?? lenient(asBatch(records, ROWS), 0);
  same(
    "orTrue",
    String(kept?.rows),
    String(ROWS.filter((row) => !good.includes(row) || f(valueAt(records, row), {}))),
  );
}

/** Where its loop has a result, the function has that result and no other effect. */
function checkSpeculation(f: UserFunction, e: Expression, records: Column, good: Int32Array): void {
  for (const row of ROWS) {
    const mapped = outcome((scope) => {
      const map = compiledMap(e, { progress: new ProgressCells(), scope }, PURE);
      return withIdentities(valueAt(asColumn(map(asBatch(records, Int32Array.of(row)), 0)!), row));
    });
    if (mapped.fails) continue;
    seen.speculated++;
    const expected = outcome((scope) => withIdentities(f(valueAt(records, row), scope)));
    expect(mapped.text, `the speculation of ${f}`).toBe(expected.text);
  }
  checkFlatMap(f, e, records, good);
}

function checkFlatMap(f: UserFunction, e: Expression, records: Column, good: Int32Array): void {
  for (const rows of [good, ROWS]) {
    let done = 0;
    const flattened = outcome((scope) => {
      const host = { progress: new ProgressCells(), scope };
      const batch = compiledFlatMap(e, host, PURE)!(asBatch(records, rows), 0)!;
      done = rows.length - (batch.left?.length ?? 0);
      return Array.from(batch.rows, (row) => withIdentities(valueAt(asColumn(batch), row)));
    });
    if (flattened.fails) continue;
    seen.flattened++;
    const expected = outcome((scope) =>
      [...rows.subarray(0, done)]
        .flatMap((row) => [...(f(valueAt(records, row), scope) as unknown[])])
        .map(withIdentities),
    );
    expect(flattened.text, `the flatMap of ${f}`).toBe(expected.text);
  }
}

/** The function is a field whose objects may be copies. */
function checkCopied(f: UserFunction, e: Expression, records: Column, good: Int32Array): void {
  const host = { progress: new ProgressCells(), scope: { count() {} } };
  const map = compiledMap({ kind: "object", parts: [{ name: "v", value: e }] }, host, {
    mayCopy: true,
  });
  const batch = map(asBatch(records, good), 0);
  for (const row of batch?.rows ?? []) {
    const expected = { v: f(valueAt(records, row), host.scope) };
    expect(shown(valueAt(asColumn(batch!), row)), `a copy of ${f}`).toBe(shown(expected));
    seen.copied++;
  }
}

/** The function is a field that is not used, or that only some rows need. It must still fail. */
function checkSkipped(f: UserFunction, e: Expression, records: Column, good: Int32Array): void {
  const record: Expression = { kind: "object", parts: [{ value: INPUT }, { name: "v", value: e }] };
  const host = { progress: new ProgressCells(), scope: { count() {} } };
  const [unused, none, some] = [
    compiledMap(record, host, { ...PURE, used: [] }),
    filteringMap(record, host, { ...PURE, predicates: [constant(false)] }),
    filteringMap(record, host, { ...PURE, predicates: [field(INPUT, "n")] }),
  ];
  for (const row of ROWS.filter((it) => !good.includes(it)))
    for (const map of [unused, none])
      expect(map(asBatch(records, Int32Array.of(row)), 0), `${f}`).toBeUndefined();
  const batch = some(asBatch(records, good), 0);
  if (batch === undefined || batch.left) return;
  seen.fused++;
  const kept = Array.from(good, (row) => Object(valueAt(records, row))).filter((it) => it.n);
  const values = Array.from(batch.rows, (row) => Object(valueAt(asColumn(batch), row)).v);
  expect(shown(values), `${f}`).toBe(shown(kept.map((it) => f(it, host.scope))));
}

/** One map gets several batches, as in a task. The function is between two texts of few parts. */
function checkLayouts(f: UserFunction, e: Expression, all: readonly Column[]): void {
  const label = (text: string) => operator("`", constant(text), field(INPUT, "n"));
  const map = compiledMap(
    { kind: "array", args: [e, label("a"), label("b")] },
    { progress: new ProgressCells(), scope: { count() {} } },
    { mayCopy: true },
  );
  for (const records of all) {
    const expected = new Map<number, string>();
    for (const row of ROWS) {
      const record = valueAt(records, row) as { n: number };
      const labels = [`a${record.n}`, `b${record.n}`];
      const { value, fails } = outcome((scope) => [f(record, scope), ...labels]);
      if (!fails) expected.set(row, shown(value));
    }
    const batch = map(asBatch(records, Int32Array.from(expected.keys())), 0);
    for (const row of batch?.rows ?? [])
      expect(shown(valueAt(asColumn(batch!), row)), `${f}`).toBe(expected.get(row));
  }
}

/** The function is one field in the second of three records. */
function checkUnpivot(f: UserFunction, e: Expression, records: Column, good: Int32Array): void {
  const args = [field(INPUT, "c"), e, field(INPUT, "m")].map(
    (value): Expression => ({
      kind: "object",
      parts: [
        { name: "value", value },
        { name: "s", value: field(INPUT, "s") },
      ],
    }),
  );
  const host = { progress: new ProgressCells(), scope: {} };
  const unpivot = compiledFlatMap({ kind: "array", args }, host, PURE);
  const batch = unpivot?.(asBatch(records, good), 0);
  if (batch === undefined || batch.left) return;
  seen.unpivoted++;
  const expected = [...good].flatMap((row) => {
    const record = valueAt(records, row) as Record<string, unknown>;
    return [record.c, f(record, {}), record.m].map((value) => ({ value, s: record.s }));
  });
  expect(shown(Array.from(batch.rows, (row) => valueAt(asColumn(batch), row))), `${f}`).toBe(
    shown(expected),
  );
  const partial = unpivot!(asBatch(records, ROWS), 0);
  const done = partial ? ROWS.length - (partial.left?.length ?? 0) : 0;
  expect(good.subarray(0, done)).toEqual(ROWS.subarray(0, done));
}

test("expressions, types, used fields and compiled loops agree with the function", async () => {
  for (const next of (await fc.sample(fc.noBias(fc.integer()), { numRuns: ROUNDS })).map(
    seededNumbers,
  )) {
    const sources = Array.from({ length: FUNCTIONS }, () => randomSource(next));
    const { functions, expressions } = await lifted(MODULE, ...sources, "bump");
    functions.pop()!();
    for (const [at, f] of functions.entries())
      check(f, expressions[at]!, randomRecords(next), randomRecords(next));
  }
  const { opaque, total, flattened, listed, chosen, decimals, nulls, fused, ...rest } = seen;
  const { named, computedNulls, ...others } = rest;
  expect(Math.min(named, computedNulls)).toBeGreaterThan(0);
  expect(
    Math.min(opaque, total, flattened, listed, chosen, decimals, nulls, fused),
  ).toBeGreaterThan(0.03 * ROUNDS * FUNCTIONS);
  expect(Math.min(...Object.values(others))).toBeGreaterThan(0.3 * ROUNDS * FUNCTIONS);
});

const RARE_MODULE = `var KEYS = ["p", "q"], UNITS = new Set(["kg"]);
  function parse(r) {
    if (r.n > 2) return r.m ? null : undefined;
    return { name: r.s.trim(), size: r.n + 1, at: new Date(r.n) };
  }
  var set = (o, k, v) => { o[k] = v; }, util = { assign(o, k, v) { set(o, k, v); return o; } };
  class Tree {
    constructor(r) { this.r = r; }
    size(unit) { return unit ? this.r.n * this.r.m : this.size("net"); }
    depth() { const of = (n) => (n > 0 ? of(n - 1) + 1 : 0); return of(this.r.n % 3); }
    push(a, b) { return b === undefined ? this.r.n : this.r.m; }
  }`;

test.each([
  "{ const o = parse(r); return o ? [o.name, o.at.getTime()] : [o === null]; }",
  "{ const o = parse(r); return [o?.name, o && o.size, o !== undefined, !o, o?.other]; }",
  "{ const { size } = parse(r); return size; }",
  "{ const o = parse(r); return o?.size > 1 ? [o] : []; }",
  "{ const o = parse(r); return o && [o.at, o, o.at === o.at]; }",
  "[(r.s ?? r.c).slice(-2), (r.c || r.s).startsWith('a'), (r.n > 1 ? r.s : r.c).at(0)]",
  "[[r.s, r.m, r.c].filter(Boolean).join(', '), [r.c, r.n ? 'n' : null].filter((it) => it).join('')]",
  "[[r.c, r.m].sort().join(), String(r.m).padStart(r.n % 4, '0'), r.n.toString(2).toUpperCase()]",
  "[r.s + new Date(r.n * 123456789).toISOString(), r.s + (r.m / -7).toFixed(r.n % 5), r.s + String(r.paid)]",
  "[new Date('2024-03-1' + (r.n % 9) + ' 10:00:00' + r.s.slice(9)), r.is ? null : new Date('2024-03-01' + r.s)]",
  "[new Date(('2024-03-10 0' + (r.n % 9) + ':30:00' + r.s.slice(9)).replace(' ', 'T')).getUTCHours()]",
  "{ const o = { ...r.o, z: 1 }; if (r.n) o.y = r.m; o.z += r.n; return o; }",
  "({ ...r.o, z: 1, y: r.n, 'z': r.m })",
  "new Tree(r).size()",
  "new Tree(r).depth()",
  "new Tree(r).push(...r.ns)",
  "{ const o = {}; let i = 0; for (const _ of KEYS) o[KEYS[i++]] = [r.n, r.m][i - 1]; return o; }",
  "{ const o = {}; let i = 0; o[KEYS[i]] = [r.n, r.m][i++]; return o; }",
  "{ const o = { p: r.n, q: 1 }; let i = 0; o[KEYS[i++]]++; return [o.p, o.q, i]; }",
  "{ const o = { p: r.n }; o[(count('a'), 'p')] += 1; return o.p; }",
  "['p', 'q'].reduce((o, k) => util.assign(o, k, r.n), {})",
  "r.is instanceof Date ? [{ n: r.n }] : []",
  "({ ...{ n: r.os.find(() => (count('a'), r.o))?.n, ...(r.nn ? undefined : r) }, n: r.v })",
  "{ const all = r.ns.map((n) => ({ n })); return (r.n > 1 ? all[0] : all[1]) === all[0]; }",
  "{ const all = r.ns.map((n) => ({ n })); return (r.n > 1 && all.find((it) => it.n)) === all[0]; }",
  "{ const all = r.ns.slice(1); return (r.n > 1 ? all : r.ns) === all; }",
  "{ const [unit] = UNITS; return { weight: unit === 'kg' ? r.n : r.m }; }",
  "{ const [sign] = '😀!'; return { n: sign === '😀' ? r.n : r.m }; }",
  "{ let n = 0, step = 1; for (let i = 0; i < r.ns.length; i += step) { n++; step++; } return n; }",
  "{ let a = 0, b = a; for (let i = 0; i < r.ns.length; b = a, i++) a += r.ns[i]; return b; }",
])("they agree for %s", async (body) => {
  const { functions, e } = await lifted(RARE_MODULE, `(r, { count }) => ${body}`);
  for (const next of [1, 2, 3].map(seededNumbers))
    check(functions[0]!, e, randomRecords(next), randomRecords(next));
});

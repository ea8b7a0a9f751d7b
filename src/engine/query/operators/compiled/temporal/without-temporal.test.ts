import { isDeepStrictEqual } from "node:util";
import { afterEach, expect, test, vi } from "vitest";
import { counted } from "../../../../../../test/support/fast-paths.ts";
import { lifted } from "../../../../../../test/support/lifted.ts";
import { TEMPORAL_MODULE, TemporalSource } from "../../../../../../test/support/temporal-source.ts";
import { type Batch, rowRange, valueAt, withRows } from "../../../../../api/batch.ts";
import type { UserFunction } from "../../../../../api/dataset/nodes.ts";
import { ProgressCells } from "../../../../task/progress.ts";
import type { Expression } from "../../../expressions/expression.ts";
import { speculationOf } from "../../../expressions/lift.ts";
import { opaqueReasons, print } from "../../../expressions/print.ts";
import { asBatch, asColumn } from "../../batches/columns.ts";
import { Vector } from "../../vectors/vector.ts";
import { compiledMap } from "../compiled-map.ts";
import { ifValid } from "./operands.ts";

const host = { progress: new ProgressCells(), scope: {} };
afterEach(() => vi.restoreAllMocks());

function batchOf(records: readonly object[]) {
  const vector = new Vector();
  for (const record of records) vector.add(record);
  return asBatch(vector.slice(0, records.length), rowRange(0, records.length));
}

function valuesOf(result: Batch | undefined) {
  return Array.from(result?.rows ?? [], (row) => valueAt(asColumn(result!), row));
}

/** The loop gives what the function gives, and nothing for a record for which that throws. */
function expectSame(f: UserFunction, e: Expression, records: readonly object[], source: string) {
  const expected = records.map((it) => ifValid(() => f(it)));
  const batch = batchOf(records);
  const run = (map: ReturnType<typeof compiledMap>, rows: readonly number[]) =>
    rows.length > 0 ? valuesOf(map(withRows(batch, Int32Array.from(rows)), 0)) : [];
  const where = (row: number) => `${source}\n${JSON.stringify(records[row])}`;
  const { valid = [], failing = [] } = Object.groupBy(records.keys(), (row) =>
    expected[row] ? "valid" : "failing",
  );
  const map = compiledMap(e, host, { mayCopy: true });
  const found = run(map, valid);
  for (const [at, row] of valid.entries())
    if (!isDeepStrictEqual(found[at], expected[row]))
      expect(found[at], where(row)).toStrictEqual(expected[row]);
  for (const row of failing.slice(0, 8)) expect(run(map, [row]), where(row)).toEqual([]);
}

test("random functions give what Temporal gives", async () => {
  const source = new TemporalSource(1);
  const records = Array.from({ length: 300 }, () => source.record());
  const sources = Array.from({ length: 400 }, () => source.functions()[0]);
  const { functions, expressions } = await lifted(TEMPORAL_MODULE, ...sources);
  const answers = counted("temporal numbers");
  for (const [at, e] of expressions.entries()) {
    expect(opaqueReasons(e), sources[at]).toEqual([]);
    expectSame(functions[at]!, e, records, sources[at]!);
  }
  expect(answers.rows).toBeGreaterThan(100);
});

test("so do random functions that get the value from an earlier one", async () => {
  const source = new TemporalSource(3);
  const records = Array.from({ length: 200 }, () => source.record());
  const sources = Array.from({ length: 200 }, () => source.functions().slice(1));
  const { functions, expressions } = await lifted(TEMPORAL_MODULE, ...sources.flat());
  const stored = counted("stored moments");
  let compiled = 0;
  for (const [at, both] of sources.entries()) {
    const [first, second] = functions.slice(2 * at) as [UserFunction, UserFunction];
    const [make, ask] = expressions.slice(2 * at) as [Expression, Expression];
    const valid = records.filter((it) => ifValid(() => second(first(it))));
    if (valid.length === 0) continue;
    const made = compiledMap(make, host, { mayCopy: false })(batchOf(valid), 0)!;
    const spell = (it: unknown) => String((it as { a: unknown }).a);
    expect(valuesOf(made).map(spell), both[0]).toEqual(valid.map((it) => spell(first(it))));
    const e = speculationOf(ask) ?? ask;
    // A value without numbers stays an object, which no loop takes.
    const found = opaqueReasons(e).length === 0 && compiledMap(e, host, { mayCopy: true })(made, 0);
    if (!found) continue;
    compiled++;
    expect(valuesOf(found), both.join("\n")).toStrictEqual(valid.map((it) => second(first(it))));
  }
  expect(Math.min(stored.rows, compiled)).toBeGreaterThan(40);
});

const MODULE = `${TEMPORAL_MODULE}
var { PlainDate } = Temporal;
var dayOf = (date) => date.toTemporalInstant().toZonedDateTimeISO("UTC").toPlainDate();
var HOLIDAYS = [SOME.PlainDate, PlainDate.from("2024-12-25")];`;
const ZONED = "Temporal.Instant.from(r.instant).toZonedDateTimeISO(r.zone)";
const SPAN = "Temporal.Instant.from(r.instant).since(r.date.toTemporalInstant())";

const USUAL = [
  `${ZONED}.hour`,
  `${ZONED}.toPlainDate().toString()`,
  `${ZONED}.add({ months: r.n }).subtract({ hours: 1 }).epochMilliseconds`,
  `${ZONED}.startOfDay().epochMilliseconds`,
  `${ZONED}.round({ smallestUnit: "hour", roundingMode: "floor" }).toInstant().toString()`,
  `Temporal.PlainTime.compare(${ZONED}.toPlainTime(), "09:00")`,
  "Temporal.Instant.from(r.instant).toString()",
  'Temporal.Instant.from(r.plain.slice(0, 16) + "+02:00").epochMilliseconds',
  "Temporal.PlainDateTime.from(r.plain.slice(0, 16)).toString()",
  "Temporal.Instant.compare(r.instant, SOME.Instant)",
  "Temporal.PlainDateTime.from(r.plain).toZonedDateTime(r.zone).epochMilliseconds",
  "Temporal.PlainDateTime.from(r.plain).add({ months: r.n }).toString()",
  `\`\${dayOf(r.date).toPlainYearMonth()}/\${PlainDate.from(r.day).weekOfYear}\``,
  'PlainDate.from(r.day).until(dayOf(r.date), { largestUnit: "years" }).years',
  'PlainDate.from(r.day).since(dayOf(r.date), { largestUnit: "years" }).months',
  'dayOf(r.date).since(r.day, { largestUnit: "months" }).months',
  "dayOf(r.date).until(r.day).days",
  `${SPAN}.total("hours")`,
  `${SPAN}.seconds`,
  "HOLIDAYS.some((it) => it.equals(dayOf(r.date)))",
  "(() => { const day = r.maybe ? dayOf(r.maybe) : undefined; return day ? day.year : 0; })()",
  `(() => {
    let count = 0;
    const [first, end] = [PlainDate.from(r.day), PlainDate.from(r.day).add({ days: r.n % 30 })];
    for (let day = first; PlainDate.compare(day, end) < 0; day = day.add({ days: 1 }))
      if (day.dayOfWeek < 6) count++;
    return count;
  })()`,
];

test.each(USUAL)("at the edges, too: %s", async (answer) => {
  const source = new TemporalSource(2);
  const records = Array.from({ length: 1500 }, () => source.record());
  const { functions, e } = await lifted(MODULE, `(r) => ({ answer: ${answer} })`);
  expectSame(functions[0]!, e, records, answer);
});

test.each(USUAL)("a usual row makes no value: %s", async (answer) => {
  const records = Array.from({ length: 50 }, (_, n) => {
    const [instant, date] = [`2024-06-01T10:00:${10 + n}.000123Z`, new Date(1.717e12 + n)];
    const [plain, day] = [instant.slice(0, -1), instant.slice(0, 10)];
    return { instant, plain, day, date, maybe: date, n: 12, zone: "Asia/Tokyo" };
  });
  const { functions, e } = await lifted(MODULE, `(r) => ({ answer: ${answer} })`);
  const [expected, map] = [records.map(functions[0]!), compiledMap(e, host, { mayCopy: true })];
  const batch = batchOf(records);
  map(batch, 0);
  const spies = [
    vi.spyOn(Temporal.Instant, "from"),
    vi.spyOn(Temporal.PlainDate, "from"),
    vi.spyOn(Temporal.PlainDateTime, "from"),
    vi.spyOn(Temporal.Instant, "fromEpochMilliseconds"),
    vi.spyOn(Temporal.Instant, "compare"),
    vi.spyOn(Date.prototype, "toTemporalInstant"),
  ];
  expect(valuesOf(map(batch, 0))).toStrictEqual(expected);
  expect(spies.flatMap((it) => it.mock.calls as unknown[])).toEqual([]);
});

test.each([
  // The clocks change in the night, so 12:15 is nearer to the start of this day.
  'Temporal.Instant.from(r.instant).toZonedDateTimeISO("Pacific/Auckland").round("day").day',
  "(() => { const day = PlainDate.from(r.day); return (r.n ? day : day.add(WEEK)) === day; })()",
  `(() => {
    const { day } = { day: PlainDate.from(r.day) };
    return (r.n > 0 ? day : null) === (r.n < 9 ? day : undefined);
  })()`,
  'PlainDate.from(r.day).until("2024-05-01", undefined).days',
  "r.n > 9 ? Temporal.Instant.from(r.instant).round(null).toString() : r.n",
  "({ ...PlainDate.from(r.day) }).year",
  `(() => {
    let [day, same] = [PlainDate.from(r.day), 0];
    for (let i = 0; i < r.n; i++) {
      const before = day;
      if (i > 0) day = day.add({ days: 1 });
      if (day === before) same++;
    }
    return same;
  })()`,
  `(() => {
    let day = PlainDate.from(r.day);
    while (day.dayOfWeek !== 1) day = day.add({ days: 1 });
    return String(day);
  })()`,
  `(() => {
    let [day, all] = [PlainDate.from(r.day), ""];
    for (let i = 0; i < r.n; i++) {
      all += day.toString();
      day = i > 0 ? "none" : Temporal.PlainDateTime.from(r.day);
    }
    return all;
  })()`,
])("keeps its meaning: %s", async (answer) => {
  const records = [0, 1, 4].map((n) => ({ n, day: "2024-03-06", instant: "2024-09-28T23:15:00Z" }));
  const { functions, e } = await lifted(MODULE, `(r) => ({ answer: ${answer} })`);
  expectSame(functions[0]!, e, records, answer);
});

test("a rare text is parsed once for all that a function asks of it", async () => {
  const source = `(r) => {
    const local = Temporal.Instant.from(r.at).toZonedDateTimeISO("Asia/Tokyo");
    return { time: 60 * local.hour + local.minute, day: local.toPlainDate().toString() };
  }`;
  const { functions, e } = await lifted(MODULE, source);
  const records = Array.from({ length: 3000 }, (_, n) => ({ at: `20240601T101010.${n}Z` }));
  const expected = records.map(functions[0]!);
  const parsed = vi.spyOn(Temporal.Instant, "from");
  expect(valuesOf(compiledMap(e, host, { mayCopy: true })(batchOf(records), 0))).toEqual(expected);
  expect(parsed.mock.calls.length).toBeLessThanOrEqual(records.length);
});

test("a text that nothing reads still fails for a wrong option", async () => {
  const source = '(r) => ({ text: dayOf(r.date).toString({ calendarName: "some" }) })';
  const map = compiledMap((await lifted(MODULE, source)).e, host, { mayCopy: true, used: [] });
  expect(valuesOf(map(batchOf([{ date: new Date(0) }]), 0))).toEqual([]);
});

test("a stored value may have its zone from a whole time", async () => {
  const source = '(r) => r.date.toTemporalInstant().toZonedDateTimeISO("2020-01-01T00:00+01:00")';
  const { e } = await lifted(`var zoned = ${source};`, "(r) => ({ at: zoned(r) })");
  const result = compiledMap(e, host, { mayCopy: true })(batchOf([{ date: new Date(0) }]), 0);
  expect(JSON.stringify(valuesOf(result))).toBe('[{"at":"1970-01-01T01:00:00+01:00[+01:00]"}]');
});

test("a plan shows the calls as they are written", async () => {
  const source = "(r) => PlainDate.from(r.day).until(SOME.PlainDate).days > 3";
  expect(print((await lifted(MODULE, source)).e)).toBe(
    "Temporal.PlainDate.from(day).until(2024-02-29).days > 3",
  );
});

test("a constant from the clock may differ between threads", async () => {
  const module = `${MODULE} var TODAY = Temporal.Now.plainDateISO();`;
  const { e } = await lifted(module, "(r) => TODAY.since(r.day).days");
  expect(print(e)).toBe("TODAY.since(day).days");
});

test.each([
  ["", "Temporal.Now.instant().epochMilliseconds"],
  ["var Temporal = { PlainDate: { from: Math.random } };", "Temporal.PlainDate.from(r.day)"],
  ["var DAY = new (class extends Temporal.PlainDate {})(2024, 1, 1);", "DAY.equals(r.day)"],
  ["var DAY = Object.assign(new Temporal.PlainDate(2024, 1, 1), { a: 1 });", "DAY.equals(r.day)"],
])("runs as written: %s %s", async (module, body) => {
  expect(opaqueReasons((await lifted(module, `(r) => ${body}`)).e)).not.toEqual([]);
});

test.each([
  "Temporal.Instant.from(r.at)",
  "r.date.toTemporalInstant()",
  "SOME.Instant.since(r.at)",
])("runs as written once the program has replaced a method: %s", async (value) => {
  vi.spyOn(Temporal.Instant.prototype, "toString").mockReturnValue("replaced");
  const { e } = await lifted(TEMPORAL_MODULE, `(r) => String(${value})`);
  expect(opaqueReasons(e)).not.toEqual([]);
});

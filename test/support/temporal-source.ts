/** Random functions that use `Temporal`, and records around the edges of calendars and zones. */

import type { TemporalClass } from "../../src/engine/query/expressions/temporal-members.ts";
import { seededNumbers } from "./random-source.ts";

const ZONES = [
  ...["UTC", "Europe/Berlin", "America/New_York", "Pacific/Auckland", "Australia/Lord_Howe"],
  ...["America/Sao_Paulo", "Pacific/Apia", "Asia/Kathmandu", "-03:30", "europe/london"],
];
/** Changes of the clocks, ends of months, and the ends of the range that loops compute with. */
const EDGES = [
  ...["2024-03-31T01:00Z", "2024-10-27T01:00Z", "2024-03-10T07:00Z", "2024-11-03T06:00Z"],
  ...["2024-09-28T14:00Z", "2024-04-06T15:00Z", "2017-10-15T03:00Z", "2011-12-30T10:00Z"],
  ...["2024-02-29T00:00Z", "2023-01-31T00:00Z", "2021-01-01T00:00Z", "1970-01-01T00:00Z"],
  ...["1893-03-31T23:00Z", "0001-01-01T00:00Z", "9999-12-31T23:00Z", "2000-02-29T12:00Z"],
].map((it) => Date.parse(it));

const CLOCK = ["hour", "minute", "second", "millisecond", "microsecond"];
const CALENDAR = ["year", "month", "day", "dayOfWeek", "weekOfYear", "inLeapYear", "monthCode"];
const UNITS = ["years", "months", "weeks", "days", "hours", "minutes", "seconds", "milliseconds"];

type Class = Exclude<TemporalClass, "Duration" | "PlainMonthDay">;

export class TemporalSource {
  readonly #next: () => number;

  constructor(seed: number) {
    this.#next = seededNumbers(seed);
  }

  #pick<T>(...all: T[]): T {
    return all[this.#below(all.length)]!;
  }

  #below(end: number) {
    return Math.floor(this.#next() * end);
  }

  #time() {
    const edge = this.#pick(...EDGES, 1.7e12, 1.7e12, 1.7e12, 1.7e12);
    const step = this.#pick(1, 500, 60_000, 1_800_000, 1_800_000, 86_400_000, 31e8);
    return edge + step * (this.#below(121) - 60);
  }

  /** Mostly as ISO 8601 has it. */
  #text(suffix: string) {
    const iso = new Date(this.#time()).toISOString().slice(0, -1);
    const usual = this.#pick(iso, iso, iso.slice(0, -4), `${iso}001`, `${iso}999990`, `${iso}5`);
    if (this.#below(6) > 0) return usual + suffix;
    return this.#pick(
      ...["Z", "z", "+01", "-0330", "+24:00", " +01:00", " UTC", "", ".", "1234567Z", "[UTC]"].map(
        (it) => this.#pick(usual, usual.replace("T", " ")) + it,
      ),
      `${usual + suffix}[u-ca=hebrew]`,
      usual.replaceAll("-", "/").replace("T", " ") + suffix,
      usual.replace(/\d\d(?=T)/, this.#pick("00", "29", "30", "31", "32")) + suffix,
      usual.replace(/T\d\d/, "T24") + suffix,
      usual.replace(/(:\d\d):\d\d/, "$1:60") + suffix,
      ...[7, 10, 13, 16].map((end) => usual.slice(0, end) + this.#pick("", suffix)),
      "",
    );
  }

  record() {
    return {
      instant: this.#text(this.#pick("Z", "Z", "+05:45", "-08:00")),
      plain: this.#text(""),
      day: this.#text("").slice(0, 10),
      date: new Date(this.#time()),
      maybe: this.#pick(new Date(this.#time()), undefined),
      ms: this.#time() + this.#pick(0, 0, 0, 0, 0, 0, 0.5, 1e15),
      n: this.#pick(0, -0, 1, -1, 2, 12, -13, 25, 400, 1.5, 1e15, this.#below(40)),
      zone: this.#below(30) > 0 ? this.#pick(...ZONES) : "Mars/Olympus",
    };
  }

  #zone() {
    return this.#pick("r.zone", ...ZONES.slice(0, 5).map((it) => `"${it}"`));
  }

  #amount() {
    const [unit, other] = [this.#pick(...UNITS), this.#pick(...UNITS)];
    return this.#pick(
      ...[`{ ${unit}: r.n }`, `{ ${unit}: r.n }`, `{ ${unit}: ${this.#below(30) - 3} }`],
      ...[`{ ${unit}: 1, ${other}: 13 }`, `{ ${unit}: r.n, days: 1 }`, '"P1M2DT3H"', "WEEK"],
    );
  }

  #rounding() {
    const unit = this.#pick("day", "hour", "hours", "minute", "second");
    const mode = this.#pick("floor", "trunc", "halfExpand", "halfExpand", "ceil");
    const increment = this.#pick(1, 1, 1, 6, 15, 7);
    const options = `smallestUnit: "${unit}", roundingMode: "${mode}"`;
    return this.#pick(`"${unit}"`, `{ ${options}, roundingIncrement: ${increment} }`);
  }

  #root(type: Class): string {
    const from = (...args: string[]) => `Temporal.${type}.from(${this.#pick(...args)})`;
    const of = (other: Class) => this.value(other, 0);
    return {
      Instant: () =>
        this.#pick(
          ...[from("r.instant"), from("r.instant", "r.plain", "r.instant.trim()")],
          ...["r.date.toTemporalInstant()", "Temporal.Instant.fromEpochMilliseconds(r.ms)"],
        ),
      ZonedDateTime: () => `${of("Instant")}.toZonedDateTimeISO(${this.#zone()})`,
      PlainDateTime: () => from("r.plain", "r.plain", "r.day", "r.instant"),
      PlainDate: () =>
        this.#pick(
          ...[from("r.day", "r.plain"), from("r.day", "r.day.toLowerCase()")],
          from("{ year: 2024, month: r.n, day: r.date.getUTCDate() }"),
          "new Temporal.PlainDate(r.date.getUTCFullYear(), 2, r.n)",
        ),
      PlainTime: () => `${of(this.#pick("PlainDateTime", "ZonedDateTime"))}.toPlainTime()`,
      PlainYearMonth: () => `${of("PlainDate")}.toPlainYearMonth()`,
    }[type]();
  }

  value(type: Class, depth: number): string {
    if (depth === 0) return this.#root(type);
    const of = (other = type) => this.value(other, depth - 1);
    const added = () => `${of()}.${this.#pick("add", "subtract")}(${this.#amount()})`;
    const rounded = () => `${of()}.round(${this.#rounding()})`;
    const timed = () => of(this.#pick("ZonedDateTime", "PlainDateTime"));
    const plain = () => of(this.#pick("PlainDate", "PlainDateTime"));
    const own = {
      Instant: [rounded, () => `${of("ZonedDateTime")}.toInstant()`],
      ZonedDateTime: [
        rounded,
        () => `${of()}.startOfDay()`,
        () => `${of()}.withTimeZone(${this.#zone()})`,
        () => `${plain()}.toZonedDateTime(${this.#zone()})`,
      ],
      PlainDateTime: [
        rounded,
        () => `${of(this.#pick("ZonedDateTime", "PlainDate"))}.toPlainDateTime()`,
      ],
      PlainDate: [
        () => `${timed()}.toPlainDate()`,
        () => `Temporal.PlainDate.from(${timed()})`,
        () => `${of()}.with({ day: ${this.#pick(1, 31)} }, { overflow: "reject" })`,
        () => `${of()}.withCalendar("${this.#pick("iso8601", "gregory")}")`,
        () => `${of("PlainYearMonth")}.toPlainDate({ day: 31 })`,
      ],
      PlainTime: [rounded, () => `${timed()}.toPlainTime()`],
      PlainYearMonth: [() => `${of("PlainDate")}.toPlainYearMonth()`],
    }[type];
    const chosen = () => `(r.maybe ? ${of()} : ${this.#pick(of(), `SOME.${type}`, "undefined")})`;
    return this.#pick(added, added, chosen, ...own, ...own)();
  }

  #question(type: Class) {
    const other = () =>
      this.#pick(this.value(type, 1), this.value(type, 0), `SOME.${type}`, "r.plain", "r.instant");
    const largest = this.#pick("", "", ...UNITS).replace(/.+/, ', { largestUnit: "$&" }');
    const unit = this.#pick(...UNITS);
    const span = () => `a.${this.#pick("until", "since")}(${other()}${largest})`;
    const getters = [...CLOCK, ...CALENDAR, "epochMilliseconds", "offset"].filter(
      (it) => it in Temporal[type].prototype,
    );
    const getter = () => `a${this.#pick(".", "?.")}${this.#pick(...getters)}`;
    return this.#pick(
      ...[getter, getter, getter, () => "a.toString()", () => `\`at \${a}\``, () => "a == null"],
      () => this.#pick("String(a)", "a.toJSON()", 'a.toString({ smallestUnit: "minute" })'),
      () => `Temporal.${type}.compare(a, ${other()})`,
      () => `a.equals(${this.#pick("a", other())})`,
      () => `${span()}.${unit}`,
      () => `${span()}.${this.#pick("years", "months", "days", "hours")}`,
      () => `${span()}.total(${this.#pick(`"${unit}"`, `{ unit: "${unit}" }`)})`,
      () => `(() => { const span = ${span()}; return r.n > 1 ? span.minutes : 0; })()`,
    )();
  }

  /** A function that stands after `TEMPORAL_MODULE`, and the same in two that follow each other. */
  functions(): [whole: string, first: string, second: string] {
    const type = this.#pick<Class>(
      ...(["Instant", "ZonedDateTime", "PlainDateTime", "PlainDate"] as const),
      this.#pick("ZonedDateTime", "PlainDate"),
      this.#pick("PlainTime", "PlainYearMonth"),
    );
    const value = this.value(type, this.#below(3));
    const answer = `return { answer: ${this.#question(type)} };`;
    const moved = this.#pick("r.a", "r.a", `r.a.add(${this.#amount()})`);
    return [
      `(r) => { const a = ${moved.replace("r.a", value)}; ${answer} }`,
      `(r) => ({ ...r, a: ${value} })`,
      `(r) => { const a = ${moved}; ${answer} }`,
    ];
  }
}

export const TEMPORAL_MODULE = `var WEEK = Temporal.Duration.from({ weeks: 1 });
var SOME = {
  Instant: Temporal.Instant.from("2024-03-31T01:00:00.000001Z"),
  ZonedDateTime: Temporal.ZonedDateTime.from("2024-10-27T02:30+01:00[Europe/Berlin]"),
  PlainDateTime: Temporal.PlainDateTime.from("2023-01-31T00:00:00.5"),
  PlainDate: Temporal.PlainDate.from("2024-02-29"),
  PlainTime: Temporal.PlainTime.from("12:00"),
  PlainYearMonth: Temporal.PlainYearMonth.from("2024-02"),
};`;

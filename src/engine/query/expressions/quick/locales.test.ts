import { expect, test, vi } from "vitest";
import { quickLocaleCompare, quickLocaleMethod, withFormatter } from "./locales.ts";

const LOCALES = [
  undefined,
  "en-US",
  "en-GB",
  "sv-SE",
  "de",
  "ja-JP-u-ca-japanese",
  "ar-EG",
  [],
  ["xx", "de"],
];
const OPTIONS: Intl.DateTimeFormatOptions[] = [
  { timeZone: "America/New_York" },
  { timeZone: "UTC", hour12: false },
  { hourCycle: "h23", timeZoneName: "short", era: "short" },
];

test.each(["toLocaleString", "toLocaleTimeString"] as const)(
  "%s shares a formatter if its options name no fields",
  (name) => {
    const date = new Date("2026-03-01T00:07:09Z");
    const calls = LOCALES.flatMap((locale) => OPTIONS.map((it) => [locale, it] as const));
    const expected = calls.map((given) => date[name](...given));
    const withoutOptions = LOCALES.slice(1).map((it) => date[name](it));
    using standard = vi.spyOn(Date.prototype, name);
    const method = quickLocaleMethod(Date.prototype, name) as Date[typeof name];
    expect(calls.map((given) => method.call(date, ...given))).toEqual(expected);
    const formats = calls.map((given) => withFormatter(name, given) as (date: Date) => string);
    expect(formats.map((format) => format(date))).toEqual(expected);
    expect(LOCALES.slice(1).map((it) => method.call(date, it))).toEqual(withoutOptions);
    expect(standard.mock.calls).toEqual([["en-US"]]);
  },
);

test.each([
  [Number, [0, -0, -1234.5678, 1e21, Infinity]],
  [BigInt, [0n, -(10n ** 25n)]],
] as const)("numbers without options share a formatter: %o", ({ prototype }, values) => {
  const calls = LOCALES.flatMap((locale) => values.map((value) => [value, locale] as const));
  const expected = calls.map(([value, locale]) => value.toLocaleString(locale));
  const formats = calls.map(([, it]) => withFormatter("toLocaleString", [it]) as CallableFunction);
  expect(calls.map(([value], at) => formats[at]!(value))).toEqual(expected);
  using standard = vi.spyOn(prototype, "toLocaleString");
  const method = quickLocaleMethod(prototype, "toLocaleString");
  expect(calls.map(([value, locale]) => Reflect.apply(method as never, value, [locale]))).toEqual(
    expected,
  );
  expect(standard).not.toHaveBeenCalled();
});

test("localeCompare shares a collator among calls with equal options", () => {
  const texts = ["a10", "a9", "Ä", "z", "A9", ""];
  const options = [
    [],
    [undefined],
    ["sv"],
    ["de", { numeric: true }],
    [[], { caseFirst: "upper" }],
  ];
  const sorted = (compare: unknown) =>
    options.map((it) => texts.toSorted((a, b) => Reflect.apply(compare as never, a, [b, ...it])));
  const expected = sorted("".localeCompare);
  using standard = vi.spyOn(String.prototype, "localeCompare");
  const method = quickLocaleCompare() as string["localeCompare"];
  expect(sorted(method)).toEqual(expected);
  expect(standard.mock.calls.filter((it) => it[2] !== undefined)).toEqual([]);
  expect(() => method.call("a", "b", "no locale", {})).toThrow(RangeError);
});

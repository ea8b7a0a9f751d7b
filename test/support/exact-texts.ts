/** Texts for the types that CSV and JSON do not have: most fit them, and some nearly do. */

import * as fc from "fast-check";

const instant = fc.oneof(
  fc.date({ min: new Date(-6.3e13), max: new Date(2.6e14), noInvalidDate: true }),
  fc.date({ min: new Date(-1e9), max: new Date(4.5e12), noInvalidDate: true }),
  fc.constantFrom("1970-01-01", "2024-02-29", "2000-02-29").map((it) => new Date(it)),
);
const fraction = fc.oneof(fc.stringMatching(/^(\.\d{1,6}0{0,3})?$/), fc.constant(".123456789"));
const zone = fc.constantFrom(
  "",
  "",
  "Z",
  "+00",
  "-08",
  "+0530",
  "+02:00",
  "-23:59",
  " UTC",
  " -0100",
);

/** Timestamps as databases and the libraries of Python, Go and .NET write them. */
export const timeText = fc.oneof(
  {
    weight: 9,
    arbitrary: fc
      .tuple(instant, fc.constantFrom(19, 19, 19, 16), fc.constantFrom("T", " "), fraction, zone)
      .map(
        ([date, length, sign, ...rest]) =>
          date.toISOString().slice(0, length).replace("T", sign) + rest.join(""),
      ),
  },
  fc.constantFrom(
    "2023-02-29",
    "1900-02-29",
    "2024-02-30",
    "2024-04-31 10:00:00",
    "2024-01-01 10:00:00.",
  ),
);

const dayText = instant.map((date) => date.toISOString().slice(0, 10));
const integer = fc.integer({ min: -130, max: 260 }).map(String);
const amount = fc.oneof(
  { weight: 9, arbitrary: fc.stringMatching(/^-?(0|[1-9]\d{0,12})(\.\d\d?0{0,2})?$/) },
  fc.constantFrom("-0.0", "0.10000000000000001", "1e-400", "1e2", "0.125", "9007199254740993.0"),
);

/** For each type, its texts and one that fits. */
export const EXACT_TEXTS = [
  ["int8", integer, "1"],
  ["uint8?", fc.oneof(integer, amount), "1"],
  ["int64", fc.bigInt(-(10n ** 19n), 10n ** 19n).map(String), "1"],
  ["uint64", fc.oneof(fc.bigInt(-9n, 2n * 10n ** 19n).map(String), amount), "1"],
  ["float32", amount, "0.1"],
  ["float64?", amount, "0.1"],
  ["decimal(18,2)?", amount, "0.5"],
  ["decimal(6,1)", amount, "0.5"],
  ["decimal(38,18)", amount, "0.5"],
  ["date", timeText, "2024-03-01"],
  ["day?", fc.oneof(dayText, timeText), "2024-03-01"],
  ["timestamp(ms)", timeText, "2024-03-01"],
  ["timestamp(us,UTC)?", timeText, "2024-03-01"],
  ["timestamp(ns)", timeText, "2024-03-01"],
  [
    "uuid?",
    fc.uuid().chain((it) => fc.constantFrom(it, it, it.toUpperCase())),
    "123e4567-e89b-12d3-a456-426614174000",
  ],
] as const;

/** Now and then, one character is another. */
export function misspelt(text: fc.Arbitrary<string>): fc.Arbitrary<string> {
  const changed = fc
    .tuple(text, fc.nat(36), fc.constantFrom(..."0369:+-./ Zé", ""))
    .map(([it, at, sign]) => it.slice(0, at) + sign + it.slice(at + 1));
  return fc.oneof({ weight: 2, arbitrary: text }, changed);
}

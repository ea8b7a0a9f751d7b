import * as fc from "fast-check";
import { expect, test } from "vitest";
import { call, constant, type ExpressionOf, INPUT } from "../expression.ts";
import { interpret } from "../interpret.ts";
import { isFormatter } from "./locales.ts";
import { isNoJson } from "./parsers.ts";
import { calleeOf } from "./quick-calls.ts";

const other = fc.constantFrom(undefined, null, 7, -0, 2n, true, "", new Date(5), ["1"], {});
const orOther = (usual: fc.Arbitrary<unknown>) =>
  fc.oneof({ arbitrary: usual, weight: 9 }, { arbitrary: other, weight: 1 });
const numeral = orOther(fc.stringMatching(/^[- ]?(0x?)?\d{0,17}(\.\d{0,5})?(e1|ms|\.)?$/));
const valid = fc.date({ min: new Date("0000"), max: new Date("9999"), noInvalidDate: true });
const time = orOther(
  fc.oneof(
    fc.noBias(valid).map((it) => it.toISOString()),
    fc.stringMatching(/^2024-03-01[T ]12:34:56(\.\d{3})? ?([+-][0-2][0-4](:?[036]0)?|UT[CZ]|Z)?$/),
    fc.stringMatching(
      /^(0000|1900|2000|\d{4})-[01]\d-[0-3]\d([T ][0-2]\d:[0-6]\d:[0-6]\d([.,]\d\d[\dx])?[Zz]?)?$/,
    ),
  ),
);
const year = orOther(fc.constantFrom(0, 99, 100, 1900, 2024, 2024.5, 10_000));
const datePart = orOther(fc.constantFrom(-1, 0, 1, 1, 2, 11, 12, 29, 31, 61, 1.5));
const text = fc.stringMatching(/^[a,é]{0,20}$/);
const name = orOther(fc.constantFrom("a", "b", "1", "0", "__proto__", "toString"));
const separator = orOther(fc.constantFrom(",", ",,", "a", "é"));

const locale = fc.constantFrom(undefined, "en-US", "de", "ja-JP-u-ca-japanese", "no locale");
const optionsOf = (all: object) =>
  orOther(fc.subarray(Object.entries(all), { maxLength: 3 }).map(Object.fromEntries));
const ofDates = optionsOf({
  ...{ weekday: "long", month: "short", era: "short", dateStyle: "medium", timeStyle: "short" },
  ...{ hour: "numeric", second: "2-digit", timeZone: "Asia/Kathmandu", timeZoneName: "short" },
});
const ofNumbers = optionsOf({ style: "currency", currency: "EUR", maximumFractionDigits: 1 });
const ofTexts = optionsOf({ sensitivity: "base", numeric: true, ignorePunctuation: true });

function outcome(run: () => unknown): unknown {
  try {
    return run();
  } catch {
    return "fails";
  }
}

test.each([
  ["Number", [numeral]],
  ["parseFloat", [numeral]],
  ["parseInt", [numeral]],
  ["parseInt", [numeral, orOther(fc.constantFrom(10, 16))]],
  ["Object.fromEntries", [orOther(fc.array(orOther(fc.tuple(name, other)), { maxLength: 4 }))]],
  ["Date.parse", [time]],
  ["Date.UTC", [year, datePart, datePart]],
  ["Date.UTC", [year, ...Array(6).fill(datePart)]],
  ["new Date", [time]],
  ["toLocaleDateString", [orOther(fc.date()), locale, ofDates]],
  ["toLocaleTimeString", [orOther(fc.date()), locale, ofDates]],
  ["toLocaleString", [orOther(fc.date()), locale, ofDates]],
  ["toLocaleString", [orOther(fc.double()), locale, ofNumbers]],
  ["localeCompare", [orOther(text), orOther(text), locale, ofTexts]],
  ["split", [orOther(text), separator]],
  ["join", [orOther(fc.array(orOther(text), { maxLength: 18 })), separator]],
] as const)("the quick %s gives what the standard one gives", async (name, args) => {
  await fc.assert(
    fc.property(fc.tuple(...(args as readonly fc.Arbitrary<unknown>[])), (values) => {
      const e = call(name, ...values.map(constant)) as ExpressionOf<"call">;
      const quick = calleeOf(e) as (...all: unknown[]) => unknown;
      expect(quick).toBeDefined();
      expect(outcome(() => quick(...values))).toEqual(outcome(() => interpret(e)));
    }),
    { numRuns: /locale/i.test(name) ? 400 : 2000 },
  );
});

test.each([
  ["toLocaleDateString", [orOther(fc.date()), locale, ofDates]],
  ["toLocaleString", [orOther(fc.double()), locale, ofNumbers]],
  ["localeCompare", [orOther(text), orOther(text), locale, ofTexts]],
  ["new Intl.DateTimeFormat", [locale, ofDates]],
  ["Intl.NumberFormat", [locale, ofNumbers]],
] as const)("%s remembers formatters for the options of each record", async (name, args) => {
  const quick = calleeOf(call(name, ...args.map(() => INPUT)) as ExpressionOf<"call">);
  const shown = (it: unknown) => (isFormatter(it) ? it.resolvedOptions() : it);
  const all = await fc.sample(fc.tuple(...(args as readonly fc.Arbitrary<unknown>[])), {
    numRuns: 300,
  });
  for (const values of [...all, ...all])
    expect(outcome(() => shown((quick as (...all: unknown[]) => unknown)(...values)))).toEqual(
      outcome(() => shown(interpret(call(name, ...values.map(constant))))),
    );
});

test("isNoJson holds only for texts that JSON.parse refuses", async () => {
  const parts = [...'{}[]"01-.e \n\u00a0\ufeff', "true", "null", '"a":', "1E+3"];
  const text = fc.array(fc.constantFrom(...parts), { maxLength: 4 }).map((it) => it.join(""));
  await fc.assert(
    fc.property(fc.oneof(text, fc.json(), fc.constantFrom(undefined, null, 1)), (given) => {
      if (isNoJson(given)) expect(() => JSON.parse(given as string)).toThrow();
    }),
    { numRuns: 5000 },
  );
  expect(["", "at f", '{"a":', "2026-01-01"].map(isNoJson)).not.toContain(false);
});

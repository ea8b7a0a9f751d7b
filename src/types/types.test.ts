import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { dayIn, monthIn, weekIn } from "../api/calendar.ts";
import { FineDate } from "../base/fine-date.ts";
import { Decimal, exactNumber, shortNumber, unscaler } from "./decimal.ts";
import { zoneNamed } from "./time-zones.ts";
import { type TypeName, typeName, typeNamed } from "./type-names.ts";
import { unify } from "./unify.ts";

describe("Decimal", () => {
  test("computes exactly, and rounds halves away from zero", () => {
    const price = Decimal.from("19.90");
    const results = [
      price.plus(0.1),
      price.minus(20n),
      price.times("0.075"),
      price.dividedBy(-3, 3),
    ];
    expect(results.map(String)).toEqual(["20.00", "-0.10", "1.49250", "-6.633"]);
    expect(
      ["1.005", "-1.005", "1.0049", "1e2"].map((it) => `${Decimal.from(it).round(2)}`),
    ).toEqual(["1.01", "-1.01", "1.00", "100.00"]);
  });

  test("becomes a number in an operator only if that loses nothing", () => {
    expect(Decimal.from("100.5") > Decimal.from("9.12")).toBe(true);
    expect(() => +Decimal.from("0.12345678901234567891")).toThrow("more digits");
    expect(() => Decimal.from("1,5")).toThrow("not a decimal");
  });

  test("has the same digits as the number that prints like it", async () => {
    const digits = fc.bigInt(1n - 10n ** 15n, 10n ** 15n - 1n);
    await fc.assert(
      fc.property(digits, fc.nat(30), (unscaled, scale) => {
        const number = new Decimal(unscaled, scale).toNumber();
        expect(BigInt(unscaler(scale)(number)!)).toBe(unscaled);
      }),
    );
  });
});

test.each<[TypeName, string, unknown, string]>([
  ["uint8", "255", 255, "256"],
  ["int64", "-9223372036854775808", -(2n ** 63n), "9223372036854775808"],
  ["decimal(4,2)", "-99.9", new Decimal(-9990n, 2), "100"],
  ["decimal(4,2)", "1.230", new Decimal(123n, 2), "1.234"],
  ["day", "0001-01-01", new Date("0001-01-01"), "2025-02-30"],
  ["time(us)", "9:30", "09:30:00.000000", "24:01"],
  [
    "timestamp(us,UTC)",
    "1970-01-01T00:59:59.999999+01:00",
    new FineDate(-1, 999_000),
    "1970-01-01T00:00:00.0000001",
  ],
  ["bytes", "/w==", Uint8Array.of(255), "?"],
])("%s parses %s, and refuses what it cannot hold", (name, text, value, refused) => {
  const { parse, store } = typeNamed(name);
  expect([parse(text), store(parse(text)), parse(refused)]).toEqual([
    value,
    store(value),
    undefined,
  ]);
});

test.each<[TypeName, TypeName, string]>([
  ["int8", "uint16", "int32"],
  ["int64", "uint64", "decimal(20,0)"],
  ["decimal(5,4)", "decimal(9,1)", "decimal(12,4)"],
  ["timestamp(ms)", "timestamp(us)", "timestamp(us)"],
  ["string", "int", "unknown"],
])("unify widens %s and %s to %s", (one, other, name) => {
  const [a, b] = [typeNamed(one).type, typeNamed(other).type];
  expect([unify(a, b), unify(b, a)].map(typeName)).toEqual([name, name]);
});

describe("time zones", () => {
  test.each(["America/Sao_Paulo", "Asia/Kathmandu", "Pacific/Apia", "UTC"])(
    "the days of %s are those of Intl",
    (timeZone) => {
      const { format } = new Intl.DateTimeFormat("sv-SE", { timeZone });
      for (let ms = Date.UTC(2011, 9); ms < Date.UTC(2012, 3); ms += 47 * 60_000)
        expect(dayIn(timeZone, new Date(ms))).toBe(format(ms));
    },
  );

  test("a week begins on Monday", () => {
    const at = new Date("1969-12-01T03:00Z");
    const west = "America/New_York";
    expect([weekIn("UTC", at), weekIn(west, at), monthIn(west, at)]).toEqual([
      "1969-12-01",
      "1969-11-24",
      "1969-11",
    ]);
  });

  test.each([
    ["2025-03-30T02:30", "2025-03-30T01:30"],
    ["2025-03-30T03:00", "2025-03-30T01:00"],
    ["2025-10-26T02:30", "2025-10-26T00:30"],
    ["2025-10-26T03:00", "2025-10-26T02:00"],
  ])("%s in Berlin is %s in UTC", (clock, utc) => {
    expect(zoneNamed("Europe/Berlin").place(new Date(`${clock}Z`))).toEqual(new Date(`${utc}Z`));
  });
});

test("zeros that pad a fraction change neither the number of a decimal nor its exactness", async () => {
  const digits = fc.oneof(
    fc.bigInt(-(10n ** 15n), 10n ** 15n),
    fc.bigInt(),
    fc.constant(10n ** 15n - 1n),
  );
  let short = 0;
  await fc.assert(
    fc.property(digits, fc.nat(25), fc.nat(30), (unscaled, scale, zeros) => {
      const padded = new Decimal(unscaled * 10n ** BigInt(zeros), scale + zeros);
      const number = Number(`${unscaled}e-${scale}`);
      expect(padded.toNumber()).toBe(number);
      expect(exactNumber(padded)).toBe(padded.equals(number) ? number : undefined);
      if (zeros > 9 && shortNumber(padded) !== undefined) short++;
    }),
    { numRuns: 1000 },
  );
  expect(short).toBeGreaterThan(100);
});

test("the decimal of any number is that number, and with one more digit none", async () => {
  const numbers = fc.double({ noNaN: true, noDefaultInfinity: true });
  await fc.assert(
    fc.property(numbers, fc.integer({ min: 18, max: 40 }), (number, zeros) => {
      const { unscaled, scale } = Decimal.from(number);
      const padded = unscaled * 10n ** BigInt(zeros);
      expect(exactNumber(new Decimal(padded, scale + zeros))).toBe(number + 0);
      if (number !== 0)
        expect(exactNumber(new Decimal(padded + 1n, scale + zeros))).toBeUndefined();
    }),
    { numRuns: 1000 },
  );
});

import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { quickFormat, quickFormatToParts } from "./date-formats.ts";

const { prototype } = Intl.DateTimeFormat;
const standardFormat = Reflect.getOwnPropertyDescriptor(prototype, "format")!.get!;
const ZONES = ["UTC", "America/New_York", "Asia/Kathmandu", "Australia/Lord_Howe", "Pacific/Apia"];
const OPTIONS: Intl.DateTimeFormatOptions[] = [
  {},
  { hour: "numeric" },
  { weekday: "long" },
  { weekday: "short", hour: "2-digit", hourCycle: "h23" },
  { hour: "numeric", minute: "2-digit" },
  { month: "long" },
  { dateStyle: "full" },
  { day: "numeric", hour: "numeric" },
  { hour: "numeric", timeZoneName: "short" },
  { timeStyle: "medium" },
];
/** Around the epoch, a skipped day, and changes of the clocks in both hemispheres. */
const STARTS = ["1969-12-30", "2011-12-28", "2026-03-06", "2026-04-03", "2026-10-31"];
const time = fc
  .tuple(fc.constantFrom(...STARTS), fc.nat(5 * 96), fc.constantFrom(0, -1, -0.5, 59_999))
  .map(([start, quarters, ms]) => Date.parse(start) + quarters * 900_000 + ms);

test("a formatter gives the texts and the parts of the standard one", async () => {
  const times = await fc.sample(fc.noBias(time), { numRuns: 1500 });
  const locales = fc.constantFrom("en-US", "de", "zh-TW", "ar-SA", "ja-JP-u-ca-japanese");
  const given = [locales, fc.constantFrom(...ZONES), fc.constantFrom(...OPTIONS)] as const;
  const property = fc.property(...given, (locale, timeZone, options) => {
    const formatter = new Intl.DateTimeFormat(locale, { ...options, timeZone });
    const format = quickFormat(standardFormat).call(formatter);
    const toParts = quickFormatToParts(prototype.formatToParts).bind(formatter);
    expect(times.map(format)).toEqual(times.map(formatter.format));
    const dates = times.slice(0, 200).map((it) => new Date(it));
    expect(dates.map(toParts)).toEqual(dates.map((it) => formatter.formatToParts(it)));
  });
  await fc.assert(property, { numRuns: 60 });
});

test("an hour is formatted once, and its parts may be changed", () => {
  const formatter = new Intl.DateTimeFormat("en-GB", { hour: "numeric", timeZone: "Asia/Tokyo" });
  const standard = vi.fn(prototype.formatToParts);
  const toParts = quickFormatToParts(standard).bind(formatter);
  for (let day = 0; day < 1000; day++) {
    const [part] = toParts(day * 86_400_000);
    expect(part).toEqual({ type: "hour", value: "09" });
    part!.value = "";
  }
  expect(standard.mock.calls.length).toBeLessThan(40);
  expect(() => toParts(new Date(Number.NaN))).toThrow(RangeError);
});

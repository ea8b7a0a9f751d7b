import * as fc from "fast-check";
import { expect, test } from "vitest";
import { lifted } from "../../../../../test/support/lifted.ts";
import { print } from "../print.ts";
import { quickWallTime, wallTime } from "./wall-clocks.ts";

const ZONES = ["UTC", "America/St_Johns", "Australia/Lord_Howe", "Asia/Kathmandu", "Europe/Berlin"];
/** The days around a change of their clocks. */
const CHANGES = [
  "2010-03-13",
  "2010-11-06",
  "2024-04-05",
  "2024-10-04",
  "1985-12-30",
  "2024-10-26",
];

test.each(ZONES)("gives the time that formatting and parsing give in %s", async (local) => {
  const { TZ } = process.env;
  process.env.TZ = local;
  const quick = new Map(ZONES.map((it) => [it, quickWallTime(it)]));
  const dates = fc
    .tuple(fc.constantFrom(...CHANGES, "1969-12-30"), fc.nat(3 * 86_400_000))
    .map(([day, ms]) => new Date(Date.parse(day) + ms));
  const isSame = (date: Date, zone: string) => quick.get(zone)!(date) === wallTime(date, zone);
  try {
    await fc.assert(fc.property(fc.noBias(dates), fc.constantFrom(...ZONES), isSame), {
      numRuns: 2000,
    });
    expect(quickWallTime("UTC")(new Date(Number.NaN))).toBeNaN();
  } finally {
    if (TZ === undefined) delete process.env.TZ;
    else process.env.TZ = TZ;
  }
});

test.each([
  ['"en-US", { timeZone: "UTC" }', true],
  ['"en-GB", { timeZone: "UTC" }', false],
  ['"en-US", { timeZone: "UTC", hour12: false }', false],
])("stands for toLocaleString(%s): %s", async (args, expected) => {
  const { e } = await lifted("", `(r) => new Date(r.d.toLocaleString(${args}))`);
  expect(print(e).includes("wallTime")).toBe(expected);
});

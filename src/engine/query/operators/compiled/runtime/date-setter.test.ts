import * as fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { DateSetter } from "./date-setter.ts";

afterEach(() => vi.unstubAllEnvs());

const PARTS = ["FullYear", "Month", "Date", "Hours", "Minutes", "Seconds", "Milliseconds"];
/** When the clocks of these zones have changed. Apia has skipped a day. */
const CHANGES = [
  "2020-03-08T05:30Z",
  "2020-11-01T04:30Z",
  "2011-12-30T10:00Z",
  "2021-04-03T15:00Z",
];
const near = fc
  .tuple(fc.constantFrom(...CHANGES), fc.integer({ min: -200, max: 200 }))
  .map(([day, halves]) => Date.parse(day) + halves * 1_800_000);
const times = fc.oneof(near, fc.integer({ min: -7e13, max: 3e14 }), fc.constantFrom(NaN, 8.64e15));
const values = fc.oneof(
  { weight: 8, arbitrary: fc.integer({ min: -2, max: 32 }) },
  { weight: 2, arbitrary: fc.integer({ min: -999_999, max: 999_999 }) },
  fc.constantFrom<unknown>(2020, 1900, 2.9, -0.5, -1.5, NaN, 1e9, "3", null, undefined),
);

test.each(["UTC", "America/St_Johns", "Pacific/Apia", "Australia/Lord_Howe"])(
  "each setter gives the time that a date has in %s",
  async (zone) => {
    vi.stubEnv("TZ", zone);
    for (const name of PARTS.flatMap((it) => [`set${it}`, `setUTC${it}`]))
      for (const count of [0, 1, 2, 3, 4]) {
        const setter = new DateSetter(name, count);
        const args = fc.array(values, { minLength: count, maxLength: count });
        for (const [time, given] of await fc.sample(fc.tuple(times, args), { numRuns: 300 })) {
          const expected = new Date(time)[name as "setTime"](...(given as [number]));
          if (!Object.is(setter.after(time, ...given), expected))
            expect.fail(`${name}(${given}) at ${time} is ${expected}`);
        }
      }
  },
);

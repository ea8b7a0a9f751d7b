import { expect, test } from "vitest";
import { seededNumbers } from "../../../../../../test/support/random-source.ts";
import { instantIn, wallTimeIn, zoneNumber } from "./zones.ts";

const YEAR_MS = 365.25 * 864e5;

test("each zone has the offsets that Temporal gives it, from 1850 to 2150", () => {
  const next = seededNumbers(1);
  const wrong: string[] = [];
  let inverted = 0;
  const zones = [...Intl.supportedValuesOf("timeZone"), "UTC", "-03:30"];
  for (const name of zones)
    for (let i = 0; i < 100; i++) {
      const time = Math.floor((300 * next() - 120) * YEAR_MS);
      const real = Temporal.Instant.fromEpochMilliseconds(time).toZonedDateTimeISO(name);
      const wall = time + real.offsetNanoseconds / 1e6;
      const back = instantIn(wall, zoneNumber(name));
      if (!Number.isNaN(back)) inverted++;
      if (wallTimeIn(time, zoneNumber(name)) !== wall || (!Number.isNaN(back) && back !== time))
        wrong.push(String(real));
    }
  expect(wrong).toEqual([]);
  expect(inverted).toBeGreaterThan(95 * zones.length);
});

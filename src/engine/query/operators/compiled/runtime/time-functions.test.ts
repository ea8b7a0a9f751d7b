import * as fc from "fast-check";
import { expect, test } from "vitest";
import { timeAt } from "../../../expressions/quick/parsers.ts";
import { LOCAL_ZONE, timeOfValue, WallClock } from "./time-functions.ts";

test.each(["UTC", "America/Sao_Paulo", "Australia/Lord_Howe"])(
  "in %s, timeAt gives what Date.parse gives, or leaves the text to it",
  async (zone) => {
    process.env.TZ = zone;
    const local = new WallClock(LOCAL_ZONE);
    const day = /(0000|1900|2024|\d{4})-(0[1-9]|[01]\d)-([01][1-9]|[0-3]\d)/;
    const clock = /[TT ]([01]\d|2[34]):[0-6]\d:[0-6]\d(\.\d{0,11})?(Z|z|[-+][0-2]\d(:?[0-6]\d)?|)/;
    const forms = new Set<string>();
    let read = 0;
    await fc.assert(
      fc.property(fc.stringMatching(new RegExp(`^${day.source}(${clock.source})?$`)), (text) => {
        expect(timeOfValue(text, local)).toBe(Date.parse(text));
        const time = timeAt(Buffer.from(`x${text}1Z`), 1, text.length, local);
        if (Number.isNaN(time)) return;
        expect(time).toBe(Date.parse(text));
        if (text.length > 20) read++;
        forms.add(text.slice(10).replace(/[\d.:]/g, ""));
      }),
      { numRuns: 10_000 },
    );
    expect(read).toBeGreaterThan(100);
    expect([...forms].sort()).toEqual(["", " ", " +", " -", " Z", "T", "T+", "T-", "TZ"]);
  },
);

test.each(["UTC", "America/Sao_Paulo"])("in %s, timeAt reads the times of logs", async (zone) => {
  process.env.TZ = zone;
  const local = new WallClock(LOCAL_ZONE);
  const [year, day] = ["(0012|1900|2018|2018|\\d{4})", "([01][1-9]|[0-3]\\d)"];
  const month = "(Jan|Feb|May|Nov|Dec|jan|Mai)";
  const days = [
    `${year}/(0[1-9]|1[0-3])/${day}`,
    `${day}/${month}/${year}`,
    `(Mon, |Sun, |Jan, |)${day} ${month} ${year}`,
    `${day}[-/ ]${month}[-/ ]${year}`,
  ];
  const clock = /([ :T ]([01]\d|2[34]):[0-6]\d:[0-6]\d(\.\d{1,4})?|)/.source;
  const offset = /(| GMT| UTC| CET|Z| ?[-+][0-2]\d(:?[0-6]\d)?)/.source;
  for (const spelling of days) {
    let read = 0;
    await fc.assert(
      fc.property(fc.stringMatching(new RegExp(`^${spelling}${clock}${offset}$`)), (text) => {
        const time = timeAt(Buffer.from(`x${text} GMT`), 1, text.length, local);
        if (Number.isNaN(time)) return;
        expect(time).toBe(Date.parse(text));
        read++;
      }),
      { numRuns: 10_000 },
    );
    expect(read).toBeGreaterThan(30);
  }
});

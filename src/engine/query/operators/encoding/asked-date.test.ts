import * as fc from "fast-check";
import { expect, test } from "vitest";
import { AskedDate } from "./asked-date.ts";

const METHODS = Object.getOwnPropertyNames(AskedDate.prototype).filter(
  (it) => it !== "constructor",
);

test("an AskedDate answers as its Date does", async () => {
  const days = fc.integer({ min: -5000, max: 30_000 }).map((day) => new Date(day * 86_400_000));
  const answers = (date: object) => METHODS.map((name) => Reflect.get(date, name).call(date));
  await fc.assert(
    fc.property(fc.oneof(fc.date({ noInvalidDate: true }), days), (date) => {
      expect(answers(new AskedDate(date.getTime()))).toEqual(answers(date));
    }),
    { numRuns: 1000 },
  );
});

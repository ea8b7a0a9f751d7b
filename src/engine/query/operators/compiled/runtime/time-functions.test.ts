import fc from "fast-check";
import { expect, test } from "vitest";
import { timeAt } from "./time-functions.ts";

test("timeAt gives what Date.parse gives, or leaves the text to it", () => {
  const day = /(0000|1900|2024|\d{4})-(0[1-9]|[01]\d)-([01][1-9]|[0-3]\d)/;
  const clock = /[TT ]([01]\d|2[34]):[0-6]\d:[0-6]\d(\.\d{0,11})?(Z|z|[-+][0-2]\d:?[0-6]\d|)/;
  let read = 0;
  fc.assert(
    fc.property(fc.stringMatching(new RegExp(`^${day.source}(${clock.source})?$`)), (text) => {
      const time = timeAt(Buffer.from(`x${text}1Z`), 1, text.length);
      if (Number.isNaN(time)) return;
      expect(time).toBe(Date.parse(text));
      if (text.length > 20) read++;
    }),
    { numRuns: 10_000 },
  );
  expect(read).toBeGreaterThan(100);
});

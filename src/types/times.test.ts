import * as fc from "fast-check";
import { expect, test } from "vitest";
import { clockNanos, clockText, DAY_MS } from "./times.ts";

test("a time of day prints as a Date does, and is read back", async () => {
  await fc.assert(
    fc.property(fc.nat(DAY_MS - 1), fc.nat(999_999), (ms, rest) => {
      const text = new Date(ms).toISOString().slice(11, -1);
      expect(clockText(ms, "ms")).toBe(text);
      expect(clockText(1e6 * ms + rest, "ns")).toBe(text + String(rest).padStart(6, "0"));
      expect(clockNanos(clockText(1e6 * ms + rest, "ns"))).toBe(1e6 * ms + rest);
    }),
  );
});

test.each<[string, number?]>([
  ["9:05", 32_700e9],
  ["09:05:07", 32_707e9],
  ["0:00:00.5", 5e8],
  ["00:00:00.1234567899", 123_456_789],
  ["24:00", 86_400e9],
  ...["24:00:00.1", "9:5", "9:60", "9:05:", "9:05:07.", " 9:05", ""].map((it): [string] => [it]),
])("%j has %s nanoseconds", (text, nanos) => {
  expect(clockNanos(text)).toBe(nanos);
});

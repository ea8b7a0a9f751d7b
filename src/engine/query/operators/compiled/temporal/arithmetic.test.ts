import { expect, test } from "vitest";
import { instantAt, nanosAt, ofString, plainTimeAt } from "./arithmetic.ts";
import { numbersOf } from "./moments.ts";
import { ifValid } from "./operands.ts";

const WHOLE = ["2024-03-01", "2024-03-01T23:59", "2024-03-01 10:20:30", "2024-03-01T10:20:30.1234"];

/** Each text, and all with one character more, less or replaced. */
const TEXTS = WHOLE.flatMap((it) =>
  ["", "Z", "+05:30", "-0800", "+01", ".5"].map((end) => it + end),
)
  .flatMap((text) => Array.from(text, (_, at) => [text.slice(0, at), text.slice(at)] as const))
  .flatMap(([start, rest]) =>
    ["", ..."069TZ+-:., /é"].flatMap((it) => [start + it + rest, start + it + rest.slice(1)]),
  );

test.each([
  ["Instant", instantAt],
  ["PlainDateTime", plainTimeAt],
] as const)("a text that a loop reads is the same %s for Temporal", (type, read) => {
  const taken = TEXTS.filter((it) => !Number.isNaN(ofString(read)(it)));
  const found = taken.map((it) => [it, ofString(read)(it), ofString(nanosAt)(it)]);
  const real = (text: string) => ifValid(() => numbersOf(Temporal[type].from(text))) ?? [];
  expect(found).toEqual(taken.map((it) => [it, ...real(it)]));
  expect(taken.length).toBeGreaterThan(200);
});

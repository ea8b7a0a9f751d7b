import fc from "fast-check";
import { expect, test } from "vitest";
import { seededNumbers } from "../../../../../../test/support/random-source.ts";
import { viewOf } from "../../../../../base/bytes/byte-views.ts";
import { asciiMatcher } from "./ascii-matcher.ts";

const PATTERNS = Number(process.env.SHEAF_TEST_TABLES ?? 1) * 1500;
const CHARACTERS = String.raw`a a b A 1 \. . \d \w \S \s \W [^a] [a-c1] [^] [] \n é ſ [\x7f\0] [\0-\x7e] [\0-\x7f]`;
const QUANTIFIERS = [
  "",
  "",
  "",
  "",
  "*",
  "+",
  "?",
  "*?",
  "+?",
  "??",
  "{2}",
  "{0,2}",
  "{1,}",
  "{0}",
];

function randomPattern(pick: <T>(all: ArrayLike<T>) => T, depth: number): string {
  const term = () => {
    if (pick([0, 0, 0, 0, 0, 0, 0, 1])) return pick(["^", "$", "\\b", "\\B"]);
    const open = depth > 0 && pick(["", "", "(", "(", "(?:"]);
    const atom = open ? `${open}${randomPattern(pick, depth - 1)})` : pick(CHARACTERS.split(" "));
    return atom + pick(QUANTIFIERS);
  };
  const terms = () => Array.from({ length: pick([0, 1, 1, 2, 2, 3]) }, term).join("");
  return Array.from({ length: pick([1, 1, 2]) }, terms).join("|");
}

test("asciiMatcher finds the captures that RegExp finds, and ignores the bytes around", () => {
  const next = seededNumbers(fc.sample(fc.noBias(fc.integer()), 1)[0]!);
  const pick = <T>(all: ArrayLike<T>) => all[Math.floor(next() * all.length)]!;
  let captures = 0;
  for (let round = 0; round < PATTERNS; round++) {
    const pattern = new RegExp(randomPattern(pick, 2), pick(["", "", "i", "s", "iu"]));
    const [matcher, withIndices] = [
      asciiMatcher(pattern),
      new RegExp(pattern, `${pattern.flags}d`),
    ];
    const places = new Int32Array(2 * (matcher?.names.length ?? 0));
    for (let length = 0; matcher && length < 12; length++) {
      const text = Array.from({ length }, () => pick("aaaabA1 .s\n\x7f\0")).join("");
      const isFound = matcher.matches(viewOf(Buffer.from(`a${text}a1a`)), 1, 1 + length, places);
      const rangeOf = (start = 0, size = 0) =>
        size < 0 ? undefined : [start - 1, start - 1 + size];
      const ranges = matcher.names.map((_, at) => rangeOf(places[2 * at], places[2 * at + 1]));
      const expected = JSON.stringify(withIndices.exec(text)?.indices ?? false);
      expect(JSON.stringify(isFound && ranges), `${pattern} in ${text}`).toBe(expected);
      if (isFound && ranges[1]) captures++;
    }
  }
  expect(captures).toBeGreaterThan(PATTERNS / 2);
});

test("asciiMatcher finds the same in any text, if it says that it takes any", () => {
  const next = seededNumbers(fc.sample(fc.noBias(fc.integer()), 1)[0]!);
  const pick = <T>(all: ArrayLike<T>) => all[Math.floor(next() * all.length)]!;
  let found = 0;
  for (let round = 0; round < 2 * PATTERNS; round++) {
    const pattern = new RegExp(randomPattern(pick, 1), pick(["", "", "i", "s", "iu"]));
    const matcher = asciiMatcher(pattern);
    if (!matcher?.takesAnyText()) continue;
    const places = new Int32Array(2 * matcher.names.length);
    for (let length = 0; length < 16; length++) {
      const text = Array.from({ length }, () => pick([..."aaaabA1 .éſ\u212a\u00a0€😀"])).join("");
      const bytes = Buffer.from(text);
      const isFound = matcher.matches(viewOf(bytes), 0, bytes.length, places);
      const textOf = (start = 0, size = 0) =>
        size < 0 ? undefined : bytes.toString("utf8", start, start + size);
      const texts = matcher.names.map((_, at) => textOf(places[2 * at], places[2 * at + 1]));
      const match = pattern.exec(text);
      expect(isFound && [textOf(0, places[0]), ...texts], `${pattern} in ${text}`).toEqual(
        match !== null && [text.slice(0, match.index), ...match],
      );
      if (isFound && bytes.length > text.length) found++;
    }
  }
  expect(found).toBeGreaterThan(PATTERNS / 5);
});

test.each([/a(?=b)/, /(a)\1/, /(a*)*/, /^a/m, /a/g, /(ab){9999}/])(
  "%s is left to V8",
  (pattern) => {
    expect(asciiMatcher(pattern)).toBeUndefined();
  },
);

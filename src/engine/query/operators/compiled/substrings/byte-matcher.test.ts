import * as fc from "fast-check";
import { expect, test } from "vitest";
import { seededNumbers } from "../../../../../../test/support/random-source.ts";
import { viewOf } from "../../../../../base/bytes/byte-views.ts";
import { byteMatcher, hasGivenUp } from "./byte-matcher.ts";

const PATTERNS = Number(process.env.SHEAF_TEST_TABLES ?? 1) * 1500;
const CHARACTERS = String.raw`a a b A 1 \. . \d \w \S \s \W [^a] [a-c1] [^] [] \n é ſ 😀 [\uD83D] [\uDE00] [^\uDE00] [à-ÿ] \D [\x7f\0] [\0-\x7e] [\0-\x7f]`;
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
  "{2,}",
  "{1,2}?",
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

test("byteMatcher finds the captures that RegExp finds, and ignores the bytes around", async () => {
  const next = seededNumbers((await fc.sample(fc.noBias(fc.integer()), { numRuns: 1 }))[0]!);
  const pick = <T>(all: ArrayLike<T>) => all[Math.floor(next() * all.length)]!;
  let captures = 0;
  for (let round = 0; round < PATTERNS; round++) {
    const pattern = new RegExp(randomPattern(pick, 2), pick(["", "", "i", "s", "iu"]));
    const [matcher, withIndices] = [byteMatcher(pattern), new RegExp(pattern, `${pattern.flags}d`)];
    const places = new Int32Array(2 * (matcher?.names.length ?? 0));
    for (let length = 0; matcher && length < 12; length++) {
      const text = Array.from({ length }, () => pick("aaaabA1 .s\n\x7f\0")).join("");
      const isFound = matcher.matches(viewOf(Buffer.from(`a${text}a1a`)), 1, 1 + length, places);
      if (hasGivenUp(places)) continue;
      const rangeOf = (start = 0, size = 0) =>
        size < 0 ? undefined : [start - 1, start - 1 + size];
      const ranges = matcher.names.map((_, at) => rangeOf(places[2 * at], places[2 * at + 1]));
      const expected = JSON.stringify(withIndices.exec(text)?.indices ?? false);
      expect(JSON.stringify(isFound && ranges), `${pattern} in ${text}`).toBe(expected);
      if (isFound && ranges[1]) captures++;
    }
  }
  expect(captures).toBeGreaterThan(PATTERNS / 4);
});

test("byteMatcher finds the same in any bytes, unless it gives up", async () => {
  const next = seededNumbers((await fc.sample(fc.noBias(fc.integer()), { numRuns: 1 }))[0]!);
  const pick = <T>(all: ArrayLike<T>) => all[Math.floor(next() * all.length)]!;
  const usual = [..."aaaabA1 .ééÉſ\u212a\u00a0\u2028€"].map((it) => Buffer.from(it));
  const invalid = ["80", "c3", "c081", "e282", "eda0bd", "f4908080", "ff"];
  const alphabets = [
    usual,
    [...usual, Buffer.from("😀"), Buffer.from("😀"), Buffer.from("𐐀")],
    [...usual, ...invalid.map((it) => Buffer.from(it, "hex"))],
  ];
  const found = [0, 0, 0];
  for (let round = 0; round < 3 * PATTERNS; round++) {
    const source = randomPattern(pick, pick([1, 2]));
    const pattern = new RegExp(source, pick(["", "", "i", "s", "u", "iu"]));
    const [matcher, kind] = [byteMatcher(pattern), round % 3];
    const places = new Int32Array(2 * (matcher?.names.length ?? 0));
    for (let length = 0; matcher && length < 12; length++) {
      const own = Buffer.concat(Array.from({ length }, () => pick(alphabets[kind]!)));
      const [text, bytes] = [own.toString(), Buffer.concat([own, Buffer.from([0xa9, 0xa9, 97])])];
      const isFound = matcher.matches(viewOf(bytes), 0, own.length, places);
      if (hasGivenUp(places)) continue;
      const textOf = (start = 0, size = 0) =>
        size < 0 ? undefined : bytes.toString("utf8", start, start + size);
      const texts = matcher.names.map((_, at) => textOf(places[2 * at], places[2 * at + 1]));
      const match = pattern.exec(text);
      expect(isFound && [textOf(0, places[0]), ...texts], `${pattern} in ${text}`).toEqual(
        match !== null && [text.slice(0, match.index), ...match],
      );
      if (isFound && (kind === 1 ? /😀/ : /[^\0-\x7f]/).test(texts[0]!)) found[kind]!++;
    }
  }
  expect(Math.min(...found)).toBeGreaterThan(PATTERNS / 50);
});

test.each([/^(\S+) "([^"]*)" (.*)$/, /(.+?) "/, /\s+/, /" (.*)/])(
  "%s takes an emoji",
  (pattern) => {
    const [bytes, places] = [Buffer.from('a😀 "😀é" 😀'), new Int32Array(8)];
    expect(byteMatcher(pattern)!.matches(viewOf(bytes), 0, bytes.length, places)).toBe(true);
    expect(hasGivenUp(places)).toBe(false);
  },
);

test.each([
  [/^(.*) (.*) (.*) → (.*)$/, "word ".repeat(4000), true],
  [/^(.*?) (.*?) (.*?)=/, "word ".repeat(4000), true],
  [/(.{0,40})$/, "a".repeat(4000), true],
  [/[a-z]*[a-y]+1/, "a".repeat(4000), true],
  [/(\S+)=(\d+)/, "漢字".repeat(4000), false],
  [/^(.*) (.*) (.*)$/, "word ".repeat(4000), false],
])("%s gives up if it would backtrack for long", (pattern, text, givesUp) => {
  const [bytes, places] = [Buffer.from(text), new Int32Array(10)];
  byteMatcher(pattern)!.matches(viewOf(bytes), 0, bytes.length, places);
  expect(hasGivenUp(places)).toBe(givesUp);
});

test.each([/a(?=b)/, /(a)\1/, /(a*)*/, /^a/m, /a/g, /(ab){9999}/])(
  "%s is left to V8",
  (pattern) => {
    expect(byteMatcher(pattern)).toBeUndefined();
  },
);

import { describe, expect, test } from "vitest";
import { fromLast, innerForm, lastForm, textOf } from "../../../test/support/forms.ts";
import { array } from "./array.ts";
import type { AnyKeyCodec } from "./codec.ts";
import { keyCodecOf } from "./composite.ts";
import { float } from "./float.ts";
import { grouped } from "./grouped.ts";
import { optional } from "./optional.ts";
import { string } from "./string.ts";
import { tuple } from "./tuple.ts";

const withNan = float({ nan: true });

const ASCENDING = [
  -Infinity,
  -Number.MAX_VALUE,
  -1.5,
  -1,
  -Number.MIN_VALUE,
  -0,
  0,
  Number.MIN_VALUE,
  1,
  1.5,
  Number.MAX_VALUE,
  Infinity,
  Number.NaN,
];

describe("float()", () => {
  test("sorts from -Infinity over -0 and 0 to Infinity, with NaN at the end", () => {
    const forms = ASCENDING.map((value) => lastForm(withNan, value).toString("hex"));
    expect([...forms].sort()).toEqual(forms);
    expect(new Set(forms).size).toBe(forms.length);
  });

  test.each(ASCENDING)("%d is read back", (value) => {
    expect(fromLast(withNan, lastForm(withNan, value))).toBe(value);
    // Each codec can read what the other has written.
    expect(fromLast(float(), lastForm(withNan, value))).toBe(value);
  });

  test.each([
    [0, "8000000000000000"],
    [-0, "7fffffffffffffff"],
    [1, "bff0000000000000"],
    [-1, "400fffffffffffff"],
    [Number.NaN, "fff8000000000000"],
  ])("%d is %s, for good", (value, bytes) => {
    expect(lastForm(withNan, value).toString("hex")).toBe(bytes);
  });

  test("there is one NaN, whatever bits it had", () => {
    const odd = new Float64Array(new BigUint64Array([0xfff8_0000_0000_0123n]).buffer)[0]!;
    expect(odd).toBeNaN();
    expect(lastForm(withNan, odd)).toEqual(lastForm(withNan, Number.NaN));
  });

  test("text outputs show it as JavaScript does", () => {
    expect([0.1, -2.5e-7, 1e21, 3, Number.NaN].map((value) => textOf(withNan, value))).toEqual([
      "0.1",
      "-2.5e-7",
      "1e+21",
      "3",
      "NaN",
    ]);
  });

  test("refuses what is not a number", () => {
    expect(() => lastForm(float(), "0.5" as never)).toThrow(
      expect.objectContaining({
        code: "VALUE_INVALID",
        message: 'float() cannot carry "0.5" (a string). Emit a number.',
      }),
    );
  });

  test("refuses NaN unless the options allow it, and names the option", () => {
    expect(() => lastForm(float(), Number("n/a"))).toThrow(
      expect.objectContaining({
        code: "VALUE_INVALID",
        message: expect.stringMatching(
          /^float\(\) cannot carry NaN \(a number\)\. The input .* use float\({ nan: true }\)\.$/,
        ),
      }),
    );
    expect(() => lastForm(tuple(string(), float()), ["a", Number.NaN])).toThrow("cannot carry NaN");
    expect(fromLast(withNan, lastForm(withNan, Number.NaN))).toBeNaN();
    expect(withNan.name).toBe("float({ nan: true })");
  });

  test("refuses options that the compiler would have refused", () => {
    expect(() => float({ NaN: true } as never)).toThrow(
      'float() has no option "NaN". Its options are nan.',
    );
    expect(() => float({ nan: 1 } as never)).toThrow("it must be true or false");
  });
});

describe("float() as a key", () => {
  test.each<[string, AnyKeyCodec, (zero: number) => unknown]>([
    ["alone", float(), (zero) => zero],
    ["with NaN", withNan, (zero) => zero],
    ["in a tuple", tuple(string(), float()), (zero) => ["a", zero]],
    ["in a tuple, not last", tuple(float(), string()), (zero) => [zero, "a"]],
    ["in an array", array(float()), (zero) => [1, zero]],
    ["optional", optional(float()), (zero) => zero],
    ["grouped", grouped(float(), string()), (zero) => [zero, "a"]],
    ["the order of a group", grouped(string(), float()), (zero) => ["a", zero]],
    ["deep inside", tuple(array(optional(float())), string()), (zero) => [[zero], "a"]],
  ])("0 and -0 are one, %s", (_where, codec, of) => {
    const key = keyCodecOf(codec);
    expect(key.name).toBe(codec.name);
    expect(lastForm(key, of(-0))).toEqual(lastForm(key, of(0)));
    expect(innerForm(key, of(-0))).toEqual(innerForm(key, of(0)));
    expect(fromLast(key, lastForm(key, of(-0)))).toStrictEqual(of(0));
    // An older version stored both.
    expect(fromLast(key, lastForm(codec, of(-0)))).toStrictEqual(of(0));
    // As a value it is decoded unchanged.
    expect(fromLast(codec, lastForm(codec, of(-0)))).toStrictEqual(of(-0));
    expect(key.skipGroup === undefined).toBe(codec.skipGroup === undefined);
  });

  test("a key without a float uses the codec itself", () => {
    for (const codec of [string(), tuple(string(), array(string())), optional(string())]) {
      expect(keyCodecOf(codec)).toBe(codec);
    }
  });

  test("refuses NaN and other types, as a value does", () => {
    const key = keyCodecOf(float());
    expect(() => lastForm(key, Number.NaN)).toThrow("float() cannot carry NaN");
    expect(() => lastForm(key, "0")).toThrow('float() cannot carry "0" (a string).');
    expect(() => lastForm(key, undefined)).toThrow("float() cannot carry undefined");
  });
});

import { inspect } from "node:util";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { NestedValues } from "./nested-values.ts";

const space = fc.constantFrom("", "", "", " ", "\t ");
const name = fc.constantFrom(
  '""',
  '"a"',
  '"ab"',
  '"__proto__"',
  '"7"',
  '"é"',
  '"\\u0061"',
  '"\\""',
);
const number = fc.oneof(
  fc.stringMatching(/^-?(0|[1-9]\d{0,14})(\.\d{1,12})?([eE][-+]?\d{1,3})?$/),
  fc.constantFrom("-0", "0.1", "-0.0", "999999999999999", "0.30000000000000004"),
);
const string = fc.oneof(fc.string({ maxLength: 20 }), fc.string({ unit: "binary" }));
const { value: json } = fc.letrec<{ value: string }>((tie) => {
  const spaced = (part: fc.Arbitrary<string>) =>
    fc.tuple(space, part, space).map((all) => all.join(""));
  const within = (open: string, part: fc.Arbitrary<string>, close: string) =>
    fc
      .tuple(fc.array(part, { maxLength: 3 }), space)
      .map(([all, inside]) => `${open}${all.join()}${inside}${close}`);
  const property = fc.tuple(spaced(name), spaced(tie("value"))).map((both) => both.join(":"));
  return {
    value: fc.oneof(
      { maxDepth: 3 },
      fc.oneof(number, fc.constantFrom("null", "true", "false", '"\\ud83d"', '"\\\\"')),
      string.map((it) => JSON.stringify(it)),
      within("[", spaced(tie("value")), "]"),
      within("{", property, "}"),
    ),
  };
});

/** Reads the texts with one reader. */
function readAll(texts: readonly string[]): unknown[] {
  const values = new NestedValues(Buffer.from(`${texts.join("\n")}${"\n".repeat(128)}`));
  let start = 0;
  return texts.map((text) => {
    const value = values.read(start);
    start += Buffer.byteLength(text) + 1;
    return value;
  });
}

test("NestedValues gives what JSON.parse gives, with the same order of properties", async () => {
  let [all, made] = [0, 0];
  await fc.assert(
    fc.property(fc.array(json, { minLength: 4 }), (some) => {
      const texts = [...some, ...some];
      for (const [index, value] of readAll(texts).entries()) {
        all++;
        if (value === undefined) continue;
        made++;
        const shown = (it: unknown) => inspect(it, { depth: 9 });
        expect(shown(value)).toBe(shown(JSON.parse(texts[index]!)));
      }
    }),
    { numRuns: 300 },
  );
  expect(made).toBeGreaterThan(0.9 * all);
});

test("NestedValues leaves long integers, and objects that are used as maps", () => {
  expect(readAll(['[1, {"id": 9007199254740993}]', "[2]"])).toEqual([undefined, [2]]);
  const maps = readAll(Array.from({ length: 400 }, (_, key) => `{"k${key}": 1}`));
  expect(maps[0]).toEqual({ k0: 1 });
  expect(maps.at(-1)).toBeUndefined();
});

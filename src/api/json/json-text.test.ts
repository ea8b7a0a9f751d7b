import * as fc from "fast-check";
import { expect, test } from "vitest";
import { jsonText } from "./json-text.ts";

test("jsonText: a JSON value is written like by JSON.stringify", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      expect(jsonText(value)).toBe(JSON.stringify(value));
    }),
    { numRuns: 300 },
  );
});

test("jsonText: any other value is written in the nearest form of JSON", () => {
  expect(jsonText(2n ** 70n)).toBe('"1180591620717411303424"');
  expect(jsonText(new Uint8Array([0, 255, 16]))).toBe('"AP8Q"');
  expect(jsonText(Buffer.from([0, 255, 16]))).toBe('"AP8Q"');
  expect(jsonText(new Date(0))).toBe('"1970-01-01T00:00:00.000Z"');
  expect(jsonText(new Set([1, "a"]))).toBe('[1,"a"]');
  expect(jsonText(new Map([[1, new Set(["b"])]]))).toBe('[[1,["b"]]]');
  expect(jsonText(new Float64Array([0.5, 2]))).toBe("[0.5,2]");
  expect(jsonText([new BigInt64Array([5n]), /a\/b/g])).toBe('[["5"],"/a\\\\/b/g"]');
  expect(jsonText({ error: new TypeError("no") })).toBe('{"error":"TypeError: no"}');
  expect([undefined, Number.NaN, Infinity, new Date(Number.NaN)].map(jsonText)).toEqual(
    Array(4).fill("null"),
  );
});

test("jsonText: such values are also written inside objects and arrays, at any depth", () => {
  const value = { id: 7n, at: new Date(0), raw: [Buffer.from("hi")], none: undefined, deep: {} };
  let inner: Record<string, unknown> = value.deep;
  for (let i = 0; i < 100; i++) inner = inner.x = {};
  inner.x = 1n;
  const read: unknown = JSON.parse(jsonText(value));
  expect(read).toMatchObject({ id: "7", at: "1970-01-01T00:00:00.000Z", raw: ["aGk="] });
  expect(read).not.toHaveProperty("none");
  expect(jsonText(value)).toMatch(/\{"x":"1"\}+$/);
});

test("jsonText: a value of a class is written as its toJSON says", () => {
  class Point {
    toJSON() {
      return { x: 1, big: 5n };
    }
  }
  expect(jsonText([new Point()])).toBe('[{"x":1,"big":"5"}]');
});

test("jsonText: a value whose content would be lost is refused", () => {
  class Total {
    #sum = 3;
    get sum(): number {
      return this.#sum;
    }
  }
  class Empty {}
  for (const value of [new Total(), Promise.resolve(1), new Map().keys(), new WeakMap()]) {
    const refusal = expect.objectContaining({ code: "VALUE_INVALID" });
    expect(() => jsonText({ deep: [value] })).toThrow(refusal);
  }
  expect(() => jsonText(new Total())).toThrow("JSON cannot carry an object (a Total).");
  expect(jsonText([{}, new Empty(), Object.create(null)])).toBe("[{},{},{}]");
});

test("jsonText: text with line breaks and lone surrogates is one line of valid UTF-8", () => {
  expect(jsonText("a\r\nb\u2028")).toBe('"a\\r\\nb\u2028"');
  expect(jsonText({ s: "\ud800" })).toBe('{"s":"\\ud800"}');
});

test("jsonText: a cycle is reported, not followed", () => {
  const value: Record<string, unknown> = {};
  value.self = [value];
  expect(() => jsonText(value)).toThrow(/circular/);
});

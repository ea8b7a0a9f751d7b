import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { fromLast, innerForm, lastForm, textOf } from "../../../test/support/forms.ts";
import { json } from "./json.ts";

const codec = json<unknown>();

describe("json()", () => {
  test("the last form is the JSON, the inner form its length and the JSON", () => {
    expect(lastForm(codec, { a: [1, "é"] }).toString()).toBe('{"a":[1,"é"]}');
    expect(innerForm(codec, [1]).toString("hex")).toBe("000000035b315d");
  });

  test("lone surrogates and null are read back", () => {
    for (const value of ["\ud800", null, "", [], {}]) {
      expect(fromLast(codec, lastForm(codec, value))).toStrictEqual(value);
    }
  });

  test("text outputs show the JSON on one line", () => {
    expect(textOf(codec, { line: "one\ntwo" })).toBe('{"line":"one\\ntwo"}');
  });

  test.each([
    [undefined, "undefined. Emit null, or use optional(json()) for what may be missing."],
    [() => 1, "a function. Emit null, or use optional(json()) for what may be missing."],
    [5n, "5n (a bigint). Use structured() for bigints."],
    [{ n: 5n }, "an object. Use structured() for bigints."],
  ])("refuses %s and says what to do", (value, rest) => {
    expect(() => lastForm(codec, value)).toThrow(
      expect.objectContaining({ code: "VALUE_INVALID", message: `json() cannot carry ${rest}` }),
    );
  });

  test("writes other lists as arrays, at any depth", () => {
    const value = {
      tags: new Set(["red", "blue"]),
      none: new Set(),
      counts: new Map([["a", new Set([1])]]),
      vector: new Float32Array([0.5, 2]),
      empty: new Uint8Array(),
    };
    const arrays = {
      tags: ["red", "blue"],
      none: [],
      counts: [["a", [1]]],
      vector: [0.5, 2],
      empty: [],
    };
    expect(fromLast(codec, lastForm(codec, value))).toEqual(arrays);
    expect(fromLast(codec, lastForm(codec, [value]))).toEqual([arrays]);
    expect(fromLast(codec, lastForm(codec, new Set([value])))).toEqual([arrays]);
  });

  test("writes every JSON value like JSON.stringify", async () => {
    class Point {
      x = 1;
      #y = 2;
      sum(): number {
        return this.x + this.#y;
      }
    }
    class Money {
      #cents = 5;
      toJSON(): object {
        return { cents: this.#cents };
      }
    }
    class Nothing {}
    const values = [
      { at: new Date(0), left: undefined, run: () => 1, nan: Number.NaN, list: [undefined] },
      [new Point(), new Money(), new Nothing(), {}, Object.create(null), { text: "{}" }],
      [new Number(3), new String("a"), new Boolean(false), Buffer.from("hi"), { "0": 1 }, {}],
    ];
    for (const value of values) {
      expect(lastForm(codec, value).toString()).toBe(JSON.stringify(value));
    }
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        expect(lastForm(codec, value).toString()).toBe(JSON.stringify(value));
      }),
    );
  });

  test("refuses values whose content JSON would lose", () => {
    class Total {
      #sum = 3;
      get sum(): number {
        return this.#sum;
      }
    }
    const hidden = [/a/, new Error("a"), new ArrayBuffer(2), Promise.resolve(), new Total()];
    for (const value of [...hidden, new Map().values(), new URLSearchParams("a=1")]) {
      for (const holder of [value, { value }, new Set([value])]) {
        const refusal = expect.objectContaining({ code: "VALUE_INVALID" });
        expect(() => lastForm(codec, holder)).toThrow(refusal);
      }
    }
    expect(() => lastForm(codec, { by: /a/ })).toThrow(
      "json() cannot carry an object (a RegExp). Use structured() for it.",
    );
    expect(() => lastForm(codec, [new Total()])).toThrow(
      "json() cannot carry an object (a Total). Its data is not in public fields: write that data instead, " +
        "or give its class a toJSON().",
    );
  });

  test("refuses a value that contains itself", () => {
    const value: unknown[] = [];
    value.push(value);
    expect(() => lastForm(codec, value)).toThrow(
      /^json\(\) cannot carry an array of 1\. The reason: Converting circular structure/,
    );
  });

  test("refuses bytes that are not JSON", () => {
    expect(() => fromLast(codec, Buffer.from('{"a":'))).toThrow(
      expect.objectContaining({ code: "REGION_CORRUPT" }),
    );
  });
});

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { mayHoldBigIntegers, parseExactly } from "./exact-integers.ts";

const parse = (text: string) => parseExactly(text, BigInt);

describe("parseExactly", () => {
  test.each([
    ["9007199254740991", 9007199254740991],
    ["9007199254740992", 9007199254740992n],
    ["-9007199254740993", -9007199254740993n],
    ['{"id":732822797798539264}', { id: 732822797798539264n }],
    [
      '[1, 18446744073709551615 ,{"a":[ 12345678901234567890123]}]',
      [1, 18446744073709551615n, { a: [12345678901234567890123n] }],
    ],
    ["1700000000000000", 1700000000000000],
    // Decimals, and numbers with an exponent, are doubles wherever JSON is read.
    ["0.12345678901234567890", 0.12345678901234568],
    ["12345678901234567.5", 12345678901234568],
    ["12345678901234567e2", 1234567890123456800],
    ["1e30", 1e30],
    // Text stays text.
    ['{"id_str":"732822797798539264"}', { id_str: "732822797798539264" }],
    [
      '["see, 732822797798539264, or [732822797798539265]",732822797798539266]',
      ["see, 732822797798539264, or [732822797798539265]", 732822797798539266n],
    ],
    ['["\\u00007","\\u0000\\u0000",732822797798539266]', ["\0" + "7", "\0\0", 732822797798539266n]],
    [
      '{"732822797798539264":1,"__proto__":732822797798539264}',
      JSON.parse('{"732822797798539264":1,"__proto__":1}'),
    ],
  ])("%s", (text, value) => {
    const parsed = parse(text);
    if (text.includes("__proto__")) {
      expect(Object.getOwnPropertyDescriptor(parsed, "__proto__")?.value).toBe(732822797798539264n);
    } else {
      expect(parsed).toStrictEqual(value);
    }
    expect(mayHoldBigIntegers(Buffer.from(text)) || !/n\b/.test(show(parsed))).toBe(true);
  });

  test("returns the same as JSON.parse, apart from integers beyond 2^53", async () => {
    const integer = fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n });
    const key = fc.oneof(
      fc.string(),
      fc.constantFrom("a, 12345678901234567 ", '\\" [12345678901234567]'),
    );
    const { document } = fc.letrec((tie) => ({
      document: fc.oneof(
        { maxDepth: 4 },
        fc.constantFrom(null, true),
        key,
        fc.double({ noDefaultInfinity: true, noNaN: true }).map((value) => value + 0),
        integer,
        fc.array(tie("document"), { maxLength: 4 }),
        fc.dictionary(key, tie("document"), { maxKeys: 4, noNullPrototype: true }),
      ),
    }));
    await fc.assert(
      fc.property(document, fc.constantFrom("", " ", "\n"), (value, space) => {
        const text = write(value, space);
        expect(parse(text)).toStrictEqual(rounded(value));
        if (!mayHoldBigIntegers(Buffer.from(text))) {
          expect(JSON.parse(text)).toStrictEqual(rounded(value));
        }
      }),
      { numRuns: 2000, seed: 1 },
    );
  });

  test("throws for invalid JSON, as JSON.parse does", () => {
    for (const text of ["[732822797798539264", "[732822797798539264 1]", "0732822797798539264"]) {
      expect(() => parse(text)).toThrow(SyntaxError);
    }
  });

  test("values may be nested as deep as JSON.parse allows", () => {
    const depth = 5000;
    const text = `${"[".repeat(depth)}732822797798539264${"]".repeat(depth)}`;
    let value = parse(text);
    while (Array.isArray(value)) [value] = value as unknown[];
    expect(value).toBe(732822797798539264n);
  });
});

function show(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) =>
    typeof inner === "bigint" ? `${inner}n` : inner,
  );
}

/** JSON text in which a bigint is written in digits. */
function write(value: unknown, space: string): string {
  if (typeof value === "bigint") return value.toString();
  if (Array.isArray(value)) {
    return `[${value.map((inner) => space + write(inner, space) + space).join(",")}]`;
  }
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(
    ([name, inner]) => `${space}${JSON.stringify(name)}:${space}${write(inner, space)}`,
  );
  return `{${fields.join(",")}}`;
}

/** What the text is expected to be read as: a bigint only where a number would round. */
function rounded(value: unknown): unknown {
  if (typeof value === "bigint") {
    return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  }
  if (typeof value === "number" && Number.isInteger(value) && !Number.isSafeInteger(value)) {
    const text = JSON.stringify(value);
    return text.includes("e") ? value : BigInt(text);
  }
  if (Array.isArray(value)) return value.map(rounded);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([name, inner]) => [name, rounded(inner)]);
  return Object.fromEntries(entries);
}

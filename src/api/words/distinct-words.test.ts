import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { anyWords, plainWords } from "../../../test/support/multilingual.ts";
import { borrowSlotMemory, returnSlotMemory, type SlotMemory } from "../../kernels/slot-memory.ts";
import { distinctWords } from "./distinct-words.ts";
import { words } from "./words.ts";

/** The expected words, computed in the simplest way. */
const plainly = (text: string): string[] => [...new Set(words(text))];

describe.each(["a map task", "other code"])("distinctWords in %s", (place) => {
  let memory: SlotMemory | undefined;
  beforeAll(() => {
    if (place === "a map task") memory = borrowSlotMemory(2 ** 24);
  });
  afterAll(() => {
    if (memory !== undefined) returnSlotMemory(memory);
  });

  test("returns each word once, in the order of first occurrence", () => {
    expect(distinctWords("to be or not to be, that's it")).toEqual([
      "to",
      "be",
      "or",
      "not",
      "that",
      "s",
      "it",
    ]);
    expect(distinctWords("")).toEqual([]);
    expect(distinctWords(" 12 ")).toEqual([]);
    expect(distinctWords("für Été für")).toEqual(["für", "Été"]);
  });

  test("has the words of `words` in any text", async () => {
    // Few letters, so that words return and longer ones differ in one place only.
    const word = fc.oneof(
      fc.string({ unit: fc.constantFrom("a", "b", "Z"), maxLength: 4 }),
      fc.string({ unit: fc.constantFrom("a", "b"), minLength: 6, maxLength: 12 }),
      fc.constantFrom("é", "文", "x".repeat(3000), `${"x".repeat(2999)}y`),
    );
    const between = fc.constantFrom(" ", "\n", "9", ", ", "".padEnd(2050));
    const ascii = fc.array(
      fc.tuple(
        word.filter((each) => each < "\x80"),
        between,
      ),
    );
    const any = fc.array(fc.tuple(word, between));
    await fc.assert(
      fc.property(fc.oneof(ascii, any), (parts) => {
        const text = parts.flat().join("");
        expect(distinctWords(text)).toEqual(plainly(text));
      }),
      { numRuns: 1000 },
    );
  });

  test("follows the documented definition of words, in any mix of scripts and forms", async () => {
    await fc.assert(
      fc.property(anyWords, (text) => {
        expect(distinctWords(text)).toEqual([...new Set(plainWords(text))]);
      }),
      { numRuns: 500 },
    );
  });

  test("does not repeat words of the text before", () => {
    const letters = (number: number): string =>
      number.toString(26).replace(/[0-9]/g, (digit) => "qrstuvwxyz"[Number(digit)]!);
    const many = Array.from({ length: 100_000 }, (_, i) => `${letters(i)} ${letters(i)}abcdefg`);
    const text = many.join(" ");
    expect(distinctWords(text)).toEqual(plainly(text));
    expect(distinctWords(text)).toEqual(plainly(text));
    expect(distinctWords("q r q")).toEqual(["q", "r"]);
  });
});

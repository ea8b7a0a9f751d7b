import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { inputFile, readingOf, splitOf } from "../../../test/support/input-bytes.ts";
import { anyWords, plainWords } from "../../../test/support/multilingual.ts";
import { ByteView } from "../../base/bytes/byte-view.ts";
import { SheafError } from "../../base/error.ts";
import { TextReader } from "../../formats/text/lines/text-reader.ts";
import { borrowSlotMemory, returnSlotMemory } from "../../kernels/slot-memory.ts";
import { forgetTexts } from "./known-text.ts";
import { letters, nonSpace, wordBytes, words } from "./words.ts";

// With it, kernels find the words.
const memory = borrowSlotMemory(1 << 20);
afterAll(() => returnSlotMemory(memory));

/** The words of a line as text. */
function wordsOf(line: string, table = letters): string[] {
  return Array.from(words(new ByteView(Buffer.from(line)), table), String);
}

describe("words", () => {
  test("returns the words of a line, and no empty words at its ends", () => {
    expect(wordsOf("  The cat's hat-rack, 2nd floor ")).toEqual([
      "The",
      "cat",
      "s",
      "hat",
      "rack",
      "nd",
      "floor",
    ]);
    expect(wordsOf("")).toEqual([]);
    expect(wordsOf(" . ")).toEqual([]);
    expect(wordsOf("a")).toEqual(["a"]);
  });

  test("of bytes are those of their string, in any mix of scripts and forms", async () => {
    const ascii = fc.string({
      unit: fc.integer({ min: 0, max: 127 }).map((code) => String.fromCharCode(code)),
    });
    await fc.assert(
      fc.property(fc.oneof(ascii, anyWords), fc.nat(3), (line, before) => {
        // A line of a larger buffer, whose neighbours are no part of it.
        const bytes = Buffer.from(`${"é".repeat(before)}${line}é`);
        const view = new ByteView(bytes, 2 * before, bytes.length - 2);
        expect(Array.from(words(view), String)).toEqual(plainWords(line));
      }),
      { numRuns: 3000 },
    );
  });

  test("of bytes are views of the line itself, unless it is not normalized", () => {
    const line = ByteView.of("«Größe» – हिन्दी, 12 Łódź");
    const found = Array.from(words(line), (word) => [word.bytes === line.bytes, word.start]);
    expect(found).toEqual([
      [true, 2],
      [true, 16],
      [true, 39],
    ]);
    const decomposed = ByteView.of("été «Größe»".normalize("NFD"));
    expect(Array.from(words(decomposed), String)).toEqual(["été", "Größe"]);
  });

  test("of bytes that are not UTF-8 contain these bytes, because their meaning is unknown", () => {
    const latin1 = new ByteView(Buffer.from("Caf\xe9 \xe0 la cr\xe8me, f\xfcr 2", "latin1"));
    const found = Array.from(words(latin1), (word) => Buffer.from(word.copy()).toString("latin1"));
    expect(found).toEqual(["Café", "à", "la", "crème", "für"]);
  });

  test("by the table of letters are the longest runs of these letters and of bytes outside ASCII", async () => {
    const runs = (bytes: Buffer): string[] =>
      bytes.toString("latin1").match(/[a-zA-Z\x80-\xff]+/g) ?? [];
    const near = fc.constantFrom(0x40, 0x41, 0x5a, 0x5b, 0x60, 0x61, 0x7a, 0x7b, 0x7f, 0x80, 0xff);
    const anyBytes = fc.array(fc.oneof(near, fc.integer({ min: 0, max: 255 })), { maxLength: 60 });
    await fc.assert(
      fc.property(anyBytes, fc.nat(3), (content, skipped) => {
        const line = new ByteView(Buffer.from(content), Math.min(skipped, content.length));
        const found = Array.from(words(line, letters), (word) =>
          Buffer.from(word.copy()).toString("latin1"),
        );
        expect(found).toEqual(runs(Buffer.from(content).subarray(line.start)));
        // As text, the bytes are cut elsewhere, and the iterator ends as well.
        expect([...words(line)].length).toBeLessThanOrEqual(content.length);
      }),
      { numRuns: 2000 },
    );
  });

  test("by the table of letters keep characters outside ASCII whole, letters or not", () => {
    expect(wordsOf("çà et là – naïve“x”")).toEqual(["çà", "et", "là", "–", "naïve“x”"]);
  });

  test("reads only its view, and reuses one view for all words", () => {
    const bytes = Buffer.from("one two three");
    const seen: [number, number][] = [];
    const views = new Set<ByteView>();
    for (const word of words(new ByteView(bytes, 1, 11))) {
      seen.push([word.start, word.end]);
      views.add(word);
      expect(word.bytes).toBe(bytes);
    }
    expect(seen).toEqual([
      [1, 3],
      [4, 7],
      [8, 11],
    ]);
    expect(views.size).toBe(1);
  });

  test("calls may be nested, stopped early and made on a reused view", () => {
    const line = new ByteView(Buffer.from("a b c"));
    const pairs: string[] = [];
    for (const left of words(line)) {
      for (const right of words(line)) {
        if (left.start < right.start) pairs.push(`${left}${right}`);
        if (pairs.length === 3) break;
      }
    }
    expect(pairs).toEqual(["ab", "ac", "bc"]);
    const iterator = words(line);
    line.start = line.end;
    expect(Array.from(iterator, String)).toEqual(["a", "b", "c"]);
    expect(iterator.next().done).toBe(true);
  });

  test("nonSpace returns everything between ASCII white space", () => {
    expect(wordsOf("\tGET  /a?b=c\u00a0é\r\n\v\fHTTP/1.1\0 x", nonSpace)).toEqual([
      "GET",
      "/a?b=c\u00a0é",
      "HTTP/1.1\0",
      "x",
    ]);
  });

  test("a table may be made from a pattern with any flags, or from a list", () => {
    expect(wordsOf("xA1-fg", wordBytes(/[a-f0-9]/i))).toEqual(["A1", "f"]);
    expect(wordsOf("aé1b", wordBytes(/[a-z]/gy))).toEqual(["a", "b"]);
    expect(wordsOf("aé1b", wordBytes(/[a-z]/, { nonAscii: true }))).toEqual(["aé", "b"]);
    expect(wordsOf("+1-2", wordBytes("+-12"))).toEqual(["+1-2"]);
    expect(() => wordBytes("aé")).toThrow(SheafError);
  });
});

test("words of a part of the block do not depend on the bytes around it", async () => {
  const { block } = memory;
  const tables = [undefined, letters, nonSpace, wordBytes("ab\r\n")];
  const unit = fc.constantFrom(..."aabbccDD  -.\n\n\r", "é");
  const anyPart = fc.tuple(fc.nat(5), fc.nat(12), fc.constantFrom(0, 0, 0, 1, 2, 3));
  await fc.assert(
    fc.property(
      fc.string({ unit, maxLength: 300 }),
      fc.array(anyPart, { maxLength: 60 }),
      (content, parts) => {
        forgetTexts();
        const length = block.write(content);
        let at = 0;
        for (const [gap, size, table] of parts) {
          // Mostly whole lines, one after the other.
          const lineEnd = block.indexOf(10, at);
          const isLine = gap < 4 && lineEnd !== -1 && lineEnd < length;
          const start = isLine ? at : Math.min(length, at + gap);
          const end = isLine ? lineEnd : Math.min(length, start + size);
          at = isLine ? end + 1 : end;
          const view = new ByteView(block, start, end);
          const copy = new ByteView(Buffer.from(view.copy()));
          const plain = Array.from(words(copy, tables[table]), String);
          expect(Array.from(words(view, tables[table]), String)).toEqual(plain);
        }
      },
    ),
    { numRuns: 2000 },
  );
});

describe("words of a string", () => {
  test.each([
    ["Hindi", "मेरी भाषा हिन्दी", ["मेरी", "भाषा", "हिन्दी"]],
    ["decomposed German", "Größe zählt".normalize("NFD"), ["Größe", "zählt"]],
    ["Persian, with a joiner in a word", "می\u200cخواهم بروم", ["می\u200cخواهم", "بروم"]],
    ["Malayalam, with a joiner at the end of one", "അവന്\u200d ഒരു", ["അവന്\u200d", "ഒരു"]],
    ["Korean in single letters", "한국어 말".normalize("NFD"), ["한국어", "말"]],
    ["Thai, which has no spaces", "ภาษาไทย ง่าย", ["ภาษาไทย", "ง่าย"]],
    ["marks without a letter before them", "\u0301a \u093e 1\u0301 b\u0301", ["a", "b\u0301"]],
    ["apostrophes, which are no letters", "l’été d'or", ["l", "été", "d", "or"]],
    ["letters with another code of their own", "\u212b \u212a", ["Å", "K"]],
  ])("keep their marks and are normalized: %s", (_what, line, expected) => {
    expect([...words(line)]).toEqual(expected);
    expect(plainWords(line)).toEqual(expected);
    expect(Array.from(words(ByteView.of(line)), String)).toEqual(expected);
  });

  test("follow the documented definition, in any mix of scripts and forms", async () => {
    await fc.assert(
      fc.property(anyWords, (line) => {
        expect([...words(line)]).toEqual(plainWords(line));
      }),
      { numRuns: 3000 },
    );
  });

  test("follow the definition for every character, after a letter and alone", () => {
    const differing: string[] = [];
    for (let point = 0x80; point < 0x110000; point++) {
      // What has no letters, no marks and no other form is the same for all of a plane.
      if (point === 0x32000) point = 0xe0000;
      if (point === 0xe0200) break;
      const character = String.fromCodePoint(point);
      const line = `${character} e${character}b`;
      const found = [...words(line)].join(" ");
      if (found !== plainWords(line).join(" ")) differing.push(point.toString(16));
    }
    expect(differing).toEqual([]);
  });

  test("follow the documented definition for any UTF-16 units", async () => {
    const unit = fc.oneof(
      fc.constantFrom(
        "a",
        "Z",
        " ",
        "1",
        "é",
        "ß",
        "д",
        "文",
        "𝒳",
        "😀",
        "\u0301",
        "–",
        "\ud835",
        "\udcb3",
      ),
      fc.integer({ min: 0, max: 0xffff }).map((code) => String.fromCharCode(code)),
    );
    await fc.assert(
      fc.property(fc.string({ unit, maxLength: 40 }), (line) => {
        expect([...words(line)]).toEqual(plainWords(line));
      }),
      { numRuns: 3000 },
    );
  });

  test("may be used in nested loops", () => {
    const pairs: string[] = [];
    for (const a of words("a b")) for (const b of words("c d")) pairs.push(a + b);
    expect(pairs).toEqual(["ac", "ad", "bc", "bd"]);
  });
});

describe("words of a line that was read", () => {
  const match = plainWords;
  // There may be thousands, which take far longer to compare one by one.
  const inOne = (all: Iterable<string>): string => [...all].join(" ");
  const unit = fc.constantFrom("a", "Z", "b", " ", "-", "\n", "\n", "\r\n", "é", "文");
  const ascii = fc.constantFrom("a", "Z", "b", " ", "-", "\n", "\r\n");
  const anyText = fc.oneof(
    fc.string({ unit: ascii, maxLength: 200 }),
    fc.string({ unit, maxLength: 200 }),
    // Lines of more than a window, and words of more than one.
    fc
      .array(fc.tuple(ascii, fc.integer({ min: 1, max: 3000 })), { maxLength: 8 })
      .map((runs) => runs.map(([character, times]) => character.repeat(times)).join(" ")),
  );

  function readerOf(content: string, blockBytes: number): TextReader {
    const bytes = Buffer.from(content);
    return new TextReader(
      splitOf(inputFile(bytes.length)),
      {
        encoding: "utf-8",
        invalid: "error",
        exact: false,
        lineBytesMax: 1 << 20,
        invalidAdvice: "",
        limitOption: "",
      },
      readingOf(bytes, blockBytes),
      blockBytes / 2,
    );
  }

  test("are those of the line as a string, also if read twice, nested or stopped early", async () => {
    await fc.assert(
      fc.property(anyText, fc.constantFrom(16, 64, 1 << 20), (content, blockBytes) => {
        const reader = readerOf(content, blockBytes);
        while (reader.fill() === true) {
          while (reader.next()) {
            const line = reader.value;
            const expected = match(line);
            const found = [inOne(words(line))];
            for (const first of words(line)) {
              found.push(first, inOne(words(line)));
              break;
            }
            const others = [`${line}x`, line.toLowerCase()];
            found.push(...others.map((other) => inOne(words(other))));
            const all = inOne(expected);
            const again = expected.length === 0 ? [] : [expected[0], all];
            expect(found).toEqual([all, ...again, ...others.map((other) => inOne(match(other)))]);
          }
        }
        reader.close();
      }),
      { numRuns: 200 },
    );
  });

  test("do not change when the reader continues", async () => {
    await fc.assert(
      fc.property(anyText, fc.constantFrom(16, 1 << 20), (content, blockBytes) => {
        const reader = readerOf(content, blockBytes);
        const kept: [string[], IterableIterator<string>][] = [];
        const firsts: [string | undefined, string | undefined][] = [];
        while (reader.fill() === true) {
          while (reader.next()) {
            const started = words(reader.value);
            const [first, ...rest] = match(reader.value);
            const result = started.next();
            firsts.push([result.done ? undefined : result.value, first]);
            kept.push([rest, started], [match(reader.value), words(reader.value)]);
          }
        }
        reader.close();
        expect(firsts.map(([found]) => found)).toEqual(firsts.map(([, first]) => first));
        const rests = kept.map(([, iterator]) => inOne(iterator));
        expect(rests).toEqual(kept.map(([expected]) => inOne(expected)));
      }),
    );
  });
});

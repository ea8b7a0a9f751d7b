import { describe, expect, test } from "vitest";
import {
  cutAt,
  inputFile,
  readAll,
  readingOf,
  splitOf,
} from "../../../test/support/input-bytes.ts";
import { InputFolder } from "../../../test/support/input-folder.ts";
import type { RecordReader, Split } from "../../api/input.ts";
import { SheafError } from "../../base/error.ts";
import { RECORD_BYTES_LIMIT } from "../../base/limits.ts";
import { recordTooLarge } from "../../files/input-error.ts";
import { ndjson } from "../json/ndjson.ts";
import { LineViewReader } from "./lines/line-view-reader.ts";
import { TextReader } from "./lines/text-reader.ts";
import { text } from "./text.ts";

const SETTINGS = {
  encoding: "utf-8",
  invalid: "error",
  exact: false,
  lineBytesMax: 1000,
  invalidAdvice: "Advice.",
  limitOption: "text({ lineBytesMax })",
} as const;

/** A reader over one buffer as one split. */
function readerOf(bytes: Buffer, blockBytes = 64): TextReader {
  return new TextReader(splitOf(inputFile(bytes.length)), SETTINGS, readingOf(bytes, blockBytes));
}

/** The error that the next call of the reader throws. */
function failureOf(reader: { next(): boolean }): SheafError {
  try {
    reader.next();
  } catch (error) {
    if (error instanceof SheafError) return error;
    throw error;
  }
  throw new Error("It did not fail.");
}

/** The error that ends the reading of a split; undefined if there is none. */
async function failureOfAll(
  reader: Pick<RecordReader<unknown, unknown>, "next" | "fill" | "close">,
): Promise<SheafError | undefined> {
  try {
    do while (reader.next());
    while (await reader.fill());
    return undefined;
  } catch (error) {
    return error as SheafError;
  } finally {
    reader.close();
  }
}

describe("text", () => {
  test("reads the lines of a local file, with their positions", async () => {
    using folder = new InputFolder({ "logs/a.txt": "one\ntwo\r\n\nthree" });
    const [file] = await folder.find("logs");
    const reader = text().open(splitOf(file!));
    const seen: [string, number, number, string][] = [];
    do {
      while (reader.next()) {
        const { path, fileIndex, offset } = reader.key;
        seen.push([path, fileIndex, offset, reader.value]);
      }
    } while (await reader.fill());
    expect(seen).toEqual([
      ["a.txt", 0, 0, "one"],
      ["a.txt", 0, 4, "two"],
      ["a.txt", 0, 9, ""],
      ["a.txt", 0, 10, "three"],
    ]);
  });

  test("reads the files of a split in their order", async () => {
    using folder = new InputFolder({ "in/a": "1\n2", "in/b": "\uFEFF3\n", "in/c": "é\n" });
    const files = await folder.find("in");
    const segments = files.map((file) => ({ file, start: 0, end: file.sizeBytes }));
    const split = { index: 0, segments, sizeBytes: 10 };
    const reader = text().open(split);
    const seen: string[] = [];
    do {
      while (reader.next()) seen.push(`${reader.key.path}:${reader.key.offset} ${reader.value}`);
    } while (await reader.fill());
    expect(seen).toEqual(["a:0 1", "a:2 2", "b:0 3", "c:0 é"]);
    expect(reader.bytesRead).toBe(3 + 5 + 3);
  });

  test.each([text(), text({ as: "bytes" }), text({ matching: /./ }), ndjson()])(
    "$name: the first line is at 0, even after a byte order mark",
    async (format) => {
      using folder = new InputFolder({ a: "\uFEFF1\n2\n", b: "\uFEFF\n1\n" });
      const seen = async (name: string) =>
        (await readAll([folder.split(name)], (split) => format.open(split))).map((it) => it.offset);
      expect(await seen("a")).toEqual([0, 5]);
      expect((await seen("b")).at(-1)).toBe(4);
      const reader = format.open(folder.split("a"));
      while (!reader.next()) expect(await reader.fill()).toBe(true);
      expect(Buffer.from(reader.content(9)!).toString()).toBe("1");
      reader.close();
    },
  );

  test.each([text(), text({ as: "bytes" }), text({ encoding: "latin1" }), ndjson()])(
    "$name: ignores zeros before the first line, which a log has if it was emptied while in use",
    async (format) => {
      const zeros = 200_000;
      using folder = new InputFolder({ a: `${"\0".repeat(zeros)}1\n2\n3`, clean: "1\n2\n3" });
      const read = (splits: readonly Split[]) => readAll(splits, (split) => format.open(split));
      const clean = await read([folder.split("clean")]);
      // Cut in the zeros, behind them, and between two lines.
      for (const cut of [10, zeros - 1, zeros, zeros + 1, zeros + 2, zeros + 3]) {
        const seen = await read(cutAt(folder.file("a"), [cut]));
        expect(seen.map(({ value }) => value)).toEqual(clean.map(({ value }) => value));
        expect(seen.map(({ offset }) => offset)).toEqual([0, zeros + 2, zeros + 4]);
      }
    },
  );

  test("an invalid first line after a byte order mark is reported at 0", async () => {
    const invalid = Buffer.from([0xef, 0xbb, 0xbf, 0x61, 0xff, 0x0a]);
    using folder = new InputFolder({ a: invalid, b: "\uFEFF{\n", c: "\uFEFFlong\n" });
    for (const [name, format, words] of [
      ["a", text(), "(0xFF at byte 4)"],
      ["b", ndjson(), "it is not JSON"],
      ["c", text({ lineBytesMax: 3 }), "it is longer than 3 bytes"],
      ["c", text({ as: "bytes", lineBytesMax: 3 }), "it is longer than 3 bytes"],
    ] as const) {
      const reader = format.open(folder.split(name));
      await reader.fill();
      const failure = failureOf(reader);
      expect(failure.message).toContain("Cannot read the line at byte 0 of ");
      expect(failure.message).toContain(words);
      expect(failure.data).toMatchObject({ offset: 0 });
      expect(reader.position.offset).toBe(0);
      reader.close();
    }
  });

  test("a line longer than a block, and a block of very short lines, are read completely", async () => {
    const long = "long ".repeat(50_000);
    const bytes = Buffer.from(`a\n${long}\n${"b\n".repeat(200_000)}ü${long}\nc`);
    const file = inputFile(bytes.length);
    const settings = { ...SETTINGS, lineBytesMax: 1_000_000 };
    const open = (blockBytes: number) => (split: Parameters<typeof readAll>[0][number]) =>
      new TextReader(split, settings, readingOf(bytes, blockBytes));
    const expected = bytes.toString().split("\n");
    for (const blockBytes of [1024, 100_000, 10_000_000]) {
      const seen = await readAll(cutAt(file, [3, 300_000, 500_001]), open(blockBytes));
      expect(seen.map(({ value }) => value)).toEqual(expected);
    }
  });

  test("the error for an invalid line names the wrong byte, and reading continues after it", () => {
    const bytes = Buffer.concat([
      Buffer.from("good\nb\uFFFDd "),
      Buffer.from([0xe9]),
      Buffer.from("!\nlast\n"),
    ]);
    const reader = readerOf(bytes);
    expect(reader.fill()).toBe(true);
    expect(reader.next()).toBe(true);
    expect(reader.fill()).toBe(true);
    const failure = failureOf(reader);
    expect(failure.code).toBe("RECORD_INVALID");
    expect(failure.message).toBe(
      "Cannot read the line at byte 5 of /data/a.txt: it is not valid UTF-8 " +
        "(0xE9 at byte 11). Advice.",
    );
    expect(failure.data).toEqual({ file: "/data/a.txt", offset: 5 });
    expect(reader.excerpt(20)).toBe("b\uFFFDd \uFFFD!");
    expect(reader.next()).toBe(false);
    expect(reader.fill()).toBe(true);
    expect(reader.next()).toBe(true);
    expect(reader.value).toBe("last");
    expect(reader.key.offset).toBe(14);
  });

  test.each([
    ["gzip", "The file may be damaged: check it with gzip -t. Advice."],
    ["zstd", "The file may be damaged: check it with zstd -t. Advice."],
  ] as const)("invalid bytes in a %s file are taken for damage first", (compression, advice) => {
    const bytes = Buffer.from([0x61, 0xe9, 0x0a]);
    const split = splitOf(inputFile(bytes.length, { compression }));
    const reader = new TextReader(split, SETTINGS, readingOf(bytes, 64));
    expect(reader.fill()).toBe(true);
    expect(failureOf(reader).message).toContain(`valid UTF-8 (0xE9 at byte 1). ${advice}`);
  });

  test("the error for a file in UTF-16 names the encoding", () => {
    const reader = readerOf(Buffer.from("\uFEFFword\n", "utf16le"));
    expect(reader.fill()).toBe(true);
    const { message } = failureOf(reader);
    expect(message).toContain("The file looks like UTF-16: read it without the option");
  });

  test("text that begins like a binary format, or mentions one, is text", async () => {
    const texts = ["BZhang\n", "PAR1,3\n", "ustar\n", `${"x".repeat(257)}ustar 00\n`, "P", ""];
    using folder = new InputFolder(Object.fromEntries(texts.map((line, i) => [`${i}`, line])));
    for (const [index] of texts.entries()) {
      const split = splitOf(folder.file(`${index}`));
      for (const { open } of [text(), text({ as: "bytes" })]) {
        expect(await failureOfAll(open(split))).toBeUndefined();
      }
    }
  });

  test("the rest of a line that is far too long is skipped in bounded memory", async () => {
    const bytes = Buffer.concat([
      Buffer.from("a\n"),
      Buffer.alloc(5_000_000, "x"),
      Buffer.from("\nb\n"),
    ]);
    const views = new LineViewReader(
      splitOf(inputFile(bytes.length)),
      { exact: false, lineBytesMax: 1000, limitOption: "text({ lineBytesMax })" },
      readingOf(bytes, 64),
    );
    for (const reader of [readerOf(bytes), views]) {
      let bufferBytesMax = 0;
      let failure: SheafError | undefined;
      const seen: string[] = [];
      do {
        for (;;) {
          try {
            if (!reader.next()) break;
            seen.push(String(reader.value));
          } catch (error) {
            failure = error as SheafError;
            expect(reader.excerpt(5)).toBe("xxxx…");
            expect(reader.position.offset).toBe(2);
          }
        }
        const { value } = views;
        bufferBytesMax = Math.max(bufferBytesMax, value.bytes.length);
      } while (await reader.fill());
      expect(seen).toEqual(["a", "b"]);
      expect(bufferBytesMax).toBeLessThanOrEqual(1002);
      expect(failure?.message).toBe(
        "Cannot read the line at byte 2 of /data/a.txt: it is longer than 1000 bytes. " +
          "If that is expected, raise the limit with text({ lineBytesMax }), to 256 MB at the most. " +
          "If not, check that the file is text whose lines end with LF.",
      );
    }
  });

  test("the error for a line over the highest limit does not suggest to raise it", () => {
    const { message } = recordTooLarge(inputFile(1), "line", 0, RECORD_BYTES_LIMIT, "text()");
    expect(message).toContain(
      "256 MB, the maximum record size. Check that the file is text whose lines end with LF.",
    );
  });

  test("bytesRead counts each byte once over all splits", async () => {
    const bytes = Buffer.from("one\ntwo\nthree\nfour\n".repeat(20));
    for (const cut of [1, 4, 77, 379]) {
      let total = 0;
      for (const split of cutAt(inputFile(bytes.length), [cut])) {
        const reader = new TextReader(split, SETTINGS, readingOf(bytes, 16));
        let before = 0;
        while (await reader.fill()) {
          expect(reader.bytesRead).toBeGreaterThanOrEqual(before);
          before = reader.bytesRead;
          while (reader.next());
        }
        expect(reader.bytesRead).toBe(split.sizeBytes);
        total += reader.bytesRead;
      }
      expect(total).toBe(bytes.length);
    }
  });

  test("a view shows the bytes of its line where they were read", () => {
    using folder = new InputFolder({ "a.txt": "one\r\nt\0o\n" });
    const reader = text({ as: "bytes" }).open(folder.split("a.txt"));
    expect(reader.fill()).toBe(true);
    expect(reader.next() && reader.value.toString()).toBe("one");
    const view = reader.value;
    expect(reader.next() && reader.value.toString()).toBe("t\0o");
    expect(reader.value).toBe(view);
    expect(reader.key.offset).toBe(5);
    expect(JSON.stringify(reader.key)).toBe('{"path":"a.txt","fileIndex":0,"offset":5}');
  });

  test("exact: a line contains everything before its line feed", async () => {
    const content = "\uFEFFone\r\n\r\ntwo\r\r\nthree\r";
    using folder = new InputFolder({ "a.txt": content });
    const lines = content.split("\n");
    for (const format of [text({ exact: true }), text({ as: "bytes", exact: true })]) {
      const seen = await readAll([folder.split("a.txt")], (split) => format.open(split));
      expect(seen.map(({ value }) => value)).toEqual(lines);
      expect(seen.map(({ offset }) => offset)).toEqual([0, 8, 10, 16]);
    }
  });

  test("a closed reader returns nothing more, even if it was waiting for bytes", async () => {
    const bytes = Buffer.from("one\ntwo\n");
    const reader = new TextReader(splitOf(inputFile(8)), SETTINGS, readingOf(bytes, 4, true));
    const filling = reader.fill();
    reader.close();
    expect(await filling).toBe(false);
    expect(reader.next()).toBe(false);
    expect(await reader.fill()).toBe(false);
    reader.close();
  });

  test("refuses unknown options and contradictory ones", () => {
    const wrong: [unknown, string][] = [
      [{ as: "buffer" }, 'text() cannot take as "buffer": it must be one of "string", "bytes".'],
      [
        { encoding: "utf-7" },
        'text() cannot take encoding "utf-7": it must be a TextDecoder label',
      ],
      [
        { invalid: "skip" },
        'text() cannot take invalid "skip": it must be one of "error", "replace".',
      ],
      [{ maxLine: 3 }, 'text() has no option "maxLine".'],
      [{ as: "bytes", encoding: "latin1" }, 'text({ as: "bytes" }) has no option "encoding".'],
      [{ exact: "yes" }, 'text() cannot take exact "yes": it must be true or false.'],
      [
        { lineBytesMax: 0 },
        "text() cannot take lineBytesMax 0: it must be an integer number of bytes",
      ],
      [{ lineBytesMax: 1e12 }, "from 1 to 268,435,456 (256 MB)."],
    ];
    for (const [options, message] of wrong) {
      expect(() => text(options as Parameters<typeof text>[0])).toThrow(message);
    }
  });
});

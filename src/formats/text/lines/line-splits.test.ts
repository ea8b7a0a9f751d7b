import { isUtf8 } from "node:buffer";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  cutAt,
  inputFile,
  type ReadRecord,
  readAll,
  readingOf,
  splitOf,
} from "../../../../test/support/input-bytes.ts";
import type { RecordReader, Split } from "../../../api/input.ts";
import { TextDecoder } from "../../../files/encodings/web-encodings.ts";
import { HEAD_BYTES } from "../../../files/read/file-head.ts";
import { LineViewReader } from "./line-view-reader.ts";
import { TextReader } from "./text-reader.ts";
import type { TextSettings } from "./text-settings.ts";

const LINE_BYTES_MAX = 9;
const VALID = [
  "",
  "",
  "a",
  "word",
  "a\rb",
  "\r",
  "é",
  "日本",
  "x😀",
  "12345678\r",
  "123456789",
  "\uFEFF",
];
const TOO_LONG = ["1234567890", "ééééé", "日本語x", "a line that is much, much longer"];
const INVALID = ["ff", "61ff62", "e697", "c3", "f0908d", "ff61ffefbfbd", "ffffffffffffffffffff"];

const text = (words: string[]) => fc.constantFrom(...words).map((word) => Buffer.from(word));
const line = fc.oneof(
  { weight: 6, arbitrary: text(VALID) },
  { weight: 2, arbitrary: text(TOO_LONG) },
  { weight: 2, arbitrary: fc.constantFrom(...INVALID).map((hex) => Buffer.from(hex, "hex")) },
);
const endedLine = fc
  .tuple(line, fc.constantFrom("\n", "\n", "\r\n"))
  .map(([content, end]) => Buffer.concat([content, Buffer.from(end)]));
const file = fc
  .tuple(fc.constantFrom("", "", "\uFEFF"), fc.array(endedLine, { maxLength: 10 }), line)
  .map(([mark, lines, rest]) => Buffer.concat([Buffer.from(mark), ...lines, rest]));
/** The same, with lines that end in CR alone. */
const macFile = file.map((bytes) =>
  Buffer.from(bytes.toString("latin1").replaceAll("\n", "\r"), "latin1"),
);
/** The same, in valid UTF-8. */
const validFile = file.filter((bytes) => isUtf8(bytes));
const anyFile = fc.oneof({ weight: 3, arbitrary: file }, { weight: 1, arbitrary: macFile });

/** The expected value of a line. */
type Tell = (line: Buffer) => Omit<ReadRecord, "offset">;

/** What is removed from a line, besides its line end. */
interface Dropped {
  readonly mark: boolean;
  readonly carriageReturn: boolean;
}

/** The end of the line that begins at `start`, and of its content. */
function endOfLine(bytes: Buffer, start: number, dropped: Dropped): { next: number; end: number } {
  const hasCrLines = dropped.carriageReturn && !bytes.subarray(0, HEAD_BYTES).includes("\n");
  const ends = dropped.carriageReturn ? (hasCrLines ? /\r?\n|\r/g : /\r?\n/g) : /\n/g;
  ends.lastIndex = start;
  const found = ends.exec(bytes.toString("latin1"));
  return { next: found ? ends.lastIndex : bytes.length, end: found?.index ?? bytes.length };
}

/** The expected records of a file, computed in the simplest way. */
function linesOf(bytes: Buffer, tell: Tell, dropped: Dropped): ReadRecord[] {
  const seen: ReadRecord[] = [];
  const hasMark = bytes.subarray(0, 3).equals(Buffer.from("\uFEFF"));
  const first = hasMark && dropped.mark ? 3 : 0;
  let start = first;
  while (start < bytes.length) {
    const { next, end } = endOfLine(bytes, start, dropped);
    const isTooLong = end - start > LINE_BYTES_MAX;
    const told = isTooLong ? { error: "RECORD_TOO_LARGE" } : tell(bytes.subarray(start, end));
    seen.push({ offset: start === first ? 0 : start, ...told });
    start = next;
  }
  return seen;
}

/** Reads a file in one piece, and in two for every place to cut it. */
async function expectAtEveryCut(
  bytes: Buffer,
  open: (split: Split) => RecordReader<unknown, unknown>,
  expected: ReadRecord[],
): Promise<void> {
  const about = inputFile(bytes.length);
  expect(await readAll([splitOf(about)], open)).toEqual(expected);
  for (let cut = 1; cut < bytes.length; cut++) {
    expect(await readAll(cutAt(about, [cut]), open), `cut at ${cut}`).toEqual(expected);
  }
}

const droppedUnless = (exact: boolean): Dropped => ({ mark: !exact, carriageReturn: !exact });

const asText: Tell = (line) => ({ value: line.toString("utf8") });
const ifValid: Tell = (line) => (isUtf8(line) ? asText(line) : { error: "RECORD_INVALID" });
const asLatin1: Tell = (line) => ({ value: line.toString("latin1") });
const utf8 = { encoding: "utf-8", invalid: "error" } as const;
const replaced = { encoding: "utf-8", invalid: "replace" } as const;
const latin1 = { encoding: "latin1", invalid: "error" } as const;
const shiftJis = { encoding: "shift_jis", invalid: "error" } as const;
const greek = { encoding: "windows-1253", invalid: "replace" } as const;
const ifShiftJis: Tell = (line) => {
  try {
    const value = new TextDecoder("shift_jis", { fatal: true }).decode(line);
    return { value };
  } catch {
    return { error: "RECORD_INVALID" };
  }
};
const asGreek: Tell = (line) => ({ value: new TextDecoder("windows-1253").decode(line) });
const ways: { name: string; how: Pick<TextSettings, "encoding" | "invalid">; tell: Tell }[] = [
  { name: "text()", how: utf8, tell: ifValid },
  { name: "text, replaced", how: replaced, tell: asText },
  { name: "text, latin1", how: latin1, tell: asLatin1 },
  { name: "text, Shift_JIS", how: shiftJis, tell: ifShiftJis },
  { name: "text, windows-1253, replaced", how: greek, tell: asGreek },
];
const exactness = [{ exact: false }, { exact: true }];

const bufferSizes = fc.record({
  block: fc.oneof(fc.integer({ min: 1, max: 20 }), fc.constant(1024)),
  piece: fc.integer({ min: 1, max: 40 }),
  waits: fc.boolean(),
});

describe("each line is read once with its exact offset, wherever the file is split", () => {
  test.each(ways.flatMap((way) => exactness.map((each) => ({ ...way, ...each }))))(
    "$name, exact $exact",
    async ({ how, tell, exact }) => {
      const limits = { lineBytesMax: LINE_BYTES_MAX, invalidAdvice: "", limitOption: "" };
      const settings = { ...how, ...limits, exact };
      const dropped = { mark: !exact && how.encoding === "utf-8", carriageReturn: !exact };
      await fc.assert(
        fc.property(anyFile, bufferSizes, async (bytes, { block, piece, waits }) => {
          const reading = readingOf(bytes, block, waits);
          const open = (split: Split) => new TextReader(split, settings, reading, piece);
          await expectAtEveryCut(bytes, open, linesOf(bytes, tell, dropped));
        }),
        { numRuns: 60, seed: 11 },
      );
    },
  );

  test.each(["utf-16le", "utf-16be"] as const)("text in %s", async (encoding) => {
    const limits = { lineBytesMax: LINE_BYTES_MAX, invalidAdvice: "", limitOption: "" };
    const settings = { encoding, invalid: "error", exact: false, ...limits } as const;
    await fc.assert(
      fc.property(validFile, bufferSizes, async (utf8, { block, piece, waits }) => {
        const bytes = Buffer.from(utf8.toString(), "utf16le");
        if (encoding === "utf-16be") bytes.swap16();
        const reading = readingOf(bytes, block, waits);
        const open = (split: Split) => new TextReader(split, settings, reading, piece);
        const expected = linesOf(utf8, asText, { mark: true, carriageReturn: true });
        await expectAtEveryCut(bytes, open, expected);
      }),
      { numRuns: 40, seed: 12 },
    );
  });

  test.each(exactness)("lines as bytes, exact $exact", async ({ exact }) => {
    const settings = { exact, lineBytesMax: LINE_BYTES_MAX, limitOption: "" };
    await fc.assert(
      fc.property(anyFile, bufferSizes, async (bytes, { block, waits }) => {
        const reading = readingOf(bytes, block, waits);
        const open = (split: Split) => new LineViewReader(split, settings, reading);
        await expectAtEveryCut(bytes, open, linesOf(bytes, asText, droppedUnless(exact)));
      }),
      { numRuns: 60, seed: 11 },
    );
  });

  test("many splits, down to single bytes", async () => {
    const settings = { exact: false, lineBytesMax: LINE_BYTES_MAX, limitOption: "" };
    await fc.assert(
      fc.property(
        anyFile,
        bufferSizes,
        fc.integer({ min: 1, max: 4 }),
        async (bytes, size, step) => {
          const cuts = Array.from({ length: bytes.length }, (_, at) => at).filter(
            (at) => at % step === 0,
          );
          const splits = cutAt(inputFile(bytes.length), cuts.slice(1));
          const reading = readingOf(bytes, size.block, size.waits);
          const open = (split: Split) => new LineViewReader(split, settings, reading);
          expect(await readAll(splits, open)).toEqual(linesOf(bytes, asText, droppedUnless(false)));
        },
      ),
      { numRuns: 80, seed: 13 },
    );
  });
});

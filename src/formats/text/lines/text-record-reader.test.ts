/** Tests records that are not lines, wherever their file is cut. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { counted } from "../../../../test/support/fast-paths.ts";
import {
  cutAt,
  inputFile,
  type ReadRecord,
  readAll,
  readingOf,
  splitOf,
} from "../../../../test/support/input-bytes.ts";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import { valueAt } from "../../../api/batch.ts";
import type { InputFormat, RecordReader, Split } from "../../../api/input.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { text } from "../text.ts";
import { beforeNewline } from "./line-blocks.ts";
import { DelimiterEnds, FirstLineEnds, type RecordEnds } from "./record-ends.ts";
import { RecordText, TextRecordReader } from "./text-record-reader.ts";

const RECORD_BYTES_MAX = 12;
const DELIMITERS = ["\n\n", "\n", "%", "--", "\n%\n", "aba", "é", "\r\n\r\n", "\0"];
const PIECES = ["", "a", "ab", "b", "%", "-", "--", "é", "at x", "2 y", "long enough", "\r", "\0"];
const FIRST_LINES = [/^2/, /^(?! |at)/, /%$/, /never/, /^$/];

const file = fc
  .tuple(
    fc.constantFrom("", "", "", "\uFEFF"),
    fc.array(
      fc.tuple(fc.constantFrom(...PIECES), fc.constantFrom("\n", "\n", "\r\n", "", "\n\n")),
      {
        maxLength: 14,
      },
    ),
  )
  .map(([mark, pieces]) => Buffer.from(mark + pieces.flat().join("")))
  // Zeros at the start are the hole in an emptied log.
  .filter((bytes) => bytes[0] !== 0);
const sizes = fc.record({ block: fc.constantFrom(1, 7, 30, 1024), waits: fc.boolean() });

/** Where the records of a file begin and end, and their contents end. */
type Places = (bytes: string, start: number) => { contentEnd: number; next: number } | undefined;

/** The expected records, found in the simplest way. */
function recordsOf(content: Buffer, exact: boolean, ends: Places): ReadRecord[] {
  let bytes = content.toString("latin1");
  const hasCrLines = !exact && !bytes.includes("\n");
  if (hasCrLines) bytes = bytes.replaceAll("\r", "\n");
  const first = !exact && bytes.startsWith("\xEF\xBB\xBF") ? 3 : 0;
  const seen: ReadRecord[] = [];
  let start = first;
  const add = (end: number) => {
    const offset = start === first ? 0 : start;
    const value = Buffer.from(bytes.slice(start, end), "latin1").toString();
    if (end - start > RECORD_BYTES_MAX) seen.push({ offset, error: "RECORD_TOO_LARGE" });
    else seen.push({ offset, value: exact ? value : value.replaceAll("\r\n", "\n") });
  };
  for (let end = ends(bytes, start); end !== undefined; end = ends(bytes, start)) {
    add(end.contentEnd);
    start = end.next;
  }
  const last = exact ? bytes.length : bytes.replace(/\r?\n$/, "").length;
  if (last > start) add(last);
  return seen;
}

function delimited(delimiter: string, exact: boolean): Places {
  const normal = exact ? delimiter : delimiter.replaceAll("\r\n", "\n");
  const source = Buffer.from(normal).toString("latin1");
  const pattern = new RegExp(exact ? source : source.replaceAll("\n", "\r?\n"), "g");
  return (bytes, start) => {
    pattern.lastIndex = start;
    const found = pattern.exec(bytes);
    return found ? { contentEnd: found.index, next: pattern.lastIndex } : undefined;
  };
}

function begunBy(firstLine: RegExp, exact: boolean): Places {
  return (bytes, start) => {
    for (let at = bytes.indexOf("\n", start); at !== -1; at = bytes.indexOf("\n", at + 1)) {
      const next = at + 1;
      if (next === bytes.length) return undefined;
      const line = bytes
        .slice(next)
        .split("\n")[0]!
        .replace(exact ? /$^/ : /\r$/, "");
      if (!firstLine.test(Buffer.from(line, "latin1").toString())) continue;
      const dropped = !exact && at > start && bytes[at - 1] === "\r" ? 1 : 0;
      return { contentEnd: at - dropped, next };
    }
    return undefined;
  };
}

async function expectAtEveryCut(
  bytes: Buffer,
  { block, waits }: { block: number; waits: boolean },
  exact: boolean,
  ends: () => RecordEnds,
  expected: ReadRecord[],
): Promise<void> {
  const limits = { lineBytesMax: RECORD_BYTES_MAX, invalidAdvice: "", limitOption: "" };
  const settings = { invalid: "error", encoding: "utf-8", exact, ...limits } as const;
  const reading = readingOf(bytes, block, waits);
  const open = (split: Split) =>
    new TextRecordReader(split, settings, ends(), new RecordText(), reading);
  const about = inputFile(bytes.length);
  for (let cut = 0; cut < Math.max(1, bytes.length); cut++) {
    const splits = cut === 0 ? [splitOf(about)] : cutAt(about, [cut]);
    expect(await readAll(splits, open), `cut at ${cut}`).toEqual(expected);
    expect(await readAll(splits, (it) => inBatches(open(it))), `cut at ${cut}`).toEqual(expected);
  }
}

const batched = counted("found records");

/** The same reader, whose records come from batches of up to three wherever it gives any. */
function inBatches(reader: TextRecordReader<string>): RecordReader<unknown, unknown> {
  let [batch, row] = [reader.nextBatch(3), -1];
  const next = () => {
    if (++row >= (batch?.rows.length ?? 0)) [batch, row] = [reader.nextBatch(3), 0];
    if (batch) reader.showRow(row);
    return batch !== undefined || reader.next();
  };
  const value = () => (batch ? valueAt(batch.columns[0]!, row) : reader.value);
  return new Proxy(reader, {
    get(target, name) {
      if (name === "next" || name === "value") return name === "next" ? next : value();
      const own = Reflect.get(target, name);
      return typeof own === "function" ? own.bind(target) : own;
    },
  });
}

describe.each([{ exact: false }, { exact: true }])("split anywhere, exact $exact", ({ exact }) => {
  test("each record with a delimiter at its end is read once", async () => {
    const before = batched.rows;
    await fc.assert(
      fc.property(file, sizes, fc.constantFrom(...DELIMITERS), async (bytes, size, delimiter) => {
        const expected = recordsOf(bytes, exact, delimited(delimiter, exact));
        const ends = () => new DelimiterEnds(delimiter, "utf8", exact);
        await expectAtEveryCut(bytes, size, exact, ends, expected);
      }),
      { numRuns: 400 },
    );
    expect(batched.rows - before).toBeGreaterThan(100);
  });

  test("each record with a certain first line is read once", async () => {
    const before = batched.rows;
    await fc.assert(
      fc.property(file, sizes, fc.constantFrom(...FIRST_LINES), async (bytes, size, pattern) => {
        const expected = recordsOf(bytes, exact, begunBy(pattern, exact));
        const ends = () => new FirstLineEnds(pattern, beforeNewline(exact));
        await expectAtEveryCut(bytes, size, exact, ends, expected);
      }),
      { numRuns: 400 },
    );
    expect(batched.rows - before).toBeGreaterThan(100);
  });
});

test("each part of a long record is searched for its end once, whatever blocks arrive", async () => {
  const bytes = Buffer.from(`${"a line of it\n".repeat(100_000)}\n\nshort`);
  let searchedBytes = 0;
  class CountingEnds extends DelimiterEnds {
    override enter(buffer: Buffer, start: number, end: number): void {
      searchedBytes += end - start;
      super.enter(buffer, start, end);
    }
  }
  const { blockBytes, open } = readingOf(bytes, 1024);
  const inPieces: Reading = {
    blockBytes,
    open(...place) {
      const source = open(...place);
      const read = source.read.bind(source);
      source.read = (target, start, end) => read(target, start, Math.min(end, start + 1000));
      return source;
    },
  };
  const limits = { lineBytesMax: 2 * bytes.length, invalidAdvice: "", limitOption: "" };
  const settings = { invalid: "error", exact: false, ...limits } as const;
  const seen = await readAll([splitOf(inputFile(bytes.length))], (split) => {
    const ends = new CountingEnds("\n\n", "utf8", false);
    return new TextRecordReader(split, settings, ends, new RecordText(), inPieces);
  });
  expect(seen.map(({ value }) => value?.length)).toEqual([1_299_999, 6]);
  expect(searchedBytes).toBeLessThan(1.1 * bytes.length);
});

async function valuesOf(format: InputFormat<unknown, unknown>, split: Split): Promise<unknown> {
  const seen = await readAll([split], (each) => format.open(each));
  return seen.map(({ value, error }) => value ?? error);
}

const LOG = [
  "2024-05-01 10:00 INFO started\r\n",
  "2024-05-01 10:01 ERROR failed: Größe\r\n",
  "    at run (a.ts:1)\r\n",
  "    at main (b.ts:2)\r\n",
  "2024-05-01 10:02 INFO ended\r\n",
].join("");

describe("text() with records of several lines", () => {
  test("log entries contain their stack traces, and matching searches whole entries", async () => {
    using folder = new InputFolder({ log: LOG, utf16: Buffer.from(`\uFEFF${LOG}`, "utf16le") });
    const entries = LOG.replaceAll("\r\n", "\n")
      .trim()
      .split(/\n(?=2024)/);
    const firstLine = /^\d{4}-\d\d-\d\d /;
    for (const name of ["log", "utf16"]) {
      expect(await valuesOf(text({ firstLine }), folder.split(name))).toEqual(entries);
      const withMain = text({ firstLine, matching: /ERROR.*main/s });
      expect(await valuesOf(withMain, folder.split(name))).toEqual([entries[1]]);
    }
    const views = text({ as: "bytes", firstLine, matching: /b\.ts/ });
    expect(await valuesOf(views, folder.split("log"))).toEqual([
      entries[1]!.replaceAll("\n", "\r\n"),
    ]);
  });

  test("paragraphs, fortunes and mails are records", async () => {
    using folder = new InputFolder({
      paragraphs: "one\r\ntwo\r\n\r\nthree\r\n",
      fortunes: "A\nB\n%\nC\n%\n",
      mbox: "From a@example.com\nSubject: x\n\nFrom here\nFrom b@example.com\nb\n",
      "words.txt": Buffer.from("\xe9t\xe9|hiver", "latin1"),
    });
    const read = (format: InputFormat<unknown, unknown>, name: string) =>
      valuesOf(format, folder.split(name));
    expect(await read(text({ delimiter: "\n\n" }), "paragraphs")).toEqual(["one\ntwo", "three"]);
    expect(await read(text({ delimiter: "\n%\n" }), "fortunes")).toEqual(["A\nB", "C"]);
    expect(await read(text({ firstLine: /^From \S+@/ }), "mbox")).toHaveLength(2);
    expect(await read(text({ delimiter: "|", encoding: "latin1" }), "words.txt")).toEqual([
      "été",
      "hiver",
    ]);
  });

  test("a record that is not valid text is a bad record as a whole", async () => {
    using folder = new InputFolder({
      a: Buffer.from("one\n\ncaf\xe9\ntr\xe8s cher\n\ntwo", "latin1"),
    });
    const format = text({ delimiter: "\n\n" });
    expect(await valuesOf(format, folder.split("a"))).toEqual(["one", "RECORD_INVALID", "two"]);
    const reader = format.open(folder.split("a"));
    const read = async () => {
      do while (reader.next());
      while (await reader.fill());
    };
    await expect(read()).rejects.toThrow(/Cannot read the record at byte 5 of .*0xE9 at byte 8/);
    expect(reader.excerpt(99)).toBe("caf\uFFFD\ntr\uFFFDs cher");
    expect(Buffer.from(reader.content(99)!).toString("latin1")).toBe("caf\xe9\ntr\xe8s cher");
    reader.close();
  });

  test("refuses contradictory options", () => {
    const wrong: [object, string][] = [
      [{ delimiter: "\n\n", firstLine: /^a/ }, "text() takes delimiter or firstLine, not both."],
      [{ delimiter: "" }, "text() cannot take delimiter '': it must be a non-empty string."],
      [{ delimiter: /a/ }, "text() cannot take delimiter"],
      [{ firstLine: "a" }, "text() cannot take firstLine"],
      [{ delimiter: "é", encoding: "shift_jis" }, "text() cannot find the delimiter"],
      [{ delimiter: "|", encoding: "shift_jis" }, "text() cannot find the delimiter"],
    ];
    for (const [options, message] of wrong) {
      expect(() => text(options as Parameters<typeof text>[0])).toThrow(message);
    }
    expect(text({ delimiter: "\n%\n", encoding: "shift_jis" }).name).toBe("text()");
  });
});

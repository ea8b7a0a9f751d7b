/** Tests how `text()` reads files in the encodings that people have them in. */

import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { encoded } from "../../../test/support/encoded.ts";
import { cutAt, readAll, splitOf } from "../../../test/support/input-bytes.ts";
import { InputFolder } from "../../../test/support/input-folder.ts";
import type { InputFormat, RecordReader, Split } from "../../api/input.ts";
import type { SheafError } from "../../base/error.ts";
import { ndjson } from "../../formats/json/ndjson.ts";
import { text } from "../../formats/text/text.ts";

const LINES = { ru: "Привет, мир", ja: "表示 ソフト", de: "Größe €5", zh: "一乙丁", ko: "한국어" };

const utf16le = (value: string) => Buffer.from(value, "utf16le");
const utf16be = (value: string) => utf16le(value).swap16();

async function valuesOf(format: InputFormat<unknown, unknown>, splits: Split[]) {
  const seen = await readAll(splits, (split) => format.open(split));
  return seen.map(({ value }) => value);
}

async function messageOf(reader: RecordReader<unknown, unknown>): Promise<string> {
  try {
    do while (reader.next());
    while (await reader.fill());
    return "";
  } catch (error) {
    return (error as SheafError).message;
  } finally {
    reader.close();
  }
}

describe("text({ encoding })", () => {
  test.each([
    ["windows-1251", LINES.ru],
    ["KOI8-R", LINES.ru],
    ["ibm866", LINES.ru],
    // In Shift_JIS, the second bytes of 表 and ソ are those of a backslash.
    ["Shift_JIS", LINES.ja],
    ["euc-jp", LINES.ja],
    ["iso-2022-jp", LINES.ja],
    ["cp1252", LINES.de],
    ["iso-8859-1", LINES.de],
    ["ISO-8859-15", LINES.de],
    ["iso-8859-16", LINES.de],
    ["gb2312", LINES.zh],
    ["gb18030", `${LINES.zh} ${LINES.ko} 😀`],
    ["big5", LINES.zh],
    ["euc-kr", LINES.ko],
  ])("%s: lines are whole and right, wherever the file is cut", async (encoding, line) => {
    const name = encoding.toLowerCase().replace(/^cp1252$|^iso-8859-1$/, "windows-1252");
    const ended = encoded(`one\r\n${line}\n\n${line}`, name === "gb2312" ? "gbk" : name);
    using folder = new InputFolder({ a: ended, "b.gz": gzipSync(ended) });
    const format = text({ encoding });
    const expected = ["one", line, "", line];
    const file = folder.file("a");
    for (let cut = 1; cut < ended.length; cut++) {
      expect(await valuesOf(format, cutAt(file, [cut])), `cut at ${cut}`).toEqual(expected);
    }
    expect(await valuesOf(format, [splitOf(folder.file("b.gz"))])).toEqual(expected);
    const matching = new RegExp(line.slice(0, 2));
    expect(await valuesOf(text({ encoding, matching }), [splitOf(file)])).toEqual([line, line]);
  });

  test("latin1 is exactly ISO-8859-1", async () => {
    using folder = new InputFolder({ a: Buffer.from([0xef, 0xbb, 0xbf, 0x80, 0x92, 0x0a]) });
    const split = folder.split("a");
    expect(await valuesOf(text({ encoding: "latin1" }), [split])).toEqual(["ï»¿\x80\x92"]);
    expect(await valuesOf(text({ encoding: "windows-1252" }), [split])).toEqual(["ï»¿€’"]);
  });

  test("a line that is not valid in its encoding is a bad record, or its bytes are replaced", async () => {
    const bytes = Buffer.concat([
      encoded("表\n", "shift_jis"),
      Buffer.from([0x81, 0x0a, 0x61, 0x0a]),
    ]);
    using folder = new InputFolder({ a: bytes });
    const seen = await readAll([folder.split("a")], (split) =>
      text({ encoding: "shift_jis" }).open(split),
    );
    expect(seen).toEqual([
      { offset: 0, value: "表" },
      { offset: 3, error: "RECORD_INVALID" },
      { offset: 5, value: "a" },
    ]);
    const replaced = text({ encoding: "shift_jis", invalid: "replace" });
    expect(await valuesOf(replaced, [folder.split("a")])).toEqual(["表", "\uFFFD", "a"]);
    const { message } = {
      message: await messageOf(text({ encoding: "sjis" }).open(folder.split("a"))),
    };
    expect(message).toContain("Cannot read the line at byte 3 of ");
    expect(message).toContain("it is not valid shift_jis");
  });
});

describe("text() in UTF-16", () => {
  const content = "10:00 ERROR Größe\r\n\n日本 😀\r\nlast";
  const lines = ["10:00 ERROR Größe", "", "日本 😀", "last"];

  test.each([
    ["UTF-16LE with a mark", utf16le(`\uFEFF${content}`)],
    ["UTF-16BE with a mark", utf16be(`\uFEFF${content}`)],
    ["UTF-16LE", utf16le(content)],
    ["UTF-16BE", utf16be(content)],
  ])("%s is known from the first bytes, wherever the file is cut", async (_name, bytes) => {
    using folder = new InputFolder({ a: bytes, "a.gz": gzipSync(bytes) });
    const file = folder.file("a");
    const formats = [text(), text({ as: "bytes" }), text({ invalid: "replace" })];
    for (const format of [...formats, text({ encoding: "utf-16" })]) {
      for (const cut of [1, 2, 7, 40, bytes.length - 1]) {
        expect(await valuesOf(format, cutAt(file, [cut]))).toEqual(lines);
      }
    }
    expect(await valuesOf(text(), [splitOf(folder.file("a.gz"))])).toEqual(lines);
    expect(await valuesOf(text({ matching: /ERROR|日/ }), [splitOf(file)])).toEqual([
      lines[0],
      lines[2],
    ]);
  });

  test("lines may end in CR only, and NDJSON may be in UTF-16, as PowerShell writes it", async () => {
    using folder = new InputFolder({
      mac: utf16le("\uFEFFone\rtwo\r"),
      json: utf16le('\uFEFF{"a":"é"}\r\n{"a":"b"}\r\n'),
    });
    expect(await valuesOf(text(), [folder.split("mac")])).toEqual(["one", "two"]);
    const reader = ndjson().open(folder.split("json"));
    await reader.fill();
    expect(reader.next() && reader.value).toEqual({ a: "é" });
    reader.close();
  });

  test("a line with half a character is a bad record, and the next one is read", async () => {
    const broken = Buffer.concat([utf16le("one\nt"), Buffer.from([0x3d, 0xd8]), utf16le("o\né\n")]);
    using folder = new InputFolder({ a: broken, cut: utf16le("one\ntwo").subarray(0, -1) });
    const seen = await readAll([folder.split("a")], (split) => text().open(split));
    expect(seen.map(({ value, error }) => value ?? error)).toEqual(["one", "RECORD_INVALID", "é"]);
    expect(await messageOf(text().open(folder.split("a")))).toContain("it is not valid utf-16le");
    expect(await messageOf(text().open(folder.split("cut")))).toContain("not valid utf-16le");
  });

  test("the encoding that the job names is always used", async () => {
    using folder = new InputFolder({ a: utf16le("\uFEFFone\n") });
    expect(await messageOf(text({ encoding: "latin1" }).open(folder.split("a")))).toContain(
      "it looks like UTF-16",
    );
    expect(await messageOf(text({ encoding: "utf-8" }).open(folder.split("a")))).toContain(
      "The file looks like UTF-16",
    );
  });
});

describe("text() that is neither UTF-8 nor UTF-16", () => {
  test.each([
    [
      "windows-1252",
      "Le café est très cher.\nÀ bientôt, élève !\n",
      'It looks like windows-1252: read it with text({ encoding: "windows-1252" }), or',
    ],
    [
      "windows-1251",
      "Все люди рождаются свободными и равными в своем достоинстве и правах.\n",
      'text({ encoding: "windows-1251" })',
    ],
    [
      "shift_jis",
      "すべての人間は、生まれながらにして自由であり、かつ、尊厳と権利とについて平等である。\n",
      'text({ encoding: "shift_jis" })',
    ],
  ])("%s is named in the message", async (encoding, content, advice) => {
    using folder = new InputFolder({ a: encoded(`ascii\n${content}`, encoding) });
    const message = await messageOf(text().open(folder.split("a")));
    expect(message).toContain("Cannot read the line at byte 6 of ");
    expect(message).toContain(advice);
  });
});

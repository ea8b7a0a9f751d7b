/** Tests how `files()` decodes pages and other files as people have them. */

import { describe, expect, test } from "vitest";
import { encoded } from "../../../test/support/encoded.ts";
import { InputFolder } from "../../../test/support/input-folder.ts";
import type { SheafError } from "../../base/error.ts";
import { type FilesOptions, files } from "./files.ts";

const JAPANESE = "表示とソフト、すべての人間は、生まれながらにして自由である。";
const RUSSIAN = "Все люди рождаются свободными и равными";
const KOREAN = "모든 인간은 태어날 때부터 자유로우며";

/** The text of a file, or the message of its error. */
async function read(content: string | Buffer, options?: FilesOptions): Promise<string> {
  using folder = new InputFolder({ a: content });
  const reader = files(options).open(folder.split("a"));
  try {
    await reader.fill();
    return reader.next() ? reader.value : "nothing";
  } catch (error) {
    return (error as SheafError).message;
  } finally {
    reader.close();
  }
}

describe("a page that is not UTF-8 is read in its declared encoding", () => {
  test.each([
    ["shift_jis", `<html><head><meta charset="Shift_JIS"><title>${JAPANESE}</title>`],
    ["euc-jp", `<meta content="text/html; charset=EUC-JP" http-equiv=Content-Type>${JAPANESE}`],
    ["iso-2022-jp", `<meta charset=iso-2022-jp><p>${JAPANESE}`],
    [
      "euc-kr",
      `<META HTTP-EQUIV="content-type" CONTENT="text/html;charset=ks_c_5601-1987">${KOREAN}`,
    ],
    ["windows-1251", `<!-- <meta charset=big5> --><meta charset='windows-1251'>${RUSSIAN}`],
    ["koi8-r", `<?xml version="1.0" encoding="KOI8-R"?>\n<a>${RUSSIAN}</a>`],
    ["windows-1252", "<meta charset=iso-8859-1><p>5 € – “Größe”"],
    ["windows-1251", `<head><style>${" ".repeat(5000)}</style><meta charset=cp1251>${RUSSIAN}`],
  ])("%s: %j", async (encoding, page) => {
    expect(await read(encoded(page, encoding))).toBe(page);
    expect(await read(encoded(page, encoding), { invalid: "replace" })).toBe(page);
  });

  test("UTF-16 is recognized with and without a byte order mark", async () => {
    for (const page of [`\uFEFF<p>${JAPANESE}`, `<p>${JAPANESE}`, "<meta charset=big5>\r\nplain"]) {
      const bytes = Buffer.from(page, "utf16le");
      const expected = page.replace("\uFEFF", "");
      expect(await read(bytes)).toBe(expected);
      expect(await read(Buffer.from(bytes).swap16())).toBe(expected);
    }
  });

  test("valid UTF-8 is read as such, even if the page declares another encoding", async () => {
    const page = `<meta charset="windows-1251"><p>${RUSSIAN} ${JAPANESE}`;
    expect(await read(page)).toBe(page);
    expect(await read("<meta charset=shift_jis>\\ ~")).toBe("<meta charset=shift_jis>\\ ~");
  });
});

describe("a file that is not valid", () => {
  test("in its declared encoding is a bad record, or its invalid bytes are replaced", async () => {
    const page = Buffer.concat([
      encoded("<meta charset=shift_jis>表", "shift_jis"),
      Buffer.of(0x81),
    ]);
    expect(await read(page)).toMatch(
      /Cannot read the file at byte 0 of .*: it is not valid shift_jis/,
    );
    expect(await read(page, { invalid: "replace" })).toBe("<meta charset=shift_jis>表\uFFFD");
  });

  test("in UTF-8, without a declaration, is a bad record whose message names the likely encoding", async () => {
    const message = await read(
      encoded("Le café est très cher.\nÀ bientôt, élève !", "windows-1252"),
    );
    expect(message).toContain("byte 6 is not valid UTF-8");
    expect(message).toContain('files({ encoding: "windows-1252" })');
  });
});

test("files({ encoding }) is always used", async () => {
  const page = "<meta charset=koi8-r>Привет";
  expect(await read(encoded(page, "windows-1251"), { encoding: "windows-1251" })).toBe(page);
  expect(await read(Buffer.from(page, "utf16le"), { encoding: "UTF-16" })).toBe(page);
  expect(await read(Buffer.of(0x80), { encoding: "latin1" })).toBe("\x80");
  expect(() => files({ encoding: "klingon" })).toThrow('files() cannot take encoding "klingon"');
});

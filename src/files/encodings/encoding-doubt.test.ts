import { expect, test } from "vitest";
import { text } from "../../formats/text/text.ts";
import { files } from "../../formats/whole-files/files.ts";

const german = "Die Straße nach Köln führt über schöne Hügel.\n".repeat(20);
// "Обычный русский текст о погоде и городе." in windows-1251.
const russian = Buffer.from(
  "cee1fbf7edfbe920f0f3f1f1eae8e920f2e5eaf1f220ee20efeee3eee4e520e820e3eef0eee4e52e0a".repeat(20),
  "hex",
);

test.each([
  ["latin1", Buffer.from(german), "utf-8"],
  ["windows-1252", Buffer.from(german), "utf-8"],
  ["windows-1252", russian, "windows-1251"],
  ["utf-16le", Buffer.from("plain text\n"), "utf-8"],
  ["latin1", Buffer.from(german, "utf16le"), "utf-16le"],
  ["utf-8", Buffer.from(german), undefined],
  ["latin1", Buffer.from(german, "latin1"), undefined],
  ["windows-1252", Buffer.from(german, "latin1"), undefined],
  ["windows-1251", russian, undefined],
  ["windows-1251", Buffer.from("plain text\n"), undefined],
  ["utf-16", Buffer.from(`\uFEFF${german}`, "utf16le"), undefined],
  ["iso-2022-jp", Buffer.from("\x1B$B$3$s\x1B(B\n"), undefined],
])(
  "a run that reads %s warns if the first file looks like another encoding",
  async (encoding, content, other) => {
    const file = { path: "/a.txt", name: "a.txt" } as never;
    const expected = other && `a.txt: read as ${encoding}, although it looks like ${other}`;
    for (const format of [text({ encoding }), files({ encoding })]) {
      expect(await format.inspect?.(file, content)).toBe(expected ?? "");
    }
  },
);

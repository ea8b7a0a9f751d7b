/** Tests what the head of a file tells about its encoding, and that a guess is right or none. */

import { describe, expect, test } from "vitest";
import { encoded } from "../../../test/support/encoded.ts";
import { detectEncoding } from "./detect-encoding.ts";
import { TextDecoder } from "./web-encodings.ts";

const utf16le = (text: string) => Buffer.from(text, "utf16le");
const utf16be = (text: string) => utf16le(text).swap16();

describe("detectEncoding", () => {
  test.each([
    ["\uFEFFa", Buffer.from("\uFEFFa"), "utf-8", 3],
    ["UTF-16LE with a mark", utf16le("\uFEFFé"), "utf-16le", 2],
    ["UTF-16BE with a mark", utf16be("\uFEFFé"), "utf-16be", 2],
    ["UTF-32LE", Buffer.from("fffe000061000000", "hex"), "utf-32le", 4],
    ["UTF-32BE", Buffer.from("0000feff00000061", "hex"), "utf-32be", 4],
  ])("a byte order mark decides: %s", async (_name, head, encoding, markBytes) => {
    expect(await detectEncoding(head)).toMatchObject({ encoding, markBytes, isAscii: false });
  });

  test.each([
    "10:00 ERROR disk full\r\n10:01 INFO ok\r\n",
    "Größe;Höhe\r\n1;2\r\n",
    "Ошибка: диск полон\n",
    "日本語のテキスト。\n二行目\n",
    "עברית 12\n",
    "\x1B[31mred\x1B[0m 😀\n",
    "x",
  ])("UTF-16 without a mark is known in either byte order: %j", async (text) => {
    expect(await detectEncoding(utf16le(text))).toMatchObject({ encoding: "utf-16le" });
    expect(await detectEncoding(utf16be(text))).toMatchObject({ encoding: "utf-16be" });
    // The head may end within a character.
    expect(await detectEncoding(utf16le(text + text).subarray(0, -1))).toMatchObject({
      encoding: "utf-16le",
    });
  });

  test.each([
    ["names that zeros separate", "a.txt\0b.txt\0long name\0"],
    ["a log that was emptied while a program went on writing it", `${"\0".repeat(100)}one\ntwo\n`],
    ["a table of Hive with one zero", `1\x01ab\0c\x01x\n${"22\x01name\x01town\n".repeat(20)}`],
    ["a text with one zero", "one\0two\n"],
  ])("%s is no UTF-16", async (_name, text) => {
    expect(await detectEncoding(Buffer.from(text))).toMatchObject({ encoding: "utf-8" });
  });

  test("text in UTF-8 may end within a character, and ASCII is recognized as such", async () => {
    const bytes = Buffer.from("Größe 日本 😀");
    for (let end = 3; end <= bytes.length; end++) {
      const isAscii = end === 2;
      const found = await detectEncoding(bytes.subarray(0, end));
      expect(found, `${end} bytes`).toMatchObject({ encoding: "utf-8", isAscii });
    }
    expect(await detectEncoding(Buffer.from("abc\n"))).toMatchObject({ isAscii: true });
    expect(await detectEncoding(Buffer.alloc(0))).toMatchObject({ encoding: "utf-8" });
  });

  test("text in UTF-8 may have a few damaged bytes", async () => {
    const text = Buffer.concat([Buffer.from("Größe und Höhe, Länge ".repeat(9)), Buffer.of(0xff)]);
    expect(await detectEncoding(text)).toMatchObject({ encoding: "utf-8" });
  });

  test.each([
    ["windows-1252", "Kunde;Ort;Betrag\nMüller;Köln;12,50\nWeiß;München;3,99\n"],
    ["windows-1252", "Le café coûte très cher, et la crème brûlée aussi.\nÀ bientôt, élève !\n"],
    ["windows-1252", "El niño comió una manzana. ¿Qué pasó después? El señor salió.\n"],
    ["windows-1250", "Příliš žluťoučký kůň úpěl ďábelské ódy.\nKaždý člověk má právo na život.\n"],
    ["windows-1250", "Zażółć gęślą jaźń. Każdy człowiek ma prawo do życia i wolności.\n"],
    ["windows-1251", "Все люди рождаются свободными и равными в своем достоинстве и правах.\n"],
    ["koi8-r", "Все люди рождаются свободными и равными в своем достоинстве и правах.\n"],
    ["windows-1253", "Όλοι οι άνθρωποι γεννιούνται ελεύθεροι και ίσοι στην αξιοπρέπεια.\n"],
    ["windows-1254", "Bütün insanlar hür, haysiyet ve haklar bakımından eşit doğarlar.\n"],
    [
      "shift_jis",
      "すべての人間は、生まれながらにして自由であり、かつ、尊厳と権利とについて平等である。\n",
    ],
    [
      "euc-jp",
      "すべての人間は、生まれながらにして自由であり、かつ、尊厳と権利とについて平等である。\n",
    ],
    [
      "gb18030",
      "人人生而自由，在尊严和权利上一律平等。他们赋有理性和良心，并应以兄弟关系的精神相对待。\n",
    ],
    [
      "big5",
      "人人生而自由，在尊嚴和權利上一律平等。他們賦有理性和良心，並應以兄弟關係的精神相對待。\n",
    ],
    ["euc-kr", "모든 인간은 태어날 때부터 자유로우며 그 존엄과 권리에 있어 동등하다.\n"],
  ])("%s: %j", async (encoding, text) => {
    const bytes = encoded(text, encoding);
    const found = await detectEncoding(bytes);
    expect(new TextDecoder(found.encoding).decode(bytes)).toBe(text);
  });

  test.each([
    // "Artículo" would be "Artķculo" in windows-1257.
    ["windows-1252", "Artículo 4\n"],
    ["windows-1251", "Да\n"],
    ["shift_jis", "東京\n"],
  ])("says that it is not sure where too little is at hand: %s, %j", async (encoding, text) => {
    const found = await detectEncoding(encoded(text, encoding));
    expect(found.encoding).toBeUndefined();
  });

  test.each([
    "Müller;31.01.2024; 1.234,50 €\r\n",
    "Müller;1\u00A0234,50\u00A0€\r\nÖtzi AG;5 €\r\n",
    "Köln – Bonn\r\n",
    "price\r\n5 €\r\n€7\r\n",
    "Paid £25,000 at 20°C\r\n",
  ])("a euro sign or a dash is no reason for doubt: %j", async (text) => {
    expect(await detectEncoding(encoded(text, "windows-1252"))).toMatchObject({
      encoding: "windows-1252",
    });
  });

  test.each([
    ["ibm866", "А дом, а да\n"],
    ["macintosh", "Ä Müller, Öl\n"],
    ["macintosh", "Año 5 ó 6\n"],
  ])("letters of %s are not taken for such signs: %j", async (encoding, text) => {
    const found = await detectEncoding(encoded(text, encoding));
    expect([undefined, encoding]).toContain(found.encoding);
  });

  test("signs and capitals of Spanish are not half-width Japanese", async () => {
    const text = "ESPAÑA 2º B\nPEÑA 3º\nMUÑOZ B°NORTE\nVIÑAS 4º\nDOÑA Nº 5\nCAÑADA 1\n".repeat(5);
    const found = await detectEncoding(encoded(text, "windows-1252"));
    expect([undefined, "windows-1252"]).toContain(found.encoding);
    expect(found.likely).not.toBe("shift_jis");
  });

  test.each(["Größe Straße\r\nnaïve\r\n", "Weißöl für die Süßöfen, señor\n"])(
    "accents within Latin words are not Chinese or Korean: %j",
    async (text) => {
      const found = await detectEncoding(encoded(text, "windows-1252"));
      expect([undefined, "windows-1252"]).toContain(found.likely);
    },
  );
});

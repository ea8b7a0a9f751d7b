/** Tests that archives are read as the files in them, whatever the format. */

import { symlinkSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import { read, tarOf } from "../../../../test/support/read-archives.ts";
import { zipFile } from "../../../../test/support/zip-file.ts";
import { ndjson } from "../../../formats/json/ndjson.ts";
import { text } from "../../../formats/text/text.ts";
import { files } from "../../../formats/whole-files/files.ts";

const LONG = `${"a folder with a long name/".repeat(8)}b.txt`;
const BIG = "a line that is repeated\n".repeat(20_000);
const CONTENTS = {
  "2024/a.txt": "\uFEFFone\ntwo\n",
  [LONG]: "three",
  "empty.txt": "",
  "big.txt": BIG,
  "packed.gz": gzipSync("four\n"),
  ".hidden": "no",
  "__MACOSX/2024/._a.txt": "no",
  "2024/.DS_Store": "no",
};
const LINES = (archive: string): string[] => [
  `${archive}/2024/a.txt: "one"`,
  `${archive}/2024/a.txt: "two"`,
  `${archive}/${LONG}: "three"`,
  ...BIG.split("\n")
    .slice(0, -1)
    .map((line) => `${archive}/big.txt: "${line}"`),
  `${archive}/packed.gz: "four"`,
];

describe("the files in a tar archive", () => {
  test.each(["gnu", "posix", "ustar"])("are read as files: %s", async (format) => {
    using source = new InputFolder(CONTENTS);
    const names = Object.keys(CONTENTS).map((name) => `./${name}`);
    const tar = tarOf(source, names, `--format=${format}`);
    for (const isPlanned of [true, false]) {
      using folder = new InputFolder({ "x.tar": tar, "y.tar.gz": gzipSync(tar), z: tar });
      const expected = ["x.tar", "y.tar.gz", "z"].flatMap(LINES);
      expect(await read(text(), folder, { isPlanned })).toEqual(expected);
      expect(await read(text(), folder, { isPlanned, isLenient: true })).toEqual(expected);
    }
  });

  test("are ignored if they are links to other files, and refused if those are missing", async () => {
    using source = new InputFolder({ "a/1": "one", b: "two" });
    symlinkSync("../b", source.at("a/link"));
    symlinkSync("a", source.at("folder"));
    using folder = new InputFolder({ "x.tar": tarOf(source, ["a/link", "folder", "a/1", "b"]) });
    expect(await read(text(), folder)).toEqual(['x.tar/a/1: "one"', 'x.tar/b: "two"']);
    symlinkSync("/etc/hostname", source.at("out"));
    using other = new InputFolder({ "x.tar": tarOf(source, ["out", "b"]) });
    await expect(read(text(), other)).rejects.toThrow(
      'x.tar/out: it is a link to "/etc/hostname", which is not in the archive. Unpack',
    );
  });

  test("are refused if several have the same name, because unpacking keeps only the last", async () => {
    using source = new InputFolder({ a: "old" });
    const names = ["a", "a"];
    using folder = new InputFolder({ "x.tar": tarOf(source, names, "--hard-dereference") });
    await expect(read(text(), folder)).rejects.toThrow("x.tar/a: the archive has several files of");
  });

  test("are INPUT_CORRUPT if the archive is truncated or damaged", async () => {
    using source = new InputFolder({ a: "1234\n".repeat(500), b: "b" });
    const tar = tarOf(source, ["a", "b"]);
    const damaged = Buffer.from(tar);
    damaged[3072 + 120]! ^= 1;
    for (const content of [tar.subarray(0, 2000), damaged, gzipSync(tar).subarray(0, -9)]) {
      using folder = new InputFolder({ x: content, y: "y" });
      const failure = await read(text(), folder).catch((error: unknown) => error);
      expect(failure).toMatchObject({ code: "INPUT_CORRUPT" });
      expect(await read(text(), folder, { isLenient: true })).toEqual([
        "x: INPUT_CORRUPT",
        'y: "y"',
      ]);
    }
  });
});

describe("the files in a zip archive", () => {
  const all = Object.entries(CONTENTS).map(([name, content]) => ({ name, content }));

  test("are read as files: deflated, stored, and with sizes of 64 bits", async () => {
    for (const options of [{}, { method: 0 }, { isZip64: true }, { flags: 0x800 }]) {
      const zip = zipFile(all.map((file) => ({ ...file, ...options })));
      for (const isPlanned of [true, false]) {
        using folder = new InputFolder({ "x.zip": zip, z: zip });
        expect(await read(text(), folder, { isPlanned })).toEqual(["x.zip", "z"].flatMap(LINES));
      }
    }
  });

  test("are records of files(), also empty ones, and lines of ndjson()", async () => {
    const zip = zipFile([
      { name: "a", content: "1\n2" },
      { name: "b/", content: "" },
      { name: "c", content: "" },
    ]);
    using folder = new InputFolder({ "x.zip": zip });
    expect(await read(files(), folder)).toEqual(['x.zip/a: "1\\n2"', 'x.zip/c: ""']);
    expect(await read(ndjson(), folder)).toEqual(["x.zip/a: 1", "x.zip/a: 2"]);
    const whole = await read(files({ as: "bytes" }), folder);
    expect(whole.map((value) => value.slice(0, 12))).toEqual(['x.zip: {"0":']);
  });

  test("can be read as bytes, whatever their content is", async () => {
    const names = ["xl/workbook.xml", "[Content_Types].xml"];
    const workbook = zipFile(names.map((name) => ({ name, content: "<a/>" })));
    const inner = [
      { name: "a.pdf", content: "%PDF-1.7" },
      { name: "b.gz", content: gzipSync("b") },
      { name: "c.zip", content: zipFile([]) },
    ];
    using folder = new InputFolder({ "w.xlsx": workbook, "x.zip": zipFile(inner) });
    const seen = await read(files({ as: "bytes", unpack: true }), folder);
    const sizes = seen.map((record) => record.replace(/\{.*"(\d+)":\d+\}/, (_, last) => last));
    const last = (content: Buffer | string) => content.length - 1;
    expect(sizes).toEqual([
      `w.xlsx: ${last(workbook)}`,
      `x.zip/a.pdf: ${last("%PDF-1.7")}`,
      "x.zip/b.gz: 0",
      `x.zip/c.zip: ${last(zipFile([]))}`,
    ]);
  });

  test("have names that cannot leave the archive, in any spelling", async () => {
    const names = ["../../a", "/etc/b", "c\\d", Buffer.from([0x65, 0x82])];
    using folder = new InputFolder({
      "x.zip": zipFile(names.map((name) => ({ name, content: "1" }))),
    });
    const expected = ["a", "etc/b", "c/d", "eé"].map((name) => `x.zip/${name}: "1"`);
    expect(await read(text(), folder)).toEqual(expected);
  });

  test("are refused with their names if they cannot be read", async () => {
    const good = { name: "a", content: "a" };
    const refused = {
      "x.zip/b: it is encrypted. Unpack the archive first": { flags: 1 },
      "x.zip/b: it uses an unsupported compression method (method 14)": { method: 14 },
      'x.zip/b: it is a link to "out", which is not in': { mode: 0o120777 },
      "x.zip/b: its content does not match its checksum": { crc: 1 },
    };
    for (const [message, options] of Object.entries(refused)) {
      const zip = zipFile([good, { name: "b", content: "out", ...options }]);
      using folder = new InputFolder({ "x.zip": zip });
      await expect(read(text(), folder)).rejects.toThrow(message);
      expect(await read(text(), folder, { isLenient: true })).toEqual(["x.zip: INPUT_CORRUPT"]);
    }
  });

  test("are not those of an office document: that is refused with advice", async () => {
    const names = ["xl/workbook.xml", "[Content_Types].xml"];
    const zip = zipFile(names.map((name) => ({ name, content: "<a/>" })));
    using folder = new InputFolder({ "x.xlsx": zip });
    await expect(read(text(), folder)).rejects.toThrow(
      "x.xlsx: it is an Excel workbook. Read it with xlsx()",
    );
  });

  test("are not found if the archive is truncated, or within another file", async () => {
    const zip = zipFile(all);
    using cut = new InputFolder({ x: zip.subarray(0, -30) });
    await expect(read(text(), cut)).rejects.toThrow(
      "x: the list of files at its end is missing. It is truncated",
    );
    using packed = new InputFolder({ "x.zip.gz": gzipSync(zip) });
    await expect(read(text(), packed)).rejects.toThrow(
      "x.zip.gz: it is a zip archive within another file. Unpack what holds it first",
    );
    using workbook = new InputFolder({ "x.zip": zipFile([{ name: "a/w.xlsx", content: zip }]) });
    await expect(read(text(), workbook)).rejects.toThrow(
      "x.zip/a/w.xlsx: it is an Excel workbook. Unpack it first, and read it with xlsx()",
    );
  });
});

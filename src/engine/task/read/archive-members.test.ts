/** Tests which files of an archive are read, and the bounds on what an archive can make us do. */

import {
  closeSync,
  existsSync,
  linkSync,
  mkdirSync,
  openSync,
  readFileSync,
  symlinkSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import { read, tarOf } from "../../../../test/support/read-archives.ts";
import { zipFile } from "../../../../test/support/zip-file.ts";
import { LINKED_BYTES_MAX } from "../../../base/limits.ts";
import { MemberNames } from "../../../files/archives/member-names.ts";
import { LeftOutNames } from "../../../files/find/left-out-names.ts";
import { openContents } from "../../../files/read/open-contents.ts";
import { openStored } from "../../../files/read/open-source.ts";
import { text } from "../../../formats/text/text.ts";
import { files } from "../../../formats/whole-files/files.ts";
import { planInput } from "../../plan/input/plan-input.ts";
import { openReader } from "./open-reader.ts";

/** The names and the decompressed sizes of the files in an archive. */
async function sizesIn(folder: InputFolder, name: string): Promise<string[]> {
  const [file] = await planInput([name], folder.path);
  const block = Buffer.alloc(1 << 20);
  const sizes: string[] = [];
  for await (const opened of openContents(file!, openStored(file!, 0, file!.sizeBytes))) {
    let size = 0;
    for (let count = 1; count > 0; size += count) {
      count = await opened.source.read(block, 0, block.length);
    }
    sizes.push(`${opened.file.name} ${size}`);
  }
  return sizes;
}

function link(folder: InputFolder, name: string, target: string, isHard = false): void {
  mkdirSync(dirname(folder.at(name)), { recursive: true });
  if (isHard) linkSync(folder.at(target), folder.at(name));
  else symlinkSync(target, folder.at(name));
}

describe("a tar archive", () => {
  test("gives the records of its folder, whatever links and backups that has", async () => {
    using source = new InputFolder({
      "t/.cache/1": "hard",
      "t/.cache/2": "soft",
      "t/.cache/3": "in a linked folder",
      "t/..2026/key": "mounted",
      "t/.v2/own": "own",
      "t/.v2/.hidden": "no",
      "t/a/same": "twice",
      "t/a/text": "new",
      "t/a/text~": "old",
      "t/b/same~": "old",
      "t/a/same~": "old",
      "t/a/alone~": "alone",
    });
    mkdirSync(source.at("t/empty"));
    link(source, "t/a/hard", "t/.cache/1", true);
    link(source, "t/a/hard2", "t/.cache/1", true);
    link(source, "t/b/hard", "t/.cache/1", true);
    link(source, "t/b/same", "t/a/same", true);
    link(source, "t/.v2/hard", "t/.cache/3", true);
    link(source, "t/a/soft", "../.cache/2");
    link(source, "t/b/soft", "../.cache/2");
    link(source, "t/..data", "..2026");
    link(source, "t/key", "..data/key");
    link(source, "t/current", ".v2");
    link(source, "t/newest", "a/text");
    link(source, "t/nothing", "empty");
    const expected = await read(text(), source, { inputs: ["t"] });
    expect(expected).toHaveLength(10);
    for (const flags of [["--sort=name"], ["--format=posix"]]) {
      using folder = new InputFolder({ x: gzipSync(tarOf(source, ["t"], ...flags)) });
      for (const isLenient of [false, true]) {
        const found = await read(text(), folder, { isLenient });
        const records = found.map((each) => each.slice("x/t/".length).replace("hard2", "hard"));
        expect(records.sort()).toEqual([...expected].sort());
      }
    }
  });

  test("is read again for each hard link to a large file", async () => {
    const size = LINKED_BYTES_MAX + 1;
    using source = new InputFolder({ ".big": Buffer.alloc(size, "a") });
    for (const name of ["a/1", "b/1"]) link(source, name, ".big", true);
    tarOf(source, [".big", "a", "b"]);
    expect(await sizesIn(source, "all.tar")).toEqual([
      `all.tar/a/1 ${size}`,
      `all.tar/b/1 ${size}`,
    ]);
  });

  test.each(["../b", ".gone", "out"])("is refused if a link leads to %s", async (target) => {
    using source = new InputFolder({ b: "two" });
    link(source, "out", target);
    using folder = new InputFolder({ "x.tar": tarOf(source, ["out", "b"]) });
    await expect(read(text(), folder)).rejects.toThrow("which is not in the archive");
  });

  test("gives a warning if it ends between two files", async () => {
    using source = new InputFolder({ a: "one", b: "two" });
    using folder = new InputFolder({ x: tarOf(source, ["a", "b"]).subarray(0, 1024) });
    const reader = openReader(text(), folder.split("x"));
    while (await reader.fill()) while (reader.next());
    expect(reader.warnings).toEqual([expect.stringContaining("x lacks the end of a tar archive")]);
  });

  test("may have any bytes after its end, up to the end of its record", async () => {
    using source = new InputFolder({ a: "one" });
    using folder = new InputFolder({ "x.tar": tarOf(source, ["a"]).fill("rest", 2048) });
    expect(await read(text(), folder)).toEqual(['x.tar/a: "one"']);
  });
});

describe("a zip archive", () => {
  const two = zipFile([
    { name: "a", content: "one" },
    { name: "b", content: "two" },
  ]);

  test("is read whole if its count of files has wrapped around", async () => {
    const hidden = Array.from({ length: 65_536 }, () => ({ name: ".h", content: "", method: 0 }));
    using folder = new InputFolder({ x: zipFile([...hidden, { name: "last", content: "1" }]) });
    expect(await read(text(), folder)).toEqual(['x/last: "1"']);
  });

  test("is read if its offsets have wrapped around", async () => {
    using folder = new InputFolder({});
    // The file has a hole of 4 GB, which takes no room on the disk. The second file follows it.
    const second = two.indexOf("PK\x03\x04", 1);
    const zip = Buffer.from(two);
    const directory = zip.indexOf("PK\x01\x02");
    const hole = 2 ** 32 - second;
    zip.writeUInt32LE(0, zip.lastIndexOf("PK\x01\x02") + 42);
    zip.writeUInt32LE(directory - second, zip.length - 6);
    const descriptor = openSync(folder.at("x"), "w");
    writeSync(descriptor, Buffer.from("PK\x03\x04"), 0, 4, 0);
    zip.writeUInt32LE(4, directory + 42);
    writeSync(descriptor, zip, 0, second, 4);
    writeSync(descriptor, zip, second, zip.length - second, second + hole);
    closeSync(descriptor);
    expect(await sizesIn(folder, "x")).toEqual(["x/a 3", "x/b 3"]);
  });

  test("may have bytes after its end, but not another archive", async () => {
    using padded = new InputFolder({ x: Buffer.concat([two, Buffer.from("\r\n")]) });
    expect(await read(text(), padded)).toEqual(['x/a: "one"', 'x/b: "two"']);
    using joined = new InputFolder({ x: Buffer.concat([two, two]) });
    await expect(read(text(), joined)).rejects.toThrow("joined from several zip archives");
  });

  test("may follow a program that unpacks it", async () => {
    using folder = new InputFolder({ "x.zip": Buffer.concat([Buffer.from("MZ\0\0"), two]) });
    expect(await read(text(), folder)).toEqual(['x.zip/a: "one"', 'x.zip/b: "two"']);
  });

  test("gives the files that the input names", async () => {
    const names = ["README.txt", "a.csv", "_b.csv", "d/c.csv", "d/.e.csv", "__MACOSX/._a.csv"];
    using folder = new InputFolder({
      "x.zip": zipFile(names.map((name) => ({ name, content: "1" }))),
      "folder.zip/other": "1",
    });
    const named = async (input: string) =>
      (await read(files(), folder, { inputs: [input] })).map((each) => each.slice(6, -5)).join(" ");
    expect(await named("x.zip/a.csv")).toBe("a.csv");
    expect(await named("x.zip/d")).toBe("d/c.csv");
    expect(await named("x*.zip/*.csv")).toBe("a.csv _b.csv");
    expect(await named("x.zip/**/[a-c].{csv,tsv}")).toBe("a.csv d/c.csv");
    await expect(named("x.zip/*.json")).rejects.toThrow('any input that matches "*.json" in');
    await expect(named("folder.zip/a")).rejects.toThrow("Cannot find the input");
    const bytes = await read(files({ as: "bytes" }), folder, { inputs: ["x.zip/a.csv"] });
    expect(bytes).toEqual(['x.zip/a.csv: {"0":49}']);
  });

  test("has a document as one bad record, and its message says how to leave it out", async () => {
    const zip = zipFile([
      { name: "a.pdf", content: "%PDF-1.7" },
      { name: "b", content: "two" },
    ]);
    using folder = new InputFolder({ "x.zip": zip });
    await expect(read(text(), folder)).rejects.toThrow("as in 'x.zip/*.csv'.");
    const lenient = await read(text(), folder, { isLenient: true });
    expect(lenient).toEqual([expect.stringContaining("x.zip"), 'x.zip/b: "two"']);
  });
});

describe("a file is refused", () => {
  test("if its files overlap", async () => {
    const zip = zipFile([
      { name: "a", content: "x".repeat(500), method: 0 },
      { name: "b", content: "" },
    ]);
    const second = zip.lastIndexOf("PK\x01\x02");
    zip.writeUInt32LE(500, second + 20);
    zip.writeUInt32LE(0, second + 42);
    using folder = new InputFolder({ x: zip });
    await expect(read(text(), folder)).rejects.toThrow("its files overlap each other");
  });

  test("if a name is too long, or all names are, or there are too many", async () => {
    using folder = new InputFolder({ x: zipFile([{ name: "a".repeat(4097), content: "" }]) });
    await expect(read(text(), folder)).rejects.toThrow("longer than 4,096 characters");
    const holdAll = (name: string) => () => {
      const names = new MemberNames(folder.file("x"), new LeftOutNames());
      for (let count = 0; count <= 1_000_000; count++) names.hold(name);
    };
    expect(holdAll("a".repeat(4000))).toThrow("more than 128,000,000 characters");
    expect(holdAll("a")).toThrow("more than 1,000,000 files");
  });

  test("if it has too many layers, or unpacks to too much", async () => {
    const pack = (bytes: Buffer, times: number): Buffer =>
      times === 0 ? bytes : pack(gzipSync(bytes), times - 1);
    const megabyte = gzipSync(Buffer.alloc(1 << 20, `${"a".repeat(1023)}\n`));
    const bomb = pack(Buffer.concat(Array.from({ length: 400 }, () => megabyte)), 2);
    using folder = new InputFolder({ bomb, five: pack(megabyte, 4), six: pack(megabyte, 5) });
    expect(await sizesIn(folder, "five")).toEqual(["five 1048576"]);
    await expect(sizesIn(folder, "six")).rejects.toThrow("packed more than 5 times");
    const reader = openReader(text(), folder.split("bomb"));
    let fills = 0;
    const reading = async () => {
      for (; await reader.fill(); fills++) while (reader.next());
    };
    await expect(reading()).rejects.toThrow("more than 100,000 times its size");
    reader.close();
    // The job has got only the first megabytes.
    expect(fills).toBeLessThan(200);
  });

  test.each([
    ["5d2a4d1804000000aabbccdd28b52ffd", "head -c 4 | zstd -dcf > dictionary"],
    ["28b52ffd23010203040501000061", "with zstd -d -D dictionary FILE"],
  ])("if it needs a dictionary of zstd: %s", async (hex, advice) => {
    using folder = new InputFolder({ "a.warc.zst": Buffer.from(hex, "hex") });
    await expect(read(text(), folder)).rejects.toThrow(advice);
  });
});

describe("a file whose size says nothing", () => {
  for (const path of ["/proc/filesystems", "/sys/devices/system/cpu/possible"]) {
    test.skipIf(!existsSync(path))(`is read whole: ${path}`, async () => {
      using folder = new InputFolder({});
      const content = readFileSync(path, "utf8");
      const name = path.split("/").at(-1);
      const inputs = [path];
      expect(await read(files(), folder, { inputs })).toEqual([
        `${name}: ${JSON.stringify(content)}`,
      ]);
      expect(await read(text(), folder, { inputs })).toHaveLength(content.split("\n").length - 1);
      expect(await read(files({ as: "bytes" }), folder, { inputs })).not.toEqual([`${name}: {}`]);
    });
  }
});

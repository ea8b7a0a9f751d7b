import { describe, expect, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { findInputFiles } from "./find-input-files.ts";
import { LeftOutNames } from "./left-out-names.ts";

async function find(folder: InputFolder, pattern: string) {
  const leftOut = new LeftOutNames();
  const files = await findInputFiles([pattern], folder.path, leftOut);
  return { names: files.map(({ name }) => name), hidden: leftOut.facts?.hidden ?? 0 };
}

const LEFT_BEHIND = [
  "2024_$folder$",
  "_SUCCESS",
  "_committed_4711",
  "_started_4711",
  "_spark_metadata/0",
  "_temporary/0/part",
  "Thumbs.db",
  "desktop.ini",
  "~$report.txt",
  "big.csv.crdownload",
  "copy.txt._COPYING_",
  "lost+found/x",
  "@eaDir/x",
];
const HIDDEN = [".DS_Store", "._a.txt", ".a.txt.swp", ".part-0.crc", ".keep", ".git/config"];
const COMPANIONS = ["a.txt~", "a.txt.~2~", "#a.txt#", "q.csv.metadata"];
/** Names that users may give to data. */
const DATA = ["$folder$", "2024.part", "a.tmp", "b~", "metadata", "notes.metadata", "x.crc"];

function folderOf(...names: string[]): InputFolder {
  return new InputFolder(Object.fromEntries(names.map((name) => [`in/${name}`, name])));
}

describe("a folder", () => {
  test("is read without the hidden files of programs, which are counted", async () => {
    using folder = folderOf("a.txt", "q.csv", ...LEFT_BEHIND, ...HIDDEN, ...COMPANIONS, ...DATA);
    const { names, hidden } = await find(folder, "in");
    expect(names).toEqual([...DATA, "a.txt", "q.csv"].sort());
    expect(hidden).toBe(LEFT_BEHIND.length + HIDDEN.length + COMPANIONS.length);
  });

  test("is read completely without such files", async () => {
    using folder = folderOf("a.txt", "b/c.txt");
    expect(await find(folder, "in")).toEqual({ names: ["a.txt", "b/c.txt"], hidden: 0 });
  });
});

describe("a pattern", () => {
  test("matches names that begin with _, and like a shell none that begin with a dot", async () => {
    using folder = folderOf("_Alignas.html", "a.html", ".b.html", "_sub/c.html", ".git/d.html");
    expect((await find(folder, "in/*.html")).names).toEqual(["_Alignas.html", "a.html"]);
    const all = ["_Alignas.html", "_sub/c.html", "a.html"];
    expect((await find(folder, "in/**/*.html")).names).toEqual(all);
    expect((await find(folder, "in/*")).names).toEqual(all);
    expect((await find(folder, "in/.*.html")).names).toEqual([".b.html"]);
    expect((await find(folder, "in/.git/*")).names).toEqual(["d.html"]);
    expect((await find(folder, "in/{.b,a}.html")).names).toEqual([".b.html", "a.html"]);
  });

  test("matches marker files only by their whole names", async () => {
    using folder = folderOf("2024_$folder$", "2024/a", "_SUCCESS", "_logs/x", "Thumbs.db", "b~");
    expect(await find(folder, "in/*")).toEqual({ names: ["2024/a", "b~"], hidden: 3 });
    expect((await find(folder, "in/**")).names).toEqual(["2024/a", "b~"]);
    expect((await find(folder, "in/2024*")).names).toEqual(["2024/a"]);
    expect((await find(folder, "in/_S*")).names).toEqual(["_SUCCESS"]);
    expect((await find(folder, "in/_*/*")).names).toEqual(["_logs/x"]);
    expect((await find(folder, "in/{Thumbs.db,x}")).names).toEqual(["Thumbs.db"]);
    expect((await find(folder, "in/*_$folder$")).names).toEqual(["2024_$folder$"]);
  });

  test("does not match an output that was renamed to begin with _", async () => {
    using folder = folderOf("a", "_out/part-0", "_out/_SUCCESS", "_old/b", "_all/1/_SUCCESS");
    folder.write("in/_all/1/part-0", "");
    for (const pattern of ["in/*", "in/**"]) {
      expect((await find(folder, pattern)).names, pattern).toEqual(["_old/b", "a"]);
    }
    expect(await find(folder, "in/[_a]*")).toEqual({ names: ["_old/b", "a"], hidden: 3 });
    expect((await find(folder, "in/_out/*")).names).toEqual(["part-0"]);
    expect((await find(folder, "in/_*/part-*")).names).toEqual(["_out/part-0"]);
  });

  test("that matches a folder ignores its hidden names", async () => {
    using folder = folderOf("a/1", "a/_2", "a/.3", "a/_b/4");
    expect(await find(folder, "in/*")).toEqual({ names: ["a/1"], hidden: 3 });
  });
});

import { expect, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { FolderTree } from "../stores/disk/folder-tree.ts";
import { KeyTree } from "./key-tree.ts";
import { LeftOutNames } from "./left-out-names.ts";
import { matchGlob } from "./match-glob.ts";
import { memberMatcher } from "./member-pattern.ts";

test("matchGlob: on macOS an accent matches in both Unicode forms, and names stay as on the disk", async () => {
  const one = (name: string) => name.normalize("NFC");
  const two = (name: string) => name.normalize("NFD");
  using folder = new InputFolder({ [two("cafés/été.txt")]: "", [one("cafés-2/été.txt")]: "" });
  const find = async (glob: string, platform: NodeJS.Platform) => {
    const tree = new FolderTree(folder.path);
    return [...(await matchGlob(tree, glob, new LeftOutNames(), platform))].sort();
  };
  const both = [two("cafés/été.txt"), one("cafés-2/été.txt")].sort();
  for (const glob of ["café*/ét*.txt", "café*", "**/été.txt"]) {
    expect(await find(one(glob), "darwin"), glob).toEqual(both);
    expect(await find(two(glob), "darwin"), glob).toEqual(both);
  }
  expect(await find(one("café*/ét*.txt"), "linux")).toEqual([one("cafés-2/été.txt")]);
});

test.each([
  ["m{1..12}.txt", ["m1.txt", "m10.txt", "m9.txt"]],
  ["m{10..9}.txt", ["m10.txt", "m9.txt"]],
  ["m{1..13..4}.txt", ["m1.txt", "m13.txt", "m9.txt"]],
  ["m{01..12}.txt", ["m01.txt", "m10.txt"]],
  ["m{0..9999}.txt", ["m1.txt", "m10.txt", "m13.txt", "m9.txt"]],
  ["* (copy).txt", ["x (copy).txt"]],
  ["**/*.csv{,.gz}", ["a.csv", "b.csv.gz"]],
  ["{.a,a}.csv", [".a.csv", "a.csv"]],
])("%s matches as in a shell, in a folder and in an archive", async (glob, expected) => {
  const numbered = ["1", "01", "9", "10", "13"].map((it) => `m${it}.txt`);
  const others = ["x (copy).txt", "y copy.txt", "a.csv", "b.csv.gz", ".a.csv", ".old/a.csv"];
  const names = [...numbered, ...others].sort();
  using folder = new InputFolder(Object.fromEntries(names.map((name) => [name, ""])));
  const found = await matchGlob(new FolderTree(folder.path), glob, new LeftOutNames());
  expect(found.sort()).toEqual(expected);
  expect(names.filter((name) => memberMatcher(glob)(name) > 0)).toEqual(expected);
});

test.each([
  ["*/", ["sub/a.txt", "sub/in/b.txt"]],
  ["**/in/", ["sub/in/b.txt"]],
  ["**/", ["in", "sub/a.txt", "sub/in/b.txt"]],
])("%s matches only folders, and reads all their files", async (glob, expected) => {
  const tree = new KeyTree(["in", "sub/a.txt", "sub/in/b.txt"]);
  expect((await matchGlob(tree, glob, new LeftOutNames())).sort()).toEqual(expected);
});

test.each(["**", "**/*.txt", "*"])("%s matches names with line breaks", async (glob) => {
  const names = ["\n.txt", "a\nb.txt", "c\r/d\u2028.txt"];
  expect((await matchGlob(new KeyTree(names), glob, new LeftOutNames())).sort()).toEqual(names);
});

test.each(["{a,../b}", "{1..10001}"])("matchGlob refuses %s", async (glob) => {
  using folder = new InputFolder({});
  const found = matchGlob(new FolderTree(folder.path), glob, new LeftOutNames());
  await expect(found).rejects.toMatchObject({ code: "USAGE" });
});

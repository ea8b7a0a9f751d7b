import { expect, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { FolderTree } from "../stores/disk/folder-tree.ts";
import { LeftOutNames } from "./left-out-names.ts";
import { matchGlob } from "./match-glob.ts";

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

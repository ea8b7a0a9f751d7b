import { linkSync, mkdirSync, symlinkSync } from "node:fs";
import { expect, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { findInputFiles } from "./find-input-files.ts";
import { LeftOutNames } from "./left-out-names.ts";

/** The names that patterns find, and what `LeftOutNames` recorded. */
async function find(folder: InputFolder, ...patterns: string[]) {
  const leftOut = new LeftOutNames();
  const files = await findInputFiles(patterns, folder.path, leftOut);
  const { links = 0, examples = [] } = leftOut.facts ?? {};
  return { names: files.map(({ name }) => name), links, examples, warnings: leftOut.warnings };
}

test("a log and a link beside it count once, with the name of the log", async () => {
  using folder = new InputFolder({ "in/server.INFO.2024": "x", "in/a/other": "y" });
  symlinkSync("server.INFO.2024", folder.at("in/server.INFO"));
  symlinkSync("../server.INFO", folder.at("in/a/chained"));
  for (const pattern of ["in", "in/*", "in/**"]) {
    const { names, links, examples } = await find(folder, pattern);
    expect(names, pattern).toEqual(["a/other", "server.INFO.2024"]);
    expect(links).toBe(2);
    expect(examples).toEqual(["a/chained", "server.INFO"]);
  }
  // A file that only the link matches is found.
  expect((await find(folder, "in/*INFO")).names).toEqual(["server.INFO"]);
});

test("a link that was copied as a text file counts as a link", async () => {
  using folder = new InputFolder({
    "in/app.1.log": "data\n",
    "in/app.log": "app.1.log",
    "in/latest": "app.log",
    "in/note": "app.2.log",
    "in/with-newline": "app.1.log\n",
    "in/deep/app.log": "app.1.log",
    // They name each other, so neither is a link.
    "in/x.txt": "y.txt",
    "in/y.txt": "x.txt",
    // Words, and the file's own name.
    "in/a": "b",
    "in/b": "a",
    "in/self.txt": "self.txt",
  });
  const { names, links, examples } = await find(folder, "in");
  expect([links, examples]).toEqual([2, ["app.log", "latest"]]);
  expect(names).toEqual(
    ["a", "app.1.log", "b", "deep/app.log", "note", "self.txt", "with-newline", "x.txt"].concat(
      "y.txt",
    ),
  );
  expect((await find(folder, "in/app.log")).names).toEqual(["app.log"]);
});

test("several links to a file elsewhere count once, with the first name", async () => {
  using folder = new InputFolder({ "store/1.log": "x", "in/z": "z" });
  for (const name of ["b", "a", "c"]) symlinkSync("../store/1.log", folder.at(`in/${name}`));
  expect((await find(folder, "in")).names).toEqual(["a", "z"]);
});

test("a link to a folder beside it is ignored", async () => {
  using folder = new InputFolder({ "in/2024/a": "a", "in/2024/deep/b": "b", "in/2023/a": "a" });
  symlinkSync("2024", folder.at("in/1-latest"));
  symlinkSync("2024/deep", folder.at("in/deep"));
  const names = ["2023/a", "2024/a", "2024/deep/b"];
  expect(await find(folder, "in")).toMatchObject({ names, links: 2 });
  expect((await find(folder, "in/*")).names).toEqual(names);
  expect((await find(folder, "in/**")).names).toEqual(names);
  expect((await find(folder, "in/1-latest/*")).names).toEqual(["a", "deep/b"]);
});

test("folders that link to each other are each read once", async () => {
  using folder = new InputFolder();
  const count = 24;
  for (let index = 0; index < count; index++) folder.write(`in/${index}/f`, String(index));
  for (let index = 0; index < count; index++) {
    mkdirSync(folder.at(`in/${index}/links`));
    // By paths alone there would be 2^24 ways.
    for (let to = index + 1; to < count; to++) {
      symlinkSync(`../../${to}`, folder.at(`in/${index}/links/${to}`));
    }
  }
  expect((await find(folder, "in")).names.length).toBe(count);
});

test("a file with several names counts once in each folder", async () => {
  using folder = new InputFolder({ "in/access.2024": "x", "in/other": "x" });
  linkSync(folder.at("in/access.2024"), folder.at("in/access"));
  mkdirSync(folder.at("in/backup"));
  linkSync(folder.at("in/access.2024"), folder.at("in/backup/access.2024"));
  for (const pattern of ["in", "in/*"]) {
    const { names, links, examples } = await find(folder, pattern);
    expect(names).toEqual(["access", "backup/access.2024", "other"]);
    expect([links, examples]).toEqual([1, ["access.2024"]]);
  }
});

test("a file that several inputs contain is read for each, and the run reports that", async () => {
  using folder = new InputFolder({ "in/a": "a", "in/b": "b" });
  symlinkSync("a", folder.at("in/latest"));
  const twice = await find(folder, "in", "in/a", "in/b");
  expect(twice.names).toEqual(["a", "b", "a", "b"]);
  expect(twice.warnings).toEqual([
    expect.stringContaining(
      `2 files are named by more than one input, and read for each of them: `,
    ),
  ]);
  // The inputs that a shell makes from `in/*`.
  const written = await find(folder, "in/a", "in/b", "in/latest");
  expect(written.names).toEqual(["a", "b", "latest"]);
  expect(written.warnings).toEqual([expect.stringContaining(`them: ${folder.at("in/latest")}.`)]);
  expect((await find(folder, "in/a", "in/b")).warnings).toEqual([]);
});

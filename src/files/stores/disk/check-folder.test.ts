import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { errorOf, OutputFolder } from "../../../../test/support/output-folder.ts";

let folder: OutputFolder;
beforeEach(() => {
  folder = new OutputFolder();
});
afterEach(() => folder.remove());

describe("OutputCommitter.check", () => {
  test("accepts an empty folder, and a missing one without parents", () => {
    void folder.committer().check([]);
    void folder.committer({ output: join(folder.around, "a", "b", "c") }).check([]);
    mkdirSync(folder.path);
    void folder.committer().check([]);
    expect(readdirSync(folder.around)).toEqual(["out"]);
  });

  test("refuses a folder with data, names some of it and says what to do", () => {
    mkdirSync(folder.path);
    for (const name of ["d", "a", "c", "b"]) writeFileSync(join(folder.path, name), "");
    const error = errorOf(() => folder.committer().check([]));
    expect(error.code).toBe("OUTPUT_EXISTS");
    expect(error.message).toBe(
      `The output folder ${folder.path} holds data (4 entries: a, b, c, ...). ` +
        "Choose another, or pass --overwrite to replace it when the job succeeds.",
    );
  });

  test("counts a hidden file as data", () => {
    mkdirSync(folder.path);
    writeFileSync(join(folder.path, ".hidden"), "");
    const error = errorOf(() => folder.committer().check([]));
    expect(error.message).toContain("(1 entry: .hidden)");
  });

  test("refuses a file, and a path below a file", () => {
    writeFileSync(folder.path, "");
    const file = errorOf(() => folder.committer({ overwrite: true }).check([]));
    expect(file.code).toBe("USAGE");
    expect(file.message).toContain(`${folder.path} is a file, and the output is a folder`);
    const below = errorOf(() =>
      folder.committer({ output: join(folder.path, "x", "y") }).check([]),
    );
    expect(below.message).toContain(
      `Cannot write to ${join(folder.path, "x", "y")}: ${folder.path} is a file`,
    );
  });

  test("refuses the root of the file system", () => {
    const error = errorOf(() => folder.committer({ output: "/", overwrite: true }).check([]));
    expect([error.code, error.message]).toEqual([
      "USAGE",
      "Cannot write to /: it is the root of the file system. Name a folder.",
    ]);
  });

  test("with overwrite, refuses the current folder and those above it", () => {
    folder.runJob("old");
    mkdirSync(join(folder.path, "below"));
    for (const cwd of [folder.path, join(folder.path, "below")]) {
      const error = errorOf(() => folder.committer({ overwrite: true, cwd }).check([]));
      expect(error.code).toBe("USAGE");
      expect(error.message).toContain("the folder that you are in is there or below");
    }
    void folder.committer({ overwrite: true, cwd: folder.around }).check([]);
  });

  test("with overwrite, refuses a folder that is or contains an input, also through links", () => {
    folder.runJob("old");
    const link = join(folder.around, "link");
    symlinkSync(folder.path, link);
    for (const input of [
      join(folder.path, "part-00000"),
      folder.path,
      join(link, "part-00000"),
      link,
    ]) {
      const error = errorOf(() =>
        folder.committer({ overwrite: true }).check(["elsewhere", input]),
      );
      expect(error.code).toBe("USAGE");
      expect(error.message).toContain(`it holds the input ${input}, which would be lost`);
    }
    // Paths that are not UTF-8 are URLs.
    for (const name of ["caf%E9", "caf%E9/a.txt"]) {
      const input = `file://${folder.path}/${name}`;
      const error = errorOf(() => folder.committer({ overwrite: true }).check([input]));
      expect(error.message).toContain(`it holds the input ${input}, which would be lost`);
    }
    void folder.committer({ overwrite: true }).check([folder.around, `${folder.path}-2`]);
    void folder.committer({ overwrite: true }).check([`file://${folder.around}/caf%E9`]);
  });

  test("refuses a name in which Node has replaced bytes, unless the folder really has that name", () => {
    const output = join(folder.around, "caf\ufffd", "out");
    const error = errorOf(() => folder.committer({ output }).check([]));
    expect([error.code, error.message]).toEqual([
      "USAGE",
      expect.stringContaining("a name in its path is not UTF-8"),
    ]);
    mkdirSync(join(folder.around, "caf\ufffd"));
    void folder.committer({ output }).check([]);
  });

  test("with overwrite, refuses a folder that contains the job's code", () => {
    folder.runJob("old");
    const source = join(folder.path, "job.ts");
    const check = () => folder.committer({ overwrite: true }).check([], () => ["/gone.ts", source]);
    void check();
    writeFileSync(source, "");
    const error = errorOf(check);
    expect(error.code).toBe("USAGE");
    expect(error.message).toContain(`it holds the job's code, ${source}, which would be lost`);
  });

  test("with overwrite, refuses the user's home folder and those above it", () => {
    const home = process.env.HOME;
    process.env.HOME = join(folder.path, "me");
    try {
      mkdirSync(join(folder.path, "me", "photos"), { recursive: true });
      for (const output of [folder.path, join(folder.path, "me")]) {
        const error = errorOf(() => folder.committer({ output, overwrite: true }).check([]));
        expect(error.code).toBe("USAGE");
        expect(error.message).toContain("it holds your home folder");
      }
    } finally {
      process.env.HOME = home;
    }
  });
});

import {
  appendFileSync,
  chmodSync,
  linkSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { splitOf } from "../../../test/support/input-bytes.ts";
import { InputFolder } from "../../../test/support/input-folder.ts";
import type { InputFile, InputFormat, Split } from "../../api/input.ts";
import { SheafError } from "../../base/error.ts";
import { planInput } from "../../engine/plan/input/plan-input.ts";
import { planSplits } from "../../engine/plan/input/plan-splits.ts";
import { fixedRecords } from "../../formats/fixed-records/fixed-records.ts";
import { ndjson } from "../../formats/json/ndjson.ts";
import { text } from "../../formats/text/text.ts";
import { files } from "../../formats/whole-files/files.ts";
import { openSource } from "./open-source.ts";

const formats: InputFormat<unknown, unknown>[] = [
  text(),
  text({ as: "bytes" }),
  fixedRecords({ bytes: 10 }),
  files(),
];

/** Reads a split to its end, doing something to its file after the first block. */
async function readToEnd(
  format: InputFormat<unknown, unknown>,
  split: Split,
  meanwhile: () => void = () => {},
): Promise<void> {
  const reader = format.open(split);
  try {
    await reader.fill();
    meanwhile();
    do {
      while (reader.next());
    } while (await reader.fill());
  } finally {
    reader.close();
  }
}

/** Reads a split in the same way, and returns the error at the end. */
async function readMeanwhile(...call: Parameters<typeof readToEnd>): Promise<SheafError> {
  try {
    await readToEnd(...call);
  } catch (error) {
    if (error instanceof SheafError) return error;
    throw error;
  }
  throw new Error("It did not fail.");
}

describe("an input file that differs from the plan", () => {
  const content = `${"x".repeat(9)}\n`.repeat(300_000);

  test.each(formats.slice(0, 3))(
    "is INPUT_CHANGED if it grows while $name reads it, and the plan has no fingerprint",
    async (format) => {
      using folder = new InputFolder({ a: content });
      const failure = await readMeanwhile(format, folder.split("a"), () => {
        appendFileSync(folder.at("a"), "more");
      });
      expect(failure.code).toBe("INPUT_CHANGED");
      expect(failure.message).toBe(
        `Cannot trust what was read from ${folder.at("a")}: it had ` +
          "2.9 MB (3,000,000 bytes) when the job was planned and has 2.9 MB (3,000,004 bytes) now. " +
          "Run the job again when nothing changes its input. Appending to its files is allowed.",
      );
    },
  );

  test.each(
    formats
      .slice(0, 3)
      .flatMap((format) =>
        [2_000_000, 1000].map((bytes) => ({ name: format.name, format, bytes })),
      ),
  )("is INPUT_CHANGED when it is cut to $bytes while read by $name", async ({ format, bytes }) => {
    using folder = new InputFolder({ a: content });
    const cut = () => truncateSync(folder.at("a"), bytes);
    const failure = await readMeanwhile(format, folder.split("a"), cut);
    expect(failure).toMatchObject({ code: "INPUT_CHANGED", data: { bytes } });
  });

  test.each(formats)(
    "is INPUT_CHANGED if it was changed before $name opened it",
    async (format) => {
      using folder = new InputFolder({ a: content });
      const split = folder.split("a");
      utimesSync(folder.at("a"), 1, 1);
      const failure = await readMeanwhile(format, split, () => {});
      expect(failure.code).toBe("INPUT_CHANGED");
      expect(failure.message).toContain("it was written to.");
    },
  );

  test("is INPUT_CHANGED if another file with its size and time has replaced it", async () => {
    using folder = new InputFolder({ a: content, b: content.replaceAll("x", "y") });
    for (const name of ["a", "b"]) utimesSync(folder.at(name), 1, 1);
    const [file] = await folder.find("a");
    renameSync(folder.at("b"), folder.at("a"));
    // All of this may take less than a tick of the file system's clock.
    while (statSync(folder.at("a")).ctimeMs === file!.inodeChangedMs) {
      chmodSync(folder.at("a"), 0o600);
    }
    const failure = await readMeanwhile(text(), splitOf(file!));
    expect(failure.code).toBe("INPUT_CHANGED");
    expect(failure.message).toContain("another file took its place.");
  });

  test.each([
    ["emptied and written anew, and is longer by now", (path: string) => writeFileSync(path, "y")],
    ["replaced by a longer one", (path: string) => rmSync(path)],
  ])("is INPUT_CHANGED when it was %s", async (_how, begin) => {
    using folder = new InputFolder({ a: content });
    const [file] = await planInput(["a"], folder.path);
    begin(folder.at("a"));
    appendFileSync(folder.at("a"), content.replaceAll("x", "y"));
    appendFileSync(folder.at("a"), "more\n");
    const failure = await readMeanwhile(text(), splitOf(file!));
    expect(failure.code).toBe("INPUT_CHANGED");
    expect(failure.message).toMatch(/ was overwritten\.|: another file took its place: it had /);
  });

  test("is INPUT_CHANGED if a longer file that differs only in its middle has replaced it", async () => {
    const other = `${content.slice(0, 1_500_000)}y${content.slice(1_500_001)}more\n`;
    using folder = new InputFolder({ a: content, b: other });
    const [file] = await planInput(["a"], folder.path);
    renameSync(folder.at("b"), folder.at("a"));
    while (statSync(folder.at("a")).ctimeMs === file!.inodeChangedMs) {
      chmodSync(folder.at("a"), 0o600);
    }
    const failure = await readMeanwhile(text(), splitOf(file!));
    expect(failure.message).toContain("another file took its place");
  });

  test("is INPUT_CHANGED if a line in its middle has become longer", async () => {
    using folder = new InputFolder({ a: content });
    const [file] = await planInput(["a"], folder.path);
    folder.write("a", `${content.slice(0, 1_500_000)}more${content.slice(1_500_000)}`);
    expect((await readMeanwhile(text(), splitOf(file!))).code).toBe("INPUT_CHANGED");
  });

  test("is INPUT_MISSING if it was removed", async () => {
    using folder = new InputFolder({ a: "a" });
    const split = folder.split("a");
    rmSync(folder.at("a"));
    const failure = await readMeanwhile(text(), split, () => {});
    expect(failure.code).toBe("INPUT_MISSING");
    expect(failure.message).toContain("it was there when the job was planned and is gone now");
  });
});

/** The records of a split, as strings. */
async function recordsOf(format: InputFormat<unknown, unknown>, split: Split): Promise<string[]> {
  const reader = format.open(split);
  const records: string[] = [];
  while (await reader.fill()) while (reader.next()) records.push(String(reader.value));
  reader.close();
  return records;
}

describe("an input file that grows", () => {
  const growing = [text(), text({ as: "bytes" }), ndjson(), files(), fixedRecords({ bytes: 3 })];

  test.each(growing)("is read by $name up to its planned end", async (format) => {
    // The last line is incomplete, but may be a valid record.
    using folder = new InputFolder({ a: "11\n22\n333" });
    const [file] = await planInput(["a"], folder.path);
    const before = await recordsOf(format, splitOf(file!));
    appendFileSync(folder.at("a"), "4\n5\n");
    expect(await recordsOf(format, splitOf(file!))).toEqual(before);
    appendFileSync(folder.at("a"), "6\n".repeat(100_000));
    expect(await recordsOf(format, splitOf(file!))).toEqual(before);
  });

  test("has the same records in any splits, whenever these are read", async () => {
    const lines = fc.array(fc.stringMatching(/^[a-z]{0,9}$/), { minLength: 1, maxLength: 30 });
    const sizes = fc.integer({ min: 1, max: 50 });
    await fc.assert(
      fc.property(lines, sizes, fc.string(), async (all, splitBytes, more) => {
        const content = all.join("\n");
        using folder = new InputFolder({ a: content });
        const planned = await planInput(["a"], folder.path);
        const plan = { splittable: true, splitBytes, slots: 1 };
        const records: string[] = [];
        for (const split of planSplits(planned, plan)) {
          records.push(...(await recordsOf(text(), split)));
          appendFileSync(folder.at("a"), more);
        }
        expect(records).toEqual(
          content
            .replace(/\n$/, "")
            .split("\n")
            .slice(0, content === "" ? 0 : undefined),
        );
      }),
      { numRuns: 50 },
    );
  });

  test("while it is read causes no failure", async () => {
    using folder = new InputFolder({ a: "line\n".repeat(1_000_000) });
    const [file] = await planInput(["a"], folder.path);
    await readToEnd(text(), splitOf(file!), () => appendFileSync(folder.at("a"), "more"));
  });
});

describe("an input file with the planned bytes", () => {
  // As FAT, some SMB servers, and file systems with steps of 100 ns store it.
  test.each([
    ["even seconds", (ms: number) => Math.floor(ms / 2000) * 2000],
    ["the next even second", (ms: number) => Math.ceil(ms / 2000) * 2000],
    ["seconds", (ms: number) => Math.floor(ms / 1000) * 1000],
    ["milliseconds", (ms: number) => Math.floor(ms)],
    ["steps of 100 ns", (ms: number) => Math.floor(ms * 10_000) / 10_000],
  ])("may have its time in %s on another mount", async (_steps, rounded) => {
    using folder = new InputFolder({ a: "a" });
    const [file] = await planInput(["a"], folder.path);
    const { inode: _inode, inodeChangedMs: _time, ...sent } = file!;
    const modifiedMs = rounded(sent.modifiedMs);
    await readToEnd(text(), splitOf({ ...sent, modifiedMs }));
  });

  test("is found to differ even if a coarse clock gives it the same time", async () => {
    using folder = new InputFolder({ a: "a" });
    utimesSync(folder.at("a"), 1000, 1000);
    const [{ inode: _inode, inodeChangedMs: _time, ...sent }] = (await planInput(
      ["a"],
      folder.path,
    )) as [InputFile];
    folder.write("a", "b");
    utimesSync(folder.at("a"), 1000, 1000.5);
    expect((await readMeanwhile(text(), splitOf(sent))).code).toBe("INPUT_CHANGED");
  });

  test("may have other permissions and more names", async () => {
    using folder = new InputFolder({ a: "a" });
    const [file] = await folder.find("a");
    chmodSync(folder.at("a"), 0o600);
    linkSync(folder.at("a"), folder.at("b"));
    await readToEnd(text(), splitOf(file!));
  });

  test("may be replaced after it was opened", async () => {
    using folder = new InputFolder({ a: "a\n".repeat(1_000_000), b: "b" });
    const [file] = await folder.find("a");
    await readToEnd(text(), splitOf(file!), () => renameSync(folder.at("b"), folder.at("a")));
  });

  test("may have another inode, as on file systems that invent them", async () => {
    using folder = new InputFolder({ a: "a" });
    const [file] = await folder.find("a");
    await readToEnd(text(), splitOf({ ...file!, inode: 1 }));
  });
});

test("a file that the system refuses to read is INPUT_UNREADABLE, with the reason", () => {
  using folder = new InputFolder({ "a/b": "b" });
  const file = { ...folder.file("a/b"), path: folder.at("a/b/c") };
  expect(() => openSource(file, 0)).toThrow(
    `Cannot read ${file.path}: not a directory (ENOTDIR). Check that it can be opened`,
  );
  const asFile = { ...folder.file("a"), compression: "none" as const };
  const source = openSource(asFile, 0);
  expect(() => source.read(Buffer.alloc(10), 0, 10)).toThrow(
    "illegal operation on a directory (EISDIR)",
  );
  source.close();
});

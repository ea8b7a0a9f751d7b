/**
 * Broken files among many intact ones: `--skip-bad-records` skips each broken file completely, and
 * `_bad/` names it.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as zlib from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { jobFile, RunFolder, type RunResult } from "./support/run-folder.ts";

const { gzipSync } = zlib;
const LINES = jobFile({
  definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map({ offset }, line, emit, { count }) {
    count("lines");
    emit(line, offset);
    if (line === "exit") process.exit(1);
  },
  reduce(_key, values, emit) { for (const v of values) emit(v); },`,
});
const WORDS = "a few words on a line of a log\n";

interface BadLine {
  readonly file: string;
  readonly error: string;
  readonly [more: string]: unknown;
}

function badLinesOf({ result }: RunResult): BadLine[] {
  const folder = join(result.output, "_bad");
  return readdirSync(folder)
    .sort()
    .flatMap((name) => readFileSync(join(folder, name), "utf8").split("\n").slice(0, -1))
    .map((line) => JSON.parse(line) as BadLine);
}

/** A file that is damaged in the middle, after many readable lines. */
function damaged(): Buffer {
  const bytes = Buffer.from(gzipSync(Array.from({ length: 90_000 }, (_, i) => `${i}\n`).join("")));
  bytes.fill(0xff, bytes.length - 1000, bytes.length - 900);
  return bytes;
}

describe("a broken file", () => {
  const whole = gzipSync(WORDS.repeat(50));
  const broken: Readonly<Record<string, Uint8Array>> = {
    "in/10-bytes.gz": whole.subarray(0, 10),
    "in/checksum.gz": Buffer.concat([whole.subarray(0, -8), Buffer.alloc(8)]),
    "in/cut.gz": gzipSync(Buffer.from(WORDS.repeat(50_000))).subarray(0, -20),
    "in/damaged.gz": damaged(),
    "in/empty.gz": Buffer.alloc(0),
    "in/no-gzip.gz": Buffer.from(`\0\x01${WORDS}`),
  };
  const good = { "in/a.txt": WORDS, "in/b.gz": whole, "in/x.gz": whole, "in/z.txt": WORDS };

  test("is skipped with all its readable records, and named with the cause", async () => {
    using folder = new RunFolder({ "job.ts": LINES, ...good, ...broken });
    const ran = await folder.run({ skipBadRecords: 6 });
    const names = Object.keys(broken).map((name) => folder.at(name));
    const bad = badLinesOf(ran);
    expect(bad.map(({ file }) => file).sort()).toEqual(names);
    for (const { error, file, ...rest } of bad) {
      expect(error).toContain(`Cannot decompress ${file} as gzip: `);
      expect(rest).toEqual({
        phase: "map",
        task: expect.any(Number),
        offset: 0,
        excerpt: "(the whole file)",
      });
    }
    expect(ran.result.skippedRecords).toBe(6);
    expect(ran.result.counters.user).toEqual({ lines: 102 });
    expect(ran.result.counters.task.MAP_SKIPPED_RECORDS).toBe(6);
    const sizes = Object.values({ ...good, ...broken }).map((content) => content.length);
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    expect(ran.result.counters.task.MAP_INPUT_BYTES).toBe(bytes);
    using clean = new RunFolder({ "job.ts": LINES, ...good });
    expect(ran.parts).toEqual((await clean.run({ inline: true })).parts);
  });

  test("above the limit fails the run, and the message names it and the remedy", async () => {
    using folder = new RunFolder({ "job.ts": LINES, ...good, ...broken });
    const { error } = await folder.fail({ skipBadRecords: 5, slots: 1 });
    expect(error.code).toBe("TOO_MANY_BAD_RECORDS");
    expect(error.message).toContain("Cannot decompress ");
    expect(error.message).toContain("The record: (the whole file)\n  in ");
    expect(error.message).toContain("Raise --skip-bad-records");
    const strict = await folder.fail();
    expect(strict.error.code).toBe("INPUT_CORRUPT");
    expect(strict.error.message).toContain(
      "To skip such files, pass --skip-bad-records N: each counts as one record, and " +
        "_bad/ of the output names it.",
    );
  });

  test("is ignored by a sample for range()", async () => {
    const source = LINES.replace("  reduce(", "  partition: range(),\n  reduce(");
    using folder = new RunFolder({ "job.ts": source, ...good, ...broken });
    using clean = new RunFolder({ "job.ts": source, ...good });
    const ran = await folder.run({ skipBadRecords: 6 });
    expect(ran.parts.join("")).toEqual((await clean.run({ inline: true })).parts.join(""));
    expect((await folder.run({ skipBadRecords: 6, slots: 1 })).parts).toEqual(ran.parts);
  });

  test("does not change which other bad records are skipped", async () => {
    const lines = (...all: string[]) => gzipSync(`${all.join("\n")}\n`);
    const file = fc.record({
      name: fc.constantFrom("txt", "gz"),
      lines: fc.array(fc.constantFrom("a", "b", "c", "d", "exit"), { minLength: 1, maxLength: 4 }),
      isBroken: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.array(file, { minLength: 2, maxLength: 6 }), async (files) => {
        using folder = new RunFolder({ "job.ts": LINES });
        using clean = new RunFolder({ "job.ts": LINES });
        let bad = 0;
        for (const [i, { name, lines: all, isBroken }] of files.entries()) {
          const path = `in/${i}.${name}`;
          const stored = name === "gz" ? lines(...all) : Buffer.from(`${all.join("\n")}\n`);
          const isLeftOut = isBroken && name === "gz";
          folder.write(path, isLeftOut ? stored.subarray(0, -1) : stored);
          bad += isLeftOut ? 1 : all.filter((line) => line === "exit").length;
          // The good lines keep their offsets.
          const kept = isLeftOut ? [] : all.map((line) => (line === "exit" ? "----" : line));
          clean.write(path, name === "gz" ? lines(...kept) : `${kept.join("\n")}\n`);
        }
        const ran = await folder.run({ skipBadRecords: 100, splitBytes: 1 << 20, slots: 1 });
        expect(ran.result.skippedRecords).toBe(bad);
        clean.write("job.ts", LINES.replace('count("lines");', "if (!/^\\w/.test(line)) return;"));
        expect(ran.parts).toEqual((await clean.run({ inline: true })).parts);
      }),
      { numRuns: 8 },
    );
  });

  test("may be too long for a format of whole files", async () => {
    const source = jobFile({
      definition: `  input: files({ fileBytesMax: 100 }),
  intermediate: { key: string(), value: int() },
  map(path, content, emit) { emit(path, content.length); },
  reduce: sum,`,
    });
    using folder = new RunFolder({ "job.ts": source, ...good, ...broken });
    const { error } = await folder.fail({ inputs: [folder.at("in/b.gz")] });
    expect(error.message).toContain("Larger files are read in pieces, with text(), ndjson() or");
    expect(error.message).toContain(
      "To skip a whole file when its record fails, pass --skip-bad-records",
    );
    const ran = await folder.run({ skipBadRecords: 8, partitions: 1 });
    expect(ran.text).toBe("a.txt\t31\nz.txt\t31\n");
    expect(badLinesOf(ran)).toHaveLength(8);
  });
});

describe("a file that the format refuses is one bad record, in however many splits", () => {
  const rows = (head: string) => `${head}\n${"Oslo,3\n".repeat(1000)}`;

  test.each([
    [
      "csv()",
      'csv({ columns: { city: "string", n: "int" } })',
      rows("place,x"),
      'no column "city"',
    ],
    [
      "text()",
      'text({ encoding: "latin1" })',
      Buffer.from("\uFEFFa\n".repeat(1000), "utf16le"),
      "UTF-16",
    ],
  ])("%s", async (_name, input, refused, why) => {
    const source = jobFile({
      definition: `  input: ${input},
  intermediate: { key: string(), value: int() },
  map({ path }, _row, emit) { emit(path, 1); },
  reduce: sum,`,
    });
    const good = rows("city,n");
    const files = { "in/a.csv": refused, "in/b.csv": good, "in/c.csv": refused, "in/d.csv": good };
    using folder = new RunFolder({ "job.ts": source, ...files });
    const alone = await folder.run({ inputs: [folder.at("in/b.csv"), folder.at("in/d.csv")] });
    for (const splitBytes of [1 << 20, 1024]) {
      const ran = await folder.run({ skipBadRecords: 2, splitBytes, partitions: 1 });
      expect(ran.text).toBe(alone.text);
      const bad = badLinesOf(ran);
      expect(bad.map(({ file }) => file).sort()).toEqual([
        folder.at("in/a.csv"),
        folder.at("in/c.csv"),
      ]);
      for (const { error } of bad) expect(error).toContain(why);
    }
    const { error } = await folder.fail({ skipBadRecords: 1 });
    expect(error.message).toContain(why);
  });

  test("unless it refuses all: then the job does not fit its input", async () => {
    const source = LINES.replace("text()", 'csv({ columns: { city: "string" } })');
    using folder = new RunFolder({
      "job.ts": source,
      "in/a.csv": rows("x,y"),
      "in/b.csv": rows("y,z"),
    });
    const { error } = await folder.fail({ skipBadRecords: 100 });
    expect(error.message).toContain('it has no column "city"');
  });
});

test("a large intact file is read with all its lines after its check", async () => {
  const count = 600_000;
  const text = Array.from({ length: count }, (_, i) => `${i} is a line of a file\n`).join("");
  const source = LINES.replace("emit(line, offset);", 'emit("sum", Number.parseInt(line));');
  using folder = new RunFolder({ "job.ts": source, "in/a.gz": gzipSync(text) });
  const ran = await folder.run({ skipBadRecords: 1, partitions: 1 });
  expect(ran.result.counters.user).toEqual({ lines: count });
  expect(ran.result.skippedRecords).toBe(0);
  expect(readdirSync(ran.result.output)).not.toContain("_bad");
});

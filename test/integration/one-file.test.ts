/**
 * Outputs that are one file, or standard output: the parts in their order, whole or not at all. A
 * folder stays a folder for the formats that always wrote one.
 */

import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { gunzipSync } from "node:zlib";
import { type RunOptions, run } from "sheaf";
import { describe, expect, test } from "vitest";
import { errorFrom } from "../support/input-bytes.ts";
import { SHEAF_PROGRAM, sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const job = (output: string, more = ""): string => `
import { csvOutput, defineJob, identity, int, jsonOutput, range, string, text, textOutput } from "sheaf";
${more}
export default defineJob({
  input: text(),
  intermediate: { key: int(), value: string() },
  partition: range(),
  map(_position, line, emit) { if (line !== "") emit(Number(line), "n" + line); },
  reduce: identity,
  output: ${output},
});
`;
const CSV = 'csvOutput({ columns: ["n", "text"] })';
const NUMBERS = Array.from({ length: 400 }, (_, i) => (i * 7919) % 400);
const SORTED = Array.from({ length: 400 }, (_, i) => i);
const SORTED_CSV = `n,text\n${SORTED.map((n) => `${n},n${n}\n`).join("")}`;

function folderWith(output: string, input = `${NUMBERS.join("\n")}\n`, more = ""): RunFolder {
  return new RunFolder({ "job.ts": job(output, more), "in/a.txt": input });
}

async function runInto(folder: RunFolder, output: string, more: Partial<RunOptions> = {}) {
  const [inputs, cwd] = [[folder.at("in")], folder.path];
  return await run(folder.at("job.ts"), { inputs, output, cwd, partitions: 3, slots: 2, ...more });
}

const beside = (folder: RunFolder): string[] =>
  readdirSync(folder.path).filter((name) => !["work", "in", "job.ts"].includes(name));

describe("one file", () => {
  test("has the parts in order, so that a sorted job gives a sorted file", async () => {
    using folder = folderWith(CSV);
    const result = await runInto(folder, "out.csv");
    expect(folder.read("out.csv")).toBe(SORTED_CSV);
    expect(beside(folder)).toEqual([".out.csv.sheaf", "out.csv"]);
    expect(readdirSync(folder.at(".out.csv.sheaf"))).toEqual(["_SUCCESS"]);
    expect(result).toMatchObject({
      output: folder.at("out.csv"),
      folder: folder.at(".out.csv.sheaf"),
    });
    expect(result.parts).toHaveLength(3);
  });

  test("has the same bytes for any number of parts, and in this thread", async () => {
    using folder = folderWith(CSV);
    for (const [partitions, inline] of [
      [1, false],
      [7, false],
      [3, true],
    ] as const) {
      await runInto(folder, "out.csv", { partitions, inline, overwrite: true });
      expect(folder.read("out.csv")).toBe(SORTED_CSV);
    }
  });

  test("is compressed if the format says so, and its name must match", async () => {
    using folder = folderWith('csvOutput({ columns: ["n", "text"], gzip: true })');
    await runInto(folder, "out.csv.gz");
    expect(gunzipSync(readFileSync(folder.at("out.csv.gz"))).toString()).toBe(SORTED_CSV);
    expect(spawnSync("gzip", ["-t", folder.at("out.csv.gz")]).status ?? 0).toBe(0);
    const error = await errorFrom(runInto(folder, "out.csv"));
    expect(error.message).toContain("is compressed. Name it out.csv.gz");
    folder.write("job.ts", job(CSV));
    const other = await errorFrom(runInto(folder, "new.csv.gz"));
    expect(other.message).toContain(
      "Write csvOutput({ gzip: true }) in the job, or leave out .gz.",
    );
  });

  test.each([1, 3])(
    "is one JSON array, of %i parts, with records or without",
    async (partitions) => {
      using folder = folderWith("jsonOutput({ record: (n, text) => ({ n, text }) })");
      await runInto(folder, "out.json", { partitions });
      expect(JSON.parse(folder.read("out.json"))).toEqual(
        SORTED.map((n) => ({ n, text: `n${n}` })),
      );
      folder.write("in/a.txt", "\n");
      await runInto(folder, "out.json", { partitions, overwrite: true });
      expect(folder.read("out.json")).toBe("[\n]\n");
      folder.write("in/a.txt", "5\n7\n");
      await runInto(folder, "out.json", { partitions, overwrite: true });
      expect(folder.read("out.json")).toBe('[\n{"n":5,"text":"n5"},\n{"n":7,"text":"n7"}\n]\n');
    },
  );

  test("is a valid gzip file without any record", async () => {
    using folder = folderWith("textOutput({ gzip: true })", "\n");
    await runInto(folder, "out.gz", { oneFile: true });
    expect(gunzipSync(readFileSync(folder.at("out.gz"))).toString()).toBe("");
  });

  test("is kept until a new one replaces it, which needs overwrite", async () => {
    using folder = folderWith(CSV);
    folder.write("out.csv", "older");
    chmodSync(folder.at("out.csv"), 0o640);
    const error = await errorFrom(runInto(folder, "out.csv"));
    expect(error).toMatchObject({ code: "OUTPUT_EXISTS" });
    folder.write("job.ts", job(CSV, "").replace("emit(Number", "JSON.parse('x'); emit(Number"));
    await errorFrom(runInto(folder, "out.csv", { overwrite: true }));
    expect(folder.read("out.csv")).toBe("older");
    expect(beside(folder)).toEqual(["out.csv"]);
    folder.write("job.ts", job(CSV));
    symlinkSync("out.csv", folder.at("link.csv"));
    await runInto(folder, "link.csv", { overwrite: true });
    expect(folder.read("out.csv")).toBe(SORTED_CSV);
    expect(statSync(folder.at("out.csv")).mode & 0o777).toBe(0o640);
  });

  test("does not replace a file that appears while the job runs", async () => {
    using folder = folderWith(CSV);
    const appears = (event: { type: string }): void => {
      if (event.type === "step-ended") folder.write("out.csv", "mine");
    };
    const error = await errorFrom(runInto(folder, "out.csv", { onEvent: appears }));
    expect(error).toMatchObject({ code: "OUTPUT_EXISTS" });
    expect(folder.read("out.csv")).toBe("mine");
    expect(beside(folder)).toEqual(["out.csv"]);
  });

  test("has bad records and console output in a folder beside it", async () => {
    using folder = folderWith(CSV, "1\n2\n", 'console.log("seen");');
    folder.write("job.ts", job(CSV).replace("if (line", 'if (line === "2") throw 0; if (line'));
    const { skippedRecords } = await runInto(folder, "out.csv", { skipBadRecords: 1 });
    expect(skippedRecords).toBe(1);
    expect(folder.read("out.csv")).toBe("n,text\n1,n1\n");
    expect(readdirSync(folder.at(".out.csv.sheaf"))).toEqual(["_SUCCESS", "_bad"]);
  });

  test.each<[string, Partial<RunOptions>, string]>([
    ["folder.csv", {}, "there is a folder with this name"],
    ["in/a.txt", { oneFile: true, overwrite: true }, "it is an input of the job"],
    ["in/new.csv", {}, 'the input "'],
    ["job.ts", { oneFile: true, overwrite: true }, "it is the job's code"],
    ["taken.csv", {}, "which holds something else (mine)"],
    ["/dev/null", { oneFile: true, overwrite: true }, "it is not a regular file"],
    ["a/", { oneFile: true }, "which is the name of a folder"],
  ])("%s with %o is refused", async (output, options, message) => {
    using folder = folderWith(CSV);
    mkdirSync(folder.at("folder.csv"));
    folder.write(".taken.csv.sheaf/mine", "");
    const error = await errorFrom(runInto(folder, output, options));
    expect(error).toMatchObject({ code: "USAGE", message: expect.stringContaining(message) });
  });
});

describe("a folder", () => {
  test("is written by text and NDJSON, whatever the name is", async () => {
    using folder = folderWith("textOutput()");
    await runInto(folder, "report.csv");
    expect(readdirSync(folder.at("report.csv"))).toContain("part-00002");
    await runInto(folder, "report.txt", { oneFile: true });
    expect(folder.read("report.txt")).toBe(SORTED.map((n) => `${n}\tn${n}\n`).join(""));
  });

  test("is written by CSV if the name has no extension, or ends in a slash", async () => {
    using folder = folderWith(CSV);
    for (const output of ["out", "v1.2", "out.csv/"]) {
      await runInto(folder, output);
      expect(readdirSync(folder.at(output))).toContain("part-00000");
    }
    await runInto(folder, "other.csv", { oneFile: false });
    expect(readdirSync(folder.at("other.csv"))).toContain("part-00000");
  });

  test("is mentioned if the user may have expected a file", async () => {
    using folder = folderWith("textOutput()");
    const { stderr } = await sheaf(folder.path, "run", "job.ts", "in", "-o", "out.txt");
    expect(stderr).toContain("out.txt is a folder. For one file, add --one-file");
  });
});

describe("standard output", () => {
  test("contains only the result, even if the job prints something", async () => {
    using folder = folderWith(CSV, undefined, 'console.log("said");');
    const { code, stdout, stderr } = await sheaf(folder.path, ...words("--inline"));
    expect({ code, stdout }).toEqual({ code: 0, stdout: SORTED_CSV });
    expect(stderr).toContain("said");
    expect(beside(folder)).toEqual([]);
  });

  test("is written only if the job succeeds", async () => {
    using folder = folderWith(CSV, "1\nx\n");
    const { code, stdout } = await sheaf(folder.path, ...words());
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
  });

  test("may be closed by its reader", () => {
    const lines = Array.from({ length: 300_000 }, (_, i) => i).join("\n");
    using folder = folderWith("textOutput()", lines);
    const command = [...SHEAF_PROGRAM, ...words("-q")].map((word) => `'${word}'`).join(" ");
    const script = `${command} | head -n 2; echo "\${PIPESTATUS[0]}"`;
    const { stdout, stderr } = spawnSync("bash", ["-c", script], { cwd: folder.path });
    expect(`${stdout}${stderr}`).toBe("0\tn0\n1\tn1\n0\n");
  });

  test("cannot be used with --json, nor with --detach", async () => {
    using folder = folderWith(CSV);
    const json = await sheaf(folder.path, ...words("--json"));
    expect(json).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("--json prints events"),
    });
    const cluster = await sheaf(folder.path, ...words("--masters", "127.0.0.1:1", "--detach"));
    expect(cluster).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("before there is a result for standard output"),
    });
    expect(existsSync(folder.at("-"))).toBe(false);
  });

  const words = (...more: string[]): string[] => ["run", "job.ts", "in", "-o", "-", ...more];
});

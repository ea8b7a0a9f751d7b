/**
 * Without `--work-dir`, intermediate files go to the system's temporary folder, where users do not
 * look for them. However a run ends, that folder must be as it was before.
 */

import { readdirSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { Command } from "./support/command.ts";
import { jobFile, RunFolder } from "./support/run-folder.ts";

const LINES = jobFile({
  definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) { emit(line, 1); },
  reduce: sum,`,
});
const ENDLESS = LINES.replace("emit(line, 1);", "for (;;);");
const TEXT = "one\ntwo\n".repeat(10_000);

/** Starts the job of a folder whose `work` is the system's temporary folder. */
function start(folder: RunFolder, ...flags: string[]): Command {
  const env = { ...process.env, TMPDIR: folder.at("work") };
  const words = ["run", "job.ts", "in", "-o", "out", "--json", ...flags];
  return new Command(folder.path, words, false, env);
}

describe("the system's temporary folder is empty after a run", () => {
  test.each<[string, Record<string, string | Uint8Array>, string[], number]>([
    ["that succeeds", {}, [], 0],
    ["that succeeds in one thread", {}, ["--inline"], 0],
    ["with a truncated gzip", { "in/cut.gz": gzipSync(TEXT).subarray(0, 50) }, [], 1],
    ["with a line that is not UTF-8", { "in/text.txt": Uint8Array.of(0xe4, 10) }, [], 1],
    ["of a job with a syntax error", { "job.ts": "export default defineJob({" }, [], 2],
    ["of a job that throws", { "job.ts": LINES.replace("emit(line", "emit(no") }, [], 1],
  ])("%s", async (_what, files, flags, code) => {
    using folder = new RunFolder({ "job.ts": LINES, "in/text.txt": TEXT, ...files });
    expect((await start(folder, ...flags).ended()).code).toBe(code);
    expect(readdirSync(folder.at("work"))).toEqual([]);
  });

  test("that is ended by Ctrl-C", async () => {
    using folder = new RunFolder({ "job.ts": ENDLESS, "in/text.txt": TEXT });
    const command = start(folder);
    await command.shows('"running":1');
    expect(readdirSync(folder.at("work"))).toEqual([expect.stringMatching(/^sheaf-work-/)]);
    command.process.kill("SIGINT");
    expect((await command.ended()).code).toBe(130);
    expect(readdirSync(folder.at("work"))).toEqual([]);
  });
});

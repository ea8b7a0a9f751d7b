/** Commands on a real terminal, and without the terminal that has started them. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { SHEAF_PROGRAM } from "./support/command.ts";
import { jobFile, RunFolder } from "./support/run-folder.ts";

const jobOf = (map: string) =>
  jobFile({
    before: 'import { existsSync, writeFileSync } from "node:fs";',
    definition: `input: text(), intermediate: { key: string(), value: int() },
  map(_position, line, emit) { ${map}; emit(line, 1); }, reduce: sum,`,
  });

const HAS_SCRIPT = spawnSync("script", ["--version"]).status === 0;

describe.skipIf(!HAS_SCRIPT)("escapes in the data stay text on a terminal", () => {
  test.each(["-o out --show 1", "-o -", "-o - >result"])("with %s", (flags) => {
    const files = { "in.txt": "a\x1b]0;TITLE\x07b\n", "job.ts": jobOf("console.log(line)") };
    using folder = new RunFolder(files);
    const command = `"${SHEAF_PROGRAM.join('" "')}" run job.ts in.txt -q ${flags}`;
    const options = { cwd: folder.path, encoding: "utf8" } as const;
    const { stdout } = spawnSync("script", ["-qec", command, "/dev/null"], options);
    expect(stdout).toContain("a\\x1b]0;TITLE\\x07b");
    expect(stdout).not.toContain("\x1b]");
    if (folder.has("result")) expect(folder.read("result")).toBe("a\x1b]0;TITLE\x07b\t1\n");
  });
});

test("a run under nohup goes on when its terminal closes", async () => {
  const waits = 'writeFileSync("begun", ""); while (!existsSync("go"));';
  using folder = new RunFolder({ "in.txt": "a\n", "job.ts": jobOf(waits) });
  const log = openSync(folder.at("nohup.out"), "w");
  const words = [...SHEAF_PROGRAM, "run", "job.ts", "in.txt", "-o", "out"];
  const child = spawn("nohup", words, { cwd: folder.path, stdio: ["ignore", log, log] });
  closeSync(log);
  await expect.poll(() => existsSync(folder.at("begun"))).toBe(true);
  child.kill("SIGHUP");
  folder.write("go", "");
  expect(await once(child, "exit")).toEqual([0, null]);
  expect(folder.read("out/part-00000")).toBe("a\t1\n");
});

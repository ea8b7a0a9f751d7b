import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runScript } from "./script.ts";
import type { StreamJob } from "./stream-job.ts";

/** Returns the output of a command without input, whose pipes are at `name` in a new folder. */
async function outputOf(command: string, name: string): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), "sheaf-script-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  let output = "";
  const sink = { room: undefined, add: (lines: Buffer) => (output += lines) };
  const place = { command, cwd, env: process.env, path: join(cwd, name) };
  const ignore = () => undefined;
  const task = { name, job: {} as StreamJob, timeoutMs: 10_000, sink };
  const events = { onAlive: ignore, count: ignore, warn: expect.unreachable };
  await runScript({ ...place, ...task, ...events }, () => Promise.resolve());
  expect(readdirSync(cwd)).toEqual([]);
  return output;
}

test("runScript: gives a script its three streams and no other file, under any name", async () => {
  const command =
    "for n in 0 1 2 3 4 5 6 7 8 9; do (: <&$n || : >&$n) 2>/dev/null && echo $n; done; cat";
  expect(await outputOf(command, `a "b" $(exit) *`)).toBe("0\n1\n2\n");
});

test("runScript: says why the pipes cannot be made", async () => {
  await expect(outputOf("cat", "missing/a")).rejects.toThrow(
    /^Cannot start cat: mkfifo: .*missing.a\.stdin.*--work-dir/s,
  );
});

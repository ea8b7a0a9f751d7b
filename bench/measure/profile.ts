/**
 * Samples a process of Node with `perf` of Linux, and finds the source files on the stack of each
 * sample. Samples count CPU time, so other work of the machine does not change their shares.
 */

import { execFile, execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { SourceMap } from "node:module";
import path from "node:path";
import { promisify } from "node:util";
import { firstLineOf } from "../peers/program.ts";
import type { Tool } from "../suite.ts";

const RECORD = ["record", "--quiet", "-g", "--event", "cpu-clock", "--freq", "2000"];
/** With these, V8 tells `perf` the names of functions, also of those that it interprets. */
export const PROFILE_FLAGS: readonly string[] = [
  "--perf-basic-prof",
  "--interpreted-frames-native-stack",
];
const SCRIPT_BYTES_MAX = 500_000_000;
const TIMEOUT_MS = 600_000;

export const PERF: Tool = {
  name: "perf",
  find() {
    const version = firstLineOf("perf", ["--version"]);
    if (version === undefined) return { absent: "perf is not on the PATH" };
    const { status } = spawnSync("perf", [...RECORD, "--output", "-", "true"], { stdio: "ignore" });
    return status === 0 ? { version } : { absent: "perf may not record here" };
  },
};

/**
 * Runs a script, and returns the functions on the stack of each sample: the source file for those
 * with a source map, and otherwise the name. With `pids`, these processes are sampled instead while
 * the script runs. They must have been started with `PROFILE_FLAGS`.
 */
export async function stacksOf(
  argv: readonly string[],
  env: Readonly<Record<string, string>>,
  scratch: string,
  pids: readonly number[] = [],
): Promise<string[][]> {
  const data = path.join(scratch, "perf.data");
  const options = { cwd: scratch, env: { ...process.env, ...env }, timeout: TIMEOUT_MS };
  const target =
    pids.length > 0
      ? ["--pid", pids.join(), "--", process.execPath]
      : [process.execPath, ...PROFILE_FLAGS];
  await promisify(execFile)("perf", [...RECORD, "--output", data, ...target, ...argv], options);
  const script = execFileSync("perf", ["script", "--input", data, "--fields", "pid,ip,sym"], {
    ...{ ...options, encoding: "utf8", maxBuffer: SCRIPT_BYTES_MAX },
    stdio: ["ignore", "pipe", "ignore"],
  });
  const samples = script.trim().split("\n\n");
  if (pids.length === 0) removeNames(Number.parseInt(samples[0]!, 10));
  const maps = new Map<string, SourceMap | undefined>();
  const sourceOf = (frame: string): string => {
    const [, file, line, column] = /(\/[^\s/]\S*\.c?js):(\d+):(\d+)/.exec(frame) ?? [];
    if (file === undefined) return frame;
    if (!maps.has(file)) maps.set(file, sourceMapOf(file));
    const entry = maps.get(file)?.findEntry(Number(line) - 1, Number(column) - 1);
    return entry !== undefined && "originalSource" in entry ? entry.originalSource : frame;
  };
  // The top level of a module runs once. V8 then reuses its address, and `perf` keeps the old name.
  const isKnown = (frame: string): boolean => !frame.endsWith(":1:1");
  return samples.map((sample) => sample.split("\n").slice(1).filter(isKnown).map(sourceOf));
}

/** Removes the file in which V8 has written the names of a process's functions. */
export function removeNames(pid: number): void {
  rmSync(`/tmp/perf-${pid}.map`, { force: true });
}

function sourceMapOf(file: string): SourceMap | undefined {
  const map = `${file}.map`;
  return existsSync(map) ? new SourceMap(JSON.parse(readFileSync(map, "utf8"))) : undefined;
}

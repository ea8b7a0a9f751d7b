/**
 * Samples a process of Node with `perf` of Linux, and finds the source files on the stack of each
 * sample. Samples count CPU time, so other work of the machine does not change their shares.
 */

import { execFile, execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { SourceMap } from "node:module";
import path from "node:path";
import { promisify } from "node:util";
import { firstLineOf } from "../peers/program.ts";
import type { Tool } from "../suite.ts";
import { FunctionNames, removeNames } from "./function-names.ts";

const RECORD = ["record", "--quiet", "-g", "--event", "cpu-clock", "--freq", "2000"];
/** With these, V8 tells `perf` the names of functions, also of those that it interprets. */
export const PROFILE_FLAGS: readonly string[] = [
  "--perf-basic-prof",
  "--interpreted-frames-native-stack",
];
/** A master writes the record of a job after it has told the client. */
const THEN_WAIT = ["sh", "-c", '"$@" && sleep 1', "sh"];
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
      ? ["--pid", pids.join(), "--", ...THEN_WAIT, process.execPath]
      : [process.execPath, ...PROFILE_FLAGS];
  await promisify(execFile)("perf", [...RECORD, "--output", data, ...target, ...argv], options);
  const script = execFileSync("perf", ["script", "--input", data, "--fields", "pid,ip,sym"], {
    ...{ ...options, encoding: "utf8", maxBuffer: SCRIPT_BYTES_MAX },
    stdio: ["ignore", "pipe", "ignore"],
  });
  const samples = script.trim().split("\n\n");
  const maps = new Map<string, SourceMap | undefined>();
  const sourceOf = (frame: string): string => {
    const [, file, line, column] = /(\/[^\s/]\S*\.c?js):(\d+):(\d+)/.exec(frame) ?? [];
    if (file === undefined) return frame;
    if (!maps.has(file)) maps.set(file, sourceMapOf(file));
    const entry = maps.get(file)?.findEntry(Number(line) - 1, Number(column) - 1);
    return entry !== undefined && "originalSource" in entry ? entry.originalSource : frame;
  };
  const namesOf = new Map<number, FunctionNames>();
  const stacks = samples.map((sample) => {
    const [head, ...frames] = sample.split("\n");
    const pid = Number.parseInt(head!, 10);
    const names = namesOf.get(pid) ?? new FunctionNames(pid);
    namesOf.set(pid, names);
    const functions = frames.map((frame) => names.at(Number.parseInt(frame, 16)) ?? frame);
    // The top level of a chunk has the code of many source files.
    return functions.filter((name) => !/:1:\d+$/.test(name)).map(sourceOf);
  });
  if (pids.length === 0) for (const pid of namesOf.keys()) removeNames(pid);
  return stacks;
}

function sourceMapOf(file: string): SourceMap | undefined {
  const map = `${file}.map`;
  return existsSync(map) ? new SourceMap(JSON.parse(readFileSync(map, "utf8"))) : undefined;
}

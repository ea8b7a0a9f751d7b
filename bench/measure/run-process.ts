/**
 * Runs a command as a process, and measures it from outside: the wall time from start to exit, and
 * the CPU time and peak memory of the process and all its descendants. All contenders, Sheaf
 * included, are measured by this function.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { groupRuns, TreeWatch, waitedChildrenCpuS } from "./process-tree.ts";

/** The command to run. */
export interface Command {
  /** The program and its arguments; no shell is involved. */
  readonly argv: readonly [string, ...string[]];
  /** Environment variables, in addition to those of the benchmark. */
  readonly env?: Readonly<Record<string, string>>;
  /** The folder in which it runs. By default, that of the benchmark. */
  readonly cwd?: string;
  /** The file for its standard output. By default, the output is dropped. */
  readonly stdoutFile?: string;
  /** Set if it solves several tasks. Its time limit is that many times as long. */
  readonly tasks?: number;
}

/** The file for its messages, and its limits. */
export interface RunOptions {
  /** The file for its standard error. If the command fails, the error message contains its end. */
  readonly stderrFile: string;
  readonly timeoutMs: number;
  /** A watchdog kills the command once the resident memory of its processes has exceeded this. */
  readonly peakBytesMax?: number;
  /** Called with its process id, each time that its memory is measured. */
  readonly onLook?: (pid: number) => void;
}

/** The measurements of one run. */
export interface Measurement {
  readonly wallS: number;
  /** The user and system time of all its processes; undefined if the system does not report it. */
  readonly cpuS: number | undefined;
  /**
   * Undefined if the system does not report it, or if the process ended too soon to be measured.
   */
  readonly peakBytes: number | undefined;
}

/** The error for a command that failed, with the end of its standard error. */
export class CommandError extends Error {
  override readonly name = "CommandError";
  readonly command: Command;
  /** How it ended, in a few words: `ended with code 1`. */
  readonly ending: string;

  constructor(command: Command, ending: string, words: string) {
    super(`${command.argv.join(" ")}\n${ending}\n${words}`);
    this.command = command;
    this.ending = ending;
  }
}

/**
 * The first measurement of the processes is after 20 ms, and the intervals then grow. Measurements
 * take processor time, which slows down a contender with a thread for each core, but not one with a
 * single thread.
 */
const LOOK_MS_MIN = 20;
const LOOK_MS_MAX = 150;
const LOOKS_PER_RUN_TIME = 10;
/** The time in which the remaining processes of the group may end by themselves. */
const REMAINS_MS_MAX = 5000;
const STDERR_CHARS_MAX = 2000;

const running = new Set<number>();

/** Runs the command to its end. @throws CommandError if it fails. */
export async function runProcess(command: Command, options: RunOptions): Promise<Measurement> {
  const [program, ...args] = command.argv;
  const stdout = openSync(command.stdoutFile ?? "/dev/null", "w");
  const stderr = openSync(options.stderrFile, "w");
  const waitedBeforeS = waitedChildrenCpuS();
  const startMs = performance.now();
  const child = spawn(program, args, {
    cwd: command.cwd,
    env: { ...process.env, ...command.env },
    stdio: ["ignore", stdout, stderr],
    // It has its own process group, so that all processes of a pipeline can be ended together.
    detached: true,
  });
  closeSync(stdout);
  closeSync(stderr);
  const { pid } = child;
  if (pid === undefined) {
    throw new CommandError(command, "did not start", await startErrorOf(child));
  }

  running.add(pid);
  const watch = new TreeWatch(pid);
  const { peakBytesMax = Number.POSITIVE_INFINITY } = options;
  const timeoutMs = options.timeoutMs * (command.tasks ?? 1);
  let excess: string | undefined;
  const endFor = (reason: string): void => {
    excess ??= reason;
    killGroup(pid);
  };
  const stopLooking = repeatedly(startMs, () => {
    watch.look();
    if ((watch.peakBytes ?? 0) > peakBytesMax) endFor(`took more than ${peakBytesMax / 1e6} MB`);
    else options.onLook?.(pid);
  });
  const deadline = setTimeout(() => endFor(`took longer than ${timeoutMs / 1000} s`), timeoutMs);
  const { code, signal } = await exitOf(child);
  const wallS = (performance.now() - startMs) / 1000;
  stopLooking();
  clearTimeout(deadline);
  await endRemains(pid);
  running.delete(pid);

  if (code !== 0 || excess !== undefined) {
    const ending = excess ?? `ended with ${signal ?? `code ${code}`}`;
    const words = readFileSync(options.stderrFile, "utf8").slice(-STDERR_CHARS_MAX);
    throw new CommandError(command, ending, words);
  }
  return { wallS, cpuS: cpuOf(watch, waitedBeforeS), peakBytes: watch.peakBytes };
}

/** Whether there is a process with this id. */
export function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/** Ends all running commands, after an interrupt. */
export function killRunning(): void {
  for (const pid of running) killGroup(pid);
}

/**
 * Returns the larger of two measurements. The time of the children that were waited for is exact,
 * but it does not include processes for which no parent has waited, such as the Java process of
 * Spark. The measurement from /proc includes all processes, but not their last milliseconds.
 */
function cpuOf(watch: TreeWatch, waitedBeforeS: number | undefined): number | undefined {
  const waitedS = waitedChildrenCpuS();
  if (waitedS === undefined || waitedBeforeS === undefined) return undefined;
  return Math.max(waitedS - waitedBeforeS, watch.cpuS);
}

function repeatedly(startMs: number, act: () => void): () => void {
  let timer: NodeJS.Timeout;
  const schedule = () => {
    const wanted = (performance.now() - startMs) / LOOKS_PER_RUN_TIME;
    timer = setTimeout(look, Math.min(LOOK_MS_MAX, Math.max(LOOK_MS_MIN, wanted)));
  };
  const look = () => {
    act();
    schedule();
  };
  schedule();
  return () => clearTimeout(timer);
}

function exitOf(child: ChildProcess): Promise<{ code: number | null; signal: string | null }> {
  return new Promise((resolve) => {
    child.once("exit", (code, signal) => resolve({ code, signal }));
  });
}

function startErrorOf(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    child.once("error", (error) => resolve(error.message));
  });
}

/** Waits until no process of the group is running, so that none disturbs the next measurement. */
async function endRemains(pid: number): Promise<void> {
  const deadlineMs = performance.now() + REMAINS_MS_MAX;
  while (groupRuns(pid)) {
    if (performance.now() > deadlineMs) {
      killGroup(pid);
      return;
    }
    await sleep(20);
  }
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, "SIGKILL");
  } catch {
    // It has ended by itself.
  }
}

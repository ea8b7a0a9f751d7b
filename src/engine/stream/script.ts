/**
 * One run of a mapper, a combiner or a reducer: writes its input, reads its output meanwhile, and
 * judges its end. The pipes are polled, because Node cannot wait for a pipe that a thread has
 * opened without closing it twice when the thread is ended.
 *
 * What always holds: whether a script has failed does not depend on the sizes of buffers.
 */

import { readSync, writeSync } from "node:fs";
import { constants } from "node:os";
import { setImmediate, setTimeout } from "node:timers/promises";
import { SheafError, systemCodeOf } from "../../base/error.ts";
import { VALUE_BYTES_MAX } from "../../base/limits.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { CR, LF, withLineFeeds } from "./lines.ts";
import { ScriptErrors } from "./script-errors.ts";
import { type ProcessOptions, ScriptProcess } from "./script-process.ts";
import type { StreamJob } from "./stream-job.ts";

const PIPE_BYTES = 64 * 1024;
/** Hadoop buffers this much input, and does not notice if a script leaves it unread. */
const UNNOTICED_BYTES = 128 * 1024;
/** A wait for the script doubles from the first to the second. */
const [PAUSE_MS_MIN, PAUSE_MS_MAX] = [0.04, 8];
/** The thread handles its events at least this often. */
const EVENTS_EVERY_MS = 50;
/** How long the children of a script may write after its end. */
const CHILDREN_MS_MAX = 2000;
const NEVER_SET = new Int32Array(new SharedArrayBuffer(4));
const WOULD_BLOCK = -1;

/** Takes a script's output. */
export interface LineSink {
  /** Where the output should be read to, if that saves a copy. It holds two pipes. */
  readonly room: Buffer | undefined;
  /** Takes whole lines that end with LF. They are valid during the call. */
  add(lines: Buffer): void;
}

export interface ScriptOptions extends ProcessOptions {
  /** For messages: `The mapper (./map.py)`. */
  readonly name: string;
  readonly job: StreamJob;
  readonly timeoutMs: number;
  readonly sink: LineSink;
  /** More output is read only after this. */
  ready?(): Promise<void> | undefined;
  onAlive(): void;
  count(name: string, amount: number): void;
  warn(message: string): void;
}

/** Runs a script with the input that `feed` writes. Throws `USER_CODE` or `TASK_TIMEOUT`. */
export async function runScript(
  options: ScriptOptions,
  feed: (write: (lines: Uint8Array) => Promise<void>) => Promise<void>,
): Promise<void> {
  const [child, errors] = [new ScriptProcess(options.path), new ScriptErrors(options.count)];
  try {
    await child.start(options);
    const script = new Script(options, child, errors);
    await feed((lines) => script.write(lines));
    await script.end();
  } finally {
    await child.close();
    errors.log();
  }
}

class Script {
  readonly #options: ScriptOptions;
  readonly #child: ScriptProcess;
  readonly #errors: ScriptErrors;
  readonly #spare = Buffer.allocUnsafeSlow(PIPE_BYTES);
  /** Begins with the output's last line, as far as it has come. */
  #output: Buffer;
  #unendedBytes = 0;
  #isOutputOpen = true;
  #inputBytes = 0;
  #hadErrors = false;
  #hasEnded = false;
  #hasLeftInput = false;
  #pauseMs = 0;
  #progressMs = 0;
  #eventsMs = 0;

  constructor(options: ScriptOptions, child: ScriptProcess, errors: ScriptErrors) {
    this.#options = options;
    this.#child = child;
    this.#errors = errors;
    this.#output = options.sink.room ?? Buffer.allocUnsafeSlow(2 * PIPE_BYTES);
  }

  async write(lines: Uint8Array): Promise<void> {
    const child = this.#child;
    this.#inputBytes += lines.length;
    // The time that the input took is not the script's.
    this.#progressMs = performance.now();
    let start = 0;
    while (start < lines.length && child.exitCode === undefined) {
      const count = unlessBlocked(() => writeSync(child.input, lines, start));
      if (count > 0) start += count;
      await this.#turn(count > 0);
    }
    if (start === lines.length) return;
    await this.#afterExit();
    this.#leavesInput();
  }

  async end(): Promise<void> {
    const child = this.#child;
    child.endInput();
    this.#progressMs = performance.now();
    while (child.exitCode === undefined) await this.#turn(false);
    await this.#afterExit();
    if (unlessBlocked(() => readSync(child.unread, this.#spare)) > 0) this.#leavesInput();
    const { name, job, warn } = this.#options;
    if (this.#hasLeftInput && !job.mayLeaveInput) warn(`${name} did not read all of its input.`);
  }

  /** Reads what the script has written, and waits a moment if nothing has happened. */
  async #turn(hasWritten: boolean): Promise<void> {
    const { timeoutMs, onAlive } = this.#options;
    const hasMoved = this.#readOutput() || hasWritten;
    const mayHaveErrors = this.#hadErrors || this.#pauseMs > 0;
    this.#hadErrors = !hasMoved && mayHaveErrors && this.#readErrors();
    const isBusy = hasMoved || this.#hadErrors;
    const nowMs = performance.now();
    if (hasMoved) this.#progressMs = nowMs;
    // The timeout is checked here and not by the slot, which would lose the script's last lines.
    onAlive();
    if (nowMs - this.#progressMs > timeoutMs) throw this.#timeout();
    this.#pauseMs = isBusy ? 0 : Math.min(PAUSE_MS_MAX, Math.max(PAUSE_MS_MIN, 2 * this.#pauseMs));
    const ready = this.#options.ready?.();
    if (ready !== undefined) {
      await ready;
      this.#progressMs = performance.now();
    } else if (this.#pauseMs >= 1) {
      this.#child.repeatEnd();
      await setTimeout(this.#pauseMs);
    } else if (nowMs - this.#eventsMs > EVENTS_EVERY_MS) {
      this.#eventsMs = nowMs;
      await setImmediate();
    } else if (!isBusy) {
      Atomics.wait(NEVER_SET, 0, 0, this.#pauseMs);
    }
  }

  #readOutput(): boolean {
    if (!this.#isOutputOpen) return false;
    const start = this.#unendedBytes;
    if (start > VALUE_BYTES_MAX) {
      throw this.#failure(`wrote more than ${sizeInWords(VALUE_BYTES_MAX)} without a line end.`);
    }
    if (start + PIPE_BYTES > this.#output.length) {
      this.#output = Buffer.concat([this.#output], 2 * this.#output.length);
    }
    const bytes = this.#output;
    const count = unlessBlocked(() => readSync(this.#child.output, bytes, start, PIPE_BYTES, null));
    if (count === 0) this.#isOutputOpen = false;
    if (count <= 0) return false;
    const fresh = bytes.subarray(start, start + count);
    // An LF may follow a CR that is the last byte.
    const last = fresh.includes(LF) ? fresh.lastIndexOf(LF) : fresh.subarray(0, -1).lastIndexOf(CR);
    const end = last === -1 ? 0 : start + last + 1;
    if (end > 0) this.#options.sink.add(withLineFeeds(bytes.subarray(0, end)));
    if (end > 0) bytes.copyWithin(0, end, start + count);
    this.#unendedBytes = start + count - end;
    return true;
  }

  #readErrors(): boolean {
    const count = unlessBlocked(() => readSync(this.#child.errors, this.#spare));
    if (count <= 0) return false;
    this.#errors.add(this.#spare.toString("latin1", 0, count));
    // As in Hadoop, a script that logs is making progress.
    this.#progressMs = performance.now();
    return true;
  }

  /** Reads the rest of the output, and ends the script's children. Throws if it has failed. */
  async #afterExit(): Promise<void> {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    const { name, job, sink, warn } = this.#options;
    const code = this.#child.exitCode!;
    const hasFailed = code !== 0 && !job.mayExitWithError;
    // One read empties the pipe, so what comes after it is from children.
    this.#readOutput();
    const exitMs = performance.now();
    let outputMs = exitMs;
    while (!hasFailed && this.#isOutputOpen && performance.now() - exitMs < CHILDREN_MS_MAX) {
      this.#progressMs = performance.now();
      if (this.#readOutput()) outputMs = performance.now();
      else if (!this.#readErrors() && this.#isOutputOpen) await setTimeout(1);
      await this.#options.ready?.();
      this.#options.onAlive();
    }
    await this.#child.kill();
    // A process that has left the session may write for ever. A pipe holds at most 1 MB.
    for (let left = 16; left > 0 && this.#readErrors();) left--;
    this.#errors.end();
    if (hasFailed) throw this.#failure(`${exitInWords(code)}.`);
    if (this.#isOutputOpen) {
      const advice = "Let it wait for them, or redirect their output.";
      if (this.#readOutput() || outputMs - exitMs > CHILDREN_MS_MAX / 2) {
        throw this.#failure(`has ended, but its children still write output. ${advice}`);
      }
      warn(`${name} left processes that could still write output; they were killed. ${advice}`);
    }
    if (this.#unendedBytes > 0)
      sink.add(withLineFeeds(this.#output.subarray(0, this.#unendedBytes)));
  }

  #leavesInput(): void {
    this.#hasLeftInput = true;
    this.#options.onAlive();
    if (this.#inputBytes <= UNNOTICED_BYTES || this.#options.job.mayLeaveInput) return;
    throw this.#failure(
      "ended without reading all of its input. If that is intended, as with head, add " +
        "-D stream.minRecWrittenToEnableSkip_=0.",
    );
  }

  #timeout(): SheafError {
    const time = durationInWords(this.#options.timeoutMs);
    return this.#failure(
      `has neither read nor written a line for ${time}. If it may take that long, raise ` +
        "--task-timeout, or let it write a line to standard error now and then.",
      "TASK_TIMEOUT",
    );
  }

  #failure(what: string, code: "USER_CODE" | "TASK_TIMEOUT" = "USER_CODE"): SheafError {
    const { status } = this.#errors;
    const last = status === "" ? "" : `\nIts last status: ${status}`;
    return new SheafError(code, `${this.#options.name} ${what}${last}`);
  }
}

function exitInWords(code: number): string {
  const signal = Object.entries(constants.signals).find(([, number]) => number === code - 128);
  const words = `ended with exit code ${code}`;
  if (code === 127) {
    const advice = "Install it where the task runs, or send it along with --file PATH";
    return `${words}: a program or a script's interpreter was not found. ${advice}`;
  }
  return signal === undefined ? words : `${words}, as after ${signal[0]}`;
}

/** Returns the bytes that a read or a write has moved. */
function unlessBlocked(move: () => number): number {
  const frames = Error.stackTraceLimit;
  // The stack trace would cost more than the call.
  Error.stackTraceLimit = 0;
  try {
    return move();
  } catch (error) {
    if (systemCodeOf(error) === "EAGAIN") return WOULD_BLOCK;
    throw error;
  } finally {
    Error.stackTraceLimit = frames;
  }
}

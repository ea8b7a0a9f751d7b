/**
 * The process of a script, below a shell that supervises it. The two have a session of their own.
 *
 * What always holds: when the supervisor's socket closes, it kills the session. That socket closes
 * with this thread or process, however they end, so no script outlives its attempt.
 */

import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, constants, openSync, rmSync } from "node:fs";
import type { Socket } from "node:net";
import { promisify } from "node:util";
import { messageOf, SheafError } from "../../base/error.ts";

/**
 * Runs `$1`, and reports its exit code on the socket. Programs such as `timeout` leave the process
 * group, so on Linux the members of the session are looked up, too.
 */
const SUPERVISOR = `
exec 4<&0
{ /bin/sh -c "$1" <&4 3>&- 4<&-; echo $? >&3; } &
exec </dev/null >/dev/null 2>&1 4<&-
read -r closed <&3
PATH=/usr/bin:/bin:$PATH
for stat in $(grep -ls ") . [0-9]* [0-9]* $$ " /proc/[0-9]*/stat); do
  pid=\${stat#/proc/}; pid=\${pid%/stat}
  [ "$pid" = $$ ] || kill -9 "$pid"
done
kill -9 0`;

const { O_RDONLY, O_WRONLY, O_NONBLOCK } = constants;
/** The exit code that a shell gives for SIGKILL. */
const KILLED = 137;

export interface ProcessOptions {
  readonly command: string;
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** The path of the pipes, without their endings. */
  readonly path: string;
}

/**
 * The three streams are named pipes, because a script cannot open `/dev/stdin` or `/dev/stderr` if
 * they are the sockets that Node gives to a child. Our ends never block.
 */
export class ScriptProcess {
  /** Set when the script has ended. */
  exitCode: number | undefined;
  input = -1;
  /** Reads the input that the script has left. */
  unread = -1;
  output = -1;
  errors = -1;
  readonly #paths: readonly string[];
  readonly #files = new Set<number>();
  #child: ChildProcess | undefined;
  #ended: Promise<unknown> | undefined;

  constructor(path: string) {
    this.#paths = ["stdin", "stdout", "stderr"].map((name) => `${path}.${name}`);
  }

  async start({ command, cwd, env }: Omit<ProcessOptions, "path">): Promise<void> {
    const [input, output, errors] = this.#paths as [string, string, string];
    try {
      const PATH = `/usr/bin:/bin:${process.env.PATH}`;
      await promisify(execFile)("mkfifo", ["-m", "600", ...this.#paths], { env: { PATH } });
      this.unread = this.#open(input, O_RDONLY | O_NONBLOCK);
      this.input = this.#open(input, O_WRONLY | O_NONBLOCK);
      this.output = this.#open(output, O_RDONLY | O_NONBLOCK);
      this.errors = this.#open(errors, O_RDONLY | O_NONBLOCK);
      const ends = this.#paths.map((path) =>
        this.#open(path, path === input ? O_RDONLY : O_WRONLY),
      );
      const words = ["-c", SUPERVISOR, "sheaf-stream", command];
      const child = spawn("/bin/sh", words, { cwd, env, detached: true, stdio: [...ends, "pipe"] });
      for (const end of ends) this.#close(end);
      await once(child, "spawn");
      this.#watch(child);
    } catch (error) {
      throw new SheafError(
        "USER_CODE",
        `Cannot start ${command}: ${messageOf(error).trim()}. A script needs /bin/sh, mkfifo, and ` +
          "a work folder (--work-dir) that can hold named pipes.",
      );
    }
  }

  #watch(child: ChildProcess): void {
    this.#child = child;
    const socket = child.stdio[3] as Socket;
    socket.on("error", () => undefined);
    socket.once("data", (text) => {
      this.exitCode ??= Number.parseInt(String(text), 10);
    });
    this.#ended = new Promise((resolve) => child.once("exit", resolve)).then(() => {
      this.exitCode ??= KILLED;
    });
  }

  /** Ends the script's input. */
  endInput(): void {
    this.#close(this.input);
  }

  /** Wakes a script that opens `/dev/stdin` after its end: that waits for the next writer. */
  repeatEnd(): void {
    if (!this.#files.has(this.input)) closeSync(openSync(this.#paths[0]!, O_WRONLY | O_NONBLOCK));
  }

  /** Kills what is left of the session. */
  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child === undefined) return;
    child.stdio[3]?.destroy();
    await this.#ended;
    if (child.signalCode === "SIGKILL") return;
    try {
      // The script has sent a signal to its own group, and the supervisor has died of it.
      process.kill(-child.pid!, "SIGKILL");
    } catch {
      // So have all others.
    }
  }

  async close(): Promise<void> {
    await this.kill();
    for (const file of this.#files) this.#close(file);
    for (const path of this.#paths) rmSync(path, { force: true });
  }

  #open(path: string, flags: number): number {
    const file = openSync(path, flags);
    this.#files.add(file);
    return file;
  }

  #close(file: number): void {
    if (this.#files.delete(file)) closeSync(file);
  }
}

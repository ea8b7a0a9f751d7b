/**
 * Starts processes that print a number for each operation that must survive their death.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

/** A running process that has printed the requested number of lines. */
export interface AnsweringProcess {
  readonly pid: number;
  /** Kills it, and resolves to all the numbers that it printed. */
  kill(): Promise<readonly number[]>;
}

/** Starts a script of the tests, and waits for this many numbers. */
export async function startAnswering(
  script: string,
  args: readonly string[],
  count: number,
): Promise<AnsweringProcess> {
  const child = spawn(process.execPath, [script, ...args], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const closed = once(child, "close");
  const answered: number[] = [];
  const lines = createInterface({ input: child.stdout });
  const kill = async (): Promise<readonly number[]> => {
    child.kill("SIGKILL");
    await closed;
    return answered;
  };
  await new Promise<void>((resolve, reject) => {
    lines.on("line", (line) => {
      answered.push(Number(line));
      if (answered.length >= count) resolve();
    });
    closed.then(() => reject(new Error("The process ended before it was killed.")), reject);
  });
  return { pid: child.pid!, kill };
}

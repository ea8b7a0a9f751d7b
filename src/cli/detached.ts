/**
 * Finds out whether a command is meant to outlive its terminal. `nohup` makes a program ignore the
 * signal that a closing terminal sends (SIGHUP), but Node resets that at its start. So Sheaf goes
 * by what else `nohup` does: it takes the terminal away from the standard streams.
 */

import { fstatSync } from "node:fs";
import { basename } from "node:path";

export function isDetached(): boolean {
  // On Windows, the system ends a process after SIGHUP in any case.
  if (process.platform === "win32" || [1, 2].some(isTerminal)) return false;
  // Most shells put the path of the program that they start into this variable.
  if (basename(process.env._ ?? "") === "nohup") return true;
  // A program that reads the messages through a pipe may send the signal to end the command.
  const messages = fstatSync(2);
  return !messages.isFIFO() && !messages.isSocket() && !isTerminal(0);
}

/** `node:tty` is loaded only for a device, because it takes each thread some milliseconds. */
function isTerminal(stream: number): boolean {
  return (
    fstatSync(stream).isCharacterDevice() && process.getBuiltinModule("node:tty").isatty(stream)
  );
}

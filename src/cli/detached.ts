/**
 * Finds out whether a command is meant to outlive its terminal. `nohup` makes a program ignore the
 * signal that a closing terminal sends (SIGHUP), but Node resets that at its start. So Sheaf goes
 * by what else `nohup` does: it takes the terminal away from the standard streams.
 */

import { fstatSync } from "node:fs";
import { basename } from "node:path";
import { isatty } from "node:tty";

export function isDetached(): boolean {
  // On Windows, the system ends a process after SIGHUP in any case.
  if (process.platform === "win32" || [1, 2].some((stream) => isatty(stream))) return false;
  // Most shells put the path of the program that they start into this variable.
  if (basename(process.env._ ?? "") === "nohup") return true;
  // A program that reads the messages through a pipe may send the signal to end the command.
  const messages = fstatSync(2);
  return !isatty(0) && !messages.isFIFO() && !messages.isSocket();
}

/**
 * Finds the per-user folder in which Sheaf stores data between runs: the run history, and the
 * access key for the web pages. Its path follows the conventions of the operating system. It may
 * not exist yet.
 */

import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * - Linux and others: `$XDG_STATE_HOME/sheaf`, or `~/.local/state/sheaf`
 * - macOS: `~/Library/Application Support/sheaf`
 * - Windows: `%LOCALAPPDATA%\sheaf`
 */
export function stateFolder(env: Environment, platform = process.platform): string {
  const home = env.HOME || homedir();
  if (platform === "win32") {
    return join(env.LOCALAPPDATA || join(homedir(), "AppData", "Local"), "sheaf");
  }
  if (platform === "darwin") return join(home, "Library", "Application Support", "sheaf");
  const given = env.XDG_STATE_HOME ?? "";
  // The XDG specification says that a relative path is ignored.
  return join(isAbsolute(given) ? given : join(home, ".local", "state"), "sheaf");
}

/**
 * Finds the per-user folders in which Sheaf stores data between runs. Their paths follow the
 * conventions of the operating system. They may not exist yet.
 */

import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * The folder of the run history, and of the access key for the web pages.
 *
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
  return xdgFolder(env.XDG_STATE_HOME, join(home, ".local", "state"));
}

/**
 * The folder of files that only save time.
 *
 * - Linux and others: `$XDG_CACHE_HOME/sheaf`, or `~/.cache/sheaf`
 * - macOS: `~/Library/Caches/sheaf`
 * - Windows: `%LOCALAPPDATA%\sheaf\cache`
 */
export function cacheFolder(env: Environment, platform = process.platform): string {
  if (platform === "win32") return join(stateFolder(env, platform), "cache");
  const home = env.HOME || homedir();
  if (platform === "darwin") return join(home, "Library", "Caches", "sheaf");
  return xdgFolder(env.XDG_CACHE_HOME, join(home, ".cache"));
}

/** The XDG specification says that a relative path is ignored. */
function xdgFolder(given: string | undefined, usual: string): string {
  return join(given !== undefined && isAbsolute(given) ? given : usual, "sheaf");
}

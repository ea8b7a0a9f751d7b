/**
 * Gives a job with `--file` a current folder of its own. A thread cannot change the real one, so
 * the job's bundle gets versions of Node's modules that resolve relative paths in that folder.
 * Sheaf itself, and a program that calls `run()`, keep the real modules.
 */

import { isAbsolute, resolve, sep } from "node:path";

type Module = Record<string, unknown>;
type Call = (...args: unknown[]) => unknown;
type Change = (args: unknown[]) => unknown[];

/** The functions of `fs` that only read. */
const READS = /^(?:readFile|readdir|opendir|createReadStream|openAsBlob|l?stat|exists|access)/;
const TWO_PATHS = /^(?:copyFile|cp|rename|link|symlink)(?:Sync)?$/;

/**
 * The module of Node with this name, for a job in `folder`. `copyOf` gives the copy of a file that
 * the job names as the submitter would, such as `../table.csv`.
 */
export function inFolder(
  name: string,
  folder: string,
  copyOf: (path: string) => string | undefined,
): unknown {
  const real = process.getBuiltinModule(name) as Module;
  const locate = (path: unknown, isRead = false): unknown => {
    if (Buffer.isBuffer(path)) return locate(path.toString(), isRead);
    if (typeof path !== "string" || path === "") return path;
    const isOutside = isAbsolute(path) || path.startsWith("..");
    const copy = isRead && isOutside ? copyOf(path) : undefined;
    return copy ?? (isAbsolute(path) ? path : folder + sep + path);
  };
  const withCwd = (args: unknown[]): unknown[] => {
    const at = args.findIndex((arg, index) => index > 0 && isOptions(arg));
    const options = (args[at] ?? {}) as Module;
    const changed = { ...options, cwd: locate(options.cwd) || folder };
    if (at !== -1) return args.with(at, changed);
    const given = args.filter((arg) => arg !== undefined && arg !== null);
    return given.toSpliced(typeof given.at(-1) === "function" ? -1 : given.length, 0, changed);
  };
  const ofFs = (key: string): Change => {
    if (key.startsWith("glob")) return withCwd;
    const [first, last] = [key.startsWith("symlink") ? 1 : 0, TWO_PATHS.test(key) ? 1 : 0];
    const isRead = READS.test(key);
    return (args) => args.map((arg, at) => (at >= first && at <= last ? locate(arg, isRead) : arg));
  };
  switch (name) {
    case "node:fs":
      return { ...changed(real, ofFs), promises: inFolder("node:fs/promises", folder, copyOf) };
    case "node:fs/promises":
      return changed(real, ofFs);
    case "node:child_process":
      return changed(real, () => withCwd);
    case "node:path":
      return { ...real, resolve: (...paths: string[]) => resolve(folder, ...paths) };
    case "node:url":
      return { ...real, pathToFileURL: wrapped(real.pathToFileURL as Call, ofFs("")) };
    case "node:sqlite": {
      const open = ofFs("readFile");
      const DatabaseSync = new Proxy(real.DatabaseSync as Call, {
        construct: (target, args, made) =>
          Reflect.construct(target, /^(?::memory:$|file:)/.test(args[0]) ? args : open(args), made),
      });
      return { ...real, DatabaseSync };
    }
    default:
      return new Proxy(real, {
        get: (_, key) => (key === "cwd" ? () => folder : Reflect.get(real, key)),
        set: (_, key, value) => Reflect.set(real, key, value),
      });
  }
}

function isOptions(value: unknown): boolean {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** A copy of a module whose functions get changed arguments. Its classes stay as they are. */
function changed(module: Module, changeOf: (key: string) => Change): Module {
  const entries = Object.entries(module).map(([key, value]) => {
    const isCall = typeof value === "function" && /^[a-z]/.test(key);
    return [key, isCall ? wrapped(value as Call, changeOf(key)) : value];
  });
  return Object.fromEntries(entries);
}

/** Keeps the function's properties, such as `realpath.native` and those for `promisify`. */
function wrapped(call: Call, change: Change, depth = 0): Call {
  // `observe/caller.ts` skips the frames with this name.
  const wrapper: Call = function inJobFolder(...args) {
    return call(...change(args));
  };
  for (const key of depth === 0 ? Reflect.ownKeys(call) : []) {
    if (typeof key === "string" && key !== "native") continue;
    const value: unknown = Reflect.get(call, key);
    Reflect.set(
      wrapper,
      key,
      typeof value === "function" ? wrapped(value as Call, change, 1) : value,
    );
  }
  return wrapper;
}

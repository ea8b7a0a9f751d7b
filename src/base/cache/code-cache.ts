/**
 * Keeps the code that V8 has compiled from Sheaf's own files, so that later processes and threads
 * start without compiling it. Node's compile cache is not used, since it stores only the top
 * level of a file, not the functions that have run.
 *
 *     file   [the hashes of the latest uses that its code has seen, padded with zeros][V8's data]
 *
 * What always holds: the name of a cache file depends on the source text, on its path, which stacks
 * show, on the version of V8, and on the flags with which the thread has started. V8 itself
 * compares only the length of the source. A thread that has lost bytecode stores nothing.
 */

import { isAscii } from "node:buffer";
import { closeSync, fstatSync, openSync, readSync, statSync } from "node:fs";
import { createRequire, Module } from "node:module";
import { basename, dirname, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { cachedDataVersionTag } from "node:v8";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";
import { userCache } from "./user-cache.ts";

interface LoadedScript {
  /** Of its cache file. */
  readonly name: string;
  readonly script: Script;
  /** The uses whose functions that file has. Undefined if there is no file. */
  uses: readonly number[] | undefined;
  isRenewed?: boolean;
}

/** With the file's checksum, V8's data begins at a multiple of 8, where V8 need not copy it. */
const USES_MAX = 511;
const USES_BYTES = 4 * USES_MAX;
const WRAPPER = ["(function (exports, require, module, __filename, __dirname) {", "\n})"] as const;
/** Where the header of V8's data has the hash of its flags. */
const FLAGS_HASH = { start: 12, end: 16 };
const ROOM_BYTES_MIN = 2 * 1024 * 1024;

const scripts: LoadedScript[] = [];
/** The hashes of what this thread has done. */
const uses = new Set<number>();
let ownRole = "";
let tagAtStart = 0;
let cache: ReturnType<typeof userCache>;
/** Node's table of loaded modules. */
let modules: NodeJS.Dict<NodeJS.Module> = {};
/** Holds one file after the other. New memory for each would cost a thread 5 ms of page faults. */
let room = Buffer.alloc(0);
/** Whether V8 has freed the bytecode of functions that have not run for some collections. */
let hasFlushed = (): boolean => false;

/**
 * From now on, this thread loads the files of Sheaf's build through the cache. Threads with
 * different roles call different functions of the same file, so each role has its own cache files.
 */
export function useCodeCache(role: string): void {
  // Node applies source maps only to the files that it has compiled itself.
  cache = process.sourceMapsEnabled ? undefined : userCache();
  if (cache === undefined) return;
  ownRole = role;
  tagAtStart = cachedDataVersionTag();
  // This script is older than those of the cache and never runs, so V8 flushes it first.
  const oldest = new Script("'oldest'");
  const { length } = oldest.createCachedData();
  hasFlushed = () => oldest.createCachedData().length < length;
  const build = dirname(dirname(fileURLToPath(import.meta.url))) + sep;
  // Node calls this handler for ".cjs" files, too.
  const { extensions, cache: loaded } = createRequire(build);
  modules = loaded;
  const loadOther = extensions[".js"];
  const isOwn = (path: string): boolean =>
    path.startsWith(path.endsWith(".cjs") ? build : `${build}packages${sep}`);
  extensions[".js"] = (module, path) =>
    isOwn(path) ? load(module, path, role) : loadOther(module, path);
}

/**
 * For a run in a user's program, which has loaded only the exports of Sheaf so far. The planner and
 * the parser then come from the cache, which halves the time of the first small query.
 */
export async function withCodeCache<T>(run: () => Promise<T>): Promise<T> {
  // The sources, and a bundle that includes Sheaf, have no files of the build.
  const isBuilt = (import.meta.url as string | undefined)?.endsWith("/chunks/launch.cjs");
  const isNode = !process.versions.bun && !process.versions.deno;
  if (ownRole === "" && isBuilt && isNode) useCodeCache("program");
  const result = await run();
  if (ownRole === "program") saveCodeCache();
  return result;
}

/**
 * Says which parts of Sheaf this thread will use, such as its formats. A cache file has only the
 * functions that had run when it was saved, so it is saved again after each new use. That takes as
 * long as a small run, so uses must be kinds that many programs share.
 */
export function noteUseOfCode(parts: string): void {
  if (cache !== undefined && uses.size < USES_MAX) uses.add(crc32(parts));
}

/**
 * Stores the code that was compiled so far. Call it when the usual functions have run. After a
 * flush it stores nothing, because each later start would have to compile what is missing.
 */
export function saveCodeCache(): void {
  for (const each of scripts) {
    const { name, script, uses: seen } = each;
    if (seen !== undefined && [...uses].every((use) => seen.includes(use))) {
      if (!each.isRenewed) cache?.renew(name);
      each.isRenewed = true;
      continue;
    }
    if (hasFlushed()) continue;
    each.uses = [...new Set([...uses, ...(seen ?? [])])].slice(0, USES_MAX);
    const header = new Uint32Array(USES_MAX);
    header.set(each.uses);
    cache?.write(name, () =>
      Buffer.concat([new Uint8Array(header.buffer), script.createCachedData()]),
    );
  }
}

/**
 * What `compute` gives for a text, as JSON. It must depend only on that text and on Sheaf's code. A
 * thread that finds it in the cache need not load what computes it.
 */
export async function remembered<T>(text: string, compute: () => Promise<T>): Promise<T> {
  if (cache === undefined) return await compute();
  const key = `${buildTime()} ${text}`;
  const name = `result-${crc32(key)}`;
  const [keptKey, kept] = JSON.parse(cache.read(name)?.toString() ?? "[]") as [string, T];
  if (keptKey === key) return kept;
  const result = await compute();
  cache.write(name, () => Buffer.from(JSON.stringify([key, result])));
  return result;
}

/**
 * Imports an ES module. `import()` does not work in code from the cache, but it works here, because
 * this file is loaded before the cache is used.
 */
export function importModule(address: string): Promise<Readonly<Record<string, unknown>>> {
  return import(address);
}

export function hasCodeCache(): boolean {
  return cache !== undefined;
}

/** Runs a script that is not Sheaf's. `hash` and Sheaf's code must determine its text. */
export function runCached(source: string, filename: string, hash: string): unknown {
  const stem = `${ownRole}-job-${hash}-${source.length}-${crc32(`${buildTime()} ${filename}`)}`;
  return compile(source, filename, stem).runInThisContext();
}

function compile(source: string, filename: string, stem: string): Script {
  const name = `${stem}-${process.version}-${process.arch}-${tagAtStart}-u`;
  const file = cache?.read(name, readIntoRoom);
  const script = new Script(source, {
    filename,
    cachedData: file && withCurrentFlags(file.subarray(USES_BYTES)),
  });
  const isKept = file !== undefined && !script.cachedDataRejected;
  const header = isKept && new Uint32Array(new Uint8Array(file.subarray(0, USES_BYTES)).buffer);
  const uses = header ? [...header.subarray(0, header.indexOf(0) >>> 0)] : undefined;
  scripts.push({ name, script, uses });
  return script;
}

/**
 * V8 refuses data that it has made under other flags, and Sheaf changes some while threads load and
 * save their files. These flags leave the bytecode valid, as they do that of files which are loaded
 * already.
 */
function withCurrentFlags(data: Buffer): Buffer {
  new Script("").createCachedData().copy(data, FLAGS_HASH.start, FLAGS_HASH.start, FLAGS_HASH.end);
  return data;
}

function load(module: NodeJS.Module, path: string, role: string): void {
  // To join strings would make a second copy in the heap.
  const bytes = readIntoRoom(path, ...WRAPPER);
  const stem = `${role}-${basename(path, ".cjs")}-${bytes.length}-${crc32(bytes, crc32(path))}`;
  const source = bytes.toString(isAscii(bytes) ? "latin1" : "utf8");
  const define = compile(source, path, stem).runInThisContext() as (...of: unknown[]) => void;
  // A file that has never run calls further functions of the others.
  noteUseOfCode(basename(path));
  const folder = dirname(path);
  const require = path.endsWith(".cjs") ? requireIn(folder, role) : createRequire(path);
  define.call(module.exports, module.exports, require, module, path, folder);
}

/** The bytes of a file between two ASCII texts. They are valid until the next call. */
function readIntoRoom(path: string, before = "", after = ""): Buffer {
  const descriptor = openSync(path, "r");
  try {
    const end = before.length + fstatSync(descriptor).size;
    if (room.length < end + after.length)
      room = Buffer.allocUnsafeSlow(Math.max(ROOM_BYTES_MIN, end + after.length));
    let at = room.write(before);
    for (let count = 1; count > 0 && at < end; at += count)
      count = readSync(descriptor, room, at, end - at, null);
    return room.subarray(0, at + room.write(after, at));
  } finally {
    closeSync(descriptor);
  }
}

/** Finds a file of the same folder without Node's search, which takes half a millisecond each. */
function requireIn(folder: string, role: string): (name: string) => unknown {
  return (name) => {
    if (!/^\.\/[\w-]+\.cjs$/.test(name)) return createRequire(folder + sep)(name);
    const path = folder + sep + name.slice(2);
    if (modules[path] !== undefined) return modules[path].exports;
    const module = Object.assign(new Module(path), { filename: path });
    modules[path] = module;
    try {
      load(module, path, role);
    } catch (error) {
      delete modules[path];
      throw error;
    }
    module.loaded = true;
    return module.exports;
  };
}

/** This file changes with each installation and each build of Sheaf. */
function buildTime(): number {
  return statSync(new URL(import.meta.url)).ctimeMs;
}

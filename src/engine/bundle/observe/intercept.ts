/**
 * Wraps the functions through which code reads anything but its arguments: the clock, randomness,
 * files, servers and other programs. Wrappers change no result. They are in place only while
 * somebody listens, which the cache and `--audit` do.
 */

import { promisify } from "node:util";
import { standIns } from "../../../base/shipped-folder.ts";
import { importBinders } from "../program/as-function.ts";

export type AnyFunction = (...args: unknown[]) => unknown;

export interface InterceptedCall {
  /** A "volatile" function gives another result each time. A "remote" one asks another process. */
  readonly kind: "volatile" | "remote" | "file";
  /** `Date.now()`. */
  readonly name: string;
  readonly args: ArrayLike<unknown>;
  /** The stack below this function is that of the caller. */
  readonly wrapper: AnyFunction;
}

type Listener = (call: InterceptedCall) => void;

const FILE_FUNCTIONS = [
  ...["readFile", "open", "openAsBlob", "createReadStream", "copyFile", "readdir", "opendir"],
  ...[
    "exists",
    "access",
    "stat",
    "lstat",
    "readlink",
    "realpath",
    "writeFile",
    "appendFile",
    "createWriteStream",
  ],
].flatMap((name) => [name, `${name}Sync`]);
const RANDOM_FUNCTIONS = [
  ...["randomUUID", "randomUUIDv7", "randomBytes", "randomInt", "encapsulate"],
  ...["randomFill", "generateKey", "generateKeyPair", "generatePrime"].flatMap((it) => [
    it,
    `${it}Sync`,
  ]),
];
const PROGRAM_FUNCTIONS = ["exec", "execFile", "spawn", "fork"].flatMap((it) => [it, `${it}Sync`]);

const listeners = new Set<Listener>();
const undo: (() => void)[] = [];
const volatileWrappers = new WeakSet<object>();
let isMuted = false;

/**
 * Returns the function that ends the listening. `code` is the bundle. With `isForRecords`, `Date` is
 * as fast as ever, but what code adds to it is lost at the end.
 */
export function intercept(code: string, isForRecords: boolean, listener: Listener): () => void {
  if (listeners.size === 0) {
    wrapVolatile();
    wrapDate(isForRecords);
    wrapInputOutput();
  }
  // To load this module prints a warning.
  if (code.includes("node:sqlite")) wrap("file", "", builtin("sqlite"), ["DatabaseSync"]);
  syncImports();
  listeners.add(listener);
  return () => {
    if (!listeners.delete(listener) || listeners.size > 0) return;
    for (const restore of undo.splice(0).reverse()) restore();
    syncImports();
  };
}

function syncImports(): void {
  process.getBuiltinModule("node:module").syncBuiltinESMExports();
  for (const bind of importBinders) bind();
}

/** Whether this is `Math.random` or the like, as a module has kept it. */
export function isVolatileFunction(value: object): boolean {
  return volatileWrappers.has(value);
}

function tell(call: InterceptedCall): void {
  // Listeners read files, too.
  if (isMuted) return;
  isMuted = true;
  try {
    for (const listener of listeners) listener(call);
  } finally {
    isMuted = false;
  }
}

function builtin(name: string): object | undefined {
  return process.getBuiltinModule(`node:${name}`);
}

function wrapVolatile(): void {
  wrap("volatile", "Date.", Date, ["now"]);
  wrap("volatile", "Math.", Math, ["random"]);
  wrap("volatile", "performance.", performance, ["now"]);
  const { timeOrigin } = performance;
  replace(performance, "timeOrigin", {
    get: wrapped("volatile", "performance.timeOrigin", () => timeOrigin),
  });
  wrap("volatile", "process.hrtime.", process.hrtime, ["bigint"]);
  wrap("volatile", "process.", process, ["hrtime", "uptime"]);
  wrap("volatile", "crypto.", globalThis.crypto, ["randomUUID", "getRandomValues"]);
  wrap("volatile", "", builtin("crypto"), RANDOM_FUNCTIONS);
  const now: object = Reflect.get(globalThis, "Temporal")?.Now ?? {};
  wrap("volatile", "Temporal.Now.", now, Object.getOwnPropertyNames(now));
  // Without a date, these two format the current time.
  const { prototype } = Intl.DateTimeFormat;
  const ofNow = (f: unknown) =>
    wrapped(
      "volatile",
      "DateTimeFormat.format()",
      f as AnyFunction,
      ([date]) => date === undefined,
    );
  const { get } = Object.getOwnPropertyDescriptor(prototype, "format")!;
  replace(prototype, "format", {
    get() {
      return ofNow(get!.call(this));
    },
  });
  replace(prototype, "formatToParts", { value: ofNow(prototype.formatToParts) });
}

function wrapInputOutput(): void {
  for (const fs of ["fs", "fs/promises"]) {
    wrap("file", "", builtin(fs), FILE_FUNCTIONS);
    // No single path stands for the result of a pattern.
    wrap("remote", "", builtin(fs), ["glob", "globSync"]);
  }
  wrap("file", "process.", process, ["loadEnvFile"]);
  wrap("remote", "", globalThis, ["fetch"]);
  wrap("remote", "", builtin("child_process"), PROGRAM_FUNCTIONS);
  // A connection may be older than the task that uses it.
  const { prototype } = process.getBuiltinModule("node:net").Socket;
  wrap("remote", "socket.", prototype, ["connect", "write"]);
  wrap("remote", "http.Agent.", process.getBuiltinModule("node:http").Agent.prototype, [
    "addRequest",
  ]);
}

function wrap(
  kind: InterceptedCall["kind"],
  prefix: string,
  owner: object | undefined,
  fields: readonly string[],
): void {
  for (const field of fields) {
    const original: unknown = owner && Reflect.get(owner, field);
    if (typeof original !== "function" || standIns.has(original)) continue;
    const name = `${prefix}${field}()`;
    // The promisified `exec` would call the plain one, and a proxy cannot replace it.
    const custom = Reflect.get(original, promisify.custom) as AnyFunction | undefined;
    const target = custom
      ? Object.assign(original.bind(owner), { [promisify.custom]: wrapped(kind, name, custom) })
      : original;
    const value = wrapped(kind, name, target, field === "write" ? isToServer : undefined);
    standIns.set(value, owner === builtin("fs/promises") ? `promises.${name}` : name);
    if (kind === "volatile") volatileWrappers.add(value);
    replace(owner!, field, { value });
  }
}

/** Standard output may be a socket, too. */
function isToServer(_args: unknown[], socket: unknown): boolean {
  return (socket as { fd?: number }).fd === undefined;
}

function wrapped(
  kind: InterceptedCall["kind"],
  name: string,
  original: AnyFunction,
  counts: (args: unknown[], self: unknown) => boolean = () => true,
): AnyFunction {
  function apply(target: AnyFunction, self: unknown, args: unknown[]): unknown {
    if (counts(args, self)) tell({ kind, name, args, wrapper: apply as AnyFunction });
    return Reflect.apply(target, self, args);
  }
  function construct(target: AnyFunction, args: unknown[], made: NewableFunction): object {
    if (counts(args, made)) tell({ kind, name, args, wrapper: construct as AnyFunction });
    return Reflect.construct(target, args, made);
  }
  return new Proxy(original, { apply, construct });
}

function wrapDate(isForRecords: boolean): void {
  const [Real, name] = [Date, "new Date()"];
  function Quick(...args: unknown[]): unknown {
    if (args.length === 1 && new.target === Quick) return new Real(args[0] as number);
    if (args.length === 0 || !new.target) tell({ kind: "volatile", name, args, wrapper: Quick });
    return new.target
      ? Reflect.construct(Real, args, new.target === Quick ? Real : new.target)
      : Real();
  }
  const value = isForRecords
    ? Object.defineProperties(Quick, Object.getOwnPropertyDescriptors<object>(Real))
    : wrapped("volatile", name, Real, (args, made) => args.length === 0 || made === undefined);
  standIns.set(value, "Date");
  replace(globalThis, "Date", { value });
  replace(Real.prototype, "constructor", { value });
}

function replace(owner: object, field: string, parts: PropertyDescriptor): void {
  const own = Object.getOwnPropertyDescriptor(owner, field);
  Object.defineProperty(owner, field, {
    ...parts,
    configurable: true,
    ...(parts.value && { writable: true }),
  });
  undo.push(() => {
    // A wrapper that a package has put around this one stays.
    if (Object.getOwnPropertyDescriptor(owner, field)?.value !== parts.value) return;
    if (own === undefined) Reflect.deleteProperty(owner, field);
    else Object.defineProperty(owner, field, own);
  });
}

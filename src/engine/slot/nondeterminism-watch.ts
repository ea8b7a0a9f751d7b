/**
 * Finds the lines of the job's code that call `Math.random()`, `Date.now()` and similar functions,
 * whose results differ each time. It is used only when `--audit` runs a task a second time. Calls
 * by the engine do not count.
 */

import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { scriptMark } from "../bundle/job-bundle.ts";
import { displayPath } from "../bundle/job-name.ts";
import { userFrames } from "../bundle/stack-frames.ts";

/** A call such as `Math.random()`, and its line as `job.ts:12`. */
export interface NondeterministicCall {
  readonly name: string;
  readonly place: string;
}

/** The caller is looked up for at most this many calls of a function, because that is slow. */
const LOOKUPS_MAX = 1000;

type AnyFunction = (...args: unknown[]) => unknown;

export class NondeterminismWatch {
  readonly #bundle: JobBundle;
  readonly #calls = new Map<string, NondeterministicCall>();
  readonly #lookups = new Map<string, number>();
  readonly #undo: (() => void)[] = [];

  /** Replaces the functions until `stop` is called. */
  constructor(bundle: JobBundle) {
    this.#bundle = bundle;
    this.#watchDate();
    this.#watch("Math.random()", Math, "random");
    this.#watch("performance.now()", performance, "now");
    this.#watch("process.hrtime.bigint()", process.hrtime, "bigint");
    this.#watch("process.hrtime()", process, "hrtime");
    this.#watch("crypto.randomUUID()", globalThis.crypto, "randomUUID");
    this.#watch("crypto.getRandomValues()", globalThis.crypto, "getRandomValues");
    this.#watch("randomUUID()", crypto, "randomUUID");
    this.#watch("randomBytes()", crypto, "randomBytes");
    this.#watch("randomInt()", crypto, "randomInt");
    syncBuiltinESMExports();
  }

  /** Restores the functions. Returns the job's first call of each function. */
  stop(): NondeterministicCall[] {
    for (const undo of this.#undo.splice(0).reverse()) undo();
    syncBuiltinESMExports();
    return [...this.#calls.values()];
  }

  #watch(name: string, owner: object, field: string): void {
    const own = Object.getOwnPropertyDescriptor(owner, field);
    const original = (owner as Record<string, AnyFunction>)[field]!;
    const watch = this;
    const watched = Object.assign(function (this: unknown, ...args: unknown[]): unknown {
      watch.#note(name, watched);
      return Reflect.apply(original, this, args);
    }, original);
    this.#replace(owner, field, watched, own);
  }

  #watchDate(): void {
    const original = globalThis.Date;
    this.#watch("Date.now()", original, "now");
    type Construct = NonNullable<ProxyHandler<DateConstructor>["construct"]>;
    const construct: Construct = (target, args, newTarget) => {
      if (args.length === 0) this.#note("new Date()", construct);
      return Reflect.construct(target, args, newTarget) as object;
    };
    const watched = new Proxy(original, { construct });
    for (const [owner, field] of [
      [globalThis, "Date"],
      [original.prototype, "constructor"],
    ] as const) {
      this.#replace(owner, field, watched, Object.getOwnPropertyDescriptor(owner, field));
    }
  }

  #replace(
    owner: object,
    field: string,
    value: unknown,
    own: PropertyDescriptor | undefined,
  ): void {
    const enumerable = own?.enumerable ?? false;
    Object.defineProperty(owner, field, { value, enumerable, writable: true, configurable: true });
    this.#undo.push(() => {
      if (own === undefined) Reflect.deleteProperty(owner, field);
      else Object.defineProperty(owner, field, own);
    });
  }

  /** Records the caller of the function `above`, if the caller is the job's code. */
  #note(name: string, above: (...args: never[]) => unknown): void {
    const lookups = this.#lookups.get(name) ?? 0;
    if (lookups >= LOOKUPS_MAX || this.#calls.has(name)) return;
    this.#lookups.set(name, lookups + 1);
    const holder: { stack?: string } = {};
    Error.captureStackTrace(holder, above);
    const { stack = "" } = holder;
    // Only the direct caller counts: the job may have called the engine, which also reads the time.
    const [, caller = ""] = stack.split("\n", 2);
    if (!caller.includes(scriptMark(this.#bundle))) return;
    const frames = userFrames(stack, "", this.#bundle);
    const frame = frames.find(({ own }) => own) ?? frames[0];
    if (frame === undefined) return;
    const { file, line } = frame.location;
    this.#calls.set(name, { name, place: `${displayPath(file, this.#bundle.cwd)}:${line}` });
  }
}

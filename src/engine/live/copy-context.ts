/** What the parts of one copy share, and what that copy must prove. */

import { types } from "node:util";
import { exportNames, recipes } from "../../api/recipes.ts";
import { Decimal } from "../../types/decimal.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import type { Internals } from "../cache/code/internals.ts";
import { ModuleWriter, NotCopyable } from "./module-writer.ts";
import { codeFromOptions, isObject, type PlatformName, platformNames } from "./platform.ts";

/**
 * - "equal": the copy starts with the caller's values.
 * - "stateless": its functions also change none of them.
 * - "equivalent": they also use nothing that is particular to the caller's thread.
 */
export type Guarantee = "equal" | "stateless" | "equivalent";

export class CopyContext {
  readonly writer: ModuleWriter = new ModuleWriter();
  readonly platform: ReadonlyMap<unknown, PlatformName> = platformNames();
  readonly bundle: JobBundle;
  readonly internals: Internals;
  /** The validated params, by their schemas. */
  readonly params: ReadonlyMap<unknown, unknown>;
  /** How many Standard Schemas lead to the value that is being copied. */
  schemaDepth = 0;
  readonly #guarantee: Guarantee;

  constructor(
    bundle: JobBundle,
    internals: Internals,
    guarantee: Guarantee,
    params: ReadonlyMap<unknown, unknown>,
  ) {
    this.params = params;
    this.bundle = bundle;
    this.internals = internals;
    this.#guarantee = guarantee;
  }

  /** With more objects, a copy blocks the caller for longer than threads are likely to save. */
  get objectsMax(): number {
    return this.#guarantee === "equivalent" ? 100_000 : 2_000_000;
  }

  /** V8 takes about a millisecond to show what one function has captured. */
  get functionsMax(): number {
    return this.needsProof ? 300 : 5000;
  }

  get needsProof(): boolean {
    return this.#guarantee !== "equal";
  }

  /** The caches of a schema library are its own business: a schema's contract is its result. */
  noteChange(what: string, isOfPackage = false): void {
    if (this.needsProof && !(isOfPackage && this.schemaDepth > 0))
      throw new NotCopyable(`it may change ${what}`);
  }

  /** Methods reach the objects in a prototype through `this`, which the proof does not follow. */
  notePrototype(prototype: object): void {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype)))
      if (isObject(value) && typeof value !== "function" && !this.isInert(value))
        this.noteChange(`"${name}" of a prototype`, true);
  }

  noteShared(what: string): void {
    if (this.#guarantee === "equivalent") throw new NotCopyable(`it uses ${what}`);
  }

  /** Whether V8 or Node has written the function. */
  isBuiltIn(f: object): boolean {
    if (types.isProxy(f)) return false;
    const target = new Map(this.internals.of(f).fields).get("[[TargetFunction]]");
    if (isObject(target)) return this.isBuiltIn(target);
    return this.internals.placeOf(f)?.script.url.startsWith("node:") ?? true;
  }

  isOfSheafOrPlatform(value: object): boolean {
    return recipes.has(value) || exportNames.has(value) || this.platform.has(value);
  }

  /** See `ReadOnly`. */
  isInert(value: object, seen: Set<object> = new Set()): boolean {
    if (this.isOfSheafOrPlatform(value) || value instanceof Decimal) return true;
    if (value instanceof TextDecoder) return false;
    if (value instanceof URL) return value.protocol === "file:";
    if (types.isRegExp(value)) return !value.global && !value.sticky;
    if (typeof value !== "function") return codeFromOptions(value) !== undefined;
    if (seen.has(value)) return true;
    seen.add(value);
    const fields = Object.entries(Object.getOwnPropertyDescriptors(value));
    const isState = ({ value: held, writable }: PropertyDescriptor) =>
      isObject(held) ? typeof held === "object" || !this.isInert(held, seen) : writable;
    const hasState = fields.some(([name, field]) => name !== "prototype" && isState(field));
    const parent: unknown = Object.getPrototypeOf(value);
    return !hasState && (typeof parent !== "function" || this.isInert(parent, seen));
  }
}

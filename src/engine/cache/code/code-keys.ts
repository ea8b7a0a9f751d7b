/**
 * The part of a key that stands for the job: the code and the values that some functions can reach,
 * and their surroundings. Where the reach is unclear, the whole bundle and all params count too.
 */

import { inspect } from "node:util";
import type { RawParams } from "../../../api/params.ts";
import { messageOf } from "../../../base/error.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { displayPath } from "../../bundle/job-name.ts";
import { sourcesOf } from "../../bundle/source-map.ts";
import { digestOf } from "../digest.ts";
import { moduleDigest, wordsOf } from "./function-text.ts";
import { Internals } from "./internals.ts";
import { Reach, TooMuchData } from "./reach.ts";
import * as surroundings from "./surroundings.ts";

/** Something that a key depends on. The next run compares it, to say what has changed. */
export interface Ingredient {
  readonly digest: string;
  /** `line 14 of job.ts`. */
  readonly name: () => string;
}

export interface CodeKey {
  readonly digest: string;
  /** The most telling come first. */
  readonly ingredients: readonly Ingredient[];
  /** Whether it has reached a function that the user wrote. */
  readonly hasOwnCode: boolean;
}

/** Thrown if a result cannot be cached. The message follows "because". */
export class NoKey extends Error {}

/** A module may add to these, and so change what any function does. */
const BUILT_IN = [Object, Function, Array, String, Number, BigInt, Boolean, Date, RegExp, Map, Set];
const LINES_MAX = 2000;

export class CodeKeys {
  readonly #bundle: JobBundle;
  readonly #params: RawParams;
  readonly #common: readonly Ingredient[];
  /** With `isMainThread`, this thread may not have the values that the slots have. */
  readonly #isAllUnclear: boolean;
  readonly #patches = patches();
  readonly #files = new Map<string, string>();
  readonly #internals: Internals;
  #whole: Ingredient[] | undefined;

  /** `variables` are those of `--env`. */
  constructor(bundle: JobBundle, params: RawParams, variables: Readonly<Record<string, string>>) {
    this.#bundle = bundle;
    this.#params = params;
    const loadsOutside = surroundings.loadsOutside(bundle);
    this.#isAllUnclear = loadsOutside || /"(node:)?worker_threads"/.test(bundle.code);
    this.#common = [
      named("the version of Sheaf or of Node", surroundings.versions()),
      named("the environment", surroundings.environment(variables)),
      named("a file that travels with the job", surroundings.shippedFiles(bundle)),
      named("an installed package", loadsOutside ? surroundings.installedPackages(bundle) : ""),
    ];
    this.#internals = new Internals(bundle);
  }

  /** `root` holds functions, and any data that belongs with them. @throws NoKey. */
  of(root: unknown): CodeKey {
    const reach = this.#reach([root, this.#patches]);
    const isUnclear = reach.isUnclear || this.#isAllUnclear;
    const words = isUnclear
      ? new Set([...reach.words, ...wordsOf(this.#bundle.code)])
      : reach.words;
    const paths = new Set(reach.dependencies.flatMap(({ files = [] }) => files));
    const others = [
      ...this.#common,
      named("the environment", surroundings.processFacts(words)),
      ...[...paths].map((path) => named(path, this.#file(path))),
      ...(isUnclear ? this.#wholeJob() : []),
    ];
    const versions = reach.dependencies.map(({ version }) => shown(version));
    const ingredients = [
      ...this.#common,
      ...this.#linesOf(reach),
      ...[...reach.variables].map(([name, value]) => named(`the value of ${name}`, shown(value))),
      ...versions.map((version) => named("a version of dependsOn()", version)),
      ...others,
    ];
    const digest = digestOf(reach.digest, ...others.map((each) => each.digest));
    return { digest, ingredients, hasOwnCode: reach.functions.length > 0 };
  }

  close(): void {
    this.#internals.close();
  }

  #reach(root: unknown): Reach {
    try {
      return new Reach(root, this.#internals, this.#bundle.shipment?.folder);
    } catch (error) {
      if (!(error instanceof TooMuchData)) throw error;
      throw new NoKey("its functions use more data of the module than can be compared");
    }
  }

  #file(path: string): string {
    try {
      if (!this.#files.has(path)) this.#files.set(path, surroundings.namedFile(path, this.#bundle));
      return this.#files.get(path)!;
    } catch (error) {
      throw new NoKey(`${path} of dependsOn() cannot be read: ${messageOf(error)}`);
    }
  }

  #wholeJob(): Ingredient[] {
    const params = Object.entries(this.#params).sort(([a], [b]) => (a < b ? -1 : 1));
    this.#whole ??= [
      named("a param", this.#reach(params).digest),
      named("the job, of which it may reach any part,", moduleDigest(this.#bundle.code)),
    ];
    return this.#whole;
  }

  /** Each line of the job's functions, but for comments. */
  #linesOf({ functions }: Reach): Ingredient[] {
    const lines = functions.flatMap(({ source, line }) =>
      source.split("\n").map((text, index) => ({ text: text.trim(), line: line + index })),
    );
    const code = lines.filter(({ text }) => !/^(\/\/|\/?\*|[()]?$)/.test(text));
    return code.slice(0, LINES_MAX).map(({ text, line }) => ({
      digest: digestOf(text),
      name: () => this.#placeOf(text, line),
    }));
  }

  #placeOf(text: string, line: number): string {
    const bundle = this.#bundle;
    const column = bundle.code.split("\n", line + 1)[line]?.indexOf(text) ?? -1;
    const found = column === -1 ? undefined : sourcesOf(bundle).locate(line + 1, column + 1);
    return found ? `line ${found.line} of ${displayPath(found.file, bundle.cwd)}` : "a function";
  }
}

export function named(name: string, content: unknown): Ingredient {
  return { digest: digestOf(name, content), name: () => name };
}

/** Enough of a value to notice most changes. It only serves to name a cause. */
function shown(value: unknown): string {
  const isFunction = typeof value === "function";
  return isFunction ? "" : inspect(value, { customInspect: false, maxArrayLength: 1000 });
}

/** What has been added to the built-in objects, or has replaced their methods. */
function patches(): unknown[] {
  const holders = [Math, JSON, ...BUILT_IN, ...BUILT_IN.map(({ prototype }) => prototype)];
  const isPatch = (part: unknown): boolean =>
    typeof part === "function" && !Function.prototype.toString.call(part).endsWith("code] }");
  return holders.flatMap((holder: object, index) =>
    Object.entries(Object.getOwnPropertyDescriptors(holder)).flatMap(([name, parts]) =>
      parts.enumerable || [parts.value, parts.get].some(isPatch) ? [[index, name, parts]] : [],
    ),
  );
}

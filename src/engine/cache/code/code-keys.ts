/**
 * The part of a key that stands for the job: the code and the values that some functions can reach,
 * and their surroundings. A value that the reach cannot see is identified by how it came about:
 * the place of these functions in the program, the code of the module, all params, and the files
 * that the module has read. If it has also read the clock or asked a server, there is no key.
 */

import { resolve } from "node:path";
import { inspect } from "node:util";
import type { RawParams } from "../../../api/params.ts";
import { splitBundle } from "../../../base/bundle-files.ts";
import { messageOf } from "../../../base/error.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { displayPath } from "../../bundle/job-name.ts";
import type { Aspect } from "../../bundle/observe/file-access.ts";
import { loadReadsOf } from "../../bundle/observe/load-reads.ts";
import { filesOfUrls } from "../../bundle/shipped/named-urls.ts";
import { sourcesOf } from "../../bundle/source-map.ts";
import { digestOf } from "../digest.ts";
import { contentOf, type NamedFiles, stateOf } from "../reads.ts";
import type { Waiver } from "../ticket.ts";
import { moduleDigest, wordsOf } from "./function-text.ts";
import { patches } from "./globals.ts";
import { Internals } from "./internals.ts";
import { loadedCode } from "./loaded-code.ts";
import { Reach, type ReachContext, TooMuchData } from "./reach.ts";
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
  /** What `dependsOn()` vouches for. */
  readonly waiver: Waiver;
  /** The digests of the versions and the files that it names. */
  readonly declared: readonly string[];
}

/** Thrown if a result cannot be cached. The message follows "because". */
export class NoKey extends Error {}

const LINES_MAX = 2000;

export class CodeKeys {
  readonly loadsOutside: boolean;
  readonly #bundle: JobBundle;
  readonly #params: RawParams;
  readonly #functions: readonly unknown[];
  readonly #common: readonly Ingredient[];
  /** With `isMainThread`, this thread may not have the values that the slots have. */
  readonly #isAllUnclear: boolean;
  readonly #patches: unknown[];
  readonly #files = new Map<string, string>();
  readonly #named = { sinceMs: Date.now(), contents: {} as Record<string, string> };
  readonly #context: ReachContext;
  #words: ReadonlySet<string> | undefined;
  #whole: Ingredient[] | undefined;

  /** `variables` are those of `--env`, and `functions` those of all steps. */
  constructor(
    bundle: JobBundle,
    params: RawParams,
    variables: Readonly<Record<string, string>>,
    functions: readonly unknown[] = [],
  ) {
    this.#functions = functions;
    this.#bundle = bundle;
    this.#params = params;
    const loadsOutside = surroundings.loadsOutside(bundle);
    this.loadsOutside = loadsOutside;
    this.#isAllUnclear = loadsOutside || /"(node:)?worker_threads"/.test(bundle.code);
    this.#common = [
      named("the version of Sheaf or of Node", surroundings.versions()),
      named("the environment", surroundings.environment(variables)),
      named("a file that travels with the job", surroundings.shippedFiles(bundle)),
      named("an installed package", loadsOutside ? surroundings.installedPackages(bundle) : ""),
    ];
    this.#patches = patches(bundle.code);
    this.#context = {
      bundle,
      internals: new Internals(bundle),
      ownCode: splitBundle(bundle.code).own,
      urlFiles: filesOfUrls(bundle.code),
    };
  }

  /**
   * `root` holds functions, and any data that belongs with them. See `Part.identity`. @throws
   * NoKey.
   */
  of(root: unknown, identity: unknown): CodeKey {
    const reach = this.#reach([root, this.#patches]);
    this.#refuseUnknown(reach);
    const isUnclear = reach.isUnclear || this.#isAllUnclear;
    const hasVersion = reach.dependencies.some(({ version }) => version !== undefined);
    const waiver = hasVersion ? "all" : reach.dependencies.length > 0 ? "remote" : "none";
    this.#refuseVolatile(reach, isUnclear, waiver);
    if (isUnclear) this.#words ??= wordsOf(this.#bundle.code);
    const words = isUnclear ? new Set([...reach.words, ...this.#words!]) : reach.words;
    const paths = new Set(reach.dependencies.flatMap(({ files = [] }) => files));
    const beside = this.#context.urlFiles.filter(
      ({ path }) => isUnclear || reach.urlPaths.has(path),
    );
    const files = [...paths].map((path) => named(path, this.#file(path)));
    const others = [
      ...this.#common,
      named("the environment", surroundings.processFacts(words)),
      ...files,
      ...beside.map(({ path }) => this.#opened(path, "content")),
      ...(isUnclear ? [...this.#wholeJob(), named("its place in the job", identity)] : []),
      // The walk may have ended before a function of the step.
      ...(reach.isCut ? [named("the job", this.#bundle.hash)] : []),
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
    return {
      digest,
      ingredients,
      waiver,
      declared: [
        ...reach.dependencies.flatMap(({ version }) =>
          version === undefined ? [] : this.#reach(version).digest,
        ),
        ...files.map((file) => file.digest),
      ],
      hasOwnCode: reach.functions.length > 0 || reach.isUnclear,
    };
  }

  /** Those that the keys so far have. */
  get namedFiles(): NamedFiles {
    return this.#named;
  }

  close(): void {
    this.#context.internals.close();
  }

  #reach(root: unknown): Reach {
    try {
      return new Reach(root, this.#context);
    } catch (error) {
      if (!(error instanceof TooMuchData)) throw error;
      throw new NoKey("its functions use more data of the module than can be compared");
    }
  }

  #refuseVolatile(reach: Reach, isUnclear: boolean, waiver: Waiver): void {
    if (waiver === "all") return;
    if (reach.volatile !== undefined) throw new NoKey(`its functions use ${reach.volatile}`);
    const { calls } = loadReadsOf(this.#bundle);
    const call = calls.get("volatile") ?? (waiver === "none" ? calls.get("remote") : undefined);
    if (!isUnclear || call === undefined) return;
    throw new NoKey(
      `${call.caller.place} calls ${call.name}, and the step uses an opaque value that may hold the result; see dependsOn()`,
    );
  }

  /** Throws if the functions get values later, unless `dependsOn()` says where from. */
  #refuseUnknown(reach: Reach): void {
    if (reach.dependencies.length > 0) return;
    if (reach.awaitsValue)
      throw new NoKey("its functions use a pending promise; await it at the top level");
    const load = surroundings.loadOfFile(reach.variables);
    const loading = reach.functions.filter(({ source }) => load.test(source));
    for (const { text, line } of codeLinesOf(loading)) {
      const place = load.test(text) ? this.#placeOf(text, line) : undefined;
      // What a package loads counts as installed.
      if (place !== undefined && !place.includes("node_modules"))
        throw new NoKey(`${place} loads a file while it runs; name it with dependsOn()`);
    }
  }

  #opened(path: string, what: Aspect): Ingredient {
    const key = `${what} ${path}`;
    const state = this.#files.get(key) ?? stateOf(path, what);
    if (state === undefined) throw new NoKey(`the module reads ${path}`);
    this.#files.set(key, state);
    return named(displayPath(resolve(path), this.#bundle.cwd), state);
  }

  #file(path: string): string {
    try {
      const absolute = resolve(this.#bundle.cwd, path);
      this.#named.contents[absolute] ??= contentOf(absolute);
      return this.#named.contents[absolute];
    } catch (error) {
      throw new NoKey(`${path} of dependsOn() cannot be read: ${messageOf(error)}`);
    }
  }

  #wholeJob(): Ingredient[] {
    const params = Object.entries(this.#params).sort(([a], [b]) => (a < b ? -1 : 1));
    const { files, dependencies } = loadReadsOf(this.#bundle);
    this.#whole ??= [
      ...dependencies
        .flatMap(({ files = [] }) => files)
        .map((path) => named(path, this.#file(path))),
      named("a version of dependsOn()", this.#reach(dependencies).digest),
      ...[...files.values()].sort().map(([path, what]) => this.#opened(path, what)),
      named("a param", this.#reach(params).digest),
      named(
        "the job, of which it may reach any part,",
        bundleDigest(loadedCode(this.#bundle.code, this.#functions)),
      ),
    ];
    return this.#whole;
  }

  #linesOf({ functions }: Reach): Ingredient[] {
    const lines = codeLinesOf(functions).slice(0, LINES_MAX);
    return lines.map(({ text, line }) => ({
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

/** Nobody edits the comments of a package, and to parse one takes longer than most runs. */
function bundleDigest(code: string): string {
  const { own, packages } = splitBundle(code);
  return digestOf(moduleDigest(own), packages);
}

export function named(name: string, content: unknown): Ingredient {
  return { digest: digestOf(name, content), name: () => name };
}

/** Enough of a value to notice most changes. It only serves to name a cause. */
function shown(value: unknown): string {
  const isFunction = typeof value === "function";
  return isFunction ? "" : inspect(value, { customInspect: false, maxArrayLength: 1000 });
}

/** Each line of the functions, but for comments. */
function codeLinesOf(functions: Reach["functions"]): { text: string; line: number }[] {
  const lines = functions.flatMap(({ source, line }) =>
    source.split("\n").map((text, index) => ({ text: text.trim(), line: line + index })),
  );
  return lines.filter(({ text }) => !/^(\/\/|\/?\*|[()]?$)/.test(text));
}

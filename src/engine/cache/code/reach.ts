/**
 * Finds all that some functions can reach, as it is in this thread: their source, the values of the
 * variables that they name, and so on through objects and further functions. So a constant counts
 * by its value, also if it comes from a param or from a file that the module has read.
 *
 * What always holds: if anything on the way cannot be seen whole, the reach is marked as unclear.
 */

import { createHash } from "node:crypto";
import { types } from "node:util";
import { definitionIndex } from "../../../api/defined-in.ts";
import { type Dependencies, dependenciesOf } from "../../../api/depends-on.ts";
import { hasNamedProperties } from "../../../base/contents.ts";
import { standIns } from "../../../base/shipped-folder.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { isVolatileFunction } from "../../bundle/observe/intercept.ts";
import type { FileOfUrl } from "../../bundle/shipped/named-urls.ts";
import { digestOf } from "../digest.ts";
import {
  ANY_VARIABLE,
  type FunctionText,
  functionText,
  plainText,
  wordsOf,
} from "./function-text.ts";
import { builtinName, ownGlobal } from "./globals.ts";
import type { Author, Hidden, Internals } from "./internals.ts";

/** V8 takes about a millisecond to show what one function has captured. */
const INSPECTIONS_MAX = 1000;
/** A small helper of a package counts by value. A large package is opaque, which costs no time. */
const PACKAGE_FUNCTIONS_MAX = 8;
const VALUES_MAX = 20_000_000;
const FUNCTION_FIELDS = new Set<PropertyKey>(["arguments", "caller"]);
/** Functions that run in tasks can do nothing with these. */
const DEFINITIONS = /^(job|pipeline|dataset|output)$/;
/** Objects with these prototypes have no state that `#object` does not read. */
const TRANSPARENT = new Set<unknown>([
  ...[Object, Array, Map, Set, Date, RegExp, Function, Buffer, ArrayBuffer, DataView, Promise]
    .concat([Error, Object.getPrototypeOf(Uint8Array)])
    .map(({ prototype }) => prototype),
  ...[async () => undefined, function* () {}, async function* () {}].map(Object.getPrototypeOf),
  Object.getPrototypeOf(function* () {}).prototype,
  Object.getPrototypeOf(async function* () {}).prototype,
]);

/** Thrown for more data than can be compared in reasonable time. */
export class TooMuchData extends Error {}

/** What all reaches of a run share. */
export interface ReachContext {
  readonly bundle: JobBundle;
  /** The bundle without its packages. */
  readonly ownCode: string;
  readonly internals: Internals;
  /** The files that the bundle names by a URL. A task may read them. */
  readonly urlFiles: readonly FileOfUrl[];
}

export class Reach {
  /** Whether there may be code or data that the digest does not cover. */
  isUnclear = false;
  /** Whether there were too many functions to inspect. */
  isCut = false;
  /** A function such as `Math.random` that it has met as a value, which the engine may call. */
  volatile: string | undefined;
  /** Whether it has met a promise whose value is still to come. */
  awaitsValue = false;
  /** The paths of those `urlFiles` that its functions name, or that it has as a text. */
  readonly urlPaths: Set<string> = new Set();
  /** The words in the job's functions, and the texts that name environment variables. */
  readonly words: Set<string> = new Set();
  /** The functions of the job, each with its first line in the bundle. */
  readonly functions: { readonly source: string; readonly line: number }[] = [];
  /** The variables that they name, each with its value. */
  readonly variables: Map<string, unknown> = new Map();
  /** What `dependsOn()` has named. */
  readonly dependencies: Dependencies[] = [];
  readonly digest: string;
  readonly #context: ReachContext;
  /** It has the copies of the job's files, and another name in each run. */
  readonly #folder: string | undefined;
  readonly #hash = createHash("sha256");
  #text = "";
  /** Objects are numbered when they are met, and described in this order. */
  readonly #numbers = new Map<object, number>();
  readonly #inspected = new Set<object>();
  readonly #variableNames = new Set(Object.keys(process.env));
  readonly #pathByText = new Map<string, string>();
  readonly #usersOfSuper: object[] = [];
  /** The properties of objects whose prototypes count. */
  readonly #members = new Set<unknown>();
  /** Two symbols may have the same description. */
  readonly #symbols = new Map<symbol, number>();
  #packageFunctions = 0;
  #values = 0;

  /** @throws TooMuchData. */
  constructor(root: unknown, context: ReachContext) {
    this.#folder = context.bundle.shipment?.folder;
    this.#context = context;
    for (const { path, href } of context.urlFiles) this.#pathByText.set(path, path).set(href, path);
    this.#value(root);
    for (const object of this.#numbers.keys()) {
      this.#text += "\n";
      try {
        this.#describe(object);
      } catch (error) {
        if (error instanceof TooMuchData) throw error;
        this.isUnclear = true;
        if (typeof object === "function") this.#value(Function.prototype.toString.call(object));
      }
    }
    this.isUnclear ||= this.#usersOfSuper.some((method) => !this.#members.has(method));
    this.#flush();
    this.digest = digestOf(this.#hash.digest("hex"));
  }

  #value(value: unknown): void {
    if (++this.#values > VALUES_MAX) throw new TooMuchData();
    if (typeof value === "string") {
      if (this.#variableNames.has(value)) this.words.add(value);
      if (this.#pathByText.has(value)) this.urlPaths.add(this.#pathByText.get(value)!);
      const text = this.#folder === undefined ? value : value.replaceAll(this.#folder, "\0");
      this.#text += `"${text.length} ${text}`;
    } else if (typeof value === "function" || (typeof value === "object" && value !== null)) {
      if (!this.#numbers.has(value)) this.#numbers.set(value, this.#numbers.size);
      this.#text += `@${this.#numbers.get(value)},`;
    } else if (typeof value === "symbol") {
      if (!this.#symbols.has(value)) this.#symbols.set(value, this.#symbols.size);
      this.#all(["symbol", this.#symbols.get(value), value.description, Symbol.keyFor(value)]);
    } else this.#text += `${typeof value} ${Object.is(value, -0) ? "-0" : String(value)},`;
    if (this.#text.length > 65_536) this.#flush();
  }

  #flush(): void {
    this.#hash.update(this.#text, "utf16le");
    this.#text = "";
  }

  #describe(object: object): void {
    const dependencies = dependenciesOf(object);
    this.dependencies.push(...dependencies);
    for (const { version } of dependencies) this.#value(version);
    if (object === process.env) this.words.add("env").add(ANY_VARIABLE);
    if (object === process.env || object === process) this.words.add("process");
    if (isVolatileFunction(object)) this.volatile ??= standIns.get(object);
    const ambient = [process, process.env, console, globalThis].indexOf(object as never);
    this.isUnclear ||= object === globalThis;
    if (ambient !== -1 || standIns.has(object)) this.#value(standIns.get(object) ?? ambient);
    else if (types.isProxy(object)) this.#hiddenFields(this.#hidden(object));
    else if (typeof object === "function") this.#function(object);
    else if (!isDefinition(object)) this.#object(object);
  }

  #function(f: object): void {
    const source = Function.prototype.toString.call(f);
    const hidden = this.#hidden(f);
    const { author, line } = hidden;
    const isOfEngine = author === "sheaf" || author === "node";
    const text = author === "job" ? textOf(source) : plainText(source);
    this.#value(text.digest);
    this.#hiddenFields(hidden);
    // Another native function, such as `collator.compare` or one of WebAssembly, may have a state.
    const isBound = hidden.fields.length > 0;
    if (source.endsWith("[native code] }")) {
      const name = isBound ? "bound" : builtinName(f);
      this.isUnclear ||= name === undefined;
      this.#value(name);
    } else this.isUnclear ||= author === "other" || (text.seesMore && author !== "node");
    if (author === "job") {
      this.functions.push({ source, line });
      for (const { literal, path } of this.#context.urlFiles)
        if (source.includes(literal)) this.urlPaths.add(path);
      if (text.usesSuper) this.#usersOfSuper.push(f);
    }
    if (!isOfEngine) for (const word of wordsOf(source)) this.words.add(word);
    // The modules of Sheaf and of Node count by their versions.
    const scopes = isOfEngine || author === "other" ? hidden.scopes.slice(0, -1) : hidden.scopes;
    for (const name of text.names) {
      const scope = scopes.find((each) => Object.hasOwn(each, name));
      const global = scope || isOfEngine ? undefined : ownGlobal(name, this.#context.bundle.code);
      if (scope === undefined && global === undefined) continue;
      const value = scope === undefined ? (global!.get ?? global!.value) : scope[name];
      if (author === "job") this.variables.set(name, value);
      this.#value(name);
      this.#value(value);
    }
    if (author === "node" || author === "native") return;
    const isKept = (name: PropertyKey) =>
      !FUNCTION_FIELDS.has(name) && !(isOfEngine && name === "prototype");
    this.#properties(f, Reflect.ownKeys(f).filter(isKept));
    const parent: unknown = Object.getPrototypeOf(f);
    if (!TRANSPARENT.has(parent)) this.#value(parent);
  }

  #object(object: object): void {
    this.#prototypes(object);
    if (ArrayBuffer.isView(object) || types.isAnyArrayBuffer(object)) {
      const { buffer, byteOffset, byteLength } = ArrayBuffer.isView(object)
        ? object
        : new Uint8Array(object);
      this.#value(`${Object.prototype.toString.call(object)} ${byteLength}`);
      this.#flush();
      this.#hash.update(new Uint8Array(buffer, byteOffset, byteLength));
      this.isUnclear ||= hasNamedProperties(object);
      return;
    }
    if (types.isMap(object))
      for (const entry of Map.prototype.entries.call(object)) this.#all(entry);
    else if (types.isSet(object)) this.#all(Set.prototype.values.call(object));
    else if (types.isDate(object)) this.#value(Date.prototype.getTime.call(object));
    else if (types.isRegExp(object)) this.#all([object.source, object.flags]);
    else if (types.isPromise(object)) {
      const hidden = this.#hidden(object);
      const [, state] = hidden.fields.find(([name]) => name === "[[PromiseState]]") ?? [];
      this.awaitsValue ||= state === "pending";
      this.isUnclear ||= state !== "fulfilled";
      // Its own properties are those of Node's hooks.
      return this.#hiddenFields(hidden);
    }
    const names = Reflect.ownKeys(object);
    // Indices come first, so an array without holes has its length at this place.
    const isDense = Array.isArray(object) && names[object.length] === "length";
    if (isDense) this.#all(object);
    this.#properties(object, isDense ? names.slice(object.length + 1) : names);
  }

  /** Adds the class of an object, and the private fields that it may have. */
  #prototypes(object: object): void {
    this.isUnclear ||= types.isGeneratorObject(object);
    const first: object | null = Object.getPrototypeOf(object);
    let [hasPrivate, isOwn] = [false, false];
    for (let at = first; at !== null && !TRANSPARENT.has(at); at = Object.getPrototypeOf(at)) {
      const maker: unknown = Object.getOwnPropertyDescriptor(at, "constructor")?.value;
      const author = typeof maker === "function" ? this.#hidden(maker).author : authorOf(at);
      const isOpaque = (author === "native" || author === "node") && !types.isTypedArray(object);
      this.isUnclear ||= isOpaque || author === "other";
      hasPrivate ||= typeof maker === "function" && String(maker).includes("#");
      isOwn ||= author === "job" || author === "generated";
    }
    // The methods of other classes count by the version of their package.
    this.#value(isOwn ? first : (first?.constructor?.name ?? null));
    if (hasPrivate) this.#hiddenFields(this.#hidden(object));
  }

  #properties(object: object, names: readonly PropertyKey[]): void {
    const inherits = Object.getPrototypeOf(object) !== Object.prototype;
    for (const name of names) {
      const { value, get, set } = Object.getOwnPropertyDescriptor(object, name)!;
      if (inherits && typeof (get ?? value) === "function")
        this.#members.add(get ?? value).add(set);
      this.#value(name);
      if (get === undefined && set === undefined) this.#value(value);
      else this.#all([get, set]);
    }
  }

  #hiddenFields({ fields }: Hidden): void {
    for (const field of fields) this.#all(field);
  }

  #all(values: Iterable<unknown>): void {
    this.#text += "[";
    for (const value of values) this.#value(value);
    this.#text += "]";
  }

  #isOfPackage(object: object): boolean {
    if (typeof object !== "function") return false;
    const source = Function.prototype.toString.call(object);
    return !this.#context.ownCode.includes(source) && this.#context.bundle.code.includes(source);
  }

  #hidden(object: object): Hidden {
    const isNew = !this.#inspected.has(object) && this.#isOfPackage(object);
    if (isNew && ++this.#packageFunctions > PACKAGE_FUNCTIONS_MAX)
      throw new RangeError("The package is too large.");
    if (this.#inspected.add(object).size > INSPECTIONS_MAX) {
      this.isCut = true;
      this.#inspected.delete(object);
      throw new RangeError("There are too many functions.");
    }
    return this.#context.internals.of(object);
  }
}

/** Of a prototype without a class, such as that of an iterator or of `Object.create`. */
function authorOf(prototype: object): Author {
  const isNative = ({ value }: PropertyDescriptor) =>
    typeof value === "function" && Function.prototype.toString.call(value).endsWith("code] }");
  return Object.values(Object.getOwnPropertyDescriptors(prototype)).some(isNative)
    ? "native"
    : "job";
}

function isDefinition(object: object): boolean {
  const kind: unknown = Object.getOwnPropertyDescriptor(object, "kind")?.value;
  return (
    typeof kind === "string" && DEFINITIONS.test(kind) && definitionIndex(object) !== undefined
  );
}

/** The keys of a run have many functions in common. */
const texts = new Map<string, FunctionText>();

function textOf(source: string): FunctionText {
  if (texts.size > INSPECTIONS_MAX) texts.clear();
  if (!texts.has(source)) texts.set(source, functionText(source));
  return texts.get(source)!;
}

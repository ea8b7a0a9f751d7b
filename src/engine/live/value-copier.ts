/**
 * Writes the code that rebuilds a live value: data as bytes, functions from their source, and
 * Sheaf's own objects by the calls that made them.
 *
 * What always holds: two references to one object give one object, and a value that this file does
 * not know how to rebuild is refused.
 */

import { dirname, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { types } from "node:util";
import { serialize } from "node:v8";
import { dependenciesOf } from "../../api/depends-on.ts";
import { exportNames, recipes } from "../../api/recipes.ts";
import { Decimal } from "../../types/decimal.ts";
import { isSheafFile } from "../bundle/source-map.ts";
import { CallCopier } from "./call-copier.ts";
import { Captures } from "./captures.ts";
import type { CopyContext } from "./copy-context.ts";
import { FunctionCopier } from "./function-copier.ts";
import { pathOf } from "./function-source.ts";
import { emptyOf, primitiveCode, symbolCode } from "./literals.ts";
import { type ModuleWriter, NotCopyable } from "./module-writer.ts";
import { PlainData } from "./plain-data.ts";
import { codeFromOptions, isObject } from "./platform.ts";

const IMPLICIT: ReadonlySet<PropertyKey> = new Set([
  "length",
  "name",
  "prototype",
  "arguments",
  "caller",
]);

export class ValueCopier {
  readonly #context: CopyContext;
  readonly #writer: ModuleWriter;
  readonly #captures: Captures;
  readonly #calls: CallCopier;
  readonly #plain: PlainData;
  readonly #names = new Map<unknown, string>();
  readonly #data: unknown[] = [];
  readonly #dataName: string;
  /** Each with the keys whose entries are copied. */
  readonly #weak = new Map<WeakMap<object, unknown> | WeakSet<object>, Set<object>>();
  #functions = 0;

  constructor(context: CopyContext) {
    this.#context = context;
    this.#writer = context.writer;
    this.#dataName = context.writer.name();
    this.#captures = new Captures(context.writer);
    this.#plain = new PlainData((value) => context.isOfSheafOrPlatform(value), context.objectsMax);
    this.#calls = new CallCopier(context, this.#names, this.refer, (f) => this.#inline(f));
  }

  /** An expression for the copy of `value`. `wanted` is the name that the program has for it. */
  readonly refer = (value: unknown, wanted?: string): string => {
    if (!isObject(value) && typeof value !== "symbol") return primitiveCode(value);
    if (this.#names.has(value)) return this.#names.get(value)!;
    const isSchema = isObject(value) && !types.isProxy(value) && "~standard" in value;
    if (isSchema) this.#context.schemaDepth++;
    const code = isObject(value)
      ? this.#copy(value, wanted)
      : this.#writer.declare(wanted, symbolCode(value));
    if (isSchema) this.#context.schemaDepth--;
    this.#names.set(value, code);
    return code;
  };

  /** Call it after the last `refer`. */
  finish(): void {
    while (this.#addWeakEntries());
    this.#captures.check();
    if (this.#data.length === 0) return;
    const bytes = `Buffer.from("${serialize(this.#data).toString("base64")}", "base64")`;
    this.#writer.first(
      `const ${this.#dataName} = process.getBuiltinModule("node:v8").deserialize(${bytes});`,
    );
  }

  #copy(value: object, wanted: string | undefined): string {
    const [context, writer] = [this.#context, this.#writer];
    if (exportNames.has(value)) return writer.imported("sheaf", exportNames.get(value)!);
    if (recipes.has(value)) return writer.declare(wanted, this.#calls.code(value));
    const known = context.platform.get(value);
    if (known !== undefined && (typeof value !== "function" || context.isBuiltIn(value))) {
      const { module, path } = known;
      if (known.isConfigurable)
        context.noteShared(`${module ?? path}, which the process can configure`);
      return (module === undefined ? "" : writer.imported(module, "default")) + path;
    }
    if (this.#plain.includes(value))
      return writer.declare(wanted, `${this.#dataName}[${this.#data.push(value) - 1}]`);
    if (value === globalThis) return this.#globals();
    if (types.isProxy(value)) throw unknownValue(value, wanted);
    return typeof value === "function"
      ? this.#function(value, wanted)
      : this.#object(value, wanted);
  }

  /** Code that holds the global object may read any variable that the program has put there. */
  #globals(): string {
    this.#names.set(globalThis, "globalThis");
    for (const name of Object.keys(globalThis)) {
      const value: unknown = Object.getOwnPropertyDescriptor(globalThis, name)!.value;
      if (value === undefined || this.#context.platform.has(value)) continue;
      if (typeof value !== "function" || !this.#context.isBuiltIn(value))
        this.#writer.add(`globalThis[${this.refer(name)}] = ${this.refer(value)};`);
    }
    return "globalThis";
  }

  #copierOf(f: object, wanted?: string): FunctionCopier {
    if (++this.#functions > this.#context.functionsMax)
      throw new NotCopyable(`it uses more than ${this.#context.functionsMax} functions`);
    if (!this.#hasSource(f)) throw unknownValue(f, wanted);
    return new FunctionCopier(f, this.#context, this.#captures, this.refer);
  }

  #hasSource(f: object): boolean {
    const script = this.#context.internals.placeOf(f)?.script;
    return (
      script !== undefined && !script.url.startsWith("node:") && !isSheafFile(pathOf(script) ?? "")
    );
  }

  /** The planner and the bundler know most about a function that stands in the call itself. */
  #inline(f: object): string {
    const isBare =
      Reflect.ownKeys(f).every((key) => IMPLICIT.has(key)) && dependenciesOf(f).length === 0;
    const isNew = !this.#names.has(f) && !this.#context.isOfSheafOrPlatform(f);
    return isBare && isNew && !("prototype" in f) && this.#hasSource(f)
      ? this.#copierOf(f).code()
      : this.refer(f);
  }

  #function(f: object, wanted: string | undefined): string {
    const writer = this.#writer;
    const bound = new Map(this.#context.internals.of(f).fields);
    if (bound.has("[[TargetFunction]]")) {
      const values = [bound.get("[[BoundThis]]"), ...(bound.get("[[BoundArgs]]") as unknown[])];
      if (values.some(isObject))
        this.#context.noteChange("the object that a function is bound to", true);
      const target = this.refer(bound.get("[[TargetFunction]]"));
      const code = `${target}.bind(${values.map((each) => this.refer(each))})`;
      this.#names.set(f, writer.declare(wanted, code));
      this.#properties(f, (key) => IMPLICIT.has(key));
      return this.#names.get(f)!;
    }
    const copier = this.#copierOf(f, wanted);
    // The methods of its parent class may have led to it.
    if (this.#names.has(f)) return this.#names.get(f)!;
    const { root } = copier.source;
    const name = writer.name(wanted);
    const { prototype, name: ownName } = f as { prototype?: unknown; name?: unknown };
    const ownsPrototype = isObject(prototype) && ownerOf(prototype) === f;
    this.#names.set(f, name);
    if (ownsPrototype) this.#names.set(prototype, `${name}.prototype`);
    writer.declareAhead(name, () => copier.code());
    const isNamed =
      ownName === (("id" in root && root.id && copier.source.textOf(root.id)) || name);
    const isDeclared = (key: PropertyKey, field: PropertyDescriptor) =>
      copier.source.hasMember(key, field);
    this.#properties(f, (key, field) =>
      key === "name" ? isNamed : IMPLICIT.has(key) || isDeclared(key, field),
    );
    for (const each of ownsPrototype ? [f, prototype] : []) {
      const parent: unknown = Object.getPrototypeOf(each);
      if (parent !== Object.prototype && parent !== Function.prototype)
        writer.add(`Object.setPrototypeOf(${this.refer(each)}, ${this.refer(parent)});`);
    }
    if (ownsPrototype) {
      this.#context.notePrototype(prototype);
      this.#properties(prototype, (key, field) => key === "constructor" || isDeclared(key, field));
    } else if (prototype !== undefined && !types.isGeneratorFunction(f))
      writer.add(`${name}.prototype = ${this.refer(prototype)};`);
    for (const on of dependenciesOf(f))
      writer.add(`${writer.imported("sheaf", "dependsOn")}(${this.refer(on)}, ${name});`);
    return name;
  }

  #object(value: object, wanted: string | undefined): string {
    const writer = this.#writer;
    const prototype = Object.getPrototypeOf(value) as object | null;
    if (value instanceof Decimal)
      return writer.declare(
        wanted,
        `new ${writer.imported("sheaf", "Decimal")}(${value.unscaled}n, ${value.scale})`,
      );
    const whole = prototype === URL.prototype ? this.#url(value as URL) : codeFromOptions(value);
    if (whole !== undefined) return writer.declare(wanted, whole);
    const owner = ownerOf(value);
    if (owner !== undefined) return `${this.refer(owner)}.prototype`;
    const [empty, base] = emptyOf(value);
    if (this.#hasHiddenState(value, base)) throw unknownValue(value, wanted);
    const code =
      prototype === base ? empty : `Object.setPrototypeOf(${empty}, ${this.refer(prototype)})`;
    // Its class may have led to it.
    if (this.#names.has(value)) return this.#names.get(value)!;
    const name = writer.declare(wanted, code);
    this.#names.set(value, name);
    if (types.isWeakMap(value) || types.isWeakSet(value)) this.#weak.set(value, new Set());
    if (types.isMap(value))
      for (const [key, each] of Map.prototype.entries.call(value))
        writer.add(`Map.prototype.set.call(${name}, ${this.refer(key)}, ${this.refer(each)});`);
    if (types.isSet(value))
      for (const each of Set.prototype.values.call(value))
        writer.add(`Set.prototype.add.call(${name}, ${this.refer(each)});`);
    this.#properties(
      value,
      (key, field) => types.isRegExp(value) && key === "lastIndex" && field.value === 0,
    );
    return name;
  }

  /** Whether it has private fields, or a built-in class other than that of `base`. */
  #hasHiddenState(value: object, base: object): boolean {
    let mayBePrivate = false;
    for (
      let at = Object.getPrototypeOf(value);
      at !== null && at !== base;
      at = Object.getPrototypeOf(at)
    ) {
      const owner = ownerOf(at);
      if (owner !== undefined && !this.#hasSource(owner)) return true;
      mayBePrivate ||= owner !== undefined && Function.prototype.toString.call(owner).includes("#");
    }
    // A private method leaves no field, but is missing in a copy too.
    return mayBePrivate && this.#context.internals.hasPrivateMembers(value);
  }

  /** In this form the bundler sends the file along. */
  #url(url: URL): string {
    const isFile = url.protocol === "file:" && !/[?#%]|\/$/.test(url.href);
    const path = isFile ? relative(dirname(this.#context.bundle.entry), fileURLToPath(url)) : "..";
    if (/^\.\.$|:/.test(path)) return `new URL(${JSON.stringify(url.href)})`;
    return `new URL(${JSON.stringify(`./${path.replaceAll(sep, "/")}`)}, import.meta.url)`;
  }

  #properties(
    value: object,
    isImplicit: (key: PropertyKey, field: PropertyDescriptor) => boolean,
  ): void {
    const name = this.refer(value);
    for (const key of Reflect.ownKeys(value)) {
      const field = Object.getOwnPropertyDescriptor(value, key)!;
      if (isImplicit(key, field)) continue;
      const parts = Object.entries(field).map(([part, each]) => `${part}: ${this.refer(each)}`);
      this.#writer.add(`Object.defineProperty(${name}, ${this.refer(key)}, { ${parts} });`);
    }
    if (!Object.isExtensible(value)) this.#writer.add(`Object.preventExtensions(${name});`);
  }

  /** The job can look up only keys that it has. Returns whether there was a new one. */
  #addWeakEntries(): boolean {
    let hasAdded = false;
    for (const [weak, done] of this.#weak) {
      for (const key of [...this.#plain.objects, ...this.#names.keys()].filter(isObject)) {
        if (!weak.has(key) || done.has(key)) continue;
        done.add(key);
        hasAdded = true;
        const call =
          "get" in weak
            ? `set(${this.refer(key)}, ${this.refer(weak.get(key))})`
            : `add(${this.refer(key)})`;
        this.#writer.add(`${this.refer(weak)}.${call};`);
      }
    }
    return hasAdded;
  }
}

/** The function whose `prototype` this is. */
function ownerOf(prototype: object): object | undefined {
  const owner: unknown = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value;
  return typeof owner === "function" && owner.prototype === prototype ? owner : undefined;
}

function unknownValue(value: object, name: string | undefined): NotCopyable {
  const type = types.isProxy(value) ? "Proxy" : (value.constructor?.name ?? "Object");
  return new NotCopyable(
    `it uses ${name === undefined ? "a value" : `"${name}"`} (${type}), whose state Sheaf cannot read`,
  );
}

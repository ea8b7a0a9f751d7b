/**
 * Writes a live function as code: its own source, in which each free variable names a copy of the
 * value that the variable has now. It also reports whatever the function may change outside itself.
 */

import { isBuiltin } from "node:module";
import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import { types } from "node:util";
import threads from "node:worker_threads";
import type { ClassExpression, Identifier, Node } from "@babel/types";
import { isMember } from "../../base/syntax.ts";
import { importedBy, parseProgram } from "../bundle/program/syntax.ts";
import { sourcesOf } from "../bundle/source-map.ts";
import { isCall, isWritten, memberName } from "../query/expressions/syntax/function-code.ts";
import type { Captures, Scope } from "./captures.ts";
import type { CopyContext } from "./copy-context.ts";
import { FunctionSource, pathOf } from "./function-source.ts";
import { NotCopyable } from "./module-writer.ts";
import { isObject } from "./platform.ts";
import { ReadOnly } from "./read-only.ts";

const OF_ANY_THREAD =
  /^(env|pid|platform|arch|versions?|execPath|cwd|hrtime|exit|nextTick|memoryUsage)$/;
/** The proof can look into none of its fields. */
const UNREADABLE = new WeakMap();

export class FunctionCopier {
  readonly source: FunctionSource;
  readonly #f: object;
  readonly #context: CopyContext;
  readonly #captures: Captures;
  readonly #refer: (value: unknown, name?: string) => string;

  /** Copies at once what a class needs while it is being defined. `refer` copies any value. */
  constructor(
    f: object,
    context: CopyContext,
    captures: Captures,
    refer: (value: unknown, name?: string) => string,
  ) {
    this.#f = f;
    this.#context = context;
    this.#captures = captures;
    this.#refer = refer;
    this.source = new FunctionSource(f, context.internals.placeOf(f)!);
    const { root } = this.source;
    if (root.type === "ClassExpression") this.#at(root, () => this.#withoutStaticCode(root));
  }

  code(): string {
    if (this.source.mayNeedSloppyMode) this.#context.noteShared("the rules of sloppy mode");
    for (const node of this.source.nodes) this.#at(node, () => this.#visit(node));
    return this.source.code(this.#context.writer);
  }

  /** A refusal shows the innermost line that the user has written. */
  #at(node: Node, copy: () => void): void {
    try {
      copy();
    } catch (error) {
      if (error instanceof NotCopyable && !this.#isOfPackage)
        error.location ??= this.source.locate(node);
      throw error;
    }
  }

  get #isOfPackage(): boolean {
    return /node_modules|^$/.test(this.source.place.script.url);
  }

  #mayChange(what: string): void {
    this.#context.noteChange(
      this.#isOfPackage ? "the state of a package" : what,
      this.#isOfPackage,
    );
  }

  /** Static initializers must not run again. Public fields are copied as properties. */
  #withoutStaticCode({ superClass, body }: ClassExpression): void {
    const { source } = this;
    if (superClass)
      source.replace(superClass, this.#unshadowed(this.#refer(Object.getPrototypeOf(this.#f))));
    const fields = new Map(this.#context.internals.of(this.#f).fields);
    for (const member of body.body) {
      if (
        "computed" in member &&
        member.computed &&
        !/^Symbol\.\w+$/.test(source.textOf(member.key))
      )
        throw new NotCopyable("it uses a class with a computed member");
      if (member.type === "StaticBlock" || (member.type === "ClassProperty" && member.static))
        source.replace(member, ";");
      if (member.type !== "ClassPrivateProperty" || !member.static) continue;
      const name = source.textOf(member.key);
      if (!fields.has(name)) throw new NotCopyable(`it uses the private field ${name}`);
      this.#mayChange(name);
      source.replace(
        member,
        `static ${name} = ${this.#unshadowed(this.#refer(fields.get(name)))};`,
      );
    }
  }

  #visit(node: Node): void {
    const { source } = this;
    const [parent, text] = [source.parentOf(node), source.textOf(node)];
    if (/^(this|super|new\.target)$/.test(text) && node.type !== "Identifier") this.#this(node);
    else if (node.type === "MetaProperty") this.#importMeta(node);
    else if (node.type === "Import" && parent.type === "CallExpression") {
      const [name] = parent.arguments;
      if (name?.type !== "StringLiteral" || !isBuiltin(name.value))
        throw new NotCopyable("it imports a module while it runs");
    } else if (source.isFree(node)) this.#variable(node);
    else if (
      "id" in source.root &&
      source.root.id &&
      node !== source.root.id &&
      source.variables.named.get(node)?.id === source.root.id
    )
      this.#prove(node, this.#f);
  }

  #this(node: Node): void {
    const { source } = this;
    if (!/^(ThisExpression|Super|MetaProperty)$/.test(node.type)) return;
    const owner = source.ownerOfThis(node);
    if (owner === undefined || (node.type === "Super" && owner === source.root))
      throw new NotCopyable(`it uses the "${source.textOf(node)}" of the code around it`);
    if (owner === source.root || ("static" in owner && owner.static)) this.#mayChange('"this"');
    else if (node.type === "MetaProperty") this.#ownClass(node);
    else if (memberName(source.parentOf(node), node) === "constructor")
      this.#ownClass(source.parentOf(node));
  }

  /** `node` gives this class or one that extends it, which may have any static fields. */
  #ownClass(node: Node): void {
    const { source } = this;
    const parent = source.parentOf(node);
    const member = memberName(parent, node);
    const use = source.parentOf(member === undefined ? node : parent);
    const onlyLooks = use.type === "BinaryExpression" || member === "name";
    if (!onlyLooks && !this.#setsUpError(use)) this.#prove(node, UNREADABLE);
  }

  /** The two calls with which a subclass of `Error` passes on its class. They change only `this`. */
  #setsUpError(call: Node): boolean {
    if (!isCall(call) || !isMember(call.callee)) return false;
    const { object } = call.callee;
    if (call.arguments[0]?.type !== "ThisExpression" || !this.source.isFree(object)) return false;
    const { scopes } = this.#context.internals.of(this.#f);
    const isGlobal = !scopes.some((scope) => Object.hasOwn(scope, object.name));
    const name = `${object.name}.${memberName(call.callee, object)}`;
    return isGlobal && /^(Error\.captureStackTrace|Object\.setPrototypeOf)$/.test(name);
  }

  #importMeta(node: Node): void {
    const { source } = this;
    const [member, file] = [source.parentOf(node), pathOf(source.place.script)];
    // The bundler sends along the file that `new URL("./a.csv", import.meta.url)` names.
    const isBeside = file !== undefined && dirname(file) === dirname(this.#context.bundle.entry);
    if (isBeside && source.parentOf(member).type === "NewExpression") return;
    const meta = file && { url: pathToFileURL(file).href, filename: file, dirname: dirname(file) };
    const value: unknown = Reflect.get(meta || {}, memberName(member, node) ?? "");
    if (typeof value !== "string") throw new NotCopyable("it uses import.meta");
    source.replace(member, JSON.stringify(value));
  }

  #variable(id: Identifier): void {
    const { source } = this;
    const { name } = id;
    if (name === "arguments" && source.ownerOfThis(id) !== undefined) return;
    if (name === "arguments" || name === "eval") throw new NotCopyable(`it uses ${name}`);
    const { scopes } = this.#context.internals.of(this.#f);
    const scope = scopes.find((each) => Object.hasOwn(each, name));
    if (scope === undefined) return this.#global(id, name);
    const value = scope[name];
    const member = memberName(source.parentOf(id), id);
    if (member !== undefined && (isNamespace(value) || isArgv(value, member)))
      return this.#import(source.parentOf(id), value as object, member);
    if (scope === scopes.at(-1) && this.#isOfThread(name, scope))
      return this.#import(id, threads, name);
    this.#prove(id, value);
    const use = { source, scope, depth: scopes.length - scopes.indexOf(scope), name };
    const isAssigned = isWritten(id, source.variables.parents);
    source.replace(
      id,
      this.#captures.use(use, isAssigned, this.#unshadowed(this.#refer(value, name))),
    );
  }

  /** Of a module, only the export that is named is copied. */
  #import(node: Node, module: object, name: string): void {
    const value: unknown = Reflect.get(module, name);
    if (isWritten(node, this.source.variables.parents))
      throw new NotCopyable(`it assigns to the export "${name}"`);
    this.#prove(node, value);
    const isOfThread = Reflect.get(module, "Worker") === threads.Worker && !isObject(value);
    const code = isOfThread ? `${this.#refer(threads)}.${name}` : this.#refer(value);
    this.#captures.useExport(value);
    this.source.replace(node, this.#unshadowed(code));
  }

  /** Whether it is an import such as `threadId`, which means another value in each thread. */
  #isOfThread(name: string, scope: Scope): boolean {
    if (!Object.hasOwn(threads, name) || isObject(scope[name])) return false;
    const file = pathOf(this.source.place.script) ?? "";
    return parseProgram(sourcesOf(this.#context.bundle).textOf(file) ?? "", file).body.some(
      (it) =>
        it.type === "ImportDeclaration" &&
        /^(node:)?worker_threads$/.test(it.source.value) &&
        importedBy(it).includes(name),
    );
  }

  #global(node: Node, name: string): void {
    const { source } = this;
    const parent = source.parentOf(node);
    const value: unknown = Reflect.get(globalThis, name);
    const member = memberName(parent, node);
    if (value === globalThis && member !== undefined) return this.#global(parent, member);
    if (isArgv(value, member)) return this.#import(parent, process, "argv");
    if (isWritten(node, source.variables.parents))
      throw new NotCopyable(`it assigns to the global "${name}"`);
    const isTypeOf = parent.type === "UnaryExpression" && parent.operator === "typeof";
    if (!(name in globalThis) && node.type === "Identifier" && !isTypeOf) {
      // A package tests for such a name before it uses it.
      if (!this.#isOfPackage) throw new NotCopyable(`"${name}" has no value yet`);
      return source.replace(node, this.#context.writer.name());
    }
    this.#prove(node, value);
    const isBuiltIn =
      typeof value === "function" && value.name === name && this.#context.isBuiltIn(value);
    if (name === "undefined" || (isBuiltIn && !this.#context.platform.has(value))) return;
    const code = this.#refer(value);
    if (code !== name) source.replace(node, this.#unshadowed(code));
  }

  #prove(node: Node, value: unknown): void {
    const { source } = this;
    const context = this.#context;
    const member = memberName(source.parentOf(node), node);
    if (member !== undefined && context.platform.has(value)) {
      const field: unknown = Object.getOwnPropertyDescriptor(value, member)?.value;
      const name = source.textOf(source.parentOf(node));
      if (typeof field === "function" && !context.isBuiltIn(field))
        context.noteShared(`${name}, which the program has replaced`);
      if (value === process && !OF_ANY_THREAD.test(member)) context.noteShared(name);
    }
    if (!context.needsProof) return;
    const proof = new ReadOnly(source.variables, (each) => context.isInert(each));
    if (!proof.holds(node, [value])) this.#mayChange(`"${source.textOf(node)}"`);
  }

  #unshadowed(code: string): string {
    const isHidden = this.source.declares(code.replace(/\..*/s, ""));
    const isName = /^[\p{ID_Start}$_][\p{ID_Continue}$.]*$/u.test(code);
    return isName && !isHidden ? code : this.#context.writer.declare(undefined, code);
  }
}

/** That of an ES module, or what a compiler or a test runner puts in its place. */
function isNamespace(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  const own = (key: PropertyKey): unknown => Object.getOwnPropertyDescriptor(value, key)?.value;
  return (
    types.isModuleNamespaceObject(value) ||
    own(Symbol.toStringTag) === "Module" ||
    own("__esModule") === true
  );
}

/** It is copied, because a thread's own has another script. */
function isArgv(owner: unknown, member: string | undefined): boolean {
  return owner === process && member === "argv";
}

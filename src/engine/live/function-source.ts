/** The source of a live function: its syntax, its free variables, and its place in the user's files. */

import { SourceMap, type SourceMapPayload } from "node:module";
import { isAbsolute } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { parseExpression } from "@babel/parser";
import type { Identifier, Node } from "@babel/types";
import MagicString from "magic-string";
import { IMPORTS_AS_CALLS } from "../../base/syntax.ts";
import type { SourceLocation } from "../bundle/source-map.ts";
import type { FunctionPlace, Script } from "../cache/code/internals.ts";
import { nameOf, treeOf } from "../query/expressions/syntax/function-code.ts";
import { Variables } from "../query/expressions/syntax/variables.ts";
import { MARK, type ModuleWriter, NotCopyable, SUFFIX } from "./module-writer.ts";

/** The nodes that have their own `this`. */
const OWNS_THIS =
  /^(Function(Expression|Declaration)|StaticBlock|ObjectMethod|Class\w*(Method|Property))$/;

export class FunctionSource {
  readonly root: Node;
  readonly variables: Variables;
  readonly place: FunctionPlace;
  readonly #text: string;
  readonly #edits: [start: number, end: number, code: string][] = [];
  readonly #removed: Node[] = [];
  /** The line and column in `#text` that `place` is about. */
  readonly #anchor: { readonly line: number; readonly column: number };

  constructor(f: object, place: FunctionPlace) {
    this.#text = Function.prototype.toString.call(f);
    this.place = place;
    this.root = parsed(this.#text);
    this.variables = new Variables(treeOf(this.root));
    const lines = this.#text.slice(0, this.#anchorOffset()).split("\n");
    this.#anchor = { line: lines.length, column: lines.at(-1)!.length };
    const { root } = this;
    if (root.type !== "ObjectMethod") return;
    const head = `${root.async ? "async " : ""}function${root.generator ? "*" : ""} `;
    this.#edits.push([0, this.#anchorOffset(), head]);
    this.#removed.push(root.key);
  }

  /** V8 gives the place of the parameters, which for a class are those of its constructor. */
  #anchorOffset(): number {
    const { root } = this;
    const f =
      root.type === "ClassExpression"
        ? root.body.body.find((it) => it.type === "ClassMethod" && it.kind === "constructor")
        : root;
    if (f === undefined || f.type === "ArrowFunctionExpression") return 0;
    return this.#text.indexOf("(", "key" in f ? f.key.end! : 0);
  }

  /** All nodes that were not replaced. */
  get nodes(): Node[] {
    const isIn = (node: Node, { start, end }: Node) => node.start! >= start! && node.end! <= end!;
    return [...this.variables.parents.keys()].filter(
      (node) => !this.#removed.some((it) => isIn(node, it)),
    );
  }

  parentOf(node: Node): Node {
    return this.variables.parents.get(node)!;
  }

  isFree(node: Node): node is Identifier {
    const { named } = this.variables;
    return (
      named.has(node) &&
      named.get(node) === undefined &&
      !/^(PrivateName|MetaProperty)$/.test(this.parentOf(node).type)
    );
  }

  declares(name: string): boolean {
    return [...this.variables.named.values()].some((variable) => variable?.id.name === name);
  }

  /**
   * A copy is strict. There, `arguments` is no alias of the parameters, and a function that a block
   * declares is not visible outside it.
   */
  get mayNeedSloppyMode(): boolean {
    if (this.place.script.isModule) return false;
    const free = this.nodes.filter((it) => this.isFree(it)).map((it) => it.name);
    return [...this.variables.named.values()].some((it) =>
      it?.scope.type === "BlockStatement"
        ? this.parentOf(it.id).type === "FunctionDeclaration" && free.includes(it.id.name)
        : it !== undefined && !it.keyword && it.writes.length > 0 && free.includes("arguments"),
    );
  }

  /** The node whose `this` holds at `node`; undefined if that is outside the function. */
  ownerOfThis(node: Node): Node | undefined {
    if (OWNS_THIS.test(node.type)) return node;
    return node === this.root ? undefined : this.ownerOfThis(this.parentOf(node));
  }

  /** Whether the class declares this property, and the program has not replaced it since. */
  hasMember(key: PropertyKey, field: PropertyDescriptor): boolean {
    const members = this.root.type === "ClassExpression" ? this.root.body.body : [];
    const name = typeof key === "symbol" ? key.description : key;
    const own = members.filter(
      (it) =>
        it.type === "ClassMethod" && (nameOf(it.key, it.computed) ?? this.textOf(it.key)) === name,
    );
    const functions = Object.values(field).filter((it) => typeof it === "function");
    const isOwn = (f: object) =>
      own.some((it) => this.textOf(it).endsWith(Function.prototype.toString.call(f)));
    return functions.length > 0 && functions.every(isOwn);
  }

  textOf({ start, end }: Node): string {
    return this.#text.slice(start!, end!);
  }

  replace(node: Node, code: string): void {
    const parent = this.parentOf(node);
    const property =
      parent.type === "AssignmentPattern" && parent.left === node ? this.parentOf(parent) : parent;
    const key =
      property.type === "ObjectProperty" && property.shorthand ? `${this.textOf(node)}: ` : "";
    this.#edits.push([node.start!, node.end!, key + code]);
    if (node.type !== "Identifier" || parent === this.root) this.#removed.push(node);
  }

  /** The function as an expression, with the replacements. */
  code(writer: ModuleWriter): string {
    const code = new MagicString(this.#text);
    for (const [start, end, text] of this.#edits) code.update(start, end, text);
    const starts = new Map(this.nodes.map((node) => [node.start!, node]));
    for (const [start, node] of starts) code.prependRight(start, writer.mark(this.locate(node)));
    return code.toString();
  }

  locate({ loc }: Node): SourceLocation | undefined {
    const { line, column } = loc!.start;
    const shift = line === this.#anchor.line ? this.place.column - this.#anchor.column : 0;
    return locationIn(
      this.place.script,
      this.place.line + line - this.#anchor.line,
      Math.max(0, column + shift),
    );
  }
}

/** Offsets and columns are those in `text`, also for a method. */
function parsed(text: string): Node {
  const options = { sourceType: "module", attachComment: false, ...IMPORTS_AS_CALLS } as const;
  const attempts = [
    (): Node => parseExpression(text, options),
    (): Node | undefined => {
      const object = parseExpression(`{${text}}`, { ...options, startIndex: -1, startColumn: -1 });
      return object.type === "ObjectExpression" ? object.properties[0] : undefined;
    },
  ];
  for (const attempt of text.includes(MARK) || text.includes(SUFFIX) ? [] : attempts) {
    try {
      const root = attempt();
      if (root !== undefined) return root;
    } catch {
      // A method is no expression by itself.
    }
  }
  throw new NotCopyable("it uses a function whose source is not valid by itself");
}

export function pathOf({ url }: Script): string | undefined {
  if (url.startsWith("file:")) return fileURLToPath(url);
  return isAbsolute(url) ? url : undefined;
}

const maps = new WeakMap<Script, SourceMap | undefined>();

/** `line` and `column` count from 0. Loaders such as tsx put a source map into the script. */
function locationIn(script: Script, line: number, column: number): SourceLocation | undefined {
  const file = pathOf(script);
  if (file === undefined) return undefined;
  if (!maps.has(script)) {
    const [, base64] = /^data:.*?base64,(.*)/.exec(script.sourceMapURL ?? "") ?? [];
    const json = base64 && Buffer.from(base64, "base64").toString();
    maps.set(script, json ? new SourceMap(JSON.parse(json) as SourceMapPayload) : undefined);
  }
  const entry = maps.get(script)?.findEntry(line, column);
  if (entry === undefined) return { file, line: line + 1, column: column + 1 };
  if (!("originalSource" in entry) || !entry.originalSource) return undefined;
  const source = entry.originalSource;
  const url = isAbsolute(source) ? source : new URL(source, pathToFileURL(file)).href;
  return {
    file: pathOf({ url }) ?? file,
    line: entry.originalLine + 1,
    column: entry.originalColumn + 1,
  };
}

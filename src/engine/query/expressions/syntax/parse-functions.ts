/** Parses functions for the front end, and asks their module what may happen to their captures. */

import type { Identifier, Node } from "@babel/types";
import { isMember, withoutBigint } from "../../../../base/syntax.ts";
import type {
  Finishing,
  Inline,
  Name,
  ParsedFunction,
  RecordArgument,
  TracedUses,
} from "../front-end/parsed.ts";
import { STANDARD_GLOBALS } from "../standard.ts";
import type { Path } from "../uses.ts";
import { constructorOf } from "./constructors.ts";
import { isDraft } from "./drafts.ts";
import { Escapes } from "./escapes/escapes.ts";
import { calledMethodOf, functionTree, isCall, memberName, ownCodeOf } from "./function-code.ts";
import { isAssert, isFixedImport } from "./imports.ts";
import { markListed } from "./listed-iterators.ts";
import { endOfDraft, frameOf } from "./pushed-lists.ts";
import { lentMentionsOf } from "./set-dates.ts";
import { isSortedInPlace } from "./sorted-lists.ts";
import type { HelperAt } from "./traced/found.ts";
import { tracedUsesOf } from "./traced/traced-uses.ts";
import { type Variable, Variables } from "./variables.ts";
import { mayVary } from "./varying.ts";

const LAYOUT = new Set(["start", "end", "loc", "extra", "errors", "comments"]);

const WHOLE: TracedUses = {
  touched: [],
  kept: [[]],
  asked: [],
  globals: [],
  overridden: [],
  results: [],
};

export class FunctionParser {
  readonly #code: string;
  readonly #isByName: boolean;
  #module: Module | undefined;

  /**
   * `code` is the bundle. It is parsed only for a function that captures something. `isByName` is
   * for a runtime that reprints functions, so that the bundle does not have their texts.
   */
  constructor(code: string, isByName = false) {
    this.#isByName = isByName;
    this.#code = code;
  }

  readonly #helperAt: HelperAt = (source, offset) => {
    this.#module ??= new Module(this.#code);
    return this.#isByName ? undefined : this.#module.helperAt(source, offset);
  };

  /** Null if the code is not known, or may reach its variables without their names. */
  parse(text: string): ParsedFunction | null {
    const tree = functionTree(text);
    if (tree === undefined) return null;
    const root = tree.root.type === "ClassExpression" ? constructorOf(tree.root) : tree.root;
    if (root === undefined) return null;
    const variables = new Variables(tree);
    const fixed = new Map<string, readonly Path[] | undefined>();
    const [varying, imported] = [new Set<string>(), [] as string[]];
    const note = ({ name }: Name, meant: readonly Variable[] | undefined) => {
      fixed.set(name, meant && this.#module!.changeable(meant));
      if (meant && this.#module!.mayVary(meant)) varying.add(name);
    };
    for (const node of variables.parents.keys()) {
      if (mayBeInline(node, variables)) (node as Inline).isInline = true;
      dropIdleFlag(node);
      markListed(node, variables);
    }
    for (const [node, variable] of variables.named) {
      const id = node as Name;
      if (variable !== undefined) {
        if (id.local === undefined) noteLocal(variable, variables);
      } else if (this.#isByName) {
        this.#module ??= new Module(this.#code);
        if (this.#module.isOutermost(id.name)) note(id, this.#module.fixedNamed(id.name));
      } else if (mayBeDeclared(id.name) && !fixed.has(id.name)) {
        this.#module ??= new Module(this.#code);
        const offset = id.start! - tree.root.start!;
        note(id, this.#module.fixedAt(text, offset));
        if (this.#module.isImportAt(text, offset)) imported.push(id.name);
      }
    }
    const usesOf = (given: RecordArgument) =>
      root === tree.root ? tracedUsesOf({ text, root, variables }, given, this.#helperAt) : WHOLE;
    const parsed = {
      root,
      tracedUses: { all: usesOf("all"), each: usesOf("each"), first: usesOf("first") },
      fixed: Object.fromEntries(fixed),
      varying: [...varying],
      imported,
      outermost: this.#isByName ? [...fixed.keys()] : [],
    };
    const isLayout = (holder: Node, key: string) =>
      typeof holder.type === "string" && LAYOUT.has(key);
    return JSON.parse(
      JSON.stringify(parsed, function (key, value) {
        return isLayout(this, key) ? undefined : withoutBigint(value);
      }),
    );
  }
}

/** Tells each place that means the variable what the front end must know of it. */
function noteLocal(variable: Variable, variables: Variables): void {
  const { id, mentions, keyword } = variable;
  const owner = frameOf(variable.scope, variables);
  const isAssigned = variable.writes.length > 0 || keyword === "var";
  const end = endOfDraft(variable, variables) as Finishing | undefined;
  if (end && end.type !== "ReturnStatement") end.finishes = [...(end.finishes ?? []), id.start!];
  const lent = lentMentionsOf(variable, variables);
  const local = {
    id: id.start!,
    isConstant: keyword === "const",
    isAssigned,
    isParameter: "params" in variables.parents.get(id)!,
    isShared: isAssigned && mentions.some((it) => frameOf(it, variables) !== owner),
    isDraft: isDraft(variable, variables),
    isListDraft: end !== undefined,
    isSortedInPlace: isSortedInPlace(variable, variables),
    isSetInPlace: lent !== undefined,
  };
  for (const each of [id, ...mentions] as Name[])
    if (variables.named.get(each) === variable)
      each.local = { ...local, isLent: lent?.includes(each) ?? false };
}

/** A literal pattern is new, so its flag "g" means nothing to one `test` or `exec`. */
function dropIdleFlag(node: Node): void {
  const pattern = isCall(node) && isMember(node.callee) ? node.callee.object : undefined;
  if (pattern?.type === "RegExpLiteral" && /^(test|exec)$/.test(calledMethodOf(node) ?? ""))
    pattern.flags = pattern.flags.replace("g", "");
}

function mayBeInline(node: Node, variables: Variables): boolean {
  if (node.type !== "ArrowFunctionExpression" || node.async || node.params.length > 2) return false;
  const call = variables.parents.get(node)!;
  if (!isCall(call) || call.arguments.length !== 1 || call.arguments[0] !== node) return false;
  const { callee } = call;
  // A `?.` further to the left would skip the call too.
  const isPlain =
    call.type === "CallExpression"
      ? callee.type === "MemberExpression"
      : "optional" in callee && callee.optional && !("optional" in call && call.optional);
  const declaresVar = (it: Variable | undefined) =>
    it?.keyword === "var" && variables.ownerOf(it.scope) === node;
  return (
    isPlain === true &&
    isMember(callee) &&
    memberName(callee, callee.object) === "forEach" &&
    variables.parents.get(call)!.type === "ExpressionStatement" &&
    node.params.every(({ type }) => type !== "RestElement") &&
    ![...variables.named.values()].some(declaresVar)
  );
}

class Module {
  readonly #own: ReturnType<typeof ownCodeOf>;
  readonly #variables: Variables | undefined;
  readonly #escapes: Escapes | undefined;
  readonly #byOffset: ReadonlyMap<number, Identifier>;
  readonly #varies = new Map<Variable, boolean>();

  constructor(code: string) {
    this.#own = ownCodeOf(code);
    this.#variables = this.#own && new Variables(this.#own);
    this.#escapes = this.#variables && new Escapes(this.#variables);
    this.#byOffset = new Map(this.#own?.variables.map((it) => [it.start!, it]));
  }

  mayVary(all: readonly Variable[]): boolean {
    return all.some((it) => {
      if (!this.#varies.has(it))
        this.#varies.set(it, mayVary(it, this.#variables!, this.changeable([it]).length > 0));
      return this.#varies.get(it);
    });
  }

  isOutermost(name: string): boolean {
    return (
      this.#own !== undefined && this.#declared(name).every(({ scope }) => scope.type === "Program")
    );
  }

  fixedNamed(name: string): Variable[] | undefined {
    const [variable] = this.#declared(name);
    return variable && this.#escapes!.isFixed(variable) ? [variable] : undefined;
  }

  #declared(name: string): Variable[] {
    return [...this.#variables!.named.values()].flatMap((it) => (it?.id.name === name ? it : []));
  }

  changeable(all: readonly Variable[]): Path[] {
    return all.flatMap((it) => this.#escapes!.changeable(it));
  }

  helperAt(source: string, offset: number): string | undefined {
    // Node formats further arguments into the message.
    const isPlainAssert = (id: Identifier) => {
      const call = this.#variables!.parents.get(id)!;
      const isShort = isCall(call) && call.callee === id && call.arguments.length <= 2;
      return isShort && isAssert(id, this.#variables!);
    };
    if (this.#mentionsAt(source, offset)?.every((it) => it && isPlainAssert(it)))
      return "(value, message) => { if (!value) throw message; }";
    const [only, other] = new Set(this.fixedAt(source, offset));
    const f = only && !other && this.#variables!.fixedValueOf(only.id);
    const text = f && "params" in f ? this.#own!.text.slice(f.start!, f.end!) : undefined;
    // The trace looks these up in the caller's scope.
    const isHidden = (name: string) => text?.includes(name) && this.#declared(name).length > 0;
    return ["Map", "Array", "Object", "structuredClone"].some(isHidden) ? undefined : text;
  }

  /**
   * What the name at this offset of a function means, wherever the module has that text. Undefined
   * if a variable may get another value.
   */
  fixedAt(source: string, offset: number): Variable[] | undefined {
    const all = this.#mentionsAt(source, offset)?.map((it) => it && this.#variables!.named.get(it));
    const isFixed = (it: Variable | undefined): it is Variable =>
      it !== undefined && this.#escapes!.isFixed(it);
    return all?.every(isFixed) ? all : undefined;
  }

  /** Whether that name is an import which keeps its value. */
  isImportAt(source: string, offset: number): boolean {
    const isFixed = (id: Identifier | undefined) =>
      id !== undefined && isFixedImport(id, this.#variables!, this.#own!.unread);
    return this.#mentionsAt(source, offset)?.every(isFixed) === true;
  }

  #mentionsAt(source: string, offset: number): (Identifier | undefined)[] | undefined {
    if (!this.#own?.text.includes(source) || this.#own.unread.includes(source)) return undefined;
    const { text } = this.#own;
    const all: (Identifier | undefined)[] = [];
    for (let at = text.indexOf(source); at >= 0; at = text.indexOf(source, at + 1))
      all.push(this.#byOffset.get(at + offset));
    return all;
  }
}

/** Many programs have a constant `URL`, or import a polyfill of `Temporal`. */
function mayBeDeclared(name: string): boolean {
  return !STANDARD_GLOBALS.has(name) || name === "URL" || name === "Temporal";
}

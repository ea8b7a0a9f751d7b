/** What `syntax/` hands to the front end. It is JSON, so a thread can get it without the parser. */

import type {
  ArrowFunctionExpression,
  CallExpression,
  Function as FunctionNode,
  Identifier,
  Node,
} from "@babel/types";
import type { Path } from "../uses.ts";

export interface ParsedFunction {
  readonly root: FunctionNode;
  /** By name, the variables around it that keep their values: the parts of each that may change. */
  readonly fixed: Readonly<Record<string, readonly Path[]>>;
  /** Those of them that may have other values in other threads. */
  readonly varying: readonly string[];
  /** The names that mean an export of a package or of Node, and keep their values. */
  readonly imported: readonly string[];
  /** Its free names that no inner scope of the module declares, if they were asked for. */
  readonly outermost: readonly string[];
  /** For the function of a group. */
  readonly tracedUses: Readonly<Record<RecordArgument, TracedUses>>;
}

/**
 * A function of groups gets "all" records as its second argument, and the `add` of a fold "each".
 * Any other gets its record "first".
 */
export type RecordArgument = "all" | "each" | "first";

/** The values of its records that a function reaches, and those that it needs whole. */
export interface TracedUses {
  readonly touched: readonly Path[];
  readonly kept: readonly Path[];
  /** The values that it may return, alone or as items of an iterable. */
  readonly results: readonly { readonly path: Path; readonly isList: boolean }[];
  /** All this holds only if these names mean the globals. */
  readonly globals: readonly string[];
  /** The fields that it names beside the spread of such a value. */
  readonly overridden: readonly string[];
  /** See `TracedUse`. */
  readonly asked: readonly Path[];
  readonly lists?: boolean;
  readonly assignsOrCopies?: boolean;
  readonly merges?: boolean;
}

/** An identifier in `root`. */
export interface Name extends Identifier {
  /** Set for a variable of the function itself. */
  local?: {
    readonly id: number;
    readonly isConstant: boolean;
    readonly isAssigned: boolean;
    readonly isParameter: boolean;
    /** Set if it is assigned, and an inner function has it that is not inline. */
    readonly isShared: boolean;
    /** Set if nothing else in the function refers to its object until that is returned. */
    readonly isDraft: boolean;
    /** Set if it holds a list that is only appended to before any other code sees it. */
    readonly isListDraft: boolean;
    /** Set if nothing else refers to its list until that has been sorted or reversed. */
    readonly isSortedInPlace: boolean;
    /** Set if it holds a new instance that nothing else refers to until its last setter has run. */
    readonly isSetInPlace: boolean;
    /** Set where such an instance is an argument, before that. The callee must not keep it. */
    readonly isLent: boolean;
  };
}

/** `this.name`, where a constructor assigns it whatever its arguments are. */
export type FieldTarget = Node & { isField?: true };

/** A call such as `matchAll` whose iterator is only read, as by a spread or `Array.from`. */
export type Listed = Node & {
  /** For `Array.from`: the name, which must turn out to be the global. */
  listedBy?: true | Node;
  /** Set if it begins a chain of iterator helpers. */
  isChained?: boolean;
  /** For the last call of a chain such as `matchAll().map()`, which gives a list or an iterator. */
  endsList?: "toArray" | "returned";
};

/** A statement after which these lists are no longer drafts. */
export type Finishing = Node & { finishes?: readonly number[] };

/**
 * The callback of a statement `list.forEach(...)`, which counts as a block of the code around it.
 * It is called as a function only in a survey.
 */
export interface Inline extends ArrowFunctionExpression {
  isInline?: true;
}

export interface InlineCall extends CallExpression {
  readonly callee: CallExpression["callee"] & { object: Node; optional?: boolean };
  readonly arguments: [Inline];
}

export function isInlineCall(node: Node): node is InlineCall {
  return "arguments" in node && (node.arguments[0] as Inline | undefined)?.isInline === true;
}

/** The local variable whose method is called. */
export function receiverOf(call: Node): Name["local"] {
  return "callee" in call && "object" in call.callee
    ? (call.callee.object as Name).local
    : undefined;
}

/**
 * Finds the *cuts* of an expression: the values that are a range of a text column's bytes, or a
 * list of such. A cut has a slot as a column does, so all that works on bytes works on it too.
 */

import { type Expression, type ExpressionOf, resultOf } from "../../../expressions/expression.ts";
import { invariantsOf, type Loop, partsOf } from "../../../expressions/loops.ts";
import { arrayOf, nullable, orNull, STRING } from "../../../expressions/value-type.ts";
import {
  childrenOf,
  has,
  isCallOf,
  isConstant,
  isMissing,
  isSame,
  makesList,
  nodesOf,
} from "../../../expressions/walk.ts";
import { indexAt, isItem, ownerOf, type Slot, slotOf } from "../layout.ts";
import type { Bound } from "../writers/cell-writer.ts";
import { byteMatcher, singleOf } from "./byte-matcher.ts";
import { cutStatesIn } from "./cut-states.ts";
import { Stripper } from "./cutters.ts";

/** `of` is the text or the list that it is taken from. */
type Taken = { readonly of: Expression } & (
  | { readonly kind: "match"; readonly pattern: RegExp }
  | { readonly kind: "split"; readonly separator: string | RegExp; readonly limit: number }
  /** Those of a global pattern. With `hasCaptures`, each is a list. */
  | { readonly kind: "matches"; readonly pattern: RegExp; readonly hasCaptures: boolean }
  | { readonly kind: "slice"; readonly bounds: readonly number[] }
  /** A `filter` or a `map`, each of whose items is `part`. */
  | { readonly kind: "kept"; readonly loop: Loop; readonly part: Expression }
  /** Neighbours from a split, joined by its separator. */
  | { readonly kind: "rejoined" }
  /** `match.groups`, which counts as the list of all captures. */
  | { readonly kind: "groups" }
  /** `list ?? []`, `groups ?? {}` or `text ?? ""`. */
  | { readonly kind: "orEmpty" }
  /** `index` is set for a named group. */
  | { readonly kind: "item"; readonly index?: number }
  | { readonly kind: "character"; readonly index: number }
  | { readonly kind: "range"; readonly call: ExpressionOf<"call"> }
  | { readonly kind: "stripped"; readonly pattern: RegExp }
  /** The state of a loop, within it or after it. `of` is one of its values. */
  | { readonly kind: "state" }
);

export type Cut = Taken & { readonly slot: Slot };

const RANGES = /^(slice|substring|trim)$/;

export class Cuts {
  #all = new Map<Expression, Cut>();
  readonly #bound: Bound;

  /** `hasMemo` tells the values that are cheaper to remember. */
  constructor(bound: Bound, hasMemo: (e: Expression) => boolean) {
    this.#bound = bound;
    const nodes = bound.stopCutting ? nodesOf(bound.e) : [];
    // A loop would cut these again in each turn.
    const left = new Set(
      nodes.flatMap((e) =>
        e.kind === "loop" ? invariantsOf(e, (it) => it.kind === "call" || makesList(it)) : [],
      ),
    );
    const addAll = (states: readonly (readonly [Expression, Cut])[]) => {
      for (let size = -1; size < left.size;) {
        size = left.size;
        this.#all = new Map(states);
        for (const e of nodes) if (!left.has(e) && !hasMemo(e)) this.#add(e);
        for (const list of this.#neededWhole(hasMemo)) left.add(this.makerOf(list));
      }
    };
    addAll([]);
    if (this.#all.size === 0) return;
    const states = Array.from(
      cutStatesIn(bound.e, (e) => this.get(e)?.slot),
      ([e, of]) => [e, { kind: "state", of, slot: this.get(of)!.slot }] as const,
    );
    if (states.length > 0) addAll(states);
  }

  get(e: Expression): Cut | undefined {
    return this.#all.get(e);
  }

  /** The call or the loop that finds the parts of a list. */
  makerOf(list: Expression): Expression {
    const source = this.sourceOf(list);
    const { kind, of } = this.get(source)!;
    return kind === "item" ? this.makerOf(of) : source;
  }

  /** The list without its default, or the match of its groups. */
  sourceOf(list: Expression): Expression {
    const { kind, of } = this.get(list)!;
    return kind === "groups" || kind === "orEmpty" ? this.sourceOf(of) : list;
  }

  /** Set for a `join` of parts. */
  separatorOf(e: Expression): string | undefined {
    const [list, by, more] = isCallOf(e, "join") ? e.args : [];
    const isText = by?.kind === "constant" && typeof by.value === "string" && !more;
    return isText && this.#hasParts(list!) ? (by.value as string) : undefined;
  }

  /** How many parts of a split are read. Equal calls share their work. */
  partsRead(split: Expression): number {
    const counts = nodesOf(this.#bound.e).map((user) => {
      const [of] = childrenOf(user);
      if (!of || /^(check|sequence)$/.test(user.kind) || !isSame(of, split)) return 0;
      const index = user.kind === "field" ? Number(user.name) : (indexAt(user) ?? -1);
      return index >= 0 ? index + 1 : Infinity;
    });
    return counts.reduce((most, it) => Math.max(most, it), 1);
  }

  #slotOf(e: Expression): Slot | undefined {
    return this.get(e)?.slot ?? slotOf(this.#bound.input, e);
  }

  #isList(e: Expression): boolean {
    return this.get(e)?.slot.item !== undefined;
  }

  #hasParts(list: Expression): boolean {
    return this.get(list)?.slot.item?.kind === "text" && !this.#areGroups(list);
  }

  #areGroups(list: Expression): boolean {
    const { kind, of } = this.get(list)!;
    return kind === "groups" || (kind === "orEmpty" && this.#areGroups(of));
  }

  #add(e: Expression): void {
    if (this.#all.has(e)) return;
    const [first] = childrenOf(e);
    const taken = first && (this.#isList(first) ? this.#ofList(e, first) : this.#ofText(e));
    if (taken === undefined) return;
    // Elsewhere such a default is a choice between a column and a constant.
    const [text] = hasDefault(taken.of, "string") ? childrenOf(taken.of) : [];
    if (text && this.#slotOf(text)?.kind === "text")
      this.#set(taken.of, { kind: "orEmpty", of: text });
    if (this.#isList(first!) || this.#slotOf(taken.of)?.kind === "text") this.#set(e, taken);
  }

  #set(e: Expression, taken: Taken): void {
    this.#all.set(e, { ...taken, slot: this.#slotFor(taken) });
  }

  #slotFor(taken: Taken): Slot {
    const of = this.#slotOf(taken.kind === "kept" ? taken.part : taken.of)!;
    if (of.item) return /^(item|rejoined)$/.test(taken.kind) ? of.item : of;
    const text: Slot = { index: of.index, kind: "text", type: nullable(STRING), fields: new Map() };
    if (taken.kind === "matches" && taken.hasCaptures) return listOf(listOf(text));
    return /^(match|matches|split|kept)$/.test(taken.kind) ? listOf(text) : text;
  }

  #ofText(e: Expression): Taken | undefined {
    if (e.kind === "field" && /^\d$/.test(e.name))
      return { kind: "character", of: e.of, index: Number(e.name) };
    if (e.kind !== "call") return undefined;
    const [of, ...rest] = (e.name === "exec" ? e.args.toReversed() : e.args) as [
      Expression,
      ...Expression[],
    ];
    const isNumber = (it: Expression) => this.#bound.inference.types.get(it)?.kind === "number";
    if (RANGES.test(e.name))
      return rest.every(isNumber) ? { kind: "range", of, call: e } : undefined;
    if (e.name === "split") return splitOf(of, constantsOf(rest));
    if (e.name === "replace") return strippedOf(of, constantsOf(rest));
    const [by] = rest.length === 1 ? constantsOf(rest) : [];
    if (isSmallInteger(by) && (e.name === "at" || (e.name === "charAt" && by >= 0)))
      return { kind: "character", of, index: by };
    if (/^(match|allMatches)$/.test(e.name) && by instanceof RegExp && singleOf(by))
      return { kind: "matches", of, pattern: by, hasCaptures: e.name !== "match" };
    const isMatch = /^(match|exec)$/.test(e.name) && by instanceof RegExp && byteMatcher(by);
    return isMatch ? { kind: "match", of, pattern: by } : undefined;
  }

  #ofList(e: Expression, of: Expression): Taken | undefined {
    const [names, areGroups] = [this.#namesOf(of), this.#areGroups(of)];
    if (hasDefault(e, areGroups ? "object" : "array")) return { kind: "orEmpty", of };
    if (!areGroups && isItem(e)) return { kind: "item", of: ownerOf(e) };
    if (e.kind === "loop") return areGroups ? undefined : this.#keptBy(e);
    if (isCallOf(e, "slice", "rest") && this.#hasParts(of)) {
      const bounds = constantsOf(e.args.slice(1));
      return bounds.every(isSmallInteger) ? { kind: "slice", of, bounds } : undefined;
    }
    const separator = this.separatorOf(e);
    if (separator && this.#isSplitBy(of, separator)) return { kind: "rejoined", of };
    if (e.kind !== "field" || e.name in {} || e.name === "length") return undefined;
    if (!areGroups)
      return e.name === "groups" && names.some(Boolean) ? { kind: "groups", of } : undefined;
    const index = names.indexOf(e.name);
    return index > 0 && index === names.lastIndexOf(e.name)
      ? { kind: "item", of, index }
      : undefined;
  }

  #isSplitBy(list: Expression, separator: string): boolean {
    const cut = this.get(list)!;
    if (cut.kind === "slice") return this.#isSplitBy(cut.of, separator);
    return cut.kind === "split" && cut.separator === separator;
  }

  /** Those of the captures, if the list is a match. */
  #namesOf(list: Expression): readonly (string | undefined)[] {
    const maker = this.get(this.makerOf(list))!;
    if (maker.kind === "match") return byteMatcher(maker.pattern)!.names;
    const isOne = maker.kind === "matches" && this.get(this.sourceOf(list))!.kind === "item";
    return isOne ? byteMatcher(singleOf(maker.pattern)!)!.names : [];
  }

  #keptBy(loop: Loop): Taken | undefined {
    if (!/^(filter|map)$/.test(loop.name) || has(loop, "count")) return undefined;
    const part = resultItemOf(loop);
    const isText = this.get(part)?.slot.kind === "text";
    return isText ? { kind: "kept", of: ownerOf(loop), loop, part } : undefined;
  }

  /** The lists that must be made. */
  #neededWhole(hasMemo: (e: Expression) => boolean): Expression[] {
    if (this.#all.size === 0) return [];
    const { e } = this.#bound;
    // A choice may be written branch by branch, even if it has a memo.
    const users = nodesOf(e).filter((it) => it.kind === "operator" || !hasMemo(it));
    const operands = users.flatMap((user) =>
      childrenOf(user).filter((it, at) => this.#isList(it) && !this.#onlyAsks(user, it, at)),
    );
    return this.#isList(e) ? [e, ...operands] : operands;
  }

  #onlyAsks(user: Expression, list: Expression, at: number): boolean {
    if (user.kind === "sequence") return at < user.args.length - 1;
    // There a loop declares its item, which a `filter` also gives.
    if (at > 0) return at === 1 && user.kind === "loop" && user.name !== "filter";
    if (this.get(user) || user.kind === "check") return true;
    if (user.kind === "call") return this.separatorOf(user) !== undefined;
    if (user.kind === "field") return user.name === "length" && !this.#areGroups(list);
    if (user.kind === "loop") return user.name !== "find" && !this.#areGroups(list);
    if (user.kind !== "operator") return false;
    const [{ name }, other] = [user, user.args[1]!];
    if (name === "!" || name === "?:" || (/^[=!]=$/.test(name) && isMissing(other))) return true;
    const isMatch = this.get(list)!.kind === "match";
    return isMatch && (name === "&&" || (/^[=!]==$/.test(name) && isConstant(other, null)));
  }
}

/** An item of the list that a `map` or a `filter` gives. */
export function resultItemOf(e: Loop): Expression {
  return e.name === "map" ? resultOf(partsOf(e).body) : partsOf(e).item;
}

function listOf(item: Slot): Slot {
  return { ...item, kind: "objects", type: orNull(arrayOf(item.type)), item };
}

/** Null stands for what is no constant. */
function constantsOf(args: readonly Expression[]): unknown[] {
  return args.map((it) => (it.kind === "constant" ? it.value : null));
}

function isSmallInteger(value: unknown): value is number {
  return typeof value === "number" && value === (value | 0);
}

function splitOf(of: Expression, [by, limit = 2 ** 29, ...more]: unknown[]): Taken | undefined {
  if (!isSmallInteger(limit) || limit < 1 || more.length > 0) return undefined;
  const isSeparator =
    typeof by === "string"
      ? by !== "" && by.isWellFormed()
      : by instanceof RegExp && byteMatcher(by)?.isSeparator;
  return isSeparator ? { kind: "split", of, separator: by as string | RegExp, limit } : undefined;
}

function strippedOf(of: Expression, [pattern, by, ...more]: unknown[]): Taken | undefined {
  const strips = pattern instanceof RegExp && by === "" && Stripper.takes(pattern);
  return strips && more.length === 0 ? { kind: "stripped", of, pattern } : undefined;
}

/** Whether it is `value ?? empty` or `value || empty`. */
export function hasDefault(e: Expression, kind: "string" | "array" | "object"): boolean {
  const empty = e.kind === "operator" && /^(\?\?|\|\|)$/.test(e.name) ? e.args[1] : undefined;
  if (empty === undefined) return false;
  if (kind === "string") return isConstant(empty, "");
  return empty.kind === kind && childrenOf(empty).length === 0;
}

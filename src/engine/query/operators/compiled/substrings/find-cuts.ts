/**
 * Finds the *cuts* of an expression: the values that are a range of a text column's bytes, or a
 * list of such. A cut has a slot as a column does, so all that works on bytes works on it too.
 */

import { isWellFormed } from "../../../../../api/codec/wtf8.ts";
import type { Expression, ExpressionOf } from "../../../expressions/expression.ts";
import { invariantsOf } from "../../../expressions/loops.ts";
import { arrayOf, nullable, orNull, STRING } from "../../../expressions/value-type.ts";
import { childrenOf, isConstant, isMissing, isSame, nodesOf } from "../../../expressions/walk.ts";
import { indexAt, isItem, ownerOf, type Slot, slotOf } from "../layout.ts";
import type { Bound } from "../writers/cell-writer.ts";
import { asciiMatcher } from "./ascii-matcher.ts";

/** `of` is the text or the list that it is taken from. */
type Taken = { readonly of: Expression } & (
  | { readonly kind: "match"; readonly pattern: RegExp }
  | { readonly kind: "split"; readonly separator: string | RegExp }
  /** `match.groups`, which counts as the list of all captures. */
  | { readonly kind: "groups" }
  /** `list ?? []`, `groups ?? {}` or `text ?? ""`. */
  | { readonly kind: "orEmpty" }
  /** `index` is set for a named group. */
  | { readonly kind: "item"; readonly index?: number }
  | { readonly kind: "character"; readonly index: number }
  | { readonly kind: "range"; readonly call: ExpressionOf<"call"> }
);

export type Cut = Taken & { readonly slot: Slot };

const RANGES = /^(slice|substring|trim)$/;

export class Cuts {
  readonly #all = new Map<Expression, Cut>();
  readonly #bound: Bound;

  /** `hasMemo` tells the values that are cheaper to remember. */
  constructor(bound: Bound, hasMemo: (e: Expression) => boolean) {
    this.#bound = bound;
    const nodes = bound.stopCutting ? nodesOf(bound.e) : [];
    // A loop would cut these again in each turn.
    const left = new Set(
      nodes.flatMap((e) => (e.kind === "loop" ? invariantsOf(e, (it) => it.kind === "call") : [])),
    );
    for (let size = -1; size < left.size; ) {
      size = left.size;
      this.#all.clear();
      for (const e of nodes) if (!left.has(e) && !hasMemo(e)) this.#add(e);
      for (const list of this.#neededWhole()) left.add(this.sourceOf(list));
    }
  }

  get(e: Expression): Cut | undefined {
    return this.#all.get(e);
  }

  /** The call that gives a list. */
  sourceOf(list: Expression): Expression {
    return list.kind === "call" ? list : this.sourceOf(this.get(list)!.of);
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

  #areGroups(list: Expression): boolean {
    const { kind, of } = this.get(list)!;
    return kind === "groups" || (kind === "orEmpty" && this.#areGroups(of));
  }

  #add(e: Expression): void {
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
    const { index, item } = this.#slotOf(taken.of)!;
    const text: Slot = { index, kind: "text", type: nullable(STRING), fields: new Map() };
    const list: Slot = { ...text, kind: "objects", type: orNull(arrayOf(text.type)), item: text };
    const isList = item ? taken.kind !== "item" : taken.kind === "match" || taken.kind === "split";
    this.#all.set(e, { ...taken, slot: isList ? list : text });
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
    const by = rest.length === 1 && rest[0]!.kind === "constant" ? rest[0]!.value : undefined;
    const isIndex = typeof by === "number" && by === (by | 0);
    if (isIndex && (e.name === "at" || (e.name === "charAt" && by >= 0)))
      return { kind: "character", of, index: by };
    if (e.name === "split" && typeof by === "string" && by !== "" && isWellFormed.call(by))
      return { kind: "split", of, separator: by };
    if (e.name === "split" && by instanceof RegExp && asciiMatcher(by)?.isSeparator)
      return { kind: "split", of, separator: by };
    const isMatch = /^(match|exec)$/.test(e.name) && by instanceof RegExp && asciiMatcher(by);
    return isMatch ? { kind: "match", of, pattern: by } : undefined;
  }

  #ofList(e: Expression, of: Expression): Taken | undefined {
    const [source, areGroups] = [this.get(this.sourceOf(of))!, this.#areGroups(of)];
    const names = source.kind === "match" ? asciiMatcher(source.pattern)!.names : [];
    if (hasDefault(e, areGroups ? "object" : "array")) return { kind: "orEmpty", of };
    if (!areGroups && isItem(e)) return { kind: "item", of: ownerOf(e) };
    if (e.kind !== "field" || e.name in {} || e.name === "length") return undefined;
    if (!areGroups)
      return e.name === "groups" && names.some(Boolean) ? { kind: "groups", of } : undefined;
    const index = names.indexOf(e.name);
    return index > 0 && index === names.lastIndexOf(e.name)
      ? { kind: "item", of, index }
      : undefined;
  }

  /** The lists that must be made. */
  #neededWhole(): Expression[] {
    if (this.#all.size === 0) return [];
    const { e } = this.#bound;
    const operands = nodesOf(e).flatMap((user) =>
      childrenOf(user).filter((it, at) => this.#isList(it) && !this.#onlyAsks(user, it, at)),
    );
    return this.#isList(e) ? [e, ...operands] : operands;
  }

  #onlyAsks(user: Expression, list: Expression, at: number): boolean {
    if (user.kind === "sequence") return at < user.args.length - 1;
    if (at > 0) return false;
    if (this.get(user) || user.kind === "check") return true;
    if (user.kind === "field") return user.name === "length" && !this.#areGroups(list);
    if (user.kind === "loop") return user.name !== "find" && !this.#areGroups(list);
    if (user.kind !== "operator") return false;
    const [{ name }, other] = [user, user.args[1]!];
    if (name === "!" || name === "?:" || (/^[=!]=$/.test(name) && isMissing(other))) return true;
    const isMatch = this.get(list)!.kind === "match";
    return isMatch && (name === "&&" || (/^[=!]==$/.test(name) && isConstant(other, null)));
  }
}

/** Whether it is `value ?? empty` or `value || empty`. */
function hasDefault(e: Expression, kind: "string" | "array" | "object"): boolean {
  const empty = e.kind === "operator" && /^(\?\?|\|\|)$/.test(e.name) ? e.args[1] : undefined;
  if (empty === undefined) return false;
  if (kind === "string") return isConstant(empty, "");
  return empty.kind === kind && childrenOf(empty).length === 0;
}

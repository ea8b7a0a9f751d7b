/**
 * The part of a graph that is still to be computed, with the kind of each join chosen, and the
 * operators whose records have to be stored.
 */

import { type InputSizes, SizeGuesses, type StoredSize } from "./join-choice.ts";
import { isRangeSort, isWide, type Operator } from "./operators.ts";

/** Records flow from one operator to another. `port` is the index among the latter's parents. */
export interface Link {
  readonly from: Operator;
  readonly to: Operator;
  readonly port: number;
}

/** Records that flow along these links alone, from a stored operator or a source. */
export interface Feed {
  readonly root: Operator;
  readonly links: readonly Link[];
}

export class Remaining {
  /** What the targets depend on, and is not stored, in the order of the ids. */
  readonly operators: readonly Operator[];
  readonly stored: ReadonlyMap<Operator, StoredSize>;
  readonly guesses: SizeGuesses;
  /** For each join without a shuffle, the side that every slot has. */
  readonly broadcasts = new Map<Operator, 0 | 1>();
  /** For a join with a shuffle, the side whose keys filter the other. */
  readonly filtered = new Map<Operator, 0 | 1>();
  /** Operators that are read whole, or that an operator cannot take as they flow. */
  readonly toStore = new Set<Operator>();
  readonly #readers = new Map<Operator, Link[]>();

  constructor(
    targets: readonly Operator[],
    stored: ReadonlyMap<Operator, StoredSize>,
    sizes: InputSizes,
  ) {
    this.stored = stored;
    const needed = new Set(targets.filter((target) => !stored.has(target)));
    for (const { parents, needs } of needed) {
      for (const each of [...parents, ...needs]) if (!stored.has(each)) needed.add(each);
    }
    this.operators = [...needed].sort((a, b) => a.id - b.id);
    this.guesses = new SizeGuesses(this.operators, stored, sizes);
    for (const target of targets) if (target.kind !== "write") this.#mustStore(target);
    for (const operator of this.operators) {
      const choice = operator.kind === "join" ? this.guesses.choose(operator) : undefined;
      if (choice?.kind === "filtered") this.filtered.set(operator, choice.side);
      if (choice?.kind === "broadcast") this.broadcasts.set(operator, choice.side);
      for (const need of this.needsOf(operator)) this.#mustStore(need);
      for (const link of this.linksTo(operator)) {
        this.#readers.set(link.from, [...this.linksFrom(link.from), link]);
      }
    }
    // Later operators come first, because storing their parents changes what earlier ones can take.
    for (const operator of [...this.operators].reverse()) {
      if (!ownsInputs(operator)) continue;
      for (const link of this.linksTo(operator)) {
        if (!this.#flowsAlone(link.from, operator.kind === "sort")) this.#mustStore(link.from);
      }
    }
  }

  #mustStore(operator: Operator): void {
    if (!this.stored.has(operator)) this.toStore.add(operator);
  }

  isShuffle(operator: Operator): boolean {
    return isWide(operator) || (operator.kind === "join" && !this.broadcasts.has(operator));
  }

  /** What has to be stored before the operator begins. */
  needsOf(operator: Operator): readonly Operator[] {
    const side = this.filtered.get(operator) ?? this.broadcasts.get(operator);
    return side === undefined ? operator.needs : [operator.parents[side]!];
  }

  linksTo(to: Operator): Link[] {
    const links = to.parents.map((from, port) => ({ from, to, port }));
    return links.filter(({ port }) => port !== this.broadcasts.get(to));
  }

  linksFrom(operator: Operator): readonly Link[] {
    return this.#readers.get(operator) ?? [];
  }

  /**
   * Whether an operator's records can be made by map tasks that do nothing else. A sample of a sort
   * runs them once more, and must not repeat slow calls.
   */
  #flowsAlone(last: Operator, isSampled: boolean): boolean {
    for (let operator = last; !this.stored.has(operator);) {
      if (this.toStore.has(operator) || this.linksFrom(operator).length > 1) return false;
      if (this.isShuffle(operator) || operator.kind === "repeat") return false;
      if (isSampled && (operator.kind === "calls" || operator.kind === "concat")) return false;
      if (operator.kind === "source" || operator.kind === "concat") return true;
      operator = this.linksTo(operator)[0]!.from;
    }
    return true;
  }

  /**
   * The inputs of an operator that owns its inputs, in the order of its records. Undefined if one
   * of them has yet to be stored, or needs something that has.
   */
  feedsOf(operator: Operator): Feed[] | undefined {
    if (this.needsOf(operator).some((need) => !this.stored.has(need))) return undefined;
    const feeds: Feed[] = [];
    for (const link of this.linksTo(operator)) {
      const { from } = link;
      if (this.toStore.has(from)) return undefined;
      const isRoot = this.stored.has(from) || from.kind === "source";
      const before = isRoot ? [{ root: from, links: [] }] : this.feedsOf(from);
      if (before === undefined) return undefined;
      for (const { root, links } of before) feeds.push({ root, links: [...links, link] });
    }
    return feeds;
  }

  /** Whether the records of an operator go to one that owns its inputs, and nowhere else. */
  isOwned(operator: Operator): boolean {
    for (let at = operator; !this.toStore.has(at);) {
      const [link, ...others] = this.linksFrom(at);
      if (link === undefined || others.length > 0) return false;
      if (ownsInputs(link.to)) return true;
      if (this.isShuffle(link.to)) return false;
      at = link.to;
    }
    return false;
  }
}

/**
 * Whether the inputs of an operator are read by map tasks of their own. `concat` needs that to keep
 * its order, and a sort to sample its keys.
 */
export function ownsInputs(operator: Operator): boolean {
  return operator.kind === "concat" || isRangeSort(operator);
}

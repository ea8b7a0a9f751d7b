/**
 * What the planner knows about a user's function: what it does with its record, what it returns,
 * and what it may do outside itself. All of it follows from the function's expression.
 */

import { EACH_ITEM, type LookedAt } from "../../../api/batch.ts";

/**
 * What a function does with a value: it takes it only as a number, as `<` and `-` do; it only
 * calls methods that read a date; it neither changes it nor hands it on; it only reads these fields
 * of it; or anything.
 */
export type FieldUse = "number" | "asked" | "looked at" | FieldUses | "kept";
export type FieldUses = ReadonlyMap<string, FieldUse>;

/** What an opaque function uses of each record, if what it returns has the use `wanted`. */
export interface TracedUse {
  (wanted: FieldUse): FieldUse;
  /** Set if some items of its result are its records, or copies that may have these fields anew. */
  readonly passesOnExcept?: readonly string[] | undefined;
  /** The places in its records at which it cannot tell an `AskedDate` from a `Date`. */
  readonly asked?: readonly Path[] | undefined;
  /** Whether it first makes an array of a group's records, and so may get one in their place. */
  readonly lists?: boolean | undefined;
  /** Whether it may assign fields of its records, or copy them by a call. */
  readonly assignsOrCopies?: boolean | undefined;
  /**
   * Whether it merges fields into a side of its pair. The use then holds only for plain data that
   * no other code has, since a getter or another name for that side could read any of them.
   */
  readonly merges?: boolean | undefined;
}

/** Is among the uses of a value that is read as a list. The NUL tells it from a field. */
export const AS_LIST = "\0[]";
/** Is among those of a list whose items may get other indices, also where it has another name. */
export const REORDERED = "\0[~]";
/**
 * Is among those of a record whose unnamed fields are all kept, as by `{ a, ...rest }`. Such a use
 * is *open*. It exists only while `usedFields` works, whose results are `closed`.
 */
export const OTHERS = "\0...";
export const NO_USES: FieldUses = new Map();

/** The names that lead from a record to a value in it. */
export type Path = readonly string[];

/** What a function returns: an object or a list that its code spells out, or any one value. */
export interface Returned {
  readonly kind: "object" | "list" | "value";
  /**
   * A part with a `path` is that value of the record. One of an object without a name is spread,
   * but for the fields in `except`.
   */
  readonly parts: readonly {
    readonly name?: string;
    readonly path?: Path | undefined;
    readonly except?: readonly string[];
  }[];
  /** What it does with its record, apart from these paths. */
  readonly uses: FieldUses;
  /** Whether its body is the returned expression alone. */
  readonly isAll: boolean;
}

/** Both uses together. Undefined stands for none. */
export function bothUses(
  one: FieldUse | undefined,
  other: FieldUse | undefined,
): FieldUse | undefined {
  if (one === undefined || other === undefined || one === other) return one ?? other;
  if (typeof one === "object" && typeof other === "object") {
    const all = new Map(one);
    for (const name of other.has(OTHERS) ? [...one.keys(), ...other.keys()] : other.keys())
      all.set(name, bothUses(namedUse(one, name), namedUse(other, name))!);
    return all;
  }
  const keeps = (use: FieldUse) => use === "kept" || (typeof use === "object" && use.size > 0);
  if (keeps(one) || keeps(other)) return "kept";
  const isAsked = [one, other].every((use) => use === "asked" || typeof use === "object");
  return isAsked ? "asked" : "looked at";
}

export function namedUse(uses: FieldUses, name: string): FieldUse | undefined {
  return uses.get(name) ?? uses.get(OTHERS);
}

/** The same use, with "kept" for each open one in it. */
export function closed(use: FieldUse): FieldUse {
  if (typeof use !== "object" || use.size === 0) return use;
  return use.has(OTHERS) ? "kept" : new Map([...use].map(([name, it]) => [name, closed(it)]));
}

/** The use of a record of which the value at this path has this use. */
export function useAt(path: Path, use: FieldUse): FieldUse {
  return path.reduceRight(
    (inner, name) => (name === EACH_ITEM ? listUse(inner) : new Map([[name, inner]])),
    use,
  );
}

/** The use of a list whose items have this use. */
export function listUse(item: FieldUse = NO_USES): FieldUse {
  return typeof item === "object" ? new Map([[AS_LIST, NO_USES]]).set(EACH_ITEM, item) : "kept";
}

/** The uses of all items of a list that has this use. */
export function itemUse(list: FieldUse | undefined): FieldUse | undefined {
  if (typeof list !== "object") return list && "kept";
  const items = [...list].filter(([name]) => name === EACH_ITEM || /^\d+$/.test(name));
  return items.map(([, use]) => use).reduce(bothUses, undefined);
}

export function usesEachItem(use: FieldUse | undefined): boolean {
  return typeof use === "object" && use.has(EACH_ITEM);
}

/** Of two uses that both hold: the first, with the second in place of what it needs whole. */
export function narrowed(use: FieldUse, other: FieldUse | undefined): FieldUse {
  if (typeof other !== "object") return use;
  if (typeof use !== "object") return use === "kept" || usesEachItem(other) ? other : use;
  if (usesEachItem(other) || usesEachItem(use)) return use;
  if (use.has(OTHERS)) return other;
  return new Map([...use].map(([name, own]) => [name, narrowed(own, other.get(name))]));
}

/** What a reader must give as columns. See `InputFormat` for `prunesItems`. */
export function lookedAtOf(all: FieldUses, prunesItems = false): LookedAt {
  // A record that lacks such a field gives that of its prototype.
  const isOwn = (name: string) => name !== AS_LIST && !(name in Object.prototype);
  const inner = (use: FieldUse): LookedAt | string => {
    if (typeof use !== "object" || use.size === 0) return "whole";
    if (prunesItems && use.has(AS_LIST))
      return new Map([[EACH_ITEM, inner(itemUse(use) ?? NO_USES)]]);
    return [...use.keys()].every(isOwn)
      ? new Map([...use].map(([name, each]) => [name, inner(each)]))
      : "whole";
  };
  const names = all.has(AS_LIST) ? [] : [...all.keys()].filter(isOwn);
  return new Map(names.map((name) => [name, inner(all.get(name)!)]));
}

/** What a function may do outside itself. */
export interface Effects {
  /** It changes only what it has made, and calls only what does the same. */
  readonly isPure: boolean;
  /** It is not pure, or what it reads may change by being read. */
  readonly changes: boolean;
  /** It may read more than its record, its sides and constants. */
  readonly reads: boolean;
}

/** Those of a function whose code has not been read. */
export const ANY_EFFECTS: Effects = { isPure: false, changes: true, reads: true };
/** Those of reading the clock, and of printing. No other function has a part in either. */
export const UNSEEN: Effects = { ...ANY_EFFECTS, reads: false };
export const NO_EFFECTS: Effects = { isPure: true, changes: false, reads: false };
export const READS: Effects = { isPure: true, changes: false, reads: true };
/** Those of reading an object that may have getters, or methods with standard names. */
export const READS_ACTIVE: Effects = { isPure: true, changes: true, reads: true };

/** Whether one of these functions may change what another of them reads. */
export function interfere(all: readonly Effects[]): boolean {
  return all.some(({ changes }, at) => changes && all.some((it, i) => it.reads && i !== at));
}

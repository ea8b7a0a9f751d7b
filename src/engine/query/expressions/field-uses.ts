/**
 * Finds the fields of its record that an expression uses. Other columns then need not be decoded,
 * and the user's function can get a record of its own with only these fields.
 *
 * What always holds: the function cannot tell such a record from the whole one.
 */

import {
  type Expression,
  type ExpressionOf,
  INPUT,
  type Property,
  resultOf,
  sequence,
  stepsOf,
  UNDEFINED,
} from "./expression.ts";
import { usedPartsOf } from "./item-uses.ts";
import {
  AS_LIST,
  bothUses,
  closed,
  type FieldUse,
  type FieldUses,
  itemUse,
  NO_USES,
  namedUse,
  OTHERS,
  REORDERED,
  type Returned,
  usesEachItem,
} from "./uses.ts";
import { childrenOf, has, isCallOf, isMissing, pathOf, spliced, transform } from "./walk.ts";

/** Undefined for a value that is only evaluated. */
type Wanted = FieldUse | undefined;

const TAKES_NUMBERS = /^([<>]=?|[-*/%])$/;
const READS_DATE =
  /^(get(UTC)?(FullYear|Month|Date|Day|Hours|Minutes|Seconds)|getTime|toISOString)$/;
const PASSES_OPEN = /^(input|field|sequence)$/;
const ALL_FIELDS: FieldUses = new Map([[OTHERS, "kept"]]);
const LIST: FieldUses = new Map([[AS_LIST, NO_USES]]);

/** Undefined if the function may use the record as a whole, or change it. */
export function fieldUsesOf(e: Expression): FieldUses | undefined {
  const use = ownUse(e, "kept") ?? NO_USES;
  return typeof use === "object" ? use : undefined;
}

/** The use of the record, if the value of `e` has the use `wanted`. */
export function inputUse(e: Expression, wanted: Wanted): Wanted {
  return useIn(e, wanted, "any");
}

/**
 * The same, but `wanted` and the result may be open. So a function that takes a join's match out of
 * a record and passes on the rest needs only what it reads of the match. For a record of plain
 * data, it also tells what is used of the items of its lists.
 */
export function openUse(e: Expression, wanted: Wanted, isData: boolean): Wanted {
  return useIn(e, wanted, isData ? "data" : "any", true);
}

/** The use of each record of the map that the scope has under this name. */
export function sideUse(e: Expression, wanted: Wanted, name: string): FieldUse {
  const nameOf = (it?: Expression) => it?.kind === "field" && it.of.kind === "scope" && it.name;
  const ofSide = transform(e, (it, original) => {
    if (it.kind === "input" || (nameOf(it) !== false && nameOf(it) !== name)) return UNDEFINED;
    if (it.kind === "sequence")
      return sequence(
        stepsOf(it).filter((step) => nameOf(step) !== name),
        resultOf(it),
      );
    const isLookup = it.kind === "call" && /^(get|has)$/.test(it.name);
    if (!isLookup || original.kind !== "call" || nameOf(original.args[0]) !== name) return it;
    const keys: Expression = { kind: "opaque", reason: "", args: it.args.slice(1) };
    return { kind: "sequence", args: [keys, it.name === "get" ? INPUT : UNDEFINED] };
  });
  return has(ofSide, "scope") ? "kept" : (inputUse(ofSide, wanted) ?? NO_USES);
}

/** The same for a record of the function's own, which has `undefined` for a lacking field. */
function ownUse(e: Expression, wanted: Wanted): Wanted {
  return useIn(e, wanted, "own");
}

type RecordKind = "any" | "own" | "data";

/** Each use of an item leads to its list, so a chain of loops would take exponential time. */
function useIn(root: Expression, wanted: Wanted, record: RecordKind, mayOpen = false): Wanted {
  const known = new Map<Expression, Map<string, Wanted>>();
  const of = (e: Expression, given: Wanted): Wanted => {
    if (mayOpen && e.kind === "object" && given !== undefined && !usesEachItem(given))
      return useOfNode(e, typeof given === "object" ? given : ALL_FIELDS, record, of);
    const use = mayOpen && given !== undefined && !PASSES_OPEN.test(e.kind) ? closed(given) : given;
    if (e.kind !== "variable") return useOfNode(e, use, record, of);
    const [uses, key] = [known.get(e) ?? new Map<string, Wanted>(), keyOf(use)];
    if (!uses.has(key)) known.set(e, uses.set(key, useOfNode(e, use, record, of)));
    return uses.get(key);
  };
  return of(root, wanted);
}

function keyOf(use: Wanted): string {
  return JSON.stringify([use], (_, it: unknown) => (it instanceof Map ? [...it] : it));
}

function useOfNode(
  e: Expression,
  wanted: Wanted,
  record: RecordKind,
  of: (e: Expression, use: Wanted) => Wanted,
): Wanted {
  const names = e.kind === "operator" && e.name === "[]" && namesOf(e.args[1]!);
  if (names) return of(childrenOf(e)[0]!, new Map(wanted && names.map((it) => [it, wanted])));
  const parts = record === "data" && usedPartsOf(e, wanted);
  if (parts) return together(parts.map((it) => of(...it)));
  switch (e.kind) {
    case "input":
      return wanted;
    case "scope":
    case "constant":
      return undefined;
    case "field": {
      const use = wanted === undefined ? NO_USES : new Map([[e.name, wanted]]);
      return of(e.of, /^\d+$/.test(e.name) ? bothUses(LIST, use) : use);
    }
    case "object":
      return together(
        e.parts.map(({ name, value }, at) => {
          const use = useOfPart(e, at, wanted);
          // Such an `undefined` would replace a default.
          const mayReplace =
            name === undefined && at > 0 && typeof use === "object" && use.size > 0;
          return of(value, record === "own" && mayReplace ? "kept" : use);
        }),
      );
    case "array":
      if (typeof wanted === "object" && wanted.has(REORDERED)) return of(e, "kept");
      return together(
        e.args.map((it, at) =>
          of(it, usesEachItem(wanted) ? itemUse(wanted) : fieldOf(wanted, String(at))),
        ),
      );
    case "sequence":
    case "orTrue":
      return together(
        e.args.map((it, at) => of(it, at === e.args.length - 1 ? wanted : undefined)),
      );
    case "check":
      return of(e.args[0]!, e.name === "array" ? LIST : NO_USES);
    case "operator":
      return together(e.args.map((it, at) => of(it, useOfOperand(e, at, wanted))));
    default: {
      if (e.kind === "opaque" && e.foreign)
        return together(
          e.args.map((it, at) => of(it, at < e.args.length - 1 ? undefined : "kept")),
        );
      if (isCallOf(e, "Boolean")) return together(e.args.map((it) => of(it, NO_USES)));
      const asks = e.kind === "call" && e.args.length === 1 && READS_DATE.test(e.name);
      return together(e.args.map((it) => of(it, asks ? "asked" : "kept")));
    }
  }
}

/** The names that a key can be, if it is an item of a constant list, or a part of one. */
function namesOf(key: Expression): string[] | undefined {
  const valuesOf = (e: Expression): unknown[] | undefined => {
    if (e.kind === "field") return valuesOf(e.of)?.map((it) => Reflect.get(Object(it), e.name));
    const list = e.kind === "variable" && e.name === "item" ? e.args[0]! : undefined;
    const isKnown = list?.kind === "constant" && !list.source && Array.isArray(list.value);
    return isKnown ? [...(list.value as unknown[])] : undefined;
  };
  const all = valuesOf(key);
  const isName = (it: unknown): it is string =>
    typeof it === "string" && /^[^\d\0]/.test(it) && !(it in []);
  return all?.every(isName) ? all : undefined;
}

function together(uses: readonly Wanted[]): Wanted {
  return uses.reduce(bothUses, undefined);
}

export function fieldOf(use: Wanted, name: string): Wanted {
  if (usesEachItem(use)) return "kept";
  return typeof use === "object" ? namedUse(use, name) : use && "kept";
}

function useOfPart({ parts }: ExpressionOf<"object">, at: number, wanted: Wanted): Wanted {
  const { name, except } = parts[at]!;
  if (name !== undefined) return fieldOf(wanted, name);
  if (typeof wanted !== "object" || usesEachItem(wanted)) return wanted && "kept";
  const hidden = [...(except ?? []), ...parts.slice(at + 1).map((it) => it.name)];
  const shown = new Map([...wanted].filter(([each]) => !hidden.includes(each)));
  if (wanted.has(OTHERS))
    for (const each of hidden) if (each !== undefined) shown.set(each, NO_USES);
  return shown;
}

/** A value of which the function only asks whether it is there has `NO_USES`. */
function useOfOperand(
  { name, args }: ExpressionOf<"operator">,
  at: number,
  wanted: Wanted,
): Wanted {
  // An object is not falsy, so it is never the result of `&&`.
  if (name === "?:" || name === "&&" || name === "!") return at === 0 ? NO_USES : wanted;
  if (name === "||" || name === "??") return at === 0 ? bothUses(NO_USES, wanted) : wanted;
  if (TAKES_NUMBERS.test(name)) return "number";
  if (args.length === 1) return name === "typeof" ? NO_USES : "looked at";
  // Two equal dates of one record are two objects.
  const other = args[1 - at]!;
  if (!/^[=!]=/.test(name) || other.kind !== "constant") return "kept";
  return isMissing(other) ? NO_USES : "looked at";
}

/**
 * The values that a function only copies into its result. Their columns can go on as they are, even
 * if it has to be called for the others. Undefined if it may change its record, or uses all of it.
 */
export function returnedBy(e: Expression): Returned | undefined {
  const [steps, result] = [stepsOf(e), resultOf(e)];
  const parts = result.kind === "object" ? spliced(result) : undefined;
  const isSpelt = parts?.every(({ name, value }) => name !== undefined || pathOf(value));
  const all: readonly Property[] = isSpelt
    ? parts!
    : result.kind === "array"
      ? result.args.map((value, at) => ({ name: String(at), value }))
      : [{ value: result }];
  const uses =
    together([
      ownUse(e, undefined),
      ...all.map(({ value }) => (pathOf(value) ? undefined : ownUse(value, "kept"))),
    ]) ?? NO_USES;
  if (typeof uses !== "object") return undefined;
  return {
    kind: isSpelt ? "object" : result.kind === "array" ? "list" : "value",
    parts: all.map(({ value, ...part }) => ({ ...part, path: pathOf(value) })),
    uses,
    isAll: steps.length === 0,
  };
}

/**
 * Column lineage: which part of an operator's result is which part of its input. Schemas and
 * verbatim columns follow from it, and know nothing else about the user's functions.
 *
 * `Lineages` is the seam to the analysis of JavaScript, which `function-lineage.ts` implements.
 */

import type { MeasureKind, Picker } from "../../../../api/dataset/nodes.ts";
import type { FieldsAt } from "../../expressions/front-end/machine.ts";
import type { Path } from "../../expressions/uses.ts";
import { isFilter, type Operator, type OperatorOf, type Picked } from "../operators.ts";

/** Where a value comes from. */
export type Origin =
  | { readonly kind: "computed" | "missing" }
  /** A constant that stands beside other choices, as in `price ?? 0`. */
  | { readonly kind: "number"; readonly value: number }
  /** The value at this path of the input, unchanged. */
  | { readonly kind: "input"; readonly path: Path }
  /** The value at this path of a side. The path begins with its name, and "0" is any record. */
  | { readonly kind: "side"; readonly path: Path }
  | { readonly kind: "object"; readonly parts: readonly ObjectPart[] }
  | { readonly kind: "tuple"; readonly items: readonly Origin[] }
  | { readonly kind: "list"; readonly of: Origin }
  /** As in `{ ...a, ...b }.name`, where only the types tell which part has the field. */
  | { readonly kind: "member"; readonly of: Origin; readonly name: string }
  /** With `isLoose`, for guesses, a computed choice does not hide the type of the others. */
  | { readonly kind: "either"; readonly items: readonly Origin[]; readonly isLoose?: boolean }
  /**
   * It seems to be this, but opaque code may have changed or replaced it. A weak guess gives only
   * the types that values can confirm.
   */
  | { readonly kind: "guess"; readonly of: Origin; readonly isWeak?: boolean }
  | { readonly kind: "measure"; readonly measure: MeasureKind; readonly of: Origin };

/** A field, or without a name a spread, which leaves out the fields in `except`. */
export interface ObjectPart {
  readonly name?: string;
  readonly origin: Origin;
  readonly except?: readonly string[];
}

export interface Lineage {
  readonly result: Origin;
  /** The values of the input that reach code which might change them in place. */
  readonly escaped: readonly Path[];
  readonly conversions?: readonly Conversion[] | undefined;
}

/** An assignment that replaces a value of the input by a computed one, as `r.wait /= 1000` does. */
export interface Conversion {
  /** Undefined stands for a computed name or index. */
  readonly path: readonly (string | undefined)[];
  /** Set if the new value may be the text of JSON. */
  readonly stringifies: boolean;
}

export interface FunctionLineage extends Lineage {
  /** Those of `escaped` that may change even if the result is dropped. */
  readonly exposed: readonly Path[];
  /** Where the result comes from, if it is a record. It guesses more than `result`. */
  record(): Origin;
  /** Where the items of the result come from. */
  item(): Origin;
  /** Set if it goes through the fields of its record: the same for a record with these. */
  withFields?(fieldsAt: FieldsAt): FunctionLineage | undefined;
}

/**
 * By function, and for a function of groups or of calls by its operator. Paths begin at the
 * function's first argument, and for groups at the pair of the key and the records. One that is not
 * listed is taken to only read.
 */
export type Lineages = ReadonlyMap<object, FunctionLineage>;

export const COMPUTED: Origin = { kind: "computed" };
export const MISSING: Origin = { kind: "missing" };

export function input(...path: Path): Origin {
  return { kind: "input", path };
}

function either(...items: Origin[]): Origin {
  return { kind: "either", items };
}

/** The operators whose records are the input. A path begins with an index of this list. */
export function inputsOf(operator: Operator): readonly Operator[] {
  return operator.kind === "repeat" ? [operator.after] : operator.parents;
}

export function lineageOf(operator: Operator, lineages: Lineages): Lineage {
  if (operator.kind === "filter") {
    const at = operator.field === undefined ? ["0"] : ["0", operator.field];
    const lineage = lineages.get(operator.f);
    const escaped = lineage?.exposed.map((path) => [...at, ...path]) ?? [];
    return { result: input("0"), escaped, conversions: conversionsAt(at, lineage) };
  }
  if (operator.kind === "flatMap") {
    const lineage = lineages.get(operator.f);
    const result = below(["0"], lineage?.item() ?? COMPUTED);
    return { result, escaped: [["0"]], conversions: conversionsAt(["0"], lineage) };
  }
  if (operator.kind === "groups" && typeof operator.each === "function")
    return ofGroups(operator, lineages.get(operator));
  if (operator.kind === "calls")
    return { result: below(["0"], lineages.get(operator)?.record() ?? COMPUTED), escaped: [] };
  const isMap = operator.kind === "map" && operator.pickers === undefined;
  const [escaped, conversions]: [Path[], Conversion[]] = [[], []];
  const call = (by: Picker | undefined): Origin => {
    const at = ["0"];
    if (typeof by !== "function") return by === undefined ? MISSING : input(...at, by);
    const lineage = lineages.get(by);
    for (const path of lineage?.escaped ?? []) escaped.push([...at, ...path]);
    conversions.push(...conversionsAt(at, lineage));
    return lineage ? below(at, isMap ? lineage.record() : lineage.result) : COMPUTED;
  };
  return { result: resultOf(operator, call), escaped, conversions };
}

function ofGroups({ grouping, picked }: OperatorOf<"groups">, lineage?: FunctionLineage): Lineage {
  const [at, { names }] = [recordPath(picked, "0"), grouping];
  const inKey = (path: Path): Origin => {
    const [name, ...rest] = names ? path : ["", ...path];
    if (name === undefined)
      return { kind: "object", parts: names!.map((it) => ({ name: it, origin: inKey([it]) })) };
    const field = picked.fields[names?.indexOf(name) ?? 0];
    return field === undefined ? COMPUTED : input("0", field, ...rest);
  };
  const result = replaceInputs(lineage?.item() ?? COMPUTED, ([argument, ...path]) => {
    if (argument === "0") return inKey(path);
    if (path.length === 0) return { kind: "list", of: input(...at) };
    return /^\d+$/.test(path[0]!) ? input(...at, ...path.slice(1)) : COMPUTED;
  });
  const conversions = lineage?.conversions?.flatMap((it): Conversion[] => {
    const [argument, name, ...rest] = it.path;
    if (argument === "1") return [{ ...it, path: [...at, ...rest] }];
    const origins = originsIn(inKey(name === undefined ? [] : [name]));
    return origins.flatMap((of) =>
      of.kind === "input" ? { ...it, path: [...of.path, ...rest] } : [],
    );
  });
  return { result, escaped: [], conversions };
}

function conversionsAt(at: Path, lineage: Lineage | undefined): Conversion[] {
  return lineage?.conversions?.map((it) => ({ ...it, path: [...at, ...it.path] })) ?? [];
}

function resultOf(operator: Operator, call: (by: Picker | undefined) => Origin): Origin {
  switch (operator.kind) {
    case "map": {
      const { f, selects, pickers } = operator;
      if (pickers) return { kind: "tuple", items: [...pickers.map((by) => call(by)), input("0")] };
      if (selects === undefined) return call(f);
      return { kind: "object", parts: selects.map((name) => ({ name, origin: call(name) })) };
    }
    case "draw":
    case "limit":
    case "best":
    case "repeat":
    case "write":
      return input("0");
    case "sort":
    case "distinct":
    case "groups":
      return recordOf(operator.picked, "0");
    case "concat":
      return either(...operator.parents.map((_, port) => input(String(port))));
    case "join": {
      const { how, picked } = operator;
      const [left, right] = [recordOf(picked[0], "0"), recordOf(picked[1], "1")];
      const items = [
        how === "fullJoin" ? either(left, MISSING) : left,
        how === "join" ? right : either(right, MISSING),
      ];
      return isFilter(how) ? left : { kind: "tuple", items };
    }
    case "window":
      return {
        kind: "tuple",
        items: [recordOf(operator.picked, "0"), aggregated({ ...operator, grouping: undefined })],
      };
    case "aggregate":
      return aggregated(operator);
    default:
      return COMPUTED;
  }
}

function recordOf(picked: Picked, port: string): Origin {
  return input(...recordPath(picked, port));
}

function recordPath({ recordIndex }: Picked, port: string): Path {
  return recordIndex === undefined ? [port] : [port, String(recordIndex)];
}

function aggregated({ grouping, measures, picked }: OperatorOf<"aggregate" | "window">): Origin {
  const values = picked.fields.map((field) => (field === undefined ? MISSING : input("0", field)));
  const inputs = values.splice(values.length - measures.length);
  const keys = values
    .slice(0, grouping ? (grouping.names?.length ?? 1) : 0)
    .map((origin, index) => {
      return grouping?.names ? { name: grouping.names[index]!, origin } : { origin };
    });
  const results = measures.map(({ name, kind }, index): ObjectPart => {
    return { name, origin: { kind: "measure", measure: kind, of: inputs[index]! } };
  });
  return { kind: "object", parts: [...keys, ...results] };
}

/** The origin of a function's result, if its argument is the value at this path. */
function below(at: Path, origin: Origin): Origin {
  return replaceInputs(origin, (path) => input(...at, ...path));
}

export function replaceInputs(origin: Origin, ofInput: (path: Path) => Origin): Origin {
  const inner = (it: Origin) => replaceInputs(it, ofInput);
  if (origin.kind === "input") return ofInput(origin.path);
  if ("of" in origin) return { ...origin, of: inner(origin.of) };
  if ("items" in origin) return { ...origin, items: origin.items.map(inner) };
  if (origin.kind !== "object") return origin;
  return { ...origin, parts: origin.parts.map((it) => ({ ...it, origin: inner(it.origin) })) };
}

/** An origin, and all that it is made of. */
export function originsIn(origin: Origin): Origin[] {
  const inner =
    origin.kind === "object"
      ? origin.parts.map((it) => it.origin)
      : "items" in origin
        ? origin.items
        : "of" in origin
          ? [origin.of]
          : [];
  return [origin, ...inner.flatMap(originsIn)];
}

/** Whether any part of it is a value of the input or of a side. */
export function isCopied(origin: Origin): boolean {
  return originsIn(origin).some(({ kind }) => kind === "input" || kind === "side");
}

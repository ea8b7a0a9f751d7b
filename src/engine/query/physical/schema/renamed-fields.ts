/**
 * Types for the fields that a function renames in a loop, as from snake case to camel case. It is
 * lifted once more for the names of the schema, which unrolls the loop. Records may have other
 * fields, and that expression may bail out, so the result is a weak guess.
 */

import { type DataType, memberOf, structOf } from "../../../../types/data-type.ts";
import type { FieldsAt } from "../../expressions/front-end/machine.ts";
import type { Path } from "../../expressions/uses.ts";
import type { ObjectPart, Origin } from "./lineage.ts";

/**
 * `type` is what ordinary lineage gives for the results, and `record` is the function's argument.
 * `guessOf` gives the type of a weak guess.
 */
export function withRenamedFields(
  type: DataType,
  record: DataType,
  lift: (fieldsAt: FieldsAt) => Origin | undefined,
  guessOf: (path: Path) => DataType,
): DataType {
  if (type.kind === "struct" ? !type.isOpen : type.kind !== "unknown") return type;
  const parts = partsOf(lift((path) => namesOf(path.reduce(memberOf, record))));
  const renamed = parts.flatMap(({ name, origin }) => {
    const path = sourceOf(origin);
    return path && name !== undefined && path.at(-1) !== name ? { name, path } : [];
  });
  if (renamed.length === 0) return type;
  const own = type.kind === "struct" ? type : structOf([], true);
  // An old name loses its guess, unless a field or a spread may still give it unchanged.
  const isGone = (name: string) =>
    renamed.some(({ path }) => path.at(-1) === name) &&
    (renamed.some((it) => it.name === name) || parts.every((it) => (it.name ?? name) !== name));
  const kept = own.fields.filter(({ name, type }) => !(type.isTentative && isGone(name)));
  const fields = new Map(kept.map((it) => [it.name, it]));
  for (const { name, path } of renamed)
    if (!fields.has(name)) fields.set(name, { name, type: guessOf(path) });
  return { ...own, fields: [...fields.values()] };
}

function namesOf(type: DataType): string[] | undefined {
  return type.kind === "struct" ? type.fields.map(({ name }) => name) : undefined;
}

/** Those of each object that it may be. Only the spread of a whole record remains a spread. */
function partsOf(origin: Origin | undefined): ObjectPart[] {
  if (origin?.kind === "guess") return partsOf(origin.of);
  if (origin?.kind === "either") return origin.items.flatMap(partsOf);
  if (origin?.kind === "input" || origin?.kind === "side") return [{ origin }];
  if (origin?.kind !== "object") return [];
  return origin.parts.flatMap((it) => (it.name === undefined ? partsOf(it.origin) : it));
}

/** The value that it copies, in at least one branch. */
function sourceOf(origin: Origin): Path | undefined {
  if (origin.kind === "guess") return sourceOf(origin.of);
  if (origin.kind === "either") return origin.items.map(sourceOf).find(Boolean);
  return origin.kind === "input" ? origin.path : undefined;
}

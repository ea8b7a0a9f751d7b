/**
 * Finds the columns that `concat` appends with different scales: times of day and durations, which
 * are counts of their unit, and wide decimals, which may be strings. Their equal values may differ
 * in JavaScript.
 */

import type { Site } from "../../../../api/dataset/nodes.ts";
import { show } from "../../../../base/wording/show.ts";
import {
  type DataType,
  DURATION_UNIT,
  isWideDecimal,
  memberOf,
} from "../../../../types/data-type.ts";
import { typeName } from "../../../../types/type-names.ts";
import { fieldOf } from "../../expressions/field-uses.ts";
import type { WholeGraph } from "../add-writers.ts";
import type { Operator } from "../operators.ts";
import { type Schemas, spreadFields } from "./schemas.ts";

/** A warning for each such column that is used. */
export function mixedScales({ operators, used }: WholeGraph, schemas: Schemas): [Site, string][] {
  return operators.flatMap(({ kind, id, parents, site }) => {
    if (kind !== "concat") return [];
    const hasKeys = operators.some((it) => it.id > id && comparesKeys(it));
    const [firsts, messages] = [new Map<string, DataType>(), new Set<string>()];
    for (const { name, type } of parents.flatMap((it) => spreadFields(schemas.of(it)))) {
      if (!firsts.has(name)) firsts.set(name, type);
      const found = fieldOf(used[id], name) ? differences(firsts.get(name)!, type, hasKeys) : [];
      const [one, other] = [firsts.get(name)!, type].map((it) => it.arrow?.match(DURATION_UNIT));
      if (one && other && `${one}` !== `${other}` && fieldOf(used[id], name))
        messages.add(
          `concat() appends the field ${show(name)}, whose durations count different units. ` +
            "Read the files as one input, which converts them to the finest unit.",
        );
      for (const types of found)
        messages.add(
          `concat() appends the field ${show(name)} with the types ${types}, so equal values may differ. ` +
            'Declare one type for all inputs, as with columns: { at: "time(ns)", amount: "decimal(38,4)" }.',
        );
    }
    return Array.from(messages, (message): [Site, string] => [site, message]);
  });
}

function comparesKeys(operator: Operator): boolean {
  if (operator.kind === "distinct" || ("grouping" in operator && operator.grouping)) return true;
  return "measures" in operator && operator.measures.some(({ kind }) => kind === "countDistinct");
}

/** With `hasKeys`, integers count too, which only keys tell from the strings of equal decimals. */
function differences(one: DataType, other: DataType, hasKeys: boolean): string[] {
  if (one.kind === "struct")
    return one.fields.flatMap(({ name, type }) =>
      differences(type, memberOf(other, name), hasKeys),
    );
  if ("item" in one && "item" in other) return differences(one.item, other.item, hasKeys);
  const scales = [one, other].filter((it) => hasKeys || it.kind !== "int").flatMap(longScaleOf);
  const differs =
    one.kind === "time" && other.kind === "time"
      ? one.unit !== other.unit
      : scales.length === 2 && scales[0] !== scales[1];
  return differs ? [`${typeName(one)} and ${typeName(other)}`] : [];
}

/** The scale of a type with more digits than a number. */
function longScaleOf(type: DataType): number[] {
  if (type.kind === "int") return type.bits === 64 ? [0] : [];
  return isWideDecimal(type) ? [type.scale] : [];
}

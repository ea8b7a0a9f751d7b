/**
 * Warnings that follow from the likely types of records: a function reads a field that they lack,
 * compares one with a value that it can never equal, or returns no condition.
 */

import { EACH_ITEM } from "../../../../api/batch.ts";
import type { Site } from "../../../../api/dataset/nodes.ts";
import { show } from "../../../../base/wording/show.ts";
import {
  type Expression,
  type ExpressionOf,
  resultOf,
} from "../../../query/expressions/expression.ts";
import { interpret } from "../../../query/expressions/interpret.ts";
import type { Path } from "../../../query/expressions/uses.ts";
import { formOf, type ValueType } from "../../../query/expressions/value-type.ts";
import {
  equalityOperandsOf,
  isCallOf,
  isConstant,
  isVarying,
  nodesOf,
  pathOf,
} from "../../../query/expressions/walk.ts";
import type { PlanNode } from "../../../query/logical/plan.ts";
import type { Properties } from "../../../query/logical/properties.ts";
import { fieldAdvice } from "../../../query/physical/schema/field-names.ts";
import { comparedIn, comparisonMistake, equalityMistake } from "./comparisons.ts";
import {
  functionsAt,
  requiredFields,
  scannedPath,
  showPath,
  testedPaths,
  typeAt,
  warningsOfInputs,
} from "./field-reads.ts";
import type { Samples } from "./samples.ts";

/** An index, or a field of a match. */
const ARRAY_FIELD = /^(\d+|groups|index|input|indices)$/;

export interface Reading {
  /** Its types are proven, and the expressions that it simplifies keep all comparisons. */
  readonly properties: Properties;
  readonly likely: Properties;
  readonly samples: Samples;
}

export function typeWarnings(
  nodes: readonly PlanNode[],
  reading: Reading,
): Promise<[Site, string][]> {
  return warningsOfInputs(nodes, async (node, port, input) => {
    const messages: (string | undefined)[] = [];
    for (const e of functionsAt(node, port, reading.properties)) {
      const record = reading.likely.typeOf(input);
      messages.push(...comparisonWarnings(e, record), ...equalityWarnings(e, record));
      for (const it of requiredFields(e)) messages.push(await lackWarning(input, it, reading));
      if (node.kind === "filter" && isConstant(resultOf(e), undefined))
        messages.push("The function of filter() returns nothing, so it drops every record.");
    }
    return messages;
  });
}

function equalityWarnings(root: Expression, record: ValueType): string[] {
  const withGetTime = nodesOf(root).flatMap((e) =>
    isCallOf(e, "getTime") ? String(pathOf(e.args[0]!)) : [],
  );
  const tested = new Set([...testedPaths(root), ...withGetTime]);
  return nodesOf(root).flatMap((e) => {
    const [left, right] = equalityOperandsOf(e).map(pathOf);
    if (!left?.length || !right?.length || tested.has(String(left))) return [];
    const kinds = [typeAt(record, left).kind, typeAt(record, right).kind] as const;
    const mistake = equalityMistake(...kinds, (e as ExpressionOf<"operator">).name);
    return mistake
      ? `Check the comparison of ${showPath(left)} with ${showPath(right)}. ${mistake}`
      : [];
  });
}

async function lackWarning(
  input: PlanNode,
  value: Expression,
  { properties, likely, samples }: Reading,
): Promise<string | undefined> {
  const path = pathOf(value)!;
  // After `select` the records have the field, even if their table lacks it.
  const [scan, inTable = path] = scannedPath(input, value, properties) ?? [];
  const [owner, name] = [
    typeAt(likely.typeOf(scan ?? input), inTable.slice(0, -1)),
    inTable.at(-1)!,
  ];
  if (name === EACH_ITEM) return undefined;
  if (formOf(owner) === "array" && !ARRAY_FIELD.test(name) && !(name in Array.prototype)) {
    const advice =
      owner.kind === "tuple"
        ? "Destructure it, as in ([left, right]) => ..."
        : "Read it from its items.";
    return `An array has no field ${show(name)}, so ${showPath(path)} is undefined. ${advice}`;
  }
  if (owner.kind !== "object" || owner.isOpen || owner.fields.has(name) || name in {})
    return undefined;
  if (owner.fields.size === 0 || (await samples.mayHave(name))) return undefined;
  const advice = fieldAdvice(name, [...owner.fields.keys()]);
  if (!scan)
    return `The records have no field ${showPath(path)} here, so it is undefined. ${advice}`;
  const file = samples.tableOf(scan).files.find(({ sizeBytes }) => sizeBytes > 0)?.name;
  const what = `${inTable.length === 1 ? "column" : "field"} ${showPath(inTable)}`;
  return `The file ${show(file)} has no ${what}, so it is undefined. ${advice}`;
}

interface Comparison {
  readonly path: Path;
  readonly operator: string;
  readonly value: unknown;
}

/** A field is left alone if one of its comparisons can hold, as in `id === 7 || id === "7"`. */
function comparisonWarnings(root: Expression, record: ValueType): (string | undefined)[] {
  const all = nodesOf(root).flatMap(comparisonsIn);
  const mistakeIn = ({ path, operator, value }: Comparison) =>
    comparisonMistake(typeAt(record, path).kind, operator, value);
  const sound = all.filter((it) => it.value != null && it.value !== "" && !mistakeIn(it));
  const spared = new Set([...testedPaths(root), ...sound.map(({ path }) => String(path))]);
  const wrong = all.filter((it) => mistakeIn(it) && !spared.has(String(it.path)));
  return wrong
    .filter((it, at) => wrong.findIndex(({ path }) => String(path) === String(it.path)) === at)
    .map((it) => `Check the comparison of ${showPath(it.path)}. ${mistakeIn(it)}`);
}

function comparisonsIn(e: Expression): Comparison[] {
  return comparedIn(e).flatMap(({ left, operator, right }) => {
    const path = pathOf(left);
    return path?.length ? valuesOf(right).map((value) => ({ path, operator, value })) : [];
  });
}

/** That of a constant, or of a date that is made of one. A varying one may be a secret. */
function valuesOf(e: Expression): unknown[] {
  if (e.kind === "constant") return isVarying(e) ? [] : [e.value];
  const isFixed = (it: Expression) =>
    it.kind === "constant" && !it.source && /^(string|number)$/.test(typeof it.value);
  return isCallOf(e, "new Date") && e.args.every(isFixed) ? [interpret(e)] : [];
}

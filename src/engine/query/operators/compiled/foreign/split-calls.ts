/**
 * Splits an expression with foreign calls into three parts. Only the second runs row by row.
 *
 *     operands   the values that the second part needs of every record, and that are not foreign
 *     calls      a generated function that evaluates the foreign nodes in their order
 *     rest       builds the result from the record and the values of these nodes
 *
 * What always holds: the last two fail only where the user's function does, so no row that they
 * have begun needs that function, which would repeat its calls.
 */

import { type Expression, INPUT, sequence, UNDEFINED } from "../../../expressions/expression.ts";
import { fieldUsesOf } from "../../../expressions/field-uses.ts";
import {
  evaluatedNodesOf,
  isEvaluable,
  isForeignCall,
  operandsOf,
} from "../../../expressions/front-end/foreign-calls.ts";
import { mayNotEnd } from "../../../expressions/loops.ts";
import { keptValues } from "../../../expressions/tree.ts";
import { Inference } from "../../../expressions/typing.ts";
import type { FieldUse } from "../../../expressions/uses.ts";
import { DATA, formOf, isPrimitive } from "../../../expressions/value-type.ts";
import { field, isCallOf, pathsOf, transform } from "../../../expressions/walk.ts";
import { type Slot, slotOf } from "../layout.ts";
import { addCertain, type Calls, CallsWriter } from "./calls-writer.ts";
import { ForeignNodes } from "./foreign-nodes.ts";

export interface SplitCalls {
  /** It gives a list. */
  readonly operands: Expression | undefined;
  /** It gets a list of the record and of the operands. */
  readonly calls: Calls;
  /** The lengths of the list of operands, and of the list that it gives. */
  readonly counts: readonly [operands: number, values: number];
  /** What it does with the record. */
  readonly uses: FieldUse;
  /** It reads a list of the record, and of what `calls` has given. */
  readonly rest: Expression;
  /** Set if objects of the record pass through `calls`, so that the result has copies. */
  readonly copies: boolean;
}

/** Undefined if the function must run as written, or if splitting it would gain nothing. */
export function splitCalls(
  e: Expression,
  input: Slot,
  { hasResources = false, isFilter = false, maySkip = false, isRepeatable = false } = {},
): SplitCalls | undefined {
  if (!isEvaluable(e)) return undefined;
  const [foreign, nodes] = [new ForeignNodes(hasResources), [...evaluatedNodesOf(e)]];
  const given = nodes.filter(isForeignCall).flatMap(operandsOf);
  const { types } = new Inference(e, input.type, DATA);
  // Such a function is called once for each combination of codes, which operands would lose.
  const early = earlyValuesOf(e, types).filter((it) => !isRepeatable || !isCoded(it, input));
  const marks = { kept: keptValues(e, types), early: new Set(early) };
  // Each round may show that foreign code gets more objects.
  for (;;) {
    if (!isFilter && !foreign.isSpelt(e)) return undefined;
    const writer = new CallsWriter(foreign, input, marks);
    const rest = writer.place(e, true);
    const uses = isPrimitive(input.type) ? "kept" : usesOf(writer);
    if (uses === undefined || !writer.isPossible) return undefined;
    if (foreign.share([...given, ...writer.values], uses, input)) continue;
    const copies = foreign.shared.length > 0;
    // A filter passes on its record itself.
    if (isFilter && (copies || writer.operands.length === 0)) return undefined;
    if (nodes.some((it) => isInexact(it, foreign, types)) || foreign.spreadsLate(e))
      return undefined;
    // A record that is skipped must not have had a call which its failure would have prevented.
    const operands = operandListOf(writer.operands, maySkip ? writer.postponed : []);
    const calls = writer.compile();
    const counts = [writer.operands.length, writer.values.length] as const;
    return calls && { operands, calls, counts, uses, rest, copies };
  }
}

/** The computed primitives that every record needs. */
function earlyValuesOf(root: Expression, types: Inference["types"]): Expression[] {
  const isEarly = (e: Expression) =>
    /^(call|operator|loop|sequence)$/.test(e.kind) &&
    isPrimitive(types.get(e) ?? DATA) &&
    !mayNotEnd(e);
  return [...addCertain(new Set(), root)].filter(isEarly);
}

/** Whether it reads only booleans and dictionaries. */
function isCoded(e: Expression, input: Slot): boolean {
  return pathsOf(e).every((path) => {
    const slot = slotOf(input, path.reduce(field, INPUT));
    return slot?.kind === "flag" || slot?.dictionary !== undefined;
  });
}

function usesOf({ evaluated, values, operands }: CallsWriter): FieldUse | undefined {
  const all = sequence(evaluated, { kind: "array", args: values });
  return fieldUsesOf(
    transform(all, (e, original) => (operands.includes(original) ? UNDEFINED : e)),
  );
}

/** Destructuring takes any iterable, and its check only arrays. `x++` converts `x` twice. */
function isInexact(e: Expression, foreign: ForeignNodes, types: Inference["types"]): boolean {
  if (e.kind !== "check" || e.name !== "array") return isCallOf(e, "stepped") && foreign.has(e);
  return foreign.has(e) || formOf(types.get(e.args[0]!)!) !== "array";
}

/** A compiled map gives no empty lists. */
function operandListOf(
  values: readonly Expression[],
  steps: readonly Expression[],
): Expression | undefined {
  if (values.length + steps.length === 0) return undefined;
  return sequence(steps, { kind: "array", args: values.length > 0 ? values : [UNDEFINED] });
}

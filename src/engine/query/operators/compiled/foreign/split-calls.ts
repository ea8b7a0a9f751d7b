import { type Expression, sequence, UNDEFINED } from "../../../expressions/expression.ts";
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
import { isCallOf, transform } from "../../../expressions/walk.ts";
import type { Slot } from "../layout.ts";
import { addCertain, type Calls, CallsWriter } from "./calls-writer.ts";
import { ForeignNodes } from "./foreign-nodes.ts";

export interface SplitCalls {
  /** It gives a list. */
  readonly operands: Expression | undefined;
  /** It gets a list of the record and of the operands. */
  readonly calls: Calls;
  /** The length of the lists that it gives. */
  readonly count: number;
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
  { hasResources = false, isFilter = false, maySkip = false } = {},
): SplitCalls | undefined {
  if (!isEvaluable(e)) return undefined;
  const [foreign, nodes] = [new ForeignNodes(hasResources), [...evaluatedNodesOf(e)]];
  const given = nodes.filter(isForeignCall).flatMap(operandsOf);
  const { types } = new Inference(e, input.type, DATA);
  const kept = keptValues(e, types);
  const early = new Set<Expression>();
  addCertain(early, e);
  for (const it of early)
    if (
      !/^(call|operator|loop|sequence)$/.test(it.kind) ||
      !isPrimitive(types.get(it) ?? DATA) ||
      mayNotEnd(it)
    )
      early.delete(it);
  // Each round may show that foreign code gets more objects.
  for (;;) {
    if (!isFilter && !foreign.isSpelt(e)) return undefined;
    const writer = new CallsWriter(foreign, input, { kept, early });
    const rest = writer.place(e, true);
    const { evaluated, values, operands } = writer;
    const ofFields = fieldUsesOf(
      transform(sequence(evaluated, { kind: "array", args: values }), (it, original) =>
        operands.includes(original) ? UNDEFINED : it,
      ),
    );
    const uses = isPrimitive(input.type) ? "kept" : ofFields;
    if (uses === undefined || !writer.isPossible) return undefined;
    if (foreign.share([...given, ...values], uses, input)) continue;
    // Destructuring takes any iterable, and its check only arrays. `x++` converts `x` twice.
    const isInexact = (it: Expression) =>
      it.kind === "check" && it.name === "array"
        ? foreign.has(it) || formOf(types.get(it.args[0]!)!) !== "array"
        : isCallOf(it, "stepped") && foreign.has(it);
    const copies = foreign.shared.length > 0;
    // A filter passes on its record itself.
    if (isFilter && (copies || operands.length === 0)) return undefined;
    const calls = nodes.some(isInexact) || foreign.spreadsLate(e) ? undefined : writer.compile();
    // A record that is skipped must not have had a call which its failure would have prevented.
    const checks = maySkip ? writer.postponed : [];
    const args = operands.length > 0 ? operands : [UNDEFINED];
    const list =
      operands.length + checks.length > 0 ? sequence(checks, { kind: "array", args }) : undefined;
    return calls && { operands: list, calls, count: values.length, uses, rest, copies };
  }
}

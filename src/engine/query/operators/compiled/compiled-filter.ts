/**
 * A filter from its expression. Its conjuncts narrow a selection in the order in which they are
 * written. Cheap ones that cannot fail share a loop without branches, which takes 6 ns for five
 * comparisons where `&&` takes 11.
 */

import { BATCH_ROWS_MAX } from "../../../../api/batch.ts";
import { type Expression, operator } from "../../expressions/expression.ts";
import { mayFail } from "../../expressions/typing.ts";
import { childrenOf, has } from "../../expressions/walk.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import { narrowedTo } from "../batches/columns.ts";
import { isOfRow, Layout, Plans, type Slot, slotOf } from "./layout.ts";
import { loopedLists } from "./looped-lists.ts";
import { parsedTexts } from "./parsed-texts.ts";
import { bind, type LoopHost, RowLoop, uncut } from "./row-loop.ts";
import type { Bound } from "./writers/cell-writer.ts";
import { ColumnWriter } from "./writers/column-writer.ts";

const plansByExpression = new WeakMap<Expression, Plans<RowLoop[]>>();
/** More comparisons cost more than the branches that would skip them. */
const CHEAP_NODES_MAX = 16;

/** The result gives undefined for a batch that the user's function must take. */
export function compiledFilter(e: Expression, host: LoopHost): ChangeBatch {
  const plans = plansByExpression.get(e) ?? new Plans<RowLoop[]>();
  plansByExpression.set(e, plans);
  const passed = new Int32Array(BATCH_ROWS_MAX);
  const wanted = { lists: loopedLists(e), parsed: parsedTexts(e) };
  return (batch, base) => {
    const layout = new Layout(batch, wanted, uncut.has(e));
    const loops = layout.planIn(plans, (input) => loopsOf(e, input));
    let { rows } = batch;
    for (const loop of loops ?? []) {
      const kept = loop.run(host, layout.loopColumns, rows, base, [passed]);
      if (kept === undefined) return undefined;
      rows = passed.subarray(0, kept);
    }
    return loops && narrowedTo(batch, rows);
  };
}

function loopsOf(e: Expression, input: Slot): RowLoop[] | undefined {
  const bound = bind(e, input);
  // Any other value may be a promise, which the plain path refuses.
  if (bound === undefined || bound.inference.type.kind === "any") return undefined;
  const stages: { e: Expression; isCheap: boolean }[] = [];
  // A loop adds its counts when it ends, so no later one may fail.
  for (const each of has(e, "count") ? [bound.e] : conjunctsOf(bound.e)) {
    const isCheap = costOf(each, input) <= CHEAP_NODES_MAX && !mayFail(each, input.type);
    const last = stages.at(-1);
    if (last?.isCheap === isCheap) last.e = operator("&&", last.e, each);
    else stages.push({ e: each, isCheap });
  }
  return stages.map((stage) => loopOf(bound, stage.e, stage.isCheap));
}

function conjunctsOf(e: Expression): readonly Expression[] {
  return e.kind === "operator" && e.name === "&&" ? e.args.flatMap(conjunctsOf) : [e];
}

function costOf(e: Expression, input: Slot): number {
  const slot = slotOf(input, e);
  if (slot && isOfRow(input, e))
    return /^(number|date|flag|record)$/.test(slot.kind) || slot.dictionary === "small"
      ? 1
      : Infinity;
  const isSimple =
    e.kind === "constant" ||
    e.kind === "operator" ||
    (e.kind === "call" && /^(getUTC|getTime|includes)/.test(e.name));
  return isSimple ? childrenOf(e).reduce((sum, it) => sum + costOf(it, input), 1) : Infinity;
}

function loopOf(bound: Bound, predicate: Expression, isCheap: boolean): RowLoop {
  const writer = new ColumnWriter(bound);
  const bit = (e: Expression): string => {
    const splits =
      isCheap &&
      e.kind === "operator" &&
      /^(&&|\|\|)$/.test(e.name) &&
      !mayFail(e.args[1]!, bound.input.type);
    return splits ? `(${e.args.map(bit).join(` ${e.name[0]} `)})` : `!!${writer.truth(e)}`;
  };
  writer.line(`passed[kept] = row; kept += ${bit(predicate)} & 1;`);
  return new RowLoop(writer, ["passed"]);
}

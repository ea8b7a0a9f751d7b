/** Makes the row of keys and measures if a function is opaque. The others are compiled. */

import { NO_COLUMN, withRows } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { Expression } from "../../expressions/expression.ts";
import { fieldUsesOf } from "../../expressions/field-uses.ts";
import type { FieldUses } from "../../expressions/uses.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { changeableColumns } from "./batch-loops.ts";
import { type ChangeBatch, mappedOf } from "./batch-ways.ts";
import { asBatch, columnOf, listOf } from "./columns.ts";

/** Each part gives the whole row, with no value in the places of the other. */
export interface SplitPickers {
  readonly e: Expression;
  readonly opaque: OperatorOf<"map" | "flatMap" | "filter">;
  /** What the functions of `opaque` do with the record. */
  readonly uses: FieldUses;
}

/** A compiled loop leaves no trace, so it runs first. */
export function bothParts(
  { e, uses }: SplitPickers,
  compiled: ChangeBatch,
  called: ChangeBatch,
): ChangeBatch {
  const read = fieldUsesOf(e);
  const common = new Map([...uses].filter(([name]) => read?.has(name) ?? true));
  return (batch, base) => {
    // The compiled loop would not see what an opaque function has changed.
    if (changeableColumns(batch, common).length > 0) return undefined;
    const first = compiled(batch, base);
    const second = first && called(withRows(batch, first.rows), base);
    if (first === undefined || second === undefined) return undefined;
    const columns = second.columns.map((it, at) => (it === NO_COLUMN && first.columns[at]) || it);
    noteFastPath("split pickers", second.rows.length);
    return mappedOf(asBatch(columnOf(listOf(columns)), second.rows), batch.rows);
  };
}

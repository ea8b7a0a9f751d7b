/** The operators of a dataset's step with their rows and time, as the terminal and the page show them. */

import type { StepOperator } from "../api/results/report.ts";
import { counted, withCommas } from "../base/wording/numbers.ts";
import type { OperatorMetrics } from "../engine/task/attempt-metrics.ts";
import type { StepRecord } from "./run-record.ts";

export interface OperatorRow extends StepOperator {
  readonly rows: number;
  /** Summed over all slots. */
  readonly ms: number;
  /** Of the time of all operators in the step. */
  readonly share: number;
  readonly note: string;
}

/** Empty for a job, and for a step whose results all came from the cache. */
export function operatorRows({
  description,
  operators = [],
}: Pick<StepRecord, "description" | "operators">): OperatorRow[] {
  const total = operators.reduce((sum, { micros }) => sum + micros, 0);
  return (description?.operators ?? []).flatMap((operator) => {
    const metrics = operators.find(({ id }) => id === operator.id);
    if (metrics === undefined) return [];
    const { rows, micros } = metrics;
    const note =
      operator.opaque === undefined ? skipsInWords(metrics) : `opaque: ${operator.opaque}`;
    return { ...operator, rows, ms: micros / 1000, share: micros / Math.max(1, total), note };
  });
}

function skipsInWords({ groups = 0, skippedGroups = 0, skippedRows = 0 }: OperatorMetrics): string {
  if (groups === 0) return "";
  const rows = skippedRows === 0 ? "" : `, ${counted(skippedRows, "row")} in all`;
  return `skipped ${withCommas(skippedGroups)} of ${counted(groups, "row group")}${rows}`;
}

/** `--analyze`: the rows and the time of each operator, step by step. */

import { durationInWords } from "../../base/wording/duration.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { addOperatorMetrics } from "../../engine/task/attempt-metrics.ts";
import { percentInWords } from "../../history/findings/step-facts.ts";
import { operatorRows } from "../../history/operator-rows.ts";
import type { StepRecord } from "../../history/run-record.ts";
import { type Line, span } from "./line.ts";
import { type Column, type DisplayCell, tableLines } from "./table.ts";

const COLUMNS: readonly Column[] = [
  ...["step", "operator", "line"].map((title) => ({ title })),
  ...["rows out", "slot time", "share"].map((title) => ({ title, align: "right" as const })),
  { title: "" },
];
const NONE = "No operator was measured: --analyze needs a dataset with tasks that are not cached.";

/** The rounds of a step are added up, and shares are those of the whole run. */
export function operatorLines(runs: readonly StepRecord[]): Line[] {
  const steps = new Map<number, StepRecord>();
  for (const run of runs) {
    const operators = addOperatorMetrics(steps.get(run.step)?.operators, run.operators ?? []);
    steps.set(run.step, { ...run, operators });
  }
  const all = [...steps.values()].flatMap((it) =>
    operatorRows(it).map((row, index) => ({ ...row, step: index === 0 ? `${it.step + 1}` : "" })),
  );
  const totalMs = all.reduce((sum, { ms }) => sum + ms, 0);
  const cells = all.map(({ step, name, place, rows, ms, note }): DisplayCell[] => [
    step,
    name,
    [place, "faint"],
    withCommas(rows),
    durationInWords(ms),
    percentInWords(ms / totalMs),
    note,
  ]);
  return [[], ...(all.length === 0 ? [[span(`  ${NONE}`)]] : tableLines(COLUMNS, cells, "  "))];
}

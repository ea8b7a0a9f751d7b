/**
 * The table of counters at the end of a summary: first the job's own counters, then the engine's.
 * With several steps, the job's counters are listed under their step, because the same name may
 * mean different things in two steps. The engine's counters are sums over all steps and iterations.
 */

import {
  type Counters,
  LINE_COUNTERS,
  type LineCounter,
  type TaskCounter,
} from "../../api/results/counters.ts";
import type { JobResult } from "../../api/results/report.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { counted, withCommas } from "../../base/wording/numbers.ts";
import { cellWidth } from "./cell-width.ts";
import { type Line, type Span, span } from "./line.ts";

/** The engine's counters that the summary shows; `_SUCCESS` has all of them. */
const MAIN_COUNTERS: readonly TaskCounter[] = [
  "MAP_INPUT_RECORDS",
  "MAP_INPUT_BYTES",
  "MAP_OUTPUT_RECORDS",
  "COMBINE_OUTPUT_RECORDS",
  "SPILLED_RECORDS",
  "REDUCE_SHUFFLE_BYTES",
  "REDUCE_INPUT_GROUPS",
  "REDUCE_OUTPUT_RECORDS",
];
/** How many of the job's own counters are shown; `_SUCCESS` has all of them. */
const USER_COUNTERS_SHOWN_MAX = 50;

/** For each counter of `csv()`: a label, what it counts, and the option that changes it. */
const PASSED: Readonly<Record<LineCounter, (count: number) => readonly [string, string]>> = {
  CSV_TITLE_LINES: (count) => [
    "left out",
    `${counted(count, "line")} above a table, as titles; csv({ header }) says where it begins`,
  ],
  CSV_COMMENT_LINES: (count) => [
    "left out",
    `${counted(count, "comment")}; csv({ comment: false }) reads comments as rows`,
  ],
  CSV_TOTAL_LINES: (count) => [
    "left out",
    `${counted(count, "row")} of totals; csv({ totals: "keep" }) reads totals as rows`,
  ],
  CSV_OTHER_LINES: (count) => [
    "left out",
    `${counted(count, "line")} without data (repeated header, units, dashes, footer, empty cells); ` +
      "csv({ skip: false }) reads them as rows",
  ],
  CSV_DOUBTFUL_ROWS: (count) => [
    "doubt",
    `read ${counted(count, "row")} that may be a row of totals or a comment; use csv({ totals: ` +
      '"skip" }) or "keep", csv({ comment: "#" }) or false',
  ],
  CSV_BACKSLASH_ROWS: (count) => [
    "doubt",
    `kept the backslashes in ${counted(count, "row")}; if they are escapes, as databases ` +
      'write, use csv({ quote: false, escape: "\\\\" }), else csv({ escape: false })',
  ],
};

/** The lines of the input that gave no record, and the rows that may be misread. */
export function passedLines(task: Counters["task"]): Line[] {
  return LINE_COUNTERS.filter((name) => task[name] > 0).map((name) => {
    const [label, words] = PASSED[name](task[name]);
    return [span(`  ${label.padEnd(9)}`, "warning"), span(words)];
  });
}

/** A row of the table: a counter, a note about counters that are not shown, or a heading. */
type Row =
  | { readonly name: string; readonly count: string; readonly style: Span["style"] }
  | { readonly rest: string }
  | { readonly heading: string };

export function counterLines({ counters, steps }: JobResult): Line[] {
  const hasSteps = steps.length > 1;
  const users = hasSteps ? stepRows(steps) : userRows(counters.user);
  const engines = engineRows(counters.task);
  if (hasSteps && engines.length > 0) engines.unshift({ heading: "all runs" });
  const rows = [...users, ...engines];
  return rows.length === 0 ? [] : [[], ...layOut(rows, hasSteps ? "    " : "  ")];
}

/** For a dataset. Its user did not choose the steps, so their counters are shown as one table. */
export function userCounterLines({ counters }: JobResult): Line[] {
  const rows = userRows(counters.user);
  return rows.length === 0 ? [] : [[], ...layOut(rows, "  ")];
}

/** The job's counters for the last iteration of each step. */
function stepRows(steps: JobResult["steps"]): Row[] {
  return steps.flatMap(({ step, iteration, counters }, index) => {
    const isLast = steps[index + 1]?.step !== step;
    const rows = isLast ? userRows(counters.user) : [];
    if (rows.length === 0) return [];
    const which = iteration > 1 ? `, the last of ${withCommas(iteration)} iterations` : "";
    return [{ heading: `step ${step + 1}${which}` }, ...rows];
  });
}

function userRows(user: Counters["user"]): Row[] {
  const all = Object.entries(user);
  const rows: Row[] = all.slice(0, USER_COUNTERS_SHOWN_MAX).map(([name, count]) => ({
    name: spellOneLine(name),
    count: withCommas(count),
    style: "plain",
  }));
  const left = all.length - rows.length;
  if (left > 0) rows.push({ rest: `and ${counted(left, "counter")} more` });
  return rows;
}

function engineRows(task: Counters["task"]): Row[] {
  return MAIN_COUNTERS.filter((name) => task[name] > 0).map((name) => {
    return { name, count: withCommas(task[name]), style: "faint" };
  });
}

function layOut(rows: readonly Row[], indent: string): Line[] {
  const named = rows.filter((row) => "name" in row);
  const nameCells = Math.max(...named.map(({ name }) => cellWidth(name)));
  const countCells = Math.max(...named.map(({ count }) => count.length));
  return rows.map((row) => {
    if ("heading" in row) return [span(`  ${row.heading}`)];
    if ("rest" in row) return [span(indent + row.rest)];
    const fill = " ".repeat(nameCells - cellWidth(row.name) + 2);
    return [span(indent + row.name + fill + row.count.padStart(countCells), row.style)];
  });
}

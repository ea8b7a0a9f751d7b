/**
 * The table of the slowest tasks, relative to the median of their phase. It gives a reason if the
 * metrics show one.
 */

import type { JSX } from "preact";
import { durationInWords } from "../../../base/wording/duration.ts";
import { median, withCommas } from "../../../base/wording/numbers.ts";
import { type AttemptRow, tookMsOf } from "../../../history/attempt-table.ts";
import { Section } from "../parts/section.tsx";
import { percent, times } from "../words/numbers.ts";
import type { StepView } from "./step-view.ts";
import { TaskLink } from "./task-link.tsx";
import { openTask } from "./task-name.ts";

export const SLOWEST_MAX = 8;
const GARBAGE_SHARE_MIN = 0.25;
const SLOW_WORKER_MIN = 1.3;

interface Slow {
  readonly row: AttemptRow;
  /** Its time, divided by the median of its phase. */
  readonly ratio: number;
}

export function SlowestTasks({
  view,
  isLocal,
}: {
  readonly view: StepView;
  readonly isLocal: boolean;
}): JSX.Element {
  const { rows } = view.times;
  const hasMedian = view.medianMs.map > 0 || view.medianMs.reduce > 0;
  const slowest = slowestOf(view);
  const whyOf = reasons(view);
  const reasonsShown = slowest.map(({ row }) => whyOf(row));
  const hasReasons = reasonsShown.some((why) => why !== "");
  return (
    <Section name="slowest" title={rows.length > SLOWEST_MAX ? "Slowest tasks" : "Tasks"}>
      <table class="snug">
        <thead>
          <tr>
            <th>Task</th>
            <th class="num">Took</th>
            {hasMedian && <th class="num wide">Of the median</th>}
            {!isLocal && <th class="wide">Worker</th>}
            {hasReasons ? <th>Why</th> : <td />}
          </tr>
        </thead>
        <tbody>
          {slowest.map(({ row, ratio }, index) => (
            // Keyboard users use the link in the row instead.
            <tr
              key={`${row.phase}/${row.task}/${row.attempt}`}
              class="go"
              onClick={() => openTask(row)}
            >
              <td>
                <TaskLink name={row} />
                {row.attempt > 0 && <span class="dim"> attempt {withCommas(row.attempt)}</span>}
              </td>
              <td class="num">{durationInWords(tookMsOf(row))}</td>
              {hasMedian && <td class="num wide">× {times(ratio)}</td>}
              {!isLocal && <td class="wide name">{view.workerOfSlot[row.slot]}</td>}
              <td>{reasonsShown[index]}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Section>
  );
}

/**
 * Compares each attempt with the median of its own phase, so that reduces do not hide a slow map.
 */
function slowestOf({ times: { rows }, medianMs }: StepView): Slow[] {
  const slowest: Slow[] = [];
  for (const row of rows) {
    if (row.others !== undefined) continue;
    const ratio = tookMsOf(row) / Math.max(1, medianMs[row.phase] || medianMs.map);
    if (slowest.length === SLOWEST_MAX && ratio <= slowest[SLOWEST_MAX - 1]!.ratio) continue;
    slowest.push({ row, ratio });
    slowest.sort((a, b) => b.ratio - a.ratio);
    slowest.length = Math.min(slowest.length, SLOWEST_MAX);
  }
  return slowest;
}

/** Returns a function that explains why an attempt took longer than others. */
function reasons({ step, times: { rows }, workerOfSlot }: StepView): (row: AttemptRow) => string {
  const mapsOf = new Map<string, number[]>();
  for (const row of rows) {
    if (row.phase !== "map" || row.outcome !== "succeeded") continue;
    const worker = workerOfSlot[row.slot] ?? "";
    const own = mapsOf.get(worker);
    if (own === undefined) mapsOf.set(worker, [tookMsOf(row)]);
    else own.push(tookMsOf(row));
  }
  const medians = new Map([...mapsOf].map(([worker, all]) => [worker, median(all)]));
  const usual = Math.max(1, median([...medians.values()]));
  const { records } = step.partitions;
  const middle = Math.max(1, median(records));
  return (row) => {
    if (row.outcome === "running") return "still runs";
    const own = (records[row.task] ?? 0) / middle;
    if (row.phase === "reduce" && own > 2) return `${times(own)} times the records of the median`;
    const garbage = row.gcMs / Math.max(1, row.runMs + row.gcMs);
    if (garbage > GARBAGE_SHARE_MIN) return `collected garbage for ${percent(garbage)} of its time`;
    const slower = (medians.get(workerOfSlot[row.slot] ?? "") ?? usual) / usual;
    return slower > SLOW_WORKER_MIN
      ? `all maps on this worker take ${times(slower)} times as long`
      : "";
  };
}

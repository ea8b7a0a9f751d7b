/**
 * A bar chart of the times of a job's last runs. The current run is dark, and failed runs are red.
 */

import type { JSX } from "preact";
import { durationInWords } from "../../../base/wording/duration.ts";
import { median } from "../../../base/wording/numbers.ts";
import type { RunSummary } from "../../../history/run-record.ts";
import type { PastRun } from "../../api.ts";
import { largest } from "../words/numbers.ts";
import type { Now } from "./clock.tsx";

const RUNS_MAX = 20;
const BAR = 5;

/** The runs of the same name, the current one last. */
export function runsUntil(run: RunSummary, past: readonly PastRun[], now: Now): PastRun[] {
  const at = past.findIndex(({ id }) => id === run.id);
  const before = at < 0 ? past.filter(({ id }) => id !== run.id) : past.slice(0, at);
  const elapsedMs = Math.max(0, (run.endedMs ?? now()) - run.submittedMs);
  const own = { id: run.id, elapsedMs, hasFailed: run.state === "failed" };
  return [...before.slice(1 - RUNS_MAX), own];
}

/** The median time of the earlier runs that did not fail; undefined if it is less than a second. */
export function usualMs(runs: readonly PastRun[]): number | undefined {
  const past = runs.slice(0, -1).filter(({ hasFailed }) => !hasFailed);
  const usual = median(past.map(({ elapsedMs }) => elapsedMs));
  return usual > 1000 ? usual : undefined;
}

export function LastRuns({
  runs,
  height = 20,
}: {
  readonly runs: readonly PastRun[];
  readonly height?: number;
}): JSX.Element {
  const top = Math.max(1, largest(runs.map(({ elapsedMs }) => elapsedMs)));
  const bars = { "--t-wait": "", "--t-failed": "", "--ink": "" };
  runs.forEach(({ elapsedMs, hasFailed }, index) => {
    const high = Math.max(1.5, (height * elapsedMs) / top);
    const x = (RUNS_MAX - runs.length + index) * BAR;
    const plain = index === runs.length - 1 ? "--ink" : "--t-wait";
    bars[hasFailed ? "--t-failed" : plain] += `M${x} ${height}v${-high}h4v${high}z`;
    // A failed run also has a mark below its bar, for readers who cannot distinguish red.
    if (hasFailed) bars["--t-failed"] += `M${x} ${height + 1}h4v2h-4z`;
  });
  const label = labelOf(runs);
  return (
    <svg width={BAR * RUNS_MAX - 1} height={height + 3} role="img" aria-label={label}>
      <title>{label}</title>
      {Object.entries(bars).map(([colour, path]) => (
        <path key={colour} d={path} style={{ fill: `var(${colour})` }} />
      ))}
    </svg>
  );
}

function labelOf(runs: readonly PastRun[]): string {
  if (runs.length < 2) return "The first run of this job";
  const middle = durationInWords(median(runs.map(({ elapsedMs }) => elapsedMs)));
  const failed = runs.filter(({ hasFailed }) => hasFailed).length;
  return `The last ${runs.length} runs: median ${middle}, ${failed} failed`;
}

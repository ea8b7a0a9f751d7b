/**
 * The part of a section for a suite of many tasks: a row for each, in which Sheaf is compared with
 * its faster peer, and the geometric mean, the best and the worst of these ratios.
 */

import type { ContenderResult, SuiteResult } from "../suite.ts";
import { cpuRatioOf, peakOf, ratioOf, timeOf, wallOf } from "./compare.ts";
import { geometricMean, peakText } from "./figures.ts";

export interface TaskTable {
  /** Undefined if no task has a ratio. */
  readonly summary: string | undefined;
  readonly columns: readonly string[];
  /** From the best ratio to the worst. A task in which a contender has failed has none. */
  readonly rows: readonly (readonly string[])[];
}

/** The first contender of each task is Sheaf, and all tasks have the same peers. */
export function taskTable({ contenders }: SuiteResult): TaskTable {
  const names = new Set(contenders.flatMap(({ task }) => task ?? []));
  const tasks = [...names].map((name) => contenders.filter(({ task }) => task === name));
  const whole = tasks.filter((all) => all.length > 1 && all.every((it) => it.failed === undefined));
  const compared = whole.map(compare).sort((a, b) => a.ratio - b.ratio);
  const columns = ["case", ...(tasks[0] ?? []).map(({ label }) => label)];
  const mean = geometricMean(compared.map(({ ratio }) => ratio));
  const [best, worst] = [compared[0], compared.at(-1)];
  return {
    summary:
      best &&
      `In ${compared.length} cases, against the faster peer of each, the geometric mean of the ratios is ` +
        `**${mean.toFixed(2)}**.\nThe best is ${best.ratio.toFixed(2)} (${best.cells[0]}), and the ` +
        `worst ${worst!.ratio.toFixed(2)} (${worst!.cells[0]}).\n\n${byContender(whole).join("\n")}`,
    columns: [...columns, "ratio", "CPU ratio", "peak MB"],
    rows: compared.map(({ cells }) => cells),
  };
}

/** A line for each contender, with its highest peak, and Sheaf's ratios against it. */
function byContender(tasks: readonly (readonly ContenderResult[])[]): string[] {
  return tasks[0]!.map(({ label }, index) => {
    const peaks = tasks.flatMap((all) => peakOf(all[index]!) ?? []);
    const peak = `peak ${peakText(peaks.length > 0 ? Math.max(...peaks) : undefined)} MB`;
    if (index === 0) return `- ${label}: ${peak}`;
    const ratios = tasks.map((all) => ratioOf(all[0]!, all[index]!));
    const worst = Math.max(...ratios);
    return (
      `- ${label}: ${peak}; against it, geometric mean ${geometricMean(ratios).toFixed(2)}, ` +
      `worst ${worst.toFixed(2)} (${tasks[ratios.indexOf(worst)]![0]!.task})`
    );
  });
}

function compare(all: readonly ContenderResult[]): { ratio: number; cells: string[] } {
  const [ours, ...peers] = all as [ContenderResult, ...ContenderResult[]];
  const faster = peers.sort((a, b) => wallOf(a) - wallOf(b))[0]!;
  const ratio = ratioOf(ours, faster);
  const peaks = all.map((each) => peakText(peakOf(each))).join(" / ");
  const ratios = [ratio.toFixed(2), cpuRatioOf(ours, faster)];
  return { ratio, cells: [ours.task!, ...all.map(timeOf), ...ratios, peaks] };
}

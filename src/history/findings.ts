/**
 * Finds the reasons why a run was slow or failed. These findings are shown at the top of the run's
 * page, and at the end of the summary on the terminal. Each rule is a file in `findings/`. The
 * rules need only the record of the run, so they work for a run that ended long ago, and in
 * browsers.
 */

import type { Finding } from "./finding.ts";
import { findFailing, findFailure } from "./findings/failure.ts";
import { findFewTasks } from "./findings/few-tasks.ts";
import { findMultiplyingJoin } from "./findings/multiplying-join.ts";
import { findOpaqueFunction } from "./findings/opaque-function.ts";
import { findSkew } from "./findings/skew.ts";
import { findSlowRecord } from "./findings/slow-record.ts";
import { findSlowWorker } from "./findings/slow-worker.ts";
import { findSpills } from "./findings/spills.ts";
import { elapsedMsOf, type StepFacts, stepFacts } from "./findings/step-facts.ts";
import type { RunRecord, StepRecord } from "./run-record.ts";

const STEP_RULES = [
  findSkew,
  findSpills,
  findFewTasks,
  findSlowRecord,
  findSlowWorker,
  findOpaqueFunction,
];
/**
 * A finding is shown only if its cost reaches both this share of the run's time and `COST_MS_MIN`.
 */
const COST_SHARE_MIN = 0.1;
const COST_MS_MIN = 1000;
/**
 * The cost of spills is computed from the speed of a fast core that does nothing else. On a slow or
 * busy machine they cost several times as much, so the two limits above are multiplied by this
 * factor for spills.
 */
const SPILLS_SHARE = 1 / 4;
/** A run that is shorter than this is never reported as slow. */
export const RUN_MS_MIN = COST_MS_MIN;
/**
 * If a task has been working on one record for this time, that is always shown, even if it is a
 * small share of the run.
 */
const STUCK_MS = 60_000;

/** The findings of a run, the costliest first. */
export function findingsOf(run: RunRecord): Finding[] {
  const ofRun = [findFailure(run), findFailing(run)].filter((finding) => finding !== undefined);
  const joins = run.steps.flatMap((step) => findMultiplyingJoin(step) ?? []);
  ofRun.push(...joins.sort(costliestFirst).slice(0, 1));
  const elapsedMs = elapsedMsOf(run);
  if (elapsedMs < RUN_MS_MIN) return ofRun;
  const least = Math.max(COST_MS_MIN, COST_SHARE_MIN * elapsedMs);
  const ofSteps = new Map<string, Finding>();
  for (const step of run.steps) {
    for (const finding of findingsOfStep(stepFacts(run, step))) {
      const { rule, costMs } = finding;
      // The steps of a dataset are different lines, so their costs are not added up.
      const name = step.description === undefined ? rule : `${rule} ${step.step}`;
      // Iterations of a step repeat a finding. Only the costliest one is shown, with the cost of
      // all of them.
      const before = ofSteps.get(name);
      const shown = before === undefined || costMs > before.costMs ? finding : before;
      ofSteps.set(name, { ...shown, costMs: costMs + (before?.costMs ?? 0) });
    }
  }
  const isStuck = (run.silentMs ?? 0) >= STUCK_MS;
  const costly = [...ofSteps.values()].filter(({ rule, costMs }) => {
    if (rule === "slow-record" && isStuck) return true;
    return costMs >= (rule === "spills" ? SPILLS_SHARE * least : least);
  });
  costly.sort(costliestFirst);
  const firsts = costly.filter((it) => it === costly.find(({ rule }) => rule === it.rule));
  return [...ofRun, ...firsts];
}

function costliestFirst(a: Finding, b: Finding): number {
  return b.costMs - a.costMs;
}

/** Names the user's line after the first sentence, if the step is one of a dataset. */
function withLine(finding: Finding, { name, description }: StepRecord): Finding {
  if (description === undefined || finding.rule === "opaque-function") return finding;
  const [first = [], ...rest] = finding.sentences;
  return { ...finding, sentences: [[...first, " That is at ", { code: name }, "."], ...rest] };
}

function findingsOfStep(facts: StepFacts): Finding[] {
  const found = STEP_RULES.flatMap((rule) => rule(facts) ?? []).map((it) =>
    withLine(it, facts.step),
  );
  const { keys, slowestRecord: slowest } = facts.step;
  // If the slowest key is the hot key, only `hot-key` is shown, because it has the better advice.
  const isHotKey =
    found.some(({ rule }) => rule === "hot-key") &&
    slowest?.phase === "reduce" &&
    slowest.task === keys[0]?.partition;
  return isHotKey ? found.filter(({ rule }) => rule !== "slow-record") : found;
}

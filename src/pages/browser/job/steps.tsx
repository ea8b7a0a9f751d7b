/** The steps of a pipeline. Each iteration of a step has a bar, whose height is its time. */

import type { JSX } from "preact";
import { durationInWords } from "../../../base/wording/duration.ts";
import { withCommas } from "../../../base/wording/numbers.ts";
import { changeQuery } from "../address.ts";
import { Section } from "../parts/section.tsx";
import { largest } from "../words/numbers.ts";
import { type SentStep, stepKey } from "./step-view.ts";

export function Steps({
  steps,
  shown,
}: {
  readonly steps: readonly SentStep[];
  readonly shown: SentStep;
}): JSX.Element | null {
  if (steps.length < 2) return null;
  const top = Math.max(1, largest(steps.map(({ elapsedMs }) => elapsedMs)));
  const groups = new Map<number, SentStep[]>();
  for (const step of steps) groups.set(step.step, [...(groups.get(step.step) ?? []), step]);
  return (
    <Section name="steps" title="Steps: the height of a bar is the time of a run">
      <nav class="steps" aria-label="Steps">
        {[...groups.values()].map((iterations) => (
          <Step key={iterations[0]!.step} iterations={iterations} shown={shown} top={top} />
        ))}
      </nav>
    </Section>
  );
}

/**
 * Shows another step or iteration. The selected task, zoom and filter are cleared, because they
 * belong to the previous one.
 */
function show(step: SentStep): void {
  const rest = { task: undefined, zoom: undefined, tasks: undefined };
  changeQuery({ step: stepKey(step), ...rest });
}

function Step({
  iterations,
  shown,
  top,
}: {
  readonly iterations: readonly SentStep[];
  readonly shown: SentStep;
  readonly top: number;
}): JSX.Element {
  const { name } = iterations[0]!;
  const isHere = iterations.includes(shown);
  const count = withCommas(iterations.length);
  const which = isHere ? `, ${withCommas(shown.iteration)} of ${count}` : `, ${count} times`;
  const allMs = iterations.reduce((sum, { elapsedMs }) => sum + elapsedMs, 0);
  return (
    <div class="step">
      <div class="bars">
        {iterations.map((each) => {
          const iteration = iterations.length > 1 ? `, iteration ${each.iteration}` : "";
          const label = `${name}${iteration}: ${durationInWords(each.elapsedMs)}`;
          return (
            <button
              key={each.iteration}
              type="button"
              aria-pressed={each === shown}
              aria-label={label}
              title={label}
              onClick={() => show(each)}
            >
              <i style={{ height: `${(100 * each.elapsedMs) / top}%` }} />
            </button>
          );
        })}
      </div>
      <div class={isHere ? undefined : "dim"}>
        <button
          type="button"
          class="plain"
          onClick={() => show(isHere ? shown : iterations.at(-1)!)}
        >
          {name}
        </button>
        {iterations.length > 1 && which}
      </div>
      <div class="dim small">{durationInWords(allMs)}</div>
    </div>
  );
}

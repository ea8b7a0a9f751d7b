/** The lines of the user's program that a step of a dataset runs. */

import type { JSX } from "preact";
import { Section } from "../parts/section.tsx";
import type { SentStep } from "./step-view.ts";

export function StepCalls({
  step: { description },
  of,
}: {
  readonly step: SentStep;
  /** The end of the title, which names the step if there are several. */
  readonly of: string;
}): JSX.Element | null {
  if (description === undefined) return null;
  // A line may have several calls.
  const lines = new Map(description.calls.map((call) => [call.place || call.method, call.code]));
  if (lines.size === 0) return null;
  return (
    <Section name="lines" title={`Lines${of}`}>
      <dl class="list calls">
        {[...lines].map(([place, code]) => [
          <dt key={`${place} name`}>{place}</dt>,
          <dd key={place} class="mono">
            {code.trim()}
          </dd>,
        ])}
      </dl>
    </Section>
  );
}

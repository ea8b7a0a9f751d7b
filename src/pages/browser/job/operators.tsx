/** The rows and the time of each operator in a step of a dataset. */

import type { JSX } from "preact";
import { durationInWords } from "../../../base/wording/duration.ts";
import { withCommas } from "../../../base/wording/numbers.ts";
import { operatorRows } from "../../../history/operator-rows.ts";
import { Section } from "../parts/section.tsx";
import { percent } from "../words/numbers.ts";
import type { SentStep } from "./step-view.ts";

export function Operators({
  step,
  of,
}: {
  readonly step: SentStep;
  readonly of: string;
}): JSX.Element | null {
  const all = operatorRows(step);
  if (all.length === 0) return null;
  return (
    <Section name="operators" title={`Operators${of}`}>
      <table class="operators">
        <thead>
          <tr>
            <th>Operator</th>
            <th class="num">Rows out</th>
            <th class="num">Slot time</th>
            <th class="num wide">Share</th>
            <td class="wide" />
          </tr>
        </thead>
        <tbody>
          {all.map(({ id, name, place, rows, ms, share, note }) => (
            <tr key={id}>
              <td class="operator">
                {name} <span class="dim mono">{place}</span>
                {note !== "" && <div class="dim small">{note}</div>}
              </td>
              <td class="num">{withCommas(rows)}</td>
              <td class="num">{durationInWords(ms)}</td>
              <td class="num wide">{percent(share)}</td>
              <td class="wide share">
                <div style={{ width: `${100 * share}%` }} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Section>
  );
}

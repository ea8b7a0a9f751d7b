/**
 * The page's content for a job whose record has no steps: the job waits, it failed before its first
 * task, or only its summary is kept.
 */

import type { JSX } from "preact";
import { withCommas } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import type { SentRun } from "../../api.ts";
import { Section } from "../parts/section.tsx";

export function SummaryOnly({ run }: { readonly run: SentRun["run"] }): JSX.Element {
  const { state, sums } = run;
  if (state === "waiting" || state === "running")
    return <p class="empty">The job starts automatically. You can close this page.</p>;
  if (state === "failed")
    return <p class="empty">It failed before its first task began, so there is no more to show.</p>;
  const stages = [
    ["read", sums.inputRecords, sums.inputBytes],
    ["written", sums.outputRecords, sums.outputBytes],
  ] as const;
  return (
    <>
      <Section name="flow" title="Records">
        <div class="flow">
          {stages.map(([label, records, bytes]) => (
            <div key={label}>
              <div class="dim label">{label}</div>
              <div class="n">{withCommas(records)}</div>
              <div class="dim more">{sizeInWords(bytes)}</div>
            </div>
          ))}
        </div>
      </Section>
      <p class="empty">
        Its timeline, tasks and logs are no longer kept. To keep them permanently, run a job with{" "}
        <code>--report out.html</code>.
      </p>
    </>
  );
}

/** The keys with the most records. */

import type { JSX } from "preact";
import { withCommas } from "../../../base/wording/numbers.ts";
import type { SentRun } from "../../api.ts";
import { Section } from "../parts/section.tsx";
import type { SentStep } from "./step-view.ts";
import { TaskLink } from "./task-link.tsx";

const KEY_CHARS_MAX = 80;

export function HotKeys({
  run,
  step,
}: {
  readonly run: SentRun["run"];
  readonly step: SentStep;
}): JSX.Element {
  const { keys, partitions } = step;
  const all = partitions.records.reduce((sum, records) => sum + records, 0);
  return (
    <Section name="keys" title="Keys with the most records">
      {keys.length === 0 ? (
        <p class="empty">
          {run.isWithoutRecords === true
            ? "Keys were left out of this record."
            : "No key stands out."}
        </p>
      ) : (
        <table>
          <thead>
            <tr>
              <th>Key</th>
              <th class="num wide">Records</th>
              <th class="num">Share</th>
              <th class="num">Partition</th>
            </tr>
          </thead>
          <tbody>
            {keys.map(({ key, records, partition }) => (
              <tr key={`${partition} ${key}`}>
                <td class="key">
                  <KeyText text={key} />
                </td>
                <td class="num wide">{withCommas(records)}</td>
                <td class="num">{shareInWords(records / Math.max(1, all, records))}</td>
                <td class="num">
                  <TaskLink name={{ phase: "reduce", task: partition }} />
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {keys.length > 0 && run.isWithoutRecords === true && run.isLocal && (
        <p class="dim small">
          Keys are your data, so they were not kept. To see them, run the job with{" "}
          <code>SHEAF_HISTORY=records</code>, or with <code>--report run.html</code>.
        </p>
      )}
    </Section>
  );
}

function shareInWords(share: number): string {
  return share < 0.001 ? "< 0.1 %" : `${(100 * share).toFixed(1)} %`;
}

function KeyText({ text }: { readonly text: string | undefined }): JSX.Element {
  if (text === undefined) return <span class="dim">left out</span>;
  if (text === "") return <span class="dim">empty text</span>;
  return <>{text.length > KEY_CHARS_MAX ? `${text.slice(0, KEY_CHARS_MAX)}…` : text}</>;
}

/**
 * Shows the main reason why a run was slow or failed, in at most three sentences: the cause, the
 * cost, and advice.
 */

import type { JSX } from "preact";
import { counted } from "../../../base/wording/numbers.ts";
import { isAuditWarning } from "../../../history/audit-warning.ts";
import type { Finding, RichText } from "../../../history/finding.ts";
import type { SentRun } from "../../api.ts";
import { Icon } from "../parts/icon.tsx";
import { Sentence } from "../parts/sentences.tsx";
import { percent } from "../words/numbers.ts";

const SENTENCES_MAX = 3;

export function Headline({ sentences }: { readonly sentences: readonly RichText[] }): JSX.Element {
  return (
    <p class="verdict">
      {sentences.slice(0, SENTENCES_MAX).map((words, index) => (
        <span key={index}>
          <Sentence words={words} />{" "}
        </span>
      ))}
    </p>
  );
}

export function sentencesOf(run: SentRun["run"]): readonly RichText[] {
  const first = headlineFinding(run);
  if (first !== undefined) return first.sentences;
  if (run.state === "failed") return [[{ strong: run.error?.message ?? "It failed." }]];
  if (run.state === "cancelled")
    return [[{ strong: "It was cancelled." }], ["Nothing of it is in its output folder."]];
  if (run.state === "waiting")
    return [[{ strong: `It waits${run.waits ? ` ${run.waits}` : ""}.` }]];
  if (run.state === "running") return [[{ strong: progressInWords(run) }]];
  if (hasFailedAudit(run)) {
    return [
      [{ strong: "The audit found tasks that give another result when they run again." }],
      ["So this output depends on which attempts have won."],
    ];
  }
  const { skippedRecords: skipped, warnings } = run;
  if (skipped === 0) {
    const warned = `It succeeded, with ${counted(warnings.length, "warning")}.`;
    return [[{ strong: warnings.length === 0 ? "Nothing to remark." : warned }]];
  }
  const were = skipped === 1 ? "was" : "were";
  return [
    [{ strong: `${counted(skipped, "record")} ${were} skipped.` }],
    [skipped === 1 ? "It is in " : "They are in ", { code: "_bad/" }, " of the output."],
  ];
}

function hasFailedAudit({ state, warnings }: SentRun["run"]): boolean {
  return state === "succeeded" && warnings.some(isAuditWarning);
}

/** A result that cannot be trusted matters more than a slow run. */
function headlineFinding(run: SentRun["run"]): Finding | undefined {
  return hasFailedAudit(run) ? undefined : run.findings[0];
}

function progressInWords({ progress, steps }: SentRun["run"]): string {
  if (progress === undefined)
    return steps.length === 0 ? "Its input is being planned." : "No step runs at the moment.";
  const { map, reduce } = progress;
  const isMapping = map.completed < map.tasks || reduce.tasks === 0;
  const { completed, tasks } = isMapping ? map : reduce;
  const done = percent(completed / Math.max(1, tasks)).replace(" ", "\u00a0");
  const running = steps.filter(({ state, description }) => state === "running" && description);
  const round = running[0]?.description?.round;
  const names = running.length > 1 ? counted(running.length, "step") : running[0]?.name;
  const of = names === undefined ? "" : ` of ${names}`;
  const words = `${done} of the ${isMapping ? "maps" : "reduces"}${of} are done.`;
  return round === undefined ? words : `Round ${round.number} of ${round.times}: ${words}`;
}

/** The findings that are not in the headline, and the warnings of the run. */
export function Warnings({ run }: { readonly run: SentRun["run"] }): JSX.Element | null {
  const findings = run.findings.filter((finding) => finding !== headlineFinding(run));
  if (findings.length + run.warnings.length === 0) return null;
  return (
    <ul class="warnings" aria-label="Warnings">
      {findings.map(({ rule, sentences }) => (
        <li key={rule}>
          <Icon kind="warning" />
          <span>
            <Sentence words={sentences.flatMap((words) => [...words, " "])} />
          </span>
        </li>
      ))}
      {run.warnings.map((text) => (
        <li key={text}>
          <Icon kind="warning" />
          {text}
        </li>
      ))}
    </ul>
  );
}

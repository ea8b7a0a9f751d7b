/** Shows failures: the line of the user's code, the record and its position, and the count. */

import type { JSX } from "preact";
import type { RecordOrigin } from "../../../api/results/failure.ts";
import { counted, withCommas } from "../../../base/wording/numbers.ts";
import { canReplay, replayCommandLine } from "../../../history/replay-command.ts";
import type { FailedAttempt, FailureGroup } from "../../../history/run-record.ts";
import type { SentRun } from "../../api.ts";
import { Facts, Section } from "../parts/section.tsx";
import { ShellCommand } from "../parts/sentences.tsx";
import type { SentStep } from "./step-view.ts";
import { TaskLink } from "./task-link.tsx";
import { taskKey } from "./task-name.ts";

const TASKS_MAX = 20;

/** Returns the failure that ended the run; undefined if no attempt ended it. */
export function lastFailure(step: SentStep | undefined): FailureGroup | undefined {
  return step?.failures.find(({ attempts }) => attempts.some(({ retry }) => !retry));
}

/** Shows a failure with its code frame, stack and record. */
export function FailureDetails({
  run,
  group,
  isLast = false,
}: {
  readonly run: SentRun["run"];
  readonly group: FailureGroup;
  /** Whether this failure ended the run. If so, its message and its task are shown, too. */
  readonly isLast?: boolean;
}): JSX.Element {
  const { failure, attempts, count } = group;
  const last = attempts.at(-1);
  // A reduce task of a dataset names the record that its shuffle gave.
  const isKey = last?.phase === "reduce" && run.steps[0]?.description === undefined;
  const hasRecord = failure.record !== undefined;
  return (
    <div class="fault">
      <div>
        {isLast && <p class="mono bad message">{failure.message}</p>}
        {failure.codeFrame !== undefined && <CodeFrame text={failure.codeFrame} />}
        {failure.stack !== "" && <pre class="dim">{failure.stack}</pre>}
      </div>
      <div>
        <Facts
          all={[
            ...(hasRecord ? recordFacts(failure.record, isKey) : []),
            ["Task", isLast && last !== undefined && <TaskLink name={last} />],
            ["Failed", isLast && counted(count, "time")],
          ]}
        />
        {last !== undefined && canReplay(run, last, failure) && (
          <>
            <p class="dim small again">To run it again on this machine:</p>
            <ShellCommand text={replayCommandLine(run, last, stepOf(run, group))} />
          </>
        )}
      </div>
    </div>
  );
}

/** The step of a failure, if tasks of several steps have failed. */
function stepOf({ steps }: SentRun["run"], group: FailureGroup): SentStep | undefined {
  const failed = steps.filter(({ failures }) => failures.length > 0);
  return failed.length > 1 ? failed.find(({ failures }) => failures.includes(group)) : undefined;
}

type Fact = readonly [name: string, value: JSX.Element | string | false];

/** Of a record whose thread had to be ended, only the number may be known. */
function recordFacts(record: RecordOrigin, isGroup: boolean): Fact[] {
  const { excerpt, file, offset, ordinal } = record;
  const number = `${isGroup ? "key" : "record"} number ${withCommas(ordinal + 1)}`;
  return [
    [isGroup ? "Key" : "Record", excerpt !== "" && <span class="mono">{excerpt}</span>],
    ["File", file !== "" && <span class="mono">{file}</span>],
    file === "" ? ["In its task", number] : ["At offset", withCommas(offset)],
  ];
}

function CodeFrame({ text }: { readonly text: string }): JSX.Element {
  return (
    // The code may be wider than the screen. It needs the focus so that the keyboard can scroll it.
    // biome-ignore lint/a11y/noNoninteractiveTabindex: see above.
    <pre class="frame" tabIndex={0}>
      {text.split("\n").map((line, index) => (
        <span key={index} class={line.startsWith(">") ? "here" : undefined}>
          {line === "" ? " " : line}
        </span>
      ))}
    </pre>
  );
}

/** One entry for each message, however many attempts had it. */
export function Failures({
  run,
  step,
}: {
  readonly run: SentRun["run"];
  readonly step: SentStep;
}): JSX.Element | null {
  const { failures } = step;
  if (failures.length === 0) return null;
  const shownAtTop = run.state === "failed" ? lastFailure(step) : undefined;
  const total = failures.reduce((sum, { count }) => sum + count, 0);
  const kinds = new Set(failures.map(({ failure }) => failure.kind));
  const how = kinds.size > 1 ? "failed or got lost" : kinds.has("failed") ? "failed" : "got lost";
  return (
    <Section name="failures" title={`${counted(total, "attempt")} ${how}`}>
      {failures.map((group) => {
        const { failure, count } = group;
        const isFailed = failure.kind === "failed";
        return (
          <details key={failure.message} open={shownAtTop === undefined && isFailed}>
            <summary>
              {withCommas(count)}×{" "}
              <span class={isFailed ? "mono bad" : ""}>{failure.message.split("\n", 1)[0]}</span>
            </summary>
            {group !== shownAtTop && isFailed && <FailureDetails run={run} group={group} />}
            <Tasks group={group} />
          </details>
        );
      })}
    </Section>
  );
}

/** The tasks that failed with this message, each with a link to its last attempt. */
function Tasks({ group: { attempts, count } }: { readonly group: FailureGroup }): JSX.Element {
  const tasks = new Map<string, FailedAttempt[]>();
  for (const attempt of attempts) {
    const key = taskKey({ phase: attempt.phase, task: attempt.task });
    tasks.set(key, [...(tasks.get(key) ?? []), attempt]);
  }
  const shown = [...tasks.values()].slice(0, TASKS_MAX);
  const left = tasks.size - shown.length;
  return (
    <p class="tasks">
      {count > attempts.length ? "Most recently in " : "In "}
      {shown.map((own, index) => (
        <span key={taskKey(own[0]!)}>
          {index > 0 && ", "}
          <TaskLink name={own.at(-1)!} />
          {own.length > 1 && ` (${own.length} attempts)`}
        </span>
      ))}
      {left > 0 && ` and ${withCommas(left)} more`}
    </p>
  );
}

/**
 * The details of one iteration of a step, as a column of sections. Each heading states a result.
 */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { cacheInWords } from "../../../history/cache-words.ts";
import { ranHere } from "../../../history/run-record.ts";
import type { SentRun } from "../../api.ts";
import { changeQuery, useQuery } from "../address.ts";
import { Steps } from "../graph/steps.tsx";
import { Section } from "../parts/section.tsx";
import type { PageSource } from "../source/page-source.ts";
import type { TimeSpan } from "../timeline/slot-times.ts";
import { Timeline } from "../timeline/timeline.tsx";
import { percent } from "../words/numbers.ts";
import { AllTasks } from "./all-tasks.tsx";
import { CounterTable } from "./counters.tsx";
import { Failures } from "./failures.tsx";
import { Flow } from "./flow.tsx";
import { HotKeys } from "./hot-keys.tsx";
import { HowItRan } from "./how-it-ran.tsx";
import { Operators } from "./operators.tsx";
import { Partitions } from "./partitions.tsx";
import { SLOWEST_MAX, SlowestTasks } from "./slowest-tasks.tsx";
import { StepCalls } from "./step-calls.tsx";
import { runInWords, type StepView } from "./step-view.ts";
import { openTask, taskNameOf } from "./task-name.ts";

export function StepDetails({
  run,
  view,
  source,
}: {
  readonly run: SentRun["run"];
  readonly view: StepView;
  readonly source: PageSource;
}): JSX.Element {
  const { step, times } = view;
  const beganMs = run.submittedMs + step.startMs;
  const of = stepInWords(run, view);
  const hasAttempts = times.rows.length > 0;
  const failures = <Failures run={run} step={step} />;
  const hasGroups = step.keys.length > 0 || step.counters.REDUCE_INPUT_GROUPS > 0;
  const hasPartitions = step.partitions.records.length > 1;
  return (
    <>
      {run.state === "running" && failures}
      <Steps run={run} shown={step} />
      <StepCalls step={step} of={of} />
      <Operators step={step} of={of} />
      <Flow view={view} of={of} />
      {step.cacheReason !== undefined && step.state === "succeeded" && (
        <Section name="cache" title={`Cache${of}`}>
          <p>{cacheInWords(step).replace(/^./, (first) => first.toUpperCase())}.</p>
        </Section>
      )}
      {hasAttempts && <Slots view={view} beganMs={beganMs} />}
      {!hasAttempts && step.cacheReason === undefined && (
        <p class="empty">No attempt of this step is known.</p>
      )}
      {hasPartitions && <Partitions records={step.partitions.records} />}
      <div class={hasGroups ? "pair" : undefined}>
        {hasAttempts && <SlowestTasks view={view} isLocal={ranHere(run)} />}
        {hasGroups && <HotKeys run={run} step={step} />}
      </div>
      {run.state !== "running" && failures}
      {times.rows.length > SLOWEST_MAX && (
        <AllTasks
          id={run.id}
          view={view}
          beganMs={beganMs}
          source={source}
          isLocal={ranHere(run)}
        />
      )}
      <div class="pair">
        <CounterTable
          failed={step.failedCounters}
          task={step.counters}
          user={run.userCounters}
          of={of}
        />
        <HowItRan run={run} view={view} />
      </div>
    </>
  );
}

/** Returns the end of a title, such as ` of rank, iteration 3`; empty if there is only one step. */
function stepInWords({ steps }: SentRun["run"], { step }: StepView): string {
  if (steps.length < 2) return "";
  const isRepeated = steps.some((each) => each.step === step.step && each.iteration > 1);
  return ` of ${step.name}${isRepeated ? `, ${runInWords(step)}` : ""}`;
}

function Slots({
  view: { step, times },
  beganMs,
}: {
  readonly view: StepView;
  readonly beganMs: number;
}): JSX.Element {
  const query = useQuery();
  const words = query.get("zoom");
  const zoom = useMemo(() => zoomOf(words, times.wholeMs), [words, times.wholeMs]);
  const task = taskNameOf(query.get("task"));
  const picked =
    task === undefined
      ? -1
      : times.rows.findLastIndex(
          (row) =>
            row.phase === task.phase &&
            row.task === task.task &&
            (task.attempt === undefined || row.attempt === task.attempt),
        );
  return (
    <Section name="slots" title={`Slots were busy for ${percent(times.busyShare)} of the time`}>
      <Timeline
        {...{ times, beganMs, zoom, picked }}
        workers={step.workers}
        onZoom={(next) =>
          changeQuery({ zoom: next && `${Math.round(next.fromMs)}-${Math.round(next.toMs)}` })
        }
        onPick={(at) => openTask(times.rows[at]!)}
      />
    </Section>
  );
}

/** Parses a span such as `355000-440000`, in milliseconds since the step began. */
function zoomOf(words: string | null, wholeMs: number): TimeSpan | undefined {
  const [, from, to] = /^(\d+)-(\d+)$/.exec(words ?? "") ?? [];
  const span = { fromMs: Number(from), toMs: Math.min(Number(to), wholeMs) };
  return span.toMs > span.fromMs ? span : undefined;
}

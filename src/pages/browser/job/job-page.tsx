/**
 * The page of a job. The most important facts come first. The report of `sheaf run --report` is the
 * same page in one file.
 */

import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { withCommas } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import type { SentRun } from "../../api.ts";
import { urlOf, useQuery } from "../address.ts";
import { useNow } from "../parts/clock.tsx";
import { LoadingNotice, StaleNotice } from "../parts/notice.tsx";
import { Section } from "../parts/section.tsx";
import { TopBar } from "../parts/top-bar.tsx";
import type { PageSource } from "../source/page-source.ts";
import { useLoaded } from "../source/use-loaded.ts";
import { STATE_WORDS } from "../words/run-words.tsx";
import { isUtc } from "../words/settings.ts";
import { AttemptPanel } from "./attempt-panel.tsx";
import { FailureDetails, lastFailure } from "./failures.tsx";
import { Headline, sentencesOf, Warnings } from "./headline.tsx";
import { StepDetails } from "./step-details.tsx";
import { failedStep, shownStep, stepView } from "./step-view.ts";
import { StopJob } from "./stop-job.tsx";
import { taskNameOf } from "./task-name.ts";
import { Title } from "./title.tsx";

export function JobPage({
  id,
  source,
  report,
}: {
  readonly id: string;
  readonly source: PageSource;
  /** The text of the top bar of a report. */
  readonly report?: string;
}): JSX.Element {
  const loaded = useLoaded<SentRun>(id, {
    load: (signal) => source.run(id, signal),
    watch: (changed) => source.watch(id, changed),
    isFinal: ({ run }) => run.endedMs !== undefined,
  });
  const { data, failure } = loaded;
  const isMissing = data === undefined && failure?.code === "NOT_FOUND";
  return (
    <>
      <TopBar page="jobs" hasCluster={data?.run.isLocal === false} report={report} />
      <StaleNotice loaded={loaded} />
      {data !== undefined && <Job sent={data} source={source} isReport={report !== undefined} />}
      {data === undefined && (
        <main>{isMissing ? <NoSuchJob id={id} /> : <LoadingNotice failure={failure} />}</main>
      )}
    </>
  );
}

function NoSuchJob({ id }: { readonly id: string }): JSX.Element {
  return (
    <>
      <h1>No such job</h1>
      <p class="empty">
        There is no job <code>{id}</code>, or it is no longer kept.{" "}
        <a href={urlOf(".")}>All jobs</a>
      </p>
    </>
  );
}

function Job({
  sent,
  source,
  isReport,
}: {
  readonly sent: SentRun;
  readonly source: PageSource;
  readonly isReport: boolean;
}): JSX.Element {
  const { run, nowMs } = sent;
  const query = useQuery();
  const zone = isUtc.use();
  const now = useNow(sent, nowMs);
  const step = shownStep(run.steps, query.get("step"));
  const view = useMemo(() => step && stepView(step), [step]);
  const task = taskNameOf(query.get("task"));
  useEffect(() => {
    document.title = `${run.name}, ${STATE_WORDS[run.state]} - Sheaf`;
  }, [run.name, run.state]);
  useScrollToSection(task === undefined ? undefined : "slots");
  const finalFailure = run.state === "failed" ? lastFailure(failedStep(run.steps)) : undefined;
  // These sections are not rendered again when only the selection changes, such as the visible span
  // of the timeline. `zone` is a dependency because the sections read the time zone directly.
  const details = useMemo(
    () => view && <StepDetails run={run} view={view} source={source} />,
    [run, view, source, zone],
  );
  return (
    <>
      <main>
        <Title sent={sent} now={now} isReport={isReport} />
        <Headline sentences={sentencesOf(run)} />
        {finalFailure !== undefined && <FailureDetails run={run} group={finalFailure} isLast />}
        <Warnings run={run} />
        {details ?? <SummaryOnly run={run} />}
        <StopJob run={run} mayCancel={sent.mayCancel === true} source={source} />
      </main>
      {view !== undefined && task !== undefined && (
        <AttemptPanel run={run} view={view} name={task} source={source} />
      )}
    </>
  );
}

/**
 * Scrolls to the section that the address names. The browser cannot do this, because it looks for
 * the section before the page has rendered it.
 */
function useScrollToSection(otherwise: string | undefined): void {
  const hasScrolled = useRef(false);
  useLayoutEffect(() => {
    if (hasScrolled.current) return;
    hasScrolled.current = true;
    const name = location.hash.slice(1) || otherwise;
    if (name !== undefined) document.getElementById(name)?.scrollIntoView();
  });
}

/**
 * The page's content for a job whose record has no steps: the job waits, it failed before its first
 * task, or only its summary is kept.
 */
function SummaryOnly({ run }: { readonly run: SentRun["run"] }): JSX.Element {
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

/** The rows of the list of jobs, grouped by the day on which the jobs were submitted. */

import type { JSX } from "preact";
import { compact, withCommas } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import type { RunSummary } from "../../../history/run-record.ts";
import type { RunList } from "../../api.ts";
import { changeQuery, jobUrl } from "../address.ts";
import type { Now } from "../parts/clock.tsx";
import { Icon } from "../parts/icon.tsx";
import { LastRuns, runsUntil } from "../parts/last-runs.tsx";
import { StateWords, Took } from "../words/run-words.tsx";
import { clock, day } from "../words/times.ts";

export function JobRows({
  list,
  now,
  sort,
}: {
  readonly list: RunList;
  readonly now: Now;
  readonly sort: string;
}): JSX.Element {
  const by = (key: string, label: string): JSX.Element => (
    <button
      type="button"
      class="num"
      aria-pressed={sort === key}
      onClick={() => changeQuery({ sort: key, page: undefined })}
    >
      {label}
    </button>
  );
  const rows: JSX.Element[] = [];
  let last: string | undefined;
  for (const run of list.runs) {
    const group = groupOf(run, list.nowMs);
    if (sort !== "took" && group !== last)
      rows.push(
        <div class="day" key={group}>
          <h2>{group}</h2>
        </div>,
      );
    last = group;
    rows.push(<JobRow key={run.id} run={run} list={list} now={now} />);
  }
  return (
    <>
      <div class="heads">
        <span>Job</span>
        <span>State</span>
        <span>Progress, output</span>
        {by("", "Submitted")}
        {by("took", "Took")}
        <span>Last 20 runs</span>
      </div>
      {rows}
    </>
  );
}

function groupOf({ state, submittedMs }: RunSummary, nowMs: number): string {
  if (state === "running" || state === "waiting") return "Now";
  const words = day(submittedMs, nowMs);
  return words === day(nowMs) ? `Today, ${words}` : words;
}

function JobRow({
  run,
  list,
  now,
}: {
  readonly run: RunSummary;
  readonly list: RunList;
  readonly now: Now;
}): JSX.Element {
  const url = jobUrl(run.id);
  const open = ({ target }: Event): void => {
    if (target instanceof Element && target.closest("a") === null) location.assign(url);
  };
  return (
    // Keyboard users use the link in the row instead.
    // biome-ignore lint/a11y/useKeyWithClickEvents: see above.
    // biome-ignore lint/a11y/noStaticElementInteractions: see above.
    <div class="job" onClick={open}>
      <span class="state">
        <Icon kind={run.state} />
        <span class="what">
          <a href={url}>{run.name}</a>
        </span>
      </span>
      <span class="what words" title={run.error?.message}>
        <StateWords run={run} />
        {run.state === "failed" && run.error !== undefined && `: ${causeIn(run.error.message)}`}
      </span>
      <span class="wide">
        <Progress run={run} />
      </span>
      <span class="started num dim">{clock(run.submittedMs)}</span>
      <span class="took num">
        <Took run={run} now={now} />
      </span>
      <span class="wide">
        {run.state !== "waiting" && (
          <LastRuns runs={runsUntil(run, list.past[run.name] ?? [], now)} />
        )}
      </span>
    </div>
  );
}

/**
 * The line of an error message that says why a job has failed. The message may begin with a
 * paragraph that only names the task and ends with a colon.
 */
function causeIn(message: string): string {
  const [first, second] = message.split("\n\n", 2);
  const paragraph = first!.endsWith(":") && second !== undefined ? second : first!;
  return paragraph.split("\n", 1)[0]!;
}

function Progress({ run }: { readonly run: RunSummary }): JSX.Element {
  const { state, progress, sums, priority } = run;
  if (state === "waiting")
    return <span class="dim">{priority === undefined ? "" : `priority ${priority}`}</span>;
  if (state === "succeeded") {
    const output = `${compact(sums.outputRecords)} ${sums.outputRecords === 1 ? "record" : "records"}, ${sizeInWords(sums.outputBytes)}`;
    return <span class="dim">{output}</span>;
  }
  if (state !== "running") return <span class="dim">no output</span>;
  if (progress === undefined) return <span class="dim">planning</span>;
  const { map, reduce } = progress;
  const [label, phase] = map.completed < map.tasks ? ["map", map] : ["reduce", reduce];
  const share = phase.completed / Math.max(1, phase.tasks);
  return (
    <span class="progress">
      <i>
        <b style={{ width: `${100 * share}%` }} />
      </i>
      {`${label} ${withCommas(phase.completed)}/${withCommas(phase.tasks)}`}
    </span>
  );
}

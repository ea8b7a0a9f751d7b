/** The table of all attempts of a step, which the server sorts, filters and cuts into pages. */

import type { JSX } from "preact";
import { durationInWords } from "../../../base/wording/duration.ts";
import { counted, withCommas } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { type AttemptRow, tookMsOf } from "../../../history/attempt-table.ts";
import type { TaskPage } from "../../api.ts";
import type { TaskSort } from "../../task-page.ts";
import { changeQuery, useQuery } from "../address.ts";
import { Pager } from "../parts/pager.tsx";
import { Section } from "../parts/section.tsx";
import type { PageSource } from "../source/page-source.ts";
import { useLoaded } from "../source/use-loaded.ts";
import { clockSeconds } from "../words/times.ts";
import { OUTCOME_WORDS } from "./outcome-words.ts";
import type { StepView } from "./step-view.ts";
import { TaskLink } from "./task-link.tsx";
import { openTask } from "./task-name.ts";

/** The query parameter `tasks` holds the filter. This value opens the table without a filter. */
const ALL = "all";

export function AllTasks({
  id,
  view,
  beganMs,
  source,
  isLocal,
}: {
  readonly id: string;
  readonly view: StepView;
  readonly beganMs: number;
  readonly source: PageSource;
  readonly isLocal: boolean;
}): JSX.Element {
  const query = useQuery();
  const filter = query.get("tasks");
  const show = (next: string | undefined): void =>
    changeQuery({ tasks: next, "tasks-sort": undefined, "tasks-page": undefined });
  const toggle = (
    <button
      type="button"
      aria-expanded={filter !== null}
      onClick={() => show(filter === null ? ALL : undefined)}
    >
      {filter === null ? "Show" : "Hide"}
    </button>
  );
  return (
    <Section name="tasks" title={`All ${counted(view.times.attempts, "attempt")}`} tools={toggle}>
      {filter !== null && (
        <Table {...{ id, view, beganMs, source, isLocal, filter: filter === ALL ? "" : filter }} />
      )}
    </Section>
  );
}

function Table({
  id,
  view: { step, workerOfSlot },
  beganMs,
  source,
  isLocal,
  filter,
}: Parameters<typeof AllTasks>[0] & { readonly filter: string }): JSX.Element {
  const query = useQuery();
  const asked = new URLSearchParams({
    filter,
    sort: query.get("tasks-sort") ?? "",
    page: query.get("tasks-page") ?? "0",
  });
  const { data, failure } = useLoaded<TaskPage>(`${step.step} ${step.iteration} ${asked}`, {
    load: (signal) => source.tasks(id, step, asked, signal),
    watch: (changed) => source.watch(id, changed),
    isFinal: () => step.state !== "running",
  });
  return (
    <>
      <div class="filters">
        <input
          type="search"
          placeholder="reduce/17, failed, worker-3"
          aria-label="Filter attempts"
          value={filter}
          onInput={({ currentTarget }) =>
            changeQuery({ tasks: currentTarget.value || ALL, "tasks-page": undefined })
          }
        />
        {data !== undefined && <span class="dim">{counted(data.count, "attempt")}</span>}
        {failure !== undefined && <span class="bad">{failure.message}</span>}
      </div>
      {data !== undefined && data.count > 0 && (
        <div class="broad">
          <table class="tight">
            <Heads sort={query.get("tasks-sort") ?? "took"} isLocal={isLocal} />
            <tbody>
              {data.rows.map((row) => (
                <Row
                  key={`${row.phase}/${row.task}/${row.attempt}`}
                  row={row}
                  beganMs={beganMs}
                  worker={isLocal ? undefined : workerOfSlot[row.slot]}
                />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {data !== undefined && <Pager page={data.page} pages={data.pages} name="tasks-page" />}
    </>
  );
}

function Heads({ sort, isLocal }: { readonly sort: string; readonly isLocal: boolean }) {
  const by = (key: TaskSort, label: string, type: string): JSX.Element => (
    <th class={type} aria-sort={sort === key ? "other" : undefined}>
      <button
        type="button"
        class="plain"
        aria-pressed={sort === key}
        onClick={() => changeQuery({ "tasks-sort": key, "tasks-page": undefined })}
      >
        {label}
      </button>
    </th>
  );
  return (
    <thead>
      <tr>
        {by("task", "Task", "")}
        <th>How</th>
        {!isLocal && <th class="wide">Worker</th>}
        {by("start", "Began", "num wide")}
        {by("took", "Took", "num")}
        <th class="num wide">Fetch</th>
        <th class="num wide">Garbage</th>
        <th class="num wide">Write</th>
        {by("spills", "Spills", "num wide")}
        {by("memory", "Memory", "num wide")}
      </tr>
    </thead>
  );
}

function Row({
  row,
  beganMs,
  worker,
}: {
  readonly row: AttemptRow;
  readonly beganMs: number;
  readonly worker: string | undefined;
}): JSX.Element {
  const took = (ms: number): string => (ms === 0 ? "" : durationInWords(ms));
  const { outcome, isBackup, attempt } = row;
  const isBad = outcome === "failed" || outcome === "lost";
  return (
    // Keyboard users use the link in the row instead.
    <tr class="go" onClick={() => openTask(row)}>
      <td>
        <TaskLink name={row} />
        {attempt > 0 && <span class="dim"> attempt {withCommas(attempt)}</span>}
      </td>
      <td class={isBad ? "bad" : ""}>
        {OUTCOME_WORDS[outcome]}
        {isBackup && ", a backup"}
      </td>
      {worker !== undefined && <td class="wide">{worker}</td>}
      <td class="num wide">{clockSeconds(beganMs + row.startMs)}</td>
      <td class="num">{durationInWords(tookMsOf(row))}</td>
      <td class="num wide">{took(row.fetchMs)}</td>
      <td class="num wide">{took(row.gcMs)}</td>
      <td class="num wide">{took(row.writeMs)}</td>
      <td class="num wide">{row.spills > 0 && withCommas(row.spills)}</td>
      <td class="num wide">{row.memoryBytes > 0 && sizeInWords(row.memoryBytes)}</td>
    </tr>
  );
}

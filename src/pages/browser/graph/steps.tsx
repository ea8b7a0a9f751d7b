/**
 * The graph of a dataset or of a pipeline: a row for each input, step and output, with its records,
 * bytes and time, and the edges beside them. Choosing a step shows its details below.
 */

import type { JSX } from "preact";
import { durationInWords } from "../../../base/wording/duration.ts";
import { counted, withCommas } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import type { SentRun } from "../../api.ts";
import { runInWords, type SentStep, showStep } from "../job/step-view.ts";
import { Section } from "../parts/section.tsx";
import { largest } from "../words/numbers.ts";
import { type GraphRow, graphRows } from "./graph-rows.ts";
import { Rail } from "./rail.tsx";
import { layOutRails } from "./rails.ts";
import { Rounds } from "./rounds.tsx";

type Row<Kind> = GraphRow & { kind: Kind };

export function Steps({
  run,
  shown,
}: {
  readonly run: SentRun["run"];
  readonly shown: SentStep;
}): JSX.Element | null {
  if (run.steps.length < 2 && shown.description === undefined) return null;
  const rows = graphRows(run);
  const rails = layOutRails(rows);
  const steps = rows.filter((row) => row.kind === "step");
  const topMs = Math.max(1, largest(steps.map(timeOf)));
  const pieces = rails.rows.flatMap((row) => row.pieces);
  const legend = (
    <span class="dim small legend-of-graph">
      {pieces.some(({ isSide }) => isSide) && (
        <span class="side">a side: every slot has it whole</span>
      )}
      {pieces.some(({ isBack }) => isBack) && <span class="back">to the next round</span>}
    </span>
  );
  return (
    <Section name="steps" title={titleOf(run, steps)} tools={legend}>
      <ol class="graph" aria-label="Steps">
        {rows.map((row, index) => (
          <li key={row.key} class={row.kind === "step" && row.runs.includes(shown) ? "chosen" : ""}>
            <Rail
              {...{ rails, index }}
              node={row.kind === "step" ? row.runs.at(-1)!.state : row.kind}
            />
            {row.kind === "input" && <Input row={row} />}
            {row.kind === "step" && (
              <Step {...{ row, shown, topMs }} isLive={run.state === "running"} />
            )}
            {row.kind === "output" && <Output row={row} />}
            <span class="away">{readsInWords(row, rows)}</span>
          </li>
        ))}
      </ol>
    </Section>
  );
}

function timeOf({ runs }: Row<"step">): number {
  return runs.reduce((sum, { elapsedMs }) => sum + elapsedMs, 0);
}

function titleOf({ state, steps: runs }: SentRun["run"], steps: readonly Row<"step">[]): string {
  const expected = runs.at(-1)!.description?.steps ?? 0;
  if (state !== "succeeded" && expected > steps.length)
    return `${withCommas(steps.length)} of about ${counted(expected, "step")} have begun`;
  const [longest] = [...steps].sort((a, b) => timeOf(b) - timeOf(a));
  const most = `: ${longest!.runs[0]!.name} took longest`;
  return counted(steps.length, "step") + (steps.length > 1 && state === "succeeded" ? most : "");
}

/** The edges, for those who do not see the drawing. */
function readsInWords({ reads }: GraphRow, rows: readonly GraphRow[]): string {
  const names = rows.flatMap((row) => {
    if (!reads.has(row.key) || row.kind === "output") return [];
    const name = row.kind === "input" ? row.input.name : row.runs[0]!.name;
    return reads.get(row.key) === "side" ? `${name} as a side` : name;
  });
  return names.length === 0 ? "" : `From ${names.join(", ")}.`;
}

function Input({ row: { input } }: { readonly row: Row<"input"> }): JSX.Element {
  const { name, format, files, bytes, columns } = input;
  return (
    <div class="cells">
      <div class="what">
        <span class="dim">input</span> <b>{name}</b>{" "}
        <code class="dim">{[format, columns?.join(", ")].filter(Boolean).join(": ")}</code>
      </div>
      {files > 0 && <Size label="" count={counted(files, "file")} bytes={bytes} column="gave" />}
    </div>
  );
}

function Output({ row: { name, amount } }: { readonly row: Row<"output"> }): JSX.Element {
  return (
    <div class="cells">
      <div class="what">
        <span class="dim">output</span> <b>{name}</b>
      </div>
      {amount && (
        <Size
          label=""
          count={counted(amount.records, "record")}
          bytes={amount.bytes}
          column="gave"
        />
      )}
    </div>
  );
}

function Step({
  row,
  shown,
  topMs,
  isLive,
}: {
  readonly row: Row<"step">;
  readonly shown: SentStep;
  readonly topMs: number;
  readonly isLive: boolean;
}): JSX.Element {
  const { runs } = row;
  const last = runs.at(-1)!;
  // All steps of a `repeat` show the same round.
  const round = shown.description?.round?.number;
  const inRound = round && runs.findLast(({ description }) => description?.round?.number === round);
  const run = runs.includes(shown) ? shown : inRound || last;
  const rounds = last.description?.round?.[isLive ? "times" : "number"] ?? last.iteration;
  const { name, description, counters: c, state } = run;
  const joins = description?.calls.flatMap(({ join }) => (join ? `${join} join` : [])) ?? [];
  const notes = [
    runs.length > 1
      ? `${runInWords(run)} of ${withCommas(rounds)}`
      : description?.round && runInWords(run),
    ...new Set(joins),
    run.reduces === 0 && "no shuffle",
  ];
  const timeMs = timeOf(row);
  // The record of a very long run lacks rounds.
  const atLeast = runs.length < last.iteration - runs[0]!.iteration + 1 ? "over " : "";
  return (
    <div class="cells">
      <div class="what">
        <button
          type="button"
          class="plain"
          aria-pressed={run === shown}
          onClick={() => showStep(run)}
        >
          {name}
        </button>{" "}
        {state !== "succeeded" && <span class={state === "failed" ? "bad" : "warn"}>{state} </span>}
        <span class="dim small">{notes.filter(Boolean).join(", ")}</span>
        {description && <code title={description.name.code}>{description.name.code.trim()}</code>}
        {runs.length > 1 && <Rounds runs={runs} shown={shown} />}
      </div>
      <Size
        label="read "
        count={withCommas(c.MAP_INPUT_RECORDS)}
        bytes={c.MAP_INPUT_BYTES}
        column="read"
      />
      {(state === "succeeded" || c.REDUCE_OUTPUT_RECORDS > 0) && (
        <Size
          label="wrote "
          count={withCommas(c.REDUCE_OUTPUT_RECORDS)}
          bytes={c.REDUCE_OUTPUT_BYTES}
          column="gave"
        />
      )}
      <div class="time">
        {atLeast + durationInWords(timeMs)}
        {runs.length > 1 && <span class="dim"> in all</span>}
        <i style={{ width: `${(100 * timeMs) / topMs}%` }} />
      </div>
    </div>
  );
}

function Size(size: {
  readonly label: string;
  readonly count: string;
  readonly bytes: number;
  readonly column: "read" | "gave";
}): JSX.Element {
  return (
    <div class={size.column}>
      <span class="dim">{size.label}</span>
      {size.count} <span class="dim small bytes">{sizeInWords(size.bytes)}</span>
    </div>
  );
}

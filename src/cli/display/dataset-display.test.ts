/** The displays and the summary for a dataset, whose steps overlap and repeat. */

import { expect, test } from "vitest";
import {
  attemptFailed,
  mapPhase,
  progress,
  reducePhase,
} from "../../../test/support/fake-process.ts";
import { datasetEvents, datasetStep } from "../../../test/support/pages/sample-dataset.ts";
import type { JobEnded, JobEvent } from "../../api/results/report.ts";
import type { OutputStream } from "../dependencies.ts";
import { GraphSummary } from "./graph-summary.ts";
import { type Line, paintLine } from "./line.ts";
import { liveLines } from "./live-lines.ts";
import { PlainDisplay } from "./plain-display.ts";
import { summaryLines } from "./summary.ts";
import { PLAIN_THEME } from "./theme.ts";
import { advance, newView } from "./view-state.ts";

const textOf = (lines: Line[]): string[] => lines.map((line) => paintLine(line, PLAIN_THEME));

function liveAfter(events: readonly JobEvent[]): string[] {
  const view = newView("rank.ts", 0);
  for (const event of events) advance(view, event, 100);
  return textOf(liveLines(view, 100, 70, PLAIN_THEME));
}

test("the live display has the line and the bars of each step that runs", () => {
  const begun = datasetEvents(1)
    .slice(0, 3)
    .map(([event]) => event);
  const second = progress(mapPhase(50), reducePhase(0), { step: 1, iteration: 1 });
  const noReduce = { ...second, reduce: { ...reducePhase(0), tasks: 0 } };
  expect(liveAfter([...begun, noReduce, attemptFailed(0, "No.")])).toMatchInlineSnapshot(`
    [
      "rank.ts  steps 1-2 of 6  3 files, 98 KB, 2 slots                100 ms",
      "rank.ts:4  const targets = links.groupBy("from").aggregate((of) => ({…",
      "map     ──────────    0%  0/4 tasks",
      "reduce  ──────────    0%  0/2 tasks",
      "rank.ts:5  const start = pages.map(({ id }) => ({ id, rank: 1 }));",
      "map     ━━━━━─────   50%  2/4 tasks",
      "        rank.ts:4 groupBy: map 3, attempt 0 failed: No.",
    ]
  `);
});

test("the live display shows four of many steps, and counts the others", () => {
  const steps = [0, 1, 2, 3, 4, 5].map((step) => datasetStep(step, []));
  const lines = liveAfter(steps);
  expect(lines.filter((line) => line.startsWith("map"))).toHaveLength(4);
  expect(lines.at(-1)).toBe("and 2 steps more");
});

test("the plain display prints a line every two seconds, however many rounds there are", () => {
  const lines: string[] = [];
  const stderr = { write: (text: string) => lines.push(text) } as unknown as OutputStream;
  let nowMs = 0;
  const display = new PlainDisplay(stderr, { job: "rank.ts", nowMs: () => nowMs });
  for (const [event, atMs] of datasetEvents(100)) {
    nowMs = atMs;
    display.event(event);
  }
  expect(lines).toMatchInlineSnapshot(`
    [
      "rank.ts: 3 files, 98 KB, 2 slots, 6 steps
    ",
      "step 3 of 6, round 31 of 100, rank.ts:6 leftJoin: reduce done: 2 tasks in 26 ms, 120,000 records, 10 MB
    ",
      "step 4 of 6, round 61 of 100, rank.ts:7 aggregate: reduce done: 2 tasks in 21 ms, 120,000 records, 10 MB
    ",
      "step 5 of 6, round 91 of 100, rank.ts:8 groupBy: reduce done: 2 tasks in 25 ms, 120,000 records, 10 MB
    ",
    ]
  `);
});

test("the summary counts each input once, and each output by itself", () => {
  const events = datasetEvents(100).map(([event]) => event);
  const graph = new GraphSummary();
  for (const event of events) graph.event(event);
  const facts = { job: "rank.ts", cwd: "/project", failures: 0, hasPrinted: false, graph };
  const { result } = events.at(-1) as JobEnded;
  expect(textOf(summaryLines(result!, facts, PLAIN_THEME))).toMatchInlineSnapshot(`
    [
      "✓ rank.ts done in 6.6 s",
      "",
      "  input    3 files, 10,000 records, 98 KB",
      "  output   out",
      "           all: 1 part, 990 records, 7.7 KB",
      "           top: 1 part, 10 records, 100 bytes",
      "  steps    6 steps, 100 rounds; the longest: rank.ts:6 leftJoin, 2.2 s",
    ]
  `);
});

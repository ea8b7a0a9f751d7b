/**
 * The runs of a step that repeats: a bar for each, whose height is its time. Together they are one
 * slider, so that a hundred rounds take one line and one stop of the Tab key.
 */

import type { JSX, TargetedMouseEvent } from "preact";
import { durationInWords } from "../../../base/wording/duration.ts";
import { runInWords, type SentStep, showStep } from "../job/step-view.ts";
import { largest } from "../words/numbers.ts";

const BAR_PX_MAX = 12;
/** With more bars than this, there is no room for gaps between them. */
const GAPPED_MAX = 120;
const MOVES = new Map([
  ["ArrowLeft", -1],
  ["ArrowDown", -1],
  ["ArrowRight", 1],
  ["ArrowUp", 1],
  ["PageDown", -10],
  ["PageUp", 10],
  ["Home", -Infinity],
  ["End", Infinity],
]);

export function Rounds({
  runs,
  shown,
}: {
  readonly runs: readonly SentStep[];
  readonly shown: SentStep;
}): JSX.Element {
  const top = Math.max(1, largest(runs.map(({ elapsedMs }) => elapsedMs)));
  const at = runs.includes(shown) ? runs.indexOf(shown) : runs.length - 1;
  const wordsOf = (run: SentStep): string =>
    `${runInWords(run)}: ${durationInWords(run.elapsedMs)}`;
  const choose = (index: number): void =>
    showStep(runs[Math.max(0, Math.min(runs.length - 1, index))]!);
  const onClick = (event: TargetedMouseEvent<HTMLElement>): void => {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    choose(Math.floor(((event.clientX - left) / width) * runs.length));
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const move = MOVES.get(event.key);
    if (move === undefined) return;
    event.preventDefault();
    choose(at + move);
  };
  return (
    <div
      class={runs.length > GAPPED_MAX ? "rounds" : "rounds gapped"}
      style={{ maxWidth: `${runs.length * BAR_PX_MAX}px` }}
      role="slider"
      tabIndex={0}
      aria-label={`Runs of ${runs[0]!.name}`}
      aria-valuemin={1}
      aria-valuemax={runs.length}
      aria-valuenow={at + 1}
      aria-valuetext={wordsOf(runs[at]!)}
      onClick={onClick}
      onKeyDown={onKeyDown}
    >
      {runs.map((run) => (
        <i
          key={run.iteration}
          class={run === shown ? "chosen" : undefined}
          title={wordsOf(run)}
          style={{ height: `${(100 * run.elapsedMs) / top}%` }}
        />
      ))}
    </div>
  );
}

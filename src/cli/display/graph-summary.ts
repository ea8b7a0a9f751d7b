/**
 * The lines of the summary that only a dataset has. Its result has sums over all steps, which count
 * a record again in each step, so these lines are made from the run's events.
 */

import type { JobEvent, JobResult, StepStarted } from "../../api/results/report.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { counted } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { InputTally, stepName } from "../../history/step-graph.ts";
import { type Line, span } from "./line.ts";

/** The longest step is named only if it took this long. */
const LONGEST_MS_MIN = 1000;

export class GraphSummary {
  /** The last run of each step, and the time of all its runs. */
  readonly #steps = new Map<number, { started: StepStarted; elapsedMs: number }>();
  readonly #input = new InputTally();
  #files = 0;
  #rounds = 0;

  event(event: JobEvent): void {
    if (event.type === "job-started") this.#files = event.files;
    if (event.type === "step-started" && event.description !== undefined) {
      const elapsedMs = this.#steps.get(event.step)?.elapsedMs ?? 0;
      this.#steps.set(event.step, { started: event, elapsedMs });
      this.#rounds = Math.max(this.#rounds, event.description.round?.number ?? 0);
    }
    const step = event.type === "step-ended" && this.#steps.get(event.step);
    if (!step) return;
    step.elapsedMs += event.elapsedMs;
    this.#input.set(step.started, event.counters.task);
  }

  /** False for a job and for a pipeline. */
  get isDataset(): boolean {
    return this.#steps.size > 0;
  }

  /** The names of the outputs, if there are several. */
  get outputs(): string[] {
    const names = [...this.#steps.values()].flatMap(({ started }) => started.description!.outputs);
    return [...new Set(names)].filter((name) => name !== "").sort();
  }

  /** `input    3 files, 120,000 records, 4.1 MB`; none if the program has its records in it. */
  inputLines(): Line[] {
    const { records, bytes } = this.#input.sum;
    if (records + this.#files === 0) return [];
    const read = counted(records, "record");
    const words =
      this.#files === 0 ? read : `${counted(this.#files, "file")}, ${read}, ${sizeInWords(bytes)}`;
    return [[span("  input    "), span(words)]];
  }

  /** `steps    5, 20 rounds; the longest: rank.ts:14 join, 3.2 s`; none for a single step. */
  stepLines(): Line[] {
    const steps = [...this.#steps.values()].sort((a, b) => b.elapsedMs - a.elapsedMs);
    if (steps.length < 2 && this.#rounds === 0) return [];
    const rounds = this.#rounds === 0 ? "" : `, ${counted(this.#rounds, "round")}`;
    const { started, elapsedMs } = steps[0]!;
    const longest = `; the longest: ${spellOneLine(stepName(started))}, ${durationInWords(elapsedMs)}`;
    const words = counted(steps.length, "step") + rounds;
    return [[span("  steps    "), span(elapsedMs < LONGEST_MS_MIN ? words : words + longest)]];
  }

  /** Why the output is empty: the first step that read records and passed none on. */
  whyEmpty({ steps }: JobResult): string {
    const { records, bytes } = this.#input.sum;
    if (records === 0 && this.#files > 0) {
      if (bytes === 0) return "the input has no records";
      return `no record was found in ${sizeInWords(bytes)} of input`;
    }
    for (const { step, counters } of steps) {
      const { MAP_INPUT_RECORDS: read, REDUCE_OUTPUT_RECORDS: written } = counters.task;
      const started = this.#steps.get(step)?.started;
      // The last round of a `repeat` with a condition has a step that finds nothing.
      if (read === 0 || written > 0 || !started || started.description!.round) continue;
      const name = spellOneLine(stepName(started));
      return `nothing was left of ${counted(read, "record")} in the step of ${name}`;
    }
    return "no record was written";
  }
}

/**
 * A job, by default a word count, whose tasks wait in map or in reduce until the test opens the
 * gate. Each attempt writes a mark, so the test knows what runs where, and what has run twice.
 */

import { mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { jobFile, type RunFolder } from "../../integration/support/run-folder.ts";

/** The mark of an attempt, or of another call that waits at the gate. */
export interface StartedAttempt {
  /** `"plan"` and `"until"` are functions that only some jobs have. */
  readonly phase: "map" | "reduce" | "plan" | "until";
  /** -1 for a sample of the input. */
  readonly task: number;
  readonly attempt: number;
  /** The process of the worker. */
  readonly pid: number;
  /**
   * How often an attempt with these numbers has started: more than once only if the step was
   * started again.
   */
  readonly times: number;
}

export class GatedJob {
  /** Its name in the folder, which has a number if the requested name was taken. */
  readonly file: string;
  readonly #where: StartedAttempt["phase"];
  readonly #marks: string;
  readonly #gate: string;

  /**
   * `waiting` is the only task that waits, or the first of those that wait. `source` returns the
   * text of the job's module. It gets the code of a function `pass`, which the job calls with its
   * context where it is to wait.
   */
  constructor(
    folder: RunFolder,
    wantedName: string,
    where: StartedAttempt["phase"],
    waiting: number | { readonly from: number } = { from: 0 },
    source: (pass: string) => string = countWords,
  ) {
    let name = wantedName;
    for (let i = 2; folder.has(`${name}.ts`); i++) name = `${wantedName}-${i}`;
    this.file = `${name}.ts`;
    this.#where = where;
    this.#marks = folder.at(`${name}-marks`);
    this.#gate = folder.at(`${name}-gate`);
    mkdirSync(this.#marks);
    const isAmong = typeof waiting === "number" ? `=== ${waiting}` : `>= ${waiting.from}`;
    const waits = `attempt.phase === "${where}" && attempt.task ${isAmong}`;
    folder.write(
      this.file,
      source(`const cell = new Int32Array(new SharedArrayBuffer(4));
let last;
function pass(context) {
  const { attempt } = context;
  const mark = [attempt.phase, attempt.task, attempt.attempt, process.pid].join("_");
  if (context !== last) appendFileSync(${JSON.stringify(this.#marks)} + "/" + mark, ".");
  last = context;
  while (${waits} && !existsSync(${JSON.stringify(this.#gate)})) Atomics.wait(cell, 0, 0, 5);
}`),
    );
  }

  open(): void {
    writeFileSync(this.#gate, "");
  }

  marks(): StartedAttempt[] {
    return readdirSync(this.#marks).map((name) => {
      const [phase, ...numbers] = name.split("_");
      const [task, attempt, pid] = numbers.map(Number);
      const times = statSync(join(this.#marks, name)).size;
      return {
        phase: phase as StartedAttempt["phase"],
        task: task!,
        attempt: attempt!,
        pid: pid!,
        times,
      };
    });
  }

  /** The tasks that have started more than one attempt. */
  repeatedTasks(): string[] {
    const begun = new Map<string, number>();
    for (const { phase, task, times } of this.marks()) {
      // Samples and the functions of the whole job may be repeated.
      if (task < 0 || phase === "plan" || phase === "until") continue;
      const name = `${phase} ${task}`;
      begun.set(name, (begun.get(name) ?? 0) + times);
    }
    return [...begun].flatMap(([name, times]) => (times > 1 ? [`${name}, ${times} times`] : []));
  }

  /**
   * Waits until this many attempts have started in the gated phase; with a condition, only those
   * count that meet it.
   */
  async reached(
    count: number,
    fits: (mark: StartedAttempt) => boolean = () => true,
  ): Promise<StartedAttempt[]> {
    const found = () => this.marks().filter((mark) => mark.phase === this.#where && fits(mark));
    await expect.poll(() => found().length, { interval: 20 }).toBeGreaterThanOrEqual(count);
    return found();
  }
}

function countWords(pass: string): string {
  return jobFile({
    before: pass,
    definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map(_position, line, emit, context) {
    pass(context);
    for (const word of line.match(/\\p{L}+/gu) ?? []) emit(word, 1);
  },
  reduce(word, counts, emit, context) {
    pass(context);
    let sum = 0;
    for (const count of counts) sum += count;
    emit(sum);
  },`,
  });
}

/**
 * Writes a part with the columns of a sample (`physical/guessed-columns.ts`). The sample's summary
 * travels as the step's only boundary, so all tasks have the same.
 *
 * What always holds: a task completes its part only if its records leave those columns as they are.
 * So if all tasks do, the columns are those of all records.
 */

import { KIB } from "../../../base/limits.ts";
import { removeQuietly } from "../../../files/commit/folders.ts";
import type { Destination } from "../../../formats/records/destination.ts";
import { ExpectedShapes } from "../../../formats/records/expected-shapes.ts";
import { Shapes, type Summary } from "../../../formats/records/shapes.ts";
import type { Sampling } from "../../task/sample-attempt.ts";
import type { OpenFile, TaskFiles } from "../../task/task-files.ts";
import type { Operator, OperatorOf } from "../physical/operators.ts";
import type { FlowTask, Push, Sink } from "./flow-task.ts";
import { partsSink, shapesSink, whileExpected } from "./outputs.ts";

const SUMMARY_BYTES_MAX = 256 * KIB;
/** If fewer sampled records reach the output, they tell little, and are cheap to store. */
const PASSED_SHARE_MIN = 1 / 8;

/** A window ends after so many records, or so many characters in them. */
const WINDOW = { records: 2000, chars: 512 * KIB };

export class ColumnSample {
  readonly sink: Sink;
  readonly #destination: Destination;
  readonly #shapes: Shapes;
  #read = 0;
  #passed = 0;
  #windows = 0;
  #firstFields = 0;

  constructor({ graph, work }: FlowTask) {
    const { output } = graph.operators[work.outputs.at(-1)!.id] as OperatorOf<"write">;
    this.#destination = work.destinations[output]!;
    this.#shapes = new Shapes(this.#destination);
    const push = (record: unknown): void => {
      this.#shapes.add(record);
      this.#passed++;
      if (this.#windows === 1) this.#firstFields = this.#shapes.fieldCount;
    };
    this.sink = { check: () => undefined, push };
  }

  /** How the next window is read. The first must be the beginning of the input. */
  nextWindow(): Pick<Sampling, "sample" | "recordsMax"> & { admits(record: unknown): boolean } {
    this.#windows++;
    let chars = 0;
    const admits = (record: unknown): boolean => {
      if (chars > WINDOW.chars) return false;
      chars += charsOf(record);
      this.#read++;
      return true;
    };
    // An empty window needs no other in its place.
    return { sample: { count: 1 }, recordsMax: WINDOW.records, admits };
  }

  /** None if it is better not to guess. */
  boundaries(): Uint8Array[] {
    const summary = this.#shapes.summary() as Summary;
    const bytes = Buffer.from(JSON.stringify(summary));
    const isTelling = this.#passed > PASSED_SHARE_MIN * this.#read && this.#showsOrder(summary);
    const isFit = bytes.length <= SUMMARY_BYTES_MAX;
    return isTelling && isFit && new ExpectedShapes(this.#destination, [summary]).holds
      ? [bytes]
      : [];
  }

  /** Only the first window shows the order of fields that the plan lacks. */
  #showsOrder({ fields }: Summary): boolean {
    const [{ schema }, { fieldCount }] = [this.#destination, this.#shapes];
    const isClosed = schema.kind === "struct" && !schema.isOpen && !schema.isPartial;
    const planned = isClosed ? schema.fields.map(({ name }) => name) : [];
    const plannedCount = fields.filter(([name]) => planned.includes(name)).length;
    return fieldCount === this.#firstFields || fieldCount === plannedCount;
  }
}

function charsOf(value: unknown, levels = 8): number {
  if (typeof value === "string") return value.length;
  if (ArrayBuffer.isView(value)) return value.byteLength;
  if (typeof value !== "object" || value === null || levels === 0) return 1;
  let sum = 0;
  for (const inner of Object.values(value)) sum += charsOf(inner, levels - 1);
  return sum;
}

/** Undefined if the task stores its records. */
function guessOf({ work, spec }: FlowTask): Uint8Array | undefined {
  const mayGuess = work.guesses === true && work.writesRuns !== true && spec.kind === "map";
  return mayGuess ? spec.boundaries?.[0] : undefined;
}

/** The index of an operator among the outputs that a task writes; -1 if it is none. */
export function outputOf(task: FlowTask, { id, kind }: Operator): number {
  const isSpared = kind !== "shapes" && guessOf(task) !== undefined;
  return isSpared ? -1 : task.work.outputs.findIndex((it) => it.id === id);
}

/** Notes shapes. With a guess, it also writes the step's last output for as long as that holds. */
export async function inferringSink(
  task: FlowTask,
  operator: OperatorOf<"shapes">,
  files: TaskFiles | undefined,
  next: Push,
): Promise<Sink> {
  const { graph, work } = task;
  const [destination, bytes] = [work.destinations[operator.output]!, guessOf(task)];
  if (!bytes || !files) return shapesSink(operator, new Shapes(destination), next);
  const guess = [JSON.parse(Buffer.from(bytes).toString()) as unknown];
  const shapes = new ExpectedShapes(destination, guess);
  let file: OpenFile | undefined;
  const open = () => (file = files.open(work.outputs.length - 1, work.outputs.at(-1)!.location));
  const parts = await partsSink(task, graph.writers[operator.output]!, destination, guess, open);
  const noting = shapesSink(operator, shapes, next);
  return {
    ...whileExpected(shapes, noting, parts, () => undefined),
    async finish() {
      await noting.finish!();
      if (shapes.holds) return await parts.finish!();
      parts.discard!();
      if (file !== undefined) removeQuietly(file.path);
    },
  };
}

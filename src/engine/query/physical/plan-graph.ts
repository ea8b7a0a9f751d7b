/**
 * Plans the run of a graph, in waves. A wave is the steps that can run at the same time. The next
 * wave is planned when all of them have ended, with the sizes of what they have stored.
 *
 * What always holds: the plan follows from the graph and those sizes alone. So it does not depend
 * on which step ends first, and a new leader plans the same steps with the same labels.
 */

import type { StepDescription, StepLabel } from "../../../api/results/report.ts";
import { assert } from "../../../base/assert.ts";
import type { WholeGraph } from "./add-writers.ts";
import type { InputSizes, StoredSize } from "./join-choice.ts";
import { type GraphStep, nextSteps } from "./next-steps.ts";
import type { Operator, OperatorOf } from "./operators.ts";
import { Remaining } from "./remaining.ts";

export interface LabelledStep extends GraphStep {
  readonly label: StepLabel;
  readonly round: StepDescription["round"];
}

/** Steps to run. `Stored` is what the caller knows about an operator's stored records. */
export interface Wave<Stored> {
  readonly steps: readonly LabelledStep[];
  /** All that the steps read. */
  readonly stored: ReadonlyMap<Operator, Stored>;
  /** All that these or later steps may read. Other records can be removed. */
  readonly kept: ReadonlySet<Stored>;
  /** What an operator is guessed to give, for a plan that is only shown. */
  readonly guess: (operator: Operator) => StoredSize;
}

/** Yields waves. The caller answers each with all outputs of its steps. */
export type Waves<Stored, Result = void> = Generator<
  Wave<Stored>,
  Result,
  ReadonlyMap<Operator, Stored>
>;

/** What the steps of an earlier plan have left for this one. */
export interface Inherited<Stored> {
  readonly stored: ReadonlyMap<Operator, Stored>;
  readonly steps: number;
}

/**
 * `sourceBytes` has the size of each input. A plan that is only shown limits the rounds. Returns the
 * loops whose condition still held after their last round.
 */
export function* planGraph<Stored extends StoredSize>(
  { writers, estimates, sampledFilters }: WholeGraph,
  sourceBytes: readonly number[],
  roundsMax = Number.POSITIVE_INFINITY,
  inherited?: Inherited<Stored>,
): Waves<Stored, ReadonlySet<OperatorOf<"repeat">>> {
  const sizes = { sourceBytes, estimates, sampledFilters };
  const planner = new Planner<Stored>(sizes, roundsMax, inherited?.steps ?? 0);
  yield* planner.compute(writers, new Map(inherited?.stored), undefined);
  return planner.unconverged;
}

class Planner<Stored extends StoredSize> {
  readonly unconverged = new Set<OperatorOf<"repeat">>();
  readonly #sizes: InputSizes;
  readonly #roundsMax: number;
  readonly #firstStep: number;
  /** What is stored for the run, and for each round that is running. */
  readonly #scopes: Map<Operator, Stored>[] = [];
  /** The latest label of each step. A step that comes again in a later round keeps its number. */
  readonly #labels = new Map<string, StepLabel>();

  constructor(sizes: InputSizes, roundsMax: number, firstStep: number) {
    this.#firstStep = firstStep;
    this.#roundsMax = roundsMax;
    this.#sizes = sizes;
  }

  /** Plans steps until `stored` has all targets. */
  *compute(
    targets: readonly Operator[],
    stored: Map<Operator, Stored>,
    round: LabelledStep["round"],
  ): Waves<Stored> {
    this.#scopes.push(stored);
    while (targets.some((target) => !stored.has(target))) {
      const remaining = new Remaining(targets, stored, this.#sizes);
      const read = remaining.operators.flatMap(({ parents, needs }) => [...parents, ...needs]);
      const wanted = new Set([...targets, ...read]);
      for (const operator of stored.keys()) if (!wanted.has(operator)) stored.delete(operator);
      let steps = nextSteps(remaining);
      if (steps.some(({ isEarly }) => !isEarly)) {
        steps = steps.filter(({ isEarly }) => !isEarly);
      } else {
        const isReady = ({ needs }: Operator) => needs.every((need) => stored.has(need));
        const loop = remaining.operators.find((each) => each.kind === "repeat" && isReady(each));
        if (loop?.kind === "repeat") {
          stored.set(loop, yield* this.#repeat(loop, stored));
          continue;
        }
        // Every step would store records for a reader that has to wait. The smallest costs least.
        steps = [smallestOf(steps, remaining)];
      }
      const outputs = yield {
        steps: steps.map((step) => ({ ...step, label: this.#labelOf(step), round })),
        stored,
        kept: new Set(this.#scopes.flatMap((scope) => [...scope.values()])),
        guess: (operator) => remaining.guesses.of(operator),
      };
      for (const [operator, output] of outputs) stored.set(operator, output);
    }
    this.#scopes.pop();
  }

  *#repeat(
    loop: OperatorOf<"repeat">,
    outer: ReadonlyMap<Operator, Stored>,
  ): Waves<Stored, Stored> {
    const { start, before, after, condition, times } = loop;
    let result = outer.get(start)!;
    for (let number = 1; number <= Math.min(times, this.#roundsMax); number++) {
      const stored = new Map(loop.needs.map((need) => [need, outer.get(need)!])).set(
        before,
        result,
      );
      yield* this.compute(condition ? [after, condition] : [after], stored, { number, times });
      result = stored.get(after)!;
      if (condition !== undefined && stored.get(condition)!.records === 0) break;
      if (condition !== undefined && number === times) this.unconverged.add(loop);
    }
    return result;
  }

  #labelOf({ operators, outputs }: GraphStep): StepLabel {
    const name = [operators, outputs].map((all) => all.map(({ id }) => id).join()).join(" ");
    const next = { step: this.#firstStep + this.#labels.size, iteration: 0 };
    const { step, iteration } = this.#labels.get(name) ?? next;
    const label = { step, iteration: iteration + 1 };
    this.#labels.set(name, label);
    return label;
  }
}

function smallestOf(steps: readonly GraphStep[], { guesses }: Remaining): GraphStep {
  assert(steps.length > 0, "a graph has no circle, so one of its steps can run");
  const bytesOf = ({ inputs }: GraphStep): number =>
    inputs.reduce((sum, { root }) => sum + guesses.of(root).bytes, 0);
  return steps.reduce((a, b) => (bytesOf(b) < bytesOf(a) ? b : a));
}

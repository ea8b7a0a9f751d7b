/**
 * What the history, the terminal and the pages all say about the steps of a run: their names, and
 * what the run has read from its inputs and written to each output. Browsers run this code, too.
 */

import type { Counters } from "../api/results/counters.ts";
import type {
  Part,
  StepCall,
  StepDescription,
  StepInput,
  StepLabel,
} from "../api/results/report.ts";

export type DescribedStep = StepLabel & { readonly description?: StepDescription | undefined };

export interface Amount {
  readonly records: number;
  readonly bytes: number;
}

/** Identifies a run of a step in a `Map`. */
export function labelKey({ step, iteration }: StepLabel): string {
  return `${step}.${iteration}`;
}

/** `revenue.ts:14 join` for a step of a dataset, `step 2` for one of a pipeline. */
export function stepName({ step, description }: DescribedStep): string {
  return description === undefined ? `step ${step + 1}` : callName(description.name);
}

function callName({ place, method }: StepCall): string {
  return `${place} ${method}`.trim();
}

/** Is the same for all steps that read these files. */
export function inputKey({ name, files, bytes }: StepInput & { kind: "files" }): string {
  return `${files} ${bytes} ${name}`;
}

/** The `inputKey` of each input of the run that a step reads. */
export function inputKeysOf({ step, description }: DescribedStep): string[] {
  if (description === undefined) return step === 0 ? [""] : [];
  return description.inputs.flatMap((input) => (input.kind === "files" ? [inputKey(input)] : []));
}

/**
 * Adds up what a run has read from its inputs. The results of earlier steps do not count, and an
 * input that several steps or rounds read counts once.
 */
export class InputTally {
  readonly #bySteps = new Map<number, Amount & { readonly inputs: readonly string[] }>();

  /** Sets what a step has read so far. */
  set(step: DescribedStep, counters: Counters["task"]): void {
    const inputs = inputKeysOf(step);
    if (inputs.length === 0 || step.iteration > 1) return;
    let { MAP_INPUT_RECORDS: records, MAP_INPUT_BYTES: bytes } = counters;
    for (const input of step.description?.inputs ?? []) {
      if (input.kind !== "step") continue;
      records = Math.max(0, records - input.records);
      bytes = Math.max(0, bytes - input.bytes);
    }
    this.#bySteps.set(step.step, { inputs, records, bytes });
  }

  get sum(): Amount {
    const counted = new Set<string>();
    const largestFirst = [...this.#bySteps.values()].sort((a, b) => b.records - a.records);
    return sumOf(
      largestFirst.filter(({ inputs }) => {
        const before = counted.size;
        for (const input of inputs) counted.add(input);
        return counted.size > before;
      }),
    );
  }
}

export function sumOf(amounts: readonly Amount[]): Amount {
  return {
    records: amounts.reduce((sum, { records }) => sum + records, 0),
    bytes: amounts.reduce((sum, { bytes }) => sum + bytes, 0),
  };
}

/** The parts of one of a dataset's outputs, which lie in a folder of its name. */
export function partsOfOutput(name: string, parts: readonly Part[]): readonly Part[] {
  return name === "" ? parts : parts.filter((part) => part.name.startsWith(`${name}/`));
}

/** Describes the steps of a graph for people, and tells in advance which steps there will be. */

import { sizeOf } from "../../../api/input.ts";
import type { StepCall, StepDescription, StepInput } from "../../../api/results/report.ts";
import { withoutTwin } from "../../../formats/rows/twins.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { userLineOf } from "../../bundle/user-line.ts";
import type { WholeGraph } from "../../query/physical/add-writers.ts";
import type { Call, Operator } from "../../query/physical/operators.ts";
import { type Inherited, type LabelledStep, planGraph } from "../../query/physical/plan-graph.ts";
import { describeOperators } from "./describe-operators.ts";
import type { GraphInput } from "./graph-inputs.ts";
import type { Stored } from "./step-tasks.ts";

const CALLS_MAX = 100;

/** What the steps of a run have in common. */
export interface DescribedGraph {
  readonly bundle: JobBundle;
  readonly graph: WholeGraph;
  readonly inputs: readonly GraphInput[];
}

/** What each input of a step reads. */
export function rootsOf(
  { inputs }: LabelledStep,
  stored: ReadonlyMap<Operator, Stored>,
  sources: readonly GraphInput[],
): (GraphInput | Stored)[] {
  return inputs.map(
    ({ root }) => stored.get(root) ?? sources.find(({ operator }) => operator === root)!,
  );
}

export function describeStep(
  { bundle, graph, inputs }: DescribedGraph,
  step: LabelledStep,
  stored: ReadonlyMap<Operator, Stored>,
): Omit<StepDescription, "steps"> {
  const { operators, shuffles, broadcasts, sides, outputs, round } = step;
  const callOf = (operator: Operator, { method, site }: Call): StepCall => ({
    method,
    ...userLineOf(site, bundle),
    ...(operator.kind === "join" && { join: broadcasts.has(operator) ? "broadcast" : "shuffle" }),
  });
  const callsOf = (all: readonly Operator[]) =>
    all.flatMap((each) => each.calls.map((call) => callOf(each, call)));
  const calls = callsOf(operators);
  const last = operators.at(-1)!;
  const unnamed = callOf(last, {
    method: last.kind === "write" ? "write" : "store",
    site: last.site,
  });
  const ofStep = (kind: "step" | "side", { label, records, bytes }: Stored): StepInput => ({
    kind,
    ...label,
    records,
    bytes,
  });
  const read = rootsOf(step, stored, inputs).map((root) =>
    "files" in root ? ofFiles(root) : ofStep("step", root),
  );
  // The columns that a writer gets are no dataset of the user's.
  const usersSides = sides.filter(({ kind }) => kind !== "shapes");
  return {
    name: callsOf(shuffles)[0] ?? calls.at(-1) ?? unnamed,
    calls: calls.slice(0, CALLS_MAX),
    operators: describeOperators({ graph, bundle }, step, read),
    inputs: [...read, ...usersSides.map((side) => ofStep("side", stored.get(side)!))],
    outputs: outputs.flatMap((each) =>
      each.kind === "write" ? graph.outputs[each.output]!.name : [],
    ),
    ...(round && { round }),
  };
}

function ofFiles({ name, format, files, fields, paths, records }: GraphInput): StepInput {
  const { offsetUnit } = format;
  const others = files.length > 1 ? ", ..." : "";
  const first =
    format.pieces === undefined && files[0] !== undefined ? files[0].name + others : paths[0];
  const columns = fields
    ? [...new Set(fields.map(withoutTwin))]
    : format.columns && Object.keys(format.columns);
  return {
    kind: "files",
    name: name ?? first ?? (records === undefined ? "the input" : "the program's records"),
    format: format.name,
    files: format.pieces === undefined ? files.length : 0,
    bytes: sizeOf(files),
    ...(columns && { columns }),
    ...(offsetUnit && { offsetUnit }),
  };
}

/**
 * The steps that a run would have if each result were as large as estimated, with one round of each
 * `repeat`. Each comes with the number of its wave.
 */
export function* expectedSteps(
  { graph, inputs }: Omit<DescribedGraph, "bundle">,
  inherited?: Inherited<Stored>,
): Generator<{
  readonly step: LabelledStep;
  readonly stored: ReadonlyMap<Operator, Stored>;
  readonly wave: number;
}> {
  const waves = planGraph<Stored>(
    graph,
    inputs.map(({ weightBytes }) => weightBytes),
    1,
    inherited,
  );
  for (let wave = 0, next = waves.next(); next.done !== true; wave++) {
    const { steps, stored, guess } = next.value;
    const outputs = new Map<Operator, Stored>();
    for (const step of steps) {
      yield { step, stored, wave };
      for (const output of step.outputs) {
        const { bytes, records } = guess(output);
        outputs.set(output, {
          label: step.label,
          runs: [],
          bytes: Math.ceil(bytes),
          records: Math.ceil(records),
        });
      }
    }
    next = waves.next(outputs);
  }
}

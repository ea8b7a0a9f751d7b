/** Tells which steps a dataset or a pipeline will have, without running any. */

import type { RawParams } from "../../../api/params.ts";
import type { StepDescription, StepLabel } from "../../../api/results/report.ts";
import type { Settings } from "../../../base/settings.ts";
import { LeftOutNames } from "../../../files/find/left-out-names.ts";
import { withoutTwin } from "../../../formats/rows/twins.ts";
import { findCurrentFiles } from "../../../formats/tables/current-files.ts";
import type { DataType } from "../../../types/data-type.ts";
import { typeName } from "../../../types/type-names.ts";
import type { LoadedJob } from "../../bundle/load-bundle.ts";
import { userLineOf } from "../../bundle/user-line.ts";
import { bindInputs, type GivenInputs } from "../input/given-inputs.ts";
import { listInputs } from "../input/job-input.ts";
import { readySteps } from "../ready-steps.ts";
import { datasetProgram } from "./dataset-program.ts";
import { describeStep, expectedSteps } from "./describe-step.ts";
import { type ExplainedPlan, explainPlan } from "./explain-plan.ts";
import { type GraphInput, graphInputs } from "./graph-inputs.ts";
import { withGuess } from "./guessing-step.ts";

/** A step as it is expected. The sizes of what earlier steps store are guesses. */
export interface ExplainedStep extends StepLabel, Omit<StepDescription, "steps"> {
  /** Steps of one wave run at the same time. */
  readonly wave: number;
  readonly hasShuffle: boolean;
  /** Set if it writes its output at once when a sample tells the columns. */
  readonly mayWrite?: boolean;
  /** The schemas of the datasets that it stores or writes. */
  readonly schemas?: readonly string[];
}

export interface Explanation extends Partial<ExplainedPlan> {
  readonly steps: readonly ExplainedStep[];
  /** Whether all inputs were named, so that the plan follows from their sizes. */
  readonly hasSizes: boolean;
  /** How many files are not read because a filter rules out their folders. */
  readonly ruledOut: number;
}

/** A call of `sheaf run`, of which any part may be missing. */
export interface ExplainOptions {
  readonly inputs: GivenInputs | undefined;
  readonly output: string;
  readonly oneFile: boolean | undefined;
  readonly params: RawParams;
  readonly cwd: string;
  readonly settings: Settings;
}

/** Throws what a run would throw before its first task. */
export async function explain(loaded: LoadedJob, options: ExplainOptions): Promise<Explanation> {
  if (loaded.steps.length > 0) return await explainPipeline(loaded, options.params);
  const stated = await datasetProgram(loaded, options.params);
  const { bind } = await stated.writingTo(options);
  const bound = bindInputs(stated.inputs, options.inputs, true);
  const found = await Promise.all(
    bound.map((paths) => findCurrentFiles(paths, options.cwd, new LeftOutNames())),
  );
  const listed = await listInputs(stated, found);
  const planned = await bind(
    { files: listed, patterns: bound, cwd: options.cwd },
    options.settings,
  );
  const { graph, schemas, files } = planned;
  const inputs = await graphInputs(graph, files);
  const described = { bundle: loaded.bundle, graph, inputs };
  const shown = inputs.map((it) => withOwnFields(it, schemas.of(it.operator)));
  const steps: ExplainedStep[] = [];
  for (const { step, stored, wave } of expectedSteps(described)) {
    steps.push({
      ...step.label,
      wave,
      hasShuffle: step.shuffles.length > 0,
      ...(withGuess(step, stored, described, options.settings).guesses && { mayWrite: true }),
      ...describeStep({ ...described, inputs: shown }, step, stored),
      schemas: step.outputs.flatMap((operator) => {
        const of = operator.kind === "write" ? graph.outputs[operator.output]!.of : operator;
        const isInternal = of.id > graph.outputs.reduce((last, it) => Math.max(last, it.of.id), 0);
        return isInternal || (of.kind === "map" && of.pickers) ? [] : typeName(schemas.of(of));
      }),
    });
  }
  const hasSizes = stated.inputs.every(
    ({ format }, index) => format.pieces !== undefined || bound[index]!.length > 0,
  );
  const ruledOut = inputs.reduce((sum, input) => sum + input.ruledOut, 0);
  return { steps, hasSizes, ruledOut, ...(await explainPlan(planned, loaded.bundle)) };
}

/** A spread asks each of its records for a field, also those of a table that has no such column. */
function withOwnFields(input: GraphInput, schema: DataType): GraphInput {
  if (input.fields === undefined || schema.kind !== "struct" || schema.isOpen) return input;
  const names = new Set(schema.fields.map(({ name }) => name));
  return { ...input, fields: input.fields.filter((name) => names.has(withoutTwin(name))) };
}

async function explainPipeline(loaded: LoadedJob, params: RawParams): Promise<Explanation> {
  const all = await readySteps(loaded, params);
  const steps = all.map(({ step: { job }, format, times }, step): ExplainedStep => {
    const name = { method: "defineJob", ...userLineOf(job, loaded.bundle) };
    const columns = format.columns && { columns: Object.keys(format.columns) };
    const input =
      step === 0
        ? ({
            kind: "files",
            name: "the input",
            format: format.name,
            files: 0,
            bytes: 0,
            ...columns,
          } as const)
        : ({ kind: "step", step: step - 1, iteration: 1, records: 0, bytes: 0 } as const);
    const facts = {
      name,
      calls: [name],
      inputs: [input],
      outputs: step === all.length - 1 ? [""] : [],
    };
    return {
      step,
      iteration: 1,
      wave: step,
      hasShuffle: true,
      ...facts,
      ...(times > 1 && { round: { number: 1, times } }),
    };
  });
  return { steps, hasSizes: true, ruledOut: 0 };
}

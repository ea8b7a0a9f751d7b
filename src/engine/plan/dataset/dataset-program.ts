/** Makes a dataset ready to run: its graph, its inputs, and how its outputs are written. */

import type { RawParams } from "../../../api/params.ts";
import { remembered } from "../../../base/cache/code-cache.ts";
import { SheafError } from "../../../base/error.ts";
import type { Settings } from "../../../base/settings.ts";
import type { LoadedJob } from "../../bundle/load-bundle.ts";
import { describeUserError, formatUserError } from "../../bundle/user-error.ts";
import { resolvePlan } from "../../query/logical/resolve.ts";
import { shareGraph } from "../../query/operators/flow-code.ts";
import type { WholeGraph } from "../../query/physical/add-writers.ts";
import { lower } from "../../query/physical/lower.ts";
import { unlessCancelled } from "../cancellation.ts";
import { jobFailure } from "../job-function.ts";
import type { BoundProgram, NamedOutput, Program } from "../program.ts";
import { type BoundGraph, type BoundInputs, bindTables } from "./bind-tables.ts";
import { type OutputsPlan, partPathsOf, planOutputs, withTableFields } from "./dataset-outputs.ts";
import { GraphRun } from "./graph-run.ts";

export interface DatasetProgram extends Program {
  writingTo(output: NamedOutput): Promise<BoundProgram & { readonly bind: Bind }>;
}

type Bind = (inputs: BoundInputs, settings: Settings, outputs?: OutputsPlan) => Promise<BoundGraph>;

/** Throws `USAGE` for wrong params, `JOB_INVALID` and `USER_CODE`. */
export async function datasetProgram(
  { exported, bundle }: LoadedJob,
  params: RawParams,
): Promise<DatasetProgram> {
  const withLine = (cause: SheafError) =>
    new SheafError(cause.code, formatUserError(describeUserError(cause, bundle)), { cause });
  const fail = (error: unknown): never => {
    throw error instanceof SheafError && error.code !== "USAGE" ? withLine(error) : error;
  };
  const plan = await resolvePlan(exported, params).catch((error: unknown) => {
    if (error instanceof SheafError) return fail(error);
    throw jobFailure(bundle, "withParams", error);
  });
  const stated = await lower(plan, remembered, bundle).catch(fail);
  return {
    bundle,
    inputs: stated.sources,
    async writingTo(output) {
      const outputs = planOutputs(stated.outputs, output);
      const { join, compression } = outputs;
      const bind: Bind = (inputs, settings, typed = outputs) =>
        bindTables({ plan, graph: stated, outputs: typed, bundle }, inputs, settings).catch(
          (error: unknown) => {
            throw error instanceof SheafError && error.code === "JOB_INVALID"
              ? withLine(error)
              : error;
          },
        );
      const sinks = stated.outputs.filter(({ how }) => how !== undefined && "sink" in how);
      return {
        bind,
        sinks: sinks.length > 0 ? { outputs: sinks.map(({ name }) => name) } : undefined,
        hasOnlySinks: sinks.length === stated.outputs.length,
        join,
        table: outputs.table,
        partPaths: partPathsOf(outputs),
        compression,
        functions: stated.operators.flatMap((operator) => Object.values(operator).flat()),
        async run(run, runner) {
          const typed = await unlessCancelled(withTableFields(outputs, run.committer), run.signal);
          const inputs = { files: run.files, patterns: run.patterns, cwd: run.options.cwd };
          const bound = await unlessCancelled(bind(inputs, run.options, typed), run.signal);
          const onPlan = (graph: WholeGraph, revision: number) => {
            if (bundle.isLive) shareGraph(exported, graph, revision);
          };
          await new GraphRun(bound, run, runner, onPlan).runAll();
        },
      };
    },
  };
}

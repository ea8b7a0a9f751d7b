/** Makes a dataset ready to run: its graph, its inputs, and how its outputs are written. */

import type { RawParams } from "../../../api/params.ts";
import { remembered } from "../../../base/cache/code-cache.ts";
import { SheafError } from "../../../base/error.ts";
import type { LoadedJob } from "../../bundle/load-bundle.ts";
import { unnoted } from "../../bundle/opened-files.ts";
import { describeUserError, formatUserError } from "../../bundle/user-error.ts";
import { shareGraph } from "../../flow/flow-code.ts";
import { addWriters, type WholeGraph } from "../../graph/add-writers.ts";
import { lower } from "../../graph/lower.ts";
import type { Graph, GraphOutput } from "../../graph/operators.ts";
import { jobFailure } from "../job-function.ts";
import type { BoundProgram, NamedOutput, Program } from "../program.ts";
import { planOutputs } from "./dataset-outputs.ts";
import { GraphRun } from "./graph-run.ts";

export interface DatasetProgram extends Program {
  writingTo(output: NamedOutput): Promise<BoundProgram & { readonly graph: WholeGraph }>;
}

/** Throws `USAGE` for wrong params, `JOB_INVALID` and `USER_CODE`. */
export async function datasetProgram(
  { exported, bundle }: LoadedJob,
  params: RawParams,
): Promise<DatasetProgram> {
  const remember: typeof remembered = (text, compute) => unnoted(() => remembered(text, compute));
  let stated: Graph;
  try {
    stated = await lower(exported, params, remember, bundle);
  } catch (error) {
    if (!(error instanceof SheafError)) throw jobFailure(bundle, "withParams", error);
    if (error.code === "USAGE") throw error;
    throw new SheafError(error.code, formatUserError(describeUserError(error, bundle)), {
      cause: error,
    });
  }
  return {
    bundle,
    inputs: stated.sources,
    async writingTo(output) {
      const outputs = planOutputs(await withNames(stated.outputs, output), output);
      const graph = addWriters(stated, outputs.destinations);
      if (bundle.isLive) shareGraph(exported, graph);
      const { join, compression } = outputs;
      const sinks = graph.outputs.filter(({ how }) => how !== undefined && "sink" in how);
      return {
        graph,
        sinks: sinks.length > 0 ? { outputs: sinks.map(({ name }) => name) } : undefined,
        join,
        compression,
        functions: graph.operators.flatMap((operator) => Object.values(operator).flat()),
        run: (run, runner) => new GraphRun(graph, outputs, run, runner).runAll(),
      };
    },
  };
}

/** The outputs, with the names of their fields where these spare a CSV the search for them. */
function withNames(outputs: readonly GraphOutput[], output: NamedOutput): Promise<GraphOutput[]> {
  const { destinations } = planOutputs(outputs, output);
  const named = outputs.map(async (each, index) => {
    const { format, needsShapes } = destinations[index]!;
    const names = needsShapes && /^[ct]sv$/.test(format) ? await each.findNames() : undefined;
    return names ? { ...each, fields: names.map((name) => ({ name, type: undefined })) } : each;
  });
  return Promise.all(named);
}

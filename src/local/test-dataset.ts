/** Implements `testDataset()` of `sheaf/testing` with the model of datasets. */

import type { DatasetNode, OutputNode } from "../api/dataset/nodes.ts";
import { outputNodeOf } from "../api/dataset/write.ts";
import type { RawParams } from "../api/params.ts";
import { usage } from "../base/error.ts";
import { show } from "../base/wording/show.ts";
import { nearest } from "../base/wording/suggest.ts";
import type { ProgramInput } from "../engine/plan/input/given-inputs.ts";
import { resolvePlan } from "../engine/query/logical/resolve.ts";
import { lower } from "../engine/query/physical/lower.ts";
import { columnWarnings } from "./column-warnings.ts";
import { DatasetModel } from "./dataset-model.ts";

/** Options of `testDataset`. Records are given as the dataset gets them: with `withKeys`, as pairs. */
export interface DatasetTestOptions {
  /** The records of the input without a name. */
  readonly input?: Iterable<unknown>;
  /** The records of other inputs, by their names. An input without one goes by its `path`. */
  readonly inputs?: Readonly<Record<string, Iterable<unknown>>>;
  /** The params, in the form that `run()` takes. */
  readonly params?: RawParams;
}

/** The result of `testDataset`. */
export interface DatasetTestResult<T> {
  /** The records. Empty for `outputs()`. */
  readonly output: T[];
  /** For `outputs()`: the records of each, by its name. */
  readonly outputs: Record<string, unknown[]>;
  /** What the functions have counted with `count`. */
  readonly counters: Readonly<Record<string, number>>;
}

const OPTIONS = ["input", "inputs", "params"];

export async function runModel(
  dataset: object,
  options: DatasetTestOptions,
): Promise<DatasetTestResult<unknown>> {
  const root = outputNodeOf("testDataset()", dataset);
  checkKnown("option", Object.keys(options), OPTIONS);
  const { input, inputs = {}, params = {} } = options;
  // A run refuses some programs before it reads a record, and so does a test.
  const { sources } = await lower(await resolvePlan(dataset, params));
  checkKnown(
    "input",
    Object.keys(inputs),
    sources.flatMap(({ name, paths }) => name ?? paths.slice(0, 1)),
  );
  const lists = new Map(Object.entries(inputs).map(([name, records]) => [name, listOf(records)]));
  const unnamed = input === undefined ? undefined : listOf(input);
  const keyOf = ({ name, paths }: ProgramInput) => name ?? paths[0] ?? "";
  const open = sources.filter(
    (source) => source.name === undefined && source.records === undefined,
  );
  // As in a run, a lookup table keeps its own path if another input has none.
  const takers = new Set(open.map(keyOf).filter((key) => !lists.has(key)));
  if (unnamed !== undefined) {
    if (!takers.has("") && takers.size !== 1) {
      const known = sources.map(keyOf).filter((key) => key !== "");
      const advice =
        known.length === 0
          ? "The dataset has all its records."
          : `Use "inputs", with ${known.join(", ")}.`;
      throw usage(`testDataset() cannot tell what "input" is for. ${advice}`);
    }
    lists.set(takers.has("") ? "" : [...takers][0]!, unnamed);
  }
  const model = new DatasetModel((source) => {
    const key = keyOf(source);
    const records = lists.get(key);
    if (records !== undefined) {
      for (const warning of columnWarnings(source, records)) process.emitWarning(warning);
      return records;
    }
    const wanted =
      key === "" ? "input: [...]" : `inputs: { ${source.name ?? JSON.stringify(key)}: [...] }`;
    throw usage(`testDataset() needs records: add ${wanted}.`);
  }, params);
  const outputs = new Map<string, unknown[]>();
  const collect = async (node: OutputNode | DatasetNode, name: string): Promise<void> => {
    if (node.kind === "params")
      await collect(outputNodeOf("withParams()", await model.built(node)), name);
    else if (node.kind === "outputs")
      for (const [each, inner] of node.named) await collect(inner, each);
    else outputs.set(name, await model.shuffled(node.kind === "write" ? node.of : node));
  };
  try {
    await collect(root, "");
  } finally {
    await model.close();
  }
  const output = outputs.get("") ?? [];
  outputs.delete("");
  return { output, outputs: Object.fromEntries(outputs), counters: model.context.counters().user };
}

function listOf(records: unknown): unknown[] {
  if (typeof records === "object" && records !== null && Symbol.iterator in records)
    return [...(records as Iterable<unknown>)];
  throw usage(`testDataset() takes a list of records for an input, not ${show(records)}.`);
}

function checkKnown(what: string, names: readonly string[], known: readonly string[]): void {
  const wrong = names.find((name) => !known.includes(name));
  if (wrong === undefined) return;
  const meant = nearest(wrong, known);
  const advice =
    meant === undefined
      ? `It has ${known.join(", ") || "none with a name"}.`
      : `Did you mean "${meant}"?`;
  throw usage(`testDataset() has no ${what} "${wrong}". ${advice}`);
}

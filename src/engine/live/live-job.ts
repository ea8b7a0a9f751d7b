/** A job that `run()` got as a value: the functions and values that the caller holds. */

import { isAbsolute, join } from "node:path";
import { fileURLToPath } from "node:url";
import { definedIn } from "../../api/defined-in.ts";
import type { RawParams } from "../../api/params.ts";
import { Callback, exportNames, Literal, recipes } from "../../api/recipes.ts";
import { jobInvalid } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { jobName } from "../bundle/job-name.ts";
import { asDefinition, type LoadedJob } from "../bundle/load-bundle.ts";
import { loadedModules } from "../query/expressions/loaded-modules.ts";
import { forgetIndices } from "../query/expressions/quick/matching.ts";

export interface LiveJob extends LoadedJob {
  readonly value: object;
  readonly params: RawParams;
}

export const PASS_A_PATH =
  'export the job from a file of its own, and pass that path: run("./job.ts", ...)';

export function isJobValue(source: unknown): source is { readonly kind: string } {
  return typeof source === "object" && source !== null && "kind" in source;
}

/** @throws SheafError `JOB_INVALID`. */
export function liveJob(
  value: { readonly kind: string },
  cwd: string,
  params: RawParams = {},
): LiveJob {
  // A thread keeps a graph for each loaded job, and another run may have other params.
  const definition = asDefinition({ ...value });
  if (definition === undefined) {
    throw jobInvalid(
      value.kind === "groups"
        ? "Cannot run a query that ends with groupBy(). Add .count(), .aggregate(), .take() or .flatMap()."
        : `run() takes a job, a dataset, or the path or URL of its file, not ${show(value)}.`,
    );
  }
  const file = definedIn(value) ?? "";
  const path = file.startsWith("file:") ? fileURLToPath(file) : file;
  const entry = isAbsolute(path) ? path : join(cwd, "query.js");
  const names = { entry, entryName: jobName(entry), cwd };
  const bundle = { ...names, isLive: true, code: "", map: "", hash: "", warnings: [] };
  loadedModules.set(bundle, { functions: () => functionsOf(value) });
  forgetIndices();
  return { ...definition, value, params, bundle };
}

/** All functions that a job was built from. Undefined if it has an object that may hide one. */
function functionsOf(job: object): object[] | undefined {
  const [parts, functions] = [new Set<unknown>([job]), [] as object[]];
  const given = new Set<unknown>();
  for (const part of parts) {
    if (Object(part) !== part || exportNames.has(part as object) || given.has(part)) continue;
    const recipe = recipes.get(part as object);
    let inner: readonly unknown[] = [];
    if (recipe) {
      const [first] = recipe.args;
      const isData = recipe.name === "from" && Literal.is(first) && first.keys === undefined;
      // The methods and getters of such records could change anything.
      if (isData) return undefined;
      inner = [recipe.owner, ...recipe.args];
    } else if (Literal.is(part)) inner = part.values;
    else if (Callback.is(part)) {
      for (const each of part.parameters) given.add(each);
      inner = [part.result];
    } else if (typeof part === "function") functions.push(part);
    else if (!(part instanceof URL || part instanceof RegExp)) return undefined;
    for (const each of inner) parts.add(each);
  }
  return functions;
}

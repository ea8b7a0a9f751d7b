/** Describes the optimized plan: its tree with estimates, and the functions that stay opaque. */

import type { Site } from "../../../api/dataset/nodes.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { userLineOf } from "../../bundle/user-line.ts";
import { opaqueCauses } from "../../query/expressions/print.ts";
import { inputsOf, isPivoted, nodesOf } from "../../query/logical/plan.ts";
import { printPlan } from "../../query/logical/print.ts";
import { hasHiddenCode } from "../../query/logical/properties.ts";
import { type BoundGraph, OPTIMIZED_NODES_MAX } from "./bind-tables.ts";
import { Optimizer } from "./optimize-plan.ts";

export interface ExplainedPlan {
  /** The lines of the tree. `rows` is an estimate, and `place` a line of the program. */
  readonly plan: readonly { text: string; place: string; rows: number | undefined }[];
  /** The rules that have changed it. */
  readonly rules: readonly string[];
  readonly opaque: readonly { place: string; method: string; reason: string }[];
}

const HIDDEN_CODE: Readonly<Record<string, string>> = {
  calls: "it is asynchronous",
  groups: "it gets the records of a group",
};

/** Undefined for a plan that is too large for the optimizer. */
export async function explainPlan(
  bound: BoundGraph,
  bundle: JobBundle,
): Promise<ExplainedPlan | undefined> {
  const nodes = nodesOf(bound.plan);
  if (nodes.length > OPTIMIZED_NODES_MAX) return undefined;
  const optimizer = bound.optimizer ?? (await Optimizer.open(bound.plan, bound.tables, bundle));
  const [{ properties }, cardinality] = [optimizer, await optimizer.cardinalityOf(nodes)];
  const plan = printPlan(bound.plan, properties).map(({ text, node }) => ({
    text,
    place: node ? userLineOf(node.site, bundle).place : "",
    rows: (node && Math.round(cardinality.rowsOf(node))) || undefined,
  }));
  const opaque = nodes.flatMap((node) => {
    if (isPivoted(node)) return [];
    const evaluated = inputsOf(node).flatMap((_, port) => properties.evaluatedBy(node, port));
    const key = "key" in node && typeof node.key === "object" ? node.key : undefined;
    const ofKey = typeof key?.by === "function" ? evaluated.splice(0, 1) : [];
    const reasons = evaluated.flatMap((it) => opaqueCauses(it));
    if (hasHiddenCode(node)) reasons.push(HIDDEN_CODE[node.kind] ?? "it has a fold");
    const listed = (all: readonly string[], method: string, site: Site) =>
      Array.from(new Set(all), (reason) => ({
        place: userLineOf(site, bundle).place,
        method,
        reason,
      }));
    return [
      ...(key
        ? listed(
            ofKey.flatMap((it) => opaqueCauses(it)),
            "groupBy",
            key.site,
          )
        : []),
      ...listed(reasons, node.method, node.site),
    ];
  });
  return { plan, rules: bound.plan.rules ?? [], opaque };
}

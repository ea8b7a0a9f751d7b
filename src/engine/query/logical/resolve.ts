/**
 * Makes the logical plan of what a module exports. It depends on the program and the params alone.
 */

import { nodeOf } from "../../../api/dataset/arguments.ts";
import type { OutputNode } from "../../../api/dataset/nodes.ts";
import { outputNodeOf } from "../../../api/dataset/write.ts";
import { type RawParams, validateParams } from "../../../api/params.ts";
import { jobInvalid } from "../../../base/error.ts";
import { functionOf } from "../expressions/compile.ts";
import { INPUT } from "../expressions/expression.ts";
import { field } from "../expressions/walk.ts";
import {
  type LogicalPlan,
  mapInputs,
  type NodeOf,
  nodesUnder,
  type PlanNode,
  type PlanOutput,
} from "./plan.ts";

/**
 * Calls the functions of `withParams`, and throws what they throw.
 *
 * @throws SheafError `USAGE` for wrong params, and `JOB_INVALID`.
 */
export async function resolvePlan(exported: object, given: RawParams): Promise<LogicalPlan> {
  const outputs: PlanOutput[] = [];
  const built = new Map<PlanNode, unknown>();
  const resolved = new Map<PlanNode, PlanNode>();

  async function build(node: NodeOf<"params">): Promise<unknown> {
    if (!built.has(node)) built.set(node, node.build(await validateParams(node.schema, given)));
    return built.get(node);
  }

  async function resolve(root: PlanNode): Promise<PlanNode> {
    const wanted = "a function that returns a dataset";
    for (const node of nodesUnder(root)) {
      if (resolved.has(node)) continue;
      const result =
        node.kind === "params"
          ? await resolve(nodeOf("withParams()", await build(node), wanted))
          : withPairs(mapInputs(node, (input) => resolved.get(input)!));
      resolved.set(node, result);
    }
    return resolved.get(root)!;
  }

  async function add(node: OutputNode | PlanNode, name: string | undefined): Promise<void> {
    if (node.kind === "params") await add(outputNodeOf("withParams()", await build(node)), name);
    else if (node.kind === "outputs") {
      if (name !== undefined)
        throw jobInvalid("outputs() cannot hold other outputs(). List them all in one.");
      for (const [each, inner] of node.named) await add(inner, each);
    } else {
      const [of, how] = node.kind === "write" ? [node.of, node.how] : [node, undefined];
      outputs.push({ name: name ?? "", how, site: node.site, of: await resolve(of) });
    }
  }

  await add(outputNodeOf("run()", exported), undefined);
  if (built.size === 0) await validateParams(undefined, given);
  return { outputs };
}

/** A window and a named join give pairs, which a projection merges. Rules see through that. */
function withPairs(node: PlanNode): PlanNode {
  const name = node.kind === "join" ? node.as : undefined;
  if (name === undefined && node.kind !== "window") return node;
  const parts = [{ value: field(INPUT, "0") }, { ...(name && { name }), value: field(INPUT, "1") }];
  const f = functionOf({ kind: "object", parts });
  return { kind: "map", method: "", site: node.site, parent: node, f, sides: new Map() };
}

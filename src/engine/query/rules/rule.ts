/**
 * The interface of optimizer rules.
 *
 * What always holds: a rule keeps the records of the node that it replaces, and any promised order.
 * Code that has effects or may fail sees the same rows as before.
 */

import type { Cardinality } from "../logical/cardinality.ts";
import type { PlanNode } from "../logical/plan.ts";
import type { Properties } from "../logical/properties.ts";

export interface RuleContext {
  readonly properties: Properties;
  readonly cardinality: Cardinality;
  /** All nodes of the current plan, each after its inputs. */
  readonly nodes: readonly PlanNode[];
  /** Whether a node has several readers. A rule that changed it for one would compute it twice. */
  readonly isShared: (node: PlanNode) => boolean;
  /** Otherwise two scans might skip different bad records, and a group would hide one. */
  readonly skipsNoRecord: boolean;
}

export interface Rule {
  readonly name: string;
  /** Set if it visits readers before their inputs, and then the inputs of its own results. */
  readonly isTopDown?: boolean;
  /** Called once for each node. Returns its replacement, or undefined to keep it. */
  rewrite(node: PlanNode, context: RuleContext): PlanNode | undefined;
}

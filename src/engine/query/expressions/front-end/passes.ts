/** Evaluates a function until a pass learns nothing more. One that is too large is surveyed. */

import { type Expression, UNDEFINED } from "../expression.ts";
import { codeSizeOf, depthOf, has, sizeOf } from "../walk.ts";
import { Evaluator, type Findings, TOO_LARGE, TREE_NODES_MAX } from "./evaluator.ts";
import type { Program } from "./machine.ts";

const NODES_MAX = 20_000;
/** For unrolled fields. A loop over so many would compile to slower code than the function is. */
const WIDE_NODES_MAX = 200_000;
/** Later passes recurse, and a deeper expression could overflow the stack. */
const DEPTH_MAX = 800;

/** `args` stand for the first arguments. The function may get more. */
export function evaluateFunction(
  f: object,
  args: readonly Expression[],
  program: Program,
): Expression {
  for (const isLarge of program.isSpeculative || program.keepsCalls ? [false] : [false, true]) {
    const findings: Findings = {
      escaping: new Set(),
      inexact: new Map(),
      isLarge,
      knowsFields: false,
    };
    try {
      const learned = () => findings.escaping.size + Number(findings.knowsFields);
      let [e, before] = [UNDEFINED, -1];
      while (before < learned()) {
        before = learned();
        e = new Evaluator(program, findings).run(f, args);
      }
      const isWide = findings.knowsFields && !has(e, "loop");
      const nodesMax = isWide ? WIDE_NODES_MAX : NODES_MAX;
      if (sizeOf(e) <= TREE_NODES_MAX && codeSizeOf(e) <= nodesMax && depthOf(e) <= DEPTH_MAX)
        return e;
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
    }
  }
  return { kind: "opaque", reason: TOO_LARGE, args };
}

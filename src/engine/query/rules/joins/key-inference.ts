/**
 * Adds the equalities of a filter to the key of the join below it, if that join multiplies rows.
 * The filter stays, since such keys also match where `===` does not, as NaN does.
 */

import { constant, type Expression, operator } from "../../expressions/expression.ts";
import { isSame } from "../../expressions/tree.ts";
import { typeOf } from "../../expressions/typing.ts";
import { keyKindOf } from "../../expressions/value-type.ts";
import { inputsOf, type NodeOf } from "../../logical/plan.ts";
import { keyPairsOf, routesOf, SCALAR_KEYS } from "../../logical/routes.ts";
import { withChangedInput } from "../filtered-input.ts";
import type { Rule, RuleContext } from "../rule.ts";

/** A composite key costs about as much for each row as this many pairs do. */
const PAIRS_PER_ROW_MIN = 4;
const PAIRS_MIN = 100_000;

export const keyInference: Rule = {
  name: "key inference",
  rewrite: (filter, context) =>
    withChangedInput(filter, context, (node, conjuncts) =>
      node.kind === "join" && node.how === "join" ? withKeys(node, conjuncts, context) : undefined,
    ),
};

function withKeys(
  join: NodeOf<"join">,
  conjuncts: readonly Expression[],
  { properties, cardinality }: RuleContext,
): NodeOf<"join"> | undefined {
  const inputs = inputsOf(join);
  const rows = cardinality.rowsOf(join.left) + cardinality.rowsOf(join.right);
  if (!(cardinality.rowsOf(join) > Math.max(PAIRS_MIN, PAIRS_PER_ROW_MIN * rows))) return undefined;
  const typesOf = (pair: Expression[]) =>
    pair.map((it, port) => typeOf(it, properties.typeOf(inputs[port]!)));
  const areKeys = (pair: Expression[]) =>
    typesOf(pair)
      .map(keyKindOf)
      .every((kind, _, [first]) => SCALAR_KEYS.has(kind) && kind === first) &&
    pair.every((it, port) => properties.isTotal(it, inputs[port]!));
  const known = keyPairsOf(join, properties);
  const added = conjuncts.flatMap((test) => {
    const sides = test.kind === "operator" && /^===?$/.test(test.name) ? test.args : [];
    const routes = sides.flatMap((it) => routesOf(join, it, properties));
    const pair = [0, 1].flatMap((port) => routes.find((it) => it.port === port)?.expression ?? []);
    if (pair.length < 2 || !areKeys(pair)) return [];
    if (known.some((keys) => keys.every((it, port) => isSame(it, pair[port]!)))) return [];
    // Two missing values are equal, but would not match.
    const types = typesOf(pair);
    const present = (it: Expression) =>
      operator("??", it, constant(SCALAR_KEYS.get(keyKindOf(types[0]!))));
    return [types.every((it) => it.isNullable) ? pair.map(present) : pair];
  });
  if (added.length === 0 || !known.every(areKeys)) return undefined;
  const [key, otherKey] = [0, 1].map((port) =>
    properties.functionOf({ kind: "array", args: [...known, ...added].map((it) => it[port]!) }),
  );
  return { ...join, key: key!, otherKey: otherKey! };
}

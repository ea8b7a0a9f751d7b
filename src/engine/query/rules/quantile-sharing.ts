/**
 * The state of a `quantile` is all its values. So several quantiles of one expression become one
 * measure that gives a list, which a projection takes apart.
 */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { INPUT } from "../expressions/expression.ts";
import { field, isMovable, isSame } from "../expressions/tree.ts";
import type { Rule } from "./rule.ts";

export const quantileSharing: Rule = {
  name: "quantile sharing",
  rewrite(node, { properties }) {
    if (node.kind !== "aggregate") return undefined;
    const { measures: given, parent } = node;
    const inputOf = ({ by }: MeasureNode) => properties.picked(by!, parent);
    const quantiles = given.filter(
      (it) => it.kind === "quantile" && isMovable(inputOf(it), properties.typeOf(parent)),
    );
    const shared = new Map<string, MeasureNode[]>();
    for (const it of quantiles) {
      const same = quantiles.filter((other) => isSame(inputOf(it), inputOf(other)));
      if (same.length > 1) shared.set(it.name, same);
    }
    if (shared.size === 0) return undefined;
    const [key, names] = [properties.typeOf({ ...node, measures: [] }), given.map((it) => it.name)];
    // A measure with the name of a key takes its position.
    const areApart =
      key.kind === "object" && !key.isOpen && !names.some((it) => key.fields.has(it));
    if (!areApart || !properties.isReadOnly(node)) return undefined;
    const measures = given.flatMap((it) => {
      const same = shared.get(it.name);
      return !same ? it : it === same[0] ? { ...it, shares: same.map(({ share }) => share!) } : [];
    });
    const results = names.map((name) => {
      const same = shared.get(name);
      const path = same
        ? [same[0]!.name, String(same.findIndex((it) => it.name === name))]
        : [name];
      return { name, value: path.reduce(field, INPUT) };
    });
    const parts = [{ value: INPUT, except: names }, ...results];
    return properties.projection({ ...node, measures }, { kind: "object", parts }, node.site);
  },
};

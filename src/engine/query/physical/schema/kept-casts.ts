/**
 * Checks that an optimized plan compares and adds values as the written one does. Casts follow the
 * types at an operator's place, and a rule may rewrite a function so that its type is lost or
 * revealed.
 */

import type { Site } from "../../../../api/dataset/nodes.ts";
import type { Cast, Operator } from "../operators.ts";
import type { Casts } from "./casts.ts";

interface CastPlan {
  readonly operators: readonly Operator[];
  /** By the id of an operator. */
  readonly casts: Readonly<Record<number, Casts | undefined>>;
}

type IsCounted = (cast: Cast) => boolean;

/**
 * False if a call that both plans have makes fewer casts in the optimized one, or if the plans
 * differ in how many columns of strings they order by another type. A rule may move such a sort.
 */
export function keepsCasts(written: CastPlan, optimized: CastPlan): boolean {
  if (castsOfStrings(written) !== castsOfStrings(optimized)) return false;
  // A rule may reveal the type of a value, which then needs no cast for strays.
  const isTyped = (it: Cast) => it.to !== "stray";
  const [wanted, found] = [countsOf(written, isTyped), countsOf(optimized, isTyped)];
  return [...wanted].every(([site, kinds]) =>
    [...kinds].every(([kind, count]) => (found.get(site)?.get(kind) ?? count) >= count),
  );
}

function castsOfStrings(plan: CastPlan): number {
  const counts = countsOf(plan, (it) => it.to === "order" && it.isOfStrings === true);
  return counts.values().reduce((sum, kinds) => sum + Math.max(...kinds.values()), 0);
}

/** For each call and kind of operator, the casts of the operator that has the most. */
function countsOf(
  { operators, casts }: CastPlan,
  isCounted: IsCounted,
): Map<Site, Map<string, number>> {
  const counts = new Map<Site, Map<string, number>>();
  for (const operator of operators) {
    const { id, kind, site } = operator;
    const { values = [], measures = [] } = casts[id] ?? {};
    const own = "measures" in operator ? operator.measures : [];
    // The last values are those of the measures, of which one may stand for several quantiles.
    const shared = values
      .slice(values.length - own.length)
      .flatMap((it, at) => own[at]!.shares?.slice(1).map(() => it) ?? []);
    const count = countIn([...values, ...shared, ...measures.map(({ order }) => order)], isCounted);
    const kinds = counts.get(site) ?? new Map<string, number>();
    counts.set(site, kinds.set(kind, Math.max(count, kinds.get(kind) ?? 0)));
  }
  return counts;
}

function countIn(casts: readonly (Cast | null | undefined)[], isCounted: IsCounted): number {
  const countOf = (it: Cast) =>
    it.to === "tuple" ? countIn(it.items, isCounted) : Number(isCounted(it));
  return casts.reduce((sum, it) => sum + (it ? countOf(it) : 0), 0);
}

/** Looks into the functions that pick keys and values, and into all that may get batches. */

import { type Graph, isWide, type Operator, type Source } from "./operators.ts";
import type { FieldUses, Returned } from "./uses.ts";

/** May give what `compute` has given for the same text before, which spares a thread the parser. */
export type Remember = <T>(text: string, compute: () => Promise<T>) => Promise<T>;

/** The module that holds the functions and their helpers. */
export interface BundleText {
  readonly code: string;
  readonly hash: string;
}

interface Facts {
  readonly uses: FieldUses | undefined;
  readonly returned: Returned | undefined;
  readonly isPure: boolean;
  readonly shares: boolean;
}

export async function factsOf(
  operators: readonly Operator[],
  sources: readonly Source[],
  remember: Remember,
  bundle: BundleText,
): Promise<Pick<Graph, "uses" | "returns" | "pure" | "sharing">> {
  const functions = functionsOf(operators, sources);
  // The facts depend on the text of the functions and of their bundle alone.
  const texts = JSON.stringify(functions.map((f) => Function.prototype.toString.call(f)));
  const compute = () => jsonOf(functions, bundle.code);
  const json = functions.length === 0 ? "[]" : await remember(bundle.hash + texts, compute);
  const all: Facts[] = JSON.parse(json, (_, value) =>
    value?.pairs ? new Map(value.pairs) : value,
  );
  const [uses, returns] = [new Map<object, FieldUses>(), new Map<object, Returned>()];
  for (const [index, facts] of all.entries()) {
    if (facts.uses !== undefined) uses.set(functions[index]!, facts.uses);
    if (facts.returned !== undefined) returns.set(functions[index]!, facts.returned);
  }
  const pure = new Set(functions.filter((_, index) => all[index]!.isPure));
  const sharing = new Set(functions.filter((_, index) => all[index]!.shares));
  return { uses, returns, pure, sharing };
}

function functionsOf(operators: readonly Operator[], sources: readonly Source[]): object[] {
  const hasBatches = new Set<Operator>();
  const functions: object[] = [];
  for (const operator of operators) {
    const format = operator.kind === "source" ? sources[operator.source]!.format : undefined;
    const getsBatches = operator.parents.some((parent) => hasBatches.has(parent));
    const isStored = isWide(operator) || ["join", "before", "repeat"].includes(operator.kind);
    if (getsBatches || isStored || format?.only || format?.lookingAt) hasBatches.add(operator);
    const picks = operator.kind === "map" && operator.pickers !== undefined;
    if (!getsBatches && !picks) continue;
    functions.push(...operator.reads.flatMap((reading) => reading.functions ?? []));
    if (operator.kind === "filter") functions.push(operator.f);
  }
  return [...new Set(functions)];
}

async function jsonOf(functions: readonly object[], bundleCode: string): Promise<string> {
  const { fieldUsesOf } = await import("./field-uses.ts");
  const { returnedBy } = await import("./returned-values.ts");
  const { isPure } = await import("./pure-function.ts");
  const { changesShared } = await import("./outer-variables.ts");
  const shares = changesShared(functions, bundleCode);
  const all = functions.map(
    (f, index): Facts => ({
      uses: fieldUsesOf(f),
      returned: returnedBy(f),
      isPure: isPure(f),
      shares: shares[index]!,
    }),
  );
  return JSON.stringify(all, (_, value) => (value instanceof Map ? { pairs: [...value] } : value));
}

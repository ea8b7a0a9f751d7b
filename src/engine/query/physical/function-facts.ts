/** Looks into the functions that pick keys and values, and into all that may get batches. */

import type { Effects, FieldUses, Given, Returned } from "../expressions/uses.ts";
import { functionsAt, type Graph, isWide, type Operator, type Source } from "./operators.ts";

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
  readonly effects: Effects;
}

/** `params` has what each function of `withParams` was given. */
export async function factsOf(
  operators: readonly Operator[],
  sources: readonly Source[],
  remember: Remember,
  bundle: BundleText,
  params: readonly unknown[],
): Promise<Pick<Graph, "uses" | "returns" | "effects">> {
  const functions = functionsOf(operators, sources);
  const withResource = operators
    .filter((it) => "sides" in it && it.sides.some(({ node }) => node.kind === "resource"))
    .flatMap(functionsAt);
  const isPrimitive = (value: unknown) => Object(value) !== value;
  const given: Given = {
    haveResource: functions.map((f) => withResource.includes(f)),
    objectParams: params
      .flatMap((each) => Object.entries(each ?? {}))
      .filter(([, it]) => !isPrimitive(it))
      .map(([name, it]) => [
        name,
        it instanceof Date || (Array.isArray(it) && it.every(isPrimitive)),
      ]),
  };
  // The facts depend on this and on the bundle alone.
  const texts = JSON.stringify([given, functions.map((f) => Function.prototype.toString.call(f))]);
  const compute = () => jsonOf(functions, bundle.code, given);
  const json = functions.length === 0 ? "[]" : await remember(bundle.hash + texts, compute);
  const all: Facts[] = JSON.parse(json, (_, value) =>
    value?.pairs ? new Map(value.pairs) : value,
  );
  const [uses, returns] = [new Map<object, FieldUses>(), new Map<object, Returned>()];
  for (const [index, facts] of all.entries()) {
    if (facts.uses !== undefined) uses.set(functions[index]!, facts.uses);
    if (facts.returned !== undefined) returns.set(functions[index]!, facts.returned);
  }
  const effects = new Map(functions.map((f, index) => [f, all[index]!.effects]));
  return { uses, returns, effects };
}

/** A function is listed for each of its uses, since one use may change what another reads. */
function functionsOf(operators: readonly Operator[], sources: readonly Source[]): object[] {
  const hasBatches = new Set<Operator>();
  const functions: object[] = [];
  // A shuffle takes the records of these faster if it knows that they are literals.
  const picked = new Set(
    operators.flatMap((it) =>
      it.kind === "map" && it.getters?.length !== it.pickers?.length ? it.parents : [],
    ),
  );
  for (const operator of operators) {
    const format = operator.kind === "source" ? sources[operator.source]!.format : undefined;
    const getsBatches = operator.parents.some((parent) => hasBatches.has(parent));
    const isStored = isWide(operator) || ["join", "before", "repeat"].includes(operator.kind);
    if (getsBatches || isStored || format?.only || format?.lookingAt) hasBatches.add(operator);
    const picks = operator.kind === "map" && operator.pickers !== undefined;
    if (getsBatches || picks || (operator.kind === "map" && picked.has(operator)))
      functions.push(...functionsAt(operator));
  }
  return functions;
}

async function jsonOf(
  functions: readonly object[],
  bundleCode: string,
  given: Given,
): Promise<string> {
  const { fieldUsesOf } = await import("../expressions/field-uses.ts");
  const { returnedBy } = await import("../expressions/returned-values.ts");
  const { effectsOf } = await import("../expressions/effects.ts");
  const effects = effectsOf(functions, bundleCode, given);
  const all = functions.map(
    (f, index): Facts => ({
      uses: fieldUsesOf(f),
      returned: returnedBy(f),
      effects: effects[index]!,
    }),
  );
  return JSON.stringify(all, (_, value) => (value instanceof Map ? { pairs: [...value] } : value));
}

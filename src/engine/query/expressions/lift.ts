/**
 * Gives the expression of each user's function. The syntax comes from the cache where possible, and
 * each thread evaluates it with its own captured values.
 */

import { generatedFrom } from "./compile.ts";
import { effectsOf } from "./effects.ts";
import { type Expression, INPUT, SCOPE, UNDEFINED } from "./expression.ts";
import { Closures } from "./front-end/closures.ts";
import { evaluateFunction } from "./front-end/evaluator.ts";
import type { ParsedFunction } from "./front-end/parsed.ts";
import { loadedModules } from "./loaded-modules.ts";
import type { FunctionParser } from "./syntax/parse-functions.ts";
import { nodesOf } from "./walk.ts";

/** May give what `compute` has given for the same text before, which spares a thread the parser. */
export type Remember = <T>(text: string, compute: () => Promise<T>) => Promise<T>;

/** The module that holds the functions and their helpers. */
export interface BundleText {
  readonly code: string;
  readonly hash: string;
}

export interface LiftContext {
  readonly remember: Remember;
  /** Results are kept for this object, since a later run may find other values in a closure. */
  readonly bundle: BundleText;
}

interface Known {
  readonly expressions: WeakMap<object, Expression>;
  /** By the source of a function. */
  readonly parsed: Map<string, ParsedFunction | null>;
  readonly isSealed: boolean;
  parser?: FunctionParser;
}

interface Owner {
  readonly f: object;
  readonly nodes: readonly Expression[];
}

const byBundle = new WeakMap<BundleText, Promise<Known>>();
/** A helper may lead into a large package. */
const HELPERS_MAX = 200;
/** A program may run the same functions in many small queries. */
let withoutModule: Known["parsed"] = new Map();
const KEPT_MAX = 1000;
const owners = new WeakMap<Expression, Owner>();

/** Every function gets an expression, at worst an opaque one. */
export async function liftAll(
  functions: readonly object[],
  context: LiftContext,
): Promise<Map<object, Expression>> {
  return await liftWith(await knownOf(context), functions, context);
}

/** See `LoadedModule`. */
export async function isSealed(context: LiftContext): Promise<boolean> {
  return (await knownOf(context)).isSealed;
}

function knownOf(context: LiftContext): Promise<Known> {
  if (!byBundle.has(context.bundle)) byBundle.set(context.bundle, begin(context));
  return byBundle.get(context.bundle)!;
}

/** If no function changes anything while all captured values are constant, then they all are. */
async function begin(context: LiftContext): Promise<Known> {
  const { isSealed = false, functions } = loadedModules.get(context.bundle) ?? {};
  if (withoutModule.size > KEPT_MAX) withoutModule = new Map();
  const parsed = context.bundle.code === "" ? withoutModule : new Map();
  const known: Known = { expressions: new WeakMap(), parsed, isSealed };
  const all = functions?.();
  if (all === undefined) return known;
  const sealed = { ...known, expressions: new WeakMap(), isSealed: true };
  const lifted = await liftWith(sealed, all, context);
  return [...lifted.values()].some((e) => effectsOf(e).changes) ? known : sealed;
}

async function liftWith(
  known: Known,
  functions: readonly object[],
  context: LiftContext,
): Promise<Map<object, Expression>> {
  const expressionOf = (f: object) => generatedFrom(f) ?? known.expressions.get(f);
  const closures = new Closures(loadedModules.get(context.bundle)?.read);
  try {
    // Each round finds the helpers of the functions that the round before has parsed.
    for (;;) {
      const missing = new Set(
        functions.flatMap((f) => (expressionOf(f) ? [] : lift(f, known, closures))),
      );
      if (missing.size === 0) return new Map(functions.map((f) => [f, expressionOf(f)!]));
      await parse([...missing], known, context);
    }
  } finally {
    closures.close();
  }
}

/** Returns the sources that must be parsed first. */
function lift(f: object, known: Known, { lookUp }: Closures): string[] {
  const missing: string[] = [];
  const helpers = new Set<object>();
  const parsed = (each: object) => {
    if (!helpers.has(each) && helpers.size === HELPERS_MAX) return undefined;
    helpers.add(each);
    const text = Function.prototype.toString.call(each);
    if (!known.parsed.has(text)) missing.push(text);
    return known.parsed.get(text) ?? undefined;
  };
  const e =
    parsed(f) || missing.length === 0
      ? evaluateFunction(f, [INPUT, SCOPE], { parsed, lookUp, isSealed: known.isSealed })
      : UNDEFINED;
  if (missing.length > 0) return missing;
  known.expressions.set(f, e);
  const nodes = nodesOf(e);
  for (const node of nodes)
    if (node.kind === "constant" && node !== UNDEFINED) owners.set(node, { f, nodes });
  return [];
}

async function parse(
  texts: readonly string[],
  known: Known,
  { remember, bundle }: LiftContext,
): Promise<void> {
  const isByName = loadedModules.get(bundle)?.read !== undefined;
  const all = await remember(
    `syntax ${isByName} ${bundle.hash} ${JSON.stringify(texts)}`,
    async () => {
      known.parser ??= new (await import("./syntax/parse-functions.ts")).FunctionParser(
        bundle.code,
        isByName,
      );
      return texts.map((text) => known.parser!.parse(text));
    },
  );
  for (const [at, text] of texts.entries()) known.parsed.set(text, all[at]!);
}

/** The function from which a constant comes, and the nodes of its expression. */
export function ownerOf(constant: Expression): Owner | undefined {
  return owners.get(constant);
}

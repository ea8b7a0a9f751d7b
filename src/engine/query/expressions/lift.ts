/**
 * Gives the expression of each user's function. The syntax comes from the cache where possible, and
 * each thread evaluates it with its own captured values.
 */

import process from "node:process";
import { types } from "node:util";
import { WARN } from "../../../api/dataset/nodes.ts";
import { generatedFrom } from "./compile.ts";
import { effectsOf, mayChangeData } from "./effects.ts";
import {
  call,
  constant,
  type Expression,
  INPUT,
  SCOPE,
  sequence,
  UNDEFINED,
  yieldedBy,
} from "./expression.ts";
import { effectsOfReading, forgetReadings } from "./front-end/captured.ts";
import { Closures } from "./front-end/closures.ts";
import type { FieldsAt, Program } from "./front-end/machine.ts";
import { isReplacedMethod } from "./front-end/natives.ts";
import type { ParsedFunction, RecordArgument } from "./front-end/parsed.ts";
import { evaluateFunction } from "./front-end/passes.ts";
import { Snapshot } from "./front-end/snapshot.ts";
import { type LoadedModule, loadedModules } from "./loaded-modules.ts";
import type { FunctionParser } from "./syntax/parse-functions.ts";
import {
  bothUses,
  type FieldUse,
  itemUse,
  NO_EFFECTS,
  NO_USES,
  type TracedUse,
  useAt,
} from "./uses.ts";
import { has, nodesOf, withChildren } from "./walk.ts";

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
  /** Set in a replay, whose functions may have been edited since the plan was made. */
  readonly mayBeEdited?: boolean;
}

interface Known {
  readonly expressions: WeakMap<object, Expression>;
  /** By the source of a function. */
  readonly parsed: Map<string, ParsedFunction | null>;
  readonly isSealed: boolean;
  readonly read: LoadedModule["read"];
  parser?: FunctionParser;
}

/** What a function's expression was made from. */
export interface Origin {
  readonly f: object;
  readonly nodes: readonly Expression[];
  /** The inlined functions, each with the variables that it has captured. */
  readonly captures: ReadonlyMap<object, ReadonlyMap<string, unknown>>;
  readonly hasVarying: boolean;
  /** See `LoadedModule`. It is not known then where the constants come from. */
  readonly isSealed: boolean;
}

/**
 * A "guarded" expression is speculative, and also takes each `Snapshot` for a constant. A "calling"
 * one is exact, and has foreign calls.
 */
type Mode = "exact" | "speculative" | "guarded" | "calling";

type Given = Pick<Program, "fieldsAt" | "isLocal">;

const byBundle = new WeakMap<BundleText, Promise<Known>>();
/** A helper may lead into a large package. */
const HELPERS_MAX = 200;
/** A program may run the same functions in many small queries. */
let withoutModule: Known["parsed"] = new Map();
const KEPT_MAX = 1000;
const SHARED = [UNDEFINED, INPUT, SCOPE];
/** Stands for a function of Sheaf's that has the property `WARN`. */
const ONLY_WARNS: Expression = { kind: "opaque", reason: "", args: [INPUT], effects: NO_EFFECTS };
const origins = new WeakMap<Expression, Origin>();
const speculations = new WeakMap<Expression, Expression>();
const withCalls = new WeakMap<Expression, () => Expression | undefined>();
const byFields = new WeakMap<Expression, LiftByFields>();

/**
 * Gives a speculative expression for records with these fields. It may have opaque parts. See
 * `Program` for `isLocal`.
 */
export type LiftByFields = (fieldsAt: FieldsAt, isLocal?: boolean) => Expression | undefined;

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
  const { isSealed = false, functions, read } = loadedModules.get(context.bundle) ?? {};
  if (withoutModule.size > KEPT_MAX) withoutModule = new Map();
  const parsed = context.bundle.code === "" ? withoutModule : new Map();
  const known: Known = { expressions: new WeakMap(), parsed, isSealed, read };
  const all = functions?.();
  if (all === undefined) return known;
  const sealed: Known = { ...known, expressions: new WeakMap(), isSealed: true };
  const lifted = await liftWith(sealed, all, context);
  return [...lifted.values()].some((e) => effectsOf(e).changes) ? known : sealed;
}

async function liftWith(
  known: Known,
  functions: readonly object[],
  context: LiftContext,
): Promise<Map<object, Expression>> {
  const expressionOf = (f: object) =>
    WARN in f ? ONLY_WARNS : (generatedFrom(f) ?? known.expressions.get(f));
  const closures = new Closures(known.read);
  try {
    // Each round finds the helpers of the functions that the round before has parsed.
    for (;;) {
      forgetReadings();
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
function lift(f: object, known: Known, closures: Closures): string[] {
  let asksForFields = false;
  const fieldsAt = (): undefined => {
    asksForFields = true;
  };
  const liftIn = (mode: Mode, isLocal = false) =>
    evaluate(f, known, closures, mode, { fieldsAt, isLocal });
  const { e, missing, captures, varying } = liftIn("exact");
  if (missing.length > 0) return missing;
  const mode = mayChangeData(e) ? "speculative" : "guarded";
  if (has(e, "opaque")) {
    const speculative = liftIn(mode);
    if (speculative.missing.length > 0) return speculative.missing;
    const isExact = !has(yieldedBy(speculative.e) ?? speculative.e, "opaque");
    if (isExact) speculations.set(e, speculative.e);
    else if ([...varying].some((it) => effectsOfReading(it, [])?.changes)) {
      // A task may know which functions the environment has chosen, but cannot wait for their code.
      const local = liftIn(mode, true);
      if (local.missing.length > 0) return local.missing;
      asksForFields ||= !has(local.e, "opaque");
    }
    withCalls.set(e, () => liftAgain(f, known, "calling", {}));
  }
  if (asksForFields)
    byFields.set(e, (at, isLocal) => liftAgain(f, known, mode, { fieldsAt: at, isLocal }));
  known.expressions.set(f, e);
  const hasVarying = varying.size > 0;
  const origin = { f, nodes: nodesOf(e), captures, hasVarying, isSealed: known.isSealed };
  for (const node of origin.nodes)
    if ((node.kind === "constant" || node === e) && !SHARED.includes(node))
      origins.set(node, origin);
  return [];
}

/** It runs within a task, which cannot wait for the parser. */
function liftAgain(f: object, known: Known, mode: Mode, given: Given): Expression | undefined {
  const closures = new Closures(known.read);
  forgetReadings();
  try {
    const { e, missing } = evaluate(f, known, closures, mode, given);
    return missing.length === 0 ? e : undefined;
  } finally {
    closures.close();
  }
}

function evaluate(f: object, known: Known, closures: Closures, mode: Mode, given: Given) {
  const missing: string[] = [];
  const captures = new Map<object, Map<string, unknown>>();
  const varying = new Set<unknown>();
  const lookUp: Program["lookUp"] = (frame, name) => {
    const found = closures.lookUp(frame, name);
    if (typeof found !== "object") return found;
    captures.get(frame.f)!.set(name, found.value);
    if (frame.parsed.varying.includes(name)) varying.add(found.value);
    return { ...found, source: [[...captures.keys()].indexOf(frame.f), name] };
  };
  const parsed = (each: object) => {
    if (!captures.has(each) && captures.size === HELPERS_MAX) return undefined;
    if (!captures.has(each)) captures.set(each, new Map());
    const text = Function.prototype.toString.call(each);
    if (!known.parsed.has(text)) missing.push(text);
    return known.parsed.get(text) ?? undefined;
  };
  const snapshots = new Map<object | string, Snapshot>();
  const guard = (value: object | string): boolean => {
    // A program may have put an object of its own there, whose reads it could notice.
    if (typeof value === "string" && !isPlainVariable(value)) return false;
    const read = () => (typeof value === "string" ? process.env[value] : value);
    const snapshot = snapshots.has(value) ? undefined : new Snapshot(read);
    if (snapshot?.isCurrent()) snapshots.set(value, snapshot);
    return snapshots.has(value);
  };
  const program: Program = {
    parsed,
    lookUp,
    ...given,
    isSealed: known.isSealed,
    isSpeculative: mode === "speculative" || mode === "guarded",
    keepsCalls: mode === "calling",
    guard: mode === "guarded" ? guard : undefined,
  };
  const e =
    parsed(f) || missing.length === 0 ? evaluateFunction(f, [INPUT, SCOPE], program) : UNDEFINED;
  return { e: guardedBy([...snapshots.values()], e), missing, captures, varying };
}

function isPlainVariable(name: string): boolean {
  return !types.isProxy(process.env) && !Object.getOwnPropertyDescriptor(process.env, name)?.get;
}

function guardedBy(snapshots: readonly Snapshot[], e: Expression): Expression {
  const guards = snapshots.map((it) => call("requireCurrent", constant(it)));
  const list = yieldedBy(e);
  return list ? withChildren(e, [sequence(guards, list)]) : sequence(guards, e);
}

async function parse(
  texts: readonly string[],
  known: Known,
  { remember, bundle }: LiftContext,
): Promise<void> {
  const isByName = known.read !== undefined;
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

export async function tracedUseOf(
  f: object,
  context: LiftContext,
  given: RecordArgument = "all",
): Promise<TracedUse> {
  const [known, text] = [await knownOf(context), Function.prototype.toString.call(f)];
  if (!known.parsed.has(text)) await parse([text], known, context);
  const parsed = known.parsed.get(text);
  if (!parsed) return () => "kept";
  const { touched, kept, asked, globals, results, overridden, lists, assignsOrCopies, merges } =
    parsed.tracedUses[given];
  if (merges && given !== "first") return () => "kept";
  const closures = new Closures(known.read);
  try {
    const frame = { f, parsed, locals: new Map(), outer: undefined, isExact: true };
    if (globals.some((name) => closures.lookUp(frame, name) !== "global")) return () => "kept";
  } finally {
    closures.close();
  }
  const uses = [...touched.map((it) => useAt(it, NO_USES)), ...kept.map((it) => useAt(it, "kept"))];
  const own = uses.reduce<FieldUse | undefined>(bothUses, NO_USES)!;
  const useOf = (wanted: FieldUse): FieldUse =>
    results.reduce((all, { path, isList }) => {
      const use = (isList ? itemUse(wanted) : wanted) ?? NO_USES;
      return bothUses(all, useAt(path, typeof use === "object" ? use : "kept"))!;
    }, own);
  const passesOn =
    own !== "kept" &&
    !assignsOrCopies &&
    results.some(({ path, isList }) => isList && path.length === 0);
  return Object.assign(useOf, {
    passesOnExcept: passesOn ? overridden : undefined,
    asked: asked.length > 0 && Reflect.ownKeys(Date.prototype).some(isReplacedMethod) ? [] : asked,
    lists,
    assignsOrCopies,
    merges,
  });
}

/** For a constant, or for the whole expression of a function. */
export function originOf(e: Expression): Origin | undefined {
  return origins.get(e);
}

/** For the whole expression of an opaque function; see `front-end/machine.ts`. */
export function speculationOf(e: Expression): Expression | undefined {
  return speculations.get(e);
}

/** For the whole expression of a function that goes through the fields of its record. */
export function liftByFieldsOf(e: Expression): LiftByFields | undefined {
  return byFields.get(e);
}

/** For the whole expression of an opaque function; see `front-end/foreign-calls.ts`. */
export function liftWithCallsOf(e: Expression): (() => Expression | undefined) | undefined {
  return withCalls.get(e);
}

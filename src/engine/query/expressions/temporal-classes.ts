/** Tells which class of `Temporal` the value of an expression has. */

import type { Expression } from "./expression.ts";
import {
  classOfValue,
  isTemporalClass,
  TEMPORAL_MEMBER,
  TEMPORAL_METHODS,
  type TemporalClass,
} from "./temporal-members.ts";
import { TEMPORAL } from "./value-type.ts";
import { isMissing } from "./walk.ts";

/** Of the states of loops that have one class in all turns, and of the values of columns. */
export const assumedClasses: WeakMap<Expression, TemporalClass> = new WeakMap();

const known = new WeakMap<Expression, TemporalClass | undefined>();

/** Set if the value has this class, or is missing. */
export function temporalClassOf(e: Expression): TemporalClass | undefined {
  if (e.kind === "constant") return classOfValue(e.value);
  if (assumedClasses.has(e)) return assumedClasses.get(e);
  if (e.kind !== "call" && e.kind !== "operator" && e.kind !== "sequence") return undefined;
  if (!known.has(e)) known.set(e, e.kind === "call" ? classOfCall(e.name, e.args) : classOfAll(e));
  return known.get(e);
}

/** The operands of which one is the value of `e`. None for any other expression. */
function alternativesOf(e: Expression): readonly Expression[] {
  if (e.kind === "sequence") return e.args.slice(-1);
  return e.kind === "operator" && /^(\?:|\?\?|\|\|)$/.test(e.name) ? e.args.slice(-2) : [];
}

/** Whether it is null or undefined, if it has a value at all. */
export function isAlwaysMissing(e: Expression): boolean {
  const all = alternativesOf(e);
  return all.length > 0 ? all.every(isAlwaysMissing) : isMissing(e) || e.kind === "throw";
}

function classOfAll(e: Expression): TemporalClass | undefined {
  const present = alternativesOf(e).filter((it) => !isAlwaysMissing(it));
  const [first, second = first] = present.map((it) => temporalClassOf(it) ?? "other");
  return first === second && first !== "other" ? first : undefined;
}

function classOfCall(name: string, [receiver]: readonly Expression[]): TemporalClass | undefined {
  if (name === "toTemporalInstant") return "Instant";
  const member = temporalMemberOf(name);
  if (member !== undefined && TEMPORAL_METHODS.get(member) !== TEMPORAL) return undefined;
  if (member === "until" || member === "since") return "Duration";
  if (member !== undefined && !member.startsWith("to")) return temporalClassOf(receiver!);
  const [, made = ""] =
    /^(?:new Temporal\.|Temporal\.(?=\w+\.from)|Temporal#to)(\w+?)(?:ISO|\.\w+)?$/.exec(name) ?? [];
  return isTemporalClass(made) ? made : undefined;
}

/** `add` for the call "Temporal#add". */
export function temporalMemberOf(name: string): string | undefined {
  return name.startsWith(TEMPORAL_MEMBER) ? name.slice(TEMPORAL_MEMBER.length) : undefined;
}

/**
 * Reads a field of the record by a computed name, as in `row[isNet ? "net" : "gross"]` or
 * `row[COLUMNS[row.kind]]`. It becomes a choice among columns, so no record is made.
 */

import type { Expression } from "../expression.ts";
import { has, isConditional, pathOf } from "../walk.ts";
import { choiceByName } from "./choices.ts";
import { type Machine, noLocals, type Value } from "./machine.ts";

/** The time to compile a choice grows faster than its size. */
const [NAMES_MAX, ALL_NAMES_MAX] = [32, 64];
const namesSoFar = new WeakMap<Machine, number>();

/**
 * Undefined unless the key chooses among constants, or a task knows the names of the fields. Asking
 * for these makes each task lift the function again, with its own varying constants.
 */
export function chosenField(machine: Machine, of: Expression, key: Expression): Value | undefined {
  const path = pathOf(of);
  if (path === undefined) return undefined;
  if (isChoiceOfNames(key) && !has(key, "opaque", "count")) return fieldAt(machine, of, key);
  // Below the record and the sides of a pair, a loop's key is mostly the index of a list.
  if (has(key, "variable") && !path.every((name) => /^\d$/.test(name))) return undefined;
  const record = machine.spelt(of);
  if (!machine.isLocal || record.kind !== "object" || record.parts.length > NAMES_MAX)
    return undefined;
  namesSoFar.set(machine, (namesSoFar.get(machine) ?? 0) + record.parts.length);
  if (namesSoFar.get(machine)! > ALL_NAMES_MAX) return undefined;
  const entries = record.parts.map(({ name, value }) => [name!, () => value] as const);
  return choiceByName(machine, key, entries, "Object");
}

function isChoiceOfNames(e: Expression): boolean {
  const isName = (it: Expression) =>
    it.kind === "constant" ? typeof it.value === "string" && !it.source : isChoiceOfNames(it);
  return isConditional(e) && e.args.slice(1).every(isName);
}

function fieldAt(machine: Machine, of: Expression, key: Expression): Value {
  if (!isConditional(key)) return machine.member(of, key);
  const side = (at: number) => () => fieldAt(machine, of, key.args[at]!);
  return machine.branch(key.args[0]!, noLocals(), side(1), side(2));
}

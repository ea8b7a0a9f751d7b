/** What tests show about values, and how that narrows their types, for `typing.ts`. */

import type { Expression } from "./expression.ts";
import {
  BIGINT,
  BOOLEAN,
  mayBeNull,
  NUMBER,
  nullable,
  STRING,
  type ValueType,
} from "./value-type.ts";
import { isMissing, isSame } from "./walk.ts";

/** What a test has shown about a value. */
export type Fact = readonly [of: Expression, is: "present" | "defined" | "not null" | ValueType];

export function isSameValue(a: Expression, b: Expression): boolean {
  return a.kind === "field" && b.kind === "field"
    ? a.name === b.name && isSameValue(a.of, b.of)
    : isSame(a, b);
}

export function narrowed(type: ValueType, facts: readonly Fact[]): ValueType {
  // A getter may give another value each time.
  if (facts.length === 0 || type.kind === "any") return type;
  const all = facts.map(([, is]) => is);
  const isPresent =
    all.includes("present") ||
    (all.includes("defined") && (all.includes("not null") || !mayBeNull(type)));
  return all.find((is) => typeof is === "object") ?? (isPresent ? nullable(type, false) : type);
}

/** What follows if `test` is truthy, or if it is not. */
export function factsOf(test: Expression, holds: boolean): Fact[] {
  if (test.kind === "sequence") return factsOf(test.args.at(-1)!, holds);
  if (test.kind !== "operator" || test.name === "[]")
    return holds ? withOwners(test, "present") : [];
  const { name, args } = test;
  if (name === "!") return factsOf(args[0]!, !holds);
  if (name === (holds ? "&&" : "||")) return args.flatMap((it) => factsOf(it, holds));
  if (!/^[=!]==?$/.test(name)) return [];
  const [value, other] = (args[0]!.kind === "constant" ? args.toReversed() : args) as [
    Expression,
    Expression,
  ];
  if (other.kind !== "constant" || other.source) return [];
  if (isMissing(other) === (name.startsWith("=") === holds)) return [];
  if (value.kind === "operator" && value.name === "typeof") {
    const type = [NUMBER, STRING, BOOLEAN, BIGINT].find(({ kind }) => kind === other.value);
    return type ? withOwners(value.args[0]!, type) : [];
  }
  if (!isMissing(other) || name.length === 2) return withOwners(value, "present");
  return other.value === null ? [[value, "not null"]] : withOwners(value, "defined");
}

function withOwners(e: Expression, is: Fact[1]): Fact[] {
  return [[e, is], ...(e.kind === "field" ? withOwners(e.of, "present") : [])];
}

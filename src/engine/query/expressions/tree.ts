/**
 * What the optimizer does with expressions: it composes and simplifies them, and asks what may
 * move.
 */

import {
  constant,
  type Expression,
  type ExpressionOf,
  operator,
  sequence,
  UNDEFINED,
} from "./expression.ts";
import { isLengthOfLoop, mayNotEnd } from "./loops.ts";
import { SELECTS } from "./standard.ts";
import { type Inference, infer, typeOf } from "./typing.ts";
import { ANY, isOwnIfPresent, isPrimitive, isSureField, type ValueType } from "./value-type.ts";
import {
  childrenOf,
  earlierValues,
  field,
  has,
  isConstant as is,
  isMissing,
  isNewObject,
  isSame,
  isVarying,
  nodesOf,
  pathOf,
  sharedObjects,
  transform,
} from "./walk.ts";

export { childrenOf, field, isSame, pathOf, pathsOf, withChildren } from "./walk.ts";

/**
 * `e` applied to the value of `input`, which reads a record of `inputType`. Parts of `input` that
 * `e` does not use are dropped, even if they may fail.
 */
export function substitute(e: Expression, input: Expression, inputType: ValueType): Expression {
  const value = simplify(input, inputType);
  const composed = transform(e, (it, original) => {
    if (it.kind === "input") return value;
    // `input` may have the same loop, which may then be within its own body.
    if (it.kind === "variable") return { ...it };
    const of = withoutSteps(childrenOf(it)[0] ?? it);
    if (of.kind !== "array" && of.kind !== "object") return it;
    // The parts of a literal of `e` itself may fail as before.
    if (withoutSteps(childrenOf(original)[0] ?? original).kind === of.kind) return it;
    if (it.kind === "field") return partOf(of, it.name, inputType) ?? it;
    return it.kind === "check" && (it.name === "present" || of.kind === "array") ? UNDEFINED : it;
  });
  return simplify(composed, inputType);
}

function withoutSteps(e: Expression): Expression {
  return e.kind === "sequence" && !has(e, "opaque", "count", "throw") && !loopsNeedSteps(e)
    ? withoutSteps(e.args.at(-1)!)
    : e;
}

/** The field of a literal; undefined if it is not certain which part has it. */
export function partOf(
  of: ExpressionOf<"array" | "object">,
  name: string,
  inputType: ValueType,
): Expression | undefined {
  if (of.kind === "array")
    return /^(0|[1-9]\d*)$/.test(name) ? (of.args[Number(name)] ?? UNDEFINED) : undefined;
  let optional: Expression | undefined;
  for (const part of of.parts.toReversed()) {
    const { name: own, value, except } = part;
    if (own === name) return optional ? undefined : value;
    if (own !== undefined || except?.includes(name) || isMissing(value)) continue;
    if (part === of.parts[0] && !optional && isChoiceOfLiterals(value))
      return ofChoice(value, (it) =>
        partOf({ kind: "object", parts: [{ value: it }] }, name, inputType),
      );
    const type = typeOf(value, inputType);
    const isUnknown = type.kind !== "object" || (type.isOpen && !type.fields.has(name));
    if (!isUnknown && !type.fields.has(name)) continue;
    if (optional || (isUnknown && !isOwnIfPresent(type, name))) return undefined;
    if (value.kind === "object" && isSureField(type, name)) return partOf(value, name, inputType);
    if (!type.isNullable && isSureField(type, name)) return field(value, name);
    optional = { kind: "field", of: value, name, ...(type.isNullable && { isOptional: true }) };
  }
  return name in Object.prototype ? undefined : (optional ?? UNDEFINED);
}

function isChoiceOfLiterals(e: Expression): e is ExpressionOf<"operator"> & { name: "?:" } {
  const isLiteral = (it: Expression) => it.kind === "object" || isChoiceOfLiterals(it);
  return e.kind === "operator" && e.name === "?:" && e.args.slice(1).some(isLiteral);
}

function ofChoice(
  { args: [test, ...sides] }: ExpressionOf<"operator">,
  find: (side: Expression) => Expression | undefined,
): Expression | undefined {
  const [yes, no] = sides.map(find);
  if (!yes || !no) return undefined;
  return pathOf(yes) && isSame(yes, no) ? yes : operator("?:", test!, yes, no);
}

/** As `partOf`, for a record that is one of several, none of which is missing. */
function chosenPartOf(of: Expression, name: string, inputType: ValueType): Expression | undefined {
  if (isChoiceOfLiterals(of)) return ofChoice(of, (it) => chosenPartOf(it, name, inputType));
  if (of.kind === "object" || of.kind === "array") return partOf(of, name, inputType);
  return pathOf(of) && field(of, name);
}

/**
 * The same values and failures, without needless steps, and with `&&` and `||` for early returns.
 */
export function simplify(root: Expression, inputType: ValueType, scopeType = ANY): Expression {
  if (isPlainPath(root)) return root;
  const { failing, types } = infer(root, inputType, scopeType);
  const kept = keptValues(root, types);
  const hasOpaque = has(root, "opaque");
  const isBoolean: IsBoolean = (e) => {
    const type = types.get(e) ?? typeOf(e, hasOpaque ? ANY : inputType);
    return type.kind === "boolean" && !type.isNullable;
  };
  return transform(root, (e, original) => {
    const before = childrenOf(original);
    const first = before[0] && types.get(before[0]);
    if (e.kind === "field") {
      const isLiteral = e.of.kind === "object" || e.of.kind === "array" || isChoiceOfLiterals(e.of);
      const part =
        isLiteral && !hasOpaque && !failing.has(original) && !first!.isNullable
          ? chosenPartOf(e.of, e.name, inputType)
          : undefined;
      const isPresent = e.isOptional && !first!.isNullable && !nodesOf(e).some(isVarying);
      return part ?? (isPresent ? field(e.of, e.name) : e);
    }
    const typeTest = hasOpaque || failing.has(original) ? undefined : typeTestOf(original, types);
    if (typeTest) return typeTest;
    if (e.kind === "operator" && e.name === "&&" && is(e.args[0]!, false)) return e.args[0]!;
    const test = e.kind === "operator" && e.name === "?:" ? e.args[0]! : undefined;
    if (test && (is(test, true) || is(test, false))) return childrenOf(e)[is(test, true) ? 1 : 2]!;
    if (test && e.kind === "operator" && !has(e, "count")) return asLogical(e, isBoolean);
    if (isNot(e) && isNot(e.args[0]!)) return negation(e.args[0], isBoolean);
    if (e.kind !== "sequence") return e;
    const value = e.args.at(-1)!;
    const isNeeded = (step: Expression, at: number) =>
      nodesOf(before[at]!).some((it) => kept.has(it)) ||
      (failing.has(before[at]!) && (has(step, "opaque", "count") || !evaluates(value, step)));
    return sequence(e.args.slice(0, -1).filter(isNeeded), value);
  });
}

/** Whether a loop uses a list or an object that it would make in each turn without the steps. */
export function loopsNeedSteps(root: Expression): boolean {
  return earlierValues(root).some(
    ({ value }) =>
      value.kind === "loop" ||
      isNewObject(value) ||
      (value.kind === "call" && value.name === "slice"),
  );
}

/** What its step must make: a shared object, or what a later loop would compute in each turn. */
export function keptValues(root: Expression, types: Inference["types"]): Set<Expression> {
  const kept = sharedObjects(root);
  for (const { user, value } of earlierValues(root)) {
    const isMade = value.kind === "call" && !isPrimitive(types.get(value) ?? ANY);
    if ((isMade || value.kind === "loop") && !isLengthOfLoop(user)) kept.add(value);
  }
  return kept;
}

/** For `typeof field === "name"` and `instanceof Date`, if a present field has one type. */
function typeTestOf(e: Expression, types: Inference["types"]): Expression | undefined {
  if (e.kind === "call" && e.name === "isDate" && pathOf(e.args[0]!)) {
    const type = types.get(e.args[0]!);
    return type && isPrimitive(type.nonNull ?? type) ? constant(false) : undefined;
  }
  if (e.kind !== "operator" || !/^[=!]==?$/.test(e.name)) return undefined;
  const [asked, name] = e.args as [Expression, Expression];
  const value = asked.kind === "operator" && asked.name === "typeof" ? asked.args[0]! : undefined;
  const type = value && pathOf(value) && types.get(value);
  if (!type || name.kind !== "constant" || isVarying(name)) return undefined;
  const [{ kind }, primitive] = [type.nonNull ?? type, /^(number|bigint|string|boolean)$/];
  if (typeof name.value !== "string" || !primitive.test(name.value)) return undefined;
  if (kind !== "date" && !primitive.test(kind)) return undefined;
  const isEqual = e.name[0] === "=";
  if (kind !== name.value || !type.isNullable) return constant((kind === name.value) === isEqual);
  return operator(isEqual ? "!=" : "==", value, constant(null));
}

/** Most keys are such paths, in which there is nothing to simplify. */
function isPlainPath(e: Expression): boolean {
  return e.kind === "input" || (e.kind === "field" && !e.isOptional && isPlainPath(e.of));
}

function isNot(e: Expression): e is ExpressionOf<"operator"> & { name: "!" } {
  return e.kind === "operator" && e.name === "!";
}

/** Whether `e` fails wherever `step` does. */
function evaluates(e: Expression, step: Expression): boolean {
  if (e === step) return true;
  const checked = step.kind === "check" && step.name === "present" ? step.args[0] : undefined;
  if (checked && e.kind === "field" && !e.isOptional && isSame(e.of, checked)) return true;
  const selects = e.kind === "loop" || (e.kind === "operator" && SELECTS.test(e.name));
  const certain = selects ? e.args.slice(0, 1) : childrenOf(e);
  return e.kind !== "orTrue" && certain.some((it) => evaluates(it, step));
}

type IsBoolean = (e: Expression) => boolean;

function asLogical(e: ExpressionOf<"operator">, isBoolean: IsBoolean): Expression {
  const not = (it: Expression) => negation(it, isBoolean);
  const [test, yes, no] = e.args as [Expression, Expression, Expression];
  if (is(yes, false)) return is(no, true) ? not(test) : operator("&&", not(test), no);
  if (is(no, true)) return operator("||", not(test), yes);
  const truth = isBoolean(test) ? test : not(not(test));
  if (is(yes, true)) return is(no, false) ? truth : operator("||", truth, no);
  return is(no, false) ? operator("&&", truth, yes) : e;
}

/** `!(a < b)` stays, because of NaN. */
function negation(e: Expression, isBoolean: IsBoolean): Expression {
  if (e.kind !== "operator") return operator("!", e);
  const { name, args } = e;
  if (name === "||") return operator("&&", ...args.map((it) => negation(it, isBoolean)));
  if (/^[=!]==?$/.test(name))
    return operator((name[0] === "=" ? "!" : "=") + name.slice(1), ...args);
  return name === "!" && isBoolean(args[0]!) ? args[0]! : operator("!", e);
}

/**
 * Whether it is deterministic, and may be evaluated for any record, any number of times. Without
 * `inputType`, the caller vouches that records are plain data, and are arrays where they are
 * destructured as such.
 */
export function isMovable(e: Expression, inputType?: ValueType): boolean {
  if (has(e, "opaque", "count", "throw", "scope") || mayNotEnd(e)) return false;
  const inference = inputType && infer(e, inputType);
  return !inference?.hasHiddenCode && !inference?.assumesArray;
}

/** Whether it cannot change its record. */
export function isReadOnly(e: Expression, inputType: ValueType): boolean {
  return infer(e, inputType).changeable.length === 0;
}

/** Reads and binds variables, also by destructuring. */

import type { ArrayPattern, Node, ObjectPattern } from "@babel/types";
import {
  CHANGES_OBJECT,
  call,
  constant,
  type Expression,
  isObject,
  operator,
  type Property,
  resultOf,
  type Source,
  UNDEFINED,
} from "../expression.ts";
import { globalNamed, isMethod, SELECTS, SIGNATURES, STANDARD_GLOBALS } from "../standard.ts";
import { ANY_EFFECTS, NO_EFFECTS, type Path, READS, READS_ACTIVE } from "../uses.ts";
import { field, has } from "../walk.ts";
import { effectsOfReading, isClass } from "./captured.ts";
import { referenceTo } from "./foreign-calls.ts";
import {
  type Frame,
  isExpression,
  type Machine,
  type Program,
  Unreadable,
  type Value,
} from "./machine.ts";
import { addEntry, changeDraft } from "./object-drafts.ts";
import type { FieldTarget, Name } from "./parsed.ts";

export function read(
  { build, foreign }: Machine,
  program: Program,
  { name, local }: Name,
  frame: Frame,
): Value {
  if (local?.isShared) return build.opaque(`assigns "${name}", which an inner function uses`, []);
  if (local?.isAssigned && !frame.isExact) return build.opaque("", []);
  if (local) {
    for (let at: Frame | undefined = frame; at; at = at.outer)
      if (at.locals.has(local.id)) return at.locals.get(local.id)!;
    throw new Unreadable(`may use "${name}" before it has a value`);
  }
  const found = name === "undefined" ? "global" : program.lookUp(frame, name);
  if (found === "global") {
    if (/^(undefined|NaN|Infinity)$/.test(name)) return constant(globalNamed(name));
    if (STANDARD_GLOBALS.has(name) || /^(process|console|\w+(8|16|32|64)Array)$/.test(name))
      return { kind: "standard", name };
    if (name === "structuredClone" && program.isSpeculative) return { kind: "standard", name };
    if (foreign && name in globalThis) return build.step(field(referenceTo(globalThis), name));
  }
  if (typeof found !== "object") return build.opaque(`uses "${name}"`, [], READS_ACTIVE);
  if (program.isSealed) return captured(name, found.value, []);
  const { fixed, imported, varying } = frame.parsed;
  const source = varying.includes(name) && !program.isLocal ? found.source : undefined;
  // Another thread may have chosen another function.
  const isChosen = source && typeof found.value === "function" && !isClass(found.value);
  if (Object.hasOwn(fixed, name) && !isChosen) {
    const changeable = isGuarded(program, found.value, fixed[name]!) ? [] : fixed[name]!;
    return captured(name, found.value, changeable, source);
  }
  if (foreign && (Object.hasOwn(fixed, name) || imported.includes(name)))
    return referenceTo(found.value);
  if (typeof found.value === "function")
    return build.opaque(`calls "${name}", whose code is not followed`, [], ANY_EFFECTS);
  // A variable without a value is about to get any.
  const effects = found.value == null ? READS_ACTIVE : (effectsOfReading(found.value, []) ?? READS);
  return build.opaque(`reads "${name}", which may change`, [], effects);
}

function isGuarded({ guard }: Program, value: unknown, changeable: readonly Path[]): boolean {
  if (guard === undefined || effectsOfReading(value, changeable) !== READS) return false;
  return effectsOfReading(value, []) === undefined && guard(value as object);
}

export function captured(
  name: string,
  value: unknown,
  changeable: readonly Path[],
  source?: Source,
): Value {
  if (source && effectsOfReading(value, changeable) === undefined)
    return { kind: "constant", value, source };
  if (!isObject(value)) return constant(value);
  const standard = typeof value === "function" && standardNameOf(value);
  return standard
    ? { kind: "standard", name: standard.replace("new ", "") }
    : { kind: "captured", name, value, changeable, source };
}

/** A helper is looked up at each call that is inlined. */
const standardNames = new WeakMap<object, string | undefined>();

function standardNameOf(f: object): string | undefined {
  // The first look at `Temporal` takes half a millisecond.
  const mayBe = (name: string) =>
    !name.includes("Temporal.") || Function.prototype.toString.call(f).includes("[native code]");
  const isIt = (name: string) => !isMethod(name) && mayBe(name) && globalNamed(name) === f;
  if (!standardNames.has(f)) standardNames.set(f, [...SIGNATURES.keys()].find(isIt));
  return standardNames.get(f);
}

/** The key of a member or of a property. */
export function keyOf(machine: Machine, key: Node, isComputed: boolean, frame: Frame): Expression {
  return key.type === "Identifier" && !isComputed
    ? constant(key.name)
    : machine.expression(key, frame);
}

export function nameIn(key: Expression): string | undefined {
  return key.kind === "constant" && !key.source && /^(string|number)$/.test(typeof key.value)
    ? String(key.value)
    : undefined;
}

/** Undefined if it is not known, or if assigning it would set the prototype. */
function fieldNameIn(key: Expression): string | undefined {
  return nameIn(key) === "__proto__" ? undefined : nameIn(key);
}

/** Declares or assigns. */
export function bind(machine: Machine, target: Node, value: Value, frame: Frame): void {
  const { build } = machine;
  if (isExpression(value)) build.step(value);
  switch (target.type) {
    case "Identifier": {
      const { name, local } = target as Name;
      if (local?.isConstant && local.isAssigned)
        throw new Unreadable(`assigns the constant "${name}"`);
      if (!local)
        build.step(build.opaque(`assigns "${name}"`, [machine.settle(value)], ANY_EFFECTS));
      else if (!local.isAssigned) frame.locals.set(local.id, value);
      else if (frame.isExact && !local.isShared)
        frame.locals.set(local.id, build.step(machine.settle(value)));
      else build.step(build.opaque("", [machine.settle(value)]));
      return;
    }
    case "AssignmentPattern": {
      if (value.kind === "choice") return bind(machine, target, machine.settle(value), frame);
      const isMissing =
        isExpression(value) && value.kind !== "object" && value.kind !== "array"
          ? build.make(operator("===", value, UNDEFINED))
          : constant(false);
      const given = machine.branch(
        isMissing,
        frame,
        () => machine.value(target.right, frame),
        () => value,
      );
      return bind(machine, target.left, given, frame);
    }
    case "ArrayPattern":
      return bindItems(machine, target, value, frame);
    case "ObjectPattern":
      return bindProperties(machine, target, value, frame);
    case "MemberExpression":
    case "OptionalMemberExpression": {
      const { self } = frame;
      if ((target as FieldTarget).isField && frame.isExact && self?.kind === "instance")
        return void self.fields.set(
          nameIn(keyOf(machine, target.property, target.computed, frame))!,
          value,
        );
      const owner = machine.expression(target.object, frame);
      const [key, stored] = [
        keyOf(machine, target.property, target.computed, frame),
        machine.settle(value),
      ];
      const name = fieldNameIn(key);
      const assign = (parts: readonly Property[]) => [...parts, { name: name!, value: stored }];
      if (name !== undefined && changeDraft(machine, frame, [target.object, target], assign))
        return;
      const args = [owner, key, stored];
      if (addEntry(machine, frame, target.object, args)) return;
      build.step(
        build.opaque(CHANGES_OBJECT, args, build.own.has(owner) ? NO_EFFECTS : ANY_EFFECTS),
      );
      return;
    }
    default:
      throw new Unreadable("has syntax that is not followed");
  }
}

/** `delete target` */
export function remove(machine: Machine, target: Node, frame: Frame): Value {
  if (target.type === "MemberExpression" && (target.object as Name).local?.isDraft) {
    const name = fieldNameIn(keyOf(machine, target.property, target.computed, frame));
    const omit = (parts: readonly Property[]) => [
      { value: { kind: "object", parts } as const, except: [name!] },
    ];
    if (name !== undefined && changeDraft(machine, frame, [target.object, target], omit))
      return constant(true);
  }
  bind(machine, target, UNDEFINED, frame);
  return machine.build.opaque("", []);
}

/** With `knowsCount`, the function gets no more than `args`. */
export function bindParameters(
  machine: Machine,
  params: readonly Node[],
  args: readonly Value[],
  frame: Frame,
  knowsCount: boolean,
): void {
  const { build } = machine;
  for (const arg of args) if (isExpression(arg)) build.step(arg);
  for (const [at, param] of params.entries()) {
    if (param.type !== "RestElement") {
      bind(machine, param, args[at] ?? UNDEFINED, frame);
      continue;
    }
    const rest = args.slice(at).map((it) => machine.settle(it));
    const list = knowsCount
      ? build.make({ kind: "array", args: rest }, param)
      : build.opaque("", rest);
    bind(machine, param.argument, list, frame);
  }
}

function bindItems(machine: Machine, { elements }: ArrayPattern, value: Value, frame: Frame): void {
  const { build } = machine;
  const items = machine.itemsOf(value);
  const list = items ? value : machine.settle(value);
  if (!items) build.step({ kind: "check", name: "array", args: [machine.settle(list)] });
  if (!items && isOtherIterable(machine, machine.settle(list)))
    throw new Unreadable("destructures what is no array");
  for (const [at, part] of elements.entries()) {
    if (part?.type === "RestElement")
      bind(machine, part.argument, restOf(machine, machine.settle(list), at, part), frame);
    else if (part)
      bind(
        machine,
        part,
        items ? (items[at] ?? UNDEFINED) : machine.member(list, constant(at)),
        frame,
      );
  }
}

/** Whether it may be a known string, set or map, whose items are not its properties. */
function isOtherIterable(machine: Machine, given: Expression): boolean {
  const e = resultOf(given);
  if (e.kind === "operator" && SELECTS.test(e.name))
    return e.args.slice(-2).some((it) => isOtherIterable(machine, it));
  const { value } = (e.kind === "constant" ? e : machine.build.known(e)) ?? {};
  return value != null && value !== "" && !Array.isArray(value);
}

function restOf({ build }: Machine, list: Expression, first: number, maker: Node): Expression {
  return has(list, "opaque", "scope")
    ? build.owned(build.opaque("takes the rest of an array", [list]))
    : build.make(call("rest", list, constant(first)), maker);
}

function bindProperties(
  machine: Machine,
  { properties }: ObjectPattern,
  value: Value,
  frame: Frame,
): void {
  const { build } = machine;
  // Otherwise, reading the first property is the check.
  if ((isExpression(value) || value.kind === "choice") && properties[0]?.type !== "ObjectProperty")
    build.step({ kind: "check", name: "present", args: [machine.settle(value)] });
  const names: (string | undefined)[] = [];
  for (const part of properties) {
    if (part.type === "ObjectProperty") {
      const key = keyOf(machine, part.key, part.computed, frame);
      names.push(nameIn(key));
      bind(machine, part.value, machine.member(value, key), frame);
      continue;
    }
    const [whole, except] = [machine.settle(value), names.filter((it) => it !== undefined)];
    const rest =
      except.length < names.length
        ? build.opaque("takes the rest after a computed property name", [whole])
        : build.make({ kind: "object", parts: [{ value: whole, except }] }, part);
    bind(machine, part.argument, rest, frame);
  }
}

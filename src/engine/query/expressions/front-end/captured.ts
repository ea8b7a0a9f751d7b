/**
 * Decides whether a value that a function has captured is a constant: plain data, of which the
 * escape analysis has found no part that may change.
 */

import { types } from "node:util";
import { contentsOf } from "../../../../base/contents.ts";
import { Decimal } from "../../../../types/decimal.ts";
import { isObject, type Source } from "../expression.ts";
import { isFormatter } from "../quick/locales.ts";
import { classOfValue } from "../temporal-members.ts";
import { ANY_EFFECTS, type Effects, type Path, READS, READS_ACTIVE } from "../uses.ts";
import { ANY_KEY, below, belowExcept, MAP_KEY, MAP_VALUE, OWN_CLASS } from "./changeable.ts";
import { isTemporalNative } from "./natives.ts";

/** An object or a function from outside. `name` is how the code reaches it. */
export interface Captured {
  readonly kind: "captured";
  readonly name: string;
  readonly value: object;
  readonly changeable: readonly Path[];
  /** Set if it is varying. */
  readonly source?: Source | undefined;
}

const DEPTH_MAX = 8;
/** Each thread checks a constant, so a larger one is read as the function does it. */
const OBJECTS_MAX = 50_000;

/** Whether it is a decimal or a value of `Temporal`, which no method changes. */
function isImmutable(value: object, isNative = isTemporalNative): boolean {
  if (classOfValue(value)) return isNative();
  return !types.isProxy(value) && Object.getPrototypeOf(value) === Decimal.prototype;
}

function isPattern(value: object): value is RegExp {
  const isPlain = types.isRegExp(value) && Object.getPrototypeOf(value) === RegExp.prototype;
  return isPlain && Reflect.ownKeys(value).length === 1;
}

/** Whether the object's own properties stay as they are. */
function keepsProperties({ value, changeable }: Captured): boolean {
  const usesThis = (it: unknown) =>
    typeof it === "function" &&
    /\b(this|super)\b|\[native code]/.test(Function.prototype.toString.call(it));
  const contents = types.isTypedArray(value) ? undefined : contentsOf(value);
  if (contents === undefined || contents.some(usesThis)) return false;
  const isRecord = Object.getPrototypeOf(value) === Object.prototype;
  if (Object.isFrozen(value) && (isRecord || Array.isArray(value))) return true;
  // A plain object has no method that changes it.
  return changeable.every(([key]) => key !== undefined && (isRecord || !key.endsWith("()")));
}

/** Of a class whose code the escape analysis has seen: the members, also those of an instance. */
function membersOf({ value, changeable }: Captured): PropertyDescriptorMap | undefined {
  const keys = changeable.map(([key]) => key);
  if (!keys.includes(OWN_CLASS) || keys.includes(undefined) || types.isProxy(value))
    return undefined;
  const prototypes = typeof value === "function" ? [] : prototypesOf(value).reverse();
  const members: PropertyDescriptorMap = Object.assign(
    {},
    ...[...prototypes, value].map(Object.getOwnPropertyDescriptors),
  );
  const owners = typeof value === "function" ? [value] : prototypes.map((it) => it.constructor);
  const textOf = (f: unknown) => Function.prototype.toString.call(f);
  const text = isClass(owners[0]) ? owners.map(textOf).join() : undefined;
  // A function from elsewhere might change it through `this`.
  const isSeen = (it: unknown) => typeof it !== "function" || text?.includes(textOf(it));
  const isOwn = (key = "") => !key.endsWith("()") || Object.hasOwn(members, key.slice(0, -2));
  const areSeen = Object.values(members).every((it) => isSeen(it.value));
  return text && areSeen && keys.every(isOwn) ? members : undefined;
}

/** From the nearest, without that of all objects. */
export function prototypesOf(value: object): object[] {
  const next: object | null = Object.getPrototypeOf(value);
  return next === null || next === Object.prototype ? [] : [next, ...prototypesOf(next)];
}

/** Those of its prototype, if it is such a class, and they stay as they are. */
export function instanceMembersOf(of: Captured): PropertyDescriptorMap | undefined {
  const mayChange = of.changeable.some(([key]) => key === ANY_KEY || key === "prototype");
  if (of.source || mayChange || !isClass(of.value) || membersOf(of) === undefined) return undefined;
  return Object.getOwnPropertyDescriptors<object>(Reflect.get(of.value, "prototype"));
}

export function isClass(value: unknown): boolean {
  return (
    typeof value === "function" &&
    Object.getOwnPropertyDescriptor(value, "prototype")?.writable === false &&
    Object.getPrototypeOf(value) === Function.prototype
  );
}

/** An own property of an object or an array, or a member of a class; undefined if it may change. */
export function propertyOf(
  of: Captured,
  name: string,
): { value: unknown; changeable: Path[] } | undefined {
  const members = membersOf(of);
  if (members !== undefined) {
    const paths = of.changeable.filter(([key]) => !key!.endsWith("()"));
    const isData = Object.hasOwn(members, name) && "value" in members[name]!;
    return isData ? { value: members[name]!.value, changeable: below(paths, name) } : undefined;
  }
  const isModule = types.isModuleNamespaceObject(of.value) && of.changeable.length === 0;
  if (!(isModule || keepsProperties(of)) || (name in of.value && !Object.hasOwn(of.value, name)))
    return undefined;
  const changeable = of.changeable.filter(
    ([key]) => Array.isArray(of.value) || !key?.endsWith("()") || key === "valueOf()",
  );
  return { value: Reflect.get(of.value, name), changeable: below(changeable, name) };
}

/** Of a plain object or a map with strings as keys. Undefined if they may change, or are more. */
export function entriesOf(
  of: Captured,
  type: "Object" | "Map",
  countMax: number,
): { name: string; value: unknown; changeable: Path[] }[] | undefined {
  const isOfType = Object.getPrototypeOf(of.value) === globalThis[type].prototype;
  if (!isOfType || types.isProxy(of.value)) return undefined;
  const count = types.isMap(of.value) ? of.value.size : Object.keys(of.value).length;
  if (count > countMax || !keepsProperties(of)) return undefined;
  if (type === "Object")
    return Object.keys(of.value).map((name) => ({ name, ...propertyOf(of, name)! }));
  const [all, changeable] = [
    [...(of.value as Map<string, unknown>)],
    belowExcept(of.changeable, MAP_KEY),
  ];
  const areNames = all.every(([name]) => typeof name === "string");
  return areNames ? all.map(([name, value]) => ({ name, value, changeable })) : undefined;
}

/** By value and paths. One function asks many times, and a large table takes milliseconds. */
let readings = new WeakMap<object, Map<string, Effects | undefined>>();

/** Must be called before functions are lifted, if the user's code may have run since the last. */
export function forgetReadings(): void {
  readings = new WeakMap();
}

/** Undefined if it is a constant. Otherwise, what reading it may do. */
export function effectsOfReading(root: unknown, changeable: readonly Path[]): Effects | undefined {
  if (typeof root === "function") return ANY_EFFECTS;
  if (root === process.env) return READS;
  if (!isObject(root)) return undefined;
  return readings
    .getOrInsert(root, new Map())
    .getOrInsertComputed(JSON.stringify(changeable), () => effectsWithin(root, changeable));
}

function effectsWithin(root: object, changeable: readonly Path[]): Effects | undefined {
  let [objects, isActive, mayChange] = [0, false, false];
  let verdict: boolean | undefined;
  const isNative = () => (verdict ??= isTemporalNative());
  const visit = (value: object, paths: readonly Path[], depth: number): void => {
    if (++objects > OBJECTS_MAX) return;
    // The front end refuses the methods that use the state of a global pattern.
    if ((isPattern(value) && !value.sticky) || isFormatter(value) || isImmutable(value, isNative))
      return;
    const contents = depth < DEPTH_MAX ? contentsOf(value) : undefined;
    isActive = contents === undefined;
    const isRecord = !isActive && Object.getPrototypeOf(value) === Object.prototype;
    const isFrozen = !isActive && (isRecord || Array.isArray(value)) && Object.isFrozen(value);
    mayChange ||=
      types.isTypedArray(value) ||
      (!isFrozen && paths.some(([key]) => key === undefined || key.endsWith("()")));
    if (!contents?.some(isObject)) return;
    const pathsAt = pathsOfContents(value, paths);
    for (let at = 0; at < contents.length && !isActive && objects <= OBJECTS_MAX; at++)
      if (isObject(contents[at])) visit(contents[at] as object, pathsAt(at), depth + 1);
  };
  visit(root, changeable, 0);
  return isActive ? READS_ACTIVE : mayChange || objects > OBJECTS_MAX ? READS : undefined;
}

/** What may change of each of the `contentsOf` a value. */
function pathsOfContents(value: object, paths: readonly Path[]): (at: number) => Path[] {
  if (paths.length === 0) return () => [];
  if (types.isSet(value) || types.isMap(value)) {
    const [ofKey, ofValue] = [belowExcept(paths, MAP_VALUE), belowExcept(paths, MAP_KEY)];
    return (at) => (at < value.size ? ofKey : ofValue);
  }
  const names = Object.keys(value);
  return (at) => below(paths, names[at]!);
}

/** Whether a constant is or holds a global pattern, whose `lastIndex` each of its uses may set. */
export function hasGlobalPattern(value: unknown, depth = 0): boolean {
  if (!isObject(value) || depth > DEPTH_MAX) return false;
  if (types.isRegExp(value)) return value.global;
  return contentsOf(value)?.some((it) => hasGlobalPattern(it, depth + 1)) ?? false;
}

/** Whether it is a date, a pattern, a formatter, immutable, or a container of primitives. */
export function isFlat(value: unknown): boolean {
  return (
    isObject(value) &&
    (isPattern(value) ||
      isFormatter(value) ||
      isImmutable(value) ||
      contentsOf(value)?.some(isObject) === false)
  );
}

/**
 * The allow-list: the functions and methods that an expression may use. All are
 * deterministic, and change nothing. To add one, add its name to a line below.
 */

import { dayIn } from "../../../api/calendar.ts";
import { OWN_FUNCTIONS } from "./own-functions.ts";
import {
  TEMPORAL_CLASSES,
  TEMPORAL_GETTERS,
  TEMPORAL_MEMBER,
  TEMPORAL_METHODS,
} from "./temporal-members.ts";
import {
  arrayOf,
  BIGINT,
  BOOLEAN,
  DATA,
  elementOf,
  formOf,
  isCoercible,
  isPrimitive,
  isPrintable,
  NUMBER,
  nullable,
  orNull,
  PLAIN_PATTERN,
  STRING,
  TEMPORAL,
  union,
  type ValueType,
} from "./value-type.ts";

type Types = readonly ValueType[];

export interface Signature {
  /** The form of a method's receiver. Undefined for a function. */
  readonly on: string | undefined;
  readonly result: ValueType | ((...args: ValueType[]) => ValueType);
  /** Whether it cannot throw. `values` has those arguments that are constants. */
  readonly isTotal: (args: Types, values: readonly unknown[]) => boolean;
}

const always = () => true;
const never = () => false;
const coercible = (args: Types) => args.every(isCoercible);
const printable = (args: Types) => args.every(isPrintable);
const afterReceiver = (args: Types) => coercible(args.slice(1));
const afterNeedle = (args: Types) => coercible(args.slice(2));
const withPattern = (args: Types) => args.length === 2 && formOf(args[1]!) === "regexp";
const upTo =
  (most: number): Signature["isTotal"] =>
  (args, [, count]) =>
    coercible(args) &&
    (args.length === 1 || (typeof count === "number" && count >= 0 && count <= most));
const item = (receiver: ValueType) => nullable(elementOf(receiver));
const MATCH = orNull({ kind: "data", form: "array", element: nullable(STRING), isMatch: true });

const signatures = new Map<string, Signature[]>();

function define(
  on: string | undefined,
  names: string,
  result: Signature["result"],
  isTotal: Signature["isTotal"] = coercible,
): void {
  for (const name of names.split(" "))
    signatures.set(name, [...(signatures.get(name) ?? []), { on, result, isTotal }]);
}

const MATH =
  "abs ceil floor round trunc sign min max pow sqrt cbrt hypot exp expm1 log log2 log10 log1p " +
  "sin cos tan asin acos atan atan2 sinh cosh tanh fround imul clz32";
const DATE_PARTS = "FullYear Month Date Day Hours Minutes Seconds Milliseconds";

define(undefined, MATH.replace(/\w+/g, "Math.$&"), NUMBER);
define(undefined, "parseInt parseFloat Date.UTC Date.parse", NUMBER);
define(undefined, "Number", NUMBER, printable);
define(undefined, "String", STRING, printable);
define(undefined, "String.fromCharCode", STRING);
define(undefined, "BigInt", BIGINT, ([it]) => it?.kind === "bigint" && !it.isNullable);
define(undefined, "isNaN isFinite", BOOLEAN);
define(undefined, "Boolean Array.isArray Object.is Number.isNaN Number.isFinite", BOOLEAN, always);
define(undefined, "Number.isInteger Number.isSafeInteger", BOOLEAN, always);
define(
  undefined,
  "Object.hasOwn",
  BOOLEAN,
  (args) => args.length > 0 && !args[0]!.isNullable && afterReceiver(args),
);
define(undefined, "encodeURI decodeURI encodeURIComponent decodeURIComponent", STRING, never);
const isFlatLiteral = (it: ValueType | undefined) =>
  it?.kind === "tuple"
    ? it.items.every(isCoercible)
    : it?.kind === "object" && !it.isOpen && [...it.fields.values()].every(isCoercible);
define(undefined, "JSON.stringify", nullable(STRING), ([it, more]) => !more && isFlatLiteral(it));
define(undefined, "JSON.parse Object.fromEntries parsedQuery", DATA, never);
define(undefined, "Object.values Array.from", arrayOf(DATA), never);
define(undefined, "Object.keys", arrayOf(STRING), never);
define(undefined, "Object.entries", arrayOf({ kind: "tuple", items: [STRING, DATA] }), never);
for (const name of "Set Map URL URLSearchParams RegExp Error TypeError RangeError".split(" "))
  signatures.set(`new ${name}`, [{ on: undefined, result: DATA, isTotal: never }]);
signatures.set("new Date", [
  { on: undefined, result: { kind: "date", mayBeInvalid: true }, isTotal: coercible },
]);

export const DATE_SETTERS =
  /^set(Time|(UTC)?(FullYear|Month|Date|Hours|Minutes|Seconds|Milliseconds))$/;

define(undefined, "timeAfter", NUMBER);
define(undefined, "remembered", DATA, never);
define(undefined, "range", arrayOf(NUMBER), printable);
define(undefined, "turns", arrayOf(NUMBER), never);
define(undefined, "stepped", (it) => (isCoercible(it) ? NUMBER : DATA), printable);

for (const name of ["Intl.DateTimeFormat", "Intl.NumberFormat"])
  for (const spelt of [name, `new ${name}`])
    signatures.set(spelt, [{ on: undefined, result: DATA, isTotal: never }]);
define(undefined, "formatted", STRING, never);
const PART = new Map(Object.entries({ type: STRING, value: STRING }));
define(undefined, "formattedParts", arrayOf({ kind: "object", fields: PART }), never);

define(undefined, "isDate isNoJson", BOOLEAN, always);
define(undefined, "now", NUMBER);

const isIterable = (it: ValueType) => /^(array|set|string)$/.test(formOf(it)) && !it.isNullable;
const itemsOf = (it: ValueType) =>
  arrayOf(it.kind === "string" ? STRING : formOf(it) === "map" ? DATA : elementOf(it));
define(undefined, "spread", itemsOf, (args) => args.every(isIterable));

define(undefined, "rest", itemsOf, ([it]) => isIterable(it!));
const sameList = (it: ValueType) => (formOf(it) === "array" ? arrayOf(elementOf(it)) : DATA);
define(undefined, "sorted sortedBy reversed matching distinctItems", sameList, never);

define(undefined, "requireColumns requireUnchanged requireCurrent", BOOLEAN, never);
define(undefined, "withEntry", DATA, never);
define(undefined, "wallTime", NUMBER, never);
define(undefined, "urlPart", STRING, never);
define(undefined, "urlParameter queryParameter", orNull(STRING), never);

define(undefined, "dayIn weekIn monthIn", STRING, ([, at, more], [zone]) => {
  const isValid = at?.kind === "date" && !at.isNullable && !at.mayBeInvalid;
  try {
    return isValid && !more && typeof zone === "string" && dayIn(zone, new Date(0)) !== "";
  } catch {
    return false;
  }
});

for (const name of TEMPORAL_CLASSES) {
  define(undefined, `Temporal.${name}.from`, TEMPORAL, never);
  define(undefined, `Temporal.${name}.compare`, NUMBER, never);
  signatures.set(`new Temporal.${name}`, [{ on: undefined, result: TEMPORAL, isTotal: never }]);
}
for (const unit of ["Milliseconds", "Nanoseconds"])
  define(undefined, `Temporal.Instant.fromEpoch${unit}`, TEMPORAL, never);
for (const [name, result] of [...TEMPORAL_GETTERS, ...TEMPORAL_METHODS])
  define(undefined, TEMPORAL_MEMBER + name, result, never);
define("date", "toTemporalInstant", TEMPORAL, never);
define(undefined, "numberBy", NUMBER, always);
define(undefined, "textBy", STRING, never);
define(undefined, "valueBy", DATA, always);

define("string", "includes startsWith endsWith", BOOLEAN);
define("string", "indexOf lastIndexOf charCodeAt", NUMBER);
define("string", "codePointAt", nullable(NUMBER));
define("string", "at", nullable(STRING));
define("string", "slice substring substr charAt concat replaceAll toString", STRING);
define("string", "trim trimStart trimEnd toLowerCase toUpperCase", STRING);
define("string", "padStart padEnd repeat", STRING, upTo(100));
define("string", "normalize toLocaleLowerCase toLocaleUpperCase", STRING, upTo(-1));
define("string", "localeCompare", NUMBER, (args) => args.length < 3 && coercible(args));
define("string", "replace", STRING, (args) =>
  coercible(args.filter((it) => formOf(it) !== "regexp")),
);
define(
  "string",
  "split",
  (_, by) => arrayOf(by?.kind === "string" || by === PLAIN_PATTERN ? STRING : nullable(STRING)),
  (args) => coercible(args) || withPattern(args),
);
define("string", "match", MATCH, withPattern);
define(undefined, "allMatches", arrayOf({ ...MATCH, isNullable: false, mayBeNull: false }), never);
define("string", "search", NUMBER, withPattern);
define("number", "toFixed", STRING, upTo(100));
define("number", "toString toExponential toPrecision toLocaleString", STRING, upTo(-1));
define("bigint", "toString", STRING, (args) => args.length === 1);
define(
  "date",
  `getTime getTimezoneOffset valueOf ${DATE_PARTS.replace(/\w+/g, "get$& getUTC$&")}`,
  NUMBER,
);
define("date", "toISOString", STRING, ([it]) => it?.kind === "date" && !it.mayBeInvalid);
define("date", "toJSON", orNull(STRING));
define("date", "toDateString toTimeString toUTCString", STRING, upTo(-1));
define("date", "toLocaleString toLocaleDateString toLocaleTimeString", STRING, upTo(-1));
/** Packages have functions of these names too, so they count only on records and sides. */
export const DECIMAL_METHODS: readonly string[] =
  "plus minus times dividedBy round compare equals toNumber".split(" ");
define("decimal", DECIMAL_METHODS.join(" "), DATA, never);
define(undefined, "decimalFrom", DATA, never);
define("regexp", "test", BOOLEAN, afterReceiver);
define("regexp", "exec", MATCH, afterReceiver);
define("array", "includes", BOOLEAN, afterNeedle);
define("array", "indexOf lastIndexOf", NUMBER, afterNeedle);
define("array", "at", item, afterReceiver);
define("array", "slice", (it) => arrayOf(elementOf(it)), afterReceiver);
define("array", "flat toReversed", arrayOf(DATA), never);
const concatenated = (...all: ValueType[]) => {
  const lists = all.filter((it) => it.kind !== "tuple" || it.items.length > 0);
  const areLists =
    lists.length > 0 && lists.every((it) => formOf(it) === "array" && !it.isNullable);
  return arrayOf(areLists ? lists.map(elementOf).reduce(union) : DATA);
};
define("array", "concat", concatenated, always);
define("array", "join", STRING, ([it, ...rest]) => printable([elementOf(it!), ...rest]));
define("table", "hasOwnProperty", BOOLEAN, never);
define("set", "has", BOOLEAN, always);
define("map", "has", BOOLEAN, always);
define("map", "get", item, always);

export const SIGNATURES: ReadonlyMap<string, readonly Signature[]> = signatures;

export function isMethod(name: string): boolean {
  return signatures.get(name)?.[0]?.on !== undefined;
}

/** Whether it may take a microsecond, or throw for a value that is not missing, which takes ten. */
export function isCostlyCall(name: string): boolean {
  const [first] = signatures.get(name) ?? [];
  return /^(toLocale|BigInt)/.test(name) || (first?.on === undefined && first?.isTotal === never);
}

/** The global names that an expression may use. */
export const STANDARD_GLOBALS: ReadonlySet<string> = new Set([
  ...["undefined", "NaN", "Infinity"],
  ...[...signatures.keys()]
    .filter((it) => !isMethod(it) && !OWN_FUNCTIONS.has(it))
    .map((it) => it.replace(/^new |\..*/g, "")),
]);

/** The `valueOf` of most objects is the object. */
export function givesPrimitive(name: string): boolean {
  const all = name === "valueOf" ? undefined : signatures.get(name);
  return all?.every(({ result }) => typeof result === "object" && isPrimitive(result)) ?? false;
}

/** The function of a name such as "Math.abs" or "new Date". */
export function globalNamed(name: string): unknown {
  if (OWN_FUNCTIONS.has(name)) return OWN_FUNCTIONS.get(name);
  const path = name.replace("new ", "").split(".");
  return path.reduce<unknown>((owner, key) => Object(owner)[key], globalThis);
}

/** The methods that only read their receiver, and call their first argument with its elements. */
export const ITERATES =
  /^(some|every|find(Last)?(Index)?|forEach|map|flatMap|filter|reduce|toSorted)$/;
/** The methods that change their receiver and nothing else. */
export const MUTATES =
  /^(add|set([A-Z]\w+)?|delete|clear|push|pop|shift|unshift|splice|fill|sort|reverse)$/;
/** The methods that give the parts of their receiver in another container. */
export const REARRANGES = /^(keys|values|entries|concat|flat)$/;
/** The operators whose value is one of their operands, which they may not all evaluate. */
export const SELECTS = /^(&&|\|\||\?\?|\?:)$/;

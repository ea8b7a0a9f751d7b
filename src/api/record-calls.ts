/**
 * Records the calls with which a program builds a job, so that `engine/live/` can repeat them in
 * another thread without running the program again. The build wraps the exports of `sheaf` with
 * `recordCalls`. Bundled job files import the plain exports, and pay nothing.
 */

import { calledThrough, sameDefinition } from "./defined-in.ts";
import { Callback, exportNames, isLiteral, Literal, recipes } from "./recipes.ts";

type AnyFunction = (...args: unknown[]) => unknown;

/** The exported functions that build parts of a job. The others run for each record. */
const BUILDERS: ReadonlySet<string> = new Set([
  ...["from", "resource", "withParams", "outputs", "defineJob", "pipeline", "outputOf", "located"],
  ...["text", "csv", "ndjson", "parquet", "warc", "files", "fixedRecords", "source"],
  ...["array", "bigint", "boolean", "bytes", "date", "float", "grouped", "int", "json", "nothing"],
  ...[
    "optional",
    "string",
    "structured",
    "tuple",
    "aggregate",
    "quantile",
    "topN",
    "hash",
    "range",
  ],
  ...["bytesOutput", "csvOutput", "jsonOutput", "ndjsonOutput", "parquetOutput", "sinkOutput"],
  ...["textOutput", "arrow", "xlsx"],
]);
/** The methods of datasets that call their functions at once, to build more of the dataset. */
const CALL_BACK: ReadonlySet<string> = new Set(["aggregate", "pivot", "window", "repeat"]);
const LITERAL_DEPTH_MAX = 8;

const recordedPrototypes = new WeakSet<object>();

export function recordCalls(exports: Readonly<Record<string, object>>): Record<string, object> {
  const entries = Object.entries(exports).map(([name, plain]) => {
    const value = BUILDERS.has(name) ? recorded(name, plain as AnyFunction) : plain;
    exportNames.set(plain, name).set(value, name);
    return [name, value] as const;
  });
  return Object.defineProperty(Object.fromEntries(entries), Symbol.toStringTag, {
    value: "Module",
  });
}

/** `ownerOf` is given for a method. It gets the `this` of the call. */
function recorded(
  name: string,
  plain: AnyFunction,
  ownerOf?: (self: object) => object,
): AnyFunction {
  function wrapper(this: object, ...given: unknown[]): unknown {
    const owner = ownerOf?.(this);
    const callsBack = owner !== undefined && CALL_BACK.has(name) && kindOf(owner) !== "pipeline";
    const actual = callsBack ? given.map(withCallbacks) : given;
    const result = calledThrough(wrapper, () => plain.apply(this, actual));
    if (!isObject(result) || recipes.has(result) || given.includes(result)) return result;
    const made = withRecordedMethods(result);
    // The elements of `from(array)` are data, and may be millions.
    const args = actual.map((arg) =>
      snapshot(arg, name === "from" && Array.isArray(arg) ? 1 : LITERAL_DEPTH_MAX),
    );
    recipes.set(made, { owner, name, args, fields: { ...made } });
    return made;
  }
  return Object.defineProperties(wrapper, {
    name: { value: plain.name },
    length: { value: plain.length },
  }) as AnyFunction;
}

function withRecordedMethods(made: object): object {
  const kind = kindOf(made);
  if (kind === "pipeline") {
    const copy = recordedCopy(made);
    sameDefinition(copy, made);
    return copy;
  }
  const prototype = Object.getPrototypeOf(made) as Record<string, AnyFunction>;
  if ((kind !== "dataset" && kind !== "groups") || recordedPrototypes.has(prototype)) return made;
  recordedPrototypes.add(prototype);
  for (const name of Object.getOwnPropertyNames(prototype)) {
    if (name !== "constructor" && name !== "toArray")
      prototype[name] = recorded(name, prototype[name]!, (self) => self);
  }
  return made;
}

/** For a frozen object whose methods are its own fields. */
function recordedCopy(plain: object): object {
  const copy: Record<string, unknown> = { ...plain };
  for (const [name, value] of Object.entries(copy))
    if (typeof value === "function") copy[name] = recorded(name, value as AnyFunction, () => copy);
  return Object.freeze(copy);
}

const callbacks = new WeakMap<object, Callback>();

/** Makes a function, or those in an object of options, note what they get and return. */
function withCallbacks(arg: unknown): unknown {
  if (isLiteral(arg) && !Array.isArray(arg))
    return Object.fromEntries(
      Object.entries(arg).map(([name, value]) => [name, withCallbacks(value)]),
    );
  if (typeof arg !== "function") return arg;
  const noting = (...given: object[]): unknown => {
    const parameters = given.map((each) =>
      kindOf(each) === "dataset" ? each : recordedCopy(each),
    );
    const result: unknown = calledThrough(undefined, () => arg(...parameters));
    callbacks.set(noting, new Callback(parameters, snapshot(result, 1)));
    return result;
  };
  return noting;
}

function snapshot(value: unknown, depth: number): unknown {
  if (typeof value === "function") return callbacks.get(value) ?? value;
  if (depth === 0 || !isLiteral(value)) return value;
  const parts = Array.isArray(value) ? value : Object.values(value);
  return new Literal(
    value,
    Array.from(parts, (part) => snapshot(part, depth - 1)),
  );
}

function kindOf(made: object): unknown {
  return (made as { kind?: unknown }).kind;
}

function isObject(value: unknown): value is object {
  return Object(value) === value;
}

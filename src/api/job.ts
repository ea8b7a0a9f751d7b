/**
 * A job: one map function, one reduce function, and the codecs of the records between them.
 * `defineJob` infers all types from the input format and the codecs.
 */

import { jobInvalid } from "../base/error.ts";
import { nearest } from "../base/wording/suggest.ts";
import type { Aggregate } from "./aggregates/aggregate.ts";
import { functionsOf } from "./aggregates/functions-of.ts";
import type { Selection } from "./aggregates/selection.ts";
import type { MakeTableFold } from "./aggregates/table-fold.ts";
import { checkArity } from "./arity.ts";
import { type CallOptions, type CallSettings, callSettings } from "./calls.ts";
import type { AnyCodec, Codec, KeyCodec } from "./codec/codec.ts";
import { isCodec, keyCodecOf, neverNumbers } from "./codec/composite.ts";
import { rememberDefinition } from "./defined-in.ts";
import { checkNames } from "./format-options.ts";
import type {
  BuiltinReducer,
  Combiner,
  Known,
  MapFunction,
  NumberFold,
  Reducer,
} from "./functions.ts";
import type { InputFormat } from "./input.ts";
import type { OutputFormat } from "./output.ts";
import { isSchema, type Schema } from "./params.ts";
import { hash, type Partitioner } from "./partitioner.ts";

/**
 * The fields of a job. You never write the type arguments: TypeScript infers them from `input`, the
 * codecs and `params`.
 *
 * K1, V1: key and value of an input record. K2, V2: key and value of an intermediate record, as
 * `reduce` receives them; K2In, V2In: the types that `emit` accepts for them. V3, V3In: the same
 * for an output value. P: the params.
 */
export interface JobDefinition<K1, V1, K2, K2In, V2, V2In, V3, V3In, P> {
  /**
   * A Standard Schema that checks the job's params. Without one, the job takes no params. See
   * `Schema`.
   */
  readonly params?: Schema<unknown, P>;
  /**
   * The input format, which reads the records that `map` receives; or a function that returns one
   * for the given params.
   */
  readonly input: InputFormat<K1, V1> | ((params: NoInfer<P>) => InputFormat<K1, V1>);
  /**
   * The codecs of the keys and values that `map` emits; they also give their types. Each part of
   * the output is sorted by this key.
   */
  readonly intermediate: { readonly key: KeyCodec<K2, K2In>; readonly value: Codec<V2, V2In> };
  /** The codec of the values that `reduce` emits; by default the intermediate value codec. */
  readonly result?: Codec<V3, V3In>;
  /**
   * Decides which reduce task, and so which part of the output, gets a key; `hash()` by default.
   */
  readonly partition?: Partitioner<NoInfer<K2>>;
  /** Called for each input record; emits any number of intermediate records. */
  readonly map: MapFunction<NoInfer<K1>, NoInfer<V1>, NoInfer<K2In>, NoInfer<V2In>, NoInfer<P>>;
  /**
   * For a `map` that waits for something external, such as a server: calls it for several records
   * at a time, and again after an error. See `CallOptions`.
   */
  readonly calls?: CallOptions;
  /**
   * Combines values of the same key within a map task, so that there is less to sort, write and
   * transfer. An aggregate in `reduce`, such as `count`, does that by itself.
   */
  readonly combine?:
    | Known<V2In, Combiner<NoInfer<K2>, NoInfer<V2>, NoInfer<V2In>>>
    | Aggregate<NoInfer<V2>, unknown>
    | Selection;
  /**
   * Called for each key with all its values; emits any number of results. Or one of the built-in
   * functions `sum`, `min`, `max` and `identity`; `count`, `countDistinct`, `average` and
   * `quantile()`; or `first`, `last`, `distinct` and `topN()`.
   */
  readonly reduce:
    | Reducer<NoInfer<K2>, NoInfer<V2>, NoInfer<V3In>, NoInfer<P>>
    | BuiltinReducer<V2 extends V3In ? Selection["builtin"] : never>
    | Aggregate<NoInfer<V2>, V3>;
  /**
   * The output format, which writes the parts, or a function that returns one for the given params;
   * `textOutput()` by default.
   */
  readonly output?:
    | OutputFormat<NoInfer<K2>, NoInfer<OutputValue<V2, V3>>>
    | ((params: NoInfer<P>) => OutputFormat<NoInfer<K2>, NoInfer<OutputValue<V2, V3>>>);
}

/**
 * The type of the values that the output format gets. Without `result`, V3 is only known by its
 * default, which TypeScript applies too late for the parameters of `textOutput({ line: (key, value)
 * => ... })`.
 */
type OutputValue<V2, V3> = [V3] extends [never] ? V2 : V3;

/**
 * A job, as `defineJob` returns it: checked and frozen. K1 and V1 are the types of its input
 * records, K2 and V3 those of its output records, and P is that of its params.
 */
export interface Job<K1, V1, K2, V3, P> {
  readonly kind: "job";
  /** For the engine. @internal */
  readonly definition: ErasedDefinition;
  /** Never set; only for type inference. @internal */
  readonly types?: { readonly input: [K1, V1]; readonly output: [K2, V3]; readonly params: P };
}

/** The definition of a job without its type parameters, for the engine. */
export interface ErasedDefinition {
  readonly params: Schema<unknown, unknown> | undefined;
  readonly input: (params: unknown) => InputFormat<unknown, unknown>;
  readonly key: KeyCodec<unknown>;
  readonly value: Codec<unknown>;
  /**
   * Converts a value that `map` emits to the state that is encoded. Undefined unless the job
   * reduces with an aggregate.
   */
  readonly start: ((value: unknown) => unknown) | undefined;
  readonly result: Codec<unknown>;
  readonly partition: Partitioner<unknown>;
  readonly map: MapFunction<unknown, unknown, unknown, unknown, unknown>;
  /** Set if map is called for several records at a time. */
  readonly calls: CallSettings | undefined;
  readonly combine: Combiner<unknown, unknown, unknown> | undefined;
  /** Set if a built-in `combine` can do its work in a table of groups. */
  readonly fold: MakeTableFold | undefined;
  readonly reduce: Reducer<unknown, unknown, unknown, unknown>;
  /** Undefined if the job names no format. The engine then uses `textOutput()`. */
  readonly output: ((params: unknown) => OutputFormat<unknown, unknown>) | undefined;
  /** Whether `input` and `output` were given as functions of the params rather than as formats. */
  readonly computed: { readonly input: boolean; readonly output: boolean };
}

/** Any job, for code that does not depend on its types. */
export type AnyJob = Job<unknown, unknown, unknown, unknown, unknown>;

/**
 * Defines a job: its input, its map and reduce functions, and the codecs of the records between
 * them. `sheaf run` and `run()` run the job that is the default export of a module.
 *
 * @throws SheafError `JOB_INVALID` when a field is missing, unknown or of the wrong type.
 * @example
 * ```ts
 * import { defineJob, int, string, sum, text, words } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     for (const word of words(line)) emit(word, 1);
 *   },
 *   combine: sum,
 *   reduce: sum,
 * });
 * ```
 */
export function defineJob<K1, V1, K2, K2In, V2, V2In, V3 = V2, V3In = V2In, P = unknown>(
  definition: JobDefinition<K1, V1, K2, K2In, V2, V2In, V3, V3In, P>,
): Job<K1, V1, K2, V3, P> {
  checkArity("defineJob()", arguments, 1);
  checkDefinition(definition);
  const { input, intermediate, output } = definition;
  const { value, start, combine, fold, reduce, result } = functionsOf(definition);
  const erased = {
    params: definition.params,
    input: typeof input === "function" ? input : () => input,
    key: keyCodecOf(intermediate.key),
    value,
    start,
    result,
    partition: definition.partition ?? hash(),
    map: definition.map,
    calls: definition.calls === undefined ? undefined : callSettings(definition.calls),
    combine,
    fold,
    reduce,
    output: typeof output === "object" ? () => output : output,
    computed: { input: typeof input === "function", output: typeof output === "function" },
  };
  // The types end here: the engine handles keys and values as bytes.
  const job = {
    kind: "job",
    definition: Object.freeze(erased) as unknown as ErasedDefinition,
  } as const;
  rememberDefinition(job, defineJob);
  return Object.freeze(job);
}

const FIELDS = [
  "params",
  "input",
  "intermediate",
  "result",
  "partition",
  "map",
  "calls",
  "combine",
  "reduce",
  "output",
];

/** Checks the fields at run time, for jobs that were not type-checked. */
function checkDefinition(definition: unknown): void {
  if (typeof definition !== "object" || definition === null) {
    throw jobInvalid("defineJob takes an object with input, intermediate, map and reduce.");
  }
  const fields = definition as Record<string, unknown>;
  for (const name of Object.keys(fields)) {
    if (FIELDS.includes(name)) continue;
    const suggestion = nearest(name, FIELDS);
    const advice =
      suggestion === undefined
        ? `The fields are ${FIELDS.join(", ")}.`
        : `Did you mean "${suggestion}"?`;
    throw jobInvalid(`"${name}" is not a field of a job. ${advice}`);
  }
  if (fields.params !== undefined && !isSchema(fields.params)) {
    throw jobInvalid('"params" must be a Standard Schema, such as a valibot or zod schema.');
  }
  const intermediate = fields.intermediate as { key?: unknown; value?: unknown } | undefined;
  if (!isFormat(fields.input, "open")) {
    throw jobInvalid(
      '"input" must be an input format such as text(), or a function of the params.',
    );
  }
  if (!isCodec(intermediate?.key) || !hasField(intermediate.key, "ordered")) {
    throw jobInvalid(
      '"intermediate.key" must be an order-preserving codec, such as string() or int().',
    );
  }
  if (!isCodec(intermediate?.value)) {
    throw jobInvalid('"intermediate.value" must be a codec, such as int() or json().');
  }
  checkNames('"intermediate"', intermediate, ["key", "value"]);
  if (fields.result !== undefined && !isCodec(fields.result)) {
    throw jobInvalid('"result" must be a codec, such as string().');
  }
  if (typeof fields.map !== "function") throw jobInvalid('"map" must be a function.');
  if (typeof fields.reduce !== "function" && !isBuiltin(fields.reduce)) {
    throw jobInvalid('"reduce" must be a function, or a built-in such as sum.');
  }
  const combine = fields.combine;
  const isCombiner = typeof combine === "function" || hasField(combine, "reduce");
  if (combine !== undefined && !isCombiner && !hasField(combine, "partsFor")) {
    throw jobInvalid(
      '"combine" must be a function of two values, or { reduce(key, values, emit) }.',
    );
  }
  for (const name of ["map", "combine", "reduce"]) {
    checkFunction(name, fields[name], intermediate.value);
  }
  const partition = fields.partition;
  if (partition !== undefined && typeof partition !== "function" && !hasField(partition, "kind")) {
    throw jobInvalid('"partition" must be hash(), range() or a function of (key, R).');
  }
  if (fields.output !== undefined && !isFormat(fields.output, "formatter")) {
    throw jobInvalid(
      '"output" must be an output format such as textOutput(), or a function of the params.',
    );
  }
}

/**
 * Refuses functions that cannot work: generator functions, and `sum`, `min` or `max` where the
 * values are not numbers.
 */
function checkFunction(name: string, value: unknown, values: AnyCodec): void {
  if (isGenerator(value) || isGenerator((value as { reduce?: unknown } | undefined)?.reduce)) {
    throw jobInvalid(
      `"${name}" is a generator function (function*), which does nothing when it is called. ` +
        "Leave out the * and pass what it yields to emit().",
    );
  }
  if (isNumberFold(value) && neverNumbers(values)) {
    const { builtin } = value;
    throw jobInvalid(
      `"${name}" is ${builtin}, which takes numbers; the values are ${values.name}.`,
    );
  }
}

/** Whether it is `identity`, `first` or the like, or an aggregate. */
function isBuiltin(value: unknown): boolean {
  return hasField(value, "builtin") || hasField(value, "partsFor");
}

function hasField(value: unknown, name: string): boolean {
  return typeof value === "object" && value !== null && name in value;
}

function isFormat(value: unknown, method: string): boolean {
  return typeof value === "function" || hasField(value, method);
}

/** Calling a generator function runs nothing: it only returns an object to iterate. */
function isGenerator(value: unknown): boolean {
  return /Generator/.test(Object.prototype.toString.call(value));
}

/** Whether it is `sum`, `min` or `max`. */
function isNumberFold(value: unknown): value is NumberFold {
  return typeof value === "function" && "builtin" in value;
}

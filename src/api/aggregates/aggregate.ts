/**
 * Aggregates: reduce functions that also say how their values are combined, such as `count` and
 * `average`. The map tasks do not send the emitted values to the reduce tasks. They send the
 * aggregate's *state*, which has its own codec. The state of an average is a sum and a count.
 *
 * What always holds: the result depends on the values alone, not on how often, or in which pieces,
 * states were combined.
 */

import { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { compiled } from "../../base/compiled.ts";
import { jobInvalid } from "../../base/error.ts";
import { checkArity } from "../arity.ts";
import type { AnyCodec, Codec } from "../codec/codec.ts";
import { refused } from "../codec/codec-error.ts";
import { isCodec, neverNumbers } from "../codec/composite.ts";
import { checkNames } from "../format-options.ts";
import type { Combiner, Known, ReduceFunction, Reducer } from "../functions.ts";
import type { MakeTableFold } from "./table-fold.ts";

/**
 * A reduce function with a state, for the `reduce` of a job: `count`, `average`, `countDistinct`,
 * `quantile()`, or your own, made with `aggregate()`. V is the value type, and R the result type.
 *
 * The states are combined in the map tasks, so a job needs no `combine`. It may name the same
 * aggregate there too.
 */
export interface Aggregate<V, R> {
  /** The name shown in messages. */
  readonly aggregate: string;
  /** For the engine. @internal */
  readonly partsFor: PartsFor;
  /** Never set; only for type inference. @internal */
  readonly types?: (value: V) => R;
}

/** Creates an aggregate's functions and codecs for the job's value codec. */
export type PartsFor = (values: AnyCodec) => AggregateParts;

/** An aggregate, or `first`, `distinct` and the like, as the engine runs it. */
export interface AggregateParts {
  /** Makes the state of one value. If absent, the states are the values themselves. */
  readonly start?: (value: unknown) => unknown;
  /** The state codec; defaults to the value codec. */
  readonly state?: AnyCodec;
  readonly combine: Combiner<unknown, unknown, unknown>;
  /** Does the work of `combine` in a table of groups. */
  readonly fold?: MakeTableFold | undefined;
  /** Gets the states of a key. */
  readonly reduce: Reducer<unknown, unknown, unknown, unknown>;
  /** The result codec; defaults to the value codec. */
  readonly result?: AnyCodec;
}

/** The engine's `values` can also be read without decoding them. */
export interface EncodedValues {
  /** A reader on the next value, which is valid until the next call; undefined after the last. */
  nextEncoded(): ByteReader | undefined;
}

/**
 * Makes TypeScript read an array literal as a tuple. No value has this type.
 */
export type TupleHint = [never];

/** The functions that make up an aggregate; see `aggregate`. */
export interface AggregateOptions<V, S, SIn, R> {
  /** The codec of the state, which is a partial result that can be combined with others. */
  readonly state: Codec<S, SIn>;
  /** Makes the state of a single value. */
  readonly start: (value: V) => NoInfer<SIn> | TupleHint;
  /** Merges two states into one. It must be associative and commutative. */
  readonly combine: Known<SIn, (a: NoInfer<S>, b: NoInfer<S>) => NoInfer<SIn>>;
  /** Computes the result from a key's final state. */
  readonly finish: (state: NoInfer<S>) => R;
  /** The codec of the result. */
  readonly result: Codec<R, NoInfer<R>>;
}

const NAME = "aggregate()";
const FIELDS = ["state", "start", "combine", "finish", "result"];

/**
 * Makes an aggregate for the `reduce` of jobs. The job emits plain values, and gets plain results.
 * In between, the values are combined into partial results, called states.
 *
 * The result is the same however the input is split if `combine` is associative and commutative.
 * Floating-point addition is not exactly associative, so the last digits of a sum may differ.
 *
 * @throws SheafError `JOB_INVALID` when a field is missing, unknown or of the wrong type.
 * @example
 * ```ts
 * import { aggregate, defineJob, float, string, text, tuple } from "sheaf";
 *
 * // The difference between the largest and the smallest value.
 * const spread = aggregate({
 *   state: tuple(float(), float()),
 *   start: (celsius: number) => [celsius, celsius],
 *   combine: (a, b) => [Math.min(a[0], b[0]), Math.max(a[1], b[1])],
 *   finish: ([lowest, highest]) => highest - lowest,
 *   result: float(),
 * });
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: float() },
 *   map(_position, line, emit) {
 *     const [station = "", celsius] = line.split("\t");
 *     emit(station, Number(celsius));
 *   },
 *   reduce: spread,
 * });
 * ```
 */
export function aggregate<V, S, SIn, R>(options: AggregateOptions<V, S, SIn, R>): Aggregate<V, R> {
  checkArity("aggregate()", arguments, 1);
  checkOptions(options);
  const { state, start, combine, finish, result } = options;
  const reduce: ReduceFunction<unknown, S, R, unknown> = (_key, states, emit) => {
    let all: S | undefined;
    let isFirst = true;
    for (const each of states) {
      all = isFirst ? each : (combine(all as S, each) as S & SIn);
      isFirst = false;
    }
    emit(finish(all as S));
  };
  return makeAggregate<V, R>(NAME, (values) => {
    const decoded = decodedBy(values);
    return {
      start: (value) => start(decoded(value) as V),
      state,
      combine: combine as Combiner<unknown, unknown, unknown>,
      reduce: reduce as Reducer<unknown, unknown, unknown, unknown>,
      result,
    };
  });
}

/** Creates an `Aggregate` object from its name and its implementation. */
export function makeAggregate<V, R>(name: string, partsFor: PartsFor): Aggregate<V, R> {
  return Object.freeze({ aggregate: name, partsFor });
}

/**
 * Returns a function that encodes and decodes a value, so the value is as `reduce` would receive
 * it. The function throws if the codec cannot encode the value.
 */
function decodedBy(codec: AnyCodec): (value: unknown) => unknown {
  const writer = new ByteWriter(64);
  const reader = new ByteReader();
  const recode = (value: unknown): unknown => {
    writer.position = 0;
    codec.writeLast(writer, value);
    reader.reset(writer.bytes, 0, writer.position);
    return codec.readLast(reader);
  };
  return copierOf(codec, recode) ?? recode;
}

/**
 * Does what `decodedBy` does without encoding, for numbers, texts and tuples of them; undefined for
 * other codecs. Values that the codec may refuse or change are left to `recode`.
 */
export function copierOf(
  codec: AnyCodec,
  recode: (value: unknown) => unknown,
): ((value: unknown) => unknown) | undefined {
  const { fields } = codec;
  const tests = (fields ?? [codec]).map(({ numeric, textForm }, i) => {
    if (numeric === "int") return `Number.isSafeInteger(v${i})`;
    if (numeric === "float") return `typeof v${i} === "number" && v${i} === v${i}`;
    return textForm === "string" ? `typeof v${i} === "string"` : undefined;
  });
  if (tests.length === 0 || tests.includes(undefined)) return undefined;
  // Numbers and texts stay as they are, but for -0 in the `int()` of a tuple.
  const copies = fields?.map(({ numeric }, i) => (numeric === "int" ? `v${i} + 0` : `v${i}`));
  const unpack = fields
    ? `if (!Array.isArray(v) || v.length !== ${fields.length}) return recode(v);
      const ${fields.map((_, i) => `v${i} = v[${i}]`)};`
    : "const v0 = v;";
  const code = `return (v) => { ${unpack}
    return ${tests.join(" && ")} ? ${copies ? `[${copies}]` : "v"} : recode(v); };`;
  return compiled<(slow: unknown) => typeof recode>(["recode"], code)?.(recode);
}

/**
 * Like `decodedBy`, but for aggregates of numbers. Some codecs, such as `json()`, can encode other
 * values too, so each value is checked.
 */
export function numbersOf(name: string, codec: AnyCodec): (value: unknown) => number {
  if (neverNumbers(codec)) {
    throw jobInvalid(`"reduce" is ${name}, which takes numbers; the values are ${codec.name}.`);
  }
  const decoded = decodedBy(codec);
  return (value) => {
    const number = decoded(value);
    if (typeof number !== "number") throw refused(name, number, "Emit a number.");
    return number;
  };
}

function checkOptions(options: unknown): void {
  if (typeof options !== "object" || options === null) {
    throw jobInvalid(`${NAME} takes an object with ${FIELDS.join(", ")}.`);
  }
  checkNames(NAME, options, FIELDS);
  const fields = options as Record<string, unknown>;
  for (const name of ["state", "result"]) {
    if (isCodec(fields[name])) continue;
    throw jobInvalid(`${NAME}: "${name}" must be a codec, such as float().`);
  }
  for (const name of ["start", "combine", "finish"]) {
    if (typeof fields[name] === "function") continue;
    throw jobInvalid(`${NAME}: "${name}" must be a function.`);
  }
}

/**
 * `first`, `last` and `distinct`: reduce functions that emit some of the values of a key as they
 * are. So the map tasks can already leave out the others.
 */

import { ByteWriter } from "../../base/bytes/bytes.ts";
import { KeyTable } from "../../base/bytes/key-table.ts";
import { SheafError } from "../../base/error.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import type { AnyCodec } from "../codec/codec.ts";
import { int } from "../codec/int.ts";
import type { GroupCombiner } from "../functions.ts";
import {
  type Aggregate,
  type AggregateParts,
  type EncodedValues,
  makeAggregate,
  type PartsFor,
} from "./aggregate.ts";
import type { TableFold } from "./table-fold.ts";

/** The type of `first`, `last` and `distinct`, for `reduce` and for `combine`. */
export interface Selection {
  readonly builtin: "first" | "last" | "distinct";
  /** For the engine. @internal */
  readonly partsFor: PartsFor;
}

type Select = GroupCombiner<unknown, unknown, unknown>["reduce"];

/** For numeric values the combiner is `ofTwo`, which the engine can apply before it sorts. */
function partsOf(
  select: Select,
  ofTwo: (a: unknown, b: unknown) => unknown,
  codec: AnyCodec,
): AggregateParts {
  return { combine: codec.numeric === undefined ? { reduce: select } : ofTwo, reduce: select };
}

const FIRST: Select = (_key, values, emit) => {
  for (const value of values) {
    emit(value);
    return;
  }
};

/**
 * The first value of a key, in input order; for `reduce`, and for `combine`.
 *
 * @example
 * ```ts
 * import { defineJob, first, string, text } from "sheaf";
 *
 * // For each user, the line of the first login.
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: string() },
 *   map(_position, line, emit) {
 *     const [time = "", user = "", action] = line.split(" ");
 *     if (action === "login") emit(user, time);
 *   },
 *   reduce: first,
 * });
 * ```
 */
export const first: Selection = {
  builtin: "first",
  partsFor: (values) => partsOf(FIRST, (a) => a, values),
};

const LAST: Select = (_key, values, emit) => {
  let last: unknown;
  for (const value of values) last = value;
  emit(last);
};

/**
 * The last value of a key, in input order; for `reduce`, and for `combine`. Use it to
 * keep only the newest version of each record.
 *
 * @example
 * ```ts
 * import { defineJob, json, last, ndjson, string } from "sheaf";
 *
 * interface Change {
 *   readonly id: string;
 *   readonly address: string;
 * }
 *
 * export default defineJob({
 *   input: ndjson<Change>(),
 *   intermediate: { key: string(), value: json<Change>() },
 *   map: (_position, change, emit) => emit(change.id, change),
 *   reduce: last,
 * });
 * ```
 */
export const last: Selection = {
  builtin: "last",
  partsFor: (values) => partsOf(LAST, (_a, b) => b, values),
};

/** The table itself finds the values that it has seen. */
const EACH_ONCE: TableFold = {
  initial: [],
  encoded: "in the key",
  take: () => 0,
  fold: () => true,
  finish() {},
};

/**
 * Each distinct value of a key once, in the order in which they first appear; for `reduce`, and for
 * `combine`. Two values are the same if their codec writes the same bytes. See `countDistinct` for
 * their number.
 *
 * The distinct values of one key are held in memory: up to 8 million of them, of up to 256 MB. For
 * more, emit the value as a part of the key, as in `key: tuple(string(), string())`, with
 * `nothing()` as the value and `first` as `reduce`.
 *
 * @example
 * ```ts
 * import { defineJob, distinct, string, text } from "sheaf";
 *
 * // For each user, the pages that the user saw.
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: string() },
 *   map(_position, line, emit) {
 *     const [user = "", page = ""] = line.split(" ");
 *     emit(user, page);
 *   },
 *   reduce: distinct,
 * });
 * ```
 */
export const distinct: Selection = {
  builtin: "distinct",
  partsFor: (values) => ({
    combine: { reduce: combineDistinct(values) },
    fold: () => EACH_ONCE,
    reduce: (_key, all, emit) => void eachDistinct(values, all, emit),
  }),
};

/**
 * How many distinct values a key has; for `reduce`. The result is an `int()`. It is exact, and
 * holds the distinct values of one key in memory; see `distinct`.
 *
 * @example
 * ```ts
 * import { countDistinct, defineJob, string, text } from "sheaf";
 *
 * // For each day, the number of users.
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: string() },
 *   map(_position, line, emit) {
 *     const [day = "", user = ""] = line.split(" ");
 *     emit(day, user);
 *   },
 *   reduce: countDistinct,
 * });
 * ```
 */
export const countDistinct: Aggregate<unknown, number> = makeAggregate(
  "countDistinct",
  (values) => ({
    combine: { reduce: combineDistinct(values) },
    fold: () => EACH_ONCE,
    reduce: (_key, all, emit) => emit(eachDistinct(values, all)),
    result: int(),
  }),
);

const COUNT_MAX = 8_000_000;
const BYTES_MAX = 256_000_000;
const COMBINED_BYTES_MAX = 16_000_000;
/** Codecs whose values have one encoding each. That of a string is so if it is ASCII. */
const EXACT_CODECS = /^(?:(?:tuple|array|optional|int|float|bigint|boolean|bytes|date)\(|[), ])+$/;

/** One table serves all keys, unless it has grown large. */
let spare: KeyTable | undefined;
const encoded = new ByteWriter(64);

/** Emits each value once. When the values do not fit in memory, it may emit one again. */
function combineDistinct(codec: AnyCodec): Select {
  return (_key, values, emit) => void eachDistinct(codec, values, emit, true);
}

/** Gives `emit` each value whose encoded bytes are new, and returns their number. */
function eachDistinct(
  codec: AnyCodec,
  values: Iterable<unknown>,
  emit?: (value: unknown) => void,
  mayForget = false,
): number {
  const seen = spare ?? new KeyTable();
  spare = undefined;
  const isNew = (bytes: Uint8Array, start: number, end: number): boolean => {
    if (mayForget && seen.sizeBytes > COMBINED_BYTES_MAX) seen.clear();
    const { count } = seen;
    if (seen.add(bytes, end, start) < count) return false;
    if (count >= COUNT_MAX || seen.keys.position > BYTES_MAX) throw tooMany();
    return true;
  };
  const add = (value: unknown): void => {
    encoded.position = 0;
    codec.writeLast(encoded, value);
    if (isNew(encoded.bytes, 0, encoded.position)) emit?.(value);
  };
  const source = values as Partial<EncodedValues>;
  const isText = codec.textForm === "string";
  const isExact = !isText && EXACT_CODECS.test(codec.name);
  if (source.nextEncoded === undefined) for (const value of values) add(value);
  else
    for (let reader = source.nextEncoded(); reader !== undefined; reader = source.nextEncoded()) {
      const { bytes, position, end } = reader;
      if (!isExact && !(isText && isAscii(bytes, position, end))) add(codec.readLast(reader));
      else if (isNew(bytes, position, end)) emit?.(codec.readLast(reader));
    }
  const { count } = seen;
  if (seen.sizeBytes < COMBINED_BYTES_MAX) spare = seen;
  spare?.clear();
  return count;
}

function isAscii(bytes: Uint8Array, start: number, end: number): boolean {
  let bits = 0;
  for (let i = start; i < end; i++) bits |= bytes[i]!;
  return bits < 0x80;
}

function tooMany(): SheafError {
  return new SheafError(
    "VALUE_INVALID",
    `A key has more distinct values than fit in memory: ${withCommas(COUNT_MAX)}, or 256 MB of them. ` +
      "Emit the value as a part of the key, with nothing() as the value, and reduce with `first`.",
  );
}

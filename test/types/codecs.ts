/**
 * The types that the compiler must infer from codecs, and the uses that it must refuse. Nothing
 * here runs: `tsc` is the test, and reports each missing error.
 */

import { array } from "../../src/api/codec/array.ts";
import { bigint } from "../../src/api/codec/bigint.ts";
import { boolean } from "../../src/api/codec/boolean.ts";
import { bytes } from "../../src/api/codec/bytes.ts";
import type { Codec, Decoded, Encodable, KeyCodec } from "../../src/api/codec/codec.ts";
import { date } from "../../src/api/codec/date.ts";
import { float } from "../../src/api/codec/float.ts";
import { grouped } from "../../src/api/codec/grouped.ts";
import { int } from "../../src/api/codec/int.ts";
import { json } from "../../src/api/codec/json.ts";
import { nothing } from "../../src/api/codec/nothing.ts";
import { optional } from "../../src/api/codec/optional.ts";
import { string } from "../../src/api/codec/string.ts";
import { structured } from "../../src/api/codec/structured.ts";
import { tuple } from "../../src/api/codec/tuple.ts";
import { sum } from "../../src/api/functions.ts";
import type { InputFormat } from "../../src/api/input.ts";
import { defineJob } from "../../src/api/job.ts";
import type { ByteView } from "../../src/base/bytes/byte-view.ts";

/** True if A and B are the same type, and not merely assignable to each other. */
type Same<A, B> =
  (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;

function same<A, B>(_equal: Same<A, B>): void {}

interface Visit {
  readonly url: string;
  readonly seconds: number;
}

/** The two types of each codec: of values that are read, and of values that may be emitted. */
export function codecsCarryTheirTypes(): void {
  const text = string();
  same<typeof text, KeyCodec<string, string | ByteView>>(true);
  const whole = int();
  same<typeof whole, KeyCodec<number>>(true);
  const number = float();
  same<typeof number, KeyCodec<number>>(true);
  const big = bigint();
  same<typeof big, KeyCodec<bigint>>(true);
  const flag = boolean();
  same<typeof flag, KeyCodec<boolean>>(true);
  const raw = bytes();
  same<typeof raw, KeyCodec<Uint8Array, Uint8Array | ByteView>>(true);
  const when = date();
  same<typeof when, KeyCodec<Date>>(true);
  const none = nothing();
  same<typeof none, KeyCodec<undefined>>(true);
  const visit = json<Visit>();
  same<typeof visit, Codec<Visit>>(true);
  const counts = structured<Map<string, number>>();
  same<typeof counts, Codec<Map<string, number>>>(true);
}

/**
 * A codec that consists of key codecs is a key codec. With one part without order it is a value
 * codec.
 */
export function compositesCarryTheirTypes(): void {
  const maybe = optional(int());
  same<typeof maybe, KeyCodec<number | undefined>>(true);
  const maybeVisit = optional(json<Visit>());
  same<typeof maybeVisit, Codec<Visit | undefined>>(true);

  const words = array(string());
  same<typeof words, KeyCodec<string[], readonly (string | ByteView)[]>>(true);
  const visits = array(json<Visit>());
  same<typeof visits, Codec<Visit[], readonly Visit[]>>(true);

  const pair = tuple(string(), int());
  same<typeof pair, KeyCodec<[string, number], readonly [string | ByteView, number]>>(true);
  const mixed = tuple(string(), json<Visit>());
  same<typeof mixed, Codec<[string, Visit], readonly [string | ByteView, Visit]>>(true);
  const none = tuple();
  same<typeof none, KeyCodec<[], readonly []>>(true);
  const nested = tuple(pair, optional(array(date())));
  same<Decoded<typeof nested>, [[string, number], Date[] | undefined]>(true);
  same<
    Encodable<typeof nested>,
    readonly [readonly [string | ByteView, number], readonly Date[] | undefined]
  >(true);

  const secondary = grouped(string(), date());
  same<typeof secondary, KeyCodec<[string, Date], readonly [string | ByteView, Date]>>(true);
}

/** Where an order is needed, only key codecs are allowed. */
export function unorderedCodecsAreNoKeys(): void {
  // @ts-expect-error: JSON has no order.
  json<string>() satisfies KeyCodec<string>;
  // @ts-expect-error: nor has MessagePack.
  structured<string>() satisfies KeyCodec<string>;
  // @ts-expect-error: nor a tuple with a field of JSON.
  tuple(string(), json<Visit>()) satisfies KeyCodec<[string, Visit], readonly [string, Visit]>;
  // @ts-expect-error: nor an array of it.
  array(json<Visit>()) satisfies KeyCodec<Visit[], readonly Visit[]>;
  // @ts-expect-error: nor an optional one.
  optional(json<Visit>()) satisfies KeyCodec<Visit | undefined>;
  // @ts-expect-error: the order of a secondary sort needs an order.
  grouped(string(), json<Visit>());
  // @ts-expect-error: and so does the primary field.
  grouped(json<Visit>(), string());
}

declare const lines: InputFormat<number, string>;
declare const views: InputFormat<number, ByteView>;

/** A job infers its types from its codecs, without annotations. */
export const pairs = defineJob({
  input: lines,
  intermediate: { key: tuple(string(), int()), value: optional(int()) },
  map(position, line, emit) {
    emit([line, position], 1);
    emit([line, position], undefined);
    const fixed = [line, position] as const;
    emit(fixed, 1);
    // @ts-expect-error: the fields are in the other order.
    emit([position, line], 1);
    // @ts-expect-error: a field is missing.
    emit([line], 1);
    // @ts-expect-error: null is not undefined.
    emit([line, position], null);
  },
  reduce(key, values, emit) {
    same<typeof key, [string, number]>(true);
    same<typeof values, Iterable<number | undefined>>(true);
    emit(1);
    // @ts-expect-error: the value is a number.
    emit("1");
  },
});

/** Views may be emitted as strings and bytes, also inside a tuple. Reduce reads strings. */
export const fromViews = defineJob({
  input: views,
  intermediate: { key: grouped(string(), bytes()), value: int() },
  map(_position, view, emit) {
    emit([view, view], 1);
    emit(["text", Buffer.from("bytes")], 1);
    // @ts-expect-error: a string is not bytes.
    emit([view, "bytes"], 1);
  },
  combine: sum,
  reduce(key, values, emit) {
    same<typeof key, [string, Uint8Array]>(true);
    for (const value of values) emit(value);
  },
});

/** A key without order is an error where the job is defined. */
export const noKey = defineJob({
  input: lines,
  // @ts-expect-error: json() is for values.
  intermediate: { key: tuple(string(), json<Visit>()), value: int() },
  map() {},
  reduce: sum,
});

/** The values of a job without values are `undefined`. */
export const onlyKeys = defineJob({
  input: lines,
  intermediate: { key: string(), value: nothing() },
  map(_position, line, emit) {
    emit(line, undefined);
    // @ts-expect-error: there is nothing to say.
    emit(line, 1);
  },
  reduce(_key, _values, emit) {
    emit(undefined);
  },
});

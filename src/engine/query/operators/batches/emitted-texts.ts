/**
 * Texts that a job's `map` only hands to `emit`, in a place whose codec is `string()`. They reach
 * the codec as a view of their column's bytes, so no string is made and encoded again.
 *
 * What always holds: `map` cannot tell such a view from a string, and cannot keep it.
 */

import type { TextColumn, ValueColumn } from "../../../../api/batch.ts";
import type { AnyCodec } from "../../../../api/codec/codec.ts";
import type { ErasedDefinition } from "../../../../api/job.ts";
import { ByteView } from "../../../../base/bytes/byte-view.ts";
import { type Expression, SCOPE, UNDEFINED } from "../../expressions/expression.ts";
import { CALLBACK, LAZY, UNKNOWN_CALL } from "../../expressions/front-end/machine.ts";
import { field, nodesOf, pathOf, transform } from "../../expressions/walk.ts";

export const EMIT: Expression = field(SCOPE, "emit");

/** The expression of `map`, without the fields in places where they go to `string()`. */
export function withoutEmittedTexts(map: Expression, job: ErasedDefinition): Expression {
  const opaque = nodesOf(map).filter((it) => it.kind === "opaque");
  if (opaque.some(({ reason }) => reason === LAZY)) return map;
  // An inner function may be called during a later record.
  const late = new Set(opaque.filter(({ reason }) => reason === CALLBACK).flatMap(nodesOf));
  return transform(map, (e, original) => {
    if (e.kind !== "opaque" || e.reason !== UNKNOWN_CALL || late.has(original)) return e;
    const [callee, key = UNDEFINED, value = UNDEFINED, ...more] = e.args;
    if (callee !== EMIT) return e;
    // The functions of an aggregate get the emitted value itself.
    const isEncoded = job.start === undefined && job.fold === undefined;
    return {
      ...e,
      args: [without(key, job.key), isEncoded ? without(value, job.value) : value, ...more],
    };
  });
}

function without(e: Expression, { takesText, fields }: AnyCodec): Expression {
  if (takesText && pathOf(e)?.length === 1) return UNDEFINED;
  const list = e.kind === "opaque" && e.isAlias ? e.args[0]! : e;
  if (list.kind !== "array" || list.args.length !== fields?.length) return e;
  return { ...list, args: list.args.map((it, at) => without(it, fields[at]!)) };
}

/** The column with one view that moves from text to text. */
export class TextViews implements ValueColumn {
  readonly kind = "values";
  readonly #view: ByteView;
  readonly #places: Int32Array;
  readonly #codes: Int32Array | undefined;

  constructor({ bytes, places, codes }: TextColumn) {
    const { buffer, byteOffset, length } = bytes;
    this.#view = new ByteView(
      Buffer.isBuffer(bytes) ? bytes : Buffer.from(buffer, byteOffset, length),
    );
    this.#places = places;
    this.#codes = codes;
  }

  at(row: number): ByteView | undefined {
    const view = this.#view;
    const place = 2 * (this.#codes === undefined ? row : this.#codes[row]!);
    const length = this.#places[place + 1]!;
    if (length < 0) return undefined;
    view.start = this.#places[place]!;
    view.end = view.start + length;
    return view;
  }
}

/**
 * Functions for codecs that contain other codecs, such as `array()` and `tuple()`.
 */

import type { ByteReader } from "../../base/bytes/bytes.ts";
import { jobInvalid } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import type { AnyCodec, AnyKeyCodec } from "./codec.ts";

/** Whether a value is a codec, for jobs that were not type-checked. */
export function isCodec(value: unknown): value is AnyCodec {
  return typeof value === "object" && value !== null && "writeLast" in value && "readLast" in value;
}

/** Throws `JOB_INVALID` unless all arguments of `combinator` are codecs. */
export function checkParts(combinator: string, parts: readonly unknown[]): void {
  for (const part of parts) {
    if (isCodec(part)) continue;
    const why =
      typeof part === "function"
        ? `, not the function ${part.name}. Write ${part.name}().`
        : `, such as string(), not ${show(part)}.`;
    throw jobInvalid(`${combinator}() takes codecs${why}`);
  }
}

/** Whether a codec is a key codec. A codec that contains only key codecs is one too. */
export function isOrdered(codec: AnyCodec): boolean {
  return "ordered" in codec;
}

/** Moves past one encoded field; decodes it if the codec has no `skip`. */
export function skipInner(codec: AnyCodec, reader: ByteReader): void {
  if (codec.skip === undefined) codec.read(reader);
  else codec.skip(reader);
}

/** The codec that encodes keys, so that equal keys have the same bytes. See `KeyCodec.asKey`. */
export function keyCodecOf(codec: AnyKeyCodec): AnyKeyCodec {
  return codec.asKey ?? codec;
}

/** Applies `keyCodecOf` to each part. Returns undefined if that changes none of them. */
export function keyCodecsOf(parts: readonly AnyCodec[]): AnyKeyCodec[] | undefined {
  const keyCodecs = (parts as readonly AnyKeyCodec[]).map(keyCodecOf);
  return keyCodecs.some((keyCodec, index) => keyCodec !== parts[index]) ? keyCodecs : undefined;
}

/** `array(string())`, `tuple(int(), json())`. */
export function nameOf(combinator: string, codecs: readonly AnyCodec[]): string {
  return `${combinator}(${codecs.map((codec) => codec.name).join(", ")})`;
}

/** Whether the values of a codec are never numbers. */
export function neverNumbers(codec: AnyCodec): boolean {
  return /^(?:optional\()*(string|bigint|boolean|bytes|date|array|tuple)\(/.test(codec.name);
}

/**
 * Codecs: each defines the encoding of a key or a value, and its TypeScript type. The engine sorts,
 * merges and partitions only the encoded bytes. Keys have the same encoding for sorting and for
 * storing, because an order-preserving encoding costs most keys no extra byte.
 *
 * What always holds: `read` returns the value that `write` encoded. For a key codec, the encoded
 * bytes sort in the order of the values, in the inner and the last form (see `Codec`).
 */

import type { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";

/**
 * The encoding of values of type `Out`. `In` is the type that `emit` accepts: `Out`, or a wider
 * one. Jobs use the codecs that `string()`, `int()` and the other functions return; only the engine
 * calls their methods.
 *
 * Each value has two encodings. The *inner* form marks its own end, so that other fields can follow
 * it. The *last* form ends where the record's key or value ends, so it needs no end mark.
 */
export interface Codec<Out, In = Out> {
  /** The name shown in messages: `tuple(string(), int())`. */
  readonly name: string;
  /**
   * Appends the inner form. Throws `VALUE_INVALID` for a value that the codec cannot encode. The
   * writer may then hold a part of the value, so the caller must reset its position.
   */
  write(writer: ByteWriter, value: In): void;
  /**
   * Reads one inner form and moves past it. Throws `REGION_CORRUPT` for bytes that the codec did
   * not write.
   */
  read(reader: ByteReader): Out;
  /** Moves past one inner form without decoding it. Absent if `read` is cheap. */
  skip?(reader: ByteReader): void;
  /** Appends the last form. */
  writeLast(writer: ByteWriter, value: In): void;
  /** Reads the last form: everything up to `reader.end`. */
  readLast(reader: ByteReader): Out;
  /** Set if `emit` accepts a `ByteView`, and its bytes are already the last form. */
  readonly takesViews?: true;
  /** Set if `emit` accepts a string, and its UTF-8 bytes are the last form. */
  readonly takesText?: true;
  /** Set for codecs of numbers. The engine can combine their values without decoding them. */
  readonly numeric?: "int" | "float";
  /**
   * Set if the engine can write the text of a value without calling `writeText`. With `"bytes"`,
   * the text is the last form itself; with `"string"` too, but each lone surrogate becomes U+FFFD;
   * with `"int"`, it is the digits of an integer.
   */
  readonly textForm?: "bytes" | "string" | "int";
  /** Reads a value in its last form, and appends it as text for a text output. */
  writeText(writer: ByteWriter, reader: ByteReader): void;
  /** As `writeText`, for the inner form. If absent, the value is decoded and encoded again. */
  writeInnerText?(writer: ByteWriter, reader: ByteReader): void;
  /** The codecs of the fields, if this is a tuple. */
  readonly fields?: readonly AnyCodec[];
}

/**
 * A codec that can encode keys, because its bytes sort in the order of the values. All codecs are
 * key codecs, except `json()`, `structured()` and those that contain one of these.
 */
export interface KeyCodec<Out, In = Out> extends Codec<Out, In> {
  readonly ordered: true;
  /**
   * Moves `reader` past the part of an encoded key that decides its group and partition. Absent if
   * that is the whole key; only `grouped()` has it.
   */
  readonly skipGroup?: (reader: ByteReader) => void;
  /**
   * The codec that the engine uses for keys instead of this one. Set if equal keys would otherwise
   * have different bytes, as 0 and -0 do in `float()`. Also set for a codec that contains such a
   * codec.
   */
  readonly asKey?: KeyCodec<Out, In> | undefined;
}

/**
 * The type that a codec decodes, which `reduce` receives.
 *
 * @example
 * ```ts
 * import { type Decoded, int, string, tuple } from "sheaf";
 *
 * const reading = tuple(string(), int());
 *
 * // [string, number]
 * type Reading = Decoded<typeof reading>;
 *
 * function warmer(a: Reading, b: Reading): Reading {
 *   return a[1] > b[1] ? a : b;
 * }
 * ```
 */
export type Decoded<C> = C extends Codec<infer Out, infer _In> ? Out : never;
/** The type that `emit` accepts for a codec; see `Decoded`. */
export type Encodable<C> = C extends Codec<infer _Out, infer In> ? In : never;

/** Any codec, for code that does not depend on its types. */
// biome-ignore lint/suspicious/noExplicitAny: a codec is invariant, so only `any` names them all.
export type AnyCodec = Codec<any, any>;
/** Any key codec, for code that does not depend on its types. */
// biome-ignore lint/suspicious/noExplicitAny: as above.
export type AnyKeyCodec = KeyCodec<any, any>;

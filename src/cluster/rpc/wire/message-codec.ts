/**
 * Message codecs: each converts one kind of message to and from its bytes on the wire. A received
 * message is decoded and checked in one step, so the rest of the code never sees an unchecked
 * message.
 */

import { type BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";
import { messageOf, SheafError } from "../../../base/error.ts";

/** The functions that the generated code has for every message. */
export interface WireType<Wire> {
  encode(message: Wire, writer?: BinaryWriter): BinaryWriter;
  decode(input: BinaryReader | Uint8Array, length?: number): Wire;
}

export interface MessageCodec<T> {
  encode(message: T): Buffer;
  /** Throws `MESSAGE_INVALID` for invalid bytes, and never another error. */
  decode(bytes: Uint8Array): T;
}

/**
 * All messages share one writer, because a new writer allocates memory first. After a message
 * larger than this, the writer is replaced, so that its memory is freed.
 */
const WRITER_BYTES_MAX = 64 * 1024;
let writer = new BinaryWriter();

/** Makes a codec from a generated type and two conversions. `fromWire` must check the message. */
export function messageCodec<T, Wire>(
  type: WireType<Wire>,
  toWire: (message: T) => Wire,
  fromWire: (wire: Wire) => T,
): MessageCodec<T> {
  return {
    encode(message) {
      const bytes = encodeWire(type, toWire(message));
      return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    },
    decode(bytes) {
      return fromWire(decodeWire(type, bytes));
    },
  };
}

/** A message without fields. */
export function emptyMessageCodec<Wire>(
  type: WireType<Wire>,
  empty: Wire,
): MessageCodec<undefined> {
  return messageCodec(
    type,
    () => empty,
    () => undefined,
  );
}

function encodeWire<Wire>(type: WireType<Wire>, wire: Wire): Uint8Array {
  let isReusable = false;
  try {
    const bytes = type.encode(wire, writer).finish();
    isReusable = bytes.length <= WRITER_BYTES_MAX;
    return bytes;
  } finally {
    if (!isReusable) writer = new BinaryWriter();
  }
}

function decodeWire<Wire>(type: WireType<Wire>, bytes: Uint8Array): Wire {
  try {
    // Decodes from a Uint8Array, not from a Buffer, because byte fields get the type of their
    // source.
    return type.decode(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength));
  } catch (error) {
    // The bytes are truncated, nested too deeply or not UTF-8, or hold a number that is not a safe
    // integer.
    throw new SheafError("MESSAGE_INVALID", `Cannot read a message: ${messageOf(error)}.`, {
      cause: error,
    });
  }
}

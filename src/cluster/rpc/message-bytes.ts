/**
 * The functions by which gRPC encodes and decodes messages. A decoded message is wrapped in an
 * object, because @grpc/grpc-js treats an empty string or `undefined` as a missing message, and
 * turns an error in the decoder into an INTERNAL error with its own text.
 */

import { SheafError } from "../../base/error.ts";
import type { MessageCodec } from "./wire/message-codec.ts";

/** A received message, or the reason why it is invalid. */
export type Received<T> = { readonly message: T } | { readonly error: SheafError };

export function serializer<T>(codec: MessageCodec<T>): (message: T) => Buffer {
  return (message) => codec.encode(message);
}

export function deserializer<T>(codec: MessageCodec<T>): (bytes: Buffer) => Received<T> {
  return (bytes) => {
    try {
      return { message: codec.decode(bytes) };
    } catch (error) {
      if (error instanceof SheafError) return { error };
      throw error;
    }
  };
}

/** Returns the message, or throws the reason why it is invalid. */
export function messageOrThrow<T>(received: Received<T>): T {
  if ("error" in received) throw received.error;
  return received.message;
}

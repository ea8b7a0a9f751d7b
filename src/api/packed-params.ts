/**
 * Params as bytes. In this form a client sends them to the masters, and the masters send them to
 * the workers. MessagePack keeps dates and byte arrays, which a program may give, besides the
 * strings of the command line. The job's schema checks them where they are used, not before.
 */

import { ByteReader, ByteWriter } from "../base/bytes/bytes.ts";
import { nameToPack, nameUnpacked } from "../base/bytes/packed-names.ts";
import { SheafError } from "../base/error.ts";
import { structured } from "./codec/structured.ts";
import type { RawParams } from "./params.ts";

/** Throws `VALUE_INVALID` for a value that is not data, such as a function. */
export function packParams(params: RawParams): Uint8Array {
  const writer = new ByteWriter();
  structured().writeLast(writer, withNames(params, nameToPack));
  return writer.bytes.subarray(0, writer.position);
}

/** Throws `MESSAGE_INVALID` for bytes that `packParams` did not write. */
export function unpackParams(bytes: Uint8Array): RawParams {
  let value: unknown;
  try {
    value = structured().readLast(new ByteReader(Buffer.from(bytes)));
  } catch (cause) {
    throw invalid(cause);
  }
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  if (isObject && Object.getPrototypeOf(value) === Object.prototype) {
    return withNames(value as RawParams, nameUnpacked);
  }
  throw invalid();
}

function withNames(params: RawParams, rename: (name: string) => string): RawParams {
  return Object.fromEntries(Object.entries(params).map(([name, value]) => [rename(name), value]));
}

function invalid(cause?: unknown): SheafError {
  const message = "Cannot read the job's params: they are not an object in MessagePack.";
  return new SheafError("MESSAGE_INVALID", message, { cause });
}

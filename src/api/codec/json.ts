/**
 * `json()`: plain data as JSON text. Only for values, because JSON text does not sort in a useful
 * order.
 */

import type { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { writePlainNumber } from "../../base/bytes/number-text.ts";
import { messageOf } from "../../base/error.ts";
import { checkArity } from "../arity.ts";
import { asArray, HIDDEN_ADVICE, hidesData, isStructured } from "../json/json-loss.ts";
import type { Codec } from "./codec.ts";
import { corrupt, refused } from "./codec-error.ts";
import { readBare, readFlat, writeFlat } from "./flat-json.ts";
import { FramedCodec } from "./framed.ts";
import { writeWtf8 } from "./wtf8.ts";

class JsonCodec extends FramedCodec<unknown> {
  readonly name = "json()";
  readonly textForm = "bytes";

  writeLast(writer: ByteWriter, value: unknown): void {
    if (Number.isFinite(value)) return writePlainNumber(writer, value as number);
    let text: string | undefined;
    try {
      if (typeof value === "object" && value !== null && writeOftenFlat(writer, value)) return;
      text = JSON.stringify(value);
      if (typeof value === "object" && mayLackData(text)) text = JSON.stringify(value, withLists);
    } catch (cause) {
      if (cause instanceof HiddenData) {
        const advice = isStructured(cause.value) ? "Use structured() for it." : HIDDEN_ADVICE;
        throw refused(this.name, cause.value, advice);
      }
      throw refused(this.name, value, adviceOn(cause), cause);
    }
    if (text === undefined) {
      throw refused(
        this.name,
        value,
        "Emit null, or use optional(json()) for what may be missing.",
      );
    }
    writeWtf8(writer, text);
  }

  readLast(reader: ByteReader): unknown {
    const { bytes, position, end } = reader;
    reader.position = end;
    const read = bytes[position] === OPENING ? readOftenFlat : readBare;
    const value = read(bytes, position, end);
    if (value !== undefined) return value;
    try {
      return JSON.parse(bytes.toString("utf8", position, end));
    } catch (cause) {
      throw corrupt(this.name, "it is not valid JSON", cause);
    }
  }

  writeText(writer: ByteWriter, reader: ByteReader): void {
    writer.writeBytes(reader.bytes, reader.position, reader.end);
    reader.position = reader.end;
  }
}

/** After an object that is not flat, so many go to the native functions at once. */
const UNTRIED_OBJECTS = 30;
let untriedWrites = 0;
let untriedReads = 0;

function writeOftenFlat(writer: ByteWriter, value: object): boolean {
  const { position } = writer;
  if (untriedWrites === 0 && writeFlat(writer, value as Record<string, unknown>)) return true;
  untriedWrites = untriedWrites === 0 ? UNTRIED_OBJECTS : untriedWrites - 1;
  writer.position = position;
  return false;
}

function readOftenFlat(bytes: Buffer, start: number, end: number): unknown {
  const object = untriedReads === 0 ? readFlat(bytes, start, end) : undefined;
  if (object === undefined) untriedReads = untriedReads === 0 ? UNTRIED_OBJECTS : untriedReads - 1;
  return object;
}

/**
 * Whether `JSON.stringify` may have lost data: it writes a Set and an object with private data as
 * an empty object, and a typed array as an object that begins with a field "0". Most texts contain
 * neither, so most values are converted only once. The search for a single character takes half the
 * time of a regular expression.
 */
function mayLackData(text: string): boolean {
  for (let at = text.indexOf("{"); at !== -1; at = text.indexOf("{", at + 1)) {
    const next = text.charCodeAt(at + 1);
    if (next === CLOSING || (next === QUOTE && text.charCodeAt(at + 2) === ZERO)) return true;
  }
  return false;
}

const OPENING = "{".charCodeAt(0);
const CLOSING = "}".charCodeAt(0);
const QUOTE = '"'.charCodeAt(0);
const ZERO = "0".charCodeAt(0);

/** Thrown within `JSON.stringify` for an object whose data it would lose. */
class HiddenData extends Error {
  readonly value: object;

  constructor(value: object) {
    super();
    this.value = value;
  }
}

/**
 * For `JSON.stringify`: converts sets, maps and typed arrays to arrays. Throws `HiddenData` for an
 * object whose data JSON would not show.
 */
function withLists(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const array = asArray(value);
  if (array === undefined && hidesData(value)) throw new HiddenData(value);
  return array ?? value;
}

/** Turns an error of `JSON.stringify` into one line of advice. A cycle error has several lines. */
function adviceOn(thrown: unknown): string {
  const reason = messageOf(thrown).split("\n", 1)[0]!;
  return reason.includes("BigInt") ? "Use structured() for bigints." : `The reason: ${reason}.`;
}

const JSON_CODEC = new JsonCodec();

/**
 * Plain data of type `T`, encoded as JSON; only for values. `reduce` gets each value after a round
 * trip through `JSON.stringify` and `JSON.parse`: a `Date` becomes a string, -0 becomes 0, and NaN,
 * the infinities and `undefined` in an array become null. Fields that are `undefined` or functions
 * are omitted. An instance of a class becomes an object with its public fields, or the result of
 * its `toJSON`.
 *
 * A Set and a typed array become an array, and a Map becomes an array of [key, value]. To keep
 * dates, maps, sets, bytes and bigints, use `structured()`.
 *
 * Sheaf does not check at run time that values are of type `T`. Text outputs contain the JSON on
 * one line.
 *
 * @throws SheafError `VALUE_INVALID` when JSON cannot represent a value: `undefined`, a function, a
 *   bigint, an object that contains itself, or an object whose data JSON would not show, such as a
 *   RegExp, a Promise or an instance whose fields are all private.
 * @example
 * ```ts
 * import { defineJob, json, string, text } from "sheaf";
 *
 * interface Visit {
 *   readonly url: string;
 *   readonly seconds: number;
 * }
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: json<Visit>() },
 *   map(_position, line, emit) {
 *     const [user = "", url = "", seconds] = line.split("\t");
 *     emit(user, { url, seconds: Number(seconds) });
 *   },
 *   reduce(_user, visits, emit) {
 *     for (const visit of visits) if (visit.seconds > 60) emit(visit);
 *   },
 * });
 * ```
 */
export function json<T>(): Codec<T> {
  checkArity("json()", arguments, 0);
  return JSON_CODEC as Codec<unknown> as Codec<T>;
}

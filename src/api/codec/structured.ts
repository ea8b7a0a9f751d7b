/**
 * `structured()`: data with types that JSON does not have, as MessagePack. Only for values. Each
 * value is encoded independently, without a table of object shapes that records share, because
 * records are sorted and merged, and read by other processes.
 */

import { createRequire } from "node:module";
import type { Packr } from "msgpackr";
import type { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { messageOf } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { checkArity } from "../arity.ts";
import { hidesData, isStructured } from "../json/json-loss.ts";
import { jsonText } from "../json/json-text.ts";
import type { Codec } from "./codec.ts";
import { corrupt, refused } from "./codec-error.ts";
import { FramedCodec } from "./framed.ts";

const NAME = "structured()";

/**
 * Objects are written as records (field names, then values), because a MessagePack map decodes to a
 * `Map`. Bytes are copied, because the engine reuses the buffers that they are read from.
 */
const OPTIONS = {
  useRecords: true,
  mapsAsObjects: false,
  moreTypes: true,
  copyBuffers: true,
  useToJSON: false,
  writeFunction() {
    throw new TypeError("it holds a function");
  },
};

class StructuredCodec extends FramedCodec<unknown> {
  readonly name = NAME;
  readonly #packr: Packr;

  constructor(packr: Packr) {
    super();
    this.#packr = packr;
  }

  writeLast(writer: ByteWriter, value: unknown): void {
    let packed: Uint8Array;
    try {
      packed = this.#packr.pack(value);
    } catch (cause) {
      const reason =
        cause instanceof RangeError ? "it is circular or too deeply nested" : messageOf(cause);
      throw refused(NAME, value, `The reason: ${reason}.`, cause);
    }
    writer.writeBytes(packed, 0, packed.length);
  }

  readLast(reader: ByteReader): unknown {
    const { bytes, position, end } = reader;
    reader.position = end;
    try {
      // A new view, because the unpacker adds a property to the buffer that it gets. With a further
      // property, every loop over the engine's buffers would be slower in V8.
      return this.#packr.unpack(bytes.subarray(position, end));
    } catch (cause) {
      throw corrupt(NAME, "it is not valid MessagePack", cause);
    }
  }

  writeText(writer: ByteWriter, reader: ByteReader): void {
    const value = this.readLast(reader);
    // For undefined the text is empty, as with optional().
    if (value !== undefined) writer.writeText(jsonText(value));
  }
}

/**
 * A pseudo-class for a msgpackr extension. msgpackr tests each non-plain object against an
 * extension's class with `instanceof`. This class matches every object whose data msgpackr would
 * lose.
 */
const HIDDEN_DATA_CLASS = {
  [Symbol.hasInstance]: (value: object): boolean => !isStructured(value) && hidesData(value),
};

function refuseHidden(value: object): never {
  throw new TypeError(`it contains ${show(value)}, whose data is not in public fields`);
}

let structuredCodec: StructuredCodec | undefined;

/** Loads msgpackr only when a job uses it, because that takes 15 ms. */
function load(): StructuredCodec {
  const msgpackr = createRequire(import.meta.url)("msgpackr") as typeof import("msgpackr");
  const extension = {
    Class: HIDDEN_DATA_CLASS as unknown as new () => object,
    write: refuseHidden,
  };
  msgpackr.addExtension(extension);
  return new StructuredCodec(new msgpackr.Packr(OPTIONS));
}

/**
 * Data of type `T`, encoded as MessagePack; only for values. Besides the types of JSON it keeps
 * `undefined`, NaN and the infinities, `Date`, `Map`, `Set`, `Uint8Array` and the other typed
 * arrays, and bigints of any size.
 *
 * Some things change: -0 becomes 0, a lone surrogate becomes U+FFFD, an instance of a class becomes
 * a plain object, and an object that is referenced twice becomes two objects. A field named
 * `__proto__` is renamed to `__proto_`.
 *
 * Sheaf does not check at run time that values are of type `T`. Text outputs contain the value as
 * JSON, with bigints as decimal strings, bytes in base64, a Map as an array of [key, value] and a
 * Set as an array.
 *
 * @throws SheafError `VALUE_INVALID` when a value contains a function, a symbol or itself, or an
 *   object whose data is not in public fields, such as a Promise or an instance whose fields are
 *   all private.
 * @example
 * ```ts
 * import { defineJob, string, structured, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: structured<Map<string, number>>() },
 *   map(_position, line, emit) {
 *     const [host = "", ...words] = line.split(" ");
 *     emit(host, new Map(words.map((word) => [word, 1])));
 *   },
 *   reduce(_host, maps, emit) {
 *     const total = new Map<string, number>();
 *     for (const counts of maps) {
 *       for (const [word, n] of counts) total.set(word, (total.get(word) ?? 0) + n);
 *     }
 *     emit(total);
 *   },
 * });
 * ```
 */
export function structured<T>(): Codec<T> {
  checkArity("structured()", arguments, 0);
  structuredCodec ??= load();
  return structuredCodec as Codec<unknown> as Codec<T>;
}

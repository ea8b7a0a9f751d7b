/**
 * Decodes what `record-encoder.ts` has written. The bytes come from blocks with checksums, so they
 * are not checked again. Each call gives new objects, which the caller may change.
 */

import type { Shape } from "../../../../api/batch.ts";
import { readWtf8 } from "../../../../api/codec/wtf8.ts";
import type { Site } from "../../../../api/dataset/nodes.ts";
import { assert } from "../../../../base/assert.ts";
import { ByteViews } from "../../../../base/bytes/byte-views.ts";
import { ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { copyOfBytes } from "../../../../base/bytes/copy-bytes.ts";
import { dateAt, FineDate } from "../../../../base/fine-date.ts";
import { Decimal } from "../../../../types/decimal.ts";
import type { AskedPlaces } from "./asked-date.ts";
import { RecordEncoder } from "./record-encoder.ts";
import { BYTE_ARRAYS, isNumberTag, SHAPES, SMALL_NUMBERS, TAG } from "./record-format.ts";
import { type ReadShape, shapeReader } from "./shape-reader.ts";

/** A shape gets a generated function after this many objects. Most rare shapes never do. */
const PLAIN_READS_MAX = 32;

export class RecordDecoder {
  /** The shapes of the encoder, by their numbers. It may grow. */
  readonly shapes: readonly Shape[];
  readonly #readers: ReadShape[] = [];
  /** Those of `readAsked`, by the `id` of the places. */
  readonly #asked: { readonly places: AskedPlaces; readonly readers: ReadShape[] }[] = [];

  constructor(shapes: readonly Shape[]) {
    this.shapes = shapes;
  }

  /** Reads a value, and moves past it. */
  read(reader: ByteReader): unknown {
    const { bytes, position } = reader;
    const tag = bytes[position]!;
    if (tag >= SHAPES) {
      reader.position = position + 2;
      const number = ((tag - SHAPES) << 8) | bytes[position + 1]!;
      return (this.#readers[number] ?? this.#readerOf(number, this.#readers))(this, reader);
    }
    if (tag === TAG.shortText) {
      reader.position = position + 2 + bytes[position + 1]!;
      return readWtf8(bytes, position + 2, reader.position);
    }
    if (isNumberTag(tag)) return readNumber(reader);
    return skipsPairHead(reader)
      ? [this.read(reader), this.read(reader)]
      : this.#readOther(reader, tag);
  }

  /** The same, but a date at one of these places may become an `AskedDate`. */
  readAsked(reader: ByteReader, places: AskedPlaces | undefined): unknown {
    if (places === undefined) return this.read(reader);
    const { bytes, position } = reader;
    if (bytes[position]! < SHAPES)
      return skipsPairHead(reader)
        ? [this.readAsked(reader, places.sides[0]), this.readAsked(reader, places.sides[1])]
        : this.read(reader);
    if (this.#asked[places.id]?.places !== places) this.#asked[places.id] = { places, readers: [] };
    reader.position = position + 2;
    const number = ((bytes[position]! - SHAPES) << 8) | bytes[position + 1]!;
    const { readers } = this.#asked[places.id]!;
    return (readers[number] ?? this.#readerOf(number, readers, places))(this, reader, places);
  }

  /** Moves past a value, mostly without making it. Returns whether it is an object. */
  skip(reader: ByteReader): boolean {
    const { bytes, position } = reader;
    const tag = bytes[position]!;
    let left: number;
    if (tag === TAG.array) {
      reader.position++;
      left = readNumber(reader);
    } else if (tag >= SHAPES) {
      reader.position += 2;
      left = this.shapes[((tag - SHAPES) << 8) | bytes[position + 1]!]!.length;
    } else if (tag === TAG.shortText) {
      reader.position = position + 2 + bytes[position + 1]!;
      return false;
    } else if (isNumberTag(tag)) {
      reader.position +=
        tag >= SMALL_NUMBERS ? 1 : tag === TAG.uint16 ? 3 : tag === TAG.int32 ? 5 : 9;
      return false;
    } else if (tag === TAG.date || tag === TAG.fineDate) {
      reader.position++;
      left = tag === TAG.date ? 1 : 2;
    } else {
      const value = this.read(reader);
      return typeof value === "object" && value !== null;
    }
    for (; left > 0; left--) this.skip(reader);
    return true;
  }

  #readOther(reader: ByteReader, tag: number): unknown {
    const { bytes } = reader;
    const position = ++reader.position;
    switch (tag) {
      case TAG.undefined:
        return undefined;
      case TAG.null:
        return null;
      case TAG.false:
      case TAG.true:
        return tag === TAG.true;
      case TAG.shortIllFormed:
        reader.position = position + 1 + bytes[position]!;
        return readWtf8(bytes, position + 1, reader.position);
      case TAG.text:
      case TAG.illFormed:
        reader.position = position + 4 + bytes.readUInt32LE(position);
        return readWtf8(bytes, position + 4, reader.position);
      case TAG.int64:
        reader.position = position + 8;
        return bytes.readBigInt64LE(position);
      case TAG.bigint:
        return BigInt(this.read(reader) as string);
      case TAG.date:
        return dateAt(readNumber(reader));
      case TAG.fineDate:
        return new FineDate(readNumber(reader), readNumber(reader));
      case TAG.decimal:
        return new Decimal(this.read(reader) as bigint, readNumber(reader));
      case TAG.array:
        return this.#readValues(reader);
      case TAG.arrayWithFields: {
        const fields = Object.getOwnPropertyDescriptors(this.read(reader));
        return Object.defineProperties(this.read(reader), fields);
      }
      case TAG.set:
        return new Set(this.#readValues(reader));
      case TAG.map: {
        const map = new Map<unknown, unknown>();
        for (let left = readNumber(reader); left > 0; left--)
          map.set(this.read(reader), this.read(reader));
        return map;
      }
      case TAG.bytes:
        return readBytes(reader);
      case TAG.bare:
        return Object.setPrototypeOf(this.read(reader), null);
      default:
        assert(tag === TAG.object, "a record has only known tags");
        return this.#readWithNames(reader);
    }
  }

  #readValues(reader: ByteReader): unknown[] {
    const values: unknown[] = [];
    for (let left = readNumber(reader); left > 0; left--) values.push(this.read(reader));
    return values;
  }

  #readWithNames(reader: ByteReader): object {
    const values: unknown[] = [];
    reader.position++;
    while (reader.bytes[reader.position] !== TAG.end) values.push(this.read(reader));
    reader.position++;
    return Object.fromEntries(values.map((value) => [this.read(reader), value]));
  }

  #readerOf(number: number, readers: ReadShape[], asked?: AskedPlaces): ReadShape {
    const shape = this.shapes[number];
    assert(shape !== undefined, "a shape is known before its first record");
    let reads = 0;
    const readPlainly: ReadShape = (decoder, reader) => {
      if (++reads === PLAIN_READS_MAX) readers[number] = shapeReader(shape, asked) ?? readPlainly;
      return Object.fromEntries(shape.map((name) => [name, decoder.read(reader)]));
    };
    readers[number] = readPlainly;
    return readPlainly;
  }
}

/** Moves to the first item, if the next value is an array of two, such as the pair of a join. */
function skipsPairHead(reader: ByteReader): boolean {
  const { bytes, position } = reader;
  const isPair = bytes[position] === TAG.array && bytes[position + 1] === SMALL_NUMBERS + 2;
  if (isPair) reader.position = position + 2;
  return isPair;
}

const views = new ByteViews();

/** Reads what `writeNumber` has written. */
export function readNumber(reader: ByteReader): number {
  const { bytes, position } = reader;
  const tag = bytes[position]!;
  if (tag >= SMALL_NUMBERS) {
    reader.position = position + 1;
    return tag - SMALL_NUMBERS;
  }
  if (tag === TAG.double) {
    reader.position = position + 9;
    return views.of(bytes).getFloat64(position + 1, true);
  }
  const low = bytes[position + 1]! | (bytes[position + 2]! << 8);
  reader.position = position + (tag === TAG.uint16 ? 3 : 5);
  return tag === TAG.uint16
    ? low
    : low | (bytes[position + 3]! << 16) | (bytes[position + 4]! << 24);
}

function readBytes(reader: ByteReader): ArrayBufferView {
  const kind = BYTE_ARRAYS[reader.bytes[reader.position++]!];
  const length = readNumber(reader);
  const bytes = copyOfBytes(reader.bytes, reader.position, length);
  reader.position += length;
  if (kind === Uint8Array) return bytes;
  const buffer = bytes.buffer as ArrayBuffer;
  return kind === Buffer ? Buffer.from(buffer) : new (kind as Uint8ArrayConstructor)(buffer);
}

/** Checks and copies records, as a shuffle would. */
export class RecordCopier {
  readonly #encoder = new RecordEncoder();
  readonly #decoder = new RecordDecoder(this.#encoder.shapes);
  readonly #writer = new ByteWriter();
  readonly #reader = new ByteReader();

  /** The encoded size of the latest record. */
  get sizeBytes(): number {
    return this.#writer.position;
  }

  /** Returns the record's size. @throws SheafError `VALUE_INVALID`, at the line `site`. */
  check(record: unknown, site: Site): number {
    this.#writer.position = 0;
    this.#encoder.write(this.#writer, record, site);
    return this.#writer.position;
  }

  copy(record: unknown, site: Site): unknown {
    const end = this.check(record, site);
    this.#reader.reset(this.#writer.bytes, 0, end);
    return this.#decoder.read(this.#reader);
  }

  /** Within a task, a record may be any value. One that cannot be copied is returned itself. */
  copyIfFit(record: unknown): unknown {
    try {
      return this.copy(record, {});
    } catch {
      return record;
    }
  }
}

/**
 * Records of a dataset in a file of keys and values: a part for a program or a sink, or a run of
 * an earlier version. The value is the record. The key is empty, unless the record is the first to
 * have some shapes: then it lists them, as JSON. So a file is read from its beginning.
 */

import type { Shape } from "../../../../api/batch.ts";
import type { AnyCodec } from "../../../../api/codec/codec.ts";
import type { Site } from "../../../../api/dataset/nodes.ts";
import { AssertionError } from "../../../../base/assert.ts";
import { type ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import { VALUE_BYTES_MAX } from "../../../../base/limits.ts";
import { valueTooLarge } from "../../../task/emit/emitted-size.ts";
import type { ReduceSink } from "../../../task/reduce/reduce-sink.ts";
import { RecordDecoder } from "./record-decoder.ts";
import { RecordEncoder } from "./record-encoder.ts";

const NO_KEY = Buffer.alloc(0);

export class StoredRecordsWriter {
  readonly #sink: Pick<ReduceSink, "write">;
  readonly #encoder = new RecordEncoder();
  readonly #value = new ByteWriter();
  #shapesWritten = 0;

  constructor(sink: Pick<ReduceSink, "write">) {
    this.#sink = sink;
  }

  write(record: unknown, site: Site): void {
    const value = this.#value;
    value.position = 0;
    this.#encoder.write(value, record, site);
    if (value.position > VALUE_BYTES_MAX) throw valueTooLarge(value.position);
    this.#add(value.bytes, 0, value.position);
  }

  #add(bytes: Buffer, start: number, end: number): void {
    const { shapes } = this.#encoder;
    let key = NO_KEY;
    if (shapes.length > this.#shapesWritten) {
      key = Buffer.from(JSON.stringify([this.#shapesWritten, shapes.slice(this.#shapesWritten)]));
      this.#shapesWritten = shapes.length;
    }
    this.#sink.write(key, 0, key.length, bytes, start, end);
  }
}

/** The codecs of one reader of such files. It reads each key, and may leave out values. */
export interface StoredCodecs {
  readonly key: AnyCodec;
  readonly value: AnyCodec;
}

export function storedCodecs(): StoredCodecs {
  let shapes: Shape[] = [];
  let decoder = new RecordDecoder(shapes);
  const readShapes = ({ bytes, position, end }: ByteReader): undefined => {
    if (position === end) return;
    const [first, more] = JSON.parse(bytes.toString("utf8", position, end)) as [number, Shape[]];
    // The next file has begun.
    if (first === 0) {
      shapes = [];
      decoder = new RecordDecoder(shapes);
    }
    for (const shape of more) shapes.push(shape);
  };
  const value = readingCodec((reader) => decoder.read(reader));
  return { key: readingCodec(readShapes), value };
}

function readingCodec(readLast: (reader: ByteReader) => unknown): AnyCodec {
  return {
    name: "record",
    readLast,
    read: unused,
    write: unused,
    writeLast: unused,
    writeText: unused,
  };
}

export function unused(): never {
  throw new AssertionError("stored records are only read, and only through openReader");
}

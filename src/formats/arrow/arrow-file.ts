/**
 * An open Arrow file or stream: its columns, and the batches of a segment, decompressed. A record
 * batch of a file belongs to the segment in which it begins. The first segment of a stream has all.
 */

import * as arrow from "@uwdata/flechette";
import { decodeMessage } from "@uwdata/flechette/src/decode/message.js";
import { contentKey, type InputFile, type Segment } from "../../api/input.ts";
import { messageOf, SheafError } from "../../base/error.ts";
import { inParallel } from "../../base/in-parallel.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { UnreadableContent } from "../../files/input-error.ts";
import type { ByteSource } from "../../files/read/byte-source.ts";
import { MemorySource, readUpTo } from "../../files/read/memory-source.ts";
import { openStored } from "../../files/read/open-source.ts";
import { decompress } from "../../files/unpack/decompress.ts";
import { FooterCache } from "../parquet/footer-cache.ts";
import type { FileColumns } from "../parquet/parquet-fields.ts";
import { DAMAGED } from "../parquet/parquet-footer.ts";
import { ARROW_SCHEMA, type FileSchema } from "../parquet/parquet-metadata.ts";
import { columnsOf, type StoredColumn } from "../parquet/parquet-schema.ts";
import { bytesType, nullType } from "../parquet/values/value-types.ts";
import { elementsOf } from "../parquet/write/column-stores.ts";
import {
  type Block,
  bodyLengthOf,
  encodeSchema,
  type Footer,
  readFooter,
  rowsOf,
} from "./arrow-frames.ts";
import { dataTypeOf, ownersOfBuffers, plainField } from "./arrow-types.ts";

const BATCH_BYTES_MAX = 1024 ** 3;
const METADATA_BYTES_MAX = 64 * 1024 ** 2;
const READS_AT_ONCE = 16;
const CONTINUATION = -1;

export interface StoredBatch {
  /** Set for the values of a dictionary. */
  readonly dictionary?: { readonly id: number; readonly isDelta: boolean };
  readonly batch: arrow.RecordBatch;
  /** The offset in the file that reading has reached. */
  readonly position: number;
}

const files = new FooterCache<ArrowFile>();

export class ArrowFile implements FileColumns {
  readonly fields: readonly arrow.Field[];
  readonly version: arrow.Schema["version"];
  readonly columns: readonly StoredColumn[];
  readonly schema: FileSchema;
  /** Undefined for a stream. */
  readonly footer: Footer | undefined;
  readonly heldBytes: number;
  readonly #file: InputFile;
  /** The rows of the first record batches. */
  readonly #rows: number[] = [];

  static open(file: InputFile): Promise<ArrowFile> {
    return files.get(contentKey(file), async () => {
      const source = openWhole(file);
      try {
        const head = await readUpTo(source, 8);
        if (head.toString("latin1", 0, 6) === "ARROW1" && file.compression === "none") {
          const footer = await readFooter((...range) => readRange(file, ...range), file.sizeBytes);
          return new ArrowFile(file, footer.schema, footer);
        }
        if (head.length < 8 || head.readInt32LE() !== CONTINUATION) throw notArrow(file, head);
        const schema = (await readMessage(file, source, head))?.content;
        if (schema === undefined || !("fields" in schema)) throw new Error("it has no schema");
        return new ArrowFile(file, schema, undefined);
      } catch (error) {
        // Flechette checks the parameters of types.
        if (/ must be (one of|positive)/.test(messageOf(error))) throw unknownType(file);
        throw failure(file, error);
      } finally {
        source.close();
      }
    });
  }

  private constructor(file: InputFile, schema: arrow.Schema, footer: Footer | undefined) {
    if (schema.endianness === arrow.Endianness.Big)
      throw unreadable(file, "it is big-endian", "Write it again with pyarrow.");
    this.#file = file;
    this.footer = footer;
    this.fields = schema.fields.map((field) => ({ ...field, name: field.name ?? "" }));
    this.version = schema.version;
    const plain = this.fields.map(plainField);
    const elements = plain.flatMap((it) => elementsOf({ name: it.name, type: dataTypeOf(it) }));
    this.columns = columnsOf({ schema: [{ name: "", num_children: plain.length }, ...elements] });
    const encoded = Buffer.from(encodeSchema({ fields: plain })).toString("base64");
    this.schema = { columns: this.columns, writer: "", notes: new Map([[ARROW_SCHEMA, encoded]]) };
    this.heldBytes = encoded.length + 64 * (footer?.batches.length ?? 0);
  }

  hasNoValues({ type }: StoredColumn): boolean {
    return type === nullType;
  }

  /** Arrow always marks its strings. */
  async usualConversion() {
    return bytesType.usual;
  }

  /** The rows in the record batches that begin before an offset. */
  async rowsBefore(offset: number): Promise<number> {
    const blocks = this.footer?.batches.filter((it) => it.offset < offset) ?? [];
    const unknown = [...blocks.entries()].slice(this.#rows.length);
    const counts = await inParallel(unknown, READS_AT_ONCE, async ([, block]) => {
      const bytes = await this.#read(block, 0);
      return rowsOf(bytes.subarray(bytes.readInt32LE() === CONTINUATION ? 8 : 4));
    }).catch((error: unknown) => Promise.reject(failure(this.#file, error)));
    for (const [at, [index]] of unknown.entries()) this.#rows[index] = counts[at]!;
    return blocks.reduce((sum, _, index) => sum + this.#rows[index]!, 0);
  }

  /** Only the columns with the `used` indices are decompressed. */
  async *batches(
    { start, end }: Segment,
    used: ReadonlySet<number>,
  ): AsyncGenerator<StoredBatch, void> {
    try {
      if (this.footer === undefined) return start === 0 ? yield* this.#stream(used) : undefined;
      const { dictionaries, batches } = this.footer;
      const own = batches.filter(({ offset }) => offset >= start && offset < end);
      for (const block of own.length === 0 ? [] : [...dictionaries, ...own]) {
        const { content } = decodeMessage(await this.#read(block, block.bodyLength), 0);
        yield await this.#batchOf(content, own.includes(block) ? block.offset : start, used);
      }
    } catch (error) {
      throw failure(this.#file, error);
    }
  }

  async *#stream(used: ReadonlySet<number>): AsyncGenerator<StoredBatch, void> {
    const [file, source] = [this.#file, openWhole(this.#file)];
    try {
      await readMessage(file, source);
      for (;;) {
        const message = await readMessage(file, source);
        if (message === undefined) break;
        yield await this.#batchOf(message.content, source.position, used);
      }
      if ((await readUpTo(source, 1)).length > 0)
        throw unreadable(file, "more data follows its end", "Give each stream its own file.");
      source.verify();
    } finally {
      source.close();
    }
  }

  #read({ offset, metadataLength }: Block, bodyLength: number): Promise<Buffer> {
    checkSize(this.#file, metadataLength + bodyLength);
    return readRange(this.#file, offset, offset + metadataLength + bodyLength);
  }

  async #batchOf(
    content: Message["content"],
    position: number,
    used: ReadonlySet<number>,
  ): Promise<StoredBatch> {
    if (content === undefined || "fields" in content) throw new Error("it has a second schema");
    if (!("isDelta" in content)) {
      const owners = ownersOfBuffers(this.fields, content);
      const skipped = owners.map((it) => !used.has(it));
      return { batch: await unpacked(this.#file, content, skipped), position };
    }
    const batch = await unpacked(this.#file, { ...content.data, body: content.body! });
    return { dictionary: content, batch, position };
  }
}

interface Message {
  readonly content?: arrow.Schema | arrow.RecordBatch | arrow.DictionaryBatch;
}

/** Undefined at the end of the stream. `given` are its first 8 bytes, if they have been read. */
async function readMessage(file: InputFile, source: ByteSource, given?: Buffer) {
  const exactly = async (length: number) => {
    const bytes = await readUpTo(source, length);
    if (bytes.length < length) throw new Error("it ends within a message");
    return bytes;
  };
  const prefix = given ?? (await readUpTo(source, 8));
  if (prefix.length === 0) return undefined;
  const length =
    prefix.length === 8 && prefix.readInt32LE() === CONTINUATION ? prefix.readInt32LE(4) : -1;
  if (length === 0) return undefined;
  if (length < 0 || length > METADATA_BYTES_MAX) throw new Error("a message is damaged");
  const metadata = await exactly(length);
  checkSize(file, bodyLengthOf(metadata));
  const body = await exactly(bodyLengthOf(metadata));
  return decodeMessage(aligned([prefix, metadata, body]), 0) as Message;
}

/** Flechette takes only synchronous codecs, and checks no sizes. */
async function unpacked(
  file: InputFile,
  batch: arrow.RecordBatch,
  skipped: readonly boolean[] = [],
): Promise<arrow.RecordBatch> {
  const { compression, regions: stored } = batch;
  const body = Buffer.from(batch.body!.buffer, batch.body!.byteOffset, batch.body!.length);
  if (
    stored.some(({ offset, length }) => offset < 0 || length < 0 || offset + length > body.length)
  )
    throw new Error("a buffer lies outside its record batch");
  if (!compression) return batch;
  const packing = compression.codec === arrow.CompressionType.ZSTD ? "zstd" : "lz4";
  // Each buffer begins with its size, which is -1 if it is not compressed.
  const sizes = stored.map((it) => (it.length === 0 ? 0 : Number(body.readBigInt64LE(it.offset))));
  let end = 0;
  const regions = stored.map(({ length }, index) => {
    const region = { offset: end, length: sizes[index]! < 0 ? length - 8 : sizes[index]! };
    end += 8 * Math.ceil(region.length / 8);
    return region;
  });
  checkSize(file, end);
  const plain = Buffer.allocUnsafeSlow(end);
  for (const [index, { offset, length }] of stored.entries()) {
    if (sizes[index] === 0 || skipped[index]) continue;
    const packed = new MemorySource(body.subarray(offset + 8, offset + length), 0);
    const source =
      sizes[index]! < 0 ? packed : decompress({ ...file, compression: packing }, packed);
    try {
      const region = regions[index]!;
      for (let [at, last] = [region.offset, region.offset + region.length]; at < last;) {
        const count = await source.read(plain, at, last);
        if (count === 0) throw new Error("a buffer is shorter than it says");
        at += count;
      }
    } finally {
      source.close();
    }
  }
  return { ...batch, regions, body: plain, compression: null };
}

/** Typed arrays need a buffer that begins at a multiple of 8. */
function aligned(pieces: readonly Buffer[]): Buffer {
  const all = Buffer.allocUnsafeSlow(pieces.reduce((sum, { length }) => sum + length, 0));
  pieces.reduce((at, piece) => at + piece.copy(all, at), 0);
  return all;
}

function checkSize(file: InputFile, bytes: number): void {
  if (bytes <= BATCH_BYTES_MAX) return;
  const why = `a record batch has ${sizeInWords(bytes)}, and the limit is ${sizeInWords(BATCH_BYTES_MAX)}`;
  throw unreadable(file, why, "Write it with smaller batches, as max_chunksize does in pyarrow.");
}

function openWhole(file: InputFile): ByteSource {
  const stored = openStored(file, 0, file.sizeBytes);
  return file.compression === "none" ? stored : decompress(file, stored);
}

async function readRange(file: InputFile, start: number, end: number): Promise<Buffer> {
  if (!(start >= 0 && start <= end && end <= file.sizeBytes))
    throw new Error("a record batch lies outside the file");
  const source = openStored(file, start, end);
  try {
    const bytes = await readUpTo(source, end - start);
    source.verify();
    return bytes;
  } finally {
    source.close();
  }
}

function notArrow(file: InputFile, head: Buffer): SheafError {
  const magic = head.toString("latin1");
  if (magic.startsWith("ARROW1"))
    return unreadable(file, "it is compressed as a whole", "Decompress it first.");
  if (magic.startsWith("FEA1"))
    return unreadable(file, "it is Feather version 1", "Write it again as version 2.");
  return unreadable(file, "it is not an Arrow file or stream", "Leave it out of the input.");
}

function unknownType(file: InputFile): SheafError {
  const why = "a column has an unknown type, such as Int128 or a decimal with a negative scale";
  return unreadable(file, why, "Cast that column, or leave it out.");
}

export function unreadable(file: InputFile, why: string, advice: string): UnreadableContent {
  return new UnreadableContent(file, `Cannot read ${file.path} as Arrow: ${why}. ${advice}`);
}

/** The error for bytes that cannot be decoded. */
export function failure(file: InputFile, error: unknown): SheafError {
  if (error instanceof SheafError) return error;
  const message = `Cannot read ${file.path} as Arrow: ${messageOf(error).replace(/\.$/, "")}. ${DAMAGED}`;
  return new SheafError("INPUT_CORRUPT", message, { data: { file: file.path }, cause: error });
}

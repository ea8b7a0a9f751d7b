/**
 * Writes the records of a dataset as an Arrow file or stream, without compression, so that readers
 * can map it into memory. A slot holds one record batch. Dictionaries are written as their values,
 * because a file cannot replace a dictionary from batch to batch.
 */

import { isUtf8 } from "node:buffer";
import * as arrow from "@uwdata/flechette";
import type { ByteWriter } from "../../base/bytes/bytes.ts";
import { readPart } from "../../files/commit/one-file/join-parts.ts";
import type { StoredPart } from "../../files/commit/one-file/output-file.ts";
import { DAY_MS } from "../../types/times.ts";
import { arrowFields, fieldOf } from "../parquet/arrow-schema.ts";
import { CellGroups, storerOf } from "../parquet/write/cell-groups.ts";
import type { ColumnCells } from "../parquet/write/cells.ts";
import { ColumnFeed } from "../parquet/write/column-feed.ts";
import { storeOf } from "../parquet/write/column-stores.ts";
import type { WrittenColumn } from "../records/column-types.ts";
import type { RecordEncoder } from "../records/record-encoder.ts";
import { rowOf, unwritable } from "../records/record-values.ts";
import { rowMaker, rowValues } from "../rows/make-row.ts";
import { arrowCells, type CellKind, cellKindOf, columnOfCells } from "./arrow-cells.ts";
import {
  type Block,
  END_MARK,
  encodeFooter,
  encodeSchema,
  MAGIC,
  readFooter,
} from "./arrow-frames.ts";
import { childrenOf, countsSeconds, mapField } from "./arrow-types.ts";

const { Type } = arrow;

type Adapt = (stored: never) => unknown;

/**
 * The parts of a stream that is one file are Arrow files, whose footers tell the join their
 * batches.
 */
export function arrowEncoder(
  columns: readonly WrittenColumn[],
  isStream: boolean,
): RecordEncoder<unknown[]> {
  const fields = arrowFields(columns).map((it, at) =>
    withUnitsOf(buildable(it), fieldOf(columns[at]!)),
  );
  const start = encodeSchema({ fields });
  // The types have travelled as JSON, and decoding gives them their typed arrays again.
  const { schema } = arrow.tableFromIPC(start);
  const kinds = columns.map(({ type }, index) => cellKindOf(schema.fields[index]!.type, type));
  // Cells of numbers and texts know their own size.
  const size = { bytes: 0, heldBytes: 0 };
  const stores = columns.map((column, index) => {
    const store = storeOf(
      { ...column, format: "arrow" },
      kinds[index] === "values" ? size : { bytes: 0 },
    );
    const adapt = adapter(schema.fields[index]!.type, column.name);
    return kinds[index] === "numbers" ? store : (value: unknown) => adapt(store(value) as never);
  });
  const [storeAll, valuesOf] = [storerOf(stores), rowValues(columns.map(({ name }) => name))];
  return {
    encode(record) {
      size.bytes = 0;
      return storeAll(valuesOf(rowOf(record)));
    },
    open() {
      const groups = new RecordBatches(schema, kinds, start, isStream);
      const feeds = columns.map(({ name, type }, i) => {
        const feed = new ColumnFeed(groups.memory, type, groups.cells[i]!, stores[i]!, size);
        return { name, prepare: feed.prepare.bind(feed) };
      });
      return {
        append: (part, values) => groups.addRow(part, values, size.bytes),
        appendBatch(part, batch) {
          size.heldBytes = 0;
          return groups.addBatch(part, batch, feeds);
        },
        finish: (part) => groups.finish(part),
      };
    },
  };
}

class RecordBatches extends CellGroups<ColumnCells> {
  readonly #schema: arrow.Schema;
  /** The message with that schema. */
  readonly #start: Uint8Array;
  readonly #isStream: boolean;
  readonly #blocks: Block[] = [];
  #offset = 0;

  constructor(
    schema: arrow.Schema,
    kinds: readonly CellKind[],
    start: Uint8Array,
    isStream: boolean,
  ) {
    super(
      schema.fields.map(
        ({ type }, at) =>
          (memory, rowsMax) =>
            arrowCells(kinds[at]!, type, memory, rowsMax),
      ),
    );
    this.#schema = schema;
    this.#start = start;
    this.#isStream = isStream;
  }

  protected writeGroup(part: ByteWriter): void {
    const schema = this.#schema;
    const columns = schema.fields.map(({ type }, at) => columnOfCells(this.cells[at]!, type));
    const stream = arrow.tableToIPC(new arrow.Table(schema, columns), { format: "stream" })!;
    const message = stream.subarray(this.#start.length, -END_MARK.length);
    const metadataLength = 8 + Buffer.from(message.subarray(4, 8)).readInt32LE();
    const offset = this.#write(part, message);
    this.#blocks.push({ offset, metadataLength, bodyLength: message.length - metadataLength });
  }

  finish(part: ByteWriter): void {
    this.close(part);
    this.#write(part, this.#isStream ? END_MARK : encodeFooter(this.#schema, this.#blocks));
  }

  /** Returns the offset of these bytes. */
  #write(part: ByteWriter, bytes: Uint8Array): number {
    const head = this.#offset > 0 ? [] : this.#isStream ? [this.#start] : [MAGIC, this.#start];
    for (const piece of [...head, bytes]) {
      part.writeBytes(piece, 0, piece.length);
      this.#offset += piece.length;
    }
    return this.#offset - bytes.length;
  }
}

/** Copies the record batches of the parts. */
export async function* joinArrow(
  parts: readonly StoredPart[],
  isStream: boolean,
): AsyncGenerator<Uint8Array> {
  const blocks: Block[] = [];
  let [schema, offset] = [undefined as arrow.Schema | undefined, 0];
  for (const part of parts) {
    const footer = await readFooter(async (start, end) => {
      const pieces: Buffer[] = [];
      for await (const piece of readPart(part, start, end)) pieces.push(Buffer.from(piece));
      return Buffer.concat(pieces);
    }, part.bytes);
    if (schema === undefined) {
      schema = footer.schema;
      const start = Buffer.concat([MAGIC, encodeSchema(schema)]);
      yield isStream ? start.subarray(MAGIC.length) : start;
      offset = start.length;
    }
    const first = footer.batches[0]?.offset;
    const before = offset;
    for (const block of footer.batches) {
      blocks.push({ ...block, offset });
      offset += block.metadataLength + block.bodyLength;
    }
    if (first !== undefined) yield* readPart(part, first, first + offset - before);
  }
  yield isStream ? END_MARK : encodeFooter(schema!, blocks);
}

/** The schema in a Parquet footer has the units from before pyarrow coerced the timestamps. */
function withUnitsOf(field: arrow.Field, stored: arrow.Field | undefined): arrow.Field {
  const [{ type }, own] = [field, stored?.type];
  if (type.typeId === Type.Timestamp && own?.typeId === Type.Timestamp) {
    const isAdapted = countsSeconds(type) && own.unit === arrow.TimeUnit.MILLISECOND;
    return isAdapted ? field : { ...field, type: { ...type, unit: own.unit } };
  }
  if (!("children" in type) || own === undefined) return field;
  const children = type.children.map((it, at) => withUnitsOf(it, childrenOf(own)[at]));
  return { ...field, type: { ...type, children } as arrow.DataType };
}

/** Replaces the types that Flechette cannot build by others with the same values. */
function buildable(top: arrow.Field): arrow.Field {
  return mapField(top, (field) => {
    const { type, name, nullable } = field;
    // The metadata of a dictionary describes its categories.
    if (type.typeId === Type.Dictionary) return arrow.field(name, type.dictionary, nullable);
    if (type.typeId === Type.Utf8View) return { ...field, type: arrow.utf8() };
    if (type.typeId === Type.BinaryView) return { ...field, type: arrow.binary() };
    if (type.typeId !== Type.FixedSizeList) return field;
    const item = type.children[0]!;
    // For a null list of a fixed size, it skips the items, which only numbers allow.
    const hasNumbers = [Type.Int, Type.Float].some((id) => id === item.type.typeId);
    return hasNumbers ? field : { ...field, type: arrow.list(item) };
  });
}

/** From the form that `storeOf` gives to the one that Flechette's builders take. */
function adapter(type: arrow.DataType, column: string): Adapt {
  const adapt = presentAdapter(type, column);
  return (stored) => (stored === null ? null : adapt(stored));
}

function presentAdapter(type: arrow.DataType, column: string): Adapt {
  const inner = (of: arrow.DataType) => childrenOf(of).map((it) => adapter(it.type, column));
  const changed = (value: unknown) =>
    unwritable(value, column, "it does not fit the Arrow type of its input. Declare the column.");
  if (countsSeconds(type)) {
    return (ms: number | bigint) => {
      if (BigInt(ms) % 1000n !== 0n) throw changed(ms);
      return type.typeId === Type.Time ? Number(ms) / 1000 : BigInt(ms) / 1000n;
    };
  }
  switch (type.typeId) {
    case Type.List:
    case Type.LargeList:
    case Type.FixedSizeList: {
      const [item] = inner(type);
      return (items: never[]) => {
        if ("stride" in type && items.length !== type.stride) throw changed(items);
        return items.map(item!);
      };
    }
    case Type.Map: {
      const [key, item] = inner(type.children[0]!.type);
      return (all: [never, never][]) => all.map((it) => [key!(it[0]), item!(it[1])]);
    }
    case Type.Struct: {
      const [names, adapters] = [type.children.map(({ name }) => name), inner(type)];
      const make = rowMaker(names);
      return (fields: never[]) => make(fields.map((it, index) => adapters[index]!(it)));
    }
    case Type.Date:
      return (days: number | bigint) => Number(days) * DAY_MS;
    case Type.Decimal:
    case Type.Timestamp:
      return BigInt;
    case Type.Int:
    case Type.Time:
      return type.bitWidth === 64 ? BigInt : Number;
    case Type.Utf8:
    case Type.LargeUtf8:
      return (text: string | Uint8Array) => {
        if (typeof text === "string") return text;
        if (isUtf8(text)) return Buffer.from(text).toString();
        throw unwritable(text, column, "a string in Arrow is valid UTF-8. Read it as bytes.");
      };
    case Type.Binary:
    case Type.LargeBinary:
    case Type.FixedSizeBinary:
      return (bytes: Uint8Array) => new Uint8Array(bytes);
    default:
      return (stored) => stored;
  }
}

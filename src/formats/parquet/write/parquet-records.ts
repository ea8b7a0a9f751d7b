/**
 * Writes the records of a dataset as Parquet, with Parquet's own types for lists, maps and objects.
 * A value that its column cannot hold exactly is refused.
 */

import type { KeyValue } from "hyparquet";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { FineDate } from "../../../base/fine-date.ts";
import { type DataType, isScalar, someType } from "../../../types/data-type.ts";
import { scalarOf } from "../../../types/scalars.ts";
import type { WrittenColumn } from "../../records/column-types.ts";
import type { RecordEncoder } from "../../records/record-encoder.ts";
import { rowOf } from "../../records/record-values.ts";
import { rowValues } from "../../rows/make-row.ts";
import { encodeGeoEntries, GEO } from "../geo-metadata.ts";
import { ARROW_SCHEMA } from "../parquet-metadata.ts";
import { type NamedFeed, storerOf } from "./cell-groups.ts";
import { ColumnFeed } from "./column-feed.ts";
import { elementsOf, type Store, storeOf } from "./column-stores.ts";
import { NestedCells } from "./nested-cells.ts";
import { NestedFeed } from "./nested-feed.ts";
import { RecordGroups } from "./record-groups.ts";

/** `metadata` goes into the footer. */
export function parquetEncoder(
  given: readonly WrittenColumn[],
  metadata?: KeyValue[],
): RecordEncoder<unknown[]> {
  const columns = given.map(asStored);
  const elements = columns.map(elementsOf);
  // Only nested values are counted here. The cells of the others know their size.
  const size = { bytes: 0, heldBytes: 0 };
  const stores = columns.map((column, index): Store => {
    if (!isScalar(column.type)) return storeOf(column, size);
    const store = quickly(column.type, storeOf(column, { bytes: 0 }));
    if (column === given[index]) return store;
    const { parse } = scalarOf(column.type);
    return (value) => store(typeof value === "string" ? (parse(value) ?? value) : value);
  });
  const storeAll = storerOf(stores);
  const valuesOf = rowValues(columns.map(({ name }) => name));
  return {
    encode(record) {
      size.bytes = 0;
      return storeAll(valuesOf(rowOf(record)));
    },
    open() {
      const groups = new RecordGroups(elements);
      const { memory, cells } = groups;
      const feeds = cells.map((own, i): NamedFeed => {
        const { name, type, isVerbatim } = columns[i]!;
        const stored = isVerbatim && type.kind === "json" ? ({ kind: "bytes" } as const) : type;
        const feed = new ColumnFeed(memory, stored, own, stores[i]!, size);
        const shredder =
          own instanceof NestedCells ? new NestedFeed(memory, columns[i]!, own, size) : undefined;
        return {
          name,
          prepare(source, rows) {
            const shredded = shredder?.prepare(source, rows);
            if (shredded) noteFastPath("shredded columns", rows.length);
            return shredded ?? feed.prepare(source, rows);
          },
        };
      });
      return {
        append: (part, values) => groups.addRow(part, values, size.bytes),
        appendBatch(part, batch) {
          size.heldBytes = 0;
          return groups.addBatch(part, batch, feeds);
        },
        finish: (part) => groups.finish(part, metadata),
      };
    },
  };
}

function asStored(column: WrittenColumn): WrittenColumn {
  const type = column.type.kind === "string" && column.type.storedAs;
  return type ? { ...column, type } : column;
}

/** The cells of a flat column take the usual values with little or no conversion. */
function quickly(type: DataType, store: Store): Store {
  if (type.kind === "string") return (value) => (typeof value === "string" ? value : store(value));
  if (type.kind === "float" && type.bits === 64)
    return (value) => (typeof value === "number" ? value : store(value));
  if (type.kind === "int" && type.bits === 64 && type.isSigned)
    return (value) => (Number.isSafeInteger(value) ? value : store(value));
  if (type.kind !== "timestamp" || type.unit !== "us") return store;
  return (value) => {
    const isPlain = value instanceof Date && !(value instanceof FineDate);
    const micros = isPlain ? value.getTime() * 1000 : undefined;
    return Number.isSafeInteger(micros) ? micros : store(value);
  };
}

/** The metadata for a footer: that of Arrow and GeoParquet, if a column has brought a part. */
export async function footerMetadata(
  columns: readonly WrittenColumn[],
): Promise<KeyValue[] | undefined> {
  const geo = encodeGeoEntries(columns);
  const notes = geo === undefined ? [] : [{ key: GEO, value: geo }];
  if (columns.some(({ type }) => someType(type, (it) => it.arrow !== undefined))) {
    const { encodeArrowSchema } = await import("../arrow-schema.ts");
    notes.push({ key: ARROW_SCHEMA, value: encodeArrowSchema(columns.map(asStored)) });
  }
  return notes.length > 0 ? notes : undefined;
}

/**
 * Encodes and decodes footers as Thrift structures, so that statistics keep their bytes. The ids of
 * the fields are those of `parquet.thrift`.
 */

import type { FileMetaData } from "hyparquet";
import { deserializeTCompactProtocol } from "hyparquet/src/thrift.js";
import { ByteWriter } from "hyparquet-writer";
import { writeMetadata } from "hyparquet-writer/src/metadata.js";
import { serializeTCompactProtocol, ThriftStruct } from "hyparquet-writer/src/thrift.js";
import { viewOf } from "../../../base/bytes/byte-views.ts";

export const MAGIC: Uint8Array = Buffer.from("PAR1");
/** Longer bounds are truncated. URLs and paths often differ only after some dozen bytes. */
export const STATED_BYTES_MAX = 64;
const VARIANT_VERSION = 1;
const [TRUE, FALSE, BYTE] = [1, 2, 3] as const;

export interface Footer {
  /** The schema: each element may have a logical type, which may be an integer or a variant. */
  field_2: { field_10?: { field_10?: { field_1: number; field_2: boolean }; field_16?: object } }[];
  /** The number of rows. */
  field_3: bigint;
  /** The row groups, with the offsets of each chunk, its first data page and its dictionary. */
  field_4: { field_1: { field_2: bigint; field_3: { field_9: bigint; field_11?: bigint } }[] }[];
}

export function footerOf(metadata: Omit<FileMetaData, "version" | "metadata_length">): Footer {
  const writer = new ByteWriter();
  writeMetadata(
    writer,
    { version: 2, created_by: "sheaf", metadata_length: 0, ...metadata },
    STATED_BYTES_MAX,
  );
  return decodeFooter(writer.getBytes());
}

export function decodeFooter(bytes: Uint8Array): Footer {
  return deserializeTCompactProtocol({ view: viewOf(bytes), offset: 0 }) as unknown as Footer;
}

/** The end of a file: the footer, its length and `PAR1`. */
export function encodeFooter(footer: Footer): Uint8Array {
  const schema = footer.field_2.map((element) => {
    if (element.field_10?.field_16)
      return { ...element, field_10: { field_16: new ThriftStruct([[1, BYTE, VARIANT_VERSION]]) } };
    const integer = element.field_10?.field_10;
    if (integer === undefined) return element;
    // The library would write the width as an i32, which Arrow's reader refuses.
    const typed = new ThriftStruct([
      [1, BYTE, integer.field_1],
      [2, integer.field_2 ? TRUE : FALSE, integer.field_2],
    ]);
    return { ...element, field_10: { field_10: typed } };
  });
  const writer = new ByteWriter();
  serializeTCompactProtocol(writer, { ...footer, field_2: schema } as never);
  writer.appendUint32(writer.offset);
  writer.appendBytes(MAGIC);
  return writer.getBytes();
}

/** Appends the row groups of another file, which now lie `shift` bytes further. */
export function appendGroups(footer: Footer, other: Footer, shift: bigint): void {
  footer.field_3 += other.field_3;
  for (const group of other.field_4) {
    for (const chunk of group.field_1) {
      chunk.field_2 += shift;
      chunk.field_3.field_9 += shift;
      if (chunk.field_3.field_11 !== undefined) chunk.field_3.field_11 += shift;
    }
    footer.field_4.push(group);
  }
}

/** Reads the header of a page. The ids of the fields are those of `parquet.thrift`. */

import type { Encoding } from "hyparquet";
import { Encodings, PageTypes } from "hyparquet/src/constants.js";
import type { Fields, ThriftCursor } from "./thrift-cursor.ts";

export interface PageHeader {
  sizeBytes: number;
  storedBytes: number;
  crc: number | undefined;
  /** Of a dictionary: the number of its values. */
  dictionarySize: number | undefined;
  data: DataHeader | undefined;
}

export interface DataHeader {
  readonly entries: number;
  readonly encoding: Encoding;
  /** Version 1 gives the encoding of the levels, and version 2 the number of their bytes. */
  readonly repetitions: Encoding | number | undefined;
  readonly definitions: Encoding | number | undefined;
  /** Version 1 compresses all of a page. */
  readonly compressed: "all" | "values" | "nothing";
  /** Where its statistics begin, counted from the start of the header; 0 if it has none. */
  readonly statisticsOffset: number;
}

export function readPageHeader(thrift: ThriftCursor): PageHeader {
  const fields = thrift.numbers();
  const [end, type] = [thrift.at, PageTypes[fields[1]!]];
  const header: PageHeader = {
    sizeBytes: given(fields[2]) ?? -1,
    storedBytes: given(fields[3]) ?? -1,
    crc: given(fields[4]),
    dictionarySize: undefined,
    data: undefined,
  };
  const isData = type?.startsWith("DATA_PAGE") === true;
  const second = isData ? given(fields[8]) : undefined;
  const inner = second ?? given(fields[isData ? 5 : 7]);
  if (inner === undefined) return header;
  thrift.at = inner;
  if (!isData) header.dictionarySize = given(thrift.numbers()[1]);
  else header.data = (second === undefined ? firstVersion : secondVersion)(thrift.numbers());
  thrift.at = end;
  return header;
}

function given(field: number | undefined): number | undefined {
  return Number.isNaN(field) ? undefined : field;
}

function firstVersion(fields: Fields): DataHeader {
  return {
    entries: fields[1] || 0,
    encoding: Encodings[fields[2]!]!,
    repetitions: Encodings[fields[4]!],
    definitions: Encodings[fields[3]!],
    compressed: "all",
    statisticsOffset: fields[5] || 0,
  };
}

function secondVersion(fields: Fields): DataHeader {
  return {
    entries: fields[1] || 0,
    encoding: Encodings[fields[4]!]!,
    repetitions: given(fields[6]),
    definitions: given(fields[5]),
    compressed: fields[7] === 0 ? "nothing" : "values",
    statisticsOffset: fields[8] || 0,
  };
}

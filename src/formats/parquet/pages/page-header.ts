/** Reads the header of a page. The ids of the fields are those of `parquet.thrift`. */

import type { Encoding } from "hyparquet";
import { Encodings, PageTypes } from "hyparquet/src/constants.js";
import type { ThriftCursor } from "./thrift-cursor.ts";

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
  const header: PageHeader = {
    sizeBytes: -1,
    storedBytes: -1,
    crc: undefined,
    dictionarySize: undefined,
    data: undefined,
  };
  let type: string | undefined;
  for (let id = thrift.field(0); id !== 0; id = thrift.field(id)) {
    if (id === 1) type = PageTypes[thrift.int()];
    else if (id === 2) header.sizeBytes = thrift.int();
    else if (id === 3) header.storedBytes = thrift.int();
    else if (id === 4) header.crc = thrift.int();
    else if (id === 5) header.data = firstVersion(thrift.numbers());
    else if (id === 7) header.dictionarySize = thrift.numbers()[1];
    else if (id === 8) header.data = secondVersion(thrift.numbers());
    else thrift.skip();
  }
  if (!type?.startsWith("DATA_PAGE")) header.data = undefined;
  return header;
}

function firstVersion(fields: readonly (number | undefined)[]): DataHeader {
  return {
    entries: fields[1] ?? 0,
    encoding: Encodings[fields[2]!]!,
    repetitions: Encodings[fields[4]!],
    definitions: Encodings[fields[3]!],
    compressed: "all",
    statisticsOffset: fields[5] ?? 0,
  };
}

function secondVersion(fields: readonly (number | undefined)[]): DataHeader {
  return {
    entries: fields[1] ?? 0,
    encoding: Encodings[fields[4]!]!,
    repetitions: fields[6],
    definitions: fields[5],
    compressed: fields[7] === 0 ? "nothing" : "values",
    statisticsOffset: fields[8] ?? 0,
  };
}

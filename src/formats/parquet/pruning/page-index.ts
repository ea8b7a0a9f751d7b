/**
 * Reads the statistics of a chunk's pages from its page index:
 * https://github.com/apache/parquet-format/blob/master/PageIndex.md
 */

import type { FileBytes, PageStatistics } from "../pages/chunk-pages.ts";
import { ThriftCursor } from "../pages/thrift-cursor.ts";
import type { StoredChunk } from "../parquet-metadata.ts";

const INDEX_BYTES_MAX = 4 * 1024 * 1024;

/** Undefined if the chunk has no index, or a damaged one. Its rows can be read without it. */
export async function readPageIndex(
  file: FileBytes,
  { pageIndex }: StoredChunk,
  rows: number,
): Promise<PageStatistics[] | undefined> {
  if (pageIndex === undefined) return undefined;
  const read = async (start = 0, length = 0): Promise<Buffer> => {
    const isValid =
      start > 0 && length > 0 && length <= Math.min(INDEX_BYTES_MAX, file.sizeBytes - start);
    const bytes = Buffer.allocUnsafe(isValid ? length : 0);
    if (isValid) await file.read(bytes, start);
    return bytes;
  };
  const [offsets, columns] = await Promise.all(
    [0, 2].map((at) => read(pageIndex[at], pageIndex[at + 1])),
  );
  try {
    return pagesOf(new ThriftCursor(offsets!), new ThriftCursor(columns!), rows);
  } catch {
    return undefined;
  }
}

function pagesOf(offsets: ThriftCursor, thrift: ThriftCursor, rows: number) {
  offsets.field(0);
  const starts = offsets.items(() => offsets.numbers()[3]!);
  const bounds: Buffer[][] = [];
  let [areNull, nulls]: [boolean[], number[]] = [[], []];
  for (let id = thrift.field(0); id !== 0; id = thrift.field(id)) {
    if (id === 1) areNull = thrift.items(() => thrift.listedBoolean());
    else if (id === 2 || id === 3) bounds[id] = thrift.items(() => thrift.binary());
    else if (id === 5) nulls = thrift.items(() => thrift.int());
    else thrift.skip();
  }
  const pages = starts.map((start, at) => ({
    start,
    end: starts[at + 1] ?? rows,
    nulls: nulls[at],
    ...(!areNull[at] && { min: bounds[2]![at], max: bounds[3]![at] }),
  }));
  const isValid =
    starts[0] === 0 && areNull.length === pages.length && pages.every((it) => it.start < it.end);
  return isValid ? pages : undefined;
}

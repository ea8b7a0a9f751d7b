/**
 * Joins Parquet files with the same columns into one. Their row groups are copied as they are. Only
 * the metadata at the end is written anew, because it says where each row group begins.
 */

import type { PartFile } from "../../../api/output.ts";
import { TAIL_BYTES } from "../parquet-metadata.ts";
import { appendGroups, decodeFooter, encodeFooter, type Footer, MAGIC } from "./footer.ts";

export async function* joinParquet(parts: readonly PartFile[]): AsyncGenerator<Uint8Array> {
  let joined: Footer | undefined;
  let shift = 0;
  yield MAGIC;
  for (const part of parts) {
    const tail = await bytesOf(part, part.bytes - TAIL_BYTES);
    const end = part.bytes - TAIL_BYTES - tail.readUInt32LE(0);
    const footer = decodeFooter(await bytesOf(part, end));
    if (joined === undefined) joined = footer;
    else appendGroups(joined, footer, BigInt(shift));
    yield* part.read(MAGIC.length, end);
    shift += end - MAGIC.length;
  }
  yield encodeFooter(joined!);
}

/** The bytes of a part from `start` to its end. */
async function bytesOf(part: PartFile, start: number): Promise<Buffer<ArrayBuffer>> {
  const pieces: Buffer[] = [];
  for await (const piece of part.read(start, part.bytes)) pieces.push(Buffer.from(piece));
  return Buffer.concat(pieces);
}

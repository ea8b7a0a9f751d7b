/**
 * Joins the parts of an output into one file, in the order of their partitions. The text around the
 * records, such as the header of a CSV, is written once. Compressed parts are joined as they are.
 */

import type { FileFrame } from "../../../api/output.ts";
import { openStored } from "../../read/open-source.ts";
import { isRemoteUrl } from "../../stores/remote-stores.ts";
import { readOwn } from "../own-object.ts";
import { frameBytes, storedMember } from "../part/file-frame.ts";
import type { JoinParts, StoredPart } from "./output-file.ts";

/**
 * Concatenates the records of all parts. Each part has the same head and tail (`frame`), and the
 * joined file gets them only once.
 */
export function joinFramed(frame: FileFrame | undefined, compression: "none" | "gzip"): JoinParts {
  const [head, between, tail] = [frame?.head, frame?.between, frame?.tail].map((text) =>
    frameBytes(text, compression),
  ) as [Buffer, Buffer, Buffer];
  return async function* (parts) {
    yield head;
    const filled = parts.filter(({ records }) => records > 0);
    for (const [index, part] of filled.entries()) {
      if (index > 0) yield between;
      yield* readPart(part, head.length, part.bytes - tail.length);
    }
    yield tail;
    // An empty file is not a valid gzip file.
    const isEmpty = filled.length + head.length + tail.length === 0;
    if (isEmpty && compression === "gzip") yield storedMember(Buffer.alloc(0));
  };
}

/** Reads the bytes [start, end) of a part in any store. Throws if it ends before `end`. */
export function readPart(
  { path, bytes }: Pick<StoredPart, "path" | "bytes">,
  start: number,
  end: number,
): AsyncGenerator<Uint8Array> {
  return readOwn(path, start, end, isRemoteUrl(path) ? openStored : undefined, bytes);
}

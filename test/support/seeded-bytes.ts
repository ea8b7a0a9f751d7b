import { createHash } from "node:crypto";

/** Bytes that look random and do not compress, and are the same in each run. */
export function seededBytes(length: number, seed = ""): Buffer {
  return createHash("shake128", { outputLength: length }).update(`${length} ${seed}`).digest();
}

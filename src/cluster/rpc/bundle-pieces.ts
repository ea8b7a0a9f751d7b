/**
 * Cuts bundles (the packed code of jobs) into pieces for the network, and joins the pieces again.
 */

import { SheafError } from "../../base/error.ts";
import { BUNDLE_BYTES_MAX, CHUNK_BYTES_MAX } from "./limits.ts";
import type { BundlePiece } from "./wire/bundle.ts";

/** The bytes of a bundle in chunks. */
export function* bundleChunks(bytes: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES_MAX) {
    yield bytes.subarray(at, at + CHUNK_BYTES_MAX);
  }
}

/**
 * The messages that upload a bundle to a master: a header with its hash and size, then its chunks.
 */
export async function* piecesOfChunks(
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  hash: string,
  sizeBytes: number,
): AsyncGenerator<BundlePiece> {
  yield { kind: "header", hash, sizeBytes };
  for await (const data of chunks) yield { kind: "data", data };
}

/** The same for a bundle in memory. */
export function bundlePieces(bytes: Uint8Array, hash: string): AsyncGenerator<BundlePiece> {
  return piecesOfChunks(bundleChunks(bytes), hash, bytes.length);
}

/** Concatenates the chunks. Throws `LIMIT_REACHED` as soon as they exceed the size limit. */
export async function joinChunks(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const all: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > BUNDLE_BYTES_MAX) throw new SheafError("LIMIT_REACHED", "The bundle is too large.");
    all.push(chunk);
  }
  return Buffer.concat(all, bytes);
}

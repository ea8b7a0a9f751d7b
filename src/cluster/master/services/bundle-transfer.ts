/**
 * Receives bundles from clients and from other masters, in chunks.
 */

import { SheafError } from "../../../base/error.ts";
import type { BundlePiece } from "../../rpc/wire/bundle.ts";
import type { BundleFolder } from "../bundle-folder.ts";

/**
 * Resolves when the bundle is durable. Throws `MESSAGE_INVALID`, `LIMIT_REACHED` and `NO_SPACE`.
 */
export async function takeBundle(
  bundles: BundleFolder,
  pieces: AsyncIterable<BundlePiece>,
): Promise<void> {
  const iterator = pieces[Symbol.asyncIterator]();
  const rest = { [Symbol.asyncIterator]: () => iterator };
  for await (const first of rest) {
    if (first.kind !== "header") break;
    return await bundles.add(first.hash, chunksOf(rest));
  }
  throw new SheafError("MESSAGE_INVALID", "A bundle begins with its header.");
}

async function* chunksOf(pieces: AsyncIterable<BundlePiece>): AsyncGenerator<Uint8Array> {
  for await (const piece of pieces) {
    if (piece.kind === "header")
      throw new SheafError("MESSAGE_INVALID", "A bundle has one header.");
    yield piece.data;
  }
}

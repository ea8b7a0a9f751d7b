/**
 * Finds out the size and the version of a file on a web server, and whether it has ranges. It asks
 * for the first byte, because servers may refuse HEAD, or promise ranges and not send them.
 */

import type { IncomingMessage } from "node:http";
import { SheafError } from "../../../base/error.ts";
import type { StallWatch } from "../../../base/stall-watch.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import type { FileFacts } from "../store.ts";
import { Download } from "./download.ts";
import { isAbsent, Refusal, unusable } from "./https-error.ts";
import { get, withTries } from "./https-request.ts";
import { extentOf, type Version, validatorsOf } from "./version.ts";

/** An answer without a length may never end. */
const COUNTED_BYTES_MAX = 64 * 1024 ** 3;

/** See `Store.look`. */
export async function look(url: string): Promise<FileFacts | undefined> {
  try {
    const answer = await withTries(url, undefined, (watch) => probe(url, watch));
    if (url.endsWith("/") && answer.headers["content-type"]?.startsWith("text/html") === true) {
      throw unusable(url, "it is the page of a folder, and Sheaf cannot list it. Name each file");
    }
    const { sizeBytes } = extentOf(answer);
    if (sizeBytes === undefined) return await count(url);
    const version = { hasRanges: answer.statusCode === 206, ...validatorsOf(answer) };
    return factsOf(sizeBytes, version);
  } catch (error) {
    if (error instanceof SheafError && isAbsent(error.cause)) return undefined;
    throw error;
  }
}

/** The headers of an answer. */
async function probe(url: string, watch: StallWatch): Promise<IncomingMessage> {
  const answer = await get(url, watch, [0, 1]).catch((thrown: unknown) => {
    // An empty file has no first byte.
    if (thrown instanceof Refusal && thrown.status === 416) return get(url, watch);
    throw thrown;
  });
  return answer.destroy();
}

/** Reads a file to learn its size. Its checksum then shows a change better than any header. */
async function count(url: string): Promise<FileFacts> {
  const download = new Download(url);
  try {
    while ((await download.next()) !== undefined) {
      if (download.position <= COUNTED_BYTES_MAX) continue;
      const why = `it has no length, and more than ${sizeInWords(COUNTED_BYTES_MAX)}`;
      throw unusable(url, `${why}. Download it first`);
    }
    return factsOf(download.position, { hasRanges: false, crc32: download.crc32 });
  } finally {
    download.close();
  }
}

function factsOf(sizeBytes: number, version: Version): FileFacts {
  const { etag, modified, crc32 } = version;
  // Caches know a file by these facts. One without a version must look new to each run.
  const unknownMs = etag === undefined && crc32 === undefined ? Date.now() : 0;
  const modifiedMs = Date.parse(modified ?? "");
  return {
    sizeBytes,
    modifiedMs: modifiedMs > 0 ? modifiedMs : unknownMs,
    etag: JSON.stringify(version),
  };
}

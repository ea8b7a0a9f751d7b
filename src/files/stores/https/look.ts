/**
 * Finds out the size and the version of a file on a web server, and whether it has ranges. It asks
 * for the first byte, because servers may refuse HEAD, or promise ranges and not send them. A
 * response that may be generated for each request is downloaded at once (`snapshot.ts`).
 */

import { SheafError } from "../../../base/error.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { isWebPage, PAGE_ADVICE } from "../../read/web-page.ts";
import type { FileFacts } from "../store.ts";
import { Download } from "./download.ts";
import { isAbsent, Refusal, unusable } from "./https-error.ts";
import { type Answer, get, withTries } from "./https-request.ts";
import { hasRoomFor, SnapshotWriter } from "./snapshot.ts";
import { extentOf, type Version, validatorsOf } from "./version.ts";

/** An answer without a length may never end. */
const COUNTED_BYTES_MAX = 64 * 1024 ** 3;
/** A `Last-Modified` this close to the response's `Date` may be the time of the request. */
const FRESH_MS = 60_000;
/** Frameworks give generated responses an ETag too, but only those that they hold in memory. */
const BUFFERED_BYTES_MAX = 64 * 1024 ** 2;
/** Ranges save nothing for a file of this size. */
const ONE_SPLIT_BYTES = 1024 ** 2;
const FORMATS = "[ct]sv|txt|log|(?:nd)?json|jsonl|parquet|xlsx|arrows?|feather|warc";
const DATA_NAME = new RegExp(`\\.(?:${FORMATS}|zip|tar|tgz|bz2|xz|zst|gz)$`, "i");
const DATA_QUERY = new RegExp(`[?&]\\w*(?:format|output)=(?:${FORMATS})(?:&|$)`, "i");

/** See `Store.look`. */
export async function look(url: string): Promise<FileFacts | undefined> {
  let answer: Answer | undefined;
  try {
    answer = await probe(url);
    if (url.endsWith("/") && isHtml(answer)) {
      throw unusable(url, "it is a directory index, and Sheaf cannot list it. Name each file");
    }
    const facts = storedFacts(answer);
    if (facts === undefined) return await download(url, answer);
    answer.destroy();
    if (mayBeWrongPage(url, answer)) await checkStart(url);
    if (answer.statusCode === 206) return facts;
    answer = await probe(url);
    const again = storedFacts(answer);
    const isStable = again?.sizeBytes === facts.sizeBytes && again.etag === facts.etag;
    return isStable ? facts : await download(url, answer);
  } catch (error) {
    if (error instanceof SheafError && isAbsent(error.cause)) return undefined;
    throw error;
  } finally {
    answer?.destroy();
  }
}

function probe(url: string): Promise<Answer> {
  return withTries(url, undefined, (watch) =>
    get(url, watch, [0, 1]).catch((thrown: unknown) => {
      // An empty file has no first byte.
      if (thrown instanceof Refusal && thrown.status === 416) return get(url, watch);
      throw thrown;
    }),
  );
}

/** The facts in the headers; undefined if the response should be downloaded instead. */
function storedFacts(answer: Answer): FileFacts | undefined {
  const { sizeBytes } = extentOf(answer);
  if (sizeBytes === undefined) return undefined;
  const version = { hasRanges: answer.statusCode === 206, ...validatorsOf(answer) };
  const nowMs = Date.parse(answer.headers.date ?? "") || Date.now();
  const isOld = Math.abs(nowMs - Date.parse(version.modified ?? "")) > FRESH_MS;
  const hasEtag = version.etag !== undefined;
  const isLarge = sizeBytes > (version.hasRanges ? ONE_SPLIT_BYTES : BUFFERED_BYTES_MAX);
  const isStored = isOld || (version.hasRanges ? hasEtag || isLarge : hasEtag && isLarge);
  if (!isStored && hasRoomFor(sizeBytes)) return undefined;
  return { ...factsOf(sizeBytes, version), ...(answer.mirror && { mirror: answer.mirror }) };
}

function isHtml({ headers }: Answer): boolean {
  return /^(?:text\/html|application\/xhtml)/i.test(headers["content-type"] ?? "");
}

/** Only the content can tell, because scripts often send their data as `text/html`. */
function mayBeWrongPage(url: string, answer: Answer): boolean {
  const { pathname, search } = new URL(url);
  return isHtml(answer) && (answer.isSignIn || DATA_NAME.test(pathname) || DATA_QUERY.test(search));
}

function refusePage(url: string, start: Buffer | undefined): void {
  if (start === undefined || !isWebPage(start)) return;
  throw unusable(url, `the server sends an HTML page instead. ${PAGE_ADVICE}`);
}

async function checkStart(url: string): Promise<void> {
  const body = new Download(url, (watch) => get(url, watch));
  refusePage(url, await body.next().finally(() => body.close()));
}

/** Reads a whole response. Its checksum then shows a change better than any header. */
async function download(url: string, probed: Answer): Promise<FileFacts> {
  const unread = probed.statusCode === 200 ? [probed] : [];
  if (unread.length === 0) probed.destroy();
  const body = new Download(url, async (watch) => unread.pop() ?? (await get(url, watch)));
  const snapshot = new SnapshotWriter();
  try {
    let chunk = await body.next();
    if (mayBeWrongPage(url, probed)) refusePage(url, chunk);
    for (; chunk !== undefined; chunk = await body.next()) {
      snapshot.write(chunk);
      if (body.position <= COUNTED_BYTES_MAX) continue;
      const why = `it has no length, and more than ${sizeInWords(COUNTED_BYTES_MAX)}`;
      throw unusable(url, `${why}. Download it first`);
    }
    const version = { hasRanges: false, crc32: body.crc32 };
    return { ...factsOf(body.position, version), ...snapshot.finish() };
  } catch (error) {
    snapshot.discard();
    throw error;
  } finally {
    body.close();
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

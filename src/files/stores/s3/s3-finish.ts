/**
 * Completes a multipart upload. The server may have to copy the parts first, which takes minutes
 * for a large object. Meanwhile some servers send white space to show progress, and others send
 * nothing. Some answer a repeated request with success while they are still copying.
 *
 * What always holds: when this returns, the object exists and is complete. A HEAD request has
 * confirmed its size, and its ETag if the endpoint has reported one. The answer of the server alone
 * is never trusted.
 */

import { setInterval } from "node:timers/promises";
import { SheafError } from "../../../base/error.ts";
import type { StallWatch } from "../../../base/stall-watch.ts";
import { durationInWords } from "../../../base/wording/duration.ts";
import { exactSizeInWords } from "../../../base/wording/size.ts";
import { isSameEtag } from "./etag.ts";
import { BrokenAnswer, isAbsent, withoutRequest } from "./s3-answer.ts";
import type { S3Library } from "./s3-client.ts";
import { bucketAndKey, type S3Requests } from "./s3-requests.ts";
import { s3Settings } from "./s3-settings.ts";
import { type S3Location, s3Url } from "./s3-url.ts";

/** An upload with all its parts. */
export interface WholeUpload {
  readonly location: S3Location;
  readonly uploadId: string;
  readonly pieces: readonly { readonly number: number; readonly etag: string }[];
  readonly sizeBytes: number;
}

interface SeenObject {
  readonly sizeBytes: number;
  readonly etag: string;
}

/** Gets an object's size and ETag; undefined if it does not exist. */
export type HeadObject = (location: S3Location) => Promise<SeenObject | undefined>;

/** The time limits for completing an upload. */
export interface FinishBounds {
  /** The time limit without any data from the server. */
  readonly silenceMs: number;
  /** The interval at which HEAD requests check for the object while there is no answer. */
  readonly pollMs: number;
  /** The time limit from the answer until the object exists, in addition to the usual retries. */
  readonly existsMs: number;
  /** The time limit for everything, including retries. */
  readonly totalMs: number;
}

/** The lowest copy speed that is expected, for a slow server with many concurrent requests. */
const COPIED_BYTES_PER_MS_MIN = 4096;
/**
 * The server may be silent for this many times the usual timeout, in addition to the time to copy.
 */
const SILENCE_FACTOR = 4;
/** The same factor for the total time, including retries. */
const TOTAL_FACTOR = 40;

function boundsOf({ sizeBytes }: WholeUpload): FinishBounds {
  const { stallMs } = s3Settings();
  const copyMs = sizeBytes / COPIED_BYTES_PER_MS_MIN;
  return {
    silenceMs: SILENCE_FACTOR * stallMs + copyMs,
    pollMs: stallMs,
    existsMs: copyMs,
    totalMs: TOTAL_FACTOR * stallMs + copyMs,
  };
}

/** @throws SheafError as all requests do. */
export async function finishUpload(
  requests: S3Requests,
  head: HeadObject,
  upload: WholeUpload,
  bounds = boundsOf(upload),
): Promise<void> {
  const { location } = upload;
  const { silenceMs, pollMs, existsMs, totalMs } = bounds;
  const endMs = performance.now() + totalMs;
  const object = new ExpectedObject(requests, head, upload, existsMs);
  const finish = async (library: S3Library, watch: StallWatch): Promise<void> => {
    const end = () => watch.abort(tooLong(location, library.endpoint, totalMs));
    const timer = setTimeout(end, Math.max(0, endMs - performance.now()));
    const polling = new AbortController();
    try {
      const answer = complete(library, watch, upload);
      // The answer may get lost while the connection stays open.
      const etag = await Promise.race([answer, object.pollUntilThere(pollMs, polling.signal)]);
      if (etag === SEEN) return watch.abort(SEEN);
      await object.waitUntilThere(etag);
    } catch (thrown) {
      if (thrown instanceof ObjectMissing || thrown instanceof SheafError) throw thrown;
      // The upload no longer exists if an earlier request has completed it, or is still copying its
      // parts.
      const isEnded = isAbsent(withoutRequest(thrown));
      const exists = isEnded ? await object.existsInTime() : await object.exists();
      if (!exists) throw thrown;
    } finally {
      clearTimeout(timer);
      polling.abort();
    }
  };
  await requests.call(`write ${s3Url(location)}`, finish, silenceMs);
}

/** A HEAD request found the object before an answer came. */
const SEEN = Symbol("seen");

/**
 * The endpoint reported success, but the object does not exist yet. Completing the upload may be
 * tried again.
 */
class ObjectMissing extends BrokenAnswer {}

/** The object that the upload should create. */
class ExpectedObject {
  readonly #requests: S3Requests;
  readonly #head: HeadObject;
  readonly #upload: WholeUpload;
  readonly #existsMs: number;

  constructor(requests: S3Requests, head: HeadObject, upload: WholeUpload, existsMs: number) {
    this.#requests = requests;
    this.#head = head;
    this.#upload = upload;
    this.#existsMs = existsMs;
  }

  /** Whether the object exists now. */
  async exists(): Promise<boolean> {
    return (await this.#head(this.#upload.location))?.sizeBytes === this.#upload.sizeBytes;
  }

  /** Checks at intervals, and resolves when the object exists. Rejects when the signal aborts. */
  async pollUntilThere(intervalMs: number, signal: AbortSignal): Promise<typeof SEEN> {
    for await (const _ of setInterval(intervalMs, undefined, { signal })) {
      if (await this.exists().catch(() => false)) break;
    }
    return SEEN;
  }

  /** Waits for the object. Returns whether it exists in the end. */
  async existsInTime(): Promise<boolean> {
    try {
      await this.waitUntilThere(undefined);
      return true;
    } catch (thrown) {
      if (thrown instanceof ObjectMissing) return false;
      throw thrown;
    }
  }

  /**
   * Waits until the object exists. @throws ObjectMissing, or a SheafError if there is a different
   * object.
   */
  async waitUntilThere(etag: string | undefined): Promise<void> {
    const endMs = performance.now() + this.#existsMs;
    let difference: string | undefined;
    const head = async () => {
      const found = await this.#head(this.#upload.location);
      difference = found === undefined ? undefined : this.#differenceOf(found, etag);
      if (found === undefined || difference !== undefined)
        throw new ObjectMissing("its upload has ended, but the object does not exist");
    };
    for (;;) {
      try {
        return await this.#requests.retry(head);
      } catch (thrown) {
        if (thrown instanceof ObjectMissing && performance.now() < endMs) continue;
        throw difference === undefined ? thrown : this.#differentObject(difference);
      }
    }
  }

  #differenceOf(found: SeenObject, etag: string | undefined): string | undefined {
    const { sizeBytes } = this.#upload;
    if (found.sizeBytes !== sizeBytes) {
      return `it has ${exactSizeInWords(found.sizeBytes)} and not ${exactSizeInWords(sizeBytes)}`;
    }
    if (etag === undefined || isSameEtag(found.etag, etag)) return undefined;
    return `its ETag is ${found.etag} and not ${etag}`;
  }

  #differentObject(difference: string): SheafError {
    const url = s3Url(this.#upload.location);
    return new SheafError(
      "OUTPUT_FAILED",
      `Cannot write ${url}: the upload succeeded, but the object there is a different one: ` +
        `${difference}. Run the job again; if this happens again, the endpoint is broken.`,
      { data: { path: url } },
    );
  }
}

/** Sends one request to complete the upload. Returns the ETag if the answer contains it. */
async function complete(
  { sdk, client }: S3Library,
  watch: StallWatch,
  { location, uploadId, pieces }: WholeUpload,
): Promise<string | undefined> {
  const Parts = pieces.map(({ number, etag }) => ({ PartNumber: number, ETag: etag }));
  const command = new sdk.CompleteMultipartUploadCommand({
    ...bucketAndKey(location),
    UploadId: uploadId,
    MultipartUpload: { Parts },
  });
  command.middlewareStack.add(watchAnswer(watch), { step: "deserialize", priority: "low" });
  const { ETag } = await client.send(command, { abortSignal: watch.signal });
  return ETag === "" ? undefined : ETag;
}

/** A raw HTTP response of the AWS library, before the library parses it. */
interface RawResponse {
  statusCode: number;
  body: AsyncIterable<Uint8Array> | Uint8Array;
}

/**
 * If an answer with status 200 has an error in its body, it gets this status instead. The error's
 * code then decides whether the request is retried.
 */
const REFUSED_STATUS = 400;

/**
 * A middleware of the AWS library for one request. An endpoint may send white space while it works:
 * each piece counts as progress. It sends the status 200 before the work is done, so an error can
 * still follow in the body; this turns such an answer into a refusal.
 */
function watchAnswer(watch: StallWatch) {
  return <Args, Result extends { response: unknown }>(next: (args: Args) => Promise<Result>) =>
    async (args: Args): Promise<Result> => {
      const result = await next(args);
      const response = result.response as RawResponse;
      const chunks: Uint8Array[] = [];
      for await (const chunk of response.body as AsyncIterable<Uint8Array>) {
        watch.progressed();
        chunks.push(chunk);
      }
      const text = Buffer.concat(chunks).toString().trim();
      response.body = Buffer.from(text);
      if (response.statusCode < 300 && text.endsWith("</Error>")) {
        response.statusCode = REFUSED_STATUS;
      }
      return result;
    };
}

function tooLong(location: S3Location, endpoint: string, totalMs: number): SheafError {
  return new SheafError(
    "STORE_UNREACHABLE",
    `Cannot write ${s3Url(location)}: ${endpoint} did not complete the upload within ` +
      `${durationInWords(totalMs)}. Run the job again later, or with more parts (-R), which are ` +
      "smaller; a longer SHEAF_S3_TIMEOUT gives it more time.",
  );
}

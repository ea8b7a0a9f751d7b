/**
 * The operations of S3 that Sheaf uses: lists, reads, writes, and multipart uploads.
 *
 * What always holds: a method that changes something can be repeated safely if its answer was lost.
 */

import type { Readable } from "node:stream";
import type * as Sdk from "@aws-sdk/client-s3";
import { SheafError } from "../../../base/error.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { type Availability, isArchive, listedAvailability, seenAvailability } from "./archived.ts";
import { ifMatch, isSameEtag } from "./etag.ts";
import {
  BrokenAnswer,
  httpStatusOf,
  isAbsent,
  isConditionFailed,
  isNotImplemented,
  withoutRequest,
} from "./s3-answer.ts";
import { s3Library } from "./s3-client.ts";
import { bucketAndKey, type S3RequestOptions, S3Requests, sendingMs } from "./s3-requests.ts";
import { S3Uploads } from "./s3-uploads.ts";
import { type S3Location, s3Url } from "./s3-url.ts";

/** An object, as a list or a HEAD request reports it. */
export interface StoredObject {
  readonly key: string;
  readonly sizeBytes: number;
  /** Identifies the content: another object under the same key has another ETag. */
  readonly etag: string;
  readonly modifiedMs: number;
  readonly availability: Availability;
}

/** The content of a small object. */
export interface SmallObject {
  readonly text: string;
  readonly etag: string;
}

/** The condition for a write: that the object does not exist, or that it still has this ETag. */
export type WriteCondition = { readonly absent: true } | { readonly etag: string } | undefined;

/** The body of an answer. The caller must read it to the end or destroy it. */
export interface ObjectBody {
  readonly body: Readable;
  readonly etag: string | undefined;
  /** The `Content-Range`, such as "bytes 0-99/1000", if the answer is a range. */
  readonly range: string | undefined;
}

/** HTTP statuses that do not show by themselves why a request failed. */
const AMBIGUOUS_STATUSES = new Set([301, 307, 400, 401, 403]);

export class S3Store {
  readonly uploads: S3Uploads;
  readonly #requests: S3Requests;

  constructor(options: S3RequestOptions) {
    this.#requests = new S3Requests(options);
    this.uploads = new S3Uploads(this.#requests, (location) => this.head(location));
  }

  /** Runs a call with the same retries and waits as all requests of this store. */
  async retry<T>(call: () => Promise<T>): Promise<T> {
    return await this.#requests.retry(call);
  }

  /**
   * Lists the objects whose keys begin with the location's key, one page at a time, in no
   * particular order. With `asksRestored`, the list also tells whether archived objects have a
   * restored copy.
   */
  async *list(location: S3Location, { asksRestored = false } = {}): AsyncGenerator<StoredObject[]> {
    let from: string | undefined;
    let attributes: Sdk.OptionalObjectAttributes[] | undefined;
    do {
      let page = await this.#listPage(location, from, attributes);
      // Not every endpoint supports this attribute, so it is requested only if there are archived
      // objects.
      const mayAsk = asksRestored && attributes === undefined;
      if (mayAsk && page.Contents?.some(({ StorageClass }) => isArchive(StorageClass)) === true) {
        attributes = ["RestoreStatus"];
        page = await this.#listPage(location, from, attributes);
      }
      const decode = decoderOf(page.EncodingType);
      yield (page.Contents ?? []).map((object) => ({
        key: decode(object.Key!),
        sizeBytes: object.Size ?? 0,
        etag: object.ETag ?? "",
        modifiedMs: object.LastModified?.getTime() ?? 0,
        availability: listedAvailability(object),
      }));
      from = page.IsTruncated === true ? page.NextContinuationToken : undefined;
    } while (from !== undefined);
  }

  async #listPage(
    location: S3Location,
    from: string | undefined,
    attributes: Sdk.OptionalObjectAttributes[] | undefined,
  ): Promise<Sdk.ListObjectsV2Output> {
    const { bucket, key } = location;
    return await this.#requests.call(`list ${s3Url(location)}`, ({ sdk, client }, { signal }) =>
      client.send(
        new sdk.ListObjectsV2Command({
          Bucket: bucket,
          Prefix: key,
          EncodingType: "url",
          ContinuationToken: from,
          OptionalObjectAttributes: attributes,
        }),
        { abortSignal: signal },
      ),
    );
  }

  /** Gets the metadata of one object with a HEAD request; undefined if it does not exist. */
  async head(location: S3Location): Promise<StoredObject | undefined> {
    let found: Sdk.HeadObjectOutput | undefined;
    try {
      found = await this.#requests.unlessAbsent(
        `read ${s3Url(location)}`,
        ({ sdk, client }, watch) =>
          client.send(new sdk.HeadObjectCommand(bucketAndKey(location)), {
            abortSignal: watch.signal,
          }),
      );
    } catch (error) {
      throw await this.#withReason(location, error);
    }
    if (found === undefined) return undefined;
    return {
      key: location.key,
      sizeBytes: found.ContentLength ?? 0,
      etag: found.ETag ?? "",
      modifiedMs: found.LastModified?.getTime() ?? 0,
      availability: seenAvailability(found),
    };
  }

  /**
   * Tries once to read the bytes [start, end) of the object with this ETag. Call it within `retry`,
   * together with reading the body. Throws the library's errors.
   */
  async open(
    location: S3Location,
    etag: string,
    [start, end]: readonly [number, number],
    signal: AbortSignal,
  ): Promise<ObjectBody> {
    const { sdk, client } = await s3Library();
    const Range = `bytes=${start}-${end - 1}`;
    // A retry with the unquoted ETag is safe, because the caller compares the ETag of the answer.
    const isRefused = (thrown: unknown) => isConditionFailed(withoutRequest(thrown));
    const { Body, ETag, ContentRange } = await ifMatch(etag, isRefused, async (condition) => {
      const command = new sdk.GetObjectCommand({ ...bucketAndKey(location), Range, ...condition });
      return await client.send(command, { abortSignal: signal });
    });
    return { body: Body as Readable, etag: ETag, range: ContentRange };
  }

  /**
   * Reads a small object; undefined if it does not exist. The request asks for a range, because the
   * answer then contains the full size.
   */
  async read(location: S3Location, bytesMax: number): Promise<SmallObject | undefined> {
    const action = `read ${s3Url(location)}`;
    const range = `bytes=0-${bytesMax - 1}`;
    try {
      return await this.#requests.unlessAbsent(action, async ({ sdk, client }, { signal }) => {
        const command = new sdk.GetObjectCommand({ ...bucketAndKey(location), Range: range });
        const found = await client.send(command, { abortSignal: signal });
        const chunks: Buffer[] = [];
        for await (const chunk of found.Body as Readable) chunks.push(chunk as Buffer);
        const body = Buffer.concat(chunks);
        const totalBytes = Number(found.ContentRange?.split("/")[1] ?? found.ContentLength);
        if (totalBytes > bytesMax) throw new Error(`it has more than ${sizeInWords(bytesMax)}`);
        if (totalBytes !== body.length) throw new BrokenAnswer("the object ended too early");
        return { text: body.toString(), etag: found.ETag ?? "" };
      });
    } catch (error) {
      // Range requests fail for empty objects.
      if (httpStatusOf((error as Error).cause) === 416) return { text: "", etag: "" };
      throw error;
    }
  }

  /** Reads up to `bytesMax` bytes of a non-empty object; undefined if it does not exist. */
  async readBeginning(location: S3Location, bytesMax: number): Promise<Buffer | undefined> {
    const request = { ...bucketAndKey(location), Range: `bytes=0-${bytesMax - 1}` };
    return await this.#requests.unlessAbsent(
      `read ${s3Url(location)}`,
      async ({ sdk, client }, watch) => {
        const found = await client.send(new sdk.GetObjectCommand(request), {
          abortSignal: watch.signal,
        });
        const chunks: Buffer[] = [];
        for await (const chunk of found.Body as Readable) {
          watch.progressed();
          chunks.push(chunk as Buffer);
        }
        const body = Buffer.concat(chunks);
        if (body.length < (found.ContentLength ?? 0))
          throw new BrokenAnswer("the object ended too early");
        return body;
      },
    );
  }

  /**
   * Writes a small object. Returns false if the condition does not hold. If the endpoint does not
   * support conditions, the object is written without one.
   */
  async write(location: S3Location, body: Buffer, condition?: WriteCondition): Promise<boolean> {
    const isRefused = (thrown: unknown) => isConditionFailed((thrown as Error).cause);
    // The write is retried with the unquoted ETag only if the object still has this ETag, because a
    // server may ignore an unquoted condition and write anyway.
    const isFormRefused = (etag: string) => async (thrown: unknown) =>
      isRefused(thrown) && isSameEtag((await this.head(location))?.etag ?? "", etag);
    const put = async (when: { IfNoneMatch?: string; IfMatch?: string }) =>
      await this.#requests.call(
        `write ${s3Url(location)}`,
        ({ sdk, client }, { signal }) =>
          client.send(
            new sdk.PutObjectCommand({ ...bucketAndKey(location), Body: body, ...when }),
            {
              abortSignal: signal,
            },
          ),
        sendingMs(body),
      );
    try {
      if (condition === undefined) await put({});
      else if ("absent" in condition) await put({ IfNoneMatch: "*" });
      else await ifMatch(condition.etag, isFormRefused(condition.etag), put);
      return true;
    } catch (error) {
      const { cause } = error as Error;
      if (condition === undefined) throw error;
      // S3 answers 404 to an `If-Match` for an object that no longer exists.
      if (isRefused(error) || isAbsent(cause)) return false;
      if (isNotImplemented(cause)) return await this.write(location, body);
      throw error;
    }
  }

  /**
   * The answer to a HEAD request has no error code, so this sends a GET request to find out the
   * reason.
   */
  async #withReason(location: S3Location, error: unknown): Promise<unknown> {
    if (!AMBIGUOUS_STATUSES.has(httpStatusOf((error as Error).cause) ?? 0)) return error;
    const second: unknown = await this.read(location, 1).catch((thrown: unknown) => thrown);
    return second instanceof SheafError && httpStatusOf(second.cause) !== undefined
      ? second
      : error;
  }

  /** Removes an object if it exists. */
  async remove(location: S3Location): Promise<void> {
    await this.#requests.unlessAbsent(`remove ${s3Url(location)}`, ({ sdk, client }, { signal }) =>
      client.send(new sdk.DeleteObjectCommand(bucketAndKey(location)), { abortSignal: signal }),
    );
  }
}

/** Keys are URL-encoded if the answer says so, because XML cannot contain every character. */
function decoderOf(encoding: string | undefined): (key: string) => string {
  if (encoding !== "url") return (key) => key;
  return (key) => decodeURIComponent(key.replaceAll("+", " "));
}

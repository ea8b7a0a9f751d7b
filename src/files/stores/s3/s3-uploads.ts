/**
 * Multipart uploads. An upload becomes an object atomically when it is completed. Until then, no
 * list of objects shows it.
 */

import type * as Sdk from "@aws-sdk/client-s3";
import type { BegunUpload, UploadedPiece } from "../../commit/part/written.ts";
import { finishUpload, type HeadObject } from "./s3-finish.ts";
import { bucketAndKey, type S3Requests, sendingMs } from "./s3-requests.ts";
import { type S3Location, s3Url } from "./s3-url.ts";

/** A multipart upload that was neither completed nor aborted. */
export interface PendingUpload {
  readonly key: string;
  readonly uploadId: string;
  readonly startedMs: number;
}

export class S3Uploads {
  readonly #requests: S3Requests;
  readonly #head: HeadObject;

  constructor(requests: S3Requests, head: HeadObject) {
    this.#requests = requests;
    this.#head = head;
  }

  /** Creates a multipart upload. The object does not exist until `finish`. */
  async begin(location: S3Location): Promise<BegunUpload> {
    let tries = 0;
    const begun: Sdk.CreateMultipartUploadOutput = await this.#requests.call(
      `write ${s3Url(location)}`,
      ({ sdk, client }, { signal }) => {
        tries++;
        const command = new sdk.CreateMultipartUploadCommand(bucketAndKey(location));
        return client.send(command, { abortSignal: signal });
      },
    );
    return { uploadId: begun.UploadId!, isOnly: tries === 1 };
  }

  /** Uploads one part. All parts except the last must have the same size, at least 5 MiB. */
  async addPiece(
    location: S3Location,
    uploadId: string,
    number: number,
    body: Buffer,
  ): Promise<UploadedPiece> {
    const done: Sdk.UploadPartOutput = await this.#requests.call(
      `write ${s3Url(location)}`,
      ({ sdk, client }, { signal }) =>
        client.send(
          new sdk.UploadPartCommand({
            ...bucketAndKey(location),
            UploadId: uploadId,
            PartNumber: number,
            Body: body,
          }),
          { abortSignal: signal },
        ),
      sendingMs(body),
    );
    return { number, etag: done.ETag! };
  }

  /** Completes an upload. The whole object exists when this returns. */
  async finish(
    location: S3Location,
    uploadId: string,
    pieces: readonly UploadedPiece[],
    sizeBytes: number,
  ): Promise<void> {
    await finishUpload(this.#requests, this.#head, { location, uploadId, pieces, sizeBytes });
  }

  /** Aborts an upload if it still exists. Its parts are removed, and no more can be added. */
  async abort(location: S3Location, uploadId: string): Promise<void> {
    await this.#requests.unlessAbsent(
      `remove the upload of ${s3Url(location)}`,
      ({ sdk, client }, watch) =>
        client.send(
          new sdk.AbortMultipartUploadCommand({ ...bucketAndKey(location), UploadId: uploadId }),
          {
            abortSignal: watch.signal,
          },
        ),
    );
  }

  /** Lists the pending uploads whose keys begin with the location's key. */
  async *list(location: S3Location): AsyncGenerator<PendingUpload[]> {
    let next: { KeyMarker?: string; UploadIdMarker?: string } | undefined = {};
    while (next !== undefined) {
      const from: { KeyMarker?: string; UploadIdMarker?: string } = next;
      const page: Sdk.ListMultipartUploadsOutput = await this.#requests.call(
        `list the uploads to ${s3Url(location)}`,
        ({ sdk, client }, { signal }) =>
          client.send(
            new sdk.ListMultipartUploadsCommand({
              Bucket: location.bucket,
              Prefix: location.key,
              ...from,
            }),
            { abortSignal: signal },
          ),
      );
      yield (page.Uploads ?? []).map(({ Key, UploadId, Initiated }) => ({
        key: Key!,
        uploadId: UploadId!,
        startedMs: Initiated?.getTime() ?? 0,
      }));
      const { IsTruncated, NextKeyMarker, NextUploadIdMarker } = page;
      next =
        IsTruncated === true && NextKeyMarker !== undefined
          ? { KeyMarker: NextKeyMarker, UploadIdMarker: NextUploadIdMarker ?? "" }
          : undefined;
    }
  }
}

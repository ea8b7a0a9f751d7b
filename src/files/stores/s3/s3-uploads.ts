/**
 * Multipart uploads. An upload becomes an object atomically when it is completed. Until then, no
 * list of objects shows it.
 */

import type * as Sdk from "@aws-sdk/client-s3";
import { inParallel } from "../../../base/in-parallel.ts";
import type { BegunUpload, UploadedPiece } from "../../commit/part/written.ts";
import { finishUpload, type HeadObject } from "./s3-finish.ts";
import { bucketAndKey, type S3Requests, sendingMs } from "./s3-requests.ts";
import { type S3Location, s3Url } from "./s3-url.ts";

/** S3 copies at most 5 GB in one request, and sends nothing until it is done. */
const COPY_PIECE_BYTES = 256 * 1024 * 1024;
const COPY_MS_MAX = 120_000;
const COPIES_AT_ONCE = 4;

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

  /** Copies an object within the server. A large one is copied in pieces, as S3 demands. */
  async copy(
    from: S3Location,
    to: S3Location,
    sizeBytes: number,
    pieceBytes = COPY_PIECE_BYTES,
  ): Promise<void> {
    const action = `copy ${s3Url(from)} to ${s3Url(to)}`;
    const CopySource = `${from.bucket}/${from.key.split("/").map(encodeURIComponent).join("/")}`;
    const request = { ...bucketAndKey(to), CopySource };
    if (sizeBytes <= pieceBytes) {
      await this.#requests.call(
        action,
        ({ sdk, client }, { signal }) =>
          client.send(new sdk.CopyObjectCommand(request), { abortSignal: signal }),
        COPY_MS_MAX,
      );
      return;
    }
    const { uploadId } = await this.begin(to);
    const pieces: UploadedPiece[] = [];
    const numbers = Array.from({ length: Math.ceil(sizeBytes / pieceBytes) }, (_, at) => at + 1);
    try {
      await inParallel(numbers, COPIES_AT_ONCE, async (number) => {
        const CopySourceRange = `bytes=${(number - 1) * pieceBytes}-${Math.min(number * pieceBytes, sizeBytes) - 1}`;
        const piece = { ...request, UploadId: uploadId, PartNumber: number, CopySourceRange };
        const done: Sdk.UploadPartCopyOutput = await this.#requests.call(
          action,
          ({ sdk, client }, { signal }) =>
            client.send(new sdk.UploadPartCopyCommand(piece), { abortSignal: signal }),
          COPY_MS_MAX,
        );
        pieces[number - 1] = { number, etag: done.CopyPartResult!.ETag! };
      });
      await this.finish(to, uploadId, pieces, sizeBytes);
    } catch (error) {
      await this.abort(to, uploadId).catch(() => undefined);
      throw error;
    }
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

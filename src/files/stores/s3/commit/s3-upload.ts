/**
 * Uploads the part of an attempt to S3 in pieces, as a multipart upload. The attempt first writes
 * the part to a file, so reduce does not wait for the network, and the part needs no memory. The
 * upload does not make an object yet. Only the committer completes uploads, and only for winning
 * attempts, so readers never see the parts of other attempts. `hdfs-upload.ts` does the same
 * with a temporary file.
 */

import { type FileHandle, open } from "node:fs/promises";
import { assert } from "../../../../base/assert.ts";
import { SheafError } from "../../../../base/error.ts";
import { UPLOAD_PIECE_BYTES, UPLOAD_PIECES_MAX } from "../../../../base/limits.ts";
import { exactSizeInWords } from "../../../../base/wording/size.ts";
import { outputError } from "../../../commit/output-error.ts";
import type { PartUpload, UploadedPiece } from "../../../commit/part/written.ts";
import type { LocalBytes } from "../../store.ts";
import { S3Store } from "../s3-store.ts";
import { type S3Location, s3Url } from "../s3-url.ts";

/** Pieces that are uploaded at the same time; each has its own buffer. */
const PIECES_AT_ONCE = 3;

/**
 * Uploads a file of `bytes` bytes in pieces. They become an object only when the caller completes
 * the upload. If an error is thrown, the upload is aborted.
 */
export async function uploadFile(
  location: S3Location,
  { path, bytes, onAlive }: LocalBytes,
): Promise<PartUpload> {
  // An empty object also needs one piece, which is empty.
  const count = Math.max(1, Math.ceil(bytes / UPLOAD_PIECE_BYTES));
  if (count > UPLOAD_PIECES_MAX) throw tooLarge(location, bytes);
  const store = new S3Store({ role: "write" });
  const begun = await store.uploads.begin(location);
  const { uploadId } = begun;
  try {
    const file = await open(path);
    try {
      const pieces: UploadedPiece[] = new Array(count);
      let next = 0;
      let failed = false;
      const uploader = async (): Promise<void> => {
        const buffer = Buffer.allocUnsafeSlow(Math.min(UPLOAD_PIECE_BYTES, bytes));
        while (next < count && !failed) {
          const index = next++;
          try {
            const body = await readPiece(file, path, buffer, index * UPLOAD_PIECE_BYTES, bytes);
            pieces[index] = await store.uploads.addPiece(location, uploadId, index + 1, body);
          } catch (error) {
            failed = true;
            throw error;
          }
          onAlive();
        }
      };
      const uploaders = Array.from({ length: Math.min(PIECES_AT_ONCE, count) }, uploader);
      // Wait for all uploaders before the file is closed and the upload is aborted.
      const ended = await Promise.allSettled(uploaders);
      const failure = ended.find((each) => each.status === "rejected");
      if (failure !== undefined) throw failure.reason;
      return { ...begun, pieces };
    } finally {
      await file.close();
    }
  } catch (error) {
    await store.uploads.abort(location, uploadId).catch(() => undefined);
    throw error;
  }
}

/** Uploads a file in pieces, and makes them an object. */
export async function uploadObject(location: S3Location, file: LocalBytes): Promise<void> {
  const { uploadId, pieces } = await uploadFile(location, file);
  await new S3Store({ role: "write" }).uploads.finish(location, uploadId, pieces, file.bytes);
}

async function readPiece(
  file: FileHandle,
  path: string,
  buffer: Buffer,
  start: number,
  fileBytes: number,
): Promise<Buffer> {
  const wanted = Math.min(buffer.length, fileBytes - start);
  let filled = 0;
  while (filled < wanted) {
    const { bytesRead } = await file
      .read(buffer, filled, wanted - filled, start + filled)
      .catch((error: unknown) => {
        throw outputError("read", path, error);
      });
    assert(bytesRead > 0, `the part ${path} has the ${fileBytes} bytes that were written`);
    filled += bytesRead;
  }
  return buffer.subarray(0, wanted);
}

function tooLarge(location: S3Location, bytes: number): SheafError {
  const bytesMax = UPLOAD_PIECE_BYTES * UPLOAD_PIECES_MAX;
  return new SheafError(
    "OUTPUT_FAILED",
    `Cannot write ${s3Url(location)}: it has ${exactSizeInWords(bytes)}, and a part on S3 may ` +
      `have ${exactSizeInWords(bytesMax)}. Split the output into more parts, with a larger -R.`,
    { data: { bytes, bytesMax } },
  );
}

/**
 * Uploads the part of an attempt to S3 in pieces, as a multipart upload. The attempt first writes
 * the part to a file, so reduce does not wait for the network, and the part needs no memory. The
 * upload does not make an object yet. Only the committer completes uploads, and only for winning
 * attempts, so readers never see the parts of other attempts. `hdfs-upload.ts` does the same
 * with a temporary file.
 */

import { type FileHandle, open, rm } from "node:fs/promises";
import { assert } from "../../../../base/assert.ts";
import { SheafError } from "../../../../base/error.ts";
import { UPLOAD_PIECE_BYTES, UPLOAD_PIECES_MAX } from "../../../../base/limits.ts";
import { exactSizeInWords } from "../../../../base/wording/size.ts";
import { outputError } from "../../../commit/output-error.ts";
import type { PartUpload, WrittenPart } from "../../../commit/part/written.ts";
import type { UploadTarget } from "../../remote-url.ts";
import { S3Store } from "../s3-store.ts";
import type { UploadedPiece } from "../s3-uploads.ts";
import { type S3Location, s3Url } from "../s3-url.ts";

/** Pieces that are uploaded at the same time; each has its own buffer. */
const PIECES_AT_ONCE = 3;

/** The file of a part, and where to upload it. */
export interface FileUpload {
  readonly outputPath: string;
  readonly upload: UploadTarget | undefined;
}

/**
 * Uploads the part of an attempt and removes its file, if the part belongs in a remote store.
 * `onAlive` is called after each piece, so that a slow upload does not count as a hanging task.
 *
 * @throws SheafError after the upload is aborted.
 */
export async function uploadPart(
  part: WrittenPart,
  { outputPath, upload }: FileUpload,
  onAlive: () => void,
): Promise<WrittenPart> {
  if (upload === undefined) return part;
  const { bytes } = part;
  let uploaded: PartUpload;
  if ("url" in upload) {
    const { uploadHdfsPart } = await import("../../hdfs/commit/hdfs-upload.ts");
    uploaded = await uploadHdfsPart({ path: outputPath, bytes, url: upload.url, onAlive });
  } else {
    uploaded = await uploadFile(outputPath, bytes, upload, onAlive);
  }
  await rm(outputPath, { force: true });
  return { ...part, upload: uploaded };
}

/**
 * Uploads a file of `bytes` bytes in pieces. They become an object only when the caller completes
 * the upload. If an error is thrown, the upload is aborted.
 */
export async function uploadFile(
  path: string,
  bytes: number,
  location: S3Location,
  onAlive: () => void,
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
    `Cannot write ${s3Url(location)}: it has ${exactSizeInWords(bytes)}, and a part on S3 may have ` +
      `${exactSizeInWords(bytesMax)}. Cut the output into more parts, with a larger -R.`,
    { data: { bytes, bytesMax } },
  );
}

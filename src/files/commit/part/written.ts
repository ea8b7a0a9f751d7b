/** The results of reduce attempts that are not published yet. */

import type { Part } from "../../../api/results/report.ts";
import type { RunRegion } from "../region.ts";

/** Where an attempt uploads its file. Messages name an object on S3 by its bucket and key. */
export type UploadTarget =
  | { readonly bucket: string; readonly key: string }
  | { readonly url: string };

/** A part that does not have its final name yet. */
export interface WrittenPart extends Omit<Part, "name"> {
  /** In a remote store, the upload that the committer will turn into the part. */
  readonly upload?: PartUpload;
}

/** A part of an upload: its number, from 1, and its ETag. */
export interface UploadedPiece {
  readonly number: number;
  readonly etag: string;
}

/** A multipart upload that was just created. */
export interface BegunUpload {
  readonly uploadId: string;
  /** False if the request was retried: an earlier try may have created another upload. */
  readonly isOnly: boolean;
}

/** A part whose pieces are uploaded, but which is not an object yet. HDFS has no pieces. */
export interface PartUpload extends BegunUpload {
  readonly pieces: readonly UploadedPiece[];
}

/** The result of a reduce attempt: a part under its private name, or a run for the next step. */
export type Written =
  | { readonly kind: "part"; readonly part: WrittenPart }
  | { readonly kind: "step"; readonly run: RunRegion };

/** The results of reduce attempts that are not published yet. */

import type { Part } from "../../../api/results/report.ts";
import type { RunRegion } from "../region.ts";

/** Where an attempt uploads its file. Messages name an object on S3 by its bucket and key. */
export type UploadTarget =
  { readonly bucket: string; readonly key: string } | { readonly url: string };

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

/**
 * A run or a part that an attempt has written to a folder that all machines share. Its step's plan
 * knows the folder. The file is complete, and no other attempt uses its name.
 */
export interface TaskFile {
  /** The index of the step's output that it belongs to. */
  readonly output: number;
  /** Its name in the folder. */
  readonly name: string;
  readonly records: number;
  readonly bytes: number;
  /** Of a run, the size of its largest block; 0 for a part. */
  readonly blockBytesMax: number;
  /** Of a part, its CRC-32 as eight hexadecimal digits; empty for a run. */
  readonly crc32: string;
  /** Of a partitioned output's part, its folder, such as `day=2026-01-31`; otherwise empty. */
  readonly folder: string;
}

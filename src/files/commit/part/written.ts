/** The results of reduce attempts that are not published yet. */

import type { Part } from "../../../api/results/report.ts";
import type { BegunUpload, UploadedPiece } from "../../stores/s3/s3-uploads.ts";
import type { RunRegion } from "../region.ts";

/** A part that does not have its final name yet. */
export interface WrittenPart extends Omit<Part, "name"> {
  /** In a remote store, the upload that the committer will turn into the part. */
  readonly upload?: PartUpload;
}

/** A part whose pieces are uploaded, but which is not an object yet. HDFS has no pieces. */
export interface PartUpload extends BegunUpload {
  readonly pieces: readonly UploadedPiece[];
}

/** The result of a reduce attempt: a part under its private name, or a run for the next step. */
export type Written =
  | { readonly kind: "part"; readonly part: WrittenPart }
  | { readonly kind: "step"; readonly run: RunRegion };

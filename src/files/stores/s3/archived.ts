/**
 * Archived objects. S3 lists them like all others, but they cannot be read until a copy has been
 * restored, which takes minutes to days.
 */

/** Whether an object can be read. */
export type Availability =
  | "readable"
  /** A copy is being restored. */
  | "being restored"
  | "archived"
  /** Intelligent tiering moves unused objects into an archive, and lists do not show which ones. */
  | "perhaps archived";

/** The archive status in a listing or a HEAD response, with the field names of the AWS SDK. */
export interface ArchiveFacts {
  readonly StorageClass?: string | undefined;
  /** In a list, if the request asked for it. */
  readonly RestoreStatus?:
    | { readonly IsRestoreInProgress?: boolean | undefined; readonly RestoreExpiryDate?: unknown }
    | undefined;
  /** In the answer to HEAD: `ongoing-request="false", expiry-date="..."`. */
  readonly Restore?: string | undefined;
  /** In the answer to HEAD, for intelligent tiering. */
  readonly ArchiveStatus?: string | undefined;
}

const ARCHIVES = new Set(["GLACIER", "DEEP_ARCHIVE"]);

/** Whether objects of this storage class must be restored before they can be read. */
export function isArchive(storageClass: string | undefined): boolean {
  return storageClass !== undefined && ARCHIVES.has(storageClass);
}

/** The availability according to a list. */
export function listedAvailability({ StorageClass, RestoreStatus }: ArchiveFacts): Availability {
  if (StorageClass === "INTELLIGENT_TIERING") return "perhaps archived";
  if (!isArchive(StorageClass)) return "readable";
  if (RestoreStatus?.IsRestoreInProgress === true) return "being restored";
  return RestoreStatus?.RestoreExpiryDate === undefined ? "archived" : "readable";
}

/** The availability according to a HEAD request. */
export function seenAvailability({ StorageClass, Restore, ArchiveStatus }: ArchiveFacts) {
  if (!isArchive(StorageClass) && ArchiveStatus === undefined) return "readable";
  if (Restore === undefined) return "archived";
  return Restore.includes('ongoing-request="true"') ? "being restored" : "readable";
}

/**
 * Why such an object cannot be read, and what to do. The reason completes "Cannot read URL: ...".
 */
export function archivedWords(
  availability: "being restored" | "archived",
): readonly [why: string, advice: string] {
  return availability === "archived"
    ? [
        "it is archived (S3 Glacier, or an archive of intelligent tiering)",
        "Restore it first (`aws s3api restore-object`), which takes minutes to days, or leave it " +
          "out of the input.",
      ]
    : ["a copy of it is still being restored from the archive", "Run the job again later."];
}

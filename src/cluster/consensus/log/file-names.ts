/**
 * The names of the files in a Raft member's log folder:
 *
 *     state                     identity, term, vote, durable end of the log (state-file.ts)
 *     segment-SEQUENCE          a piece of the log (segment-writer.ts)
 *     snapshot-INDEX-TERM       a complete snapshot (snapshot-file.ts)
 *     incoming-INDEX-TERM       a snapshot that is being received
 *     recovery                  the member lost data, and has not recovered (recovery-note.ts)
 *     NAME.new                  a file that is renamed when it is complete
 *     owner-...                 the process that owns the folder (folder-lock.ts)
 */

/** The name of the folder with these files, inside a master's data folder. */
export const LOG_FOLDER = "log";

const SEQUENCE_DIGITS = 12;
const INDEX_DIGITS = 15;

export const STATE_FILE = "state";
export const RECOVERY_FILE = "recovery";
export const OWNER_PREFIX = "owner-";
/** The suffix of a file that is not complete yet. */
export const NEW_SUFFIX = ".new";

/** The meaning of a file name. */
export type FileName =
  | { readonly kind: "state" | "recovery" | "new" | "owner" | "unknown" }
  | { readonly kind: "segment"; readonly sequence: number }
  | { readonly kind: "snapshot" | "incoming"; readonly index: number; readonly term: number };

export function segmentName(sequence: number): string {
  return `segment-${String(sequence).padStart(SEQUENCE_DIGITS, "0")}`;
}

export function snapshotName(
  kind: "snapshot" | "incoming",
  { index, term }: { readonly index: number; readonly term: number },
): string {
  const digits = (number: number): string => String(number).padStart(INDEX_DIGITS, "0");
  return `${kind}-${digits(index)}-${digits(term)}`;
}

const NUMBERED = /^(segment|snapshot|incoming)-(\d+)(?:-(\d+))?$/;

/** Parses a file name. */
export function parseFileName(name: string): FileName {
  if (name === STATE_FILE || name === RECOVERY_FILE) return { kind: name };
  if (name.startsWith(OWNER_PREFIX)) return { kind: "owner" };
  if (name.endsWith(NEW_SUFFIX)) return { kind: "new" };
  const [, kind, first, second] = NUMBERED.exec(name) ?? [];
  if (kind === "segment" && name === segmentName(Number(first))) {
    return { kind, sequence: Number(first) };
  }
  if (kind === "snapshot" || kind === "incoming") {
    const id = { index: Number(first), term: Number(second) };
    if (name === snapshotName(kind, id)) return { kind, ...id };
  }
  return { kind: "unknown" };
}

/**
 * Recognizes a file in UTF-16 that a job reads in another encoding. Other files that are not text
 * never reach a reader of text: see `content-kind.ts`.
 */

/** Returns advice for an error message if the file has a UTF-16 byte order mark. */
export function utf16Advice(start: Buffer): string | undefined {
  const isMark = start[0] === 0xff ? start[1] === 0xfe : start[0] === 0xfe && start[1] === 0xff;
  return isMark ? 'UTF-16: read it without the option "encoding", or with "utf-16"' : undefined;
}

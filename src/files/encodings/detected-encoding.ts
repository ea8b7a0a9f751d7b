/**
 * The result of detecting a file's encoding.
 */

/** The encoding as detected from a file's first bytes. */
export interface DetectedEncoding {
  /**
   * The encoding by its name in the WHATWG standard, such as `"utf-8"`, `"utf-16le"` or
   * `"windows-1252"`. Undefined if the bytes do not show it for certain.
   */
  readonly encoding: string | undefined;
  /** The likeliest encoding, for messages; undefined if nothing is known. */
  readonly likely: string | undefined;
  /** The size of the byte order mark at the start of the file; 0 if there is none. */
  readonly markBytes: number;
  /**
   * Whether all bytes are ASCII. Then the encoding is "utf-8", but text that follows later may
   * still be in another one.
   */
  readonly isAscii: boolean;
}

/** Creates the result for an encoding that is certain. */
export function certain(encoding: string, markBytes = 0): DetectedEncoding {
  return { encoding, likely: encoding, markBytes, isAscii: false };
}

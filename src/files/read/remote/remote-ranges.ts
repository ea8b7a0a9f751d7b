/** The interface by which `ObjectPiece` gets bytes from a store. */

import type { InputFile } from "../../../api/input.ts";

/** The bytes of a file that a piece still lacks. */
export interface MissingRange {
  readonly file: InputFile;
  /** The offset of the first missing byte. It grows with each call of `keep`. */
  readonly start: number;
  readonly end: number;
  /** Takes the next bytes. Returns false, and takes none, if they go beyond the end. */
  keep(chunk: Buffer): boolean;
}

/**
 * Fetches a range. Each retry requests only the bytes that are still missing. No bytes are kept
 * from a file that has changed since planning. `signal` aborts the fetch.
 *
 * @throws SheafError
 */
export type FetchRange = (range: MissingRange, signal: AbortSignal) => Promise<void>;

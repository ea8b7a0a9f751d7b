/**
 * The log is stored in segment files. The first record of each is a header, which says where the
 * segment belongs in the log.
 */

/** The entry just before the first entry that is stored. Its term is not always known. */
export interface LogBase {
  readonly index: number;
  readonly term: number | undefined;
}

export interface SegmentHeader {
  readonly sequence: number;
  /**
   * The previous segment, and where it ends. Without it, the log starts again after `base`, and all
   * earlier segments are invalid.
   */
  readonly previous?: { readonly sequence: number; readonly endOffset: number };
  readonly base: LogBase;
}

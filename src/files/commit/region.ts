/** Where sorted records are in a file: of a map's output, or of a step's output in any store. */

/** The bytes of one partition in a map output or in a spill. */
export interface Region {
  /** The offset of the first byte in the file. */
  readonly offset: number;
  /** Zero if the task emitted nothing for the partition. */
  readonly lengthBytes: number;
  readonly records: number;
  /**
   * The size of the largest block with its header, which is the memory needed to read the region.
   */
  readonly blockBytesMax: number;
  /**
   * The path of the original, if the file is a temporary copy. Error messages name the original.
   * The copy is removed after it was read.
   */
  readonly copyOf?: string;
}

/** A region and the file that holds it. */
export interface RunRegion extends Region {
  readonly path: string;
}

/**
 * Finds the groups with the most records while a reduce task reads its groups. A group that is not
 * among them costs only one comparison.
 */

/** How many groups are kept. */
export const LARGEST_GROUPS = 10;
/** Longer keys are not stored. */
const KEY_BYTES_MAX = 4096;

export interface LargeGroup {
  readonly records: number;
  /** The first key of the group; undefined if it has more than `KEY_BYTES_MAX` bytes. */
  readonly key: Buffer | undefined;
}

export class LargestGroups {
  readonly #groups: LargeGroup[] = [];
  /** A group needs more records than this to be added. So a group of one record is never added. */
  leastRecords = 1;

  /** Adds a group with more than `leastRecords`, whose key is `bytes[0, end)`. */
  add(records: number, bytes: Buffer, end: number): void {
    const groups = this.#groups;
    const key = end > KEY_BYTES_MAX ? undefined : Buffer.from(bytes.subarray(0, end));
    let at = groups.length;
    while (at > 0 && groups[at - 1]!.records < records) at--;
    groups.splice(at, 0, { records, key });
    if (groups.length > LARGEST_GROUPS) groups.pop();
    if (groups.length === LARGEST_GROUPS) this.leastRecords = groups.at(-1)!.records;
  }

  /** The largest group is first. Groups of equal size are in the order in which they were read. */
  read(): readonly LargeGroup[] {
    return this.#groups;
  }
}

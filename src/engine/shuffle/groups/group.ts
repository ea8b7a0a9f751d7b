/**
 * Reads a sorted source group by group. A group is the records with equal keys, or, with a
 * secondary sort, with equal grouping prefixes of their keys. Records are read one at a time, so a
 * group can have any number of them; unread ones are skipped.
 */

import { ByteCopier } from "../../../base/bytes/copy-bytes.ts";
import type { RecordSource } from "../record-source.ts";
import type { LargestGroups } from "./largest-groups.ts";

/** Returns the end of the part of a key that decides its group. */
export type GroupEnd = (bytes: Buffer, start: number, end: number) => number;

const KEY_BYTES_INITIAL = 256;

/** The position of the source relative to the group. */
type GroupPosition =
  | "before" // nothing has been read yet
  | "first" // on the first record of the group, before `next` was called
  | "inside" // on a record of the group that `next` has returned
  | "after" // on the first record of the next group
  | "end";

/**
 * `nextGroup` moves to the next group, and `next` to the next record in it. `keyBytes`, `keyStart`
 * and `keyEnd` are the first key of the group, valid until `nextGroup` is called again. The fields
 * of the record are valid until `next` is called again.
 */
export class GroupedSource {
  readonly #source: RecordSource;
  readonly #groupEnd: GroupEnd | undefined;
  readonly #largest: LargestGroups | undefined;
  #position: GroupPosition = "before";
  /** A copy, because the source may overwrite its own bytes. */
  keyBytes: Buffer = Buffer.allocUnsafe(KEY_BYTES_INITIAL);
  readonly keyStart: number = 0;
  keyEnd = 0;
  #copier = new ByteCopier(this.keyBytes);
  /** The end of the part of the key that decides the group. */
  #prefixEnd = 0;
  /** The number of records read or skipped so far. */
  records = 0;
  /** The number of records before the current group. */
  #recordsBefore = 0;

  /** Groups that may be among the largest are added to `largest`. */
  constructor(source: RecordSource, groupEnd?: GroupEnd, largest?: LargestGroups) {
    this.#source = source;
    this.#groupEnd = groupEnd;
    this.#largest = largest;
  }

  /** Moves to the next group; false at the end of the source. */
  nextGroup(): boolean {
    if (this.#position === "before") {
      if (!this.#source.next()) this.#position = "end";
    } else {
      this.endGroup();
      if (this.#largest !== undefined) this.#noteSize(this.#largest);
    }
    if (this.#position === "end") return false;
    this.#copyKey();
    this.#position = "first";
    return true;
  }

  /** Called after the source was moved, from within a group, to a record of any later one. */
  enterCurrentGroup(): void {
    this.#copyKey();
  }

  /** Skips the rest of the group. True if the source is then on the first record of another. */
  endGroup(): boolean {
    while (this.next()) {
      // Skips unread records.
    }
    return this.#position === "after";
  }

  /** Moves to the next record of the group; false after the last one. */
  next(): boolean {
    if (this.#position === "inside") {
      if (!this.#source.next()) {
        this.#position = "end";
        return false;
      }
      if (!this.#source.sameKey && !this.#isInGroup()) {
        this.#position = "after";
        return false;
      }
      this.records++;
      return true;
    }
    if (this.#position !== "first") return false;
    this.#position = "inside";
    this.records++;
    return true;
  }

  /**
   * The key of the current record. With a secondary sort, it may differ from the first key of the
   * group.
   */
  get recordKeyBytes(): Buffer {
    return this.#source.keyBytes;
  }
  get recordKeyStart(): number {
    return this.#source.keyStart;
  }
  get recordKeyEnd(): number {
    return this.#source.keyEnd;
  }
  get valueBytes(): Buffer {
    return this.#source.valueBytes;
  }
  get valueStart(): number {
    return this.#source.valueStart;
  }
  get valueEnd(): number {
    return this.#source.valueEnd;
  }

  close(): void {
    this.#source.close();
  }

  #noteSize(largest: LargestGroups): void {
    const size = this.records - this.#recordsBefore;
    this.#recordsBefore = this.records;
    if (size > largest.leastRecords) largest.add(size, this.keyBytes, this.keyEnd);
  }

  #copyKey(): void {
    const { keyBytes, keyStart, keyEnd } = this.#source;
    const length = keyEnd - keyStart;
    if (this.keyBytes.length < length) this.keyBytes = Buffer.allocUnsafeSlow(length * 2);
    if (this.#copier.target !== this.keyBytes) this.#copier = new ByteCopier(this.keyBytes);
    this.#copier.copy(keyBytes, keyStart, keyEnd, 0);
    this.keyEnd = length;
    this.#prefixEnd =
      this.#groupEnd === undefined ? length : this.#groupEnd(this.keyBytes, 0, length);
  }

  #isInGroup(): boolean {
    const { keyBytes, keyStart, keyEnd } = this.#source;
    const end = this.#groupEnd === undefined ? keyEnd : this.#groupEnd(keyBytes, keyStart, keyEnd);
    if (end - keyStart !== this.#prefixEnd) return false;
    const key = this.keyBytes;
    // Starts with the last byte, because neighbouring keys in a sorted source often share their
    // first bytes.
    for (let i = end - 1, j = this.#prefixEnd - 1; j >= 0; i--, j--) {
      if (keyBytes[i] !== key[j]) return false;
    }
    return true;
  }
}

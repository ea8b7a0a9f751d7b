/**
 * Counts the groups of equal keys in a sorted source, for callers that handle all records alike and
 * need no group boundaries. Keys are compared in place. A key is copied only if the source will
 * overwrite its memory, which happens once per block.
 */

import { ByteCopier } from "../../../base/bytes/copy-bytes.ts";
import type { RecordSource } from "../record-source.ts";
import type { GroupEnd } from "./group.ts";

export class GroupCounter {
  /** The number of groups so far. */
  groups = 0;
  readonly #groupEnd: GroupEnd | undefined;
  /** The part of the last key that decides its group: bytes[start, end). */
  #bytes: Buffer = Buffer.alloc(0);
  #start = 0;
  #end = 0;
  #copier = new ByteCopier(Buffer.allocUnsafeSlow(256));

  constructor(groupEnd: GroupEnd | undefined) {
    this.#groupEnd = groupEnd;
  }

  /** Counts the current record of the source; true if it begins a new group. */
  note(source: RecordSource): boolean {
    const { keyBytes, keyStart, keyEnd } = source;
    const end = this.#groupEnd === undefined ? keyEnd : this.#groupEnd(keyBytes, keyStart, keyEnd);
    const isSame = source.sameKey || (this.groups > 0 && this.#isLast(keyBytes, keyStart, end));
    if (!isSame) this.groups++;
    if (source.staysValid) {
      this.#bytes = keyBytes;
      this.#start = keyStart;
      this.#end = end;
    } else {
      this.#copy(keyBytes, keyStart, end);
    }
    return !isSame;
  }

  #isLast(bytes: Buffer, start: number, end: number): boolean {
    if (end - start !== this.#end - this.#start) return false;
    const last = this.#bytes;
    // Starts with the last byte, because neighbouring keys in a sorted source often share their
    // first bytes.
    for (let i = end - 1, j = this.#end - 1; i >= start; i--, j--) {
      if (bytes[i] !== last[j]) return false;
    }
    return true;
  }

  #copy(bytes: Buffer, start: number, end: number): void {
    const length = end - start;
    if (this.#copier.target.length < length) {
      this.#copier = new ByteCopier(Buffer.allocUnsafeSlow(length * 2));
    }
    this.#copier.copy(bytes, start, end, 0);
    this.#bytes = this.#copier.target;
    this.#start = 0;
    this.#end = length;
  }
}

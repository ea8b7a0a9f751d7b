/**
 * The memberships of the log, each with the index from which it is in effect. A membership takes
 * effect when its entry is appended, committed or not (dissertation, 4.1). So it must be reverted
 * if that entry is truncated. And a snapshot must name the members at its index, not the current
 * ones.
 *
 * What always holds: there is at least one membership, indices increase, and at most one of them is
 * not committed (membership-change.ts ensures that).
 */

import { assert } from "../../../../base/assert.ts";
import type { LogIndex, MemberId } from "../../../../base/ids.ts";
import type { LogEntry, Membership, SnapshotMeta } from "../log/log-entry.ts";
import { decodeMembership, isMember } from "./membership.ts";

interface MembershipSince {
  readonly index: LogIndex;
  readonly membership: Membership;
}

export class MembershipHistory {
  #items: MembershipSince[];

  constructor(base: SnapshotMeta, entries: readonly LogEntry[]) {
    this.#items = [{ index: base.index, membership: base.membership }];
    for (const entry of entries) this.append(entry);
  }

  /** The membership in effect. */
  get current(): Membership {
    return this.#items.at(-1)!.membership;
  }

  /** The index of the entry that brought the current membership. */
  get currentIndex(): LogIndex {
    return this.#items.at(-1)!.index;
  }

  /** The membership before the current one, if it is still known. */
  get previous(): Membership | undefined {
    return this.#items.at(-2)?.membership;
  }

  /** Whether any known membership includes this member. */
  hasEverIncluded(member: MemberId): boolean {
    return this.#items.some(({ membership }) => isMember(membership, member));
  }

  /** Records the membership of an appended entry, if it has one. */
  append(entry: LogEntry): void {
    if (entry.kind !== "membership") return;
    const membership = decodeMembership(entry.data);
    assert(membership !== undefined, `the membership at index ${entry.index} can be decoded`);
    this.#items.push({ index: entry.index, membership });
  }

  /** Forgets the memberships of entries at and after `index`. */
  truncateFrom(index: LogIndex): void {
    while (this.#items.length > 1 && this.currentIndex >= index) this.#items.pop();
  }

  /** The membership at `index`, which must not be compacted. */
  at(index: LogIndex): Membership {
    const item = this.#items.findLast((each) => each.index <= index);
    assert(item !== undefined, `the membership at index ${index} is known`);
    return item.membership;
  }

  /** Forgets the memberships that were replaced before `index`. */
  compactTo(index: LogIndex): void {
    const first = this.#items.findLastIndex((each) => each.index <= index);
    if (first > 0) this.#items = this.#items.slice(first);
  }

  /** Starts again with the membership of a snapshot that another member sent. */
  restore(meta: SnapshotMeta): void {
    this.#items = [{ index: meta.index, membership: meta.membership }];
  }
}

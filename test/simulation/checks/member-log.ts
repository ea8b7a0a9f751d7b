/**
 * A copy of one member's log for the checks: as the member has requested it from its disk, or as
 * the disk has confirmed it.
 */

import { crc32 } from "node:zlib";
import type { MemberId, Term } from "../../../src/base/ids.ts";
import {
  type LogEntry,
  NO_TERM,
  type SnapshotMeta,
} from "../../../src/cluster/consensus/raft/log/log-entry.ts";
import { decodeMembership } from "../../../src/cluster/consensus/raft/membership/membership.ts";
import type { Persist } from "../../../src/cluster/consensus/raft/ready.ts";

/** The part of an entry that is compared. */
export interface EntryMark {
  readonly term: Term;
  /** The checksum of the entry's kind and data. */
  readonly checksum: number;
  /** The voters, if the entry is a membership. */
  readonly voters?: readonly MemberId[];
}

/** The changes that one write may make to a log. */
export type PersistRequest = Partial<Persist>;

export function markOf({ term, kind, data }: LogEntry): EntryMark {
  const mark = { term, checksum: crc32(data, crc32(kind)) };
  if (kind !== "membership") return mark;
  return { ...mark, voters: decodeMembership(data)?.voters ?? [] };
}

export class MemberLog {
  term: Term = NO_TERM;
  votedFor: number | undefined;
  /** The index before the first entry in the log. */
  baseIndex = 0;
  baseTerm: Term = NO_TERM;
  #baseVoters: readonly MemberId[] = [];
  /** Shared between copies. Only the first `#count` entries belong to this one. */
  #entries: EntryMark[] = [];
  #count = 0;
  /** The voters of the last membership in the log, committed or not. */
  voters: readonly MemberId[] = [];

  get lastIndex(): number {
    return this.baseIndex + this.#count;
  }

  get lastTerm(): Term {
    return this.at(this.lastIndex)?.term ?? this.baseTerm;
  }

  /** The entry at an index. Undefined if a snapshot covers it, or if it is not in the log. */
  at(index: number): EntryMark | undefined {
    return index <= this.lastIndex ? this.#entries[index - this.baseIndex - 1] : undefined;
  }

  /** Whether the log has an entry, or a snapshot that covers it. */
  holds(index: number, term: Term): boolean {
    return index <= this.baseIndex || this.at(index)?.term === term;
  }

  termAt(index: number): Term | undefined {
    return index === this.baseIndex ? this.baseTerm : this.at(index)?.term;
  }

  /** Applies the changes of one write. */
  take({ hardState, snapshot, truncateFrom, entries = [] }: PersistRequest): void {
    if (hardState !== undefined) {
      this.term = hardState.term;
      this.votedFor = hardState.votedFor;
    }
    if (snapshot !== undefined) this.rebase(snapshot.meta);
    if (truncateFrom !== undefined) this.#cutOff(truncateFrom);
    for (const entry of entries) this.#add(markOf(entry));
  }

  #cutOff(from: number): void {
    this.#count = Math.min(this.#count, from - this.baseIndex - 1);
    this.#entries = this.#entries.slice(0, this.#count);
    this.voters = this.#entries.findLast(({ voters }) => voters)?.voters ?? this.#baseVoters;
  }

  #add(mark: EntryMark): void {
    if (this.#entries.length > this.#count) this.#entries = this.#entries.slice(0, this.#count);
    this.#entries.push(mark);
    this.#count++;
    if (mark.voters !== undefined) this.voters = mark.voters;
  }

  /** A snapshot replaces all entries up to an index. The entries after it are removed. */
  rebase({ index, term, membership }: SnapshotMeta): void {
    this.#entries = [];
    this.#count = 0;
    this.#baseVoters = membership.voters;
    this.voters = membership.voters;
    this.baseIndex = index;
    this.baseTerm = term;
  }

  copy(): MemberLog {
    const copy = new MemberLog();
    copy.term = this.term;
    copy.votedFor = this.votedFor;
    copy.baseIndex = this.baseIndex;
    copy.baseTerm = this.baseTerm;
    copy.#baseVoters = this.#baseVoters;
    copy.#entries = this.#entries;
    copy.#count = this.#count;
    copy.voters = this.voters;
    return copy;
  }
}

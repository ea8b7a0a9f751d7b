/**
 * Checks the masters' logs in every run, whatever messages, disks and processes are lost (Raft,
 * figure 3). The check sees what each master writes to its disk, what the disk confirms, what is
 * sent and what is applied. It does not look into the masters.
 */

import { crc32 } from "node:zlib";
import type { MemberId, Term } from "../../../src/base/ids.ts";
import type { SnapshotMeta } from "../../../src/cluster/consensus/raft/log/log-entry.ts";
import type { Message } from "../../../src/cluster/consensus/raft/message.ts";
import type { RestoredState } from "../../../src/cluster/consensus/raft/options.ts";
import { kept } from "../../support/kept.ts";
import type { World } from "../world/world.ts";
import { type EntryMark, MemberLog, type PersistRequest } from "./member-log.ts";
import { Memberships } from "./memberships.ts";
import { nextLeaderWithout } from "./next-leaders.ts";
import { PreVotes } from "./pre-votes.ts";

/** What is known of one member. */
interface Watched {
  /** The log with all writes that the member has requested. */
  log: MemberLog;
  /**
   * The log with the writes that the disk has confirmed. Undefined if the member has lost its log.
   */
  durable: MemberLog | undefined;
  underWay: PersistRequest | undefined;
  /** A snapshot whose last bytes were the member's latest write. */
  whole: SnapshotMeta | undefined;
  /** The member has lost its log, and does not vote until it has recovered it. */
  isRecovering: boolean;
  appliedIndex: number;
  /** The checksum of the state that it encoded last. */
  encoded: number;
}

interface Committed extends EntryMark {
  /**
   * The term of the member that applied it first. The leader that committed it had this term or an
   * earlier one.
   */
  readonly knownInTerm: Term;
}

export class ConsensusCheck {
  readonly #world: World;
  /**
   * The voters by a member's present membership. A change counts as soon as a leader has it in its
   * log.
   */
  readonly #votersOf: (member: MemberId) => readonly MemberId[];
  /** Called once for each committed command, in the order of the log. */
  readonly #onCommitted: (command: Uint8Array) => void;
  readonly #members = new Map<MemberId, Watched>();
  readonly #memberships: Memberships;
  readonly #preVotes = new PreVotes();
  readonly #leaders = new Map<Term, MemberId>();
  readonly #candidates = new Map<Term, MemberId>();
  /** By index and term: the entry, and the term of the one before it. */
  readonly #entries = new Map<string, string>();
  /** By index and term: the members that have confirmed the entry. */
  readonly #holders = new Map<string, Set<MemberId>>();
  /** By index, from 1. */
  readonly #committed: Committed[] = [];
  /** By index: the checksums of the encoded states. */
  readonly #states = new Map<number, number>();

  constructor(
    world: World,
    voters: readonly MemberId[],
    votersOf: (member: MemberId) => readonly MemberId[],
    onCommitted: (command: Uint8Array) => void,
  ) {
    this.#world = world;
    this.#votersOf = votersOf;
    this.#memberships = new Memberships(voters);
    this.#onCommitted = onCommitted;
  }

  /** The highest index that any member has applied. */
  get committedIndex(): number {
    return this.#committed.length;
  }

  // What becomes of logs

  /**
   * A member has lost its disk, or found it damaged. Its earlier votes and confirmations no longer
   * count.
   */
  forgot(member: MemberId): void {
    this.#of(member).durable = undefined;
  }

  /** After a restart, all confirmed entries and votes are still there (Raft, figure 2). */
  restored(
    member: MemberId,
    { hardState, snapshot, entries }: RestoredState,
    isRecovering: boolean,
  ): void {
    const watched = this.#of(member);
    const { underWay } = watched;
    // The process may have died after the recovery had begun, and before it was confirmed.
    const durable = isRecovering && !watched.isRecovering ? undefined : watched.durable;
    const log = new MemberLog();
    log.take({ hardState });
    log.rebase(snapshot);
    log.take({ entries: entries.filter(({ index }) => index > snapshot.index) });
    if (durable !== undefined) this.#checkDurableData(member, durable, log, underWay);
    this.#members.set(member, {
      log,
      durable: log.copy(),
      underWay: undefined,
      whole: undefined,
      isRecovering,
      appliedIndex: snapshot.index,
      encoded: 0,
    });
    for (let i = log.baseIndex + 1; i <= log.lastIndex; i++) this.#holds(member, i, log.at(i)!);
  }

  #checkDurableData(
    member: MemberId,
    durable: MemberLog,
    log: MemberLog,
    underWay: PersistRequest | undefined,
  ): void {
    const isVoteKept =
      log.term > durable.term ||
      (log.term === durable.term && (durable.votedFor ?? log.votedFor) === log.votedFor);
    this.#expect(isVoteKept, () => `master ${member} has forgotten its vote`);
    const cutFrom = underWay?.snapshot === undefined ? underWay?.truncateFrom : 0;
    const last = Math.min(durable.lastIndex, (cutFrom ?? Number.POSITIVE_INFINITY) - 1);
    for (let i = Math.max(durable.baseIndex, log.baseIndex) + 1; i <= last; i++) {
      const isKept = log.at(i)?.checksum === durable.at(i)?.checksum;
      this.#expect(isKept, () => `master ${member} has lost entry ${i}, which its disk confirmed`);
    }
  }

  /** Log matching (5.3), by induction: an entry has one content and one predecessor. */
  persisting(member: MemberId, request: PersistRequest): void {
    const watched = this.#of(member);
    const { log } = watched;
    const { truncateFrom, entries = [], snapshot } = request;
    const { sometimes } = this.#world;
    if (truncateFrom !== undefined && truncateFrom <= log.lastIndex) {
      sometimes.saw("entries truncated");
      const committed = this.#committed[truncateFrom - 1];
      const isCommitted = committed !== undefined && log.at(truncateFrom)?.term === committed.term;
      this.#expect(!isCommitted, () => `master ${member} cuts off entry ${truncateFrom}`);
    }
    if (snapshot !== undefined) {
      sometimes.saw("snapshot installed");
      const others = [...this.#members.values()].filter((other) => other !== watched);
      const isBusy = others.some(({ underWay }) => (underWay?.entries ?? []).length > 0);
      if (isBusy) sometimes.saw("snapshot installed during appends");
    }
    if (request.recovered === true) sometimes.saw("recovery over");
    watched.underWay = request;
    log.take(request);
    const { whole } = watched;
    if (whole !== undefined && snapshot === undefined && log.lastIndex >= whole.index) {
      sometimes.saw("snapshot overtaken by its entries");
    }
    const chunk = request.chunks?.at(-1);
    watched.whole = chunk?.isLast === true ? chunk.snapshot.meta : undefined;
    for (const entry of entries) {
      this.#memberships.take(entry);
      const content = `${log.at(entry.index)?.checksum} after term ${log.termAt(entry.index - 1)}`;
      const key = `${entry.index}/${entry.term}`;
      const known = this.#entries.get(key) ?? content;
      this.#entries.set(key, content);
      this.#expect(known === content, () => `there are two entries ${key}: logs do not match`);
    }
  }

  persisted(member: MemberId): void {
    const watched = this.#of(member);
    const { underWay, log } = watched;
    watched.durable = log.copy();
    watched.underWay = undefined;
    if (underWay?.recovered === true) watched.isRecovering = false;
    for (const entry of underWay?.entries ?? []) this.#holds(member, entry.index, entry);
  }

  // What is said

  /** Persist before send (figure 2), and election safety (5.2). */
  sends(message: Message): void {
    const { from, term } = message;
    const durable = this.#of(from).durable;
    switch (message.type) {
      case "append":
      case "heartbeat":
      case "snapshot-chunk":
        return this.#claims(from, term);
      case "vote-request": {
        const other = this.#candidates.get(term);
        if (other !== undefined && other !== from) this.#world.sometimes.saw("two candidates");
        this.#candidates.set(term, from);
        if (!message.transfer) this.#wouldWin(from, term);
        return this.#expect(
          isDurable(durable, term, from),
          () => `master ${from} stands for election in term ${term} without a vote of its own`,
        );
      }
      case "pre-vote-response":
        return this.#preVotes.answers(message);
      case "vote-response":
        return this.#expect(
          !message.granted || isDurable(durable, term, message.to),
          () => `master ${from} gives a vote in term ${term} that is not on its disk`,
        );
      case "append-accepted":
        return this.#expect(
          message.matchIndex <= (durable?.lastIndex ?? 0),
          () => `master ${from} confirms entry ${message.matchIndex}, which is not on its disk`,
        );
    }
  }

  /** No member starts a term unless a majority would vote for it (9.6). */
  #wouldWin(member: MemberId, term: Term): void {
    const attempts = this.#preVotes.of(member);
    const { lastIndex } = this.#of(member).log;
    this.#expect(
      attempts.some((voters) => this.#haveMajority(member, lastIndex, voters)),
      () => `master ${member} begins term ${term}, and only ${[...attempts[0]!]} would vote for it`,
    );
  }

  /** A member acts as the leader of a term. */
  leads(member: MemberId, term: Term): void {
    this.#claims(member, term);
    this.#world.note("master", member, "leads", term);
  }

  #claims(member: MemberId, term: Term): void {
    const other = this.#leaders.get(term);
    if (other === member) return;
    this.#expect(other === undefined, () => `masters ${member} and ${other} lead term ${term}`);
    this.#leaders.set(term, member);
    this.#world.sometimes.saw("leader elected");
    this.#isComplete(member, term);
  }

  /** Leader completeness (5.4.3). */
  #isComplete(member: MemberId, term: Term): void {
    const { log } = this.#of(member);
    for (let i = log.baseIndex + 1; i <= this.#committed.length; i++) {
      const entry = this.#committed[i - 1]!;
      if (entry.knownInTerm >= term) continue;
      this.#expect(
        log.holds(i, entry.term),
        () => `master ${member} leads term ${term} without entry ${i}, which was committed before`,
      );
    }
  }

  // What is applied

  /** State machine safety (5.4.3): no member applies another entry at an index. */
  applies(member: MemberId, index: number, command: Uint8Array): void {
    const { log } = this.#of(member);
    this.#world.note("apply", member, index, command.length);
    this.#commitsUpTo(member, index, command);
    const checksum = crc32(command, crc32("command"));
    const isIt = log.at(index)?.checksum === checksum;
    this.#expect(isIt, () => `master ${member} applies at ${index} what is not in its log`);
  }

  #commitsUpTo(member: MemberId, index: number, command?: Uint8Array): void {
    const watched = this.#of(member);
    const { log } = watched;
    for (let i = watched.appliedIndex + 1; i <= index; i++) {
      const mark = log.at(i);
      if (mark === undefined) {
        return this.#expect(false, () => `master ${member} applies entry ${i}, which it has not`);
      }
      this.#commits(member, i, mark, log.term, i === index ? command : undefined);
    }
    watched.appliedIndex = Math.max(watched.appliedIndex, index);
  }

  #commits(
    member: MemberId,
    index: number,
    mark: EntryMark,
    knownInTerm: Term,
    command: Uint8Array | undefined,
  ): void {
    const known = this.#committed[index - 1];
    if (known !== undefined) {
      const isSame = known.term === mark.term && known.checksum === mark.checksum;
      return this.#expect(isSame, () => `master ${member} applies another entry at ${index}`);
    }
    const isNext = index === this.#committed.length + 1;
    this.#expect(isNext, () => `master ${member} applies ${index}, and nobody those before it`);
    this.#committed.push({ ...mark, knownInTerm });
    const holders = this.#holders.get(`${index}/${mark.term}`) ?? new Set();
    this.#expect(
      this.#haveMajority(member, index, holders),
      () =>
        `entry ${index} is applied, and only ${[...holders].join(", ")} have confirmed it (${this.#memberships})`,
    );
    this.#staysCommitted(index, mark.term);
    if (command !== undefined) this.#onCommitted(command);
  }

  /** Whether these members are a majority, by what this member can know of the voters. */
  #haveMajority(member: MemberId, index: number, members: ReadonlySet<MemberId>): boolean {
    const { log } = this.#of(member);
    const isInLog = (place: number, term: Term): boolean => {
      const committed = this.#committed[place - 1];
      return committed === undefined ? log.holds(place, term) : committed.term === term;
    };
    return this.#memberships.haveMajority(index, members, this.#votersOf(member), isInLog);
  }

  /** Every later leader has the entry (5.4), whoever is elected. */
  #staysCommitted(index: number, term: Term): void {
    const logs = new Map<MemberId, MemberLog>();
    for (const [member, { durable, isRecovering }] of this.#members) {
      if (durable !== undefined && !isRecovering) logs.set(member, durable);
    }
    const leader = nextLeaderWithout(logs, index, term);
    this.#expect(
      leader === undefined,
      () => `entry ${index} is applied, and master ${leader} could be elected without it`,
    );
  }

  // Snapshots

  /** A member has encoded its state for a snapshot. */
  encoded(member: MemberId, pieces: readonly Uint8Array[]): void {
    this.#of(member).encoded = checksumOf(pieces);
  }

  /** The state that the member encoded last is stored as the snapshot of an index. */
  stores(member: MemberId, { index, term }: SnapshotMeta): void {
    this.#world.sometimes.saw("snapshot made");
    const { encoded } = this.#of(member);
    // Entries without commands are applied too.
    this.#commitsUpTo(member, index);
    const known = this.#states.get(index) ?? encoded;
    this.#states.set(index, encoded);
    this.#expect(known === encoded, () => `two masters have other states after entry ${index}`);
    const committed = this.#committed[index - 1];
    const isCommitted = committed === undefined || committed.term === term;
    this.#expect(isCommitted, () => `master ${member} has a snapshot of another entry ${index}`);
  }

  /** A snapshot has replaced a member's state, which is encoded again to compare it. */
  decoded(member: MemberId, pieces: readonly Uint8Array[]): void {
    const watched = this.#of(member);
    const index = watched.log.baseIndex;
    watched.appliedIndex = index;
    const known = this.#states.get(index);
    this.#expect(
      known === checksumOf(pieces),
      () => `master ${member} makes another state of the snapshot of entry ${index}`,
    );
  }

  #of(member: MemberId): Watched {
    return kept(this.#members, member, () => ({
      log: new MemberLog(),
      durable: undefined,
      underWay: undefined,
      whole: undefined,
      isRecovering: false,
      appliedIndex: 0,
      encoded: 0,
    }));
  }

  #holds(member: MemberId, index: number, { term }: Pick<EntryMark, "term">): void {
    kept(this.#holders, `${index}/${term}`, () => new Set<MemberId>()).add(member);
  }

  #expect(condition: boolean, problem: () => string): void {
    this.#world.expect(condition, () => `Consensus is broken: ${problem()}.`);
  }
}

/**
 * Whether a member can no longer vote for anybody else in a term. It may have reached a later term.
 */
function isDurable(durable: MemberLog | undefined, term: Term, vote: MemberId): boolean {
  if (durable === undefined) return false;
  return durable.term > term || (durable.term === term && durable.votedFor === vote);
}

function checksumOf(pieces: readonly Uint8Array[]): number {
  return pieces.reduce((sum, piece) => crc32(piece, sum), 0);
}

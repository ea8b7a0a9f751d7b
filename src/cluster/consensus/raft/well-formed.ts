/**
 * Validates messages. A socket may deliver anything. A message that no correct member can have sent
 * is dropped here, so that the rules need not check its numbers again.
 */

import type { LogIndex, Term } from "../../../base/ids.ts";
import { MEMBER_ID_MAX, NUMBER_MAX } from "./limits.ts";
import type { LogEntry } from "./log/log-entry.ts";
import { decodeMembership, isMembership } from "./membership/membership.ts";
import type { Append, Message, SnapshotChunk } from "./message.ts";

/** Whether every field is within its bounds and fits the others. */
export function isWellFormed(message: Message): boolean {
  return (
    isId(message.from) &&
    isId(message.to) &&
    isCount(message.term) &&
    (message.term > 0 || !needsTerm(message)) &&
    hasValidBody(message)
  );
}

/**
 * Whether this message is only sent in terms above 0. In term 0, there is no leader and no
 * election.
 */
function needsTerm({ type }: Message): boolean {
  switch (type) {
    case "vote-request":
    case "append":
    case "heartbeat":
    case "snapshot-chunk":
    case "timeout-now":
      return true;
    default:
      return false;
  }
}

function hasValidBody(message: Message): boolean {
  switch (message.type) {
    case "pre-vote-request":
      return (
        isCount(message.attempt) && isLogPosition(message.lastIndex, message.lastTerm, message.term)
      );
    case "vote-request":
      return (
        isLogPosition(message.lastIndex, message.lastTerm, message.term) &&
        isRecovery(message.founder)
      );
    case "pre-vote-response":
      return isCount(message.attempt) && isRecovery(message.recovering);
    case "append":
      return isValidAppend(message);
    case "append-accepted":
      return isRecovery(message.recovering) && isCount(message.matchIndex);
    case "append-rejected":
      return (
        isRecovery(message.recovering) &&
        isCount(message.rejectedIndex) &&
        isLogPosition(message.hintIndex, message.hintTerm, message.term)
      );
    case "heartbeat":
      return (
        isCount(message.commitIndex) &&
        isCount(message.readRound) &&
        (message.recovery === undefined ||
          (isCount(message.recovery.id) && isCount(message.recovery.index)))
      );
    case "heartbeat-response":
      return (
        isRecovery(message.recovering) &&
        isCount(message.matchIndex) &&
        isCount(message.readRound) &&
        isRecovery(message.recoveryId)
      );
    case "snapshot-chunk":
      return isValidChunk(message);
    case "snapshot-progress":
      return isRecovery(message.recovering) && isCount(message.receivedBytes);
    case "read-request":
      return isCount(message.requestId);
    case "read-response":
      return (
        isCount(message.requestId) &&
        (message.readIndex === undefined || isCount(message.readIndex))
      );
    case "vote-response":
    case "newer-term":
    case "timeout-now":
      return true;
    default:
      // A type that this version does not know.
      return false;
  }
}

function isValidAppend({ prevIndex, prevTerm, entries, commitIndex, term }: Append): boolean {
  if (!isLogPosition(prevIndex, prevTerm, term) || !isCount(commitIndex)) return false;
  let lastTerm = prevTerm;
  return entries.every((entry, i) => {
    const follows = entry.index === prevIndex + 1 + i && entry.term >= lastTerm;
    lastTerm = entry.term;
    return follows && isLogPosition(entry.index, entry.term, term) && isValidEntry(entry);
  });
}

function isValidEntry({ kind, data }: LogEntry): boolean {
  if (kind === "membership") return decodeMembership(data) !== undefined;
  return kind === "command" || kind === "no-op";
}

function isValidChunk({ snapshot, offset, data, term }: SnapshotChunk): boolean {
  const { meta, sizeBytes, checksum } = snapshot;
  return (
    isLogPosition(meta.index, meta.term, term) &&
    meta.index > 0 &&
    isMembership(meta.membership) &&
    isCount(sizeBytes) &&
    sizeBytes > 0 &&
    isCount(checksum) &&
    isCount(offset) &&
    offset + data.length <= sizeBytes
  );
}

/**
 * Whether an index and a term are a possible log position: both positive, or both 0. No entry has a
 * term higher than the sender's current one.
 */
function isLogPosition(index: LogIndex, term: Term, currentTerm: Term): boolean {
  return isCount(index) && isCount(term) && term <= currentTerm && index > 0 === term > 0;
}

function isRecovery(id: number | undefined): boolean {
  return id === undefined || isCount(id);
}

function isId(id: number): boolean {
  return Number.isInteger(id) && id >= 1 && id <= MEMBER_ID_MAX;
}

function isCount(number: number): boolean {
  return Number.isInteger(number) && number >= 0 && number <= NUMBER_MAX;
}

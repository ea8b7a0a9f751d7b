/**
 * Queues the leader's commands for the log. All commands that are proposed during an append wait
 * for the next append, so that one disk write serves many.
 */

import { SheafError } from "../../../base/error.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { RAFT_LIMITS_DEFAULT } from "../../consensus/raft/limits.ts";
import type { ClusterCommand, TimedCommand } from "../state/cluster-command.ts";
import { encodeCommand } from "../state/command-codec.ts";
import type { LeaderClock } from "./leader-context.ts";

/** The log that a leader appends commands to. */
export interface CommandLog {
  /**
   * Appends commands in this order. Resolves when they are committed and applied. Rejects with
   * `NOT_LEADER` if this master no longer leads. The log may contain the commands even then, but
   * only the next leader knows.
   */
  append(commands: readonly Uint8Array[]): Promise<void>;
}

export interface CommandQueueOptions {
  readonly log: CommandLog;
  /** Each command gets its time from this clock. */
  readonly clock: Pick<LeaderClock, "wallMs">;
  /** Called after each append, when its commands have been applied. */
  readonly settled: () => void;
  /** An error after which the leader cannot continue. */
  readonly onBug: (thrown: unknown) => void;
}

interface QueuedCommand {
  readonly command: Uint8Array;
  readonly applied: () => void;
  readonly lost: () => void;
}

export class CommandQueue {
  readonly #options: CommandQueueOptions;
  #waiting: QueuedCommand[] = [];
  #appending: readonly QueuedCommand[] = [];
  #isClosed = false;

  constructor(options: CommandQueueOptions) {
    this.#options = options;
  }

  /** Whether commands are queued or being appended. If so, the state is about to change. */
  get isBusy(): boolean {
    return this.#appending.length > 0 || this.#waiting.length > 0;
  }

  /**
   * Appends a command. `applied` is not called if the leader closes before the command is applied.
   * Throws `LIMIT_REACHED` for a command that is too large.
   */
  propose(command: ClusterCommand, applied: () => void = () => {}): void {
    this.#push({ command: this.#encode(command), applied, lost: () => {} });
  }

  /**
   * Appends a command, and resolves when it has been applied. Rejects with `NOT_LEADER`, and with
   * `LIMIT_REACHED`.
   */
  commit(command: ClusterCommand): Promise<void> {
    return new Promise((resolve, reject) => {
      const lost = (): void => reject(notLeadingError());
      this.#push({ command: this.#encode(command), applied: resolve, lost });
    });
  }

  /**
   * Rejects all pending `commit` calls. Commands that are being appended may still be committed.
   */
  close(): void {
    this.#isClosed = true;
    const waiting = [...this.#appending, ...this.#waiting];
    this.#appending = [];
    this.#waiting = [];
    for (const { lost } of waiting) lost();
  }

  #encode(command: ClusterCommand): Uint8Array {
    const timeMs = this.#options.clock.wallMs();
    return encodeWithinLimit({ timeMs, ...command });
  }

  #push(waiting: QueuedCommand): void {
    if (this.#isClosed) return waiting.lost();
    this.#waiting.push(waiting);
    if (this.#waiting.length === 1) queueMicrotask(() => void this.#append());
  }

  async #append(): Promise<void> {
    const { log, settled, onBug } = this.#options;
    if (this.#appending.length > 0) return;
    try {
      while (this.#waiting.length > 0) {
        const batch = this.#waiting;
        this.#appending = batch;
        this.#waiting = [];
        await log.append(batch.map(({ command }) => command));
        if (this.#isClosed) return;
        this.#appending = [];
        for (const { applied } of batch) applied();
        settled();
      }
    } catch (thrown) {
      // After the leader has closed, its log may be closed too.
      if (this.#isClosed) return;
      if (!(thrown instanceof SheafError) || thrown.code !== "NOT_LEADER") onBug(thrown);
      this.close();
    }
  }
}

/** Encodes a command. Throws `LIMIT_REACHED` if it does not fit an entry of the log. */
function encodeWithinLimit(command: TimedCommand): Uint8Array {
  const bytes = encodeCommand(command);
  const { proposalBytesMax } = RAFT_LIMITS_DEFAULT;
  if (bytes.length <= proposalBytesMax) return bytes;
  throw new SheafError(
    "LIMIT_REACHED",
    `Cannot put a command into the log of the masters: it takes ${sizeInWords(bytes.length)}, ` +
      `and ${sizeInWords(proposalBytesMax)} is the limit.`,
    { data: { command: command.type } },
  );
}

function notLeadingError(): SheafError {
  return new SheafError("NOT_LEADER", "This master is no longer the leader.");
}

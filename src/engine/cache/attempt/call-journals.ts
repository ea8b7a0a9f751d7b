/**
 * Keeps the results of an attempt's slow calls every few seconds, and finds those of earlier runs.
 * A call is known by its function and its argument. So it is found again although the input has
 * grown, or the other functions of its step have changed.
 *
 * The calls for one stretch of one file share an entry, in which each write adds a value.
 */

import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { deserialize, serialize } from "node:v8";
import type { RecordOrigin } from "../../../api/results/failure.ts";
import { messageOf } from "../../../base/error.ts";
import { MIB } from "../../../base/limits.ts";
import { localZone } from "../../../base/local-zone.ts";
import { monotonicMs } from "../../../base/monotonic-ms.ts";
import type { CallJournal, CallOutcome, JournalCall } from "../../task/call-journal.ts";
import { digestOf } from "../digest.ts";
import { changedFile, type Reads } from "../reads.ts";
import type { Entries } from "../store/entries.ts";
import type { Ticket } from "../ticket.ts";
import type { TaskReads } from "./task-reads.ts";

const WRITE_INTERVAL_MS = 5000;
const UNWRITTEN_BYTES_MAX = 4 * MIB;
/** A stretch has the records that begin within this many offsets. */
const STRETCH_OFFSETS = 4 * MIB;
/** How much of the journal is in memory: stretches, calls of each, and bytes of outcomes. */
const STRETCHES_MAX = 4;
const STRETCH_CALLS_MAX = 1_000_000;
const LOADED_BYTES_MAX = 32 * MIB;

/** Outcomes as bytes, by the digests of their arguments. */
type Outcomes = Map<string, Uint8Array>;

/** A value of an entry. */
interface Written {
  readonly outcomes: Outcomes;
  readonly files: Reads["files"];
}

const UNKNOWN: JournalCall = { earlier: undefined, note: () => undefined };

export class CallJournals {
  /** How many calls were found. */
  taken = 0;
  isUsed = false;
  /** Why calls were not kept. */
  trouble: string | undefined;
  readonly #entries: Entries;
  readonly #ticket: Ticket;
  readonly #reads: TaskReads;
  /** For each stretch, the name of the value that has each call. */
  readonly #stretches = new Map<string, Promise<Map<string, string>>>();
  readonly #loaded = new Map<string, Promise<Outcomes | undefined>>();
  #loadedBytes = 0;
  #unwritten = new Map<string, Outcomes>();
  #unwrittenBytes = 0;
  #writtenBytes = 0;
  #writtenMs = monotonicMs();
  #timer: NodeJS.Timeout | undefined;
  #writing: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(entries: Entries, ticket: Ticket, reads: TaskReads) {
    this.#reads = reads;
    this.#entries = entries;
    this.#ticket = ticket;
  }

  /** `name` is a name of `Ticket.calls`. */
  readonly of = (name: string): CallJournal | undefined => {
    this.isUsed = true;
    const planned = this.#ticket.calls[name];
    if (planned === undefined) return undefined;
    // See `KeptTask.zone`.
    const key = digestOf(planned, localZone());
    const { keyFields } = this.#ticket;
    if (keyFields === undefined) return (origin, argument) => this.#find(key, origin, argument);
    // A record is then found again although it has moved.
    return (origin, argument) => {
      const [position, value] = argument as [Record<string, unknown> | undefined, unknown];
      return this.#find(key, origin, [keyFields.map((field) => position?.[field]), value]);
    };
  };

  /** Writes what is left. It never rejects. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#write();
    await this.#writing;
  }

  async #find(key: string, origin: RecordOrigin, argument: unknown): Promise<JournalCall> {
    const bytes = this.#bytesOf(argument);
    if (bytes === undefined) return UNKNOWN;
    const call = createHash("sha256").update(bytes).digest().toString("latin1", 0, 20);
    const stretch = digestOf(key, origin.file, Math.floor(origin.offset / STRETCH_OFFSETS));
    const name = (await this.#callsIn(stretch)).get(call);
    const kept = name === undefined ? undefined : (await this.#load(stretch, name))?.get(call);
    if (kept !== undefined) this.taken++;
    const earlier = kept && (deserialize(Buffer.from(kept)) as CallOutcome);
    return { earlier, note: (outcome) => this.#note(stretch, call, outcome) };
  }

  /** Undefined unless the value comes back as it is, which an instance of a class does not. */
  #bytesOf(value: unknown): Buffer | undefined {
    try {
      const bytes = serialize(value);
      if (isDeepStrictEqual(deserialize(bytes), value)) return bytes;
    } catch {
      // It has a function.
    }
    this.trouble ??= "some slow calls take or return more than plain data";
    return undefined;
  }

  #callsIn(stretch: string): Promise<Map<string, string>> {
    if (!this.#stretches.has(stretch)) {
      if (this.#stretches.size >= STRETCHES_MAX)
        this.#stretches.delete(this.#stretches.keys().next().value!);
      this.#stretches.set(stretch, this.#index(stretch));
    }
    return this.#stretches.get(stretch)!;
  }

  /** Of several outcomes of a call, the newest counts, because it may be that of `--recompute`. */
  async #index(stretch: string): Promise<Map<string, string>> {
    const calls = new Map<string, string>();
    if (this.#ticket.recompute) return calls;
    const names = await this.#entries.place.namesIn(stretch).catch(() => []);
    for (const name of names.sort().reverse()) {
      for (const call of (await this.#load(stretch, name))?.keys() ?? [])
        if (!calls.has(call)) calls.set(call, name);
      if (calls.size > STRETCH_CALLS_MAX) break;
    }
    return calls;
  }

  #load(stretch: string, name: string): Promise<Outcomes | undefined> {
    if (this.#loaded.has(name)) return this.#loaded.get(name)!;
    if (this.#loadedBytes > LOADED_BYTES_MAX) {
      this.#loaded.clear();
      this.#loadedBytes = 0;
    }
    const loading = this.#entries.read<Written>(stretch, name).then((entry) => {
      if (entry === undefined || changedFile(entry.value.files) !== undefined) return undefined;
      this.#reads.adopt(entry.value.files);
      for (const { length } of entry.value.outcomes.values()) this.#loadedBytes += length;
      return entry.value.outcomes;
    });
    this.#loaded.set(name, loading);
    return loading;
  }

  #note(stretch: string, call: string, outcome: CallOutcome): void {
    const bytes = this.#isClosed ? undefined : this.#bytesOf(outcome);
    if (bytes === undefined) return;
    this.#unwritten.set(stretch, (this.#unwritten.get(stretch) ?? new Map()).set(call, bytes));
    this.#unwrittenBytes += bytes.length + call.length;
    // Calls that compute, and never wait, leave no turn to a timer.
    const isDue = monotonicMs() - this.#writtenMs > WRITE_INTERVAL_MS;
    if (isDue || this.#unwrittenBytes > UNWRITTEN_BYTES_MAX) this.#write();
    else this.#timer ??= setTimeout(() => this.#write(), WRITE_INTERVAL_MS);
  }

  #write(): void {
    clearTimeout(this.#timer);
    const [unwritten, bytes] = [this.#unwritten, this.#unwrittenBytes];
    [this.#timer, this.#unwritten, this.#unwrittenBytes] = [undefined, new Map(), 0];
    this.#writtenBytes += bytes;
    this.#writtenMs = monotonicMs();
    if (bytes === 0) return;
    const { files, volatile } = this.#reads.current;
    if (volatile !== undefined) {
      this.trouble = `${volatile}, so slow calls are made again in each run; dependsOn({ version }) keeps them`;
      return;
    }
    this.#writing = this.#writing.then(async () => {
      try {
        if (this.#writtenBytes > this.#ticket.limitBytes)
          throw new Error("slow calls return more than fits (--cache-size)");
        if (bytes > this.#entries.place.roomBytes()) throw new Error("its disk is too full");
        for (const [stretch, outcomes] of unwritten)
          await this.#entries.add(stretch, { outcomes, files } satisfies Written);
      } catch (error) {
        this.trouble = messageOf(error);
      }
    });
  }
}

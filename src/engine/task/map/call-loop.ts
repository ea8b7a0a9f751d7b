/**
 * The loop of a map attempt whose `map` waits for servers: it calls map for several records at a
 * time, and retries after an error. The output of a call is buffered until all earlier records are
 * done.
 *
 * What always holds: the map output gets the records in the order of the input. The thread that
 * watches the attempt (the *watcher*) sees the first unfinished record. So it detects a call that
 * never returns, and can report that call's record.
 */

import { setTimeout } from "node:timers/promises";
import type { CallSettings } from "../../../api/calls.ts";
import type { ErasedDefinition } from "../../../api/job.ts";
import { keepRecord } from "../../../api/keep-record.ts";
import type { RecordOrigin } from "../../../api/results/failure.ts";
import type { PartitionOf } from "../../shuffle/partition-of.ts";
import type { AttemptContext } from "../attempt-context.ts";
import type { CallJournal } from "../call-journal.ts";
import { CallRate } from "../call-rate.ts";
import { EmitGate } from "../emit/emit-gate.ts";
import { type EmitFactory, emitFactory } from "../emit/emitter.ts";
import type { RecordSink } from "../emit/record-sink.ts";
import {
  FinalFailure,
  isCausedByRecord,
  originOf,
  SharedFailure,
  UndecodableRecord,
} from "../record-failure.ts";
import type { MapTaskSpec } from "../task-spec.ts";
import { DoneBytes } from "./done-bytes.ts";
import { HeldRecords, type HeldState } from "./held-records.ts";
import type { MapLoopParts } from "./map-loop.ts";
import { callAgain } from "./retry-wait.ts";
import { RecordSaver } from "./saved-record.ts";

/** At most `concurrency` times this many records are running, or waiting for an earlier record. */
const WINDOW_PER_CALL = 16;
/** No further call begins while the pending records and their output take more bytes than this. */
const WINDOW_BYTES_MAX = 64 * 1024 * 1024;
/** How often the attempt reports progress while it waits before a call. */
const ALIVE_MS = 1000;
/** How many bytes of a record are kept for `_bad/`. */
const CONTENT_BYTES_MAX = 1024 * 1024;

/** A pending record: it was read, but its output and counts are not applied yet. */
interface Call {
  readonly ordinal: number;
  readonly origin: RecordOrigin;
  /** Input bytes before this record. */
  readonly bytesBefore: number;
  readonly content: Uint8Array | undefined;
  readonly buffer: EmitBuffer;
  state: "running" | "done" | "failed";
  /** How often map was called for it. */
  calls: number;
  error?: unknown;
  context?: AttemptContext;
  gate?: EmitGate;
}

/** The buffer for a call's output. A later call reuses it. */
interface EmitBuffer {
  readonly held: HeldRecords;
  readonly emitThrough: EmitFactory;
}

/** The dependencies of this loop, in addition to the common `MapLoopParts`. */
export interface CallLoopParts extends Omit<MapLoopParts, "map" | "emitThrough" | "start"> {
  readonly job: ErasedDefinition;
  readonly calls: CallSettings;
  readonly spec: MapTaskSpec;
  readonly sink: RecordSink;
  readonly journal?: CallJournal | undefined;
  readonly partitionOf: PartitionOf | undefined;
}

export class CallLoop {
  /** How many records were read, including records that could not be decoded. */
  records = 0;
  readonly #parts: CallLoopParts;
  readonly #done: DoneBytes;
  /** In the order of the input. */
  readonly #calls: Call[] = [];
  readonly #freeBuffers: EmitBuffer[] = [];
  readonly #ended = new AbortController();
  #running = 0;
  #heldBytes = 0;
  readonly #rate: CallRate;
  readonly #saver: RecordSaver;
  #wake: () => void = () => undefined;

  constructor(parts: CallLoopParts) {
    this.#parts = parts;
    this.#saver = new RecordSaver(parts.calls.retries > 0);
    this.#rate = new CallRate(parts.spec, parts.spec.step, parts.calls.perSecond);
    this.#done = new DoneBytes(parts.reader, parts.split);
  }

  /** Input bytes of the records that are done. */
  get bytes(): number {
    return this.#calls[0]?.bytesBefore ?? this.#done.count;
  }

  async run(): Promise<void> {
    const { reader, progress } = this.#parts;
    await progress.follow(
      () => this.bytes,
      async () => {
        try {
          do {
            await this.#waitUntilAllowed();
            while (this.#beginNext()) await this.#waitUntilAllowed();
          } while (await reader.fill());
          while (this.#calls.length > 0) await this.#waitForChange();
          this.#done.finish();
        } finally {
          this.#abandon();
        }
      },
    );
  }

  /** Waits until another call may begin. Throws for the first record that has failed. */
  async #waitUntilAllowed(): Promise<void> {
    const { concurrency } = this.#parts.calls;
    const { pacer } = this.#parts.progress;
    if (pacer?.isDue()) await pacer.pause();
    this.#applyFinished();
    while (
      this.#running >= concurrency ||
      this.#calls.length >= concurrency * WINDOW_PER_CALL ||
      (this.#calls.length > 0 && this.#heldBytes + this.#done.count - this.bytes > WINDOW_BYTES_MAX)
    ) {
      await this.#waitForChange();
    }
  }

  async #waitForChange(): Promise<void> {
    if (this.#calls[0]?.state === "running") {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    this.#applyFinished();
  }

  /** Reads a record and calls map for it; false if more bytes are needed. */
  #beginNext(): boolean {
    const { reader, guard, split } = this.#parts;
    const ordinal = this.records;
    let failure: { readonly error: unknown } | undefined;
    try {
      if (!reader.next()) return false;
    } catch (error) {
      if (!isCausedByRecord(error)) throw error;
      failure = { error };
    }
    this.records++;
    const call: Call = {
      ordinal,
      origin: originOf(reader, split, ordinal),
      bytesBefore: this.#done.count,
      content: guard.isActive ? reader.content(CONTENT_BYTES_MAX) : undefined,
      buffer: this.#freeBuffers.pop() ?? this.#newBuffer(),
      state: "running",
      calls: 0,
    };
    this.#calls.push(call);
    if (this.#calls.length === 1) this.#parts.progress.begin(ordinal);
    if (failure !== undefined) {
      const { error } = failure;
      this.#end(call, "failed", new UndecodableRecord(call.origin, error));
    } else if (guard.fatalErrorOf(ordinal) !== undefined) {
      this.#end(call, "failed");
    } else {
      this.#running++;
      void this.#call(call, keepRecord(reader.key), keepRecord(reader.value));
    }
    return true;
  }

  #newBuffer(): EmitBuffer {
    const { job, spec, partitionOf } = this.#parts;
    const held = new HeldRecords({
      memoryBytes: spec.memoryBytes,
      partitionOf,
      advice:
        'until the records before it are done, as "calls" asks for. Emit less for one record.',
    });
    return { held, emitThrough: emitFactory(job, held) };
  }

  /** Calls map until it succeeds, or until another call would not help. It never rejects. */
  async #call(call: Call, key: unknown, value: unknown): Promise<void> {
    const { job, calls, progress, context, journal } = this.#parts;
    const saved = this.#saver.save(value);
    const callOnce = async (): Promise<void> => {
      await this.#pause(call, this.#rate.reserve());
      call.buffer.held.clear();
      call.calls++;
      call.gate = new EmitGate("map", progress);
      const own = context.forRecord();
      call.context = own;
      const emit = call.buffer.emitThrough(call.gate);
      await call.gate.during(() => job.map(key, call.calls === 1 ? value : saved(), emit, own));
    };
    try {
      const known = journal && (await journal(call.origin, [key, value]));
      if (known?.earlier === undefined) {
        await callAgain(calls.retries, callOnce, (ms) => this.#pause(call, ms));
        known?.note({ value: call.buffer.held.state, counts: call.context!.counters().user });
      } else {
        call.buffer.held.state = known.earlier.value as HeldState;
        call.context = context.forRecord(known.earlier.counts);
      }
      this.#end(call, "done");
    } catch (error) {
      this.#end(call, "failed", error);
    }
    this.#running--;
    this.#wake();
  }

  #end(call: Call, state: "done" | "failed", error?: unknown): void {
    call.state = state;
    call.error = error;
    this.#heldBytes += call.buffer.held.sizeBytes;
  }

  /**
   * Waits before a call. The watcher sees only the first record, so that record reports progress
   * meanwhile: an intended wait must not count as a stalled attempt.
   */
  async #pause(call: Call, ms: number): Promise<void> {
    const { signal } = this.#ended;
    for (let leftMs = ms; leftMs > 0; leftMs -= ALIVE_MS) {
      await setTimeout(Math.min(leftMs, ALIVE_MS), undefined, { signal });
      if (this.#calls[0] === call) this.#parts.progress.showAlive();
    }
    signal.throwIfAborted();
  }

  /** Applies the output and counts of finished records, up to the first record that still runs. */
  #applyFinished(): void {
    const { progress } = this.#parts;
    for (let call = this.#calls[0]; call !== undefined && call.state !== "running";) {
      this.#apply(call);
      this.#heldBytes -= call.buffer.held.sizeBytes;
      call.buffer.held.clear();
      this.#freeBuffers.push(call.buffer);
      this.#calls.shift();
      call = this.#calls[0];
      if (call !== undefined) progress.begin(call.ordinal);
    }
  }

  #apply(call: Call): void {
    const { sink, context, guard } = this.#parts;
    const { ordinal, origin, error, content } = call;
    if (call.state === "done") {
      context.absorb(call.context!);
      call.buffer.held.releaseTo(sink);
      return;
    }
    const contentOf = (bytesMax: number) =>
      content === undefined || content.length > bytesMax ? undefined : content;
    const knownError = guard.fatalErrorOf(ordinal);
    if (knownError !== undefined) {
      guard.skip(origin, knownError, contentOf);
    } else if (!guard.isActive) {
      if (!isCausedByRecord(error) || error instanceof UndecodableRecord) throw error;
      throw new FinalFailure(origin, error, call.calls);
    } else {
      guard.skipFailed(origin, error instanceof UndecodableRecord ? error.cause : error, contentOf);
    }
  }

  /**
   * After a failure, calls may still run. Their output is dropped, and must not count as a late
   * `emit`.
   */
  #abandon(): void {
    const reason = new SharedFailure(new Error("The attempt has ended."));
    this.#ended.abort(reason);
    for (const { gate, state } of this.#calls) if (state === "running") gate?.note(reason);
  }
}

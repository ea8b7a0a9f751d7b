/**
 * Encodes the cluster's state as a snapshot, in pieces. It consists of frames, as the scheduler's
 * own snapshot does, which is embedded at the end.
 *
 *     head        the format, and the addresses of masters as JSON
 *     job         a job without its events, as MessagePack
 *     events      some events of that job, as MessagePack
 *     scheduler   a piece of the scheduler's snapshot
 *     end         the end of the snapshot
 */

import { Packr } from "msgpackr/pack";
import { assert } from "../../../base/assert.ts";
import { packNamed, unpackNamed } from "../../../base/bytes/packed-names.ts";
import { SheafError } from "../../../base/error.ts";
import type { MemberId } from "../../../base/ids.ts";
import { StateDecoder } from "../../../engine/scheduler/snapshot/decode-state.ts";
import { encodeState } from "../../../engine/scheduler/snapshot/encode-state.ts";
import {
  FrameCutter,
  type FrameReader,
  FrameWriter,
} from "../../../engine/scheduler/snapshot/frame.ts";
import type { ResultCodec } from "../../../engine/scheduler/snapshot/result-codec.ts";
import type { NumberedEvent } from "../../rpc/wire/event.ts";
import {
  type ClusterJob,
  type ClusterState,
  type CurrentStep,
  emptyClusterState,
} from "./cluster-state.ts";
import { keepResult, type PackedResult, resultBytes } from "./task-result.ts";

/** The version of the format. A reader refuses any other. */
const FORMAT = 1;
const FRAME = { head: 1, job: 2, events: 3, scheduler: 4, end: 5 } as const;
/** The approximate size of a piece. */
const PIECE_BYTES = 64 * 1024;
const EVENTS_PER_FRAME = 32;

const packr = new Packr({ useRecords: false, copyBuffers: true });

/** A job in a snapshot. Masters of all versions find its first running step in `current`. */
interface StoredJob extends Omit<ClusterJob, "events" | "running"> {
  readonly current: CurrentStep | undefined;
  readonly others?: readonly CurrentStep[];
}

const RESULTS: ResultCodec = {
  encode: (result) => resultBytes(result as PackedResult),
  decode: keepResult,
};

/** The state, in pieces of about 64 KiB. No command may be applied until all pieces are taken. */
export function* encodeCluster(state: ClusterState): Generator<Uint8Array, undefined> {
  const frames = new FrameWriter();
  frames.begin(FRAME.head);
  frames.count(FORMAT);
  frames.json([...state.members]);
  frames.end();
  for (const { events, running, ...job } of state.jobs.values()) {
    const [current, ...others] = running;
    const stored: StoredJob = { ...job, current, ...(others.length > 0 && { others }) };
    writePacked(frames, FRAME.job, stored);
    for (let i = 0; i < events.length; i += EVENTS_PER_FRAME) {
      writePacked(frames, FRAME.events, events.slice(i, i + EVENTS_PER_FRAME));
      if (frames.sizeBytes >= PIECE_BYTES) yield frames.take();
    }
    if (frames.sizeBytes >= PIECE_BYTES) yield frames.take();
  }
  for (const piece of encodeState(state.scheduler, RESULTS)) {
    frames.begin(FRAME.scheduler);
    frames.bytes(piece);
    frames.end();
    yield frames.take();
  }
  frames.begin(FRAME.end);
  frames.end();
  yield frames.take();
}

function writePacked(frames: FrameWriter, kind: number, value: unknown): void {
  frames.begin(kind);
  frames.bytes(packNamed(packr, value));
  frames.end();
}

/** Decodes a snapshot. The pieces may be cut anywhere. */
export class ClusterDecoder {
  readonly #state = emptyClusterState();
  readonly #frames = new FrameCutter();
  readonly #scheduler = new StateDecoder(RESULTS);
  #job: ClusterJob | undefined;
  #isComplete = false;

  push(piece: Uint8Array): void {
    for (const frame of this.#frames.push(piece)) this.#take(frame);
  }

  /** The decoded state, after the last piece. */
  finish(): ClusterState {
    assert(this.#isComplete, "a snapshot is complete");
    return { ...this.#state, scheduler: this.#scheduler.finish() };
  }

  #take(frame: FrameReader): void {
    switch (frame.kind) {
      case FRAME.head:
        checkFormat(frame.count());
        for (const [member, address] of frame.json() as [MemberId, string][]) {
          this.#state.members.set(member, address);
        }
        return;
      case FRAME.job: {
        const { current, others = [], ...job } = unpackNamed(packr, frame.bytes()) as StoredJob;
        this.#job = { ...job, running: current ? [current, ...others] : [], events: [] };
        this.#state.jobs.set(job.id, this.#job);
        this.#state.submissions.set(job.submission, job.id);
        return;
      }
      case FRAME.events: {
        assert(this.#job !== undefined, "a snapshot contains a job before its events");
        this.#job.events.push(...(unpackNamed(packr, frame.bytes()) as NumberedEvent[]));
        return;
      }
      case FRAME.scheduler:
        return this.#scheduler.push(frame.bytes());
      case FRAME.end:
        this.#isComplete = true;
        return;
      default:
        assert(false, "the type of a snapshot's frame is known");
    }
  }
}

function checkFormat(format: number): void {
  if (format === FORMAT) return;
  throw new SheafError(
    "DATA_MISMATCH",
    `Cannot read the snapshot of the cluster: it has format ${format}, and this version of Sheaf ` +
      `reads ${FORMAT}. Use the version that wrote it.`,
  );
}

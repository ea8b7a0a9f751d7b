/**
 * The request for a region (one partition of a map output), and the chunks of the answer.
 */

import type { AttemptNumber, Incarnation, TaskIndex } from "../../../base/ids.ts";
import { writeVarint } from "../../../engine/shuffle/run-file/run-format.ts";
import {
  FetchRegionRequest,
  FetchRegionResponse,
  type FollowingRegion as WireFollowingRegion,
} from "../generated/sheaf/v1/region.ts";
import { LIST_ITEMS_MAX } from "../limits.ts";
import {
  type AnyAttemptRef,
  attemptFromWire,
  attemptNumberFromWire,
  attemptToWire,
  incarnationFromWire,
  partitionFromWire,
  taskFromWire,
} from "./attempt.ts";
import { chunkFromWire } from "./bundle.ts";
import { count, invalid, list } from "./checks.ts";
import { type MessageCodec, messageCodec } from "./message-codec.ts";

/** Identifies regions of one partition on a worker's disk, by ids only. */
export interface RegionRequest {
  /** The incarnation of the worker that has the region. */
  readonly incarnation: Incarnation;
  /** The map attempt that wrote it. */
  readonly producer: AnyAttemptRef;
  readonly partition: number;
  /** The length of the region, as the leader reported it. */
  readonly lengthBytes: number;
  /** The first byte to send; less than the length. */
  readonly offsetBytes: number;
  /** The regions to send after the first. The server may leave out some at the end. */
  readonly more?: readonly FollowingRegion[];
}

/** A region of the same job, phase and partition as the first region. */
export interface FollowingRegion {
  readonly task: TaskIndex;
  readonly attempt: AttemptNumber;
  readonly lengthBytes: number;
}

/** The length of the complete answer to a request. */
export function requestedBytes({ lengthBytes, offsetBytes, more = [] }: RegionRequest): number {
  return more.reduce((sum, region) => sum + region.lengthBytes, lengthBytes - offsetBytes);
}

export const regionRequestCodec = messageCodec<RegionRequest, FetchRegionRequest>(
  FetchRegionRequest,
  ({ producer, more = [], ...rest }) => ({
    ...rest,
    producer: attemptToWire(producer),
    more: more as FollowingRegion[],
  }),
  (wire) => {
    const producer = attemptFromWire("producer", wire.producer);
    if (producer.phase === "sample") throw invalid("producer", "is a sample, which has no regions");
    return {
      incarnation: incarnationFromWire("incarnation", wire.incarnation),
      producer,
      partition: partitionFromWire("partition", wire.partition),
      lengthBytes: count("length_bytes", wire.lengthBytes, Number.MAX_SAFE_INTEGER, 1),
      offsetBytes: count("offset_bytes", wire.offsetBytes, wire.lengthBytes - 1),
      more: list("more", wire.more, LIST_ITEMS_MAX, followingRegionFromWire),
    };
  },
);

function followingRegionFromWire(field: string, wire: WireFollowingRegion): FollowingRegion {
  return {
    task: taskFromWire(`${field}.task`, wire.task),
    attempt: attemptNumberFromWire(`${field}.attempt`, wire.attempt),
    lengthBytes: count(`${field}.length_bytes`, wire.lengthBytes, Number.MAX_SAFE_INTEGER, 1),
  };
}

/**
 * A piece of a region. The sender reads the file into a buffer that has room for the message's
 * header before the data, so that encoding copies nothing. This saves one of four copies between
 * file and socket, which is a fifth of the sender's time.
 */
export class RegionChunk {
  readonly data: Uint8Array;
  /** The buffer: first the room for the header, then the data. */
  readonly #buffer: Buffer | undefined;

  private constructor(data: Uint8Array, buffer?: Buffer) {
    this.data = data;
    this.#buffer = buffer;
  }

  static of(data: Uint8Array): RegionChunk {
    return new RegionChunk(data);
  }

  /** A chunk in a buffer from `newBuffer`. Its data is written afterwards. */
  static within(buffer: Buffer, lengthBytes: number): RegionChunk {
    return new RegionChunk(
      buffer.subarray(HEADER_BYTES_MAX, HEADER_BYTES_MAX + lengthBytes),
      buffer,
    );
  }

  /**
   * A buffer for one chunk of up to `lengthBytesMax` bytes, with room for the header. It can be
   * reused.
   */
  static newBuffer(lengthBytesMax: number): Buffer {
    return Buffer.allocUnsafeSlow(HEADER_BYTES_MAX + lengthBytesMax);
  }

  /** The encoded message. It is a view of the buffer if the chunk has one. */
  encode(): Buffer {
    const buffer = this.#buffer ?? Buffer.concat([HEADER_ROOM, this.data]);
    const lengthBytes = this.data.length;
    const start = HEADER_BYTES_MAX - 1 - varintBytes(lengthBytes);
    buffer[start] = DATA_TAG;
    writeVarint(buffer, start + 1, lengthBytes);
    return buffer.subarray(start, HEADER_BYTES_MAX + lengthBytes);
  }
}

/** The tag of field 1, of wire type "length-delimited". */
const DATA_TAG = 0x0a;
const HEADER_BYTES_MAX = 6;
const HEADER_ROOM = Buffer.alloc(HEADER_BYTES_MAX);

function varintBytes(value: number): number {
  return value < 2 ** 7 ? 1 : value < 2 ** 14 ? 2 : value < 2 ** 21 ? 3 : value < 2 ** 28 ? 4 : 5;
}

const decodedCodec = messageCodec<Uint8Array, FetchRegionResponse>(
  FetchRegionResponse,
  (data) => ({ data }),
  (wire) => chunkFromWire(wire.data),
);

export const regionChunkCodec: MessageCodec<RegionChunk> = {
  encode: (chunk) => chunk.encode(),
  decode: (bytes) => RegionChunk.of(decodedCodec.decode(bytes)),
};

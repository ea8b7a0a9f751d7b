/**
 * The format of a snapshot: a sequence of frames, each `[u32 length][u8 kind][payload]`,
 * little-endian. Each frame can be read by itself, so a snapshot can be written, sent and read in
 * pieces. Numbers are varints. Rare or small data is JSON. The code that stores the bytes adds
 * checksums.
 *
 *     state     the format, and the number of assignments
 *     workers   the live workers in the order of registration, as JSON
 *     past      worker names with their ended incarnations, the latest last, as JSON
 *     job       a job without its tasks, as JSON; later frames refer to jobs by their order
 *     labels    job, the name of a host or rack, and the maps whose input is there
 *     tasks     job, phase, first index, count, and the tasks
 *     end       the end of the snapshot
 */

import { assert } from "../../../base/assert.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";

/** The version of the format. A reader refuses any other. */
export const SNAPSHOT_FORMAT = 2;

export const FRAME = {
  state: 1,
  workers: 2,
  past: 3,
  job: 4,
  labels: 5,
  tasks: 6,
  end: 7,
} as const;

const LENGTH_BYTES = 4;
const HEADER_BYTES = LENGTH_BYTES + 1;

/** Collects frames. */
export class FrameWriter {
  readonly #out = new ByteWriter(64 * 1024);
  #start = 0;

  get sizeBytes(): number {
    return this.#out.position;
  }

  begin(kind: number): void {
    this.#start = this.#out.position;
    this.#out.reserve(HEADER_BYTES);
    this.#out.position += LENGTH_BYTES;
    this.#out.writeByte(kind);
  }

  end(): void {
    const length = this.#out.position - this.#start - HEADER_BYTES;
    this.#out.bytes.writeUInt32LE(length, this.#start);
  }

  /** A whole number from 0, up to 2^53. */
  count(value: number): void {
    let rest = value;
    while (rest >= 0x80) {
      this.#out.writeByte((rest % 0x80) | 0x80);
      rest = Math.floor(rest / 0x80);
    }
    this.#out.writeByte(rest);
  }

  bytes(bytes: Uint8Array): void {
    this.count(bytes.length);
    this.#out.writeBytes(bytes, 0, bytes.length);
  }

  text(text: string): void {
    this.bytes(Buffer.from(text, "utf8"));
  }

  json(value: unknown): void {
    this.text(JSON.stringify(value));
  }

  /** Returns the collected bytes, and starts again. */
  take(): Uint8Array {
    const taken = Uint8Array.prototype.slice.call(this.#out.written());
    this.#out.position = 0;
    return taken;
  }
}

/** Reads one frame. */
export class FrameReader {
  readonly kind: number;
  readonly #bytes: Buffer;
  #position = 0;

  constructor(kind: number, payload: Buffer) {
    this.kind = kind;
    this.#bytes = payload;
  }

  count(): number {
    let value = 0;
    let unit = 1;
    for (;;) {
      const byte = this.#bytes[this.#position++];
      assert(byte !== undefined, "a frame of a snapshot is complete");
      value += (byte & 0x7f) * unit;
      if (byte < 0x80) return value;
      unit *= 0x80;
    }
  }

  bytes(): Buffer {
    const length = this.count();
    const end = this.#position + length;
    assert(end <= this.#bytes.length, "a frame of a snapshot is complete");
    const bytes = this.#bytes.subarray(this.#position, end);
    this.#position = end;
    return bytes;
  }

  text(): string {
    return this.bytes().toString("utf8");
  }

  json(): unknown {
    return JSON.parse(this.text());
  }
}

/** Splits a stream of bytes, which arrives in pieces, into frames. */
export class FrameCutter {
  #rest: Buffer = Buffer.alloc(0);

  *push(piece: Uint8Array): Generator<FrameReader> {
    const bytes = Buffer.from(piece.buffer, piece.byteOffset, piece.byteLength);
    const all = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    let at = 0;
    while (all.length - at >= HEADER_BYTES) {
      const end = at + HEADER_BYTES + all.readUInt32LE(at);
      if (end > all.length) break;
      yield new FrameReader(all[at + LENGTH_BYTES]!, all.subarray(at + HEADER_BYTES, end));
      at = end;
    }
    this.#rest = Buffer.from(all.subarray(at));
  }
}

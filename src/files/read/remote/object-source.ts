/**
 * Reads a remote file in ranges of bytes. The next few pieces are fetched ahead of the reader, each
 * over its own connection, so that a slot can compute while bytes arrive, and does not wait for a
 * round trip at each block.
 *
 * What always holds: memory is bounded by the number and size of the pieces. While a slot processes
 * records, it regularly lets Node handle its sockets, because no bytes would arrive otherwise.
 */

import { setImmediate } from "node:timers/promises";
import type { InputFile } from "../../../api/input.ts";
import { READ_PIECE_BYTES, READ_PIECES_MAX } from "../../../base/limits.ts";
import type { ByteSource } from "../byte-source.ts";
import { ObjectPiece } from "./object-piece.ts";
import type { FetchRange } from "./remote-ranges.ts";

/**
 * If a read has to wait, it waits until this many bytes have arrived, because small blocks cost
 * more.
 */
const WAIT_BYTES = 256 * 1024;
/** After this many bytes, Node gets time to handle the sockets. */
const TURN_BYTES = 512 * 1024;
/**
 * How many bytes are requested beyond the expected end, for the rest of a long record. The amount
 * doubles each time, because a file that turns out to be compressed is read to its end.
 */
const BEYOND_BYTES = 256 * 1024;

export class ObjectSource implements ByteSource {
  position: number;
  readonly #file: InputFile;
  readonly #fetchRange: FetchRange;
  /** Pieces in order; the first one has the byte at `position`. */
  readonly #pieces: ObjectPiece[] = [];
  /** The offset at which the next piece starts. */
  #next: number;
  /** The offset up to which pieces are requested. */
  #end: number;
  #beyondBytes = BEYOND_BYTES;
  #sinceTurn = 0;
  #isClosed = false;

  /** `end` is the offset up to which the reader expects to read. */
  constructor(file: InputFile, start: number, end: number, fetchRange: FetchRange) {
    this.#file = file;
    this.#fetchRange = fetchRange;
    this.position = start;
    this.#next = start;
    this.#end = Math.min(end, file.sizeBytes);
  }

  prefetch(): void {
    this.#request(1);
  }

  read(target: Buffer, start: number, end: number): number | Promise<number> {
    if (this.#isClosed || this.position >= this.#file.sizeBytes) return 0;
    this.#request(READ_PIECES_MAX);
    const wanted = Math.min(end - start, this.#file.sizeBytes - this.position);
    const isAtHand = this.#pieces[0]!.available >= Math.min(wanted, WAIT_BYTES);
    if (isAtHand && this.#sinceTurn < TURN_BYTES) return this.#copyReceived(target, start, end);
    return this.#waitAndRead(target, start, end, wanted);
  }

  /** Each request has already checked that the file is unchanged. */
  verify(): void {}

  close(): void {
    this.#isClosed = true;
    for (const piece of this.#pieces.splice(0)) piece.close();
  }

  async #waitAndRead(target: Buffer, start: number, end: number, wanted: number): Promise<number> {
    await setImmediate();
    this.#sinceTurn = 0;
    await this.#pieces[0]?.wait(Math.min(wanted, WAIT_BYTES));
    return this.#isClosed ? 0 : this.#copyReceived(target, start, end);
  }

  #copyReceived(target: Buffer, start: number, end: number): number {
    let at = start;
    while (at < end && this.#pieces.length > 0) {
      const piece = this.#pieces[0]!;
      // A failure of the next piece is thrown only when the reader has reached that piece.
      if (at > start && piece.available === 0) break;
      at += piece.take(target, at, end);
      if (!piece.isUsedUp) break;
      this.#pieces.shift();
    }
    const count = at - start;
    this.position += count;
    this.#sinceTurn += count;
    return count;
  }

  /** Requests further pieces until there are this many. */
  #request(pieces: number): void {
    const { sizeBytes } = this.#file;
    if (this.#pieces.length === 0 && this.#next >= this.#end) {
      this.#end = Math.min(sizeBytes, this.#next + this.#beyondBytes);
      this.#beyondBytes *= 2;
    }
    while (this.#pieces.length < pieces && this.#next < this.#end) {
      const end = Math.min(this.#next + READ_PIECE_BYTES, this.#end);
      this.#pieces.push(new ObjectPiece(this.#fetchRange, this.#file, this.#next, end));
      this.#next = end;
    }
  }
}

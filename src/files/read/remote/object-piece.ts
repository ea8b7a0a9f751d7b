/**
 * Fetches a piece of a remote file. The request starts at once, and received bytes are kept
 * until they are read. If the connection breaks, only the rest is requested again.
 *
 * What always holds: the bytes are those of the object that was planned, or the piece fails.
 */

import type { InputFile } from "../../../api/input.ts";
import type { FetchRange, MissingRange } from "./remote-ranges.ts";

/** The bytes [start, end) of an object. */
export class ObjectPiece implements MissingRange {
  /** Bytes that were received and not read yet. */
  available = 0;
  readonly file: InputFile;
  /** The offset of the first byte that was not received yet. */
  start: number;
  readonly end: number;
  readonly #chunks: Buffer[] = [];
  /** How many bytes of the first chunk were read. */
  #taken = 0;
  #failure: unknown;
  readonly #closing = new AbortController();
  #wake: () => void = () => undefined;

  constructor(fetchRange: FetchRange, file: InputFile, start: number, end: number) {
    this.file = file;
    this.start = start;
    this.end = end;
    void this.#fetch(fetchRange);
  }

  /** Whether the whole piece was received and read. */
  get isUsedUp(): boolean {
    return this.available === 0 && this.start === this.end;
  }

  /**
   * Reads received bytes, as many as fit.
   *
   * @throws SheafError if nothing is left and the request failed.
   */
  take(target: Buffer, start: number, end: number): number {
    if (this.available === 0 && this.#failure !== undefined) throw this.#failure;
    let at = start;
    while (at < end && this.#chunks.length > 0) {
      const chunk = this.#chunks[0]!;
      const count = chunk.copy(target, at, this.#taken, this.#taken + end - at);
      at += count;
      this.#taken += count;
      if (this.#taken < chunk.length) break;
      this.#chunks.shift();
      this.#taken = 0;
    }
    this.available -= at - start;
    return at - start;
  }

  /** Resolves when this many bytes were received, or when no more will come. */
  async wait(bytes: number): Promise<void> {
    const isOver = () => this.start === this.end || this.#failure !== undefined;
    while (this.available < bytes && !isOver() && !this.#closing.signal.aborted) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  close(): void {
    this.#chunks.length = 0;
    this.#closing.abort(new Error("closed"));
    this.#wake();
  }

  keep(chunk: Buffer): boolean {
    if (this.start + chunk.length > this.end) return false;
    this.start += chunk.length;
    this.available += chunk.length;
    this.#chunks.push(chunk);
    this.#wake();
    return true;
  }

  /** Never rejects: `take` throws the failure. */
  async #fetch(fetchRange: FetchRange): Promise<void> {
    try {
      await fetchRange(this, this.#closing.signal);
    } catch (thrown) {
      if (!this.#closing.signal.aborted) this.#failure = thrown;
    }
    this.#wake();
  }
}

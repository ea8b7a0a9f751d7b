/**
 * Looks at the first bytes of a source before its reader gets them.
 */

import type { ByteSource } from "./byte-source.ts";

/** Replays the peeked bytes, then reads on from the source. */
export class PeekedSource implements ByteSource {
  /** The first bytes: fewer than were asked for only if the source has no more. */
  readonly head: Buffer;
  #at = 0;
  readonly #source: ByteSource;

  private constructor(source: ByteSource, head: Buffer) {
    this.#source = source;
    this.head = head;
  }

  /** Reads the first `bytes`. If that fails, the source is closed. */
  static async open(source: ByteSource, bytes: number): Promise<PeekedSource> {
    try {
      const head = Buffer.allocUnsafe(bytes);
      let end = 0;
      while (end < bytes) {
        const count = await source.read(head, end, bytes);
        if (count === 0) break;
        end += count;
      }
      return new PeekedSource(source, head.subarray(0, end));
    } catch (error) {
      source.close();
      throw error;
    }
  }

  get position(): number {
    return this.#source.position;
  }

  read(target: Buffer, start: number, end: number): number | Promise<number> {
    if (this.#at === this.head.length) return this.#source.read(target, start, end);
    const count = this.head.copy(target, start, this.#at, this.#at + end - start);
    this.#at += count;
    return count;
  }

  verify(): void {
    this.#source.verify();
  }

  close(): void {
    this.#at = this.head.length;
    this.#source.close();
  }
}

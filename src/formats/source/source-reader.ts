/**
 * Reads the records of a split of a `source()`: it calls the job's `read` for each piece of input
 * that the job has listed, and asks for the next record only when the last one was mapped.
 */

import type { Position, RecordReader, Split } from "../../api/input.ts";
import { jsonText } from "../../api/json/json-text.ts";
import { jobInvalid, SheafError } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { contentOf } from "../../files/read/record-content.ts";
import { pieceOf } from "./piece.ts";

/** The position of a record of a `source()`. */
export interface SourcePosition<P> extends Position {
  /** The piece that the record comes from. */
  readonly piece: P;
  /** The piece as JSON, truncated to 200 characters. */
  readonly path: string;
  /** The index of the piece in the list, from 0. */
  readonly fileIndex: number;
  /** The index of the record in its piece, from 0. */
  readonly offset: number;
}

/** The result of `read`: an iterable of records, an async iterable, or a promise of an iterable. */
export type Records<V> = Iterable<V> | AsyncIterable<V> | Promise<Iterable<V>>;

type Steps = Iterator<unknown> | AsyncIterator<unknown>;

const NO_RECORDS: readonly unknown[] = [];

export class SourceReader implements RecordReader<SourcePosition<unknown>, unknown> {
  readonly position = { path: "", fileIndex: 0, offset: -1, piece: undefined as unknown };
  readonly key = this.position;
  value: unknown;
  /** The size of a piece is unknown. */
  readonly bytesRead = 0;
  readonly #split: Split;
  readonly #read: (piece: unknown) => unknown;
  readonly #isBatched: boolean;
  #segment = 0;
  /** The iterator of the current piece; undefined between two pieces. */
  #steps: Steps | undefined;
  /** Whether the iterator is synchronous. */
  #isSync = false;
  /** The records of the last step, and how many of them were returned. */
  #batch = NO_RECORDS;
  #taken = 0;
  /** The error that the job's function threw during `next`. */
  #failure: Error | undefined;
  #isClosed = false;

  /** With `isBatched`, each step of `read` is a list of records, not a record. */
  constructor(split: Split, read: (piece: unknown) => unknown, isBatched: boolean) {
    this.#split = split;
    this.#read = read;
    this.#isBatched = isBatched;
  }

  next(): boolean {
    if (this.#taken === this.#batch.length && !this.#stepSync()) return false;
    // Without batches, `#stepSync` has already set the value.
    if (this.#taken < this.#batch.length) this.value = this.#batch[this.#taken++];
    this.position.offset++;
    return true;
  }

  async fill(): Promise<boolean> {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      if (this.#steps === undefined) return await this.#beginPiece();
      return this.#isSync || (await this.#stepAsync());
    } catch (error) {
      throw this.#explained(error);
    }
  }

  excerpt(charsMax: number): string {
    return show(this.value, charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    const json = Buffer.from(jsonText(this.value));
    return contentOf(json, 0, json.length, bytesMax);
  }

  /** Ends a generator that was not read to its end, so that it can close what it has opened. */
  close(): void {
    this.#isClosed = true;
    this.#batch = NO_RECORDS;
    this.#taken = 0;
    const steps = this.#steps;
    this.#steps = undefined;
    try {
      const ended: unknown = steps?.return?.();
      // An error at this point is ignored. If the attempt has failed, its first error is the one to
      // report.
      if (ended instanceof Promise) ended.catch(() => undefined);
    } catch {
      // As above.
    }
  }

  /**
   * Takes the next record, or the next batch, of a synchronous piece. `fill` throws the errors of
   * the job's function. They belong to no record, so the piece is read again.
   */
  #stepSync(): boolean {
    const steps = this.#steps as Iterator<unknown> | undefined;
    if (steps === undefined || !this.#isSync) return false;
    try {
      for (;;) {
        const { done, value } = steps.next();
        if (done === true) {
          this.#steps = undefined;
          return false;
        }
        if (!this.#isBatched) {
          this.value = value;
          return true;
        }
        if (this.#takeBatch(value)) return true;
      }
    } catch (error) {
      this.#steps = undefined;
      this.#failure = this.#explained(error);
      return false;
    }
  }

  async #stepAsync(): Promise<boolean> {
    for (;;) {
      const { done, value } = await this.#steps!.next();
      if (this.#isClosed) return false;
      if (done === true) {
        this.#steps = undefined;
        return true;
      }
      if (this.#takeBatch(this.#isBatched ? value : [value])) return true;
    }
  }

  /** False if the batch is empty. */
  #takeBatch(batch: unknown): boolean {
    if (!Array.isArray(batch)) throw noBatch(batch);
    this.#batch = batch;
    this.#taken = 0;
    return batch.length > 0;
  }

  async #beginPiece(): Promise<boolean> {
    const segment = this.#split.segments[this.#segment];
    if (segment === undefined || this.#isClosed) return false;
    this.#segment++;
    const { file } = segment;
    const piece = pieceOf(file);
    Object.assign(this.position, { path: file.name, fileIndex: file.index, offset: -1, piece });
    const records = await this.#read(piece);
    if (this.#isClosed) return false;
    this.#steps = stepsOf(records);
    this.#isSync = !(Symbol.asyncIterator in (records as object));
    return true;
  }

  /** Wraps an error so that its message names the piece and the record. */
  #explained(error: unknown): Error {
    if (error instanceof SheafError) return error;
    const { path, offset } = this.position;
    const at = offset < 0 ? "before its first record" : `after its record ${offset}`;
    return new Error(`The piece ${path} of source() could not be read ${at}.`, { cause: error });
  }
}

function stepsOf(records: unknown): Steps {
  if (typeof records === "object" && records !== null) {
    const { [Symbol.asyncIterator]: later, [Symbol.iterator]: now } = records as Partial<
      AsyncIterable<unknown> & Iterable<unknown>
    >;
    if (typeof later === "function") return later.call(records);
    if (typeof now === "function") return now.call(records);
  }
  throw jobInvalid(
    `The function "read" of source() returned ${show(records)}. It must be a generator that yields ` +
      "the records, or return a list of them.",
  );
}

function noBatch(batch: unknown): SheafError {
  return jobInvalid(
    `The function "readBatches" of source() gave ${show(batch)}. Each of its steps must be an array ` +
      "of records; to give single records, call the function read.",
  );
}

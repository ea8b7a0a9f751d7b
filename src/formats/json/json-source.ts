/**
 * Reads the bytes of a JSON file as NDJSON, whatever its layout is. NDJSON is passed on unchanged.
 * In any other file, everything between the records becomes line breaks (`record-lines.ts`).
 *
 * What always holds: the layout depends only on the beginning of the file. A file that is not
 * NDJSON is called a *document*. It cannot be split, so its first segment (byte range) reads all of
 * it, and its other segments get no bytes.
 */

import type { InputFile, Split } from "../../api/input.ts";
import { copyBytes } from "../../base/bytes/copy-bytes.ts";
import type { SheafError } from "../../base/error.ts";
import { recordInvalid } from "../../files/input-error.ts";
import type { ByteSource, Reading } from "../../files/read/byte-source.ts";
import { HEAD_BYTES } from "../../files/read/file-head.ts";
import type { AddedBreaks } from "./added-breaks.ts";
import type { AfterFirstLine } from "./first-line.ts";
import type { LayoutFinder } from "./layout-finder.ts";
import { RecordLines } from "./record-lines.ts";
import { type Units, unitsOf } from "./units.ts";

/** In a large document. Each piece ends a batch. */
const PIECE_BYTES = 512 * 1024;

export class JsonSource implements ByteSource {
  /** See `ByteSource.readsWholeFile`. */
  readsWholeFile = false;
  readonly #file: InputFile;
  readonly #source: ByteSource;
  readonly #isFirst: boolean;
  readonly #finder: LayoutFinder;
  readonly #breaks: AddedBreaks;
  /** "unknown" before the first read, "skipped" for the other segments of a document. */
  #state: "unknown" | "lines" | "document" | "skipped" = "unknown";
  #records: RecordLines | undefined;
  #units: Units | undefined;
  /** Bytes that were read from the file, but not yet returned: #piece[#pieceAt, #pieceEnd). */
  #piece: Buffer = Buffer.alloc(0);
  #pieceAt = 0;
  #pieceEnd = 0;
  /** The offset in the file of the next piece. */
  #offset = 0;

  /** `isFirst` says whether the first segment of the file is read. */
  constructor(
    file: InputFile,
    source: ByteSource,
    isFirst: boolean,
    finder: LayoutFinder,
    breaks: AddedBreaks,
  ) {
    this.#breaks = breaks;
    this.#file = file;
    this.#source = source;
    this.#isFirst = isFirst;
    this.#finder = finder;
  }

  get position(): number {
    return this.#source.position;
  }

  prefetch(): void {
    this.#source.prefetch?.();
  }

  read(target: Buffer, start: number, end: number): number | Promise<number> {
    if (this.#pieceAt < this.#pieceEnd) return this.#copyPiece(target, start, end);
    if (this.#state === "lines") return this.#source.read(target, start, end);
    if (this.#state === "skipped") return 0;
    if (this.#state === "document") return this.#readPiece(target, start, end);
    return this.#isFirst ? this.#begin(target, start, end) : this.#beginInside(target, start, end);
  }

  verify(): void {
    this.#source.verify();
    if (this.#state !== "document") return;
    this.#records!.finish();
    const fault = this.#records!.fault;
    if (fault !== undefined) throw this.#invalid(fault.what, fault.offset);
  }

  close(): void {
    this.#pieceAt = this.#pieceEnd;
    this.#source.close();
  }

  /** Reads the first bytes. If they show that the file is NDJSON, they are returned as they are. */
  #begin(target: Buffer, start: number, end: number): number | Promise<number> {
    const count = this.#source.read(target, start, end);
    if (typeof count !== "number") {
      return count.then((awaited) => this.#look(target, start, end, awaited));
    }
    return this.#look(target, start, end, count);
  }

  #look(target: Buffer, start: number, end: number, count: number): number | Promise<number> {
    const isLines =
      this.#finder.mayBeLines &&
      this.#finder.firstLine().read(target, start, start + count) === "value";
    if (count === 0 || isLines) {
      this.#state = "lines";
      return count;
    }
    return this.#beginDocument(target, start, end, count);
  }

  async #beginDocument(target: Buffer, start: number, end: number, count: number): Promise<number> {
    // The piece has more room than the bytes so far. So if it holds the whole file, `#fillPiece`
    // reaches the end of the file.
    this.#piece = Buffer.allocUnsafe(Math.max(HEAD_BYTES, 2 * count));
    target.copy(this.#piece, 0, start, start + count);
    this.#pieceEnd = count;
    await this.#fillPiece();
    const after = await this.#passFirstLine();
    const head = this.#piece.subarray(0, Math.min(HEAD_BYTES, this.#pieceEnd));
    const layout = this.#finder.find(this.#file, head, after);
    if (layout === "lines") {
      this.#state = "lines";
    } else {
      this.#state = "document";
      this.readsWholeFile = true;
      this.#units = unitsOf(head);
      this.#records = new RecordLines(layout, this.#units.bytes);
      this.#rewritePiece();
    }
    return this.#copyPiece(target, start, end);
  }

  /**
   * Reads on until it is clear what follows the first line. `FirstLine` limits how much is read.
   */
  async #passFirstLine(): Promise<AfterFirstLine> {
    const line = this.#finder.firstLine();
    for (let seen = 0; ;) {
      const after = line.read(this.#piece, seen, this.#pieceEnd);
      if (after !== undefined) return after;
      if (this.#pieceEnd < this.#piece.length) return "nothing";
      seen = this.#pieceEnd;
      const grown = Buffer.allocUnsafe(2 * seen);
      this.#piece.copy(grown, 0, 0, seen);
      this.#piece = grown;
      await this.#fillPiece();
    }
  }

  async #beginInside(target: Buffer, start: number, end: number): Promise<number> {
    const layout = await this.#finder.layoutOf(this.#file);
    this.#state = layout === "lines" ? "lines" : "skipped";
    return await this.read(target, start, end);
  }

  async #readPiece(target: Buffer, start: number, end: number): Promise<number> {
    // The first piece may have been larger, for a long first line. The size is even, because a
    // character of UTF-16 must not be cut.
    const size = this.#offset < PIECE_BYTES ? HEAD_BYTES : PIECE_BYTES;
    if (this.#piece.length !== size) this.#piece = Buffer.allocUnsafe(size);
    this.#pieceAt = 0;
    this.#pieceEnd = 0;
    await this.#fillPiece();
    this.#rewritePiece();
    return this.#copyPiece(target, start, end);
  }

  /** Reads until the piece is full or the file ends. */
  async #fillPiece(): Promise<void> {
    while (this.#pieceEnd < this.#piece.length) {
      const count = await this.#source.read(this.#piece, this.#pieceEnd, this.#piece.length);
      if (count === 0) return;
      this.#pieceEnd += count;
    }
  }

  #rewritePiece(): void {
    this.#units!.rewrite(this.#records!, this.#piece, this.#pieceEnd, this.#offset);
    const offset = this.#offset;
    this.#offset += this.#pieceEnd;
    // In UTF-16, records that touch stay on one line, which the reader divides.
    const joints = this.#units!.bytes === 1 ? this.#records!.joints : [];
    const broken = this.#breaks.add(
      this.#file,
      this.#piece.subarray(0, this.#pieceEnd),
      offset,
      joints,
    );
    if (joints.length === 0) return;
    this.#piece = broken;
    this.#pieceEnd = broken.length;
  }

  #copyPiece(target: Buffer, start: number, end: number): number {
    const pieceEnd = Math.min(this.#pieceEnd, this.#pieceAt + end - start);
    const count = copyBytes(this.#piece, this.#pieceAt, pieceEnd, target, start) - start;
    this.#pieceAt += count;
    return count;
  }

  #invalid(what: string, offset: number): SheafError {
    return recordInvalid(
      this.#file,
      "JSON document",
      offset,
      what,
      "The file may be truncated, or contain something else: check its end. If each of its " +
        'lines is a record, use ndjson({ each: "line" }).',
    );
  }
}

/** Returns a `Reading` that opens the JSON files of a split as NDJSON. */
export function jsonReading(
  reading: Reading,
  finder: LayoutFinder,
  split: Split,
  breaks: AddedBreaks,
): Reading {
  const begun = new Set<InputFile>();
  for (const { file, start } of split.segments) if (start === 0) begun.add(file);
  return {
    blockBytes: reading.blockBytes,
    open: (file, start, end) =>
      new JsonSource(file, reading.open(file, start, end), begun.has(file), finder, breaks),
  };
}

/**
 * Reads a split that may have packed (compressed or archived) files, or files that the job's format
 * may refuse. It opens each file, finds out what the file contains
 * (`files/read/open-contents.ts`), and lets the format read that. So formats need no code for
 * packed files. A *plain* file is read as it is stored.
 *
 * What always holds: a record has the same index in each attempt. Therefore a task that may skip
 * bad records counts a broken packed file as one unreadable record, and returns none of its
 * contents. Otherwise the number of its records would depend on how the bytes arrive, because that
 * decides how much can be decompressed. A file that the format refuses is one such record, too.
 */

import {
  type InputFormat,
  isRemote,
  type Position,
  type RecordReader,
  type Segment,
  type Split,
} from "../../../api/input.ts";
import type { LineCounts } from "../../../api/results/counters.ts";
import { INPUT_WARNINGS_MAX } from "../../../base/limits.ts";
import { LeftOutNames } from "../../../files/find/left-out-names.ts";
import { isUnreadableContent } from "../../../files/input-error.ts";
import type { ByteSource } from "../../../files/read/byte-source.ts";
import { FileChecker, isBroken } from "../../../files/read/checked-file.ts";
import { LocalFile } from "../../../files/read/local-file.ts";
import { isPlain, openContents, openStoredContent } from "../../../files/read/open-contents.ts";
import { openNextWith, openStored, READING } from "../../../files/read/open-source.ts";
import { SourceQueue } from "../../../files/read/source-queue.ts";
import { BrokenFile } from "../record-failure.ts";

/** Shown instead of the records of a broken file. */
const WHOLE_FILE = "(the whole file)";

type Reader = RecordReader<unknown, unknown>;

export interface ContentOptions {
  /**
   * Set if the task may skip bad records: a file that is broken, or that the format refuses, then
   * counts as one. It is called while a file is checked, which may take a long time.
   */
  readonly onAlive?: (() => void) | undefined;
  /** The readers of all files add to these counts. */
  readonly counts?: LineCounts;
}

export class ContentReader implements Reader {
  position: Position = { path: "", fileIndex: 0, offset: 0 };
  readonly #format: InputFormat<unknown, unknown>;
  readonly #split: Split;
  readonly #counts: LineCounts | undefined;
  readonly #checker: FileChecker | undefined;
  /** Opens the files that are not known to be plain. */
  readonly #queue: SourceQueue;
  /** Yields a reader for each file, or for several plain files; or the error of a broken file. */
  readonly #readers: AsyncGenerator<Reader | BrokenFile>;
  #reader: Reader | undefined;
  /** The segment that is being read; the last segment if several are read together. */
  #segment: Segment | undefined;
  /** The current file's bytes as they are stored, before unpacking. */
  #stored: ByteSource | undefined;
  /** The error of the current file, until `next` has thrown it. */
  #failure: BrokenFile | undefined;
  #isBroken = false;
  #isClosed = false;
  #bytesBefore = 0;
  /** The files in archives that are not input. */
  readonly #leftOut = new LeftOutNames();
  /** The first warnings of the readers of the files. */
  readonly #innerWarnings: string[] = [];
  /** Returns how many bytes were read from the current file, or group of plain files. */
  #currentBytesRead: () => number = () => 0;

  constructor(
    format: InputFormat<unknown, unknown>,
    split: Split,
    { onAlive, counts }: ContentOptions,
  ) {
    this.#counts = counts;
    this.#format = format;
    this.#split = split;
    this.#checker = onAlive && new FileChecker(onAlive);
    const segments = split.segments.filter(({ file }) => !file.isPlain);
    this.#queue = new SourceQueue({ ...split, segments }, { ...READING, open: openStored });
    this.#readers = this.#openReaders();
  }

  get inner(): Reader | undefined {
    return this.#reader;
  }

  get warnings(): readonly string[] {
    return [...this.#leftOut.inArchives, ...this.#innerWarnings];
  }

  get key(): unknown {
    return this.#reader?.key;
  }

  get value(): unknown {
    return this.#reader?.value;
  }

  get countsRows(): boolean | undefined {
    return this.#reader?.countsRows;
  }

  get bytesRead(): number {
    return this.#bytesBefore + this.#currentBytesRead();
  }

  next(): boolean {
    const failure = this.#failure;
    if (failure === undefined) return this.#reader?.next() ?? false;
    this.#failure = undefined;
    throw failure;
  }

  fill(): boolean | Promise<boolean> {
    try {
      const filled = this.#reader?.fill() ?? false;
      if (filled === true) return true;
      if (filled === false) return this.#openNext();
      return filled.then(
        (awaited) => awaited || this.#openNext(),
        (error: unknown) => this.#refuse(error) || this.#openNext(),
      );
    } catch (error) {
      return this.#refuse(error) || this.#openNext();
    }
  }

  excerpt(charsMax: number): string {
    return this.#isBroken ? WHOLE_FILE : (this.#reader?.excerpt(charsMax) ?? "");
  }

  content(bytesMax: number): Uint8Array | undefined {
    return this.#isBroken ? undefined : this.#reader?.content(bytesMax);
  }

  close(): void {
    this.#isClosed = true;
    this.#failure = undefined;
    this.#reader?.close();
    this.#reader = undefined;
    this.#stored?.close();
    this.#queue.close();
  }

  /** Opens the next file that has records, or is broken. */
  async #openNext(): Promise<boolean> {
    for (;;) {
      if (this.#innerWarnings.length < INPUT_WARNINGS_MAX) {
        this.#innerWarnings.push(...(this.#reader?.warnings ?? []));
      }
      this.#reader?.close();
      this.#reader = undefined;
      this.#isBroken = false;
      const { value: opened } = await this.#readers.next();
      if (opened === undefined || this.#isClosed) return false;
      if (opened instanceof BrokenFile) return this.#fail(opened);
      this.#reader = opened;
      this.position = opened.position;
      try {
        if (await opened.fill()) return true;
      } catch (error) {
        if (this.#refuse(error)) return true;
      }
    }
  }

  /** Makes `next` throw the error of a file. */
  #fail(failure: BrokenFile): true {
    const { name, index } = this.#segment!.file;
    this.position = { path: name, fileIndex: index, offset: 0 };
    this.#failure = failure;
    this.#isBroken = true;
    return true;
  }

  /**
   * Ends the current file, which the format cannot read. If every segment of the file would give
   * this error, only the first segment counts as a bad record, and this returns false for the
   * others. Throws if no record may be skipped.
   */
  #refuse(error: unknown): boolean {
    if (!isBroken(error)) throw error;
    verifyUnchanged(this.#segment!);
    const isCounted = !isUnreadableContent(error) || this.#segment!.start === 0;
    if (isCounted && this.#checker === undefined) throw error;
    this.#reader?.close();
    this.#reader = undefined;
    return isCounted && this.#fail(new BrokenFile(error));
  }

  async *#openReaders(): AsyncGenerator<Reader | BrokenFile, undefined> {
    let unknown = 0;
    for (const segments of this.#segmentGroups()) {
      const sizeBytes = bytesOf(segments);
      this.#segment = segments.at(-1);
      if (segments[0]!.file.isPlain) yield this.#openPlain(segments);
      else yield* this.#openUnknown(segments[0]!, unknown++);
      this.#currentBytesRead = () => 0;
      this.#bytesBefore += sizeBytes;
    }
  }

  /**
   * Groups the segments. Consecutive plain files share a reader, unless records may be skipped:
   * then each file's error must be counted separately. Every other segment is read alone.
   */
  #segmentGroups(): (readonly Segment[])[] {
    const groups: Segment[][] = [];
    for (const segment of this.#split.segments) {
      const last = this.#checker === undefined ? groups.at(-1) : undefined;
      if (isPlainFile(segment) && last !== undefined && isPlainFile(last[0]!)) last.push(segment);
      else groups.push([segment]);
    }
    return groups;
  }

  #openPlain(segments: readonly Segment[]): Reader {
    const reader = this.#openSegments(segments);
    this.#currentBytesRead = () => reader.bytesRead;
    return reader;
  }

  #openSegments(segments: readonly Segment[]): Reader {
    const part = { ...this.#split, segments, sizeBytes: bytesOf(segments) };
    return this.#format.open(part, this.#counts);
  }

  /** Opens a file that is not known to be plain. */
  async *#openUnknown(segment: Segment, index: number): AsyncGenerator<Reader | BrokenFile> {
    const { file, start, end } = segment;
    if (start > 0) {
      // If the file is not splittable, the task with its first segment reads the whole file.
      if (await isPlain(file, READING)) yield this.#openPlain([segment]);
      return;
    }
    let leftOut = new LeftOutNames();
    const open = () => {
      // A file that is checked first is opened twice.
      leftOut = new LeftOutNames();
      const stored = this.#queue.open(index, 0);
      this.#stored = stored;
      this.#currentBytesRead = () => Math.min(stored.position, end);
      return this.#format.takesStored
        ? openStoredContent(file, stored, leftOut)
        : openContents(file, stored, this.#format.takesAny, leftOut);
    };
    try {
      for await (const opened of this.#checker?.openIntact(open) ?? open()) {
        this.#currentBytesRead = () => Math.min(opened.source.position, end);
        openNextWith(opened.file, opened.source);
        const openedEnd = opened.isStored ? end : opened.file.sizeBytes;
        yield this.#openSegments([{ file: opened.file, start: 0, end: openedEnd }]);
      }
      this.#leftOut.addAll(leftOut);
    } catch (error) {
      if (!isBroken(error)) throw error;
      verifyUnchanged(segment);
      if (this.#checker === undefined) throw error;
      yield new BrokenFile(error);
    }
  }
}

/** Whether the segment begins a file that is read as it is stored. */
export function isPlainFile({ file, start }: Segment): boolean {
  return file.isPlain === true && start === 0;
}

/**
 * A file that is written to while it is read looks broken, but must not be skipped: some of its
 * records may have been returned. A remote store checks each request. @throws `INPUT_CHANGED`.
 */
function verifyUnchanged({ file }: Segment): void {
  if (!isRemote(file) && !file.isUnsized) new LocalFile(file, 0).close();
}

function bytesOf(segments: readonly Segment[]): number {
  return segments.reduce((sum, { start, end }) => sum + end - start, 0);
}

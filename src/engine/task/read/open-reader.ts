/**
 * Opens a split with the job's input format. If the input is the output of another step, it reads
 * the runs that the reduce tasks of that step wrote.
 */

import { type Batch, type BatchReader, type DecodeChunk, rowRange } from "../../../api/batch.ts";
import type { InputFormat, RecordReader, Segment, Split, StepSource } from "../../../api/input.ts";
import { asStored, isRemote } from "../../../api/input.ts";
import { jsonText } from "../../../api/json/json-text.ts";
import { assert } from "../../../base/assert.ts";
import { ByteReader } from "../../../base/bytes/bytes.ts";
import { show } from "../../../base/wording/show.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import type { FetchRun } from "../../../files/commit/run-transfer.ts";
import { contentOf } from "../../../files/read/record-content.ts";
import { isRemoteUrl } from "../../../files/stores/remote-stores.ts";
import { RunReader } from "../../shuffle/run-file/run-reader.ts";
import { type ContentOptions, ContentReader, isPlainFile } from "./content-reader.ts";

/** Opens the reader of a split. `fetchRun` downloads runs from a remote store. */
export function openReader(
  format: InputFormat<unknown, unknown>,
  given: Split,
  options: ContentOptions & { readonly fetchRun?: FetchRun | undefined } = {},
): RecordReader<unknown, unknown> {
  // Detecting the content of a remote file would start to download all of it.
  const marked = (segment: Segment) =>
    isRemote(segment.file) ? { ...segment, file: asStored(segment.file) } : segment;
  const split = format.takesStored ? { ...given, segments: given.segments.map(marked) } : given;
  if (format.step !== undefined) return new StepReader(format.step, split, options.fetchRun);
  const isPlain = options.onAlive === undefined && split.segments.every(isPlainFile);
  return isPlain ? format.open(split, options.counts) : new ContentReader(format, split, options);
}

/** Reads the records of runs, decoding keys and values with the codecs of the step before. */
class StepReader implements RecordReader<unknown, unknown>, BatchReader {
  key: unknown;
  readonly position = { path: "", fileIndex: 0, offset: 0 };
  readonly #source: StepSource;
  readonly #split: Split;
  #value: unknown;
  #hasValue = false;
  readonly #fetchRun: FetchRun | undefined;
  readonly #reader = new ByteReader();
  #segment = -1;
  #bytesBefore = 0;
  #run: RunReader | undefined;
  readonly batches: BatchReader | undefined;
  /** Set if the run's current value holds many records. Its row 0 has the offset `#firstOffset`. */
  #chunk: ReturnType<DecodeChunk>;
  #firstOffset = 0;
  /** How many records the current value has, and how many of them were read. */
  #rows = 0;
  #taken = 0;

  constructor(source: StepSource, split: Split, fetchRun: FetchRun | undefined) {
    this.#source = source;
    this.#split = split;
    this.#fetchRun = fetchRun;
    this.batches = source.chunkOf && this;
  }

  nextBatch(rowsMax: number): Batch | undefined {
    if (!this.#hasRows() || this.#chunk === undefined) return undefined;
    const rows = rowRange(this.#taken, Math.min(this.#rows, this.#taken + rowsMax));
    this.#taken += rows.length;
    this.showRow(this.#taken - 1);
    return { ...this.#chunk.batch, rows };
  }

  #hasRows(): boolean {
    if (this.#taken < this.#rows) return true;
    const run = this.#run;
    if (run === undefined || !run.next()) return false;
    this.#chunk = this.#source.chunkOf?.(run.valueBytes, run.valueStart);
    this.#firstOffset += this.#rows;
    this.#rows = this.#chunk?.batch.rows.length ?? 1;
    this.#taken = 0;
    run.countAs(this.#rows);
    return true;
  }

  showRow(row: number): void {
    this.position.offset = this.#firstOffset + row;
    this.#hasValue = false;
  }

  get bytesRead(): number {
    const run = this.#run;
    if (run === undefined || this.#rows === 0) return this.#bytesBefore;
    const unread = (run.valueEnd - run.valueStart) * (1 - this.#taken / this.#rows);
    return this.#bytesBefore + run.bytesRead - Math.floor(unread);
  }

  next(): boolean {
    if (!this.#hasRows()) return false;
    const run = this.#run!;
    this.showRow(this.#taken++);
    this.#reader.reset(run.keyBytes, run.keyStart, run.keyEnd);
    this.key = this.#source.key.readLast(this.#reader);
    return true;
  }

  /** Decoded when it is asked for, because a sample passes over most records. */
  get value(): unknown {
    if (this.#hasValue) return this.#value;
    const run = this.#run!;
    this.#reader.reset(run.valueBytes, run.valueStart, run.valueEnd);
    this.#value = this.#chunk
      ? this.#chunk.at(this.position.offset - this.#firstOffset)
      : this.#source.value.readLast(this.#reader);
    this.#hasValue = true;
    return this.#value;
  }

  fill(): boolean | Promise<boolean> {
    this.close();
    const before = this.#split.segments[this.#segment];
    if (before !== undefined) this.#bytesBefore += before.end - before.start;
    const segment = this.#split.segments[++this.#segment];
    if (segment === undefined) return false;
    const { file, start, end, run } = segment;
    assert(run !== undefined, "the input of a later step consists of runs");
    const { path } = file;
    const region = { path, offset: start, lengthBytes: end - start, ...run };
    if (!isRemoteUrl(path)) return this.#open(file, region);
    assert(
      this.#fetchRun !== undefined,
      "a remote run is read only by an attempt that can download it",
    );
    return this.#fetchRun(region).then((here) => this.#open(file, here));
  }

  #open(file: Segment["file"], run: RunRegion): true {
    this.#run = new RunReader(run.path, run);
    this.position.path = file.name;
    this.position.fileIndex = file.index;
    // In the output of a step, the position counts records, because byte offsets would not help
    // users.
    this.position.offset = -1;
    this.#firstOffset = this.#rows = this.#taken = 0;
    return true;
  }

  excerpt(charsMax: number): string {
    return this.laterExcerpt()(charsMax);
  }

  laterExcerpt(): (charsMax: number) => string {
    const { key, value } = this;
    if (this.#source.hasNoKeys) return (charsMax) => show(value, charsMax);
    return (charsMax) => `${show(key, charsMax)} ${show(value, charsMax)}`.slice(0, charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    const { keyStart, keyEnd, valueStart, valueEnd } = this.#run!;
    // Checked before the conversion to text, which takes several times as much memory.
    if (keyEnd - keyStart + (valueEnd - valueStart) / this.#rows > bytesMax) return undefined;
    const value = jsonText(this.value);
    const { hasNoKeys } = this.#source;
    const json = Buffer.from(hasNoKeys ? value : `{"key":${jsonText(this.key)},"value":${value}}`);
    return contentOf(json, 0, json.length, bytesMax);
  }

  close(): void {
    this.#run?.close();
    this.#run = undefined;
  }
}

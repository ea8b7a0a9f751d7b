/**
 * Opens a split with the job's input format. If the input is the output of another step, it reads
 * the runs that the reduce tasks of that step wrote.
 */

import { BATCH_ROWS_MAX, type Batch, type BatchReader } from "../../../api/batch.ts";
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
  /** Where the values of the latest batch begin and end, and the offset of its first one. */
  readonly #starts = new Int32Array(BATCH_ROWS_MAX);
  readonly #ends = new Int32Array(BATCH_ROWS_MAX);
  #firstOffset = 0;
  #valueStart = 0;
  #valueEnd = 0;

  constructor(source: StepSource, split: Split, fetchRun: FetchRun | undefined) {
    this.#source = source;
    this.#split = split;
    this.#fetchRun = fetchRun;
    this.batches = source.batchOf && this;
  }

  /** A batch has the records of one block. */
  nextBatch(rowsMax: number): Batch | undefined {
    this.#firstOffset = this.position.offset + 1;
    const count = this.#readBlock(rowsMax);
    if (count === 0) return undefined;
    return this.#source.batchOf!(this.#run!.valueBytes, this.#starts.subarray(0, count));
  }

  #readBlock(rowsMax: number): number {
    let count = 0;
    while (count < rowsMax && (count === 0 || this.#run!.staysValid) && this.next()) {
      count = this.#run!.valuesOfKey(this.#starts, this.#ends, count, rowsMax);
      this.showRow(count - 1);
    }
    return count;
  }

  showRow(row: number): void {
    this.position.offset = this.#firstOffset + row;
    this.#valueStart = this.#starts[row]!;
    this.#valueEnd = this.#ends[row]!;
    this.#hasValue = false;
  }

  get bytesRead(): number {
    return this.#bytesBefore + (this.#run?.bytesRead ?? 0);
  }

  next(): boolean {
    const run = this.#run;
    if (run === undefined || !run.next()) return false;
    this.position.offset++;
    this.#reader.reset(run.keyBytes, run.keyStart, run.keyEnd);
    this.key = this.#source.key.readLast(this.#reader);
    this.#valueStart = run.valueStart;
    this.#valueEnd = run.valueEnd;
    this.#hasValue = false;
    return true;
  }

  /** Decoded when it is asked for, because a sample passes over most records. */
  get value(): unknown {
    if (this.#hasValue) return this.#value;
    this.#reader.reset(this.#run!.valueBytes, this.#valueStart, this.#valueEnd);
    this.#value = this.#source.value.readLast(this.#reader);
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
    return true;
  }

  excerpt(charsMax: number): string {
    if (this.#source.hasNoKeys) return show(this.value, charsMax);
    return `${show(this.key, charsMax)} ${show(this.value, charsMax)}`.slice(0, charsMax);
  }

  content(bytesMax: number): Uint8Array | undefined {
    const { keyStart, keyEnd } = this.#run!;
    // Checked before the conversion to text, which takes several times as much memory.
    if (keyEnd - keyStart + this.#valueEnd - this.#valueStart > bytesMax) return undefined;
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

/**
 * The types of a job's input: files, their splits, and the format that turns a split's bytes into
 * records. Files and splits are plain data, because they are sent to other threads and machines.
 *
 * To add an input format, write `formats/NAME/NAME.ts` and export its function from `src/index.ts`.
 *
 * - A format gives an {@link InputFormat}: its name, whether files may be cut into splits, and
 *   `open`, which returns a {@link RecordReader} for a split.
 * - The engine does the rest: it finds, opens and decompresses the files, cuts them into splits,
 *   shows progress, retries, and skips bad records. A reader reports a bad record by throwing
 *   `recordInvalid()` or `recordTooLarge()` (`input-error.ts`) from `next`. The next call of `next`
 *   continues with the record after it.
 * - Copy the format that is most like the new one: `json/` if a record is a line, `whole-files/` if
 *   a record needs the whole file, `fixed-records/` if the reader finds records in blocks of bytes,
 *   `warc/` if each record has a header, and `parquet/` if the reader has to seek.
 */

import type { CommonScales, DataType } from "../types/data-type.ts";
import type { TypeName } from "../types/type-names.ts";
import type { BatchReader, DecodeChunk, LookedAt } from "./batch.ts";
import type { AnyCodec } from "./codec/codec.ts";
import type { InputFile } from "./input-file.ts";
import type { LineCounts } from "./results/counters.ts";
import type { ByteRange, FileStatistics, RecordGuarantee, ScanFilter } from "./scan.ts";

export * from "./input-file.ts";

/** The bytes [start, end) of one file. The split has the records that begin in these bytes. */
export interface Segment {
  readonly file: InputFile;
  readonly start: number;
  readonly end: number;
  /** Set if the segment is a run that the previous step wrote, not a piece of an input file. */
  readonly run?: StepRun;
}

/** The columns that the log of a table states. @internal */
export interface LoggedTable {
  /** `kind` is the type as a program would declare it: "json" if it is nested. */
  readonly columns: ReadonlyMap<string, { readonly kind: TypeName; readonly type: DataType }>;
  readonly partitionColumns: readonly string[];
}

/** The metadata of a sorted run that the previous step wrote. */
export interface StepRun {
  readonly records: number;
  readonly blockBytesMax: number;
}

/**
 * A piece of an input file: the bytes [start, end). The function that a job passes to `located`
 * says where the piece is stored.
 */
export interface InputPiece {
  /**
   * The file: an absolute path, a URL on S3 or HDFS, or the `file:` URL of a file whose
   * path is not UTF-8.
   */
  readonly path: string;
  readonly start: number;
  readonly end: number;
}

/** The input of one map task: a piece of a large file, or several small files. */
export interface Split {
  readonly index: number;
  readonly segments: readonly Segment[];
  readonly sizeBytes: number;
  /** The first file of the whole input that is not empty; see `InputFormat.needsFirst`. */
  readonly first?: InputFile | undefined;
  /** If the step has several inputs, each with its own map: the index of the split's input. */
  readonly input?: number | undefined;
  /** In a run with a cache, the key of the split's map task, if it has one. */
  readonly cacheKey?: string | undefined;
}

/**
 * The position of a record in the input. It is the key of records of `text()`, `csv()`, `ndjson()`,
 * `parquet()`, `arrow()`, `xlsx()`, `warc()` and `fixedRecords()`.
 *
 * All records share one object, which changes with each record: read its fields during the call of
 * `map`, and do not keep the object.
 *
 * @example
 * ```ts
 * import { defineJob, int, string, tuple, text, identity } from "sheaf";
 *
 * // Sorts the errors of a log by file and offset.
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: tuple(string(), int()), value: string() },
 *   map({ path, offset }, line, emit) {
 *     if (line.includes("ERROR")) emit([path, offset], line);
 *   },
 *   reduce: identity,
 * });
 * ```
 */
export interface Position {
  /**
   * The path of the file relative to the input folder (or the prefix on S3), with forward slashes.
   * For an input that is a file, its base name.
   *
   * If files of several inputs would get the same path, the paths of those inputs are relative to
   * the folder that holds them all: `logs/web1/access.log logs/web2/access.log` become
   * `web1/access.log` and `web2/access.log`. For a glob, paths are relative to the last folder
   * before its first wildcard, so a quoted glob for the same two files gives the same paths.
   *
   * For a file in an archive, the path begins with the archive's path: `2024.zip/may/sales.csv`.
   *
   * Bytes of a path that are not UTF-8 are written as in a URL: `caf%E9.txt`.
   */
  readonly path: string;
  /** The index of the file in the input, from 0. Files in an archive have the archive's index. */
  readonly fileIndex: number;
  /**
   * The offset of the record's first byte in its file, or in the decompressed data of a compressed
   * file. For a UTF-16 file, it is the offset after conversion to UTF-8. The first line has offset
   * 0, even after a byte order mark.
   */
  readonly offset: number;
}

/**
 * Reads the records of one split in order. The caller repeats `while (reader.next())
 * use(reader.key, reader.value)` and `await reader.fill()` until `fill` returns false. `next` is
 * synchronous; `fill` returns a promise only if it has to wait, as for a compressed or remote file.
 */
export interface RecordReader<K, V> {
  /**
   * Moves to the next record in memory; false if more bytes are needed. Throws for a bad record.
   */
  next(): boolean;
  /** Reads more bytes; false at the end of the split. */
  fill(): boolean | Promise<boolean>;
  readonly key: K;
  readonly value: V;
  /**
   * The position of the current record, for messages and `_bad/`: one object, which changes with
   * each record.
   */
  readonly position: Position;
  /** The current record as readable text, cut to `charsMax` characters. */
  excerpt(charsMax: number): string;
  /**
   * A copy of the current record's bytes in its file, for `_bad/`; JSON for a record of a previous
   * step. Undefined if there are more than `bytesMax`, or if not all of them are in memory.
   */
  content(bytesMax: number): Uint8Array | undefined;
  /** Input bytes read so far, for progress; of a compressed file, the compressed bytes. */
  readonly bytesRead: number;
  /** Set if the offsets of `position` are not bytes. */
  readonly countsRows?: boolean | undefined;
  /**
   * Set if this reader only wraps another reader. A loop may then call the inner reader directly,
   * until the next call of `fill`, which may change it. @internal
   */
  readonly inner?: RecordReader<K, V> | undefined;
  /** Set if the records can also be read as batches of columns. @internal */
  readonly batches?: BatchReader | undefined;
  /** A few sentences about input that the job has not got, for the run to show. @internal */
  readonly warnings?: readonly string[];
  close(): void;
}

/**
 * An input format for records with keys of type K and values of type V: what `text()`, `csv()`,
 * `ndjson()`, `parquet()`, `arrow()`, `xlsx()`, `warc()`, `files()`, `fixedRecords()`, `source()`
 * and `outputOf()` return. Only the engine calls its methods.
 */
export interface InputFormat<K, V> {
  /** The name that messages show: `text()`. */
  readonly name: string;
  /** Whether an uncompressed file may be cut into several splits, at any byte. */
  readonly splittable: boolean;
  /** Whether the format filters records, so that the job sorts little. @internal */
  readonly picks?: boolean;
  /** Whether each record is a whole file. @internal */
  readonly wholeFiles?: boolean;
  /** Whether the format also reads files without text or records, such as PDF. @internal */
  readonly takesAny?: boolean;
  /** Whether only `.gz` and `.zst` files are decompressed for the format. @internal */
  readonly takesStored?: boolean;
  /** Ascending offsets at which a remote file can be cut without repeated downloads. @internal */
  readonly cutPoints?: (file: InputFile) => Promise<readonly number[]>;
  /** Loads what the first reader of this file would have to wait for. @internal */
  readonly loadAhead?: (file: InputFile) => Promise<void>;
  /** Whether the format compares each file with the first, which splits then name. @internal */
  readonly needsFirst?: boolean;
  /** What `Position.offset` counts, if not bytes; for messages. @internal */
  readonly offsetUnit?: "row" | "record";
  /**
   * Set for `source()`, which reads no files: lists the pieces of its input, for the files that the
   * run was given. @internal
   */
  readonly pieces?: (files: readonly InputFile[]) => unknown;
  /** For a `source()` with `version`: the version of a piece. @internal */
  readonly versionOf?: (piece: InputFile) => Promise<string>;
  /**
   * Set if bytes that are added to a file change no record that ends a megabyte before them. Says
   * whether the splits that began at `cuts` still begin with the same records. @internal
   */
  readonly mayGrow?: (
    file: InputFile,
    before: { readonly oldBytes: number; readonly cuts: readonly number[] },
  ) => boolean | Promise<boolean>;
  /** With `needsFirst`: all that the readers of other files take from the first. @internal */
  readonly takenFromFirst?: (first: InputFile) => Promise<unknown>;
  /** Opens a split, in a slot. The reader adds the lines it passes over to `counts`. @internal */
  open(split: Split, counts?: LineCounts): RecordReader<K, V>;
  /**
   * Checks the first file when the job is planned, and returns one line about it; "" if there is
   * nothing to say. Throws if the job cannot read the file, so that the run ends before its first
   * task. `head` is the beginning of the file; it is empty for a format with `takesStored`, which
   * reads the file itself. `readHead` gives a longer beginning.
   *
   * @internal
   */
  readonly inspect?: (
    file: InputFile,
    head: Uint8Array,
    readHead?: (bytes: number) => Promise<Uint8Array>,
  ) => Promise<string>;
  /**
   * The columns that each record has, with their types as the job has declared them; undefined if
   * only the files tell. @internal
   */
  readonly columns?: Readonly<Record<string, string>> | undefined;
  /** Undefined if code of the user's takes part in reading. @internal */
  readonly guarantee?: RecordGuarantee | undefined;
  /** Set if files have metadata about their rows. @internal */
  readonly statisticsOf?: (file: InputFile) => Promise<FileStatistics>;
  /** Returns a format that may skip the records which a filter rules out. @internal */
  readonly pruning?: (filter: ScanFilter) => InputFormat<K, V>;
  /** For such a format: some or all of what it skips of a file, in ascending order. @internal */
  readonly skippedIn?: (file: InputFile) => Promise<readonly ByteRange[]>;
  /** Set if the format can carry columns to an output as they are stored. @internal */
  readonly verbatim?: {
    /** Whether the values of a column lose something that this format of output can hold. */
    isNeeded(type: DataType, output: string): boolean;
    /** Returns a format whose records also have a twin of each of these fields. */
    withTwins(fields: readonly string[]): InputFormat<K, V>;
  };
  /** Reads the schema of the records from the metadata of the files and their tables. @internal */
  readonly schemaOf?: (
    files: readonly InputFile[],
    logs?: ReadonlyMap<InputFile, LoggedTable>,
    /** False if no output can hold the annotations of Arrow, which take time to read. */
    needsArrow?: boolean,
  ) => Promise<DataType>;
  /** The schema of the records of a table without files. @internal */
  readonly loggedSchemaOf?: (table: LoggedTable) => Promise<DataType>;
  /** Returns a format that reads each file with the `scales` of that schema. @internal */
  readonly withScales?: (scales: CommonScales) => InputFormat<K, V>;
  /**
   * Returns a format whose "date" columns keep the digits after the millisecond, which is slower:
   * these columns, or else all. @internal
   */
  readonly withFineTimes?: (fields: readonly string[] | undefined) => InputFormat<K, V>;
  /**
   * Returns a format that gives the same records, but may leave out all other fields than these,
   * and then does not decode them. The same holds for the inner fields that `inner` lacks.
   * @internal
   */
  readonly only?: (fields: readonly string[], inner?: LookedAt) => InputFormat<K, V>;
  /** Set if that `inner` may have `EACH_ITEM`. @internal */
  readonly prunesItems?: boolean;
  /**
   * For a format without columns: returns one that gives the same records, and whose batches have
   * these fields as columns, and perhaps all. @internal
   */
  readonly lookingAt?: (fields: LookedAt) => InputFormat<K, V>;
  /**
   * The value that all records of a file have in a field, because a folder such as `day=2026-01-31`
   * gives it. Undefined if that is not certain. @internal
   */
  readonly folderValue?: (
    file: InputFile,
    field: string,
  ) => Promise<{ readonly value: unknown } | undefined>;
  /** The hosts and racks that are near a piece of a file; called by the job's driver. @internal */
  readonly locate?: (piece: InputPiece) => readonly string[];
  /** Set if the input is the output of another step: its codecs. @internal */
  readonly step?: StepSource;
  /** Never set; only for type inference. @internal */
  readonly types?: { readonly key: K; readonly value: V };
}

/** The codecs of an input that is another step's output. */
export interface StepSource {
  /** The job that `outputOf()` was given. */
  readonly job: object;
  readonly key: AnyCodec;
  readonly value: AnyCodec;
  /** Set if a record is only its value, as in a dataset. */
  readonly hasNoKeys?: boolean;
  /** @internal */
  readonly chunkOf?: DecodeChunk;
}

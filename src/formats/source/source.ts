/**
 * `source()`: records from anywhere, such as a database, a web service, or a file that an npm
 * package reads. It is the reader interface of the MapReduce paper (section 4.4): one function of
 * the job lists the pieces of the input, and another reads a piece.
 */

import { checkArity } from "../../api/arity.ts";
import { checkNames } from "../../api/format-options.ts";
import type { InputFormat } from "../../api/input.ts";
import { jobInvalid } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import { pieceOf } from "./piece.ts";
import { type Records, type SourcePosition, SourceReader } from "./source-reader.ts";

/** A file that was named as input of a job with a `source()`. */
export interface SourceFile {
  /** Where to open it: an absolute path, or a URL on S3 or HDFS. */
  readonly path: string;
  /** The name as other formats show it: see `Position.path`. */
  readonly name: string;
  readonly sizeBytes: number;
}

/** The options of `source()`, besides the function that reads a piece. */
export interface SourcePieces<P> {
  /**
   * Lists the pieces of the input. Each piece is read by its own map task, and is read again if the
   * task fails. `files` are the inputs that the run was given. If the function does not declare
   * this parameter, the run accepts no inputs. Without `pieces`, one task reads everything.
   */
  readonly pieces?: (files: readonly SourceFile[]) => readonly P[] | Promise<readonly P[]>;
  /**
   * The hosts and racks that are near a piece, as for {@link located}; by default any worker reads
   * any piece.
   */
  readonly locate?: (piece: P) => readonly string[];
  /**
   * A string that changes whenever the records of a piece do, such as the time of a table's last
   * change. A run with a cache keeps a piece only if it has a version.
   */
  readonly version?: (piece: P) => string | Promise<string>;
}

/** A source that gives its records one by one. */
export interface SourceOptions<P, V> extends SourcePieces<P> {
  /** Reads a piece: a generator, async or not, that yields its records, or a list of them. */
  readonly read: (piece: P) => Records<V>;
}

/** A source that gives many records at a time. */
export interface BatchSourceOptions<P, V> extends SourcePieces<P> {
  /** Reads a piece: a generator, async or not, that yields arrays of records. */
  readonly readBatches: (piece: P) => Records<readonly V[]>;
}

/**
 * Reads records from anywhere: rows of a database, an API page by page, or a file format for which
 * there is an npm package. `pieces` lists the pieces of the input, and `read` gives the records of
 * one. The types of pieces and records follow from these functions. The key is the position of the
 * record, with its piece; the value is the record.
 *
 * `pieces` runs once, where the job is planned. A piece is plain data of at most 8,000 characters
 * as JSON, such as a range of ids or the number of a page. `read` runs in a map task, on a cluster
 * on any worker. If it throws, the piece is read again, up to `--max-attempts` times. Each time, it
 * must give the same records in the same order: sort the rows of a query, and read from a state
 * that does not change.
 *
 * A run needs no inputs then: `sheaf run job.ts -o out`. If it is given some, `pieces` gets the
 * files. There is one part unless `-R` says otherwise, because the size of the input is unknown.
 *
 * An async generator costs about half a microsecond for each `yield`. With `readBatches` in place
 * of `read`, each `yield` gives an array of records.
 *
 * @throws SheafError `JOB_INVALID` for unknown or missing options.
 * @example
 * ```ts
 * import { defineJob, int, source, string, sum } from "sheaf";
 *
 * // Counts the digits with which the squares of a million numbers begin.
 * export default defineJob({
 *   input: source({
 *     pieces: () => [0, 1, 2, 3].map((n) => ({ from: n * 250_000, to: (n + 1) * 250_000 })),
 *     *read({ from, to }) {
 *       for (let i = from; i < to; i++) yield i * i;
 *     },
 *   }),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, square, emit) {
 *     emit(String(square).charAt(0), 1);
 *   },
 *   reduce: sum,
 * });
 * ```
 */
export function source<P, V>(options: SourceOptions<P, V>): InputFormat<SourcePosition<P>, V>;
export function source<P, V>(options: BatchSourceOptions<P, V>): InputFormat<SourcePosition<P>, V>;
export function source(
  options: SourceOptions<unknown, unknown> | BatchSourceOptions<unknown, unknown>,
): InputFormat<SourcePosition<unknown>, unknown> {
  checkArity("source()", arguments, 1);
  checkNames("source()", options, ["pieces", "read", "readBatches", "locate", "version"]);
  const { pieces = () => ["all"], locate, version } = options;
  const isBatched = "readBatches" in options && options.readBatches !== undefined;
  const read = isBatched ? options.readBatches : (options as SourceOptions<unknown, unknown>).read;
  mustBeFunction("pieces", pieces);
  mustBeFunction(isBatched ? "readBatches" : "read", read);
  if (locate !== undefined) mustBeFunction("locate", locate);
  if (version !== undefined) mustBeFunction("version", version);
  if (options.pieces === undefined && read.length > 0)
    throw jobInvalid('source() needs a function "pieces", because it reads one piece at a time.');
  if (isBatched && "read" in options) {
    throw jobInvalid("source() takes read or readBatches, not both.");
  }
  return {
    name: "source()",
    splittable: false,
    offsetUnit: "record",
    pieces,
    ...(locate !== undefined && {
      locate: ({ path }) => locate(pieceOf({ path })),
    }),
    ...(version !== undefined && {
      async versionOf(file) {
        const text: unknown = await version(pieceOf(file));
        if (typeof text === "string") return text;
        throw jobInvalid(`it returned ${show(text)}, but must return a string`);
      },
    }),
    open: (split) => new SourceReader(split, read, isBatched),
  };
}

function mustBeFunction(name: string, value: unknown): void {
  if (typeof value === "function") return;
  throw jobInvalid(`source() needs a function "${name}", and was given ${show(value)}.`);
}

/**
 * The options of `run()`, as programs see them. Their bounds and defaults follow from the table in
 * `base/settings.ts`, and so do the flags that set the same options.
 */

import { resolve } from "node:path";
import type { RawParams } from "../../api/params.ts";
import type { JobEvent } from "../../api/results/report.ts";
import { usage } from "../../base/error.ts";
import { slotSizes } from "../../base/machine.ts";
import type { CancelSignal } from "../../base/platform-types.ts";
import {
  type NamedSetting,
  type NameWith,
  OPTIONS,
  type Settings,
  settingOf,
  settingsIn,
} from "../../base/settings.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { refuseOtherStore } from "../../files/stores/other-stores.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";
import type { GivenInputs } from "./input/given-inputs.ts";

/**
 * Options of `run()`: those of `sheaf run`, with sizes in bytes and times in milliseconds. A number
 * out of its bounds is refused with `USAGE`.
 *
 * @example
 * ```ts
 * import { run } from "sheaf";
 *
 * const tooLong = AbortSignal.timeout(60_000);
 * await run(new URL("./word-count.ts", import.meta.url), {
 *   inputs: ["logs/", "more/*.gz"],
 *   output: "out",
 *   overwrite: true,
 *   params: { least: 3 },
 *   signal: tooLong,
 * });
 * ```
 */
export interface RunOptions {
  /**
   * Files, folders and globs, in the order in which they are read. A folder includes all files
   * below it, except names that begin with "." or "_" and files that programs leave there. Any of
   * them may be on S3: `s3://bucket/key`, `s3://bucket/prefix/`. Credentials, region and endpoint
   * are those of the environment. They may also be on HDFS: `hdfs://namenode/path`, `hdfs:///path`.
   * A job with a `source()` needs none.
   *
   * The named inputs of a dataset are an object: `{ orders: "orders.csv", customers: ["a/", "b/"]
   * }`. It may also stand in the list, beside the inputs without a name.
   */
  readonly inputs?: GivenInputs;
  /**
   * The folder for the parts, or `s3://bucket/prefix`, or `hdfs://namenode/path`. It must be
   * missing or empty, unless `overwrite` is set. It must not be in a place where the next run would
   * read it as input.
   *
   * With `csvOutput()`, `jsonOutput()` and `parquetOutput()`, a name with an extension, such as
   * `report.csv`, is one file. With any format, `"-"` is the standard output of this process.
   */
  readonly output: string;
  /**
   * Whether `output` is one file, in which the parts follow each other, or a folder of parts. By
   * default, the job's output format and the name decide.
   */
  readonly oneFile?: boolean;
  /**
   * Names the parts by their format, as `part-00000.parquet`, and keeps the manifest, `_bad/` and
   * `_logs/` in `.NAME.sheaf/` beside the folder. Then DuckDB, polars, pyarrow and Spark open the
   * folder by its path. A dataset always writes its folders so.
   */
  readonly partEndings?: boolean;
  /**
   * R, the number of reduce tasks and parts, 1 to 100,000; by default one for each 64 MB of input,
   * up to 32.
   */
  readonly partitions?: number;
  /**
   * Attempts that run at once, each in a thread of its own, 1 to 1024. By default there is one per
   * core, within the limits of a container and as far as the memory allows.
   */
  readonly slots?: number;
  /** Buffers of one slot, in bytes, 16 MB to 16 GB; 256 MB by default. More is spilled to disk. */
  readonly memoryBytes?: number;
  /**
   * The input of one map task, in bytes, at least 1 KB. The default is 64 MB for jobs that search
   * for a pattern or fold records into numbers. On one machine, jobs that fold get up to 256 MB.
   * Jobs that sort their records get 16 to 64 MB, and at most half of `memoryBytes`. The default is
   * smaller if slots would otherwise be idle, but at least 1 MB unless `map` is async. With any
   * size, a map task whose records take long passes some of them to idle slots.
   */
  readonly splitBytes?: number;
  /**
   * The minimum number of map tasks, as far as the input can be cut, 1 to 1,000,000. Use it on a
   * cluster for an input of few records that each take long. Choose a few tasks for each slot.
   */
  readonly mapTasks?: number;
  /** The job's params, before its schema has checked them. */
  readonly params?: RawParams;
  /**
   * Files and folders that travel with the job, up to 128 MB and 10,000 files. The job's current
   * folder is then a temporary one with their copies, on every machine. A path below `cwd` keeps
   * its relative path there, any other gets its last part, and `"PATH#NAME"` gets that name.
   */
  readonly files?: readonly string[];
  /**
   * How many bad records may be skipped; 0 by default. They are kept in `_bad/` of the output: up
   * to 2 MB of each task in full, and excerpts of the others. A compressed file that is cut or
   * damaged counts as one bad record, and none of its records is used. To detect this, compressed
   * files of more than 8 MB are read twice.
   */
  readonly skipBadRecords?: number;
  /** With `false`, a dataset's filters and joins run where they are written. True by default. */
  readonly optimize?: boolean;
  /**
   * Replaces the content of the output folder when the run succeeds. On S3 and HDFS, it replaces
   * only the output of an earlier run.
   */
  readonly overwrite?: boolean;
  /**
   * Runs everything in this thread, one record after the other, for a debugger. Ctrl-C (SIGINT)
   * ends the run even if a function of the job loops forever, unless that function is async.
   */
  readonly inline?: boolean;
  /**
   * Time without progress after which an attempt is ended, 100 to 86,400,000 (a day); 600,000 (ten
   * minutes) by default.
   */
  readonly taskTimeoutMs?: number;
  /** Attempts of one task before the job fails, 1 to 100; 4 by default. */
  readonly maxAttempts?: number;
  /**
   * Runs a share of the map and reduce tasks a second time, from 0 to 1, and at least one of each.
   * A `warning` event names each task that gives another result, the first record that differs, and
   * the lines in which the job reads the clock or random numbers. A job whose `map` or `reduce`
   * changes something elsewhere does that twice, too. A `sinkOutput()` gets its results only once:
   * then no reduce task runs again.
   */
  readonly audit?: number;
  /**
   * A folder, `s3://bucket/prefix` or `hdfs://namenode/path` that keeps the results of tasks. A
   * later run takes those whose input, code and params are still the same. Sheaf cannot see what a
   * function reads by itself, such as a file, a server or the clock: name it with `dependsOn()`.
   * With other machines, all must see this place.
   */
  readonly cache?: string;
  /** The limit of `cache` in bytes; 10 GB by default. The entries used longest ago are removed. */
  readonly cacheBytes?: number;
  /** Takes nothing from `cache`, and replaces its results. */
  readonly recompute?: boolean;
  /** Where intermediate files go; the system's temporary folder by default. */
  readonly workDirectory?: string;
  /** Cancels the run: it cleans up and rejects with `CANCELLED`. */
  readonly signal?: CancelSignal;
  /** Called with each event of the run. An error that it throws is not caught. */
  readonly onEvent?: (event: JobEvent) => void;
  /** The folder for relative paths; the current folder of the process by default. */
  readonly cwd?: string;
}

/** Fails to compile unless `RunOptions` and the table of settings have the same names. */
type Same<A extends B, B extends Again, Again = A> = A;
type OptionName = Same<keyof RunOptions, Exclude<NameWith<object>, NameWith<{ only: string }>>>;

/** The checked options of a run. `settingOf` gives the default of any that is missing. */
export interface ResolvedOptions extends Settings {
  readonly slots: number;
  readonly memoryBytes: number;
  readonly params: RawParams;
  readonly skipBadRecords: number;
  readonly cwd: string;
  /** Whether the parts hold encoded records. The job's output format is then not used. */
  readonly asRecords?: boolean;
  /** Whether a job that aggregates numbers, as with `sum`, may get larger splits than usual. */
  readonly allowsLargeSplits?: boolean;
}

/** Checks the numbers and fills in the defaults. Throws `USAGE`. */
export function resolveOptions(options: RunOptions): ResolvedOptions {
  if (options.output === "") {
    throw usage("There is no output. Name the folder for the parts.");
  }
  refuseOtherStore(options.output);
  for (const row of OPTIONS) checkBounds(row, options[row.name as OptionName]);
  if (options.inline === true && options.audit !== undefined) {
    throw usage(
      "A run in this thread (inline) has no tasks that could run again (audit). Leave out one of the " +
        "two.",
    );
  }
  if (options.inline === true && (options.skipBadRecords ?? 0) > 0) {
    throw usage(
      "A run in this thread (inline) stops at the first error, to show it to a debugger: it cannot " +
        "skip bad records. Leave out one of the two.",
    );
  }
  const cwd = options.cwd ?? process.cwd();
  return {
    ...settingsIn({ ...options, cache: cacheOf(options, cwd) }),
    ...slotSizes(options),
    params: options.params ?? {},
    skipBadRecords: settingOf(options, "skipBadRecords"),
    cwd,
  };
}

/** The absolute path or the URL of the cache. */
function cacheOf(
  { cache, cacheBytes, inline, output }: RunOptions,
  cwd: string,
): string | undefined {
  if (cache === undefined) {
    if (cacheBytes === undefined) return undefined;
    throw usage("The size of the cache is given, but no cache. Name its folder too: --cache DIR");
  }
  if (cache === "") throw usage("The cache has no name. Name its folder.");
  if (inline === true) {
    throw usage(
      "A run in this thread (inline) calls every function, for a debugger: it cannot use a cache. " +
        "Leave out one of the two.",
    );
  }
  refuseOtherStore(cache);
  const [location, above] = [cache, output].map((path) =>
    isRemoteUrl(path) ? path : resolve(cwd, path),
  );
  const asFolder = (path = "") => `${path.replaceAll("\\", "/").replace(/\/+$/, "")}/`;
  if (!asFolder(location).startsWith(asFolder(above))) return location;
  throw usage(
    `Cannot keep the cache in ${cache}: the output ${output} is there or above it, and each run ` +
      "replaces the output. Name another folder.",
  );
}

/** @throws SheafError `USAGE`. */
export function checkBounds(row: NamedSetting, given: unknown): void {
  if (given === undefined) return;
  const value = given as number;
  const wrong = (bounds: string) => usage(`${row.name} is ${value}; it must be ${bounds}.`);
  if (row.kind === "share" && !(value >= 0 && value <= 1)) throw wrong("from 0 to 1");
  if (row.kind === "percentage" && !(value > 0 && value <= 1)) {
    throw wrong("more than 0, and 1 at the most");
  }
  if (!("min" in row)) return;
  const { kind, min, max } = row;
  if (Number.isSafeInteger(value) && value >= min && value <= max) return;
  const inWords = (bound: number): string =>
    kind === "size" ? `${withCommas(bound)} (${sizeInWords(bound)})` : withCommas(bound);
  if (max === Number.MAX_SAFE_INTEGER) throw wrong(`an integer of ${inWords(min)} or more`);
  throw wrong(`an integer from ${inWords(min)} to ${inWords(max)}`);
}

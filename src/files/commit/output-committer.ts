/**
 * The interface for committing a job's output. Attempts write parts and side files (bad records and
 * logs) under temporary names on their own machine. The committer records which attempt of each
 * partition has won, and publishes the files of all winners at once. Folders, S3 and HDFS each have
 * an implementation, and the code that runs a job works with any of them.
 *
 * What always holds: an incomplete output never looks complete, whenever a process dies.
 */

import type { InputFile } from "../../api/input.ts";
import type { Manifest } from "../../api/results/manifest.ts";
import type { Part, StepLabel } from "../../api/results/report.ts";
import type { OutputFile } from "./one-file/output-file.ts";
import type { UploadTarget, WrittenPart } from "./part/written.ts";
import type { AttemptSideFiles, SideFileLabel, SideFiles } from "./side-files.ts";

/** The options of a committer. */
export interface OutputCommitterOptions {
  /** The output folder, absolute, or a URL on S3 or HDFS. */
  readonly output: string;
  /** Whether the output of an earlier job may be replaced. */
  readonly overwrite: boolean;
  /** Unique among the jobs that write to this output: 16 hexadecimal digits. */
  readonly jobId: string;
  readonly compression: "none" | "gzip";
  /** The ending of the parts of `commitTask`, such as "csv"; by default they have none. */
  readonly ending?: string | undefined;
  /** The user's current folder; by default `process.cwd()`. */
  readonly cwd?: string;
  /** The file into which the parts are joined; `output` is then the folder beside it. */
  readonly file?: OutputFile | undefined;
  /** Set if the run replaces only the partitions that it writes (`partitions/`). */
  readonly table?: TableLayout | undefined;
  /** Gives the manifest to store; `output` is then the folder beside a table. */
  readonly amend?: (manifest: Manifest) => Promise<Manifest>;
}

/** The fields that name the folders of a table, and the ending of its parts, such as `.csv.gz`. */
export interface TableLayout {
  readonly fields: readonly string[];
  readonly ending: string;
  /** Says why readers could not read a new part together with the files that stay, last first. */
  readonly conflict?: (
    kept: AsyncIterable<InputFile>,
    added: InputFile,
  ) => Promise<string | undefined>;
}

/** A complete part that a task has written to a location of `stepRuns`. */
export interface AdoptedPart extends Omit<Part, "name"> {
  /** Its path or URL. In a remote store, an empty part is not there. */
  readonly path: string;
  /** Its folder in the output, such as `hits/day=2026-01-31`; empty for the output itself. */
  readonly folder: string;
  /** What follows the number in its name, such as `.csv.gz`. */
  readonly ending: string;
}

/**
 * Call `check`, `prepare`, `commitTask` for each part or `adoptParts` for all, and then `commitJob`
 * or `abort`.
 */
export interface OutputCommitter {
  /** The output as messages show it: the real path of the folder or file, or the URL. */
  readonly output: string;
  /** Set if a folder beside the output holds the manifest. Read it after the publication. */
  readonly folderBeside?: string | undefined;
  /** The parts that are committed, by partition. */
  readonly parts: Part[];
  /** Bad records and logs, to be published with the parts. */
  readonly sideFiles: SideFiles;
  /**
   * Refuses an output that contains data, or that the user cannot have meant to replace. `inputs`
   * are the files that the job reads, and `code` returns its source files.
   *
   * @throws SheafError `USAGE` or `OUTPUT_EXISTS`.
   */
  check(inputs: readonly string[], code?: () => Iterable<string>): void | Promise<void>;
  /** If the run replaces partitions of a table: one of its data files, if it has any. */
  storedFile?(): Promise<InputFile | undefined>;
  /** Prepares the output. `workDirectory` is for files that must not be stored at the output. */
  prepare(workDirectory: string): void | Promise<void>;
  /**
   * Takes over the unfinished output of another process with the same `jobId`. Call it instead of
   * `check` and `prepare`. If the other process had begun to publish, this undoes the publication,
   * or removes its leftovers. Returns false if there is nothing to take over, because the output
   * was published or removed.
   *
   * @throws SheafError `OUTPUT_FAILED`.
   */
  resume(workDirectory: string): boolean | Promise<boolean>;
  /**
   * Returns the manifest if another process has published the output with the same `jobId`, and
   * removes the leftovers of that process. Call it before `resume`, or after a failure.
   */
  published(): Manifest | undefined | Promise<Manifest | undefined>;
  /**
   * Stores the list of input files, so that a process that takes over can plan the same job. The
   * list is removed when the output is published or aborted. Returns false if another process has
   * already stored a list; that list is kept.
   */
  keepInput(input: Buffer): boolean | Promise<boolean>;
  /** Returns the list that `keepInput` has stored, if any. */
  keptInput(): string | undefined | Promise<string | undefined>;
  /**
   * Stores the sorted runs that pass from one pipeline step to the next. All machines can read
   * them. They are removed when the output is published or aborted.
   */
  readonly stepRuns: StepRuns;
  /**
   * Writes the side files of an attempt as `sideFiles` does, and also stores them for a process
   * that takes over.
   */
  preserve(attempt: SideFileLabel, files: AttemptSideFiles): void | Promise<void>;
  /** The folder that contains the files of `partPath`. */
  readonly partsFolder: string;
  /** The temporary file to which an attempt writes its part. */
  partPath(partition: number, attempt: number): string;
  /** Where the attempt uploads the finished file; undefined if the file itself is committed. */
  uploadTarget(partition: number, attempt: number): UploadTarget | undefined;
  /**
   * Commits the part of an attempt. The first attempt of a partition wins. A later attempt's part
   * is removed, and the winner's part is returned.
   */
  commitTask(partition: number, attempt: number, written: WrittenPart): Part;
  /**
   * Commits all parts at once, and numbers those of each folder in their order. A process that
   * takes over may call it again with the same parts.
   */
  adoptParts(parts: readonly AdoptedPart[]): Promise<void>;
  /**
   * Publishes the output. If it throws, the output is as it was before the job, unless the
   * run replaces single partitions.
   *
   * @throws SheafError `OUTPUT_EXISTS` if data was written to the output meanwhile;
   * `OUTPUT_FAILED`.
   */
  commitJob(manifest: Manifest): void | Promise<void>;
  /**
   * Removes everything that the job has written. After `commitJob` it does nothing. It never
   * throws.
   */
  abort(): void | Promise<void>;
}

/** Where runs pass between steps. The rest is removed when the output is published or aborted. */
export interface StepRuns {
  /**
   * Makes the folder or prefix for the runs of one iteration of a step. Returns the path of a
   * folder, or a URL.
   */
  open(step: StepLabel): string;
  /**
   * Removes this folder or prefix with its runs, after the next step has read them. It never
   * throws.
   */
  remove(location: string): void | Promise<void>;
}

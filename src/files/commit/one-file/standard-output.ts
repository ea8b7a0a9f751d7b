/**
 * An output that is written to standard output: `-o -`. The parts are joined when all of them are
 * there, so a run that fails writes nothing.
 *
 * If the reader exits early, as `head` does, writing stops without an error.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Writable } from "node:stream";
import type { Manifest } from "../../../api/results/manifest.ts";
import type { Part } from "../../../api/results/report.ts";
import { assert } from "../../../base/assert.ts";
import { systemCodeOf } from "../../../base/error.ts";
import { spellControls } from "../../../base/wording/controls.ts";
import type { OutputCommitter, StepRuns } from "../output-committer.ts";
import { outputError } from "../output-error.ts";
import { attemptPartName, partName } from "../part/part-name.ts";
import type { WrittenPart } from "../part/written.ts";
import { type AttemptSideFiles, type SideFileLabel, SideFiles } from "../side-files.ts";
import { FolderStepRuns } from "../step-runs.ts";
import type { JoinParts } from "./output-file.ts";

/** The name of standard output, as an output and as an input. */
export const STANDARD_STREAM = "-";

const READER_HAS_ENDED = new Set(["EPIPE", "ERR_STREAM_DESTROYED", "ERR_STREAM_WRITE_AFTER_END"]);

/** The options of the committer. */
export interface StandardOutputOptions {
  readonly join: JoinParts;
  /** Called before the first byte is written. */
  readonly beforeOutput: (() => void) | undefined;
  /** Aborts the writing, which could otherwise wait for the reader forever. */
  readonly signal: AbortSignal | undefined;
}

export class StandardOutputCommitter implements OutputCommitter {
  readonly output = STANDARD_STREAM;
  readonly #options: StandardOutputOptions;
  readonly #parts = new Map<number, Part>();
  #folder: string | undefined;
  #sideFiles: SideFiles | undefined;

  constructor(options: StandardOutputOptions) {
    this.#options = options;
  }

  check(): void {}

  prepare(workDirectory: string): void {
    this.#folder = join(workDirectory, "output");
    mkdirSync(this.#folder);
    this.#sideFiles = new SideFiles(this.#folder);
  }

  /** No other process can continue to write to the standard output of a dead process. */
  resume(): false {
    return false;
  }

  published(): undefined {}

  keepInput(): true {
    return true;
  }

  keptInput(): undefined {}

  get stepRuns(): StepRuns {
    return new FolderStepRuns(this.partsFolder);
  }

  preserve(attempt: SideFileLabel, files: AttemptSideFiles): void {
    this.sideFiles.write(attempt, files);
  }

  get sideFiles(): SideFiles {
    assert(this.#sideFiles !== undefined, "an output is prepared before it is written");
    return this.#sideFiles;
  }

  get partsFolder(): string {
    assert(this.#folder !== undefined, "an output is prepared before it is written");
    return this.#folder;
  }

  partPath(partition: number, attempt: number): string {
    return join(this.partsFolder, attemptPartName(partition, attempt));
  }

  uploadTarget(): undefined {}

  commitTask(partition: number, attempt: number, { records, bytes, crc32 }: WrittenPart): Part {
    const path = this.partPath(partition, attempt);
    const winner = this.#parts.get(partition);
    if (winner !== undefined) {
      rmSync(path, { force: true });
      return winner;
    }
    const part = { name: partName(partition, "none"), records, bytes, crc32 };
    renameSync(path, join(this.partsFolder, part.name));
    this.#parts.set(partition, part);
    return part;
  }

  get parts(): Part[] {
    return [...this.#parts].sort(([a], [b]) => a - b).map(([, part]) => part);
  }

  async commitJob({ parts }: Manifest): Promise<void> {
    const stored = parts.map((part) => ({ ...part, path: join(this.partsFolder, part.name) }));
    this.#options.beforeOutput?.();
    await writeToStandardOutput(this.#options.join(stored), this.#options.signal);
    this.sideFiles.finish();
    showSideFiles(this.partsFolder);
  }

  /** The files are in the work folder, which the caller removes. */
  abort(): void {}
}

/** Shows bad records and task logs on standard error, because this output has no folder. */
export function showSideFiles(parent: string): void {
  for (const folder of ["_logs", "_bad"].map((name) => join(parent, name))) {
    if (!existsSync(folder)) continue;
    for (const name of readdirSync(folder).sort()) {
      const bytes = readFileSync(join(folder, name));
      process.stderr.write(process.stderr.isTTY ? spellControls(bytes.toString()) : bytes);
    }
  }
}

/**
 * Writes all blocks to standard output. The command line replaces `process.stdout.write`, to
 * redirect the prints of the job's own code. So this calls the original `write` of the stream's
 * class.
 */
export async function writeToStandardOutput(
  blocks: AsyncIterable<Uint8Array>,
  signal: AbortSignal | undefined,
): Promise<void> {
  const stream = process.stdout;
  const onError = (): void => {};
  stream.on("error", onError);
  try {
    for await (const block of stream.isTTY ? asText(blocks) : blocks) {
      signal?.throwIfAborted();
      if (block.length > 0) await writeBlock(stream, block, signal);
    }
  } catch (error) {
    signal?.throwIfAborted();
    if (READER_HAS_ENDED.has(systemCodeOf(error) ?? "")) return;
    throw outputError("write to", "standard output", error);
  } finally {
    stream.off("error", onError);
  }
}

/** The blocks with their control codes escaped, so that results cannot control a terminal. */
async function* asText(blocks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const block of blocks) {
    const text = rest + decoder.decode(block, { stream: true });
    // The line feed may be in the next block.
    rest = text.endsWith("\r") ? "\r" : "";
    yield Buffer.from(spellControls(text.slice(0, text.length - rest.length)));
  }
  yield Buffer.from(spellControls(rest + decoder.decode()));
}

function writeBlock(
  stream: NodeJS.WriteStream,
  block: Uint8Array,
  signal: AbortSignal | undefined,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal?.reason);
    signal?.addEventListener("abort", abort, { once: true });
    Writable.prototype.write.call(stream, block, "buffer" as BufferEncoding, (error) => {
      signal?.removeEventListener("abort", abort);
      if (error) reject(error);
      else resolve();
    });
  });
}

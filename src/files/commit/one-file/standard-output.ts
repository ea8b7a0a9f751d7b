/**
 * An output that is written to standard output: `-o -`. The parts are joined when all of them are
 * there, so a run that fails writes nothing.
 *
 * If the reader exits early, as `head` does, writing stops without an error.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { Writable } from "node:stream";
import type { Manifest } from "../../../api/results/manifest.ts";
import { systemCodeOf } from "../../../base/error.ts";
import { spellControls } from "../../../base/wording/controls.ts";
import { BaseCommitter, type PartMove, type SettledAttempt } from "../base-committer.ts";
import type { OutputCommitter, StepRuns } from "../output-committer.ts";
import { outputError } from "../output-error.ts";
import { FolderStepRuns } from "../step-runs.ts";
import type { JoinParts } from "./output-file.ts";

/** The name of standard output, as an output and as an input. */
export const STANDARD_STREAM = "-";

/**
 * The name of the file through which a cluster writes to a client's standard output. It tells the
 * driver, which plans the job, how wide the client's terminal is.
 */
export function streamFileName(id: string): string {
  const { isTTY, columns } = process.stdout;
  return `.sheaf-output-${id}${isTTY ? `-terminal-${columns || ""}` : ""}`;
}

/** Set if the output is standard output, or a file of `streamFileName`. */
export function streamOf(
  output: string,
): { readonly isTerminal: boolean; readonly columns: number | undefined } | undefined {
  const name = output === STANDARD_STREAM ? streamFileName("0") : basename(output);
  const found = /^\.sheaf-output-[\da-f-]+?(-terminal-(\d*))?(?:\.gz)?$/.exec(name);
  if (found === null) return undefined;
  return { isTerminal: found[1] !== undefined, columns: Number(found[2]) || undefined };
}

const READER_HAS_ENDED = new Set(["EPIPE", "ERR_STREAM_DESTROYED", "ERR_STREAM_WRITE_AFTER_END"]);

/** The options of the committer. */
export interface StandardOutputOptions {
  readonly join: JoinParts;
  /** Called before the first byte is written. */
  readonly beforeOutput: (() => void) | undefined;
  /** Aborts the writing, which could otherwise wait for the reader forever. */
  readonly signal: AbortSignal | undefined;
}

export class StandardOutputCommitter extends BaseCommitter implements OutputCommitter {
  readonly #options: StandardOutputOptions;

  constructor(options: StandardOutputOptions) {
    super(STANDARD_STREAM, { compression: "none" });
    this.#options = options;
  }

  check(): void {}

  prepare(workDirectory: string): void {
    mkdirSync(join(workDirectory, "output"));
    this.useFolders(join(workDirectory, "output"));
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

  uploadTarget(): undefined {}

  protected settle({ partition, attempt, won }: SettledAttempt): void {
    const path = this.partPath(partition, attempt);
    if (won === undefined) rmSync(path, { force: true });
    else renameSync(path, join(this.partsFolder, won.name));
  }

  protected moveParts(moves: readonly PartMove[]): void {
    for (const { from, name } of moves) renameSync(from, join(this.partsFolder, name));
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

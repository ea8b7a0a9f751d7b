/**
 * Reads a compressed file or an archive to its end before any of its records is used, because only
 * the end shows whether the file is complete. The content of a small file is kept, so that it is
 * decompressed only once.
 */

import { SheafError } from "../../base/error.ts";
import { isUnreadableContent } from "../input-error.ts";
import type { ByteSource } from "./byte-source.ts";
import { MemorySource } from "./memory-source.ts";
import type { OpenedFile } from "./open-contents.ts";

const BUFFER_BYTES_MIN = 256 * 1024;
/** A file with more bytes, decompressed, is read a second time. */
const KEPT_BYTES_MAX = 8 * 1024 * 1024;

/** Checks one file after another, with the same buffer. */
export class FileChecker {
  readonly #onAlive: () => void;
  #buffer = Buffer.alloc(0);

  /** `onAlive` is called after each read. */
  constructor(onAlive: () => void) {
    this.#onAlive = onAlive;
  }

  /**
   * Yields the files from `open`, but only after it has read all of them once. Plain files are not
   * read, because nothing in them shows damage.
   *
   * @throws the errors of the sources, before it yields anything; see {@link isBroken}.
   */
  async *openIntact(open: () => AsyncGenerator<OpenedFile>): AsyncGenerator<OpenedFile> {
    let checked = 0;
    let kept: OpenedFile | undefined;
    for await (const opened of open()) {
      if (opened.isStored) {
        yield opened;
        return;
      }
      const content = opened.refusal === undefined ? await this.#check(opened.source) : undefined;
      const isKept = checked++ === 0 && content !== undefined;
      kept = isKept
        ? { ...opened, source: new MemorySource(content, opened.file.sizeBytes) }
        : undefined;
    }
    if (kept === undefined) yield* open();
    else yield kept;
  }

  /**
   * Reads a source to its end, and closes it. Returns the bytes, which are valid until the next
   * file is checked, or undefined if there are too many.
   */
  async #check(source: ByteSource): Promise<Buffer | undefined> {
    try {
      let end = 0;
      let isKept = true;
      for (;;) {
        if (end === this.#buffer.length && !this.#grow()) {
          isKept = false;
          end = 0;
        }
        const count = await source.read(this.#buffer, end, this.#buffer.length);
        if (count === 0) break;
        end += count;
        this.#onAlive();
      }
      source.verify();
      return isKept ? this.#buffer.subarray(0, end) : undefined;
    } finally {
      source.close();
    }
  }

  #grow(): boolean {
    const bytes = Math.max(BUFFER_BYTES_MIN, 2 * this.#buffer.length);
    if (bytes > KEPT_BYTES_MAX) return false;
    const grown = Buffer.allocUnsafeSlow(bytes);
    this.#buffer.copy(grown);
    this.#buffer = grown;
    return true;
  }
}

/**
 * Whether the file itself is damaged, or not one that a job can read, so that reading it fails at
 * any time and on any machine.
 */
export function isBroken(error: unknown): error is SheafError {
  if (!(error instanceof SheafError)) return false;
  return error.code === "INPUT_CORRUPT" || isUnreadableContent(error);
}

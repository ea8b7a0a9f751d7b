/**
 * Tracks whether the storage can still be used. It is unusable once it is closed, or once a disk
 * operation has failed. After a failed fsync, the kernel may regard pages as clean that never
 * reached the disk, so a later successful fsync proves nothing ("Can Applications Recover from
 * fsync Failures?", ATC'20). Only a new process, which writes the uncertain bytes again, knows what
 * is durable.
 */

import { SheafError } from "../../../base/error.ts";
import { closedError, diskError, isNoSpace } from "./storage-error.ts";

export class StorageStatus {
  readonly #folder: string;
  /** Why the storage cannot be used any more. */
  #end: unknown;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Throws the reason if the storage cannot be used any more. */
  check(): void {
    if (this.#end !== undefined) throw this.#end;
  }

  /**
   * Runs a disk operation. If it fails, the storage cannot be used any more, and the error says
   * what could not be done.
   */
  async attempt<T>(action: string, call: () => Promise<T>): Promise<T> {
    this.check();
    try {
      return await call();
    } catch (thrown) {
      this.#end ??= this.#errorOf(action, thrown);
      throw this.#end;
    }
  }

  /**
   * Like `attempt`, for an operation that nothing depends on yet. If the disk has no space for it,
   * only this operation fails.
   */
  async attemptOptional<T>(action: string, call: () => Promise<T>): Promise<T> {
    this.check();
    try {
      return await call();
    } catch (thrown) {
      const error = this.#errorOf(action, thrown);
      if (!isNoSpace(error)) this.#end ??= error;
      throw error;
    }
  }

  close(): void {
    this.#end ??= closedError(this.#folder);
  }

  /** Errors of the operating system are explained. Others are bugs, and keep their own message. */
  #errorOf(action: string, thrown: unknown): unknown {
    const isOfSystem =
      thrown instanceof Error && "syscall" in thrown && !(thrown instanceof SheafError);
    return isOfSystem ? diskError(this.#folder, action, thrown) : thrown;
  }
}

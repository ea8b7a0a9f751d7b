/**
 * Writes a snapshot of this member's own state, under a temporary name. `commit` publishes it, and
 * `discard` removes it.
 */

import { assert } from "../../../../base/assert.ts";
import type { StoredSnapshot } from "../../raft/snapshot/stored-snapshot.ts";
import type { StorageStatus } from "../storage-status.ts";
import type { SnapshotFile } from "./snapshot-file.ts";

/** Either `commit` or `discard` must be called; calls must not overlap. */
export class SnapshotWriter {
  readonly #file: SnapshotFile;
  readonly #status: StorageStatus;
  readonly #publish: () => Promise<StoredSnapshot>;
  readonly #onEnd: () => void;
  #isDone = false;

  constructor(
    file: SnapshotFile,
    status: StorageStatus,
    hooks: { readonly publish: () => Promise<StoredSnapshot>; readonly onEnd: () => void },
  ) {
    this.#file = file;
    this.#status = status;
    this.#publish = hooks.publish;
    this.#onEnd = hooks.onEnd;
  }

  /**
   * Adds bytes of the state. Large pieces cost less than small ones. After a call failed with
   * `NO_SPACE`, only `discard` may be called.
   *
   * @throws SheafError `NO_SPACE`, `DATA_FAILED`.
   */
  write(bytes: Uint8Array): Promise<void> {
    assert(!this.#isDone, "a snapshot is written before it is committed or discarded");
    return this.#status.attemptOptional("write a snapshot", () => this.#file.add(bytes));
  }

  /**
   * Publishes the snapshot: it is complete and durable, and the log may be compacted up to it.
   * Resolves to the newest snapshot, which is another member's if a newer one was installed
   * meanwhile.
   */
  async commit(): Promise<StoredSnapshot> {
    assert(!this.#isDone, "a snapshot is committed or discarded once");
    const newest = await this.#status.attemptOptional("publish a snapshot", this.#publish);
    this.#isDone = true;
    this.#onEnd();
    return newest;
  }

  /** Removes the written bytes. Does nothing after `commit`. */
  async discard(): Promise<void> {
    if (this.#isDone) return;
    this.#isDone = true;
    await this.#status.attempt("remove a snapshot", () => this.#file.remove());
    this.#onEnd();
  }
}

/**
 * An export or an API may generate other bytes for each request. So planning saves one response in
 * a temporary file, which all threads of its process read. Other processes ask the server again.
 *
 * What always holds: the file has no name, so it leaves nothing behind when the process dies. It is
 * closed when no `InputFile` of the planning thread refers to it any more.
 */

import { randomUUID } from "node:crypto";
import { closeSync, fstatSync, openSync, readSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { InputFile } from "../../../api/input.ts";
import { assert } from "../../../base/assert.ts";
import type { MissingRange } from "../../read/remote/remote-ranges.ts";

/** The limits for all open snapshots of a thread. */
const SNAPSHOTS_MAX = 1000;
const SNAPSHOT_BYTES_MAX = 8 * 1024 ** 3;

const used = { files: 0, bytes: 0 };
const unreachable = new FinalizationRegistry<SnapshotWriter>((writer) => writer.discard());

/** Whether a snapshot may grow by this size. */
export function hasRoomFor(sizeBytes: number): boolean {
  return used.files < SNAPSHOTS_MAX && used.bytes + sizeBytes <= SNAPSHOT_BYTES_MAX;
}

/** Gives up when there is no room, because most responses can be downloaded again. */
export class SnapshotWriter {
  #descriptor: number | undefined;
  #sizeBytes = 0;

  constructor() {
    const path = join(tmpdir(), `sheaf-download-${randomUUID()}`);
    try {
      this.#descriptor = openSync(path, "wx+", 0o600);
      used.files++;
      rmSync(path);
    } catch {
      this.discard();
    }
  }

  write(chunk: Buffer): void {
    if (!hasRoomFor(chunk.length)) this.discard();
    if (this.#descriptor === undefined) return;
    this.#sizeBytes += chunk.length;
    used.bytes += chunk.length;
    try {
      writeFileSync(this.#descriptor, chunk);
    } catch {
      this.discard();
    }
  }

  finish(): Pick<InputFile, "snapshot"> {
    if (this.#descriptor === undefined) return {};
    const snapshot = { descriptor: this.#descriptor, identity: identityOf(this.#descriptor) };
    unreachable.register(snapshot, this);
    return { snapshot };
  }

  discard(): void {
    if (this.#descriptor === undefined) return;
    closeSync(this.#descriptor);
    this.#descriptor = undefined;
    used.files--;
    used.bytes -= this.#sizeBytes;
  }
}

function identityOf(descriptor: number): string {
  const { ino, size, mtimeMs } = fstatSync(descriptor);
  return [process.pid, ino, size, mtimeMs].join();
}

/** Whether this process has the snapshot. In any other, its descriptor means something else. */
export function hasSnapshot({ snapshot }: InputFile): boolean {
  try {
    return snapshot !== undefined && identityOf(snapshot.descriptor) === snapshot.identity;
  } catch {
    return false;
  }
}

/** See `FetchRange`. */
export async function fetchFromSnapshot(range: MissingRange): Promise<void> {
  const bytes = Buffer.allocUnsafe(range.end - range.start);
  const count = readSync(range.file.snapshot!.descriptor, bytes, 0, bytes.length, range.start);
  assert(count === bytes.length && hasSnapshot(range.file), "a snapshot outlives its run");
  range.keep(bytes);
}

/**
 * A run marker is a small object in the output on S3 that names the process of a run. It lets other
 * runs distinguish the leftovers of a dead run from the objects that a live run is writing. It is
 * written before all other objects, removed after them, and renewed every minute while the run
 * lives.
 */

import { ownerText, RENEWAL_MS } from "../../../commit/run-owner.ts";
import type { S3Store, WriteCondition } from "../s3-store.ts";
import type { S3Location } from "../s3-url.ts";

/** The marker of a run of this process. */
export class RunMarker {
  readonly #store: S3Store;
  readonly #location: S3Location;
  readonly #renewalMs: number;
  #renewal: NodeJS.Timeout | undefined;

  constructor(store: S3Store, location: S3Location, renewalMs: number = RENEWAL_MS) {
    this.#store = store;
    this.#location = location;
    this.#renewalMs = renewalMs;
  }

  /** Writes the marker, and renews it from now on. */
  async write(): Promise<void> {
    await this.#put();
    this.#renewal = setInterval(() => void this.#renew(), this.#renewalMs).unref();
  }

  /** Whether the marker still exists. Another run removes it if it considers this run dead. */
  async exists(): Promise<boolean> {
    return (await this.#store.head(this.#location)) !== undefined;
  }

  /** Stops renewing the marker. */
  close(): void {
    clearInterval(this.#renewal);
  }

  async #put(condition?: WriteCondition): Promise<void> {
    await this.#store.write(this.#location, Buffer.from(ownerText()), condition);
  }

  async #renew(): Promise<void> {
    try {
      // A removed marker must not be written again: this run would not notice that its parts were
      // removed too.
      const found = await this.#store.head(this.#location);
      if (found !== undefined) await this.#put({ etag: found.etag });
    } catch {
      // The next renewal tries again.
    }
  }
}

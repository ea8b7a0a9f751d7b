/**
 * A driver that cannot start yet, because it waits for its turn or its bundle. Messages to it are
 * kept until it has started.
 */

import type { JobDriver } from "../leader/leader-context.ts";
import type { ToDriver } from "./driver-message.ts";

export class PendingDriver implements JobDriver {
  #driver: JobDriver | undefined;
  readonly #queued: ToDriver[] = [];
  #isStopped = false;
  #isClosed = false;

  /**
   * `ready` resolves with the function that starts the driver. It rejects if there will be no
   * driver.
   */
  constructor(ready: Promise<() => JobDriver>) {
    ready.then(
      (begin) => this.#begin(begin),
      () => {},
    );
  }

  send(message: ToDriver): void {
    if (this.#driver === undefined) this.#queued.push(message);
    else this.#driver.send(message);
  }

  stop(): void {
    this.#isStopped = true;
    this.#driver?.stop();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#driver?.close();
  }

  #begin(begin: () => JobDriver): void {
    if (this.#isClosed) return;
    this.#driver = begin();
    for (const message of this.#queued.splice(0)) this.#driver.send(message);
    if (this.#isStopped) this.#driver.stop();
  }
}

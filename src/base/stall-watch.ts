/**
 * Aborts a request that makes no progress. Otherwise a broken connection, which looks like a slow
 * one, would block its slot forever.
 */

/** The abort reason of a request without progress. */
export class Stalled extends Error {
  override readonly name = "Stalled";
}

/** Create one per request, and call `close` when the request has ended. */
export class StallWatch {
  readonly #controller = new AbortController();
  readonly #afterMs: number;
  #timer: NodeJS.Timeout;
  #progressCount = 0;
  #isClosed = false;

  /** Aborts after `afterMs` without a call of `progressed`. */
  constructor(afterMs: number) {
    this.#afterMs = afterMs;
    this.#timer = this.#start();
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Call this when the request has made progress. */
  progressed(): void {
    this.#progressCount++;
  }

  /** Aborts the request for another reason. */
  abort(reason: unknown): void {
    this.#controller.abort(reason);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #start(): NodeJS.Timeout {
    const countBefore = this.#progressCount;
    return setTimeout(() => {
      // If the thread was busy all the time, data may be waiting in its sockets. This lets the
      // thread read them before the check.
      this.#timer = setTimeout(() => setImmediate(() => this.#abortIfStalled(countBefore)), 0);
    }, this.#afterMs);
  }

  #abortIfStalled(countBefore: number): void {
    if (this.#isClosed) return;
    if (this.#progressCount !== countBefore) this.#timer = this.#start();
    else this.#controller.abort(new Stalled(`no progress for ${this.#afterMs / 1000} s`));
  }
}

/**
 * Runs a request with a `StallWatch`. If the watch aborts it, this throws the abort reason instead
 * of the request's own error.
 */
export async function watched<T>(
  timeoutMs: number,
  signal: AbortSignal | undefined,
  send: (watch: StallWatch) => Promise<T>,
): Promise<T> {
  signal?.throwIfAborted();
  const watch = new StallWatch(timeoutMs);
  const abort = () => watch.abort(signal?.reason);
  signal?.addEventListener("abort", abort, { once: true });
  try {
    return await send(watch);
  } catch (thrown) {
    throw watch.signal.aborted ? watch.signal.reason : thrown;
  } finally {
    signal?.removeEventListener("abort", abort);
    watch.close();
  }
}

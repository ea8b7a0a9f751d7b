/**
 * A hook that loads a page's data and keeps it up to date. While the server or the masters do not
 * answer, the page keeps the last data, and shows its age.
 */

import { useEffect, useRef, useState } from "preact/hooks";
import { SourceError } from "./page-source.ts";

/** The least time between an answer and the next request. */
const PAUSE_MS = 1000;
/**
 * The largest share of time that is spent on loading. So data that takes long to load is loaded
 * less often.
 */
const LOADING_SHARE_MAX = 0.1;
const PAUSE_MS_MAX = 15_000;
/** The time between a failed request and the next one. */
const RETRY_MS = 2000;

export interface Loaded<T> {
  readonly data?: T;
  readonly failure?: SourceError;
  /** When the requests began to fail, by the browser's clock. */
  readonly failingSinceMs?: number;
}

export interface Loader<T> {
  load(signal: AbortSignal): Promise<T>;
  /** Calls `changed` when there is more to load. Returns a function that ends these calls. */
  watch(changed: () => void): () => void;
  /** Whether the data is final. */
  isFinal?(data: T): boolean;
}

/** Loads the data at once, and again when `key` or the data changes. */
export function useLoaded<T>(key: string, loader: Loader<T>): Loaded<T> {
  const [loaded, setLoaded] = useState<Loaded<T>>({});
  // Holds the loader of the latest rendering, because the effect below runs only when the key
  // changes.
  const latest = useRef(loader);
  latest.current = loader;

  useEffect(() => {
    const stopping = new AbortController();
    const { signal } = stopping;
    void follow(
      () => latest.current,
      signal,
      (next) => setLoaded(next),
    );
    return () => stopping.abort();
  }, [key]);
  return loaded;
}

type Change<T> = (before: Loaded<T>) => Loaded<T>;

async function follow<T>(
  loader: () => Loader<T>,
  signal: AbortSignal,
  update: (change: Change<T>) => void,
): Promise<void> {
  const changes = new ChangeFlag(signal);
  let unwatch: (() => void) | undefined;
  while (!signal.aborted) {
    changes.isSeen = true;
    const begunMs = performance.now();
    try {
      const data = await loader().load(signal);
      if (signal.aborted) break;
      update(() => ({ data }));
      if (loader().isFinal?.(data) === true) break;
    } catch (thrown) {
      if (signal.aborted) break;
      if (!(thrown instanceof SourceError)) throw thrown;
      update(({ data, failingSinceMs = Date.now() }) => ({
        ...(data !== undefined && { data }),
        failure: thrown,
        failingSinceMs,
      }));
      await pause(RETRY_MS);
      continue;
    }
    unwatch ??= loader().watch(() => changes.add());
    const tookMs = performance.now() - begunMs;
    await pause(Math.min(PAUSE_MS_MAX, Math.max(PAUSE_MS, tookMs / LOADING_SHARE_MAX)));
    await changes.next();
  }
  unwatch?.();
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Remembers whether the data has changed since the last request. */
class ChangeFlag {
  isSeen = true;
  #wake: (() => void) | undefined;

  constructor(signal: AbortSignal) {
    signal.addEventListener("abort", () => this.add());
  }

  add(): void {
    this.isSeen = false;
    this.#wake?.();
  }

  /** Waits until the data has changed since the last request. */
  async next(): Promise<void> {
    if (this.isSeen) await new Promise<void>((resolve) => (this.#wake = resolve));
  }
}

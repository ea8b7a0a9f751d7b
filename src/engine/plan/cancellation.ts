/**
 * Cancellation by the caller's AbortSignal: the run ends with `CANCELLED` at once, at any stage.
 */

import { SheafError } from "../../base/error.ts";

/** The error of a run that its caller has cancelled. */
export function cancelled(): SheafError {
  return new SheafError("CANCELLED", "The run was cancelled; nothing was written.");
}

/** Throws `CANCELLED` if the signal is aborted. */
export function throwIfCancelled(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true) throw cancelled();
}

/**
 * Waits for an operation that cannot be interrupted, such as loading the job's module. Throws
 * `CANCELLED` as soon as the signal is aborted.
 */
export async function unlessCancelled<T>(
  waiting: Promise<T>,
  signal: AbortSignal | undefined,
): Promise<T> {
  if (signal === undefined) return await waiting;
  // After a cancellation, no other code handles its rejection.
  void waiting.catch(() => undefined);
  let cancel: (() => void) | undefined;
  const abort = new Promise<never>((_, reject) => {
    cancel = () => reject(cancelled());
    signal.addEventListener("abort", cancel, { once: true });
  });
  try {
    throwIfCancelled(signal);
    return await Promise.race([waiting, abort]);
  } finally {
    signal.removeEventListener("abort", cancel!);
  }
}

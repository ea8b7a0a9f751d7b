/** Detects async functions by their return value. The user's functions may be sync or async. */

/** Whether a value is a promise, or an object with a `then` method. */
export function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as { then?: unknown } | null | undefined)?.then === "function";
}

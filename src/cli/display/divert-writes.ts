/**
 * Intercepts the writes to a stream. The user's module may print at any moment, and its text must
 * neither break the progress bars nor get into the NDJSON.
 */

/** The part of a stream that is intercepted. */
export interface WritableText {
  write(text: string): unknown;
}

/**
 * Replaces `stream.write`, so that `take` gets each chunk and the original `write`. Returns the
 * function to undo this.
 */
export function divertWrites(
  stream: WritableText,
  take: (chunk: string | Uint8Array, write: (text: string | Uint8Array) => void) => void,
): () => void {
  const own = Object.getOwnPropertyDescriptor(stream, "write");
  const original = stream.write as (chunk: string | Uint8Array) => unknown;
  const write = (chunk: string | Uint8Array): void => {
    original.call(stream, chunk);
  };
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    take(chunk, write);
    // `write(chunk, encoding?, callback?)`: the caller may wait for the callback.
    const callback = rest.find((argument) => typeof argument === "function");
    if (callback !== undefined) queueMicrotask(callback as () => void);
    return true;
  };
  return () => {
    if (own === undefined) Reflect.deleteProperty(stream, "write");
    else Object.defineProperty(stream, "write", own);
  };
}

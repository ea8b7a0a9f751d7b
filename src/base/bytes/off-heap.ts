/**
 * Buffers that are safe to use with `Buffer.copy`. `Buffer.alloc` puts up to 64 bytes on V8's heap,
 * and Node 26 may abort the process when optimised code copies with such a buffer: "Lazy deopt after
 * a fast API call with return value is unsupported".
 */

/** A buffer of zeros outside V8's heap, however small it is. */
export function offHeapBuffer(bytes: number): Buffer {
  return Buffer.from(new ArrayBuffer(bytes));
}

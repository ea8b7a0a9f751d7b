/** Arrays that the threads of a process share. Nobody changes one after it has been made. */

import { bytesOf, copyBytes } from "./copy-bytes.ts";

/** A copy in shared memory, which a message passes to another thread without copying it again. */
export function sharedCopy<A extends Uint8Array | Int32Array | Float64Array | BigInt64Array>(
  array: A,
): A {
  const buffer = new SharedArrayBuffer(array.byteLength);
  copyBytes(bytesOf(array), 0, array.byteLength, new Uint8Array(buffer), 0);
  const Kind = array instanceof Uint8Array ? Uint8Array : array.constructor;
  return new (Kind as new (buffer: SharedArrayBuffer) => A)(buffer);
}

/**
 * Caches `DataView`s of buffers. A `DataView` reads four bytes at once, but creating one costs as
 * much as thirty reads. The cache has the last two buffers, because callers often alternate between
 * two, such as the input block and a writer's buffer.
 */

export class ByteViews {
  #bytes: Uint8Array = NONE;
  #view = viewOf(NONE);
  #otherBytes: Uint8Array = NONE;
  #otherView = this.#view;

  /** The view of a buffer. */
  of(bytes: Uint8Array): DataView {
    return bytes === this.#bytes ? this.#view : this.#switchTo(bytes);
  }

  #switchTo(bytes: Uint8Array): DataView {
    const view = bytes === this.#otherBytes ? this.#otherView : viewOf(bytes);
    this.#otherBytes = this.#bytes;
    this.#otherView = this.#view;
    this.#bytes = bytes;
    this.#view = view;
    return view;
  }
}

const NONE = new Uint8Array(0);

/** A new view of a buffer. */
export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

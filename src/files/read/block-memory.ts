/**
 * The buffer for the blocks of a reader. In a map attempt it is a part of the slot's memory, where
 * kernels can read it. Other readers get a separate buffer, which the next reader reuses. A new
 * buffer would cost over a millisecond per split, as much as reading and searching 3 MB, because
 * the system must allocate and clear its pages.
 */

import { INPUT_BLOCK_BYTES } from "../../base/limits.ts";
import { borrowInputBlock, returnInputBlock } from "../../kernels/slot-memory.ts";

/** The buffer of this thread, while no reader uses it. */
let idle: Buffer | undefined;

/** Returns a buffer of this size, with arbitrary content. */
export function borrowBlock(bytes: number): Buffer {
  if (bytes === INPUT_BLOCK_BYTES) {
    const block = borrowInputBlock() ?? idle;
    if (block === idle) idle = undefined;
    if (block !== undefined) return block;
  }
  return Buffer.allocUnsafeSlow(bytes);
}

/** Takes back a buffer that is no longer used. It is kept if it has the usual size. */
export function returnBlock(block: Buffer): void {
  if (returnInputBlock(block)) return;
  if (block.length === INPUT_BLOCK_BYTES) idle = block;
}

/**
 * The CRC-32 of blocks in a slot's memory. Node's own function uses no vector instructions, so a
 * kernel shortens the block first (`assembly/checksum.ts`).
 */

import { crc32 } from "node:zlib";
import { code } from "./generated/checksum.ts";
import { CHECKSUM_SCRATCH } from "./scratch.ts";
import { memoryOf } from "./slot-memory.ts";

/** For fewer bytes, the kernel saves no time. */
const KERNEL_BYTES_MIN = 2048;
/** The kernel has applied the earlier checksum. With this value, `crc32` starts from zero. */
const NO_INITIAL_VALUE = 0xffffffff;

interface ChecksumKernel {
  shorten(from: number, to: number, before: number, scratch: number): number;
}

/** The same as `crc32` of node:zlib, for any bytes. */
export function checksumOfBlock(block: Uint8Array, before = 0): number {
  const memory = block.length < KERNEL_BYTES_MIN ? undefined : memoryOf(block);
  const kernel = memory?.kernel<ChecksumKernel>(code);
  if (kernel === undefined) return crc32(block, before);
  const { offset } = CHECKSUM_SCRATCH;
  const from = block.byteOffset;
  const bytes = kernel.shorten(from, from + block.length, before, offset);
  return crc32(new Uint8Array(block.buffer, offset, bytes), NO_INITIAL_VALUE);
}

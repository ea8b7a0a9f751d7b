/**
 * The CRC-32 of an attempt's blocks. Node's own function uses no vector instructions, so a
 * kernel shortens the block first (`assembly/checksum.ts`).
 */

import { crc32 } from "node:zlib";
import { copyBytes } from "../base/bytes/copy-bytes.ts";
import { code } from "./generated/checksum.ts";
import { CHECKSUM_COPY_SCRATCH, CHECKSUM_SCRATCH } from "./scratch.ts";
import { currentSlotMemory } from "./slot-memory.ts";

/** For fewer bytes, the kernel saves no time. */
const KERNEL_BYTES_MIN = 2048;
/** The kernel has applied the earlier checksum. With this value, `crc32` starts from zero. */
const NO_INITIAL_VALUE = 0xffffffff;

interface ChecksumKernel {
  shorten(from: number, to: number, before: number, scratch: number): number;
}

/** The same as `crc32` of node:zlib, for any bytes. */
export function checksumOfBlock(block: Uint8Array, before = 0): number {
  const memory = block.length < KERNEL_BYTES_MIN ? undefined : currentSlotMemory();
  const kernel = memory?.kernel<ChecksumKernel>(code);
  if (memory === undefined || kernel === undefined) return crc32(block, before);
  if (block.buffer !== memory.buffer) return checksumOfCopies(block, before, memory.scratch);
  const { offset } = CHECKSUM_SCRATCH;
  const from = block.byteOffset;
  const bytes = kernel.shorten(from, from + block.length, before, offset);
  return crc32(new Uint8Array(block.buffer, offset, bytes), NO_INITIAL_VALUE);
}

function checksumOfCopies(block: Uint8Array, before: number, scratch: Buffer): number {
  const { offset, bytes } = CHECKSUM_COPY_SCRATCH;
  let checksum = before;
  for (let start = 0; start < block.length; start += bytes) {
    const end = copyBytes(block, start, Math.min(block.length, start + bytes), scratch, offset);
    checksum = checksumOfBlock(scratch.subarray(offset, end), checksum);
  }
  return checksum;
}

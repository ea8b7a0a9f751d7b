/**
 * Reads a map output to its end, and verifies the checksums of all its blocks.
 */

import { type FileHandle, open } from "node:fs/promises";
import type { RegionColumns } from "../../rpc/wire/region.ts";
import { BlockCheck } from "../fetch/block-check.ts";

const PIECE_BYTES = 1024 * 1024;

/** Whether the file has exactly these regions, and none is damaged. */
export async function isWholeOutput(path: string, regions: RegionColumns): Promise<boolean> {
  const file = await open(path).catch(() => undefined);
  if (file === undefined) return false;
  try {
    return await hasValidRegions(file, regions);
  } catch {
    return false;
  } finally {
    await file.close();
  }
}

async function hasValidRegions(
  file: FileHandle,
  { lengthBytes, blockBytesMax }: RegionColumns,
): Promise<boolean> {
  const buffer = Buffer.allocUnsafe(PIECE_BYTES);
  let piece = buffer.subarray(0, 0);
  for (const [partition, length] of lengthBytes.entries()) {
    const check = new BlockCheck(blockBytesMax[partition]!);
    for (let left = length; left > 0; ) {
      if (piece.length === 0) {
        const { bytesRead } = await file.read(buffer, 0, PIECE_BYTES);
        if (bytesRead === 0) return false;
        piece = buffer.subarray(0, bytesRead);
      }
      const ours = piece.subarray(0, left);
      if (check.add(ours) !== undefined) return false;
      left -= ours.length;
      piece = piece.subarray(ours.length);
    }
    if (!check.isWhole) return false;
  }
  const rest = await file.read(buffer, 0, 1);
  return piece.length === 0 && rest.bytesRead === 0;
}

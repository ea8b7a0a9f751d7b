/**
 * Asks HDFS which hosts and racks store the blocks of a job's input. That takes a request for each
 * file, and only makes the job faster. So the number of files and the time are limited, and the
 * largest files come first. If a request fails, its file gets no locations.
 */

import type { InputFile, InputPiece } from "../../../api/input.ts";
import { inParallel } from "../../../base/in-parallel.ts";
import { type HdfsBlock, HdfsStore } from "./hdfs-store.ts";
import { parseHdfsUrl } from "./hdfs-url.ts";

const FILES_MAX = 100_000;
const ASKING_MS_MAX = 10_000;
/** Each request adds a listener to a signal, and Node warns about more than ten. */
const REQUESTS_AT_ONCE = 8;
/** HDFS reports this rack for every host if no racks are configured. */
const NO_RACK = "/default-rack";
/**
 * Files that many jobs read may have hundreds of replicas, but a piece may name only 100 locations.
 */
const REPLICAS_MAX = 8;

/**
 * Returns a function that names the hosts and racks of a piece, like the callback of `located()`.
 */
export async function locateBlocks(
  files: readonly InputFile[],
  signal: AbortSignal | undefined,
): Promise<(piece: InputPiece) => string[]> {
  const largest = files
    .filter(({ sizeBytes }) => sizeBytes > 0)
    .sort((a, b) => b.sizeBytes - a.sizeBytes)
    .slice(0, FILES_MAX);
  const deadline = AbortSignal.timeout(ASKING_MS_MAX);
  const blocks = new Map<string, readonly HdfsBlock[]>();
  await inParallel(largest, REQUESTS_AT_ONCE, async ({ path }) => {
    if (deadline.aborted || signal?.aborted === true) return;
    const location = parseHdfsUrl(path);
    const options = { role: "read", failsFast: true, signal: deadline } as const;
    blocks.set(path, await new HdfsStore(location, options).blocks(location.path).catch(() => []));
  });
  return (piece) => placesOfPiece(blocks.get(piece.path) ?? [], piece);
}

/** The hosts and racks that store at least half of the piece. */
export function placesOfPiece(blocks: readonly HdfsBlock[], { start, end }: InputPiece): string[] {
  const bytes = new Map<string, number>();
  for (const block of blocks) {
    if (block.start >= end) break;
    if (block.end <= start) continue;
    const shared = Math.min(end, block.end) - Math.max(start, block.start);
    const names = block.nodes.slice(0, REPLICAS_MAX).flatMap(({ host, rack }) => [host, rack]);
    for (const name of new Set(names)) bytes.set(name, (bytes.get(name) ?? 0) + shared);
  }
  bytes.delete(NO_RACK);
  return [...bytes].flatMap(([name, count]) => (2 * count >= end - start ? [name] : []));
}

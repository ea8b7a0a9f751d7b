/**
 * Copies the regions of intermediate files that a failed task has read, because the run removes
 * these files. If the regions are too large, only the record or group that failed is copied. The
 * replay reads the copy.
 */

import { closeSync, openSync, readFileSync, readSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Segment } from "../../api/input.ts";
import type { ErasedDefinition } from "../../api/job.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { visitGroup } from "../../engine/plan/report/visit-group.ts";
import type { RecordSource } from "../../engine/shuffle/record-source.ts";
import { RunReader } from "../../engine/shuffle/run-file/run-reader.ts";
import { RunWriter } from "../../engine/shuffle/run-file/run-writer.ts";
import type { MapTaskSpec, ReduceTaskSpec } from "../../engine/task/task-spec.ts";
import type { RunRegion } from "../../files/commit/region.ts";

type Encoded = Pick<RecordSource, `${"key" | "value"}${"Bytes" | "Start" | "End"}`>;

export type KeptSpec = MapTaskSpec | ReduceTaskSpec;

/**
 * A task spec whose regions are stored in `content`, one after the other. Their paths are empty.
 */
export interface CopiedRegions {
  readonly spec: KeptSpec;
  readonly content: Uint8Array;
  /** The number of copied values, if the group was too large to copy all of them. */
  readonly valuesKept?: number;
}

/** The regions of intermediate files that a task reads; none if it reads input files. */
export function regionsOf(spec: KeptSpec): RunRegion[] {
  const regions = spec.kind === "reduce" ? spec.regions : spec.split.segments.flatMap(regionOf);
  return regions.filter(({ lengthBytes }) => lengthBytes > 0);
}

function regionOf({ file, start, end, run }: Segment): RunRegion[] {
  if (run === undefined) return [];
  return [{ path: file.path, offset: start, lengthBytes: end - start, ...run }];
}

/** Copies all regions that a task reads. Returns undefined if they exceed `bytesMax`. */
export function copyRegions(spec: KeptSpec, bytesMax: number): CopiedRegions | undefined {
  const copied = copyRuns(regionsOf(spec), bytesMax);
  return copied && { spec: withRegions(spec, copied.copies), content: copied.content };
}

/** The bytes of regions, one after the other, and the regions within them. */
export function copyRuns(
  regions: readonly RunRegion[],
  bytesMax: number,
): { content: Uint8Array; copies: RunRegion[] } | undefined {
  const bytes = regions.reduce((sum, { lengthBytes }) => sum + lengthBytes, 0);
  if (bytes > bytesMax) return undefined;
  const content = Buffer.allocUnsafeSlow(bytes);
  let offset = 0;
  const copies = regions.map((region) => {
    copyBytes(region, content, offset);
    const copy = { ...region, path: "", offset };
    offset += region.lengthBytes;
    return copy;
  });
  return { content, copies };
}

function copyBytes({ path, offset, lengthBytes }: RunRegion, target: Buffer, start: number): void {
  const descriptor = openSync(path, "r");
  try {
    for (let done = 0; done < lengthBytes;) {
      const count = readSync(descriptor, target, start + done, lengthBytes - done, offset + done);
      if (count === 0) throw new Error(`${path} is shorter than its regions`);
      done += count;
    }
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Copies one record of a map task, or one group of a reduce task. If a group is too large, only its
 * first values are copied, up to `bytesMax` and until `signal` is aborted. Undefined if there is
 * nothing to copy. `job` is undefined for a dataset, whose groups are not copied.
 */
export async function copyRecord(
  job: ErasedDefinition | undefined,
  spec: KeptSpec,
  ordinal: number,
  bytesMax: number,
  signal?: AbortSignal,
): Promise<CopiedRegions | undefined> {
  if (job === undefined && spec.kind === "reduce") return undefined;
  const path = join(spec.directory, `${spec.fileName}.record`);
  const writer = new RunWriter(path);
  let bytes = 0;
  let count = 0;
  const take = (record: Encoded): boolean => {
    const { keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd } = record;
    bytes += keyEnd - keyStart + valueEnd - valueStart;
    if (bytes > bytesMax) return false;
    count++;
    writer.write(keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd);
    return true;
  };
  try {
    const regions = regionsOf(spec);
    const isWhole =
      spec.kind === "reduce"
        ? await visitGroup(job!, regions, ordinal, take, signal)
        : await visitRecord(regions, ordinal, take, job === undefined);
    if (count === 0 || (spec.kind === "map" && !isWhole)) return undefined;
    const region = writer.endRegion();
    writer.finish();
    return {
      spec: withRegions(spec, [{ path: "", ...region }]),
      content: readFileSync(path),
      ...(!isWhole && { valuesKept: count }),
    };
  } finally {
    writer.discard();
  }
}

/**
 * Reads the sorted runs of a split up to the record with this ordinal, and calls `visit` for it.
 * The runs of a dataset have column chunks; then it visits a chunk with only that record.
 */
async function visitRecord(
  regions: readonly RunRegion[],
  ordinal: number,
  visit: (record: Encoded) => boolean,
  hasChunks: boolean,
): Promise<boolean> {
  const chunks = hasChunks && (await import("../../engine/query/operators/vectors/chunks.ts"));
  let before = 0;
  for (const region of regions) {
    if (before + region.records <= ordinal) {
      before += region.records;
      continue;
    }
    const reader = new RunReader(region.path, region);
    try {
      while (reader.next()) {
        const { keyBytes, valueBytes, valueStart } = reader;
        const row = ordinal - before;
        before += chunks ? chunks.rowsOfChunk(valueBytes, valueStart)! : 1;
        if (before <= ordinal) continue;
        if (!chunks) return visit(reader);
        const [chunk, to] = [
          new chunks.ChunkReader().read(valueBytes, valueStart),
          new ByteWriter(),
        ];
        chunks.writeChunk(to, chunk, row, row + 1);
        const value = { valueBytes: to.bytes, valueStart: 0, valueEnd: to.position };
        return visit({ keyBytes, keyStart: 0, keyEnd: 0, ...value });
      }
    } finally {
      reader.close();
    }
  }
  return false;
}

/** Writes copied regions to a file in `directory`, and returns the spec that reads them there. */
export function placeRegions({ spec, content }: CopiedRegions, directory: string): KeptSpec {
  const path = join(directory, "regions");
  writeFileSync(path, content);
  return withRegions(
    spec,
    regionsOf(spec).map((region) => ({ ...region, path })),
  );
}

function withRegions(spec: KeptSpec, regions: readonly RunRegion[]): KeptSpec {
  if (spec.kind === "reduce") return { ...spec, regions };
  const [first] = spec.split.segments;
  const segments = regions.map(({ path, offset, lengthBytes, records, blockBytesMax }) => ({
    file: { ...first!.file, path },
    start: offset,
    end: offset + lengthBytes,
    run: { records, blockBytesMax },
  }));
  return { ...spec, split: { ...spec.split, segments } };
}

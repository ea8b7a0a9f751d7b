/**
 * Converts regions (the partitions of a map output) to and from protocol buffers. The sizes of a
 * map output's regions are sent as three columns, and the receiver should keep them in that form. A
 * job with 10,000 map and 1,000 reduce tasks has ten million regions, too many to keep as objects.
 */

import type { Incarnation, WorkerName } from "../../../base/ids.ts";
import { PARTITIONS_MAX } from "../../../base/limits.ts";
import {
  BLOCK_HEADER_BYTES,
  BLOCK_PAYLOAD_BYTES_MAX,
} from "../../../engine/shuffle/run-file/run-format.ts";
import type { Region } from "../../../files/commit/region.ts";
import type {
  Region as WireRegion,
  MapOutputRegions as WireRegions,
  RegionSource as WireSource,
} from "../generated/sheaf/v1/region.ts";
import { incarnationFromWire, workerFromWire } from "./attempt.ts";
import { address, count, invalid, present } from "./checks.ts";

/** The sizes of a region, without its place in a file. */
export type RegionSize = Omit<Region, "offset">;

/** The worker that has a region, and its address. */
export interface RegionSource {
  readonly worker: WorkerName;
  readonly incarnation: Incarnation;
  readonly address: string;
}

/** The regions of one map output, by partition; the columns have the same length. */
export interface RegionColumns {
  readonly lengthBytes: readonly number[];
  readonly records: readonly number[];
  readonly blockBytesMax: readonly number[];
}

const BLOCK_BYTES_MAX = BLOCK_HEADER_BYTES + BLOCK_PAYLOAD_BYTES_MAX;

/** The columns of the regions of a map output. */
export function columnsOf(regions: readonly RegionSize[]): RegionColumns {
  return {
    lengthBytes: regions.map((region) => region.lengthBytes),
    records: regions.map((region) => region.records),
    blockBytesMax: regions.map((region) => region.blockBytesMax),
  };
}

/** The region of one partition. */
export function regionOf(columns: RegionColumns, partition: number): RegionSize {
  return {
    lengthBytes: present("partition", columns.lengthBytes[partition]),
    records: present("partition", columns.records[partition]),
    blockBytesMax: present("partition", columns.blockBytesMax[partition]),
  };
}

export function columnsToWire({ lengthBytes, records, blockBytesMax }: RegionColumns): WireRegions {
  return {
    lengthBytes: lengthBytes as number[],
    records: records as number[],
    blockBytesMax: blockBytesMax as number[],
  };
}

export function columnsFromWire(field: string, wire: WireRegions): RegionColumns {
  const { lengthBytes, records, blockBytesMax } = wire;
  const rows = lengthBytes.length;
  if (rows > PARTITIONS_MAX) throw invalid(field, `has ${rows} regions`);
  if (records.length !== rows || blockBytesMax.length !== rows) {
    throw invalid(field, "has columns of different lengths");
  }
  let sumBytes = 0;
  for (let row = 0; row < rows; row++) {
    checkRegion(field, lengthBytes[row]!, records[row]!, blockBytesMax[row]!);
    sumBytes += lengthBytes[row]!;
  }
  // The sum must be a safe integer, because the offset of a region is the sum of the lengths before
  // it.
  count(`${field}.length_bytes, in sum,`, sumBytes);
  return wire;
}

export function regionToWire({ lengthBytes, records, blockBytesMax }: RegionSize): WireRegion {
  return { lengthBytes, records, blockBytesMax };
}

export function regionFromWire(field: string, wire: WireRegion | undefined): RegionSize {
  const { lengthBytes, records, blockBytesMax } = present(field, wire);
  checkRegion(field, lengthBytes, records, blockBytesMax);
  return { lengthBytes, records, blockBytesMax };
}

export function sourceToWire({ worker, incarnation, address }: RegionSource): WireSource {
  return { workerName: worker, incarnation, address };
}

export function sourceFromWire(field: string, wire: WireSource | undefined): RegionSource {
  const source = present(field, wire);
  return {
    worker: workerFromWire(`${field}.worker_name`, source.workerName),
    incarnation: incarnationFromWire(`${field}.incarnation`, source.incarnation),
    address: address(`${field}.address`, source.address),
  };
}

/**
 * Checks the numbers of a region. A reader allocates memory for the largest block, so a wrong
 * number must be refused.
 */
function checkRegion(field: string, length: number, records: number, blockMax: number): void {
  count(field, length);
  count(field, records, length);
  count(field, blockMax, Math.min(length, BLOCK_BYTES_MAX));
  if (length > 0 === (records === 0 || blockMax === 0)) {
    throw invalid(
      field,
      `has ${length} bytes, ${records} records, and blocks of ${blockMax} bytes`,
    );
  }
}

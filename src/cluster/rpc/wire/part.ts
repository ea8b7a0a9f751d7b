/** Converts the parts of a published output to and from protocol buffers. */

import { PART_NAME } from "../../../api/results/manifest.ts";
import type { Part } from "../../../api/results/report.ts";
import type { Part as WirePart } from "../generated/sheaf/v1/event.ts";
import { count, invalid } from "./checks.ts";
import { crc32FromWire, crc32ToWire } from "./result.ts";

const PART_NAME_CHARS_MAX = 64;

export function partToWire({ name, records, bytes, crc32 }: Part): WirePart {
  return { name, records, sizeBytes: bytes, crc32: crc32ToWire(crc32) };
}

export function partFromWire(field: string, wire: WirePart): Part {
  return {
    name: partNameFromWire(`${field}.name`, wire.name),
    records: count(`${field}.records`, wire.records),
    bytes: count(`${field}.size_bytes`, wire.sizeBytes),
    crc32: crc32FromWire(wire.crc32),
  };
}

function partNameFromWire(field: string, name: string): string {
  if (name.length <= PART_NAME_CHARS_MAX && PART_NAME.test(name)) return name;
  throw invalid(field, "is not the name of a part");
}

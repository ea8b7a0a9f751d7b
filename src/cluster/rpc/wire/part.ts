/** Converts the parts of a published output to and from protocol buffers. */

import type { Part } from "../../../api/results/report.ts";
import type { Part as WirePart } from "../generated/sheaf/v1/event.ts";
import { PATH_CHARS_MAX } from "../limits.ts";
import { count, invalid, path } from "./checks.ts";
import { crc32FromWire, crc32ToWire } from "./result.ts";

/** The names that the clients of all versions accept. */
const PLAIN_NAME = /^part-\d{5,20}(?:-[0-9a-f]{16})?(?:\.gz)?$/;

export function partToWire({ name, records, bytes, crc32 }: Part, index: number): WirePart {
  const facts = { records, sizeBytes: bytes, crc32: crc32ToWire(crc32) };
  if (PLAIN_NAME.test(name)) return { name, ...facts };
  return { name: `part-${String(index).padStart(5, "0")}`, path: name, ...facts };
}

export function partFromWire(field: string, wire: WirePart): Part {
  return {
    name: partNameFromWire(field, wire),
    records: count(`${field}.records`, wire.records),
    bytes: count(`${field}.size_bytes`, wire.sizeBytes),
    crc32: crc32FromWire(wire.crc32),
  };
}

/** The name cannot lead out of the output's folder. */
function partNameFromWire(field: string, { name, path: below }: WirePart): string {
  if (!PLAIN_NAME.test(name)) throw invalid(`${field}.name`, "is not the name of a part");
  if (below === undefined) return name;
  const names = path(`${field}.path`, below, PATH_CHARS_MAX).split(/[/\\]/);
  if (names.every((each) => each !== "" && each !== "..")) return below;
  throw invalid(`${field}.path`, "is not a path below the output");
}

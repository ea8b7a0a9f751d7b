/**
 * Copies a key or value that must outlive its record. Readers reuse one position object, one view
 * and one buffer for all records.
 */

import { ByteView } from "../base/bytes/byte-view.ts";
import { MovingPosition } from "./moving-position.ts";

/** Returns a snapshot of a key or value, which later reads cannot change. */
export function keepRecord(part: unknown): unknown {
  if (typeof part !== "object") return part;
  if (part instanceof MovingPosition) return part.toJSON();
  if (part instanceof ByteView) return ByteView.of(part.copy());
  if (part instanceof Uint8Array) return Uint8Array.prototype.slice.call(part);
  return part;
}

/**
 * A fast path gives the results of the plain one, so nothing else shows that it has run. Tests
 * subscribe to the diagnostics channel `sheaf:fast-path`.
 */

import { type Channel, channel } from "node:diagnostics_channel";

export type FastPath =
  | "arrow columns"
  | "batch"
  | "beaten rows"
  | "best values"
  | "candidates"
  | "chosen records"
  | "collected probes"
  | "collected rows"
  | "compiled loop"
  | "computed nulls"
  | "decimal digits"
  | "decoded shapes"
  | "distinct rows"
  | "eliminated sorts"
  | "folded rows"
  | "fused filters"
  | "hash shuffle"
  | "ignored nulls"
  | "indexed lists"
  | "key codes"
  | "keys with gaps"
  | "lazy lists"
  | "lines of one shape"
  | "lines of several shapes"
  | "longs"
  | "map fields"
  | "merged choices"
  | "merged states"
  | "ordered table"
  | "padded decimals"
  | "projected columns"
  | "recent texts"
  | "record keys"
  | "refused rows"
  | "scanned keys"
  | "side columns"
  | "blanked columns"
  | "computed decimals"
  | "decimals or default"
  | "side lookups"
  | "sort ranges"
  | "spread columns"
  | "stored shapes"
  | "stored lists"
  | "matched bytes"
  | "substrings"
  | "unused fields"
  | "parsed texts"
  | "written lists"
  | "decoded lists"
  | "decoded nulls"
  | "shredded columns"
  | "split pickers"
  | "listed fields"
  | "listed rows"
  | "window rows"
  | "written shapes";

const notes: Channel = channel("sheaf:fast-path");

export function noteFastPath(path: FastPath, rows: number): void {
  if (notes.hasSubscribers) notes.publish({ path, rows });
}

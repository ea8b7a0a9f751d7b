/**
 * Maps the location of an esbuild message from compiled code to the source.
 */

import { SourceMap, type SourceMapPayload } from "node:module";
import type { Location } from "esbuild";

/** The location in the source; empty if the map has none. `map` is JSON. Columns are in bytes. */
export function toSource(place: Location, map: string): Partial<Location> {
  const payload = JSON.parse(map) as SourceMapPayload;
  const before = Buffer.from(place.lineText).subarray(0, place.column).toString();
  const entry = new SourceMap(payload).findEntry(place.line - 1, before.length);
  if (!("originalLine" in entry)) return {};
  const source = payload.sourcesContent?.[payload.sources.indexOf(entry.originalSource)] ?? "";
  const lineText = source.split(/\r?\n/)[entry.originalLine] ?? "";
  const column = Buffer.byteLength(lineText.slice(0, entry.originalColumn));
  return { line: entry.originalLine + 1, column, lineText };
}

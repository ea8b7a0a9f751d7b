/**
 * GeoParquet marks geometry columns in the footer's metadata, as GeoPandas and DuckDB write them.
 * Sheaf carries each column's entry from the input to the output: https://geoparquet.org
 */

import type { Field } from "../../types/data-type.ts";

export const GEO = "geo";

/** Adds their entries to the columns of a file, without what holds only for that file. */
export function withGeoEntries(columns: readonly Field[], text: string): readonly Field[] {
  let entries: Map<string, object>;
  try {
    entries = new Map(Object.entries(JSON.parse(text).columns));
  } catch {
    return columns;
  }
  const general = { geometry_types: [], bbox: undefined, covering: undefined };
  return columns.map(({ name, type }) => {
    const geo = entries.has(name) && JSON.stringify({ ...entries.get(name), ...general });
    return { name, type: geo ? { ...type, geo } : type };
  });
}

/** Undefined if no column has an entry. */
export function encodeGeoEntries(all: readonly Field[]): string | undefined {
  const marked = all.filter(({ type }) => type.geo !== undefined);
  const columns = Object.fromEntries(marked.map(({ name, type }) => [name, JSON.parse(type.geo!)]));
  return marked[0] && JSON.stringify({ version: "1.1.0", primary_column: marked[0].name, columns });
}

/**
 * Corrects the sample of a table whose rows are in the order of a column, as logs are in that of
 * their time. A sample comes from a few places, so a filter on that column would pass all or none
 * of it. The zones of the row groups show where the other values are.
 */

import type { Bound, Zone } from "../../../api/scan.ts";

type Bounds = readonly [min: Bound, max: Bound];
type Row = Readonly<Record<string, unknown>>;

/**
 * Deals the rows to the row groups, and moves each value of a clustered column into the zone of its
 * group. Columns that rise together, such as a start and an end, keep about their distances.
 */
export function spreadOverZones(
  sample: readonly unknown[],
  zonesByColumn: ReadonlyMap<string, readonly (Zone | undefined)[]>,
): unknown[] {
  const rows = [...sample] as Row[];
  for (const [name, zones] of zonesByColumn) {
    const all = zones.flatMap((zone) => (zone?.bounds ? [zone.bounds] : []));
    if (zones.includes(undefined) || !isClustered(all)) continue;
    let source: Bounds | undefined;
    for (const [index, row] of rows.entries()) {
      const value = row[name] as Bound | undefined;
      const target = zones[Math.floor((index * zones.length) / rows.length)]!.bounds;
      if (value === undefined || target === undefined) continue;
      if (!source || !contains(source, value)) source = all.find((it) => contains(it, value));
      if (source) rows[index] = { ...row, [name]: moved(value, source, target) };
    }
  }
  return rows;
}

/** Whether no value lies in all zones. Other values than these can be moved only to a constant. */
function isClustered(all: readonly Bounds[]): boolean {
  const isMovable = ([min, max]: Bounds) =>
    typeof min === "number" || min instanceof Date || min === max;
  if (all.length < 2 || !all.every(isMovable)) return false;
  const [greatestMin] = all.reduce((one, other) => (other[0] > one[0] ? other : one));
  return all.some(([, max]) => max < greatestMin);
}

function contains([min, max]: Bounds, value: Bound): boolean {
  return min <= value && value <= max;
}

function moved(value: Bound, [from]: Bounds, [min, max]: Bounds): Bound {
  if (typeof value !== "number" && !(value instanceof Date)) return min;
  const number = Math.min(Number(max), Number(value) - Number(from) + Number(min));
  return value instanceof Date ? new Date(number) : number;
}

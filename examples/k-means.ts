/**
 * k-means: the centres of three clusters of points. The first three points are the first centres.
 * Each round moves every centre to the mean of the points that are nearest to it.
 *
 *     sheaf run examples/k-means.ts examples/data/points.csv -o centres.csv
 */

import { csv, from } from "sheaf";

type Point = { x: number; y: number };

const points = from(csv({ columns: { x: "number", y: "number" } }));
const place = ({ x, y }: Point) => [x, y];

function nearest(centres: readonly Point[], { x, y }: Point): number {
  const distances = centres.map((centre) => Math.hypot(centre.x - x, centre.y - y));
  return distances.indexOf(Math.min(...distances));
}

export default points
  .take(3)
  .repeat(
    (centres) =>
      points
        .using({ centres: centres.asArray() })
        .map((point, { centres }) => ({ ...point, cluster: nearest(centres, point) }))
        .groupBy("cluster")
        .aggregate((of) => ({ x: of.average("x"), y: of.average("y") }))
        .select("x", "y"),
    { times: 100, while: (after, before) => after.antiJoin(before, place, place) },
  )
  .sortBy("x", "y");

/** The latest count of bikes at the origin of each ride. */

import { rides, stock } from "./tables.ts";

export default rides
  .asOfJoin(
    stock,
    (ride) => [ride.origin, ride.started],
    (it) => [it.station, it.counted],
  )
  .map(([{ id }, latest]) => ({ id, bikes: latest?.bikes }));

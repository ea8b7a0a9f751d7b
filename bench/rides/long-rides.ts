/** Rides that take much longer than is usual at their station. */

import { rides, stations } from "./tables.ts";

const usual = rides.groupBy("origin").aggregate((of) => ({ mean: of.average("seconds") }));

export default rides
  .join(usual, "origin", "origin")
  .map(([ride, { mean }]) => ({ ...ride, mean }))
  .join(stations, "origin", "id")
  .filter(([ride, station]) => {
    if (station.city !== "City 3") return false;
    const ratio = ride.seconds / ride.mean;
    return ratio > 1.9;
  })
  .groupBy(([, { name }]) => ({ name }))
  .count()
  .sortBy("name");

/** How paying members and older riders rate each city. */

import { reviews, riders, rides, stations } from "./tables.ts";

export default stations
  .join(
    rides,
    (station) => station.id,
    (ride) => ride.origin,
  )
  .map(([station, ride]) => ({ station, ride }))
  .join(riders, ({ ride }) => ride.rider, "id")
  .map(([row, rider]) => ({ ...row, rider }))
  .join(reviews, ({ ride }) => ride.id, "ride")
  .map(([row, review]) => ({ ...row, review }))
  .filter(({ rider }) => rider.plan === "plus" || (rider.born ?? 2000) < 1960)
  .groupBy(({ station }) => ({ city: station.city }))
  .aggregate((of) => ({ stars: of.average(({ review }) => review.stars) }))
  .sortBy("city");

/** The busiest routes between cities in one summer. */

import { rides, stations } from "./tables.ts";

function during(from: string, to: string) {
  return ({ started }: { started: Date }) => started >= new Date(from) && started < new Date(to);
}

export default rides
  .join(stations, "origin", "id", { as: "start" })
  .join(stations, "destination", "id", { as: "end" })
  .filter(during("2024-06-01", "2024-09-01"))
  .filter(({ start, end }) => start.city !== end.city)
  .groupBy(({ start, end }) => ({ route: `${start.city} to ${end.city}` }))
  .count()
  .sortBy({ descending: "count" }, "route")
  .take(10);

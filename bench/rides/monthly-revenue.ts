/** The revenue of each month and plan. */

import { riders, rides } from "./tables.ts";

const monthOf = (date: Date) => date.toISOString().slice(0, 7);

export default rides
  .join(riders, "rider", "id")
  .map(([ride, { plan }]) => ({ ...ride, plan, month: monthOf(ride.started) }))
  .groupBy("month", "plan")
  .aggregate((of) => ({ revenue: of.sum("fare"), rides: of.count() }))
  .sortBy("month", "plan");

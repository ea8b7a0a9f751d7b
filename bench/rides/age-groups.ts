/** The length of weekend rides by age group. */

import { riders, rides } from "./tables.ts";

function ageGroup(born: number | undefined): string {
  if (born === undefined) return "unknown";
  const age = 2025 - born;
  if (age < 30) return "young";
  return age < 60 ? "adult" : "senior";
}
const WEEKEND = new Set([0, 6]);

export default riders
  .join(rides, "id", "rider")
  .filter(([, ride]) => WEEKEND.has(ride.started.getUTCDay()))
  .groupBy(([rider]) => ({ group: ageGroup(rider.born) }))
  .aggregate((of) => ({ minutes: of.average(([, ride]) => ride.seconds / 60) }))
  .sortBy("group");

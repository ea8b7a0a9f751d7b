/** The students who have ridden the longest. */

import { riders, rides } from "./tables.ts";

export default riders
  .join(rides, "id", "rider")
  .groupBy(([{ email, plan }]) => ({ email, plan }))
  .aggregate((of) => ({ seconds: of.sum(([, ride]) => ride.seconds) }))
  .filter(({ plan }) => plan === "student")
  .sortBy({ descending: "seconds" }, "email")
  .map(({ email, seconds }) => ({ email, minutes: Math.floor(seconds / 60) }))
  .take(25);

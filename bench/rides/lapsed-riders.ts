/** The riders without a recent ride, by the domain of their address. */

import { riders, rides } from "./tables.ts";

const recent = rides.filter((ride) => ride.started.getTime() >= Date.UTC(2025, 10, 1));

export default riders
  .antiJoin(recent, "id", "rider")
  .groupBy(({ email }) => ({ domain: email.split("@")[1]?.toLowerCase() }))
  .count()
  .sortBy("domain");

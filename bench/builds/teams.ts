/** The costs by the labels in a map. */

import { builds } from "./tables.ts";

export default builds
  .groupBy(({ labels }) => ({ team: labels.team, tier: labels.tier }))
  .aggregate((of) => ({
    cost: of.sum("cost"),
    retried: of.count((build) => build.retried === true),
  }));

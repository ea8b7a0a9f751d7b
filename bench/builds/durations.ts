/** How long builds take, by runner. */

import { builds } from "./tables.ts";

export default builds
  .filter((build) => build.finished !== undefined)
  .map(({ runner, queued, finished }) => ({
    os: runner.os,
    pool: runner.pool ?? "shared",
    seconds: (finished!.getTime() - queued.getTime()) / 1000,
  }))
  .groupBy("os", "pool")
  .aggregate((of) => ({
    median: of.quantile("seconds", 0.5),
    slow: of.quantile("seconds", 0.95),
    builds: of.count(),
  }));

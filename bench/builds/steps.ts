/** The times of the steps in a list. */

import { builds } from "./tables.ts";

export default builds
  .flatMap(({ runner, steps }) => steps.map(({ name, ms }) => ({ os: runner.os, name, ms })))
  .groupBy("os", "name")
  .aggregate((of) => ({ mean: of.average("ms"), most: of.max("ms") }));

/** The number, the previous fare and the running time of each ride of a rider. */

import { rides } from "./tables.ts";

export default rides
  .groupBy("rider")
  .sortBy("started")
  .window((of) => ({
    number: of.rowNumber(),
    before: of.lag("fare"),
    total: of.running().sum("seconds"),
  }))
  .select("id", "number", "before", "total");

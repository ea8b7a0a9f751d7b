/** The seconds ridden from a station in the last week, and in all. */

import { rides } from "./tables.ts";

export default rides
  .groupBy("origin")
  .sortBy("started")
  .window((of) => ({ week: of.preceding({ days: 7 }).sum("seconds"), all: of.sum("seconds") }))
  .select("id", "week", "all");

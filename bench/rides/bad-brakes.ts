/** The bikes with the most complaints about their brakes. */

import { reviews, rides } from "./tables.ts";

export default rides
  .join(reviews, "id", "ride")
  .filter(([, { stars, remark }]) => stars <= 2 && remark.toLowerCase().includes("brake"))
  .groupBy(([{ bike }]) => ({ bike }))
  .count()
  .sortBy({ descending: "count" }, "bike")
  .take(20);

/** What each visit to a shop has paid, and left in its cart. */

import { csv, from } from "sheaf";
import { visitsOf } from "./functions/visits.ts";

export default from(
  csv({ columns: { user: "int", time: "int", action: "string", cents: "int" } }),
  { path: "clicks.csv" },
)
  .groupBy("user")
  .sortBy("time")
  .flatMap(({ user }, clicks) => visitsOf(user, clicks));

/** The longest builds that were deployed. */

import { builds } from "./tables.ts";

export default builds
  .map(({ id, steps }) => ({
    id,
    total: steps.reduce((sum, { ms }) => sum + ms, 0),
    deploy: steps.find(({ name }) => name === "deploy")?.ms,
  }))
  .filter(({ deploy }) => deploy !== undefined)
  .sortBy({ descending: "total" }, "id")
  .take(100);

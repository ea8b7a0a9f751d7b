/** What each organization owes, in exact decimals. */

import { charges, repos } from "./tables.ts";

export default charges
  .filter(({ status }) => status !== "cancelled")
  .join(repos, "repo", "id")
  .groupBy(([, { name }]) => ({ organization: name.split("/")[0] }))
  .aggregate((of) => ({
    due: of.sum(([{ cost }, repo]) => (repo.private ? cost.times(2) : cost)),
    most: of.max(([{ cost }]) => cost),
  }));

/** Commits that have both passed and failed, by language. */

import { builds, repos } from "./tables.ts";

export default builds
  .groupBy("sha")
  .aggregate((of) => ({
    passed: of.count(({ status }) => status === "passed"),
    failed: of.count(({ status }) => status === "failed"),
    repo: of.first("repo"),
  }))
  .filter(({ passed, failed }) => passed > 0 && failed > 0)
  .join(repos, "repo", "id")
  .groupBy(([, repo]) => ({ language: repo.language ?? "unknown" }))
  .count();

/** Whose commits fail most often on the main branch. */

import { builds, commits } from "./tables.ts";

const EMAIL = /<(.+)>/;

export default builds
  .filter(({ branch, status }) => branch === "main" && status === "failed")
  .join(commits, "sha", "sha")
  .groupBy(([, { author }]) => ({ email: EMAIL.exec(author)![1]!.toLowerCase() }))
  .aggregate((of) => ({
    builds: of.count(),
    lines: of.sum(([, { added, removed }]) => added + removed),
  }))
  .sortBy({ descending: "builds" }, "email")
  .take(25);

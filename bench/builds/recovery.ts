/** How long the main branch stays broken, by month. */

import { builds } from "./tables.ts";

export default builds
  .filter(({ branch }) => branch === "main")
  .groupBy("repo")
  .sortBy("queued")
  .flatMap(function* (_, all) {
    let broken: Date | undefined;
    for (const { status, queued } of all) {
      if (status === "failed") broken ??= queued;
      else if (status === "passed" && broken) {
        yield { broken, minutes: (queued.getTime() - broken.getTime()) / 60_000 };
        broken = undefined;
      }
    }
  })
  .groupBy(({ broken }) => ({ month: broken.getUTCMonth() + 1 }))
  .aggregate((of) => ({ times: of.count(), minutes: of.average("minutes") }));

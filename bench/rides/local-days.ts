/** The rides of each day in New York. */

import { rides } from "./tables.ts";

export default rides
  .groupBy(({ started }) => {
    const local = started.toTemporalInstant().toZonedDateTimeISO("America/New_York");
    return { day: local.toPlainDate().toString() };
  })
  .aggregate((of) => ({ rides: of.count(), seconds: of.sum("seconds") }));

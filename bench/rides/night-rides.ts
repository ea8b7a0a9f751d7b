/** The rides of each week that begin at night in Berlin. */

import { rides } from "./tables.ts";

export default rides
  .map(({ started }) => ({ at: started.toTemporalInstant().toZonedDateTimeISO("Europe/Berlin") }))
  .filter(({ at }) => at.hour < 6 || at.hour >= 22)
  .groupBy(({ at }) => {
    const monday = at.toPlainDate().subtract({ days: at.dayOfWeek - 1 });
    return { week: monday.toString() };
  })
  .count();

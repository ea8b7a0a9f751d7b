/** The days from each ride to its bill a month later, by the month of the bill. */

import { rides } from "./tables.ts";

export default rides
  .map(({ started }) => {
    const day = started.toTemporalInstant().toZonedDateTimeISO("UTC").toPlainDate();
    const due = day.add({ months: 1 });
    return { month: due.toPlainYearMonth().toString(), days: day.until(due).days };
  })
  .groupBy("month")
  .aggregate((of) => ({ days: of.sum("days") }));

/** The load of each city by the hour, on weekdays. */

import { rides, stations } from "./tables.ts";

const isWeekday = (date: Date): boolean => {
  switch (date.getUTCDay()) {
    case 0:
    case 6:
      return false;
    default:
      return true;
  }
};

export default stations
  .join(rides, "id", "origin")
  .filter(([station, ride]) => station.docks >= 20 && isWeekday(ride.started))
  .groupBy(([{ city }, { started }]) => ({ city, hour: started.getUTCHours() }))
  .aggregate((of) => ({ rides: of.count(), longest: of.max(([, ride]) => ride.seconds) }))
  .sortBy("city", "hour");

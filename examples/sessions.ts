/**
 * Sessions: the visits in the access log of a web server. A visit is the requests of one address,
 * up to a pause of more than half an hour.
 *
 *     sheaf run examples/sessions.ts examples/data/access_log -o visits.csv
 */

import { from, text } from "sheaf";

const REQUEST = /^(\S+) \S+ \S+ \[(\d+\/\w+\/\d+):(\S+ [+-]\d{4})\]/;
const PAUSE_MS = 30 * 60_000;

export default from(text())
  .flatMap((line, { count }) => {
    const [, address, day, clock] = REQUEST.exec(line) ?? [];
    const time = new Date(`${day} ${clock}`);
    if (address !== undefined && !Number.isNaN(time.getTime())) return [{ address, time }];
    count("other lines");
    return [];
  })
  .groupBy("address")
  .sortBy("time")
  .flatMap(function* ({ address }, requests) {
    let visit: { start: Date; end: Date; requests: number } | undefined;
    for (const { time } of requests) {
      if (visit !== undefined && time.getTime() - visit.end.getTime() > PAUSE_MS) {
        yield { address, ...visit };
        visit = undefined;
      }
      visit = { start: visit?.start ?? time, end: time, requests: (visit?.requests ?? 0) + 1 };
    }
    if (visit !== undefined) yield { address, ...visit };
  })
  .sortBy("start", "address");

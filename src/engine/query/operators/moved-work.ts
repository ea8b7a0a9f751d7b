/**
 * The `work` of an attempt that runs again only to be looked at, in an audit or a replay. Its files
 * go to a folder of their own, and no sink of the user's gets a record.
 */

import type { Work } from "./work.ts";

export function movedWork(work: Work, location: string): Work {
  return {
    ...work,
    outputs: work.outputs.map(({ id }) => ({ id, location })),
    destinations: work.destinations.map((destination) =>
      destination.format === "sink" ? { ...destination, format: "records" } : destination,
    ),
  };
}

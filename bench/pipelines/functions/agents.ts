/** What a user agent says about its client. */

import UAParser from "ua-parser-js";

export interface Client {
  readonly browser: string;
  readonly version: string;
  readonly system: string;
}

/** Agents repeat, and parsing one is slow. */
const known = new Map<string, Client>();

export function clientOf(agent: string): Client {
  let client = known.get(agent);
  if (client === undefined) {
    const parser = new UAParser(agent);
    const { name = "Other", major = "0" } = parser.getBrowser();
    client = { browser: name, version: major, system: parser.getOS().name ?? "Other" };
    known.set(agent, client);
  }
  return client;
}

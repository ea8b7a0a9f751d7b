/** `sheaf cache`: shows the size of a cache of `sheaf run --cache`, or removes its entries. */

import { Option } from "commander";
import type { CacheFlags } from "../cache/cache-command.ts";
import type { CommandDefinition } from "./command.ts";

export const cache: CommandDefinition<CacheFlags> = {
  name: "cache",
  summary: "show or clear the results that --cache has kept",
  description:
    "Shows how much a cache of `sheaf run --cache` holds, and when it was used. It removes only " +
    "the cache's own files, and may do so while jobs run.",
  usage: "DIR [options]",
  arguments: [["[DIR]", "the folder or URL that --cache has named"]],
  options: [
    new Option("--clear", "remove all entries"),
    new Option(
      "--trim <SIZE>",
      "remove the entries used longest ago, until SIZE is left",
    ).conflicts("clear"),
    new Option(
      "--json",
      "print one JSON object: entries, bytes, removedBytes, oldestUseMs, newestUseMs",
    ),
  ],
  examples: `
Examples:
  $ sheaf cache .cache
  $ sheaf cache .cache --trim 2GB
  $ sheaf cache s3://results/cache --clear

Exit codes: 0 done; 1 the cache cannot be read or changed; 2 the call was wrong.
`,
  async run([location], flags, dependencies) {
    const { cacheCommand } = await import("../cache/cache-command.ts");
    return await cacheCommand(location, flags, dependencies);
  },
};

/** `sheaf cache`: shows the size of a cache of `sheaf run --cache`, or removes its entries. */

import { Option } from "commander";
import type { CacheFlags } from "../cache/cache-command.ts";
import type { CommandDefinition } from "./command.ts";

export const cache: CommandDefinition<CacheFlags> = {
  name: "cache",
  summary: "show or clear a result cache",
  description:
    "Shows the size and last use of a `sheaf run --cache` cache. Clearing removes only the " +
    "cache's own files, and is safe while jobs run.",
  usage: "DIR [options]",
  arguments: [["[DIR]", "the folder or URL passed to --cache"]],
  options: [
    new Option("--clear", "remove all entries"),
    new Option("--trim <SIZE>", "evict least recently used entries down to SIZE").conflicts(
      "clear",
    ),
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

Exit codes: 0 done; 1 the cache cannot be read or changed; 2 usage error.
`,
  async run([location], flags, dependencies) {
    const { cacheCommand } = await import("../cache/cache-command.ts");
    return await cacheCommand(location, flags, dependencies);
  },
};

/** `sheaf cache`: lists the entries of a cache, removes some if asked to, and says what is left. */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { messageOf, SheafError, usage } from "../../base/error.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { Entries } from "../../engine/cache/store/entries.ts";
import { refuseOtherStore } from "../../files/stores/other-stores.ts";
import { checkUrls, isRemoteUrl } from "../../files/stores/remote-stores.ts";
import type { Dependencies } from "../dependencies.ts";
import { EXIT_DONE } from "../exit-code.ts";
import { readSize } from "../flags/flag-values.ts";

export interface CacheFlags {
  readonly clear?: boolean;
  readonly trim?: string;
  readonly json?: boolean;
}

/** Runs the command and returns the exit code. Throws `USAGE` for a wrong call. */
export async function cacheCommand(
  given: string | undefined,
  flags: CacheFlags,
  { cwd, stdout }: Dependencies,
): Promise<number> {
  if (!given) throw usage("No cache was given. Usage: sheaf cache DIR [options]");
  refuseOtherStore(given);
  await checkUrls([], given);
  const location = isRemoteUrl(given) ? given : resolve(cwd, given);
  if (!isRemoteUrl(given) && !existsSync(location))
    throw usage(`There is no folder ${given}. Specify the folder that was passed to --cache.`);
  const limitBytes = flags.clear ? 0 : readSize("--trim", flags.trim, 0, Number.MAX_SAFE_INTEGER);
  const facts = await factsOf(location, limitBytes);
  if (flags.json === true) {
    stdout.write(`${JSON.stringify(facts)}\n`);
    return EXIT_DONE;
  }
  const { entries, bytes, removedBytes, oldestUseMs, newestUseMs } = facts;
  const ago = (ms: number): string => `${durationInWords(Math.max(0, Date.now() - ms))} ago`;
  const held = `${withCommas(entries)} ${entries === 1 ? "entry" : "entries"}, ${sizeInWords(bytes)}`;
  const lines = [
    `${spellOneLine(given)}: ${entries === 0 ? "no entries" : held}`,
    limitBytes !== undefined && `  removed      ${sizeInWords(removedBytes)}`,
    newestUseMs !== undefined && `  last use     ${ago(newestUseMs)}`,
    oldestUseMs !== undefined && `  oldest use   ${ago(oldestUseMs)}`,
  ];
  stdout.write(`${lines.filter(Boolean).join("\n")}\n`);
  return EXIT_DONE;
}

async function factsOf(location: string, limitBytes: number | undefined) {
  try {
    const entries = await Entries.at(location);
    const removedBytes = limitBytes === undefined ? 0 : await entries.trim(limitBytes);
    const listed = (await entries.place.list()).sort((a, b) => a.usedMs - b.usedMs);
    const [oldestUseMs, newestUseMs] = [listed[0], listed.at(-1)].map(
      (it) => it && Math.round(it.usedMs),
    );
    const bytes = listed.reduce((sum, entry) => sum + entry.bytes, 0);
    return { entries: listed.length, bytes, removedBytes, oldestUseMs, newestUseMs };
  } catch (error) {
    if (error instanceof SheafError) throw error;
    const message = `Cannot use the cache ${location}: ${messageOf(error)}. Only its owner can.`;
    throw new SheafError("OUTPUT_FAILED", message, { cause: error });
  }
}

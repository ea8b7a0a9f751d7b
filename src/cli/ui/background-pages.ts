/**
 * `sheaf ui --background TIME`: the web server that `sheaf run --ui` starts. It outlives the run.
 * The server ends when no browser has used it for TIME and no run needs it.
 */

import { setTimeout as after } from "node:timers/promises";
import type { ServerName } from "../../pages/server/access/one-time-token.ts";
import type { Dependencies } from "../dependencies.ts";
import { readDuration } from "../flags/flag-values.ts";
import type { UiFlags } from "../flags/ui-flags.ts";
import { servePages } from "./serve-pages.ts";

const IDLE_MS_MAX = 24 * 3_600_000;

/** Serves the pages, and writes the server's address to standard output for the parent process. */
export async function serveInBackground(
  flags: UiFlags,
  dependencies: Dependencies,
): Promise<number> {
  const idleMsMax = readDuration("--background", flags.background, 1, IDLE_MS_MAX)!;
  const options = { mustRegister: true };
  return await servePages(flags, dependencies, options, async ({ server, registry, ending }) => {
    const { base, name } = server;
    dependencies.stdout.write(`${JSON.stringify({ base, name } satisfies ServerName)}\n`);
    while (!ending.aborted) {
      const leftMs = idleMsMax - server.idleMs;
      if (leftMs <= 0 && !(await registry.areNeeded())) return;
      const waitMs = Math.max(leftMs, idleMsMax / 10);
      await after(waitMs, undefined, { signal: ending }).catch(() => undefined);
    }
  });
}

/**
 * `sheaf ui`: serves the web pages until a signal ends it. It writes only addresses to standard
 * output, one per line. Each address signs in one browser.
 */

import { once } from "node:events";
import type { Dependencies } from "../dependencies.ts";
import type { UiFlags } from "../flags/ui-flags.ts";
import { openBrowser } from "./open-browser.ts";
import { type RunningServer, servePages } from "./serve-pages.ts";

/** Runs the command and returns the exit code. Throws `USAGE`. */
export async function uiCommand(flags: UiFlags, dependencies: Dependencies): Promise<number> {
  if (flags.background !== undefined) {
    const { serveInBackground } = await import("./background-pages.ts");
    return await serveInBackground(flags, dependencies);
  }
  const { stdout, stderr } = dependencies;
  let printed = "";
  let served: RunningServer["server"] | undefined;
  const print = (): void => {
    printed = served?.newAddress() ?? "";
    stdout.write(`${printed}\n`);
  };
  const onSignIn = (token: string): void => {
    if (!printed.endsWith(token)) return;
    stderr.write("A browser has signed in. For another browser:\n");
    print();
  };
  const options = { mustRegister: false, onSignIn };
  return await servePages(flags, dependencies, options, async ({ server, place, ending }) => {
    served = server;
    stderr.write(`The pages show the runs of ${place} until you press Ctrl-C.\n`);
    print();
    if (flags.open === true && !(await openBrowser(server.newAddress("", "same-user")))) {
      stderr.write("No browser could be started. Open the address in one.\n");
    }
    if (!ending.aborted) await once(ending, "abort");
  });
}

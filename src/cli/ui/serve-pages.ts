/**
 * Runs the web server for `sheaf ui`, and registers it so that the user's other commands find it.
 */

import { randomBytes } from "node:crypto";
import { systemCodeOf } from "../../base/error.ts";
import { PagesServer, type PagesServerOptions } from "../../pages/server/pages-server.ts";
import type { Dependencies } from "../dependencies.ts";
import { themeFor } from "../display/theme.ts";
import { EXIT_BY_SIGNAL, EXIT_DONE } from "../exit-code.ts";
import { readUiFlags, type UiFlags, type UiOptions } from "../flags/ui-flags.ts";
import { Interrupts } from "../interrupts.ts";
import { bugText } from "../report-error.ts";
import { openRuns } from "./open-runs.ts";
import { ServerRegistry, sourceId } from "./server-registry.ts";

/** The number of ports that are tried if the user has not given a port. */
const PORTS_TRIED = 20;

/** A running web server. */
export interface RunningServer {
  readonly server: PagesServer;
  readonly registry: ServerRegistry;
  /** Where the runs are, as text for the user. */
  readonly place: string;
  /** Aborted by a signal that ends the process. */
  readonly ending: AbortSignal;
}

export interface ServeOptions {
  readonly onSignIn?: (token: string) => void;
  /** Whether it is an error if the key cannot be stored or the server cannot be registered. */
  readonly mustRegister: boolean;
}

/** Serves the pages until `work` is done, and returns the exit code. Throws `USAGE`. */
export async function servePages(
  flags: UiFlags,
  dependencies: Dependencies,
  { onSignIn = () => {}, mustRegister }: ServeOptions,
  work: (served: RunningServer) => Promise<void>,
): Promise<number> {
  const options = readUiFlags(flags, dependencies);
  const { stderr, env } = dependencies;
  const registry = new ServerRegistry(env);
  const orElse =
    <U>(other: U) =>
    (thrown: unknown): U => {
      if (mustRegister) throw thrown;
      return other;
    };
  // If the key cannot be stored, browsers must sign in again after each restart of the server.
  const key = await registry.key().catch(orElse(randomBytes(32)));
  const { source, place, close } = await openRuns(flags, dependencies);
  const controller = new AbortController();
  const interrupts = new Interrupts(dependencies, {
    cancel: () => controller.abort(),
    force: () => {},
  });
  try {
    const { tls, advertised, metricsToken } = options;
    const server = await listen(options, {
      source,
      place,
      key,
      tls,
      advertised,
      metricsToken,
      onSignIn,
      allowCancel: flags.allowCancel === true,
      onBug: (thrown) => stderr.write(bugText(thrown, themeFor(stderr, env))),
    });
    try {
      const unregister = await registry
        .register(sourceId(flags.masters, env, flags.history), server)
        .catch(orElse(() => {}));
      try {
        await work({ server, registry, place, ending: controller.signal });
      } finally {
        unregister();
      }
    } finally {
      await server.close();
    }
    return interrupts.first === "SIGINT" ? EXIT_BY_SIGNAL.SIGINT : EXIT_DONE;
  } finally {
    interrupts.close();
    close();
  }
}

/** Listens on the port that the user has given, or else on the first free port from the default. */
async function listen(
  { address, isPortGiven }: UiOptions,
  options: Omit<PagesServerOptions, "address">,
): Promise<PagesServer> {
  const last = address.port + (isPortGiven ? 0 : PORTS_TRIED - 1);
  for (let { port } = address; ; port++) {
    try {
      return await PagesServer.listen({ ...options, address: { ...address, port } });
    } catch (error) {
      const isTaken = error instanceof Error && systemCodeOf(error.cause) === "EADDRINUSE";
      if (!isTaken || port >= last) throw error;
    }
  }
}

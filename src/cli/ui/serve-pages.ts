/**
 * Runs the web server for `sheaf ui`, and registers it so that the user's other commands find it.
 */

import { randomBytes } from "node:crypto";
import { systemCodeOf } from "../../base/error.ts";
import { historyPlace } from "../../history/history-folder.ts";
import type { RunSource } from "../../history/run-source.ts";
import { PagesServer, type PagesServerOptions } from "../../pages/server/pages-server.ts";
import type { Dependencies } from "../dependencies.ts";
import { themeFor } from "../display/theme.ts";
import { EXIT_BY_SIGNAL, EXIT_DONE } from "../exit-code.ts";
import { readHistoryUrl } from "../flags/history-url.ts";
import { noHistory } from "../flags/no-history.ts";
import { readUiFlags, type UiFlags, type UiOptions } from "../flags/ui-flags.ts";
import { Interrupts } from "../interrupts.ts";
import { bugText } from "../report-error.ts";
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
  const interrupts = new Interrupts(dependencies);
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
        await work({ server, registry, place, ending: interrupts.signal });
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

/** An open source of runs. The caller must close it. */
interface OpenRuns {
  readonly source: RunSource;
  /** Where the runs are, as text for the user. */
  readonly place: string;
  readonly close: () => void;
}

/**
 * The source of the runs that the web pages show: this machine, a cluster, or the copy of a
 * cluster's history on S3.
 *
 * Throws `USAGE`, and the errors of S3.
 */
async function openRuns(flags: UiFlags, dependencies: Dependencies): Promise<OpenRuns> {
  if (flags.masters !== undefined) return await openClusterRuns(flags, dependencies);
  if (flags.history !== undefined) return await openCopiedRuns(flags.history);
  const history = historyPlace(dependencies.env);
  if (history === undefined) throw noHistory("sheaf ui");
  const { localRuns } = await import("../../history/store/local-runs.ts");
  return { source: localRuns(history.folder), place: "this machine", close: () => {} };
}

async function openCopiedRuns(url: string): Promise<OpenRuns> {
  const { copiedRuns } = await import("../../history/store/copied-runs.ts");
  const closing = new AbortController();
  const source = await copiedRuns(readHistoryUrl(url), closing.signal);
  return { source, place: url, close: () => closing.abort() };
}

async function openClusterRuns(flags: UiFlags, dependencies: Dependencies): Promise<OpenRuns> {
  const { openCluster } = await import("../flags/cluster-flags.ts");
  const { clusterRuns } = await import("../../cluster/client/cluster-runs.ts");
  const cluster = openCluster(flags, dependencies);
  const masters = cluster.masters.all().map(({ peer }) => peer);
  return {
    source: clusterRuns(cluster, { mayCancel: flags.allowCancel === true }),
    place: masters.join(", "),
    close: () => cluster.close(),
  };
}
